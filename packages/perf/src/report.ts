import { LatencyHistogram, type LatencySummary } from './histogram.ts'
import type { LoadStatsSnapshot } from './load-stats.ts'

/** An MB has 1024 × 1024 bytes here, as in Kafka's own tools. */
const MEGABYTE = 1024 * 1024

/** Record and byte counts and rates within the measurement window. */
export interface Throughput {
  /** Records acknowledged or consumed within the measurement window. */
  readonly records: number
  /** Bytes of the produced values, or of the stored batches that were read. */
  readonly bytes: number
  readonly elapsedMs: number
  readonly recordsPerSecond: number
  readonly megabytesPerSecond: number
}

/** The results common to all load tests. */
export interface LoadReport extends Throughput {
  /** Covers the entire run, including the warm-up. */
  readonly totalRecords: number
  readonly totalBytes: number
  readonly requests: number
  /** How often each retriable error occurred, by error name. */
  readonly errors: Readonly<Record<string, number>>
  /** The total time for which brokers throttled the client because of quotas. */
  readonly throttledMs: number
  /** True if the test was stopped through its abort signal. */
  readonly aborted: boolean
  /**
   * The CPU time of the worker threads over the entire run. On a runtime that cannot measure it,
   * their event loop active time.
   */
  readonly cpuMs: number
}

/** The result of a producer load test. */
export interface ProduceReport extends LoadReport {
  /** The number of batch retries. */
  readonly retries: number
  /**
   * The time to acknowledgement, from a record's scheduled send time, or from the actual send at an
   * unlimited rate.
   */
  readonly latency: LatencySummary
}

/** The result of a consumer load test. */
export interface ConsumeReport extends LoadReport {
  /** The time from the first fetch to the first record; null if nothing was read. */
  readonly firstRecordMs: number | null
  /**
   * The time from the first join until every member had its partitions, or null if no group formed.
   */
  readonly groupFormedMs: number | null
}

/** The result of an end-to-end latency test. */
export interface EndToEndReport extends LoadReport {
  readonly retries: number
  readonly acknowledged: LatencySummary
  /** The time from a record's scheduled send time until it was consumed. */
  readonly endToEnd: LatencySummary
}

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0)

export function computeThroughput(records: number, bytes: number, elapsedMs: number): Throughput {
  const seconds = elapsedMs / 1000
  return {
    records,
    bytes,
    elapsedMs,
    recordsPerSecond: seconds > 0 ? records / seconds : 0,
    megabytesPerSecond: seconds > 0 ? bytes / MEGABYTE / seconds : 0,
  }
}

export function summarizeLatency(workerStats: readonly LoadStatsSnapshot[]): LatencySummary {
  const all = new LatencyHistogram()
  for (const { latency } of workerStats) all.merge(latency)
  return all.summary()
}

/**
 * `fixedMs` is the length of the measurement window, if fixed. Otherwise the window ends with the
 * last record.
 */
export function loadReport(
  workerStats: readonly LoadStatsSnapshot[],
  extra: { readonly cpuMs: number; readonly aborted: boolean },
  fixedMs?: number,
): LoadReport {
  const fromMs = Math.min(...workerStats.map(each => each.windowStartMs))
  const lastMs = Math.max(...workerStats.map(each => each.lastMs))
  const errors: Record<string, number> = {}
  for (const stats of workerStats) {
    for (const [name, times] of Object.entries(stats.errors))
      errors[name] = (errors[name] ?? 0) + times
  }
  const total = (pick: (stats: LoadStatsSnapshot) => number): number => sum(workerStats.map(pick))
  return {
    ...computeThroughput(
      total(stats => stats.records),
      total(stats => stats.bytes),
      workerStats.length === 0 ? 0 : (fixedMs ?? Math.max(0, lastMs - fromMs)),
    ),
    totalRecords: total(stats => stats.totalRecords),
    totalBytes: total(stats => stats.totalBytes),
    requests: total(stats => stats.requests),
    throttledMs: total(stats => stats.throttledMs),
    errors,
    ...extra,
  }
}
