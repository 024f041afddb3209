import type { Traffic } from '@trimaran/admin/nodes'
import { curveStepMs } from './curve.ts'
import { sum } from './node-sample.ts'
import type { Sight, Spans } from './sight.ts'

export const chartSpanMs = 3_600_000
export const chartPointCount = 180

/** Returns curves with the times of their ends. */
export const chartsOf = ({ sampledMs, curvesSinceMs }: Sight, curves: Spans) => ({
  curves,
  curvesFromMs: Math.max(curvesSinceMs, sampledMs - chartSpanMs + curveStepMs),
  sampledMs,
})

/** One of Kafka's meters, over some nodes. */
export interface MeterRow {
  readonly name: keyof Traffic
  /** The count since each node's start. */
  readonly count: number
  /** The averages per second over 1, 5 and 15 minutes; null if a node keeps none. */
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

export const meterRowsOf = (parts: readonly Traffic[]): MeterRow[] =>
  names.map(name => {
    const used = parts.map(part => part[name]).filter(meter => meter.count > 0)
    const rateAt = (at: number): number | null =>
      used.some(meter => meter.rates.length === 0)
        ? null
        : sum(used.map(meter => meter.rates[at] ?? 0))
    return { name, count: sum(used.map(meter => meter.count)), rates: [0, 1, 2].map(rateAt) }
  })
