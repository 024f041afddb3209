/**
 * Reads the partitions of a topic and merges their records by timestamp, within a budget of rows,
 * bytes and time, and at a limited rate. Each partition has its own `PartitionReader`.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { TokenBucket } from '@trimaran/common'
import { PartitionReader, type ScanContext, type ScanRange } from './partition-reader.ts'
import type { PartitionOffsets, ReadError } from './topic-log.ts'

export interface Budget {
  readonly rows: number
  /** Counted after decompression. */
  readonly bytes: number
  readonly timeMs: number
  readonly bytesPerSecond: number
}

export type PauseReason = 'rows' | 'bytes' | 'time'

export interface ScanOptions<Row> extends Pick<
  ScanContext<Row>,
  'log' | 'isBackward' | 'hidesAborted' | 'toRow'
> {
  readonly budget: Budget
  readonly signal: AbortSignal
  /**
   * Set this if rows may be large: the scan then reads partitions sequentially, and limits buffered
   * rows by size.
   */
  readonly bytesOf?: (row: Row) => number
}

/**
 * Kept small, because a fetch from another node is relayed over the inter-node connection that also
 * carries quorum traffic.
 */
const fetchBytesMax = 256 * 1024
const fetchBytesMin = 16 * 1024
/**
 * Memory limits, divided among the readers: fetched bytes, and rows of up to 4 KB each. Each reader
 * gets a minimum, but only about one reader per requested row holds data, and a page has at most
 * 500 rows.
 */
const bufferedBytesMax = 8 * 1024 * 1024
const bufferedRowsMax = 2000
const bufferedRowsPerReaderMin = 4
const bufferedRowBytesMax = 4 * 1024 * 1024
/** The size of the first backward window in offsets, before record sizes are known. */
const firstWindowOffsets = 64
/** Lets the first page of a topic load without throttling. */
const burstBytes = 2 * 1024 * 1024
const noticesMax = 20

export class Scan<Row> {
  readonly #options: ScanOptions<Row>
  readonly #readers: PartitionReader<Row>[]
  /** The readers that had buffered rows after their last read. */
  readonly #holders = new Set<PartitionReader<Row>>()
  #lastReader: PartitionReader<Row> | undefined
  readonly #startMs = performance.now()
  readonly #rate: TokenBucket
  readonly #notices = new Set<string>()
  #rows = 0
  #bytes = 0
  /** The bytes fetched, plus the bytes added by decompression. */
  cost = 0

  constructor(
    options: ScanOptions<Row>,
    spans: readonly (readonly [ScanRange, PartitionOffsets])[],
  ) {
    const { budget, bytesOf } = options
    this.#options = options
    this.#rate = new TokenBucket(budget.bytesPerSecond, burstBytes, this.#startMs)
    const perReader = (total: number, min: number, max: number): number =>
      Math.min(max, Math.max(min, Math.floor(total / spans.length)))
    const fetchBytes = bytesOf
      ? fetchBytesMax
      : perReader(bufferedBytesMax, fetchBytesMin, fetchBytesMax)
    const context: ScanContext<Row> = {
      ...options,
      fetchBytes,
      readAheadMax: Math.floor(fetchBytesMax / fetchBytes) - 1,
      firstWindowOffsets,
      unfetched: new Set(),
      capacity: bytesOf
        ? bufferedRowBytesMax
        : perReader(bufferedRowsMax, bufferedRowsPerReaderMin, budget.rows),
      weightOf: bytesOf ?? (() => 1),
      charge: ({ fetched = 0, compressed = 0, decompressed = 0 }) => {
        const cost = fetched + Math.max(0, decompressed - compressed)
        this.#bytes += decompressed
        this.cost += cost
        this.#rate.take(cost, performance.now())
      },
      isBudgetExhausted: () =>
        this.#exhaustedLimit !== null || this.#rate.waitMs(performance.now()) > 0,
      isPastDeadline: () => options.signal.aborted || this.tookMs >= budget.timeMs,
      notice: message => this.notice(message),
    }
    this.#readers = spans.map(([span, bounds]) => new PartitionReader(context, span, bounds))
    for (const reader of this.#readers) if (reader.canRead) context.unfetched.add(reader)
  }

  /** Yields after each step, even without rows, so that the caller can report progress. */
  async *steps(): AsyncGenerator<Row[]> {
    const { budget, signal } = this.#options
    // Always take the first step, so that resuming from a cursor makes progress.
    for (let mayRead = true; this.#rows < budget.rows; mayRead = this.#exhaustedLimit === null) {
      signal.throwIfAborted()
      const rows: Row[] = []
      let reader = this.#nextReader(mayRead)
      for (
        ;
        reader?.hasRow === true && this.#rows < budget.rows;
        reader = this.#nextReader(mayRead)
      ) {
        rows.push(reader.take())
        this.#rows++
      }
      yield rows
      if (reader === undefined || this.#rows === budget.rows) return
      const waitMs = this.#rate.waitMs(performance.now())
      if (waitMs > 0) await sleep(waitMs, undefined, { signal })
      // Finish the fetched data first, or a throttled scan would hold some of every partition.
      if (this.#lastReader?.isInterrupted !== true) this.#lastReader = reader
      await this.#lastReader.advance()
      this.#holders.add(this.#lastReader)
      this.#dropUnneededRows()
    }
  }

  /**
   * A reader cannot contribute to the page if as many others as there are rows left have an earlier
   * row. Dropping its rows therefore costs no second fetch.
   */
  #dropUnneededRows(): void {
    let last: PartitionReader<Row> | undefined
    for (const reader of this.#holders) {
      if (!reader.hasRow) this.#holders.delete(reader)
      else if (last === undefined || this.#rankOf(reader) >= this.#rankOf(last)) last = reader
    }
    if (this.#holders.size > this.#options.budget.rows - this.#rows) last?.unread()
  }

  /** Rows with a lower rank come first. */
  #rankOf({ timeMs }: PartitionReader<Row>): number {
    return (this.#options.isBackward ? -1 : 1) * (timeMs ?? 0)
  }

  /**
   * Returns the reader with the next row by timestamp, or one that must be read first because it
   * may have an earlier row.
   */
  #nextReader(mayRead: boolean): PartitionReader<Row> | undefined {
    const { bytesOf } = this.#options
    let best: PartitionReader<Row> | undefined
    let bestRank = Infinity
    for (const reader of this.#readers) {
      if (!reader.hasRow && !(mayRead && reader.canRead)) continue
      if (bytesOf !== undefined || reader.timeMs === null) return reader
      const rank = this.#rankOf(reader)
      if (rank < bestRank || (rank === bestRank && reader.hasRow && best?.hasRow === false))
        [best, bestRank] = [reader, rank]
    }
    return best
  }

  get #exhaustedLimit(): PauseReason | null {
    const { bytes, timeMs } = this.#options.budget
    return this.#bytes >= bytes ? 'bytes' : this.tookMs >= timeMs ? 'time' : null
  }

  /** The budget limit that paused the scan; null if everything readable was read. */
  get pause(): PauseReason | null {
    if (this.#nextReader(true) === undefined) return null
    return this.#rows >= this.#options.budget.rows ? 'rows' : this.#exhaustedLimit
  }

  get tookMs(): number {
    return Math.round(performance.now() - this.#startMs)
  }

  get bytes(): number {
    return this.#bytes
  }

  get searched(): number {
    return this.#readers.reduce((sum, reader) => sum + reader.searched, 0)
  }

  /**
   * The timestamp up to which all partitions have been read; null if unknown or if the scan is
   * complete.
   */
  get reachedMs(): number | null {
    return this.#nextReader(true)?.timeMs ?? null
  }

  get spans(): ScanRange[] {
    return this.#readers.map(reader => reader.span)
  }

  get unreadable(): [partition: number, ReadError][] {
    return this.#readers.flatMap(({ partition, readError }) =>
      readError ? [[partition, readError] as [number, ReadError]] : [],
    )
  }

  notice(message: string): void {
    if (this.#notices.size < noticesMax) this.#notices.add(message)
    else this.#notices.add('Further notices are omitted.')
  }

  get notices(): string[] {
    return [...this.#notices]
  }
}
