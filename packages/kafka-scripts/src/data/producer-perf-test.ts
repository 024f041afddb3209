import { randomUUID } from 'node:crypto'
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { ClusterClient } from '@trimaran/client'
import { runProduce, type ProduceOptions, type ProduceReport } from '@trimaran/perf'
import { removeByteOrderMark } from '@trimaran/common/text-file'
import { CliError, UsageError } from '@trimaran/common/tool'
import { isProducerProperty, producerProperties } from '@trimaran/perf/producer-properties'
import { resolveScriptCluster, clusterOptions, waitForBroker } from '../cluster.ts'
import { flag, noEffect, repeatable, single, type ScriptOptions } from '../options.ts'
import type { Script, ScriptContext } from '../script.ts'
import { reportAtInterval, printMetrics, runUntilStopSignal } from './perf-test-helpers.ts'
import { collectProperties, warnUnsupported, integerSetting } from './settings.ts'
import { stopSignal } from '@trimaran/terminal/stop-signal'
import { removePathSync } from '@trimaran/runtime/platform/busy-files'

/**
 * --payload-monotonic wraps around here, to stay within the load generator's payload file limit.
 */
const monotonicMax = 1_000_000
const transactionDurationMs = 3000

/** kafka-producer-perf-test.sh measures producer throughput and latency. */
export const producerPerfTest: Script = {
  purpose: 'Measures producer throughput and latency.',
  lastValueWins: true,
  takesPositionals: true,
  options: {
    ...clusterOptions,
    topic: single('The topic to write to.'),
    'num-records': single('The number of records to produce.'),
    throughput: single('The maximum records per second; -1 for unlimited.'),
    'record-size': single('The record size in bytes.'),
    'payload-file': single('A file with a value on each line, instead of --record-size.'),
    'payload-delimiter': single(
      'The delimiter between values in --payload-file (default: newline).',
    ),
    'payload-monotonic': flag('Use increasing integers from 0 as values.'),
    'key-distribution': single('Only none is supported: records have no key.'),
    'record-key-range': single('Not supported.'),
    'random-seed': noEffect(single('The seed for random values.')),
    'producer-props': repeatable('Producer properties: acks=1 batch.size=32768 …'),
    'command-property': repeatable('Same as --producer-props.'),
    'producer.config': single('A properties file for the producer.'),
    'warmup-records': single('The number of initial records to exclude from the measurement.'),
    'reporting-interval': single('The interval between progress lines, in milliseconds.'),
    'print-metrics': flag('Print client metrics at the end.'),
    'transactional-id': single('Use transactions with this transactional id.'),
    'transaction-duration-ms': single(
      'Commit each transaction after this many milliseconds (default: 3000).',
    ),
  },
  run: async (options, context) => {
    if ((options.value('key-distribution') ?? 'none') !== 'none' || options.has('record-key-range'))
      throw new UsageError(
        "Record keys are not supported. For --key-distribution and --record-key-range, use Apache Kafka's version of this tool, which works with Trimaran.",
      )
    const load = await buildProduceOptions(options, context)
    await ensureTopic(load)
    const stop = stopSignal()
    const payload = parsePayloadOptions(options)
    const warmUp = options.wholeNumber('warmup-records') ?? 0
    const numRecords = (load.numRecords ?? 0) - warmUp
    if (numRecords <= 0)
      throw new UsageError('--num-records must be positive and greater than --warmup-records.')
    try {
      if (warmUp > 0) {
        process.stdout.write(`Warmup first ${warmUp} records.\n`)
        await runUntilStopSignal(stop, ({ signal }) =>
          runProduce({ ...load, ...payload.options, numRecords: warmUp, signal }),
        )
      }
      const onProgress = reportAtInterval(options, ({ records, averageMs, maxMs, ...rates }) =>
        process.stdout.write(
          `${records} records sent, ${rates.recordsPerSecond.toFixed(1)} records/sec (${rates.megabytesPerSecond.toFixed(2)} MB/sec), ${averageMs.toFixed(1)} ms avg latency, ${maxMs.toFixed(1)} ms max latency.\n`,
        ),
      )
      const report = await runUntilStopSignal(stop, ({ signal }) =>
        runProduce({ ...load, ...payload.options, numRecords, signal, onProgress }),
      )
      printReport(report, warmUp > 0)
      if (options.has('print-metrics'))
        printMetrics('perf-producer-client', toProducerMetrics(report))
    } finally {
      payload.remove()
    }
    return stop.exitCode
  },
}

async function buildProduceOptions(
  options: ScriptOptions,
  context: ScriptContext,
): Promise<ProduceOptions> {
  const settings = collectProperties(options, {
    files: ['producer.config', 'command-config'],
    lines: ['producer-props', 'command-property'],
  })
  // `--producer-props acks=1 linger.ms=5` has several values, and the parser takes only the first
  // one for the option.
  for (const text of [
    ...options.all('producer-props'),
    ...options.all('command-property'),
    ...options.positionals,
  ]) {
    const index = text.indexOf('=')
    if (index <= 0) throw new UsageError(`unrecognized arguments: '${text}'`)
    settings.set(text.slice(0, index), text.slice(index + 1))
  }
  const transactions = extractTransactionOptions(options, settings)
  const supported = [...settings].filter(([key]) => isProducerProperty(key))
  warnUnsupported(
    settings,
    supported.map(([key]) => key),
  )
  const rate = options.value('throughput') ?? '-1'
  const throughput = Number(rate)
  if (rate.trim() === '' || Number.isNaN(throughput))
    throw new UsageError(`--throughput must be a number, not "${rate}".`)
  return {
    ...producerProperties(supported.map(([key, value]) => `${key}=${value}`)),
    ...transactions,
    ...(await resolveScriptCluster(options, context, settings)),
    topic: options.require('topic'),
    numRecords: Number(options.require('num-records')),
    throughput: throughput <= 0 ? -1 : throughput,
  }
}

/**
 * Removes the transaction properties from `settings` and returns them. As in Kafka, an id or a
 * duration enables transactions.
 */
function extractTransactionOptions(
  options: ScriptOptions,
  settings: Map<string, string>,
): Pick<ProduceOptions, 'transactions'> {
  const id = options.value('transactional-id') ?? settings.get('transactional.id')
  const durationMs = options.wholeNumber('transaction-duration-ms')
  if (id === undefined && durationMs === undefined) return {}
  if (durationMs !== undefined && durationMs <= 0)
    throw new UsageError('--transaction-duration-ms should be greater than zero.')
  const timeoutMs = integerSetting(settings, 'transaction.timeout.ms')
  settings.delete('transactional.id')
  settings.delete('transaction.timeout.ms')
  return {
    transactions: {
      id: id ?? `performance-producer-${randomUUID()}`,
      durationMs: durationMs ?? transactionDurationMs,
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
    },
  }
}

/** Waits for the topic, auto-creating it if the brokers allow that. */
async function ensureTopic({ bootstrapServers, security, topic }: ProduceOptions): Promise<void> {
  const client = new ClusterClient({ bootstrapServers, security })
  try {
    await waitForBroker(client)
    await client.topic(topic, true)
  } finally {
    await client.close()
  }
}

interface Payload {
  readonly options: Pick<ProduceOptions, 'recordSizeBytes' | 'payloadFile' | 'payloadDelimiter'>
  readonly remove: () => void
}

function parsePayloadOptions(options: ScriptOptions): Payload {
  const recordSizeBytes = options.wholeNumber('record-size')
  const file = options.value('payload-file')
  const payloadOptions = [recordSizeBytes, file, options.has('payload-monotonic') || undefined]
  if (payloadOptions.filter(option => option !== undefined).length !== 1) {
    throw new UsageError(
      'Exactly one of --record-size, --payload-file and --payload-monotonic is needed.',
    )
  }
  if (recordSizeBytes !== undefined) return { options: { recordSizeBytes }, remove: () => {} }
  if (file !== undefined) {
    const rawDelimiter = options.value('payload-delimiter') ?? '\n'
    const payloadDelimiter = rawDelimiter.replaceAll('\\n', '\n').replaceAll('\\t', '\t')
    process.stdout.write(`Reading payloads from: ${resolve(file)}\n`)
    const count = countPayloads(file, payloadDelimiter)
    process.stdout.write(`Number of records read: ${count}\n`)
    return { options: { payloadFile: file, payloadDelimiter }, remove: () => {} }
  }
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-payload-'))
  const payloadFile = join(directory, 'numbers')
  const count = Math.min(Number(options.require('num-records')), monotonicMax)
  writeFileSync(payloadFile, Array.from({ length: count }, (_, index) => index).join('\n'))
  return { options: { payloadFile }, remove: () => removePathSync(directory, { recursive: true }) }
}

/** Values may be binary, so the file is not decoded. The load generator leaves out empty values. */
function countPayloads(file: string, delimiter: string): number {
  try {
    const content = removeByteOrderMark(readFileSync(file), 'the file', Error).toString('latin1')
    return content.split(Buffer.from(delimiter).toString('latin1')).filter(Boolean).length
  } catch (error) {
    throw new CliError(`${file} cannot be read: ${(error as Error).message}`)
  }
}

function printReport(report: ProduceReport, isSteady: boolean): void {
  const { averageMs, maxMs, p50Ms, p95Ms, p99Ms, p999Ms } = report.latency
  const [p50, p95, p99, p999] = [p50Ms, p95Ms, p99Ms, p999Ms].map(Math.round)
  process.stdout.write(
    `${report.records}${isSteady ? ' steady state' : ''} records sent, ${report.recordsPerSecond.toFixed(6)} records/sec (${report.megabytesPerSecond.toFixed(2)} MB/sec), ${averageMs.toFixed(2)} ms avg latency, ${maxMs.toFixed(2)} ms max latency, ${p50} ms 50th, ${p95} ms 95th, ${p99} ms 99th, ${p999} ms 99.9th.\n`,
  )
}

const toProducerMetrics = (report: ProduceReport): Record<string, number> => ({
  'producer-metrics:record-retry-total': report.retries,
  'producer-metrics:record-send-rate': report.recordsPerSecond,
  'producer-metrics:record-send-total': report.totalRecords,
  'producer-metrics:request-latency-avg': report.latency.averageMs,
  'producer-metrics:request-latency-max': report.latency.maxMs,
  'producer-metrics:request-total': report.requests,
})
