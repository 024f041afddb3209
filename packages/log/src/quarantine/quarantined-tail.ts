import { assert, ClusterError, freeBuffer, type Offset } from '@trimaran/common'
import { segmentFilePath } from '../directory/file-names.ts'
import type { LogState } from '../log-state.ts'
import { ReadError } from '../segment/read-error.ts'
import { tryReadAsync, createRecordsRead } from '../segment/reading.ts'
import type { QuarantineTarget } from '../segment/segments.ts'
import { type TruncationPlan, truncationPlanFor } from '../truncation.ts'
import {
  draftMetadataFileName,
  formatStrayMetadata,
  type StrayMetadata,
  strayMetadataFileName,
} from './stray-metadata.ts'
import { sentEndOffset } from '../segment/sent-marker.ts'

/** Describes a truncation that a follower is about to perform. */
export interface TruncationOptions {
  /** The argument of `truncateTo`; null for `truncateFullyAndStartAt`. */
  readonly toOffset: Offset | null
  /** Records below this offset were deleted intentionally, so they need not be kept. */
  readonly leaderLogStartOffset: Offset
  readonly highWatermark: Offset
  /**
   * Why the records are quarantined; see `StrayReason`. `cut` (the leader lacks committed records)
   * and `uncleanElection` are stored as `tail` (uncommitted records) if none of the removed records
   * is below the high watermark.
   */
  readonly reason: 'cut' | 'uncleanElection' | 'outdated' | 'unverified'
  /**
   * The leader may lack some of these records, so they are never classified as `tail`, which
   * expires.
   */
  readonly mayBeLastCopy?: boolean
}

const chunkBytes = 1024 * 1024
/** A copy leaves this much free space for the other logs, even if disk space monitoring is off. */
const spareBytes = 1024 * 1024

/**
 * Starts to quarantine the records that a truncation will remove. Returns null if there are none.
 */
export function quarantineTail(
  state: LogState,
  options: TruncationOptions,
): QuarantinedTail | null {
  const { toOffset, leaderLogStartOffset } = options
  if (toOffset !== null && toOffset >= state.logEndOffset) return null
  const plan = toOffset === null ? null : truncationPlanFor(state, toOffset)
  const firstOffset = Math.max(plan?.endOffset ?? 0, state.logStartOffset, leaderLogStartOffset)
  return firstOffset < state.logEndOffset
    ? new QuarantinedTail(state, options, plan, firstOffset)
    : null
}

/**
 * Quarantines the records that a truncation is about to remove. Off the event loop, it creates a
 * stray directory (`…-stray` in the data directory) with `stray.json` and a copy of the tail of the
 * segment being truncated. Once that is durable, the truncation moves the later segments into the
 * directory. After a crash, each record is therefore in the log, the directory, or both.
 */
export class QuarantinedTail {
  readonly path: string
  readonly metadata: StrayMetadata
  /** Resolves when the copy has finished, successfully or not. */
  readonly done: Promise<void>
  readonly #state: LogState
  /** The directory of `path`, even if the log has moved since. */
  readonly #context: LogState['context']
  readonly #options: TruncationOptions
  readonly #plan: TruncationPlan | null
  readonly #version: number
  /** Segments that start at or after this offset are moved instead of copied. */
  readonly #renamedFrom: Offset
  readonly #copyBytes: number
  #status: 'copying' | 'durable' | 'noSpace' | 'finished' = 'copying'
  #failure: ClusterError | null = null

  constructor(
    state: LogState,
    options: TruncationOptions,
    plan: TruncationPlan | null,
    firstOffset: Offset,
  ) {
    const { segments, context, log } = state
    this.#state = state
    this.#context = context
    this.#options = options
    this.#plan = plan
    this.#version = segments.version
    this.#renamedFrom =
      plan === null
        ? segments.at(Math.max(0, segments.floorIndex(firstOffset))).baseOffset
        : plan.segment.baseOffset + 1
    this.#copyBytes = plan === null ? 0 : plan.segment.sizeBytes - plan.segmentTruncation.position
    const renamed = segments.all.filter(({ baseOffset }) => baseOffset >= this.#renamedFrom)
    const isTail =
      options.reason !== 'outdated' &&
      options.mayBeLastCopy !== true &&
      options.highWatermark <= firstOffset
    this.metadata = {
      reason: isTail ? 'tail' : options.reason,
      topic: log.topicName,
      topicId: log.topicId,
      partition: log.partition,
      setAsideAtMs: context.clock.wallMs(),
      firstOffset,
      endOffset: state.logEndOffset,
      cutToOffset: plan?.endOffset ?? options.leaderLogStartOffset,
      highWatermark: options.highWatermark,
      sizeBytes: renamed.reduce((sum, { sizeBytes }) => sum + sizeBytes, this.#copyBytes),
      restoredAtMs: null,
    }
    this.path = context.strayDirectories.newPath(log)
    context.disk.makeDirectory(this.path)
    this.done = this.#quarantine(renamed.length > 0)
  }

  /**
   * Returns whether the given truncation can proceed. `outdated` means that the log or the
   * truncation has changed since the copy started.
   * @throws ClusterError if the disk has failed
   */
  statusFor(options: TruncationOptions): 'copying' | 'durable' | 'noSpace' | 'outdated' {
    if (this.#failure !== null) throw this.#failure
    const original = this.#options
    const isSame =
      options.toOffset === original.toOffset &&
      (options.reason === 'outdated') === (original.reason === 'outdated') &&
      options.leaderLogStartOffset >= original.leaderLogStartOffset
    return isSame && this.#status !== 'finished' && this.#isLogUnchanged ? this.#status : 'outdated'
  }

  /**
   * Cancels the quarantine and removes its directory, unless the truncation has already happened.
   */
  abandon(): void {
    const wasCopying = this.#status === 'copying'
    if (this.#status === 'finished') return
    this.#status = 'finished'
    if (!wasCopying) this.#context.removeDirectory(this.path)
  }

  /**
   * The truncation calls this before its first change, and must then move the segments that the
   * result specifies.
   */
  commit(): QuarantineTarget {
    assert(
      this.#status === 'durable' && this.#isLogUnchanged,
      'records must be quarantined before they are truncated',
    )
    this.#status = 'finished'
    this.#context.strayDirectories.add(this.path, this.metadata)
    return { directory: this.path, fromOffset: this.#renamedFrom }
  }

  get #isLogUnchanged(): boolean {
    const { segments, logEndOffset } = this.#state
    const isRetained = this.#plan?.segment.file.isClosed !== true
    return (
      segments.version === this.#version && logEndOffset === this.metadata.endOffset && isRetained
    )
  }

  get #shouldContinue(): boolean {
    return this.#status === 'copying' && this.#isLogUnchanged
  }

  /**
   * The size of the segment's start, if the truncation must copy it. It does so to remove records
   * that `sendfile` has sent, because truncating in place would corrupt an unread response.
   */
  get #prefixCopyBytes(): number {
    const plan = this.#plan
    const isSent = plan !== null && plan.endOffset < sentEndOffset(this.#state.segments)
    return isSent ? plan.segmentTruncation.position : 0
  }

  /** A bad sector fails only this replica here, but the log directory during the truncation. */
  async #readPrefix({ segment }: TruncationPlan): Promise<void> {
    const sizeBytes = this.#prefixCopyBytes
    for (let position = 0; position < sizeBytes && this.#shouldContinue; position += chunkBytes) {
      const read = createRecordsRead(
        segment.file,
        position,
        Math.min(chunkBytes, sizeBytes - position),
      )
      const outcome = await tryReadAsync(read, this.#state.segments)
      if ('error' in outcome) throw outcome.error
      freeBuffer(outcome.value)
    }
  }

  async #quarantine(renamesSegments: boolean): Promise<void> {
    const { context, flusher } = this.#state
    try {
      const usableBytes = (await context.disk.volume())?.usableBytes ?? Infinity
      const prefixBytes = this.#prefixCopyBytes
      const freeBytes = Math.min(
        usableBytes - spareBytes,
        context.diskCapacity.availableBytesFor('repair'),
        prefixBytes > 0
          ? context.diskCapacity.availableBytesFor('compaction') - prefixBytes
          : Infinity,
      )
      if (
        this.#shouldContinue &&
        freeBytes - context.strayDirectories.copyingBytes < this.#copyBytes
      ) {
        this.#status = 'noSpace'
        return
      }
      context.strayDirectories.copyingBytes += this.#copyBytes
      await Promise.all([
        context.strayDirectories.copySlots
          .run(() => this.#writeFolder())
          .finally(() => (context.strayDirectories.copyingBytes -= this.#copyBytes)),
        this.#shouldContinue && context.dataDirectorySync.request(),
        this.#shouldContinue && renamesSegments && flusher.flush(),
      ])
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      if (this.#shouldContinue)
        this.#failure = error instanceof ReadError ? error : context.fail(error, this.path)
    }
    this.#status = this.#shouldContinue && this.#failure === null ? 'durable' : 'finished'
    if (this.#status === 'finished') context.removeDirectory(this.path)
  }

  async #writeFolder(): Promise<void> {
    if (this.#plan !== null && this.#shouldContinue) await this.#readPrefix(this.#plan)
    if (!this.#shouldContinue) return
    const { disk } = this.#context
    const draftPath = `${this.path}/${draftMetadataFileName}`
    const draftFile = disk.open(draftPath, { create: true })
    try {
      draftFile.append([formatStrayMetadata(this.metadata)])
      await Promise.all([draftFile.sync(), this.#plan && this.#copy(this.#plan)])
    } finally {
      draftFile.close()
    }
    if (!this.#shouldContinue) return
    disk.rename(draftPath, `${this.path}/${strayMetadataFileName}`)
    await disk.syncDirectoryAsync(this.path)
  }

  async #copy({ segment, segmentTruncation, endOffset }: TruncationPlan): Promise<void> {
    if (this.#copyBytes === 0) return
    const { disk } = this.#context
    const copy = disk.open(segmentFilePath(this.path, endOffset, 'log'), { create: true })
    try {
      for (let position = 0; position < this.#copyBytes; position += chunkBytes) {
        const lengthBytes = Math.min(chunkBytes, this.#copyBytes - position)
        // If the file was truncated externally, the read is short and only the remaining bytes are
        // kept.
        const read = createRecordsRead(
          segment.file,
          segmentTruncation.position + position,
          lengthBytes,
        )
        const outcome = await tryReadAsync(read, this.#state.segments)
        if ('error' in outcome) throw outcome.error
        if (!this.#shouldContinue) return
        copy.append([outcome.value])
        await copy.written
        if (!this.#shouldContinue) return
      }
      await copy.sync()
    } finally {
      copy.close()
    }
  }
}
