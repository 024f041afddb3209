/** Builds the traffic charts and average rates on the pages of a topic or node. */
import type { Traffic } from '@trimaran/admin/nodes'
import { seriesStepMs } from './time-series.ts'
import { sum } from './node-sample.ts'
import type { AuthorizedView, RateSeries } from './authorized-view.ts'

export const chartSpanMs = 3_600_000
export const chartPointCount = 180

/** Returns the rate time series (`curves`) with the time range that they cover. */
export const buildTrafficCharts = (
  { sampledMs, curvesSinceMs }: AuthorizedView,
  curves: RateSeries,
) => ({
  curves,
  curvesFromMs: Math.max(curvesSinceMs, sampledMs - chartSpanMs + seriesStepMs),
  sampledMs,
})

/** One of Kafka's BrokerTopicMetrics meters, summed over nodes. */
export interface MeterRow {
  readonly name: keyof Traffic
  /** The count since each node started; null if the report of a leader is missing. */
  readonly count: number | null
  /** The per-second averages over 1, 5 and 15 minutes; null if a node does not report them. */
  readonly rates: readonly (number | null)[]
}

const names = [
  'messagesIn',
  'bytesIn',
  'bytesOut',
  'bytesRejected',
  'failedProduceRequests',
  'failedFetchRequests',
] as const

export const buildMeterRows = (parts: readonly Traffic[], isComplete = true): MeterRow[] =>
  names.map(name => {
    const used = parts.map(part => part[name]).filter(meter => meter.count > 0)
    const rateAt = (at: number): number | null =>
      !isComplete || used.some(meter => meter.rates.length === 0)
        ? null
        : sum(used.map(meter => meter.rates[at] ?? 0))
    const count = isComplete ? sum(used.map(meter => meter.count)) : null
    return { name, count, rates: [0, 1, 2].map(rateAt) }
  })
