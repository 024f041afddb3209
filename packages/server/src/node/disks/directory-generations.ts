import { dirname } from 'node:path'
import { ClusterError, type Uuid } from '@trimaran/common'
import {
  findOutdatedDirectories,
  formatGenerationFile,
  generationFilePath,
  type OutdatedDirectory,
  readGenerationFile,
} from '@trimaran/log/generation-file'
import type { Settings } from '@trimaran/metadata'
import type { QuorumCheckpoint } from '@trimaran/raft'
import { quorumCheckpointFileName } from '@trimaran/storage/quorum-checkpoint-name'
import type { DiskPorts, DiskStack } from './disk-stack.ts'
import type { ClusterNodeOptions } from '../node-options.ts'
import { parseQuorumCheckpoint } from '@trimaran/storage/quorum-checkpoint'
import type { SecondaryDisk } from './secondary-disk.ts'

/** Appends within this time share one generation. */
const advanceDelayMs = 100
/**
 * An advance costs each directory about four fsyncs, so a busy node makes one per interval. A quiet
 * node may make a burst of them, which records its writes sooner.
 */
const advanceIntervalMs = 2_000
const advanceBurstMax = 8

interface OpenDirectory {
  readonly id: Uuid
  readonly path: string
  readonly stack: DiskStack
  /** Null for the first directory. */
  readonly secondary: SecondaryDisk | null
}

interface Member extends OpenDirectory {
  /** The generation that the next write stores. */
  generation: number
  isDirty: boolean
  writing: Promise<void> | null
}

interface Disks {
  readonly primary: DiskStack
  readonly secondaries: ReadonlyMap<string, SecondaryDisk>
}

/**
 * Rejects outdated copies of log directories at startup, and advances the generations that reveal
 * them (log/src/jbod/generation-file.ts). No request waits for these writes.
 */
export class DirectoryGenerations {
  /** The outdated directories that the operator has accepted. */
  readonly restoredIds = new Set<Uuid>()
  readonly #ports: DiskPorts
  readonly #members: readonly Member[]
  /** The latest generation that is known to be durable in each directory. */
  readonly #durable = new Map<Uuid, number>()
  readonly #storedCheckpoints: QuorumCheckpoint[] = []
  /** Null until `start`. */
  #quorumCheckpoint: (() => string | null) | null = null
  #cancelAdvance: (() => void) | null = null
  #throttledUntilMs = -Infinity

  /** @throws ClusterError WRONG_DIRECTORY if the first directory is outdated */
  constructor(
    { config, secondaryLogDirs = [] }: ClusterNodeOptions,
    { primary, secondaries }: Disks,
    settings: Settings,
    ports: DiskPorts,
  ) {
    this.#ports = ports
    const first = { id: config.directoryId, path: config.logDirectory }
    const directories = [
      { ...first, stack: primary, secondary: null },
      ...secondaryLogDirs.flatMap(({ id, path }) => {
        const secondary = secondaries.get(path)
        return secondary === undefined ? [] : { id, path, stack: secondary.stack, secondary }
      }),
    ]
    const disks = directories.map(({ id, path, stack }) => ({ id, path, disk: stack.guarded }))
    const files = disks.map(readGenerationFile)
    for (const file of files) {
      if (file instanceof ClusterError) {
        ports.logEvent('warn', 'cannot check whether a log directory is outdated', { err: file })
        continue
      }
      const checkpoint = parseQuorumCheckpoint(file.quorumCheckpoint ?? '')
      if (checkpoint !== null) this.#storedCheckpoints.push(checkpoint)
      // After a kill or a failed fsync, a directory's own generation may be only in the page cache.
      for (const { id } of [first, ...secondaryLogDirs])
        if (id !== file.directoryId)
          this.#durable.set(id, Math.max(this.#durable.get(id) ?? 0, file.generations[id] ?? 0))
    }
    const outdated = findOutdatedDirectories(disks, files)
    this.#members = directories.map((directory, index) => {
      const copy = outdated.find(({ id }) => id === directory.id)
      if (copy !== undefined) this.#acceptOrReject(directory, copy, settings)
      // An offline directory may remember any earlier value of an unreadable counter. The wall
      // clock exceeds them all, because it advances faster.
      const file = files[index]
      const own =
        file instanceof ClusterError
          ? Math.floor(ports.clock.wallMs())
          : (file?.generations[directory.id] ?? 0)
      // The disk that a copy has displaced may be one generation ahead of what the others know.
      const generation = Math.max(own, this.#durable.get(directory.id) ?? 0) + 1
      return { ...directory, generation, isDirty: false, writing: null }
    })
  }

  /** Reveals an outdated metadata log even if the first directory was replaced. */
  latestCheckpointOf(history?: string): QuorumCheckpoint | null {
    const matching = this.#storedCheckpoints.filter(each => each.history === history)
    return matching.toSorted((a, b) => b.committedOffset - a.committedOffset)[0] ?? null
  }

  #acceptOrReject(
    { id, path, stack, secondary }: OpenDirectory,
    copy: OutdatedDirectory,
    settings: Settings,
  ): void {
    if (!settings.list('restored.log.dir.ids').includes(copy.restoreToken)) {
      const error = outdatedError(copy, secondary === null)
      if (secondary === null) throw error
      return secondary.fail(error)
    }
    this.restoredIds.add(id)
    const hint = 'partitions without another replica lose their newer records and reuse the offsets'
    this.#ports.logEvent('warn', 'log directory was restored from an outdated copy', { path, hint })
    // Raft then detects a metadata log that was rolled back too, and does not vote or lead with it.
    if (secondary !== null || copy.quorumCheckpoint === null) return
    // An empty disk has no log directory until the logs are opened.
    if (!stack.guarded.exists(path)) {
      stack.guarded.makeDirectory(path)
      // Opening the logs makes the directory durable only if that step creates it.
      stack.guarded.queueDirectorySync(dirname(path))
    }
    stack.guarded.replaceFile(
      `${path}/${quorumCheckpointFileName}`,
      Buffer.from(copy.quorumCheckpoint),
    )
  }

  /**
   * Call this when the broker begins to serve. Until then, the stored quorum checkpoints may be the
   * only evidence that the node's metadata is incomplete.
   */
  start(quorumCheckpoint: () => string | null): void {
    this.#quorumCheckpoint = quorumCheckpoint
    this.onAppend()
  }

  /** Called for every append to a file, so it must stay cheap. */
  onAppend(): void {
    if (this.#cancelAdvance !== null || this.#quorumCheckpoint === null) return
    const { clock } = this.#ports
    const nowMs = clock.monotonicMs()
    this.#throttledUntilMs =
      Math.max(this.#throttledUntilMs, nowMs - advanceBurstMax * advanceIntervalMs) +
      advanceIntervalMs
    const dueMs = Math.max(nowMs + advanceDelayMs, this.#throttledUntilMs)
    this.#cancelAdvance = clock.wakeAt(dueMs, () => {
      this.#cancelAdvance = null
      this.#advance()
    })
  }

  /** Call this after the logs are closed. Any copy of the running node is then outdated. */
  async close(): Promise<void> {
    this.#cancelAdvance?.()
    if (this.#quorumCheckpoint !== null) this.#advance()
    while (this.#members.some(({ writing }) => writing !== null))
      await Promise.all(this.#members.flatMap(({ writing }) => writing ?? []))
  }

  #advance(): void {
    for (const member of this.#members) {
      member.generation++
      this.#save(member)
    }
  }

  /** Each directory has at most one write in flight, so a hung one delays no other. */
  #save(member: Member): void {
    member.isDirty = true
    if (member.writing !== null || member.secondary?.hasFailed === true) return
    if (member.stack.space.state === 'exhausted') return
    member.isDirty = false
    member.writing = this.#write(member).then(
      () => {
        member.writing = null
        if (member.isDirty) this.#save(member)
      },
      (error: unknown) => {
        member.writing = null
        // The disk has already reported its own failure.
        if (!(error instanceof ClusterError)) this.#ports.failed(error)
      },
    )
  }

  async #write({ id, path, stack, secondary, generation }: Member): Promise<void> {
    const content = formatGenerationFile({
      directoryId: id,
      generations: { ...Object.fromEntries(this.#durable), [id]: generation },
      quorumCheckpoint: this.#quorumCheckpoint?.() ?? null,
    })
    stack.guarded.replaceFile(generationFilePath(path), content)
    await stack.guarded.settled(generationFilePath(path))
    // A failure of the first directory has halted the node, whose disks then reject all writes.
    if (secondary?.hasFailed === true || this.#durable.get(id) === generation) return
    this.#durable.set(id, generation)
    // Only the first directory is always present, so it and each secondary record one another.
    for (const other of this.#members)
      if ((other.secondary === null) !== (secondary === null)) this.#save(other)
  }
}

function outdatedError(copy: OutdatedDirectory, isFirst: boolean): ClusterError {
  const recovery = isFirst
    ? '; if it holds the only copy of the metadata, then run trimaran quorum recover'
    : ''
  return new ClusterError(
    'WRONG_DIRECTORY',
    `${copy.path} is an outdated copy: ${copy.newerPath} shows that the node has written to it ` +
      'since. Mount the current disk there, or restore all log directories from the same backup. ' +
      'To use this copy and lose the newer records that no other replica has, restart with ' +
      `restored.log.dir.ids=${copy.restoreToken}${recovery}`,
  )
}
