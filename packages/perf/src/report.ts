import { LatencyHistogram, type LatencySummary } from './histogram.ts'
import type { TallyData } from './tally.ts'

/** An MB has 1024 × 1024 bytes here, as in Kafka's own tools. */
export const MEGABYTE = 1024 * 1024

/** Records and bytes in the measured time. */
export interface Moved {
  /** These records were acknowledged, or read, in the measured time. */
  readonly records: number
  /** Bytes of the produced values, or of the stored batches that were read. */
  readonly bytes: number
  readonly elapsedMs: number
  readonly recordsPerSecond: number
  readonly megabytesPerSecond: number
}

/** What every load reports. */
export interface LoadReport extends Moved {
  /** This counts the whole run, the warm-up included. */
  readonly totalRecords: number
  readonly totalBytes: number
  readonly requests: number
  /** What went wrong and was tried again, by the error's name. */
  readonly errors: Readonly<Record<string, number>>
  /** Brokers asked the client to wait this long because of quotas. */
  readonly throttledMs: number
  /** The load was ended by its signal. */
  readonly aborted: boolean
  /** Processor time of the threads that carried the load, over the whole run. Before Node 22.19, their busy time. */
  readonly cpuMs: number
}

/** The result of a load of producers. */
export interface ProduceReport extends LoadReport {
  /** Batches that were sent again. */
  readonly retries: number
  /** The time from when a record was due, or else from when its batch was sent, to its acknowledgement. */
  readonly latency: LatencySummary
}

/** The result of a load of consumers. */
export interface ConsumeReport extends LoadReport {
  /** The time from the first fetch to the first record; null if nothing was read. */
  readonly firstRecordMs: number | null
  /** The time from the first join until every member had its partitions, or null if no group formed. */
  readonly groupFormedMs: number | null
}

/** The result of a load whose records were followed to the consumer. */
export interface EndToEndReport extends LoadReport {
  readonly retries: number
  readonly acknowledged: LatencySummary
  /** The time from when a record was due until it was read. */
  readonly endToEnd: LatencySummary
}

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0)

export function moved(records: number, bytes: number, elapsedMs: number): Moved {
  const seconds = elapsedMs / 1000
  return {
    records,
    bytes,
    elapsedMs,
    recordsPerSecond: seconds > 0 ? records / seconds : 0,
    megabytesPerSecond: seconds > 0 ? bytes / MEGABYTE / seconds : 0,
  }
}

export function latencyOf(tallies: readonly TallyData[]): LatencySummary {
  const all = new LatencyHistogram()
  for (const { latency } of tallies) all.merge(latency)
  return all.summary()
}

/** `fixedMs` is the measured time, if it is known beforehand; otherwise it lasts until the last record. */
export function loadReport(
  tallies: readonly TallyData[],
  extra: { readonly cpuMs: number; readonly aborted: boolean },
  fixedMs?: number,
): LoadReport {
  const fromMs = Math.min(...tallies.map(each => each.fromMs))
  const lastMs = Math.max(...tallies.map(each => each.lastMs))
  const errors: Record<string, number> = {}
  for (const tally of tallies) {
    for (const [name, times] of Object.entries(tally.errors))
      errors[name] = (errors[name] ?? 0) + times
  }
  const total = (pick: (tally: TallyData) => number): number => sum(tallies.map(pick))
  return {
    ...moved(
      total(tally => tally.records),
      total(tally => tally.bytes),
      tallies.length === 0 ? 0 : (fixedMs ?? Math.max(0, lastMs - fromMs)),
    ),
    totalRecords: total(tally => tally.totalRecords),
    totalBytes: total(tally => tally.totalBytes),
    requests: total(tally => tally.requests),
    throttledMs: total(tally => tally.throttledMs),
    errors,
    ...extra,
  }
}
