/** Gauges whose values come from a scan, such as a pass over all partitions. */
import { runToCompletion, type Steps } from '../scheduling/steps.ts'
import { type Counter, readMetricValue, type Series } from './families.ts'

export type Scan<Result> = () => Steps<Result>

interface ScannedGauge {
  readonly scan: Scan<unknown>
  readonly select: (result: never) => number
}

const scannedGauges = new WeakMap<Series['metric'], ScannedGauge>()

/** Returns a gauge function. A `MetricReader` runs `scan` once for all gauges that share it. */
export function scannedGauge<Result>(
  scan: Scan<Result>,
  select: (result: Result) => number,
): () => number {
  const read = (): number => select(runToCompletion(scan()))
  scannedGauges.set(read, { scan, select })
  return read
}

/** Reads metrics for one request. No scan result outlives it, so no value predates the request. */
export class MetricReader {
  readonly #results = new Map<Scan<unknown>, unknown>();

  /** Runs the metric's scan in steps. Otherwise `read` would run it without yielding. */
  *prepare(metric: Series['metric']): Steps {
    const scan = scannedGauges.get(metric)?.scan
    if (scan !== undefined && !this.#results.has(scan)) this.#results.set(scan, yield* scan())
  }

  read(metric: Counter | (() => number)): number {
    const gauge = typeof metric === 'function' ? scannedGauges.get(metric) : undefined
    return gauge !== undefined && this.#results.has(gauge.scan)
      ? gauge.select(this.#results.get(gauge.scan) as never)
      : readMetricValue(metric)
  }
}
