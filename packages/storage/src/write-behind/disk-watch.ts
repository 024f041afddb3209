import type { Clock, EventId, NodeId, Tell } from '@trimaran/common'
import { bean, type Histogram, type MetricsRegistry } from '@trimaran/common/metrics'

/** A healthy device takes some milliseconds for a change, or a tenth of a second when it has much to write back. */
const slowMs = 1_000
/** The least time between two warnings. A disk without a slow change for that long is fast again. */
const quietMs = 10_000

/** The buckets range from 1/16 ms to 8 s. */
const timeBounds = { smallest: 0.0625, count: 18 }

interface Work {
  readonly doing: string
  readonly path: string
  readonly startedMs: number
}

/** Measures how long the disk takes for each change, and tells which file waits when it is slow. */
export class DiskWatch {
  readonly #clock: Clock
  readonly #tell: Tell
  readonly #about: { readonly nodes: readonly NodeId[] }
  readonly #time: Histogram
  readonly #underWay = new Set<Work>()
  #isArmed = false
  #toldMs = -Infinity
  #slow: { readonly eventId: EventId; readonly sinceMs: number; lastMs: number } | null = null
  #lastSlow = { atMs: -Infinity, waitMs: 0 }

  constructor(options: {
    readonly clock: Clock
    readonly nodeId: NodeId
    readonly tell: Tell
    readonly metrics: MetricsRegistry
  }) {
    this.#clock = options.clock
    this.#tell = options.tell
    this.#about = { nodes: [options.nodeId] }
    const disk = (name: string, help: string) => bean('trimaran.log', 'Disk', name, help)
    this.#time = options.metrics.histogram(
      disk('WriteTimeMs', 'A change of the data directory, ms'),
      timeBounds,
    )
    options.metrics.gauge(
      disk('WaitTimeMs', 'Age of the oldest change under way, ms'),
      () => this.waitMs,
    )
  }

  /** Returns how long the oldest change has been under way; 0 if there is none. */
  get waitMs(): number {
    const [oldest] = this.#underWay
    return oldest === undefined ? 0 : this.#clock.monotonicMs() - oldest.startedMs
  }

  /** Returns the wait of a slow change that is under way or has ended lately; null if the disk is not slow. */
  get slowWaitMs(): number | null {
    const { atMs, waitMs } = this.#lastSlow
    const longestMs = Math.max(this.waitMs, this.#clock.monotonicMs() - atMs < quietMs ? waitMs : 0)
    return longestMs >= slowMs ? Math.round(longestMs) : null
  }

  /** A change that fails is never ended. */
  begin(doing: string, path: string): Work {
    const mine: Work = { doing, path, startedMs: this.#clock.monotonicMs() }
    this.#underWay.add(mine)
    this.#arm()
    return mine
  }

  end(mine: Work): void {
    this.#underWay.delete(mine)
    const nowMs = this.#clock.monotonicMs()
    this.#time.record(nowMs - mine.startedMs)
    if (this.#slow !== null && nowMs - mine.startedMs >= slowMs) this.#slow.lastMs = nowMs
    if (nowMs - mine.startedMs >= slowMs)
      this.#lastSlow = { atMs: nowMs, waitMs: nowMs - mine.startedMs }
  }

  /** Looks once a second while a change is under way, because a disk that hangs never answers. */
  #arm(): void {
    if (this.#isArmed || (this.#underWay.size === 0 && this.#slow === null)) return
    this.#isArmed = true
    this.#clock.wakeAt(this.#clock.monotonicMs() + slowMs, () => {
      this.#isArmed = false
      this.#look()
      this.#arm()
    })
  }

  #look(): void {
    const [oldest] = this.#underWay
    const nowMs = this.#clock.monotonicMs()
    if (oldest === undefined || nowMs - oldest.startedMs < slowMs) return this.#tellIfFast(nowMs)
    if (this.#slow !== null) this.#slow.lastMs = nowMs
    if (nowMs - this.#toldMs < quietMs) return
    this.#toldMs = nowMs
    const eventId = this.#tell({
      kind: 'disk.slow',
      about: this.#about,
      cause: this.#slow?.eventId ?? null,
      facts: { doing: oldest.doing, waitMs: Math.round(nowMs - oldest.startedMs) },
      details: { path: oldest.path, changesUnderWay: this.#underWay.size },
    })
    this.#slow ??= { eventId, sinceMs: oldest.startedMs, lastMs: nowMs }
  }

  #tellIfFast(nowMs: number): void {
    if (this.#slow === null || nowMs - this.#slow.lastMs < quietMs) return
    const { eventId: cause, sinceMs, lastMs } = this.#slow
    this.#slow = null
    const facts = { slowMs: Math.round(lastMs - sinceMs) }
    this.#tell({ kind: 'disk.recovered', about: this.#about, cause, facts })
  }
}
