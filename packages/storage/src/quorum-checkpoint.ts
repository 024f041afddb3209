/**
 * The quorum checkpoint is a file in the data directory that records this node's position in the
 * metadata log: its quorum history (the ID of the quorum's bootstrap and recoveries), epoch and
 * committed offset. It reveals at startup if the metadata log was lost, rolled back or swapped.
 */
import { ClusterError } from '@trimaran/common'
import type { Clock, DiskCalls, ServingDisk, Uuid } from '@trimaran/common'
import { descendsFrom, type DurableState, type QuorumCheckpoint } from '@trimaran/raft'
import { quorumCheckpointFileName } from './quorum-checkpoint-name.ts'

/**
 * The minimum interval between writes. Each costs two fsyncs, and a busy controller commits a
 * thousand times a second.
 */
const writeIntervalMinMs = 1_000

export interface CheckpointLocation {
  readonly logDirectory: string
  /**
   * `rm -r DIRECTORY/*` leaves this dotfile behind. The ID keeps it from applying to the next data
   * directory at that path.
   */
  readonly directoryId: Uuid
}

/** The evidence that outlives a node's first log directory. */
interface OtherDirectories {
  hasOrphanedPartitions(): boolean
  readonly generations: { latestCheckpointOf(history?: string): QuorumCheckpoint | null } | null
}

const checkpointPath = ({ logDirectory }: CheckpointLocation): string =>
  `${logDirectory}/${quorumCheckpointFileName}`

/** Returns null if the checkpoint is missing or invalid. */
export function readQuorumCheckpoint(
  disk: DiskCalls,
  location: CheckpointLocation,
): QuorumCheckpoint | null {
  if (!disk.exists(checkpointPath(location))) return null
  const text = Buffer.from(disk.readFile(checkpointPath(location))).toString()
  return parseQuorumCheckpoint(text, location.directoryId)
}

/** Without `expectedId`, the checkpoint of any directory is accepted. */
export function parseQuorumCheckpoint(text: string, expectedId?: Uuid): QuorumCheckpoint | null {
  try {
    const { directoryId, history, epoch, committedOffset } = JSON.parse(text) ?? {}
    const isValid =
      typeof history === 'string' &&
      Number.isSafeInteger(epoch) &&
      Number.isSafeInteger(committedOffset)
    return isValid && directoryId === (expectedId ?? directoryId)
      ? { history, epoch, committedOffset }
      : null
  } catch (error) {
    if (error instanceof SyntaxError) return null
    throw error
  }
}

/**
 * Returns the data directory's checkpoint, after checking it against the metadata log that the node
 * starts with.
 * @throws ClusterError WRONG_DIRECTORY if the two belong to different quorum histories
 */
export function verifiedCheckpoint(
  { vote, entries, snapshot }: DurableState,
  disk: DiskCalls,
  location: CheckpointLocation,
  others?: OtherDirectories,
): QuorumCheckpoint | null {
  const recorded = readQuorumCheckpoint(disk, location)
  if (recorded === null) {
    // A replaced directory has no checkpoint, nor has one written with metadata format 1. A node
    // with partitions but an empty metadata log has been in a quorum and has lost that log.
    const isLost =
      entries.length === 0 &&
      snapshot === null &&
      (hasPartitions(disk, location.logDirectory) || others?.hasOrphanedPartitions() === true)
    return isLost
      ? { history: null, epoch: 0, committedOffset: 0 }
      : (others?.generations?.latestCheckpointOf(vote.history) ?? null)
  }
  const [stored, checkpointed] = [vote.history, recorded.history]
  if (stored === undefined || checkpointed === null || stored === checkpointed) return recorded
  if (descendsFrom(stored, checkpointed) || descendsFrom(checkpointed, stored)) return recorded
  throw new ClusterError(
    'WRONG_DIRECTORY',
    `the partitions in ${location.logDirectory} belong to quorum history ${checkpointed}, but this node's metadata log belongs to ${stored}, ` +
      'a quorum that was bootstrapped or recovered separately; ' +
      'set metadata.log.dir to the matching metadata directory, or to an empty one',
  )
}

export const hasPartitions = (disk: DiskCalls, logDirectory: string): boolean =>
  disk
    .list(logDirectory)
    .some(name => /-\d+$/.test(name) && disk.list(`${logDirectory}/${name}`).length > 0)

/**
 * Keeps the checkpoint file current: a new history is written immediately, other progress once a
 * second.
 */
export class QuorumCheckpointWriter {
  readonly #disk: ServingDisk
  readonly #location: CheckpointLocation
  readonly #clock: Clock
  #latest: QuorumCheckpoint | null = null
  #written: QuorumCheckpoint | null = null
  #cancelThrottle: (() => void) | null = null
  #isClosed = false

  constructor(disk: ServingDisk, location: CheckpointLocation, clock: Clock) {
    this.#disk = disk
    this.#location = location
    this.#clock = clock
  }

  update(checkpoint: QuorumCheckpoint | null): void {
    if (checkpoint === null || this.#isClosed) return
    this.#latest = checkpoint
    if (this.#cancelThrottle === null || checkpoint.history !== this.#written?.history)
      this.#write()
  }

  /** Returns what the next write stores, or null before the first update. */
  readonly content = (): string | null => this.#latest && this.#format()

  #format(): string {
    const { directoryId } = this.#location
    return `${JSON.stringify({ version: 0, directoryId, ...this.#latest })}\n`
  }

  close(): void {
    this.#write()
    this.#cancelThrottle?.()
    this.#isClosed = true
  }

  #write(): void {
    this.#cancelThrottle?.()
    this.#cancelThrottle = null
    if (this.#latest === this.#written) return
    this.#written = this.#latest
    this.#disk.replaceFile(checkpointPath(this.#location), Buffer.from(this.#format()))
    const untilMs = this.#clock.monotonicMs() + writeIntervalMinMs
    this.#cancelThrottle = this.#clock.wakeAt(untilMs, () => this.#write())
  }
}
