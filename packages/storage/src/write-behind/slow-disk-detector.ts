import {
  type Clock,
  type EmitEvent,
  type EventId,
  LinkedList,
  type ListNode,
  type NodeId,
} from '@trimaran/common'
import { bean, type Histogram, type MetricsScope } from '@trimaran/common/metrics'
import { ResponsiveClock } from '../responsive-clock.ts'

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
  /** The start on the responsive clock. */
  readonly waitingSinceMs: number
}

interface SlowPeriod {
  readonly eventId: EventId
  readonly sinceMs: number
  lastMs: number
}

/**
 * Measures the latency of each disk operation, and reports which file is waiting when the disk is
 * slow. Time during which the event loop was late does not count as waiting for the disk.
 */
export class SlowDiskDetector {
  readonly #clock: Clock
  readonly #waitClock: ResponsiveClock
  readonly #emit: EmitEvent
  readonly #about: { readonly nodes: readonly NodeId[] }
  readonly #time: Histogram
  readonly #inFlight = new LinkedList<Operation>()
  #reportedMs = -Infinity
  #slow: SlowPeriod | null = null
  #lastSlow = { atMs: -Infinity, waitMs: 0 }

  constructor(options: {
    readonly clock: Clock
    readonly nodeId: NodeId
    readonly emit: EmitEvent
    readonly metrics: MetricsScope
    /** Writes that wait for free space are not slow. */
    readonly isOutOfSpace?: () => boolean
  }) {
    this.#clock = options.clock
    // Checks run while an operation is in flight, because on a hung disk it never completes.
    const onTick = (): boolean => {
      this.#check()
      return this.#inFlight.size > 0
    }
    this.#waitClock = new ResponsiveClock(options.clock, onTick, options.isOutOfSpace)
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

  /** Returns how long the oldest operation in flight has waited; 0 if there is none. */
  get waitMs(): number {
    const oldest = this.#inFlight.first
    return oldest === undefined ? 0 : Math.max(0, this.#waitClock.nowMs - oldest.waitingSinceMs)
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

  begin(action: string, path: string): ListNode<Operation> {
    this.#waitClock.start()
    const startedMs = this.#clock.monotonicMs()
    return this.#inFlight.push({ action, path, startedMs, waitingSinceMs: this.#waitClock.nowMs })
  }

  end(operation: ListNode<Operation>): void {
    this.#inFlight.remove(operation)
    const nowMs = this.#clock.monotonicMs()
    const elapsedMs = nowMs - operation.value.startedMs
    this.#time.record(elapsedMs)
    if (elapsedMs < slowMs) return
    const waitMs = this.#waitClock.nowMs - operation.value.waitingSinceMs
    if (waitMs < slowMs) return
    if (this.#slow !== null) this.#slow.lastMs = nowMs
    this.#lastSlow = { atMs: nowMs, waitMs }
  }

  #check(): void {
    const oldest = this.#inFlight.first
    const { waitMs } = this
    if (oldest === undefined || waitMs < slowMs) return
    const nowMs = this.#clock.monotonicMs()
    if (this.#slow !== null) this.#slow.lastMs = nowMs
    if (nowMs - this.#reportedMs < recoveryMs) return
    this.#reportedMs = nowMs
    const eventId = this.#emit({
      kind: 'disk.slow',
      about: this.#about,
      cause: this.#slow?.eventId ?? null,
      facts: { doing: oldest.action, waitMs: Math.round(waitMs) },
      details: { path: oldest.path, changesUnderWay: this.#inFlight.size },
    })
    if (this.#slow !== null) return
    this.#slow = { eventId, sinceMs: oldest.startedMs, lastMs: nowMs }
    this.#awaitRecovery(this.#slow)
  }

  #awaitRecovery(slow: SlowPeriod): void {
    const { eventId: cause, sinceMs, lastMs } = slow
    this.#clock.wakeAt(lastMs + recoveryMs, () => {
      if (slow.lastMs > lastMs) return this.#awaitRecovery(slow)
      this.#slow = null
      const facts = { slowMs: Math.round(lastMs - sinceMs) }
      this.#emit({ kind: 'disk.recovered', about: this.#about, cause, facts })
    })
  }
}
