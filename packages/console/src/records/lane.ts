/**
 * A lane is a reader for an offset range of one partition, forwards or backwards. Kafka fetches
 * only forwards, so a backward lane fetches one window at a time.
 */
import { setImmediate as nextTurn } from 'node:timers/promises'
import {
  DecompressedBatch,
  decompressedBytesMax,
  type Batch,
  type StoredRecord,
} from './batches.ts'
import type { Bounds, TopicLog, Unread } from './topic-log.ts'

/**
 * The offsets from `from` (inclusive) to `to` (exclusive). `at` is the read position, in either
 * direction.
 */
export interface Span {
  readonly partition: number
  readonly from: number
  readonly at: number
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

/** The options and budget shared by all lanes of a scan. */
export interface ScanContext<Row> {
  readonly log: TopicLog
  readonly isBackward: boolean
  readonly hidesAborted: boolean
  readonly fetchBytes: number
  /** A lane pauses while its buffered rows have this total weight. */
  readonly capacity: number
  weightOf(row: Row): number
  /** Returns null for a record that does not match. A row must not retain the record's buffers. */
  rowOf(seen: ScannedRecord): Row | null | Promise<Row | null>
  spend(cost: {
    readonly fetched?: number
    readonly packed?: number
    readonly unpacked?: number
  }): void
  /** True if no new batch should be started now. */
  isSpent(): boolean
  /** True if even the current batch should be abandoned. */
  isLate(): boolean
  notice(sentence: string): void
}

interface Found<Row> {
  readonly row: Row
  readonly timeMs: number
  /**
   * The lane's boundary and scanned count before this record, which are reported if the row is not
   * consumed.
   */
  readonly edge: number
  readonly searched: number
}

/**
 * Yield to the event loop this often: a batch may have two million records, and other requests
 * share the thread.
 */
const recordsPerYield = 4096
/** The size of the first backward window in offsets, before record sizes are known. */
const firstReach = 64
/** Windows are sized below one fetch, since a fetch that does not reach `at` is wasted. */
const windowShare = 0.85

export class Lane<Row> {
  readonly partition: number
  readonly #scan: ScanContext<Row>
  readonly #span: Span
  #stable: number
  /** The part of the span that is still in the log. */
  #low: number
  #high: number
  #at: number
  /**
   * The position just past the last record or marker. The read position may be further along, past
   * empty offsets.
   */
  #edge: number
  #gap = 0
  #searched = 0
  #reach = firstReach
  /** Fetched but unread batches, with the next one last. */
  #window: Batch[] = []
  #windowEnd = 0
  #found: Found<Row>[] = []
  #weight = 0
  #reachedMs: number | null = null
  unread: Unread | null = null

  constructor(course: ScanContext<Row>, span: Span, bounds: Bounds) {
    this.partition = span.partition
    this.#scan = course
    this.#span = span
    this.#low = span.from
    this.#high = span.to
    this.#at = this.#edge = span.at
    this.#stable = bounds.stable
    this.#narrowTo(bounds)
  }

  #narrowTo({ start, stable, end }: Bounds): void {
    this.#stable = stable
    this.#high = Math.max(this.#span.from, Math.min(this.#high, end))
    this.#low = Math.min(Math.max(this.#low, start), this.#high)
    const at = Math.min(Math.max(this.#at, this.#low), this.#high)
    if (at !== this.#at) this.#at = this.#edge = at
  }

  get hasRow(): boolean {
    return this.#found.length > 0
  }

  get canRead(): boolean {
    return this.unread === null && !this.#isAtEnd
  }

  get #isAtEnd(): boolean {
    return this.#scan.isBackward ? this.#at <= this.#low : this.#at >= this.#high
  }

  /** The time of the next row, or else of the last record that was read; null before the first. */
  get timeMs(): number | null {
    return this.#found[0]?.timeMs ?? this.#reachedMs
  }

  /** The span, with `at` advanced only past the rows that were consumed. */
  get span(): Span {
    const end = this.#scan.isBackward ? this.#span.from : this.#span.to
    return { ...this.#span, at: this.#found[0]?.edge ?? (this.#isAtEnd ? end : this.#at) }
  }

  /** The number of records scanned within `span`. */
  get searched(): number {
    return this.#found[0]?.searched ?? this.#searched
  }

  take(): Row {
    const { row } = this.#found.shift() as Found<Row>
    this.#weight -= this.#scan.weightOf(row)
    return row
  }

  /** Fetches at most once, and reads until the lane has enough rows. */
  async advance(): Promise<void> {
    if (this.#window.length === 0) await this.#fetch()
    for (let batch; (batch = this.#window.pop()) !== undefined;) {
      if (!(await this.#read(batch))) {
        // Each of a thousand lanes can keep a normal window in memory, but not a 50 MB batch.
        if (batch.bytes.length <= this.#scan.fetchBytes) this.#window.push(batch)
        return
      }
      if (this.#window.length === 0) this.#moveTo(this.#windowEnd)
      if (this.#scan.isSpent()) return
    }
  }

  #moveTo(offset: number): void {
    this.#at = this.#scan.isBackward
      ? Math.max(this.#low, Math.min(this.#at, offset))
      : Math.min(this.#high, Math.max(this.#at, offset))
  }

  async #fetch(): Promise<void> {
    const { log, isBackward, fetchBytes: maxBytes } = this.#scan
    const at = this.#at
    const isStable = isBackward ? at <= this.#stable : at < this.#stable
    const floor = isStable ? this.#low : Math.max(this.#low, this.#stable)
    const offset = isBackward ? Math.max(floor, at - this.#reach) : at
    const chunk = await log.fetch(this.partition, offset, { maxBytes, isStable })
    if ('why' in chunk) return this.#recover(chunk)
    this.#scan.spend({ fetched: chunk.bytes })
    const { batches } = chunk
    const end = (batches.at(-1) as Batch).header.lastOffset + 1
    if (isBackward) {
      this.#window = end < at ? [] : batches.filter(({ header }) => header.baseOffset < at)
      const reach = reachOf(batches, maxBytes)
      if (end < at) this.#reach = Math.min(reach, at - end)
      else this.#reach = this.#window.length === 0 ? Math.max(reach, 4 * this.#reach) : reach
      if (end < at) return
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
  async #recover(unread: Unread): Promise<void> {
    const before = this.#high - this.#low
    const bounds = unread.isGone ? await this.#scan.log.bounds([this.partition]) : null
    const own = bounds?.get(this.partition) ?? unread
    if (!('why' in own)) this.#narrowTo(own)
    if (this.#high - this.#low === before) this.unread = 'why' in own ? own : unread
  }

  /** Returns false if the lane filled up or the time budget ran out before the end of the batch. */
  async #read(batch: Batch): Promise<boolean> {
    const { isBackward, hidesAborted } = this.#scan
    const { baseOffset, lastOffset, isControl, maxTimestampMs } = batch.header
    const isHidden = isControl || (hidesAborted && batch.transaction === 'aborted')
    const records = isHidden ? null : this.#decompress(batch)
    if (records === null) {
      this.#pass(Math.max(baseOffset, this.#low), Math.min(lastOffset + 1, this.#high))
      this.#reachedMs = maxTimestampMs
    } else {
      const first = records.indexOf(isBackward ? this.#low : this.#at)
      const count = records.indexOf(isBackward ? this.#at : this.#high) - first
      for (let done = 0; done < count; done++) {
        if (this.#weight >= this.#scan.capacity) return false
        const looking = this.#scanRecord(
          records.at(first + (isBackward ? count - 1 - done : done)),
          batch,
        )
        if (looking !== undefined) await looking
        if ((done + 1) % recordsPerYield !== 0) continue
        await nextTurn()
        if (this.#scan.isLate()) return false
      }
    }
    this.#moveTo(isBackward ? baseOffset : lastOffset + 1)
    return true
  }

  #decompress(batch: Batch): DecompressedBatch | null {
    const records = DecompressedBatch.of(batch, this.partition)
    const packed = batch.bytes.length
    const isFailed = typeof records === 'string'
    const failedBytes = batch.header.compression === 'none' ? packed : decompressedBytesMax
    this.#scan.spend({ packed, unpacked: isFailed ? failedBytes : records.size })
    if (isFailed) this.#scan.notice(records)
    return isFailed ? null : records
  }

  /**
   * Advances the boundary over occupied offsets, and adds the empty offsets before them to the gap.
   */
  #pass(from: number, to: number): void {
    const { isBackward } = this.#scan
    this.#gap += Math.max(0, isBackward ? this.#edge - to : from - this.#edge)
    this.#edge = isBackward ? from : to
    this.#moveTo(this.#edge)
  }

  #scanRecord(record: StoredRecord, batch: Batch): Promise<void> | undefined {
    const [edge, searched] = [this.#edge, this.#searched++]
    this.#pass(record.offset, record.offset + 1)
    this.#reachedMs = record.timestampMs
    const row = this.#scan.rowOf({ partition: this.partition, record, batch, gap: this.#gap })
    this.#gap = 0
    if (row === null) return undefined
    const keep = (made: Row | null): undefined => {
      if (made === null) return
      this.#found.push({ row: made, timeMs: record.timestampMs, edge, searched })
      this.#weight += this.#scan.weightOf(made)
    }
    return row instanceof Promise ? row.then(keep) : keep(row)
  }
}

/** Estimates how many offsets one fetch covers, assuming that the next batches resemble these. */
function reachOf(batches: readonly Batch[], maxBytes: number): number {
  const bytes = batches.reduce((sum, batch) => sum + batch.bytes.length, 0)
  const offsets =
    (batches.at(-1) as Batch).header.lastOffset + 1 - (batches[0] as Batch).header.baseOffset
  const fitting = Math.max(1, Math.floor((maxBytes * batches.length) / bytes))
  return Math.ceil((windowShare * fitting * offsets) / batches.length)
}
