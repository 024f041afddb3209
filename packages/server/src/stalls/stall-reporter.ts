import type { Clock, EmitEvent, LogEvent, NodeId, StallFacts } from '@trimaran/common'
import { longStallMs, noticeableStallMs, stallEventWindowMs } from '@trimaran/journal/stalls'
import { bean, type MetricsRegistry } from '@trimaran/common/metrics'

/**
 * Events per window, separately for stalls below and above `noticeableStallMs`. An overloaded node
 * then needs three days to evict the other events from its journal's memory.
 */
const eventsPerWindowMax = 10

const countMetric = bean(
  'trimaran',
  'eventloop',
  'StallsPerSec',
  'Event loop stalls of 25 ms or more',
)
const timeMetric = bean(
  'trimaran',
  'eventloop',
  'StallTimeMsPerSec',
  'Total duration of event loop stalls, ms',
)

export interface StallReporterPorts {
  readonly nodeId: NodeId
  readonly clock: Clock
  readonly emit: EmitEvent
  readonly logEvent: LogEvent
  readonly metrics: MetricsRegistry
}

/** Counts every event loop stall, and records a rate-limited selection in the journal. */
export class StallReporter {
  readonly #ports: StallReporterPorts
  #recorded: { readonly timeMs: number; readonly stall: StallFacts }[] = []

  constructor(ports: StallReporterPorts) {
    this.#ports = ports
    for (const metric of [countMetric, timeMetric])
      ports.metrics.counter(metric, labelsOf({ reason: 'otherWork', job: null }))
  }

  report(stall: StallFacts): void {
    const { nodeId, emit, logEvent, metrics } = this.#ports
    metrics.counter(countMetric, labelsOf(stall)).add()
    metrics.counter(timeMetric, labelsOf(stall)).add(stall.durationMs)
    const details = {
      client: undefined,
      clientId: stall.client?.id,
      clientHost: stall.client?.host,
    }
    // A long stall explains a `node.paused` event. The journal merges the repeats of both.
    if (stall.durationMs >= longStallMs || this.#admit(stall))
      emit({ kind: 'node.stalled', about: { nodes: [nodeId] }, cause: null, facts: stall, details })
    else logEvent('debug', 'event loop stalled', { ...stall, ...details })
  }

  /** A cause is recorded once per window, and again if its stall is twice as long. */
  #admit(stall: StallFacts): boolean {
    const timeMs = this.#ports.clock.monotonicMs()
    this.#recorded = this.#recorded.filter(each => timeMs - each.timeMs < stallEventWindowMs)
    const comparable = this.#recorded
      .map(each => each.stall)
      .filter(each => isNoticeable(each) === isNoticeable(stall))
    const isRepeat = comparable.some(
      each => haveSameCause(each, stall) && stall.durationMs < 2 * each.durationMs,
    )
    if (isRepeat || comparable.length >= eventsPerWindowMax) return false
    this.#recorded.push({ timeMs, stall })
    return true
  }
}

const isNoticeable = ({ durationMs }: StallFacts): boolean => durationMs >= noticeableStallMs

const haveSameCause = (a: StallFacts, b: StallFacts): boolean =>
  a.reason === b.reason && (a.reason !== 'job' || a.job === b.job)

/** Prometheus reserves the label `job` for the scrape target. */
const labelsOf = ({ reason, job }: Pick<StallFacts, 'reason' | 'job'>) => ({
  reason,
  job_name: reason === 'job' && job !== null ? job : 'none',
})
