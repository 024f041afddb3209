/** Reads the partitions of a topic side by side, within a budget of rows, bytes and time, and at a limited rate. */
import { setTimeout as sleep } from 'node:timers/promises'
import { TokenBucket } from '@trimaran/common'
import { Lane, type Course, type Span } from './lane.ts'
import type { Bounds, Unread } from './topic-log.ts'

export interface Budget {
  readonly rows: number
  /** These bytes count as they are when unpacked. */
  readonly bytes: number
  readonly timeMs: number
  readonly bytesPerSecond: number
}

export type Pause = 'rows' | 'bytes' | 'time'

export interface ScanOptions<Row> extends Pick<
  Course<Row>,
  'log' | 'isBackward' | 'hidesAborted' | 'rowOf'
> {
  readonly budget: Budget
  readonly signal: AbortSignal
  /** With this, rows may be large: the scan reads one partition after the other, and holds rows by their bytes. */
  readonly bytesOf?: (row: Row) => number
}

/** Votes share the link over which a node relays a fetch. */
const fetchBytesMax = 256 * 1024
const fetchBytesMin = 16 * 1024
/** What all lanes hold together, unless there are more than 500: fetched bytes, and rows of up to 4 KB. */
const heldBytes = 8 * 1024 * 1024
const heldRows = 2000
const heldRowsPerLaneMin = 4
const heldRowBytes = 4 * 1024 * 1024
/** The first page of a topic is read without a pause. */
const burstBytes = 2 * 1024 * 1024
const noticesMax = 20

export class Scan<Row> {
  readonly #options: ScanOptions<Row>
  readonly #lanes: Lane<Row>[]
  readonly #startMs = performance.now()
  readonly #rate: TokenBucket
  readonly #notices = new Set<string>()
  #rows = 0
  #bytes = 0
  /** The bytes that were fetched, and those that unpacking has added. */
  cost = 0

  constructor(options: ScanOptions<Row>, spans: readonly (readonly [Span, Bounds])[]) {
    const { budget, bytesOf } = options
    this.#options = options
    this.#rate = new TokenBucket(budget.bytesPerSecond, burstBytes, this.#startMs)
    const share = (total: number, min: number, max: number): number =>
      Math.min(max, Math.max(min, Math.floor(total / spans.length)))
    const course: Course<Row> = {
      ...options,
      fetchBytes: bytesOf ? fetchBytesMax : share(heldBytes, fetchBytesMin, fetchBytesMax),
      room: bytesOf ? heldRowBytes : share(heldRows, heldRowsPerLaneMin, budget.rows),
      weightOf: bytesOf ?? (() => 1),
      spend: ({ fetched = 0, packed = 0, unpacked = 0 }) => {
        const cost = fetched + Math.max(0, unpacked - packed)
        this.#bytes += unpacked
        this.cost += cost
        this.#rate.take(cost, performance.now())
      },
      isSpent: () => this.#spent !== null || this.#rate.waitMs(performance.now()) > 0,
      isLate: () => options.signal.aborted || this.tookMs >= budget.timeMs,
      notice: sentence => this.notice(sentence),
    }
    this.#lanes = spans.map(([span, bounds]) => new Lane(course, span, bounds))
  }

  /** Yields after each step, also without rows, so that its caller can tell of progress. */
  async *steps(): AsyncGenerator<Row[]> {
    const { budget, signal } = this.#options
    // The first step is always taken, so that going on from a cursor gets somewhere.
    for (let mayRead = true; this.#rows < budget.rows; mayRead = this.#spent === null) {
      signal.throwIfAborted()
      const rows: Row[] = []
      let lane = this.#next(mayRead)
      for (; lane?.hasRow === true && this.#rows < budget.rows; lane = this.#next(mayRead)) {
        rows.push(lane.take())
        this.#rows++
      }
      yield rows
      if (lane === undefined || this.#rows === budget.rows) return
      const waitMs = this.#rate.waitMs(performance.now())
      if (waitMs > 0) await sleep(waitMs, undefined, { signal })
      await lane.advance()
    }
  }

  /** Returns the lane whose turn it is: that with the next row in time, or one that may still have an earlier one. */
  #next(mayRead: boolean): Lane<Row> | undefined {
    const { isBackward, bytesOf } = this.#options
    let best: Lane<Row> | undefined
    let bestRank = Infinity
    for (const lane of this.#lanes) {
      if (!lane.hasRow && !(mayRead && lane.canRead)) continue
      if (bytesOf !== undefined || lane.timeMs === null) return lane
      const rank = isBackward ? -lane.timeMs : lane.timeMs
      if (rank < bestRank || (rank === bestRank && lane.hasRow && best?.hasRow === false))
        [best, bestRank] = [lane, rank]
    }
    return best
  }

  get #spent(): Pause | null {
    const { bytes, timeMs } = this.#options.budget
    return this.#bytes >= bytes ? 'bytes' : this.tookMs >= timeMs ? 'time' : null
  }

  /** Says why the scan has ended before it had read all that it can; null if it has not. */
  get pause(): Pause | null {
    if (this.#next(true) === undefined) return null
    return this.#rows >= this.#options.budget.rows ? 'rows' : this.#spent
  }

  get tookMs(): number {
    return Math.round(performance.now() - this.#startMs)
  }

  get bytes(): number {
    return this.#bytes
  }

  get searched(): number {
    return this.#lanes.reduce((sum, lane) => sum + lane.searched, 0)
  }

  /** All partitions are read as far as this time; null if that is not known, or if they are read to their ends. */
  get reachedMs(): number | null {
    return this.#next(true)?.timeMs ?? null
  }

  get spans(): Span[] {
    return this.#lanes.map(lane => lane.span)
  }

  get unread(): [partition: number, Unread][] {
    return this.#lanes.flatMap(({ partition, unread }) =>
      unread ? [[partition, unread] as [number, Unread]] : [],
    )
  }

  notice(sentence: string): void {
    if (this.#notices.size < noticesMax) this.#notices.add(sentence)
    else this.#notices.add('More is left out than is told here.')
  }

  get notices(): string[] {
    return [...this.#notices]
  }
}
