import type { ClientSecurity } from '@trimaran/client'
import {
  runConsume,
  runEndToEnd,
  runProduce,
  type LatencySummary,
  type LoadReport,
  type Progress,
} from '@trimaran/perf'
import { UsageError } from '@trimaran/common/tool'
import { printJson, printLine } from '@trimaran/terminal/output'
import { producerProperties } from '@trimaran/perf/producer-properties'
import { withProfiles, type ProfileOptions } from './perf-profile.ts'

interface CommonOptions extends ProfileOptions {
  readonly security?: ClientSecurity
  readonly workers: number
  readonly json?: boolean
}

interface PerfProduceOptions extends CommonOptions {
  readonly numRecords?: number
  readonly throughput: number
  readonly recordSize?: number
  readonly payloadFile?: string
  readonly producerProperty: readonly string[]
  readonly producers: number
}

const defaultRecordSizeBytes = 1024
const endToEndSeconds = 10

/** Runs a load that Ctrl-C stops early, returning the partial results. */
async function untilInterrupted<T>(run: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController()
  const abort = (): void => controller.abort()
  process.once('SIGINT', abort)
  process.once('SIGTERM', abort)
  try {
    return await run(controller.signal)
  } finally {
    process.removeListener('SIGINT', abort)
    process.removeListener('SIGTERM', abort)
  }
}

const formatRates = (result: {
  readonly recordsPerSecond: number
  readonly megabytesPerSecond: number
}): string =>
  `${result.recordsPerSecond.toFixed(1)} records/sec (${result.megabytesPerSecond.toFixed(2)} MB/sec)`

/** Uses the format of kafka-producer-perf-test, so that existing parsers work. */
const progressPrinter =
  (verb: string) =>
  ({ records, averageMs, maxMs, ...progress }: Progress): void =>
    printLine(
      `${records} records ${verb}, ${formatRates(progress)}, ${averageMs.toFixed(1)} ms avg latency, ${maxMs.toFixed(1)} ms max latency.`,
    )

const formatLatencies = (latency: LatencySummary): string =>
  [
    `${latency.averageMs.toFixed(2)} ms avg latency`,
    `${latency.maxMs.toFixed(2)} ms max latency`,
    `${latency.p50Ms.toFixed(1)} ms 50th`,
    `${latency.p95Ms.toFixed(1)} ms 95th`,
    `${latency.p99Ms.toFixed(1)} ms 99th`,
    `${latency.p999Ms.toFixed(1)} ms 99.9th`,
  ].join(', ')

function printErrorsAndThrottling({ errors, aborted, throttledMs }: LoadReport): void {
  const errorCounts = Object.entries(errors).map(([name, times]) => `${name} × ${times}`)
  if (errorCounts.length > 0) printLine(`Retried errors: ${errorCounts.join(', ')}.`)
  if (throttledMs > 0) printLine(`Throttled by quotas for ${throttledMs} ms in total.`)
  if (aborted) printLine('Interrupted: these results are partial.')
}

const durationOption = (seconds: number | undefined): { durationMs?: number } =>
  seconds === undefined ? {} : { durationMs: seconds * 1000 }

export async function perfProduce(topic: string, options: PerfProduceOptions): Promise<void> {
  const { numRecords, payloadFile, duration } = options
  if (payloadFile !== undefined && options.recordSize !== undefined)
    throw new UsageError('Specify only one of --record-size and --payload-file.')
  if (numRecords === undefined && duration === undefined)
    throw new UsageError('Specify --num-records or --duration.')
  const load = {
    bootstrapServers: options.bootstrapServer,
    security: options.security,
    topic,
    throughput: options.throughput,
    workers: options.workers,
    producers: options.producers,
    ...(numRecords === undefined ? {} : { numRecords }),
    ...durationOption(duration),
    warmUpMs: (options.warmUp ?? 0) * 1000,
    ...(payloadFile === undefined
      ? { recordSizeBytes: options.recordSize ?? defaultRecordSizeBytes }
      : { payloadFile }),
    ...producerProperties(options.producerProperty),
    ...(options.json === true ? {} : { onProgress: progressPrinter('sent') }),
  }
  const report = await untilInterrupted(signal =>
    withProfiles({ ...options, bootstrapServer: load.bootstrapServers }, () =>
      runProduce({ ...load, signal }),
    ),
  )
  if (options.json === true) {
    printJson({ topic, ...report })
    return
  }
  printLine(
    `${report.records} records sent, ${formatRates(report)}, ${formatLatencies(report.latency)}.`,
  )
  printErrorsAndThrottling(report)
}

interface PerfConsumeOptions extends Omit<CommonOptions, 'warmUp'> {
  readonly messages?: number
  readonly group?: string
  readonly members: number
  readonly fromBeginning?: boolean
}

export async function perfConsume(
  topics: readonly string[],
  options: PerfConsumeOptions,
): Promise<void> {
  const { messages, group, duration, fromBeginning = false } = options
  const hasEnd = messages !== undefined || duration !== undefined
  if (!hasEnd && !fromBeginning) {
    throw new UsageError(
      'Specify --messages, --duration, or --from-beginning to read all existing records.',
    )
  }
  const report = await untilInterrupted(signal =>
    withProfiles(options, () =>
      runConsume({
        bootstrapServers: options.bootstrapServer,
        security: options.security,
        topics,
        signal,
        fromBeginning,
        untilEnd: !hasEnd,
        workers: options.workers,
        members: options.members,
        ...(group === undefined ? {} : { group }),
        ...(messages === undefined ? {} : { numRecords: messages }),
        ...durationOption(duration),
        ...(options.json === true
          ? {}
          : {
              onProgress: progress =>
                printLine(`${progress.records} records read, ${formatRates(progress)}.`),
            }),
      }),
    ),
  )
  if (options.json === true) {
    printJson({ topics, ...report })
    return
  }
  const { firstRecordMs, groupFormedMs } = report
  const first = firstRecordMs === null ? '' : `, first record after ${firstRecordMs.toFixed(1)} ms`
  const formed = groupFormedMs === null ? '' : `, group formed in ${groupFormedMs.toFixed(0)} ms`
  printLine(`${report.records} records read, ${formatRates(report)}${first}${formed}.`)
  printErrorsAndThrottling(report)
}

interface PerfEndToEndOptions extends Omit<CommonOptions, 'workers'> {
  readonly throughput: number
  readonly numRecords?: number
  readonly recordSize: number
  readonly producerProperty: readonly string[]
}

export async function perfEndToEnd(topic: string, options: PerfEndToEndOptions): Promise<void> {
  const { numRecords, duration, throughput } = options
  const hasNoLimit = numRecords === undefined && duration === undefined
  const load = {
    bootstrapServers: options.bootstrapServer,
    security: options.security,
    topic,
    throughput,
    recordSizeBytes: options.recordSize,
    ...(numRecords === undefined ? {} : { numRecords }),
    ...durationOption(hasNoLimit ? endToEndSeconds : duration),
    warmUpMs: (options.warmUp ?? 0) * 1000,
    ...producerProperties(options.producerProperty),
    ...(options.json === true ? {} : { onProgress: progressPrinter('read') }),
  }
  const report = await untilInterrupted(signal =>
    withProfiles({ ...options, bootstrapServer: load.bootstrapServers }, () =>
      runEndToEnd({ ...load, signal }),
    ),
  )
  if (options.json === true) {
    printJson({ topic, ...report })
    return
  }
  printLine(`${report.records} records sent and read, ${formatRates(report)}.`)
  printLine(`Acknowledged: ${formatLatencies(report.acknowledged)}.`)
  printLine(`End to end: ${formatLatencies(report.endToEnd)}.`)
  printErrorsAndThrottling(report)
}
