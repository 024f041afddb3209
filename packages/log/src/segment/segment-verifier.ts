import { ClusterError, type DescriptorRange } from '@trimaran/common'
import { boundedRange, type SegmentBounds, withOwnBounds } from './header-validator.ts'
import type { IndexEntries } from './index-entries.ts'
import { lastEntryWithin } from './offset-index.ts'
import { yieldDiskCall, type ReadTask } from './reading.ts'
import type { RegionOptions, VerificationRange, ZeroCopyPort } from './region-finder.ts'
import type { Segment } from './segment.ts'
import type { Segments } from './segments.ts'
import { UnconfirmedRegions } from './unconfirmed-regions.ts'
import { VerifiedRanges } from './verified-ranges.ts'

/** One readahead covers this many fetches of the same size, up to the maximum. */
const readaheadFetches = 4
const readaheadBytesMax = 8 * 1024 * 1024
/** Bounds the delay of a fetch whose verification is queued behind readaheads. */
const pendingReadaheadsMax = 6
/** The number of recent fetches among which a repeated one is recognized. */
const recentFetchesMax = 16
/**
 * Several consumer groups also repeat each other's fetches, so repeats cause at most one extra
 * verification of a segment per interval.
 */
const repeatIntervalMs = 2000
/** A check can be a thread pool call, which costs too much for every sequential fetch. */
const modificationCheckIntervalMs = 100

interface ByteRange {
  readonly from: number
  readonly to: number
}

const overlaps = (a: ByteRange, b: ByteRange): boolean => a.from < b.to && b.from < a.to

/** Verifies a segment's batches before they are sent as file regions. */
export class SegmentVerifier {
  readonly #segment: Segment
  readonly #segments: Segments
  readonly #context: Segments['context']
  readonly #port: ZeroCopyPort
  readonly #verified: VerifiedRanges
  #readahead: (ByteRange & { readonly done: Promise<void> }) | null = null
  /** The last failed readahead. Repeating it could block on a bad sector again. */
  #failed: ByteRange | null = null
  /** When each recent start position was first fetched, least recently fetched first. */
  readonly #recentFetches = new Map<number, number>()
  #repeatVerifiedMs = -Infinity
  #modifiedAtMs: number | null = null
  #modificationCheckedMs = -Infinity
  #modificationCount = 0
  /** True once another process is known to have written to the file. */
  #isSuspect = false
  #unconfirmed: UnconfirmedRegions | null = null

  constructor(segment: Segment, segments: Segments, port: ZeroCopyPort) {
    this.#segment = segment
    this.#segments = segments
    this.#context = segments.context
    this.#port = port
    this.#verified = new VerifiedRanges(port.verifyIntervalMs)
  }

  /** Ends the window if another process has modified the file since the last append. */
  *detectModification(position: number, isSequential: boolean): ReadTask<void> {
    const { file } = this.#segment
    if (file.writeEndedAtWallMs === Infinity || this.#port.verifyIntervalMs === 0) return
    const nowMs = this.#context.clock.monotonicMs()
    if (isSequential && nowMs - this.#modificationCheckedMs < modificationCheckIntervalMs) return
    const fd = file.descriptorIfOpen(position + 1)
    const cached =
      fd === null ? null : this.#port.cachedFiles?.modifiedAtMs({ fd, position, lengthBytes: 1 })
    const modifiedAtMs = cached ?? (yield* this.#readModificationTime())
    const isUnchanged =
      modifiedAtMs !== null &&
      (modifiedAtMs === this.#modifiedAtMs || Math.floor(modifiedAtMs) <= file.writeEndedAtWallMs)
    // The first check of a file from before a restart has nothing to compare with.
    const isComparable = this.#modifiedAtMs !== null || file.writeEndedAtWallMs > -Infinity
    this.#modifiedAtMs = modifiedAtMs
    if (modifiedAtMs !== null) this.#modificationCheckedMs = nowMs
    if (isUnchanged) return
    this.#modificationCount++
    this.#isSuspect ||= isComparable
    this.#verified.remove(0, Infinity)
  }

  #readModificationTime(): ReadTask<number | null> {
    const { file } = this.#segment
    const read = (range: DescriptorRange) =>
      this.#port.modifiedAtMs?.(range) ?? Promise.resolve(null)
    const runAsync = () => file.withDescriptor(0, 0, read)
    return yieldDiskCall({ file, content: 'records', runSync: () => null, runAsync })
  }

  /** Verifies a region later, unless its consumer continues after it. */
  awaitConfirmation(from: number, to: number): void {
    this.#unconfirmed ??= new UnconfirmedRegions(this.#segment, this.#segments, range =>
      this.#verifyAsync(range, true, this.#segments.boundsOf(this.#segment)),
    )
    this.#unconfirmed.add(from, to)
  }

  /** Records that a client has accepted the checksums of the region that ends at `position`. */
  confirm(position: number): void {
    this.#unconfirmed?.confirm(position)
  }

  markVerified(from: number, to: number): void {
    this.#verified.add(from, to, this.#context.clock.monotonicMs())
  }

  /**
   * Expires the verification of a range that is fetched again, because the consumer may have
   * rejected its checksum. It would otherwise be stuck until the window ends.
   */
  onFetch({ from, to }: ByteRange, isReadahead: boolean): void {
    if (isReadahead && !this.#recentFetches.has(from)) return
    const nowMs = this.#context.clock.monotonicMs()
    const recent = this.#recentFetches
    const firstMs = recent.get(from) ?? nowMs
    recent.delete(from)
    recent.set(from, firstMs)
    if (recent.size > recentFetchesMax) recent.delete(recent.keys().next().value as number)
    if (nowMs - Math.max(firstMs, this.#repeatVerifiedMs) < repeatIntervalMs) return
    this.#repeatVerifiedMs = nowMs
    this.#verified.remove(from, to)
  }

  /**
   * Rejects a range that is corrupt, has an empty batch or cannot be verified. With the window, it
   * skips the leading bytes that were written or verified recently. If the checksums may be left to
   * the client, `regionStart` is the position of the first batch that it gets.
   */
  *verify(
    range: ByteRange,
    options: RegionOptions,
    regionStart: number | null,
  ): ReadTask<'verified' | 'headersOnly' | 'rejected'> {
    const usesWindow = options.usesVerificationWindow === true
    if (usesWindow && this.#firstUnverified(range.from) >= range.to) return 'verified'
    const { file } = this.#segment
    const files = this.#port.cachedFiles
    // The index is loaded now, but may be evicted during a wait.
    const bounds = this.#segments.boundsOf(this.#segment)
    if (files !== undefined && regionStart !== null && options.isReadahead !== true) {
      for (let turn; (turn = files.nextCheckTurn()) !== null;) yield* this.#await(turn)
      const cached = this.#mayLeaveChecksums(regionStart) ? this.#rangeIfOpen(range, bounds) : null
      const hasValidHeaders = cached && files.verifyHeaders(cached)
      if (hasValidHeaders !== null) return hasValidHeaders ? 'headersOnly' : 'rejected'
    }
    const runAsync = () => this.#verifyAsync(range, usesWindow, bounds)
    const call = { file, content: 'records', runSync: () => false, runAsync } as const
    return (yield* yieldDiskCall(call)) ? 'verified' : 'rejected'
  }

  /** A window of 0 means that some client has turned its own verification off. */
  #mayLeaveChecksums(position: number): boolean {
    if (this.#port.verifyIntervalMs === 0 || this.#isSuspect) return false
    return this.#unconfirmed?.canAdd(position) ?? true
  }

  #rangeIfOpen({ from, to }: ByteRange, bounds: SegmentBounds): VerificationRange | null {
    const fd = this.#segment.file.descriptorIfOpen(to)
    if (fd === null) return null
    return { fd, position: from, lengthBytes: to - from, batches: boundedRange(bounds, from, to) }
  }

  #await(done: Promise<void>): ReadTask<void> {
    return yieldDiskCall({ file: this.#segment.file, runSync: () => {}, runAsync: () => done })
  }

  /** Waits for a readahead that overlaps the range, so that nothing is read twice. */
  *awaitReadahead(range: ByteRange): ReadTask<void> {
    const readahead = this.#readahead
    if (readahead !== null && overlaps(readahead, range)) yield* this.#await(readahead.done)
  }

  /**
   * Starts to verify the batches after a sequential fetch, so that disk reads overlap with sending.
   * `intervalMs` is the time since the consumer's previous fetch from this segment.
   */
  readAhead(fetched: ByteRange, intervalMs: number, offsets: IndexEntries): void {
    // The result would expire before a slow consumer reaches its end.
    if (2 * readaheadFetches * intervalMs >= this.#port.verifyIntervalMs) return
    if (this.#readahead !== null || this.#context.readaheadCount >= pendingReadaheadsMax) return
    const { baseOffset, sizeBytes } = this.#segment
    const windowBytes = Math.min(readaheadFetches * (fetched.to - fetched.from), readaheadBytesMax)
    const from = this.#firstUnverified(fetched.to)
    if (from - fetched.to >= windowBytes) return
    const to =
      from + windowBytes >= sizeBytes
        ? sizeBytes
        : (lastEntryWithin(offsets, baseOffset, from + windowBytes)?.position ?? 0)
    const range = { from, to }
    if (to <= from || (this.#failed !== null && overlaps(this.#failed, range))) return
    this.#readahead = { ...range, done: this.#runReadahead(range) }
  }

  async #runReadahead(range: ByteRange): Promise<void> {
    this.#context.readaheadCount++
    try {
      const bounds = this.#segments.boundsOf(this.#segment)
      if (!(await this.#verifyAsync(range, true, bounds))) this.#failed = range
    } catch (error) {
      // The range stays unverified, so the fetch that needs it reads it again and reports this.
      if (!(error instanceof ClusterError)) throw error
      this.#failed = range
    } finally {
      this.#context.readaheadCount--
      this.#readahead = null
    }
  }

  #verifyAsync(
    { from: start, to }: ByteRange,
    usesWindow: boolean,
    bounds: SegmentBounds,
  ): Promise<boolean> {
    const { file } = this.#segment
    return this.#context.verifications.run(async () => {
      // Another consumer may have verified the range while this one was waiting.
      const from = usesWindow ? this.#firstUnverified(start) : start
      if (from >= to) return true
      if (file.isClosed) return false
      const batches = withOwnBounds(boundedRange(bounds, from, to))
      const modificationCount = this.#modificationCount
      const isValid = await file.withDescriptor(from, to - from, range =>
        this.#port.verify({ ...range, batches }, this.#context.directory),
      )
      // The bytes may have been read before a modification that was detected meanwhile.
      if (isValid === true && modificationCount === this.#modificationCount)
        this.markVerified(from, to)
      return isValid === true
    })
  }

  #firstUnverified(from: number): number {
    return this.#verified.firstUnverified(from, this.#context.clock.monotonicMs())
  }
}
