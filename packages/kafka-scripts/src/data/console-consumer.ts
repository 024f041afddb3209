import { ClusterClient, type ConsumedRecord } from '@trimaran/client'
import { resolveScriptCluster, clusterOptions, waitForBroker } from '../cluster.ts'
import {
  flag,
  repeatable,
  noEffect,
  single,
  type OptionTable,
  type ScriptOptions,
} from '../options.ts'
import type { Script, ScriptContext } from '../script.ts'
import { recordSource } from './consumer-source.ts'
import { formatterFor } from './formatters.ts'
import { logLine } from './log.ts'
import type { Formatter } from './message-formatter.ts'
import { pollWithRetry } from './poll-retry.ts'
import { RecordPrinter } from './record-printer.ts'
import { collectProperties } from './settings.ts'
import { stopSignal, type StopSignal } from '@trimaran/terminal/stop-signal'
import { formatErrorMessage } from '@trimaran/terminal/output'

const propertyFileOptions = ['consumer.config', 'command-config'] as const
const propertyOptions = ['consumer-property', 'command-property'] as const
/** The maximum time that a fetch waits for new records. */
const fetchWaitMs = 500

export const formatterOptions: OptionTable = {
  formatter: single("The class name of one of Kafka's built-in formatters."),
  'formatter-property': repeatable('A formatter property: print.key=true, key.separator=: …'),
  property: repeatable('The name of --formatter-property before Kafka 4.x.'),
  'formatter-config': single('A properties file for the formatter.'),
  'key-deserializer': single("The class name of one of Kafka's built-in deserializers, for keys."),
  'value-deserializer': single(
    "The class name of one of Kafka's built-in deserializers, for values.",
  ),
}

/** kafka-console-consumer.sh prints the records of topics. */
export const consoleConsumer: Script = {
  purpose: 'Reads topics and prints their records.',
  options: {
    ...clusterOptions,
    topic: single('The topic to read.'),
    include: single('Consume all topics that match this regular expression.'),
    whitelist: single('The name of --include before Kafka 3.x.'),
    blacklist: single(
      'Consume all topics except those that match this regular expression (Kafka 1.x).',
    ),
    partition: single('Consume only this partition.'),
    offset: single('With --partition: the start offset, as earliest, latest or a number.'),
    'from-beginning': flag(
      'Start at the earliest offset, unless the group has a committed offset.',
    ),
    group: single('The consumer group; its offsets are committed.'),
    'max-messages': single('Exit after this many records.'),
    'timeout-ms': single('Exit if no record arrives for this many milliseconds.'),
    'isolation-level': single(
      'read_uncommitted, or read_committed to skip open and aborted transactions.',
    ),
    'skip-message-on-error': flag('Skip records that cannot be formatted instead of exiting.'),
    ...formatterOptions,
    'consumer-property': repeatable('A consumer property: auto.offset.reset=earliest …'),
    'command-property': repeatable('Same as --consumer-property.'),
    'consumer.config': single('A properties file for the consumer.'),
    'enable-systest-events': flag('Print shutdown_complete when the consumer exits.'),
    'new-consumer': noEffect(flag('Accepted for compatibility with Kafka 1.x and earlier.')),
    'delete-consumer-offsets': noEffect(
      flag('Accepted for compatibility with Kafka 1.x and earlier.'),
    ),
    'csv-reporter-enabled': noEffect(
      flag('Accepted for compatibility with Kafka 1.x and earlier.'),
    ),
    'metrics-dir': noEffect(single('Accepted for compatibility with Kafka 1.x and earlier.')),
  },
  run: async (options, context) => {
    const settings = collectProperties(options, {
      files: propertyFileOptions,
      lines: propertyOptions,
    })
    const format = await resolveFormatter(options)
    const printer = new RecordPrinter(format, options.has('skip-message-on-error'))
    const stop = stopSignal()
    await consume({ options, context, settings, printer, stop })
    return stop.exitCode
  },
}

export function resolveFormatter(options: ScriptOptions): Promise<Formatter> {
  const formatterProperties = collectProperties(options, {
    files: ['formatter-config'],
    lines: ['property', 'formatter-property'],
  })
  for (const name of ['key', 'value']) {
    const className = options.value(`${name}-deserializer`)
    if (className !== undefined && !formatterProperties.has(`${name}.deserializer`))
      formatterProperties.set(`${name}.deserializer`, className)
  }
  return formatterFor(options.value('formatter') ?? 'DefaultMessageFormatter', formatterProperties)
}

interface ConsumeContext {
  readonly options: ScriptOptions
  readonly context: ScriptContext
  readonly settings: ReadonlyMap<string, string>
  readonly printer: RecordPrinter
  readonly stop: StopSignal
}

async function consume({
  options,
  context,
  settings,
  printer,
  stop,
}: ConsumeContext): Promise<void> {
  const timeoutMs = options.limit('timeout-ms')
  const clientOptions = {
    ...(await resolveScriptCluster(options, context, settings)),
    clientId: settings.get('client.id') ?? 'console-consumer',
  }
  const client = new ClusterClient(clientOptions)
  const source = recordSource(client, clientOptions, options, settings)
  try {
    if ((await stop.race(waitForBroker(client, timeoutMs))) === 'stopped') return
    const limits = { messages: options.limit('max-messages'), timeoutMs }
    const print = (records: readonly ConsumedRecord[]): Promise<void> =>
      printer.print(records, record => source.markProcessed(record))
    await pollAndPrint({ poll: waitMs => source.poll(waitMs), print }, stop, limits)
  } finally {
    await source.close().catch(error => logLine('ERROR', formatErrorMessage(error)))
    await client.close()
    printSummary(options, printer.count)
  }
}

export function printSummary(options: ScriptOptions, count: number): void {
  process.stderr.write(`Processed a total of ${count} messages\n`)
  if (options.has('enable-systest-events')) process.stdout.write('shutdown_complete\n')
}

export async function pollAndPrint<Polled>(
  source: {
    readonly poll: (waitMs: number) => Promise<readonly Polled[]>
    readonly print: (records: readonly Polled[]) => Promise<void>
  },
  stop: StopSignal,
  limits: { readonly messages: number; readonly timeoutMs: number },
): Promise<void> {
  // --timeout-ms counts from the end of the first poll, since joining a group may take longer than
  // that.
  let lastRecordMs: number | null = null
  // Start with no wait, so that idle partitions do not delay records that are already available.
  let waitMs = 0
  for (let remainingRecords = limits.messages; remainingRecords > 0;) {
    const polled = await pollWithRetry(() => source.poll(waitMs), stop)
    if (polled === 'stopped') return
    lastRecordMs ??= performance.now()
    if (polled.length > 0) {
      await source.print(polled.slice(0, remainingRecords))
      remainingRecords -= polled.length
      lastRecordMs = performance.now()
    } else if (performance.now() - lastRecordMs >= limits.timeoutMs) {
      logLine('ERROR', 'Error processing message, terminating consumer process: ')
      process.stderr.write('org.apache.kafka.common.errors.TimeoutException\n')
      return
    }
    const remainingMs = limits.timeoutMs - (performance.now() - lastRecordMs)
    waitMs = polled.length > 0 ? 0 : Math.max(0, Math.min(fetchWaitMs, Math.ceil(remainingMs)))
  }
}
