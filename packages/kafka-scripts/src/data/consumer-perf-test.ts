import { ClusterClient } from '@trimaran/client'
import { runConsume, type ConsumeReport, type Progress } from '@trimaran/perf'
import { UsageError } from '@trimaran/common/tool'
import { atMostOneOf } from '../actions.ts'
import {
  resolveScriptCluster,
  clusterOptions,
  waitForBroker,
  type ScriptCluster,
} from '../cluster.ts'
import { flag, repeatable, noEffect, single, optional, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { reportAtInterval, printMetrics, runUntilStopSignal } from './perf-test-helpers.ts'
import { collectProperties, warnUnsupported, integerSetting } from './settings.ts'
import { stopSignal } from '@trimaran/terminal/stop-signal'
import { topicLookupByPattern, topicLookupByName } from './topic-lookup.ts'

const defaultTimeoutMs = 10_000

/** kafka-consumer-perf-test.sh measures consumer throughput. */
export const consumerPerfTest: Script = {
  purpose: 'Measures consumer throughput.',
  options: {
    ...clusterOptions,
    topic: single('The topic to read.'),
    include: single('Consume all topics that match this regular expression.'),
    'num-records': single('The number of records to consume.'),
    messages: single('The name of --num-records before Kafka 4.x.'),
    group: single('The consumer group. Without it, a single consumer reads all partitions.'),
    'from-latest': flag('Start at the latest offset, unless the group has a committed offset.'),
    timeout: optional('Exit if no record arrives for this many milliseconds (default: 10000).'),
    'fetch-size': single('The maximum bytes per partition in one fetch.'),
    'show-detailed-stats': flag('Print a line for every interval instead of one at the end.'),
    'reporting-interval': single('The interval for --show-detailed-stats, in milliseconds.'),
    'hide-header': flag('Do not print the column headers.'),
    'date-format': single('The date format (default: yyyy-MM-dd HH:mm:ss:SSS).'),
    'print-metrics': flag('Print client metrics at the end.'),
    'consumer.config': single('A properties file for the consumer.'),
    'command-property': repeatable('A consumer property.'),
    'socket-buffer-size': noEffect(single('It applies only to the Java client.')),
    threads: noEffect(single('Accepted for compatibility with Kafka 2.x and earlier.')),
    'num-fetch-threads': noEffect(single('Accepted for compatibility with Kafka 2.x and earlier.')),
    'new-consumer': noEffect(flag('Accepted for compatibility with Kafka 1.x and earlier.')),
  },
  run: async (options, context) => {
    const settings = collectProperties(options, {
      files: ['consumer.config', 'command-config'],
      lines: ['command-property'],
    })
    const cluster = await resolveScriptCluster(options, context, settings)
    atMostOneOf(options, ['topic', 'include'])
    atMostOneOf(options, ['num-records', 'messages'])
    options.wholeNumber('reporting-interval')
    const numRecords = options.wholeNumber('num-records') ?? options.wholeNumber('messages')
    if (numRecords === undefined) throw new UsageError('Missing required argument "[num-records]"')
    const topics = await resolveTopics(cluster, options)
    if (!options.has('hide-header')) printHeader(options)
    const stop = stopSignal()
    const limitMs = options.wholeNumber('timeout') ?? defaultTimeoutMs
    let hasTimedOut = false
    const report = await runUntilStopSignal(stop, controller => {
      const printDetails = detailsPrinter(options)
      let lastRecordMs = 0
      return runConsume({
        ...cluster,
        topics,
        numRecords,
        signal: controller.signal,
        ...consumerSettings(options, settings),
        fromBeginning: !options.has('from-latest'),
        onProgress: progress => {
          if (progress.records > 0) lastRecordMs = progress.elapsedMs
          hasTimedOut = progress.elapsedMs - lastRecordMs > limitMs
          if (hasTimedOut) controller.abort()
          printDetails(progress)
        },
      })
    })
    if (hasTimedOut) {
      process.stdout.write(
        `WARNING: Exiting before consuming the expected number of records: timeout (${limitMs} ms) exceeded. You can use the --timeout option to increase the timeout.\n`,
      )
    }
    if (!options.has('show-detailed-stats')) printReport(options, report)
    if (options.has('print-metrics')) {
      printMetrics('perf-consumer-client', {
        'consumer-fetch-manager-metrics:bytes-consumed-total': report.totalBytes,
        'consumer-fetch-manager-metrics:fetch-total': report.requests,
        'consumer-fetch-manager-metrics:records-consumed-total': report.totalRecords,
      })
    }
    return stop.exitCode
  },
}

async function resolveTopics(
  cluster: ScriptCluster,
  options: ScriptOptions,
): Promise<readonly string[]> {
  const expression = options.value('include')
  const client = new ClusterClient(cluster)
  try {
    await waitForBroker(client)
    const find =
      expression === undefined
        ? topicLookupByName(client, [options.require('topic')])
        : topicLookupByPattern(client, expression, false)
    const found = (await find()).map(({ name }) => name ?? '')
    return found.length > 0
      ? found
      : [(await client.topic(options.require('topic'), true)).name ?? '']
  } finally {
    await client.close()
  }
}

function consumerSettings(
  options: ScriptOptions,
  settings: ReadonlyMap<string, string>,
): {
  readonly group?: string
  readonly partitionMaxBytes?: number
} {
  warnUnsupported(settings, ['group.id', 'max.partition.fetch.bytes'])
  const group = options.value('group') ?? settings.get('group.id')
  const partitionMaxBytes =
    options.wholeNumber('fetch-size') ?? integerSetting(settings, 'max.partition.fetch.bytes')
  return {
    ...(group === undefined ? {} : { group }),
    ...(partitionMaxBytes === undefined ? {} : { partitionMaxBytes }),
  }
}

function printHeader(options: ScriptOptions): void {
  const first = options.has('show-detailed-stats') ? 'time, threadId' : 'start.time, end.time'
  process.stdout.write(
    `${first}, data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec\n`,
  )
}

/**
 * Formats a time with a Java date pattern. Only the letters y, M, d, H, m, s and S are supported.
 */
export function dateText(atMs: number, format = 'yyyy-MM-dd HH:mm:ss:SSS'): string {
  const date = new Date(atMs)
  const parts: Readonly<Record<string, number>> = {
    y: date.getFullYear(),
    M: date.getMonth() + 1,
    d: date.getDate(),
    H: date.getHours(),
    m: date.getMinutes(),
    s: date.getSeconds(),
    S: date.getMilliseconds(),
  }
  return format.replaceAll(/([yMdHmsS])\1*/g, (run, letter: string) =>
    String(parts[letter])
      .padStart(run.length, '0')
      .slice(letter === 'y' ? -run.length : 0),
  )
}

function detailsPrinter(options: ScriptOptions): (progress: Progress) => void {
  if (!options.has('show-detailed-stats')) return () => {}
  const totals = { records: 0, megabytes: 0, elapsedMs: 0 }
  return reportAtInterval(options, progress => {
    const windowMs = Math.round(progress.elapsedMs - totals.elapsedMs)
    totals.records += progress.records
    totals.megabytes += progress.bytes / 1024 / 1024
    totals.elapsedMs = progress.elapsedMs
    const rates = [progress.megabytesPerSecond, progress.recordsPerSecond].map(toFourDecimals)
    const time = dateText(Date.now(), options.value('date-format'))
    process.stdout.write(
      `${time}, 0, ${toFourDecimals(totals.megabytes)}, ${rates[0]}, ${totals.records}, ${rates[1]}, 0, ${windowMs}, ${rates.join(', ')}\n`,
    )
  })
}

const toFourDecimals = (value: number): string => value.toFixed(4)

/**
 * The report's `elapsedMs` starts at the first fetch. Kafka's tool also counts the time for joining
 * the group, so that time is added.
 */
function printReport(options: ScriptOptions, report: ConsumeReport): void {
  const joinMs = Math.round(report.groupFormedMs ?? 0)
  const fetchMs = Math.round(report.elapsedMs)
  const seconds = (joinMs + fetchMs) / 1000
  const megabytes = report.bytes / 1024 / 1024
  const perSecond = (amount: number): string => toFourDecimals(seconds === 0 ? 0 : amount / seconds)
  const now = Date.now()
  const times = [now - joinMs - fetchMs, now].map(timeMs =>
    dateText(timeMs, options.value('date-format')),
  )
  process.stdout.write(
    `${times.join(', ')}, ${toFourDecimals(megabytes)}, ${perSecond(megabytes)}, ${report.records}, ${perSecond(report.records)}, ${joinMs}, ${fetchMs}, ${toFourDecimals(report.megabytesPerSecond)}, ${toFourDecimals(report.recordsPerSecond)}\n`,
  )
}
