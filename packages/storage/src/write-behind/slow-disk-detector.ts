import {
  type Clock,
  type EmitEvent,
  type EventId,
  LinkedList,
  type ListNode,
  type NodeId,
} from '@trimaran/common'
import { bean, type Histogram, type MetricsScope } from '@trimaran/common/metrics'

/** A healthy device takes a few milliseconds per operation, or 100 ms under heavy writeback. */
const slowMs = 1_000
/**
 * Minimum interval between warnings. A disk without a slow operation for this long has recovered.
 */
const recoveryMs = 10_000

/** The buckets range from 1/16 ms to 8 s. */
const timeBounds = { smallest: 0.0625, count: 18 }

interface Operation {
  readonly action: string
  readonly path: string
  readonly startedMs: number
}

/**
 * Measures the latency of each disk operation, and reports which file is waiting when the disk is
 * slow.
 */
export class SlowDiskDetector {
  readonly #clock: Clock
  readonly #emit: EmitEvent
  readonly #about: { readonly nodes: readonly NodeId[] }
  readonly #time: Histogram
  readonly #inFlight = new LinkedList<Operation>()
  #isCheckScheduled = false
  #reportedMs = -Infinity
  #slow: { readonly eventId: EventId; readonly sinceMs: number; lastMs: number } | null = null
  #lastSlow = { atMs: -Infinity, waitMs: 0 }

  constructor(options: {
    readonly clock: Clock
    readonly nodeId: NodeId
    readonly emit: EmitEvent
    readonly metrics: MetricsScope
  }) {
    this.#clock = options.clock
    this.#emit = options.emit
    this.#about = { nodes: [options.nodeId] }
    const disk = (name: string, help: string) => bean('trimaran.log', 'Disk', name, help)
    this.#time = options.metrics.histogram(
      disk('WriteTimeMs', 'Duration of a write operation in the data directory, in ms'),
      timeBounds,
    )
    options.metrics.gauge(
      disk('WaitTimeMs', 'Age of the oldest pending write operation, in ms'),
      () => this.waitMs,
    )
  }

  /** Returns the age of the oldest operation in flight; 0 if there is none. */
  get waitMs(): number {
    const oldest = this.#inFlight.first
    return oldest === undefined ? 0 : this.#clock.monotonicMs() - oldest.startedMs
  }

  /**
   * Returns the duration of a slow operation that is in flight or completed recently; null if the
   * disk is not slow.
   */
  get slowWaitMs(): number | null {
    const { atMs, waitMs } = this.#lastSlow
    const longestMs = Math.max(
      this.waitMs,
      this.#clock.monotonicMs() - atMs < recoveryMs ? waitMs : 0,
    )
    return longestMs >= slowMs ? Math.round(longestMs) : null
  }

  /** `end` is not called for an operation that fails. */
  begin(action: string, path: string): ListNode<Operation> {
    const operation = this.#inFlight.push({ action, path, startedMs: this.#clock.monotonicMs() })
    this.#scheduleCheck()
    return operation
  }

  end(operation: ListNode<Operation>): void {
    this.#inFlight.remove(operation)
    const nowMs = this.#clock.monotonicMs()
    const waitMs = nowMs - operation.value.startedMs
    this.#time.record(waitMs)
    if (waitMs < slowMs) return
    if (this.#slow !== null) this.#slow.lastMs = nowMs
    this.#lastSlow = { atMs: nowMs, waitMs }
  }

  /**
   * Checks once a second while an operation is in flight, because on a hung disk it never
   * completes.
   */
  #scheduleCheck(): void {
    if (this.#isCheckScheduled || (this.#inFlight.size === 0 && this.#slow === null)) return
    this.#isCheckScheduled = true
    this.#clock.wakeAt(this.#clock.monotonicMs() + slowMs, () => {
      this.#isCheckScheduled = false
      this.#check()
      this.#scheduleCheck()
    })
  }

  #check(): void {
    const oldest = this.#inFlight.first
    const nowMs = this.#clock.monotonicMs()
    if (oldest === undefined || nowMs - oldest.startedMs < slowMs)
      return this.#reportIfRecovered(nowMs)
    if (this.#slow !== null) this.#slow.lastMs = nowMs
    if (nowMs - this.#reportedMs < recoveryMs) return
    this.#reportedMs = nowMs
    const eventId = this.#emit({
      kind: 'disk.slow',
      about: this.#about,
      cause: this.#slow?.eventId ?? null,
      facts: { doing: oldest.action, waitMs: Math.round(nowMs - oldest.startedMs) },
      details: { path: oldest.path, changesUnderWay: this.#inFlight.size },
    })
    this.#slow ??= { eventId, sinceMs: oldest.startedMs, lastMs: nowMs }
  }

  #reportIfRecovered(nowMs: number): void {
    if (this.#slow === null || nowMs - this.#slow.lastMs < recoveryMs) return
    const { eventId: cause, sinceMs, lastMs } = this.#slow
    this.#slow = null
    const facts = { slowMs: Math.round(lastMs - sinceMs) }
    this.#emit({ kind: 'disk.recovered', about: this.#about, cause, facts })
  }
}
