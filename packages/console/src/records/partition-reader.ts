/**
 * Reads an offset range of one partition for the console's record browser, forwards or backwards.
 * Kafka fetches only forwards, so reading backwards fetches one window of offsets at a time.
 */
import { setImmediate as nextTurn } from 'node:timers/promises'
import {
  DecompressedBatch,
  decompressedBytesMax,
  type Batch,
  type StoredRecord,
} from './batches.ts'
import type {
  FetchedBatches,
  FetchPlan,
  PartitionOffsets,
  TopicReader,
  ReadError,
} from './topic-log.ts'

/**
 * The offsets from `from` (inclusive) to `to` (exclusive). `position` is the read position, in
 * either direction.
 */
export interface ScanRange {
  readonly partition: number
  readonly from: number
  readonly position: number
  readonly to: number
}

export interface ScannedRecord {
  readonly partition: number
  readonly record: StoredRecord
  readonly batch: Batch
  /**
   * The number of offsets that compaction removed between this record and the previously read one.
   */
  readonly gap: number
}

/** The options and budget shared by all readers of a scan. */
export interface ScanContext<Row> {
  /** The topic being read. */
  readonly log: TopicReader
  readonly isBackward: boolean
  readonly hidesAborted: boolean
  readonly fetchBytes: number
  /** How many other partitions a reader's fetch may read ahead. */
  readonly readAheadMax: number
  /**
   * The size of a reader's first backward window in offsets. A reader that finds it too large
   * lowers it, since the other partitions probably have similar records.
   */
  firstWindowOffsets: number
  /** The readers that have not been part of a fetch yet. */
  readonly unfetched: Set<PartitionReader<Row>>
  /** A reader stops reading while its buffered rows reach this total weight (see `weightOf`). */
  readonly capacity: number
  /** A row's weight: 1, or its size in bytes if the scan limits buffered rows by size. */
  weightOf(row: Row): number
  /** Returns null for a record that does not match. A row must not retain the record's buffers. */
  toRow(scanned: ScannedRecord): Row | null | Promise<Row | null>
  /** Counts bytes against the scan's budget and rate limit. */
  charge(cost: {
    readonly fetched?: number
    readonly compressed?: number
    readonly decompressed?: number
  }): void
  /** True if no new batch should be started now. */
  isBudgetExhausted(): boolean
  /** True if even the current batch should be abandoned. */
  isPastDeadline(): boolean
  notice(message: string): void
}

interface BufferedRow<Row> {
  readonly row: Row
  readonly timeMs: number
  /**
   * The reader's `#boundary` and `#searched` just before this record. If the scan ends before the
   * row is returned, the reader reports these, so that the next request resumes at this record.
   */
  readonly boundary: number
  readonly searched: number
}

/**
 * Yield to the event loop this often: a batch may have two million records, and other requests
 * share the thread.
 */
const recordsPerYield = 4096
/**
 * The size of a backward window, as a fraction of what one fetch is estimated to hold. The margin
 * matters because a fetch that ends before the read position must be discarded and repeated.
 */
const windowFraction = 0.85

export class PartitionReader<Row> {
  readonly partition: number
  readonly #scan: ScanContext<Row>
  readonly #span: ScanRange
  #lastStableOffset: number
  /** `#low` (inclusive) to `#high` (exclusive) is the part of the span that is still in the log. */
  #low: number
  #high: number
  /** The read position. */
  #position: number
  /**
   * The position just past the last record or marker. The read position may be further along, past
   * empty offsets.
   */
  #boundary: number
  #gap = 0
  /** The number of records scanned so far, whether or not they matched. */
  #searched = 0
  #windowOffsets: number | null = null
  /** Fetched but unread batches, with the next one last. */
  #window: Batch[] = []
  #windowEnd = 0
  /** The result of the next fetch, if the fetch of another reader has read it ahead. */
  #prefetched: FetchedBatches | null = null
  #buffered: BufferedRow<Row>[] = []
  #weight = 0
  #reachedMs: number | null = null
  readError: ReadError | null = null

  constructor(context: ScanContext<Row>, span: ScanRange, bounds: PartitionOffsets) {
    this.partition = span.partition
    this.#scan = context
    this.#span = span
    this.#low = span.from
    this.#high = span.to
    this.#position = this.#boundary = span.position
    this.#lastStableOffset = bounds.stable
    this.#narrowTo(bounds)
  }

  #narrowTo({ start, stable, end }: PartitionOffsets): void {
    this.#lastStableOffset = stable
    this.#high = Math.max(this.#span.from, Math.min(this.#high, end))
    this.#low = Math.min(Math.max(this.#low, start), this.#high)
    const position = Math.min(Math.max(this.#position, this.#low), this.#high)
    if (position !== this.#position) this.#position = this.#boundary = position
  }

  get hasRow(): boolean {
    return this.#buffered.length > 0
  }

  get canRead(): boolean {
    return this.readError === null && !this.#isAtEnd
  }

  /** True if the reader stopped within fetched data before it found a row. */
  get isInterrupted(): boolean {
    return !this.hasRow && this.#window.length > 0 && this.canRead
  }

  get #isAtEnd(): boolean {
    return this.#scan.isBackward ? this.#position <= this.#low : this.#position >= this.#high
  }

  /** The time of the next row, or else of the last record that was read; null before the first. */
  get timeMs(): number | null {
    return this.#buffered[0]?.timeMs ?? this.#reachedMs
  }

  /** The span, with `position` advanced only past the rows that were consumed. */
  get span(): ScanRange {
    const end = this.#scan.isBackward ? this.#span.from : this.#span.to
    return {
      ...this.#span,
      position: this.#buffered[0]?.boundary ?? (this.#isAtEnd ? end : this.#position),
    }
  }

  /** The number of records scanned within `span`. */
  get searched(): number {
    return this.#buffered[0]?.searched ?? this.#searched
  }

  take(): Row {
    const { row } = this.#buffered.shift() as BufferedRow<Row>
    this.#weight -= this.#scan.weightOf(row)
    return row
  }

  /** Frees the buffered rows and batches. `timeMs`, `span` and `searched` do not change. */
  unread(): void {
    const { timeMs, boundary, searched } = this.#buffered[0] as BufferedRow<Row>
    this.#reachedMs = timeMs
    this.#position = this.#boundary = boundary
    this.#searched = searched
    this.#gap = this.#weight = 0
    this.#buffered = []
    this.#window = []
  }

  /** Fetches at most once, and reads until the reader has enough rows. */
  async advance(): Promise<void> {
    if (this.#window.length === 0) await this.#fetch()
    for (let batch; (batch = this.#window.pop()) !== undefined;) {
      if (!(await this.#read(batch))) {
        // Each of a thousand readers can keep a normal window in memory, but not a 50 MB batch.
        if (batch.bytes.length <= this.#scan.fetchBytes) this.#window.push(batch)
        return
      }
      if (this.#window.length === 0) this.#moveTo(this.#windowEnd)
      if (this.#scan.isBudgetExhausted()) return
    }
  }

  #moveTo(offset: number): void {
    this.#position = this.#scan.isBackward
      ? Math.max(this.#low, Math.min(this.#position, offset))
      : Math.min(this.#high, Math.max(this.#position, offset))
  }

  #planFetch(): FetchPlan {
    const { isBackward } = this.#scan
    const position = this.#position
    const isStable = isBackward
      ? position <= this.#lastStableOffset
      : position < this.#lastStableOffset
    const floor = isStable ? this.#low : Math.max(this.#low, this.#lastStableOffset)
    const windowOffsets = (this.#windowOffsets ??= this.#scan.firstWindowOffsets)
    const offset = isBackward ? Math.max(floor, position - windowOffsets) : position
    return { partition: this.partition, offset, isStable }
  }

  /**
   * No row can be returned until every partition has been fetched once. Sharing these fetches saves
   * a round trip for most partitions of a wide topic.
   */
  #planReadAhead(isStable: boolean) {
    const { log, unfetched, readAheadMax } = this.#scan
    if (!unfetched.delete(this)) return []
    const others = unfetched
      .values()
      .filter(other => log.leaderOf(other.partition) === log.leaderOf(this.partition))
      .filter(other => other.#planFetch().isStable === isStable)
      .take(readAheadMax)
      .toArray()
    for (const other of others) unfetched.delete(other)
    return others.map(other => ({
      ...other.#planFetch(),
      onData: (data: FetchedBatches): void => void (other.#prefetched = data),
    }))
  }

  async #fetch(): Promise<void> {
    const { log, isBackward, fetchBytes: maxBytes } = this.#scan
    const position = this.#position
    const { offset, isStable } = this.#planFetch()
    const readAhead = this.#planReadAhead(isStable)
    const chunk =
      this.#prefetched ??
      (await log.fetch(this.partition, offset, { maxBytes, isStable, readAhead }))
    this.#prefetched = null
    if ('why' in chunk) return this.#recover(chunk)
    this.#scan.charge({ fetched: chunk.bytes })
    const { batches } = chunk
    const end = (batches.at(-1) as Batch).header.lastOffset + 1
    if (isBackward) {
      this.#window =
        end < position ? [] : batches.filter(({ header }) => header.baseOffset < position)
      const estimate = estimateWindowOffsets(batches, maxBytes)
      if (end < position) {
        this.#windowOffsets = Math.min(estimate, position - end)
        this.#scan.firstWindowOffsets = Math.min(this.#scan.firstWindowOffsets, estimate)
        return
      }
      this.#windowOffsets =
        this.#window.length === 0 ? Math.max(estimate, 4 * (position - offset)) : estimate
    } else {
      this.#window = batches.filter(({ header }) => header.baseOffset < this.#high).reverse()
    }
    this.#windowEnd = isBackward ? offset : end
    if (this.#window.length === 0) this.#moveTo(this.#windowEnd)
  }

  /**
   * Handles a failed fetch. Retention or truncation may have removed the next offsets, which
   * narrows the range.
   */
  async #recover(fetchError: ReadError): Promise<void> {
    const before = this.#high - this.#low
    const bounds = fetchError.isOutOfRange ? await this.#scan.log.bounds([this.partition]) : null
    const current = bounds?.get(this.partition) ?? fetchError
    if (!('why' in current)) this.#narrowTo(current)
    if (this.#high - this.#low === before) this.readError = 'why' in current ? current : fetchError
  }

  /**
   * Returns false if the buffer filled up or the time budget ran out before the end of the batch.
   */
  async #read(batch: Batch): Promise<boolean> {
    const { isBackward, hidesAborted } = this.#scan
    const { baseOffset, lastOffset, isControl, maxTimestampMs } = batch.header
    const isHidden = isControl || (hidesAborted && batch.transaction === 'aborted')
    const records = isHidden ? null : this.#decompress(batch)
    if (records === null) {
      this.#advanceBoundary(Math.max(baseOffset, this.#low), Math.min(lastOffset + 1, this.#high))
      this.#reachedMs = maxTimestampMs
    } else {
      const first = records.indexOf(isBackward ? this.#low : this.#position)
      const count = records.indexOf(isBackward ? this.#position : this.#high) - first
      for (let done = 0; done < count; done++) {
        if (this.#weight >= this.#scan.capacity) return false
        const pending = this.#scanRecord(
          records.recordAt(first + (isBackward ? count - 1 - done : done)),
          batch,
        )
        if (pending !== undefined) await pending
        if ((done + 1) % recordsPerYield !== 0) continue
        await nextTurn()
        if (this.#scan.isPastDeadline()) return false
      }
    }
    this.#moveTo(isBackward ? baseOffset : lastOffset + 1)
    return true
  }

  #decompress(batch: Batch): DecompressedBatch | null {
    const records = DecompressedBatch.decompress(batch, this.partition)
    const compressed = batch.bytes.length
    const isFailed = typeof records === 'string'
    const failedBytes = batch.header.compression === 'none' ? compressed : decompressedBytesMax
    this.#scan.charge({ compressed, decompressed: isFailed ? failedBytes : records.size })
    if (isFailed) this.#scan.notice(records)
    return isFailed ? null : records
  }

  /**
   * Advances the boundary over occupied offsets, and adds the empty offsets before them to the gap.
   */
  #advanceBoundary(from: number, to: number): void {
    const { isBackward } = this.#scan
    this.#gap += Math.max(0, isBackward ? this.#boundary - to : from - this.#boundary)
    this.#boundary = isBackward ? from : to
    this.#moveTo(this.#boundary)
  }

  #scanRecord(record: StoredRecord, batch: Batch): Promise<void> | undefined {
    const [boundary, searched] = [this.#boundary, this.#searched++]
    this.#advanceBoundary(record.offset, record.offset + 1)
    this.#reachedMs = record.timestampMs
    const row = this.#scan.toRow({ partition: this.partition, record, batch, gap: this.#gap })
    this.#gap = 0
    if (row === null) return undefined
    const bufferRow = (created: Row | null): undefined => {
      if (created === null) return
      this.#buffered.push({ row: created, timeMs: record.timestampMs, boundary, searched })
      this.#weight += this.#scan.weightOf(created)
    }
    return row instanceof Promise ? row.then(bufferRow) : bufferRow(row)
  }
}

/** Estimates how many offsets one fetch covers, assuming that the next batches resemble these. */
function estimateWindowOffsets(batches: readonly Batch[], maxBytes: number): number {
  const bytes = batches.reduce((sum, batch) => sum + batch.bytes.length, 0)
  const offsets =
    (batches.at(-1) as Batch).header.lastOffset + 1 - (batches[0] as Batch).header.baseOffset
  const fitting = Math.max(1, Math.floor((maxBytes * batches.length) / bytes))
  return Math.ceil((windowFraction * fitting * offsets) / batches.length)
}
