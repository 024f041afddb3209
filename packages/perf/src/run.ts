import { WorkerPool } from './worker-pool.ts'
import {
  checkConsume,
  checkEndToEnd,
  checkProduce,
  type ConsumeOptions,
  type EndToEndOptions,
  type ProduceOptions,
} from './options.ts'
import {
  summarizeLatency,
  loadReport,
  type ConsumeReport,
  type EndToEndReport,
  type ProduceReport,
} from './report.ts'
import type { WorkShare } from './workload.ts'

const shares = (count: number, sharedReadCount: BigInt64Array | null = null): WorkShare[] =>
  Array.from({ length: count }, (_, index) => ({ index, count, sharedReadCount }))

const sumRetries = (workerStats: readonly { readonly retries: number }[]): number =>
  workerStats.reduce((total, { retries }) => total + retries, 0)

/**
 * Runs a producer load test against any Kafka cluster. An aborted test still resolves with its
 * report.
 * @throws ClientError on an invalid option, a missing topic or a non-retriable broker error
 */
export async function runProduce(options: ProduceOptions): Promise<ProduceReport> {
  const validated = checkProduce(options)
  const result = await new WorkerPool(
    options,
    shares(validated.workers).map(share => ({ kind: 'produce', share, options: validated })),
  ).run()
  const workerStats = result.outcomes.map(({ stats }) => stats)
  // At a fixed rate, the measurement lasts until the last record is acknowledged, however late that
  // is.
  const isFixed =
    validated.throughput === -1 && validated.numRecords === undefined && !result.aborted
  return {
    ...loadReport(
      workerStats,
      { cpuMs: result.cpuMs, aborted: result.aborted },
      isFixed ? validated.durationMs : undefined,
    ),
    retries: sumRetries(workerStats),
    latency: summarizeLatency(workerStats),
  }
}

/**
 * Runs a consumer load test against any Kafka cluster, with or without a group. Records are counted
 * but not decoded.
 * @throws ClientError in the same cases as `runProduce`
 */
export async function runConsume(options: ConsumeOptions): Promise<ConsumeReport> {
  const validated = checkConsume(options)
  const isShared = validated.workers > 1 && validated.numRecords !== undefined
  const sharedReadCount = isShared ? new BigInt64Array(new SharedArrayBuffer(8)) : null
  const result = await new WorkerPool(
    options,
    shares(validated.workers, sharedReadCount).map(share => ({
      kind: 'consume',
      share,
      options: validated,
    })),
    {
      members: validated.group === undefined ? 0 : validated.members,
      stopsTogether: validated.numRecords !== undefined,
    },
  ).run()
  const workerStats = result.outcomes.map(({ stats }) => stats)
  const fromMs = Math.min(...workerStats.map(stats => stats.windowStartMs))
  const firstMs = Math.min(...workerStats.map(stats => stats.firstMs ?? Infinity))
  return {
    ...loadReport(workerStats, { cpuMs: result.cpuMs, aborted: result.aborted }),
    firstRecordMs: Number.isFinite(firstMs) ? firstMs - fromMs : null,
    groupFormedMs: result.groupFormedMs,
  }
}

/**
 * Produces records at a fixed rate, consumes them, and reports the acknowledgement and end-to-end
 * latencies.
 * @throws ClientError in the same cases as `runProduce`; Error if an acknowledged record is not
 * consumed
 */
export async function runEndToEnd(options: EndToEndOptions): Promise<EndToEndReport> {
  const validated = checkEndToEnd(options)
  const result = await new WorkerPool(
    options,
    shares(1).map(share => ({ kind: 'e2e', share, options: validated })),
  ).run()
  const produced = result.outcomes.map(({ stats }) => stats)
  const consumed = result.outcomes.flatMap(outcome => outcome.consumerStats ?? [])
  const extra = { cpuMs: result.cpuMs, aborted: result.aborted }
  return {
    ...loadReport(produced, extra),
    retries: sumRetries(produced),
    acknowledged: summarizeLatency(produced),
    endToEnd: summarizeLatency(consumed),
  }
}
