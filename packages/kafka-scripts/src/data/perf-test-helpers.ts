/** Helpers shared by kafka-producer-perf-test.sh and kafka-consumer-perf-test.sh. */
import type { Progress } from '@trimaran/perf'
import type { ScriptOptions } from '../options.ts'
import type { StopSignal } from '@trimaran/terminal/stop-signal'

const reportingIntervalMs = 5000
/** Tolerance for timer jitter in the load generator's once-per-second progress reports. */
const jitterToleranceMs = 100

/** Aggregates progress reports and emits one per --reporting-interval. */
export function reportAtInterval(
  options: ScriptOptions,
  report: (window: Progress) => void,
): (progress: Progress) => void {
  const intervalMs = options.wholeNumber('reporting-interval') ?? reportingIntervalMs
  let pendingReports: Progress[] = []
  let lastMs = 0
  return progress => {
    pendingReports.push(progress)
    const windowMs = progress.elapsedMs - lastMs
    if (windowMs < intervalMs - jitterToleranceMs) return
    const sum = (pick: (each: Progress) => number): number =>
      pendingReports.reduce((total, each) => total + pick(each), 0)
    const records = sum(each => each.records)
    report({
      elapsedMs: progress.elapsedMs,
      records,
      bytes: sum(each => each.bytes),
      recordsPerSecond: (records * 1000) / windowMs,
      megabytesPerSecond: sum(each => each.bytes) / 1024 / 1024 / (windowMs / 1000),
      averageMs: records === 0 ? 0 : sum(each => each.averageMs * each.records) / records,
      maxMs: Math.max(...pendingReports.map(each => each.maxMs)),
    })
    pendingReports = []
    lastMs = progress.elapsedMs
  }
}

/** Runs a load test and aborts it on a stop signal. */
export async function runUntilStopSignal<T>(
  stop: StopSignal,
  run: (controller: AbortController) => Promise<T>,
): Promise<T> {
  const controller = new AbortController()
  const running = run(controller)
  if ((await stop.race(running)) === 'stopped') controller.abort()
  return running
}

/** Prints the subset of the Java client's metrics that this client has. */
export function printMetrics(clientId: string, metrics: Readonly<Record<string, number>>): void {
  const rows = Object.entries(metrics).map(
    ([name, value]) => [`${name}:{client-id=${clientId}}`, value.toFixed(3)] as const,
  )
  const width = Math.max(...rows.map(([name]) => name.length))
  const lines = rows.map(([name, value]) => `${name.padEnd(width)} : ${value}`)
  process.stdout.write(`\n${'Metric Name'.padEnd(width)}   Value\n${lines.join('\n')}\n`)
}
