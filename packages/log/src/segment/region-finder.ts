import type { Clock, DescriptorRange, Offset } from '@trimaran/common'
import type { BatchHeader } from '@trimaran/protocol'
import { scanBatches } from './batch-scan.ts'
import type { BoundedRange } from './header-validator.ts'
import { floorPosition, lastEntryWithin } from './offset-index.ts'
import { headerCheckBatchBytesMin } from './range-check.ts'
import { yieldDiskCall, type ReadTask } from './reading.ts'
import { regionBytesMin, SegmentRegion } from './segment-region.ts'
import { SegmentVerifier } from './segment-verifier.ts'
import type { ReadLimits, Segment } from './segment.ts'
import type { Segments } from './segments.ts'
import { moveSentMarker, sentEndOffset } from './sent-marker.ts'

/** `batches` covers the range, and may start up to one index interval earlier. */
export interface VerificationRange extends DescriptorRange {
  readonly batches: BoundedRange
}

/**
 * Runs the checks of a zero-copy fetch on the event loop, if the bytes are in the page cache. Each
 * check returns null if it cannot, and the log then uses a thread.
 */
export interface CachedFileAccess {
  /** Returns null, or a promise if this event loop iteration has no time left for a check. */
  nextCheckTurn(): Promise<void> | null
  modifiedAtMs(range: DescriptorRange): number | null
  /** Like `ZeroCopyPort.verify`, without the checksums. */
  verifyHeaders(range: VerificationRange): boolean | null
}

/** What the log needs in order to serve fetches as file regions, which are sent with `sendfile`. */
export interface ZeroCopyPort {
  /** How long written or verified bytes may be sent without verifying them again. */
  readonly verifyIntervalMs: number
  /** Returns whether regions can be sent, or a promise of that while the binding loads. */
  isAvailable(): boolean | Promise<boolean>
  /** Absent until the binding has loaded. */
  readonly cachedFiles?: CachedFileAccess | undefined
  /** Reads a small range if it is in the page cache. The result is valid until the next call. */
  readCached(range: DescriptorRange): Uint8Array | null
  /**
   * Returns a file's modification time off the event loop, or null if that fails. A port written
   * for release 0.4 lacks it, so files count as modified and are verified again.
   */
  modifiedAtMs?(range: DescriptorRange): Promise<number | null>
  /**
   * Verifies the batches in a range off the event loop. Resolves with false if they are corrupt,
   * include an empty batch or cannot be verified. The normal read path then handles the cause.
   */
  verify(range: VerificationRange, logDirectory: string): Promise<boolean>
}

export interface RegionOptions {
  /** Only prepares the region for a later fetch, and returns no records. */
  readonly isReadahead?: boolean
  /**
   * Skips the bytes that were written or verified within `verifyIntervalMs`. By default the whole
   * region is verified, because its reader may not do so.
   */
  readonly usesVerificationWindow?: boolean
  /**
   * Allows checking only the headers outside the window. The client must verify checksums, and no
   * other replica may exist that could hide corruption from it (decision 17).
   */
  readonly leavesChecksumsToClient?: boolean
}

/** Each sequential reader of a segment needs one cursor to avoid a header read per fetch. */
const cursorsMax = 16
/** If the sent marker is queued behind slow writes for longer, the fetch uses the normal path. */
const markerWaitMaxMs = 100
/** With a shorter window, a readahead could expire before the consumer's next fetch. */
const readaheadWindowMinMs = 1000

/** Returns the segment's finder, or null if zero-copy fetch is off. */
export function regionFinderFor(segments: Segments, segment: Segment): RegionFinder | null {
  const { zeroCopy, clock } = segments.context
  if (zeroCopy === undefined) return null
  return (segment.regionFinder ??= new RegionFinder(segment, segments, zeroCopy, clock))
}

interface Cursor {
  readonly position: number
  readonly header: BatchHeader
}

/**
 * Finds the file region for a zero-copy fetch. It selects the batches that `Segment.read` would
 * return, but reads only a few of their headers.
 */
export class RegionFinder {
  readonly #segment: Segment
  readonly #segments: Segments
  readonly #port: ZeroCopyPort
  readonly #clock: Clock
  readonly #verifier: SegmentVerifier
  /** The batches that follow recently returned regions, newest first. */
  #cursors: readonly (Cursor & { readonly createdMs: number })[] = []
  /** The sent marker is known to be written up to this offset. */
  #sentEndOffset: Offset = 0
  #isMarkerPending = false
  /** Where the last readahead started, until a fetch follows it. */
  #readaheadOffset: Offset = -1

  constructor(segment: Segment, segments: Segments, port: ZeroCopyPort, clock: Clock) {
    this.#segment = segment
    this.#segments = segments
    this.#port = port
    this.#clock = clock
    this.#verifier = new SegmentVerifier(segment, segments, port)
  }

  /**
   * Batches are validated before they are appended, so new bytes count as verified, unless they
   * include an empty batch.
   */
  onAppend(sizeBytes: number, hasEmptyBatch = false): void {
    const end = this.#segment.sizeBytes
    if (!hasEmptyBatch) this.#verifier.markVerified(end - sizeBytes, end)
  }

  /** Returns null if the batches are small, empty or cannot be verified. The caller reads them. */
  *find(offset: Offset, limits: ReadLimits & RegionOptions): ReadTask<SegmentRegion | null> {
    const { isReadahead = false, usesVerificationWindow = false } = limits
    const { leavesChecksumsToClient = false } = limits
    if (isReadahead && this.#port.verifyIntervalMs < readaheadWindowMinMs) return null
    const segment = this.#segment
    if (limits.maxBytes < regionBytesMin || segment.sizeBytes < regionBytesMin) return null
    const { offsets } = yield* this.#segments.readIndexes(segment)
    const cursor = this.#cursors.find(({ header }) => header.baseOffset === offset)
    const from = cursor?.position ?? floorPosition(offsets, segment.baseOffset, offset)
    if (leavesChecksumsToClient && cursor !== undefined && !isReadahead)
      this.#verifier.confirm(from)
    if (segment.sizeBytes - from < regionBytesMin || !(yield* this.#isAvailable())) return null
    const first = cursor ?? (yield* this.#seek(from, ({ header }) => header.lastOffset >= offset))
    // Only the normal path can omit empty batches. Verification finds those later in the range.
    if (first === null || first.header.recordCount === 0) return null

    const { position, header } = first
    const maxBytes = Math.max(limits.maxBytes, limits.minOneBatch ? header.sizeBytes : 0)
    if (header.sizeBytes > maxBytes) return null
    const prefersHeaders = leavesChecksumsToClient && header.sizeBytes >= headerCheckBatchBytesMin
    // The fetch will check cached headers in less time than a readahead takes.
    if (isReadahead && prefersHeaders && this.#readCached(position, 1) !== null) return null
    yield* this.#verifier.awaitReadahead({ from, to: position + maxBytes })
    const end = yield* this.#findEnd(first, position + maxBytes, limits.endOffset)
    if (end?.next !== undefined && !isReadahead) {
      const next = { ...end.next, createdMs: this.#clock.monotonicMs() }
      this.#cursors = [next, ...this.#cursors.filter(each => each !== first)].slice(0, cursorsMax)
    }
    if (end === null || end.position - position < regionBytesMin) return null
    // Start at `from`, because a corrupt header could have made the search skip a batch.
    const fetched = { from, to: end.position }
    if (usesVerificationWindow) {
      this.#verifier.onFetch({ from: position, to: end.position }, isReadahead)
      const isSequential = cursor !== undefined || offset === this.#readaheadOffset
      this.#readaheadOffset = isReadahead ? offset : -1
      yield* this.#verifier.detectModification(position, isSequential)
    }
    const checked = yield* this.#verifier.verify(fetched, limits, prefersHeaders ? position : null)
    if (checked === 'rejected') return null
    if (end.nextOffset > this.#sentEndOffset && !(yield* this.#markSent(limits))) return null
    if (checked === 'headersOnly') this.#verifier.awaitConfirmation(position, end.position)
    else if (usesVerificationWindow && cursor !== undefined && !isReadahead)
      this.#verifier.readAhead(fetched, this.#clock.monotonicMs() - cursor.createdMs, offsets)
    const range = { position, length: end.position - position, nextOffset: end.nextOffset }
    return new SegmentRegion(segment, this.#segments, range)
  }

  /** Marks all visible records, so that a consumer with a backlog causes only one rename. */
  *#markSent({ endOffset }: ReadLimits): ReadTask<boolean> {
    const segments = this.#segments
    const { disk, diskCapacity } = segments.context
    const marked = sentEndOffset(segments, this.#sentEndOffset)
    if (marked < endOffset) {
      if (this.#isMarkerPending || diskCapacity.state !== 'hasRoom') return false
      moveSentMarker(segments, marked, endOffset)
    }
    const runAsync = (): Promise<boolean> =>
      new Promise(resolve => {
        const deadlineMs = this.#clock.monotonicMs() + markerWaitMaxMs
        const cancel = this.#clock.wakeAt(deadlineMs, () => resolve(false))
        this.#isMarkerPending = true
        void disk.settled(segments.directory).then(() => {
          cancel()
          this.#isMarkerPending = false
          this.#sentEndOffset = Math.max(marked, endOffset)
          resolve(true)
        })
      })
    return yield* yieldDiskCall({ file: this.#segment.file, runSync: () => false, runAsync })
  }

  *#isAvailable(): ReadTask<boolean> {
    const isAvailable = this.#port.isAvailable()
    if (typeof isAvailable === 'boolean') return isAvailable
    return yield* yieldDiskCall({
      file: this.#segment.file,
      runSync: () => false,
      runAsync: () => isAvailable,
    })
  }

  *#findEnd(
    first: Cursor,
    positionMax: number,
    endOffset: Offset,
  ): ReadTask<{
    readonly position: number
    readonly nextOffset: Offset
    readonly next?: Cursor
  } | null> {
    const segment = this.#segment
    const { offsets } = yield* this.#segments.readIndexes(segment)
    const entry = lastEntryWithin(offsets, segment.baseOffset, positionMax, endOffset)
    const endPositionOf = ({ position, header }: Cursor): number => position + header.sizeBytes
    const isExcluded = (batch: Cursor): boolean =>
      endPositionOf(batch) > positionMax || batch.header.lastOffset >= endOffset
    const { sizeBytes } = segment
    const last = yield* this.#seek(
      Math.max(entry?.position ?? 0, first.position),
      batch => isExcluded(batch) || endPositionOf(batch) === sizeBytes,
    )
    if (last === null) return null
    if (!isExcluded(last)) return { position: sizeBytes, nextOffset: last.header.lastOffset + 1 }
    return { position: last.position, nextOffset: last.header.baseOffset, next: last }
  }

  /** A thread pool call would cost the event loop more than reading a cached header. */
  readonly #readCached = (position: number, lengthBytes: number): Uint8Array | null => {
    const fd = this.#segment.file.descriptorIfOpen(position + lengthBytes)
    return fd === null ? null : this.#port.readCached({ fd, position, lengthBytes })
  };

  /** Returns the first matching batch, or null at the end of the file or at an invalid header. */
  *#seek(from: number, matches: (batch: Cursor) => boolean): ReadTask<Cursor | null> {
    const { file, sizeBytes, baseOffset } = this.#segment
    let found: Cursor | null = null
    const readCached = this.#readCached
    const bounds = this.#segments.boundsOf(this.#segment)
    const range = { from, to: sizeBytes, minOffset: baseOffset, bounds, verify: false, readCached }
    yield* scanBatches(file, range, batch => {
      if (matches(batch)) found = { position: batch.position, header: batch.header }
      return found === null
    })
    return found
  }
}
