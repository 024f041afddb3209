import { ClusterClient, type Delivery, type OutgoingRecord } from '@trimaran/client'
import { UsageError } from '@trimaran/common/tool'
import { readLines } from '@trimaran/terminal/lines'
import { resolveScriptCluster, clusterOptions } from '../cluster.ts'
import { flag, repeatable, noEffect, single, optional, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { lineReader } from './line-reader.ts'
import { logLine } from './log.ts'
import { maxBlockMsOf, RecordSink } from './record-sink.ts'
import { collectProperties } from './settings.ts'
import { stopSignal, untilStopped, type StopSignal } from '@trimaran/terminal/stop-signal'

/** Options that are aliases for producer properties. */
const settingOptions: Readonly<Record<string, string>> = {
  'request-required-acks': 'acks',
  'batch-size': 'batch.size',
  'max-partition-memory-bytes': 'batch.size',
  'max-block-ms': 'max.block.ms',
}

/** kafka-console-producer.sh produces each line of standard input as a record. */
export const consoleProducer: Script = {
  purpose: 'Reads lines from standard input and writes each to a topic.',
  options: {
    ...clusterOptions,
    topic: single('The topic to write to. It is created if the brokers allow auto-creation.'),
    'reader-property': repeatable('A line reader property: parse.key=true, key.separator=: …'),
    property: repeatable('The name of --reader-property before Kafka 4.x.'),
    'reader-config': single('A properties file for the line reader.'),
    'line-reader': single("The line reader class. Only Kafka's LineMessageReader is supported."),
    'producer-property': repeatable('A producer property: acks=all, compression.type=gzip …'),
    'command-property': repeatable('Same as --producer-property.'),
    'producer.config': single('A properties file for the producer.'),
    'request-required-acks': single('The required acknowledgements: all (-1), 1 or 0.'),
    'compression-codec': optional('none, gzip (if no value is given), snappy, lz4 or zstd.'),
    sync: flag('Send one record at a time and wait for its acknowledgement.'),
    'batch-size': single('The batch size in bytes.'),
    'max-partition-memory-bytes': single('Same as --batch-size.'),
    'max-block-ms': single('How long to wait for the brokers and topic metadata, in milliseconds.'),
    timeout: noEffect(single('Records are sent as soon as the input pauses.')),
    'message-send-max-retries': noEffect(single('Records are retried until the delivery timeout.')),
    'retry-backoff-ms': noEffect(single('It applies only to the Java client.')),
    'request-timeout-ms': noEffect(single('It applies only to the Java client.')),
    'metadata-expiry-ms': noEffect(single('It applies only to the Java client.')),
    'max-memory-bytes': noEffect(single('It applies only to the Java client.')),
    'socket-buffer-size': noEffect(single('It applies only to the Java client.')),
    'queue-size': noEffect(single('Accepted for compatibility with Kafka 1.x and earlier.')),
    'queue-enqueuetimeout-ms': noEffect(
      single('Accepted for compatibility with Kafka 1.x and earlier.'),
    ),
    'key-serializer': noEffect(single('Accepted for compatibility with Kafka 1.x and earlier.')),
    'value-serializer': noEffect(single('Accepted for compatibility with Kafka 1.x and earlier.')),
    'old-producer': noEffect(flag('Accepted for compatibility with Kafka 1.x and earlier.')),
  },
  run: async (options, context) => {
    const topic = options.require('topic')
    const settings = producerSettings(options)
    const read = lineReader(readerSettings(options))
    const client = new ClusterClient({
      ...(await resolveScriptCluster(options, context, settings)),
      clientId: settings.get('client.id') ?? 'console-producer',
      retryTimeoutMs: maxBlockMsOf(settings),
    })
    let hasFailed = false
    const sink = new RecordSink(client, topic, settings, delivery => {
      if (delivery.error !== null) hasFailed = true
      printFailed(topic, delivery)
    })
    const stop = stopSignal()
    const isSync = options.has('sync')
    let lineNumber = 0
    const send = async (lines: readonly Buffer[]): Promise<void> => {
      const records: OutgoingRecord[] = []
      try {
        for (const line of lines) records.push(read(line, ++lineNumber))
      } finally {
        if (records.length > 0) await sink.sendAll(records)
      }
      if (isSync) await sink.flush()
      if (isSync && hasFailed) throw new Error(`Failed to produce the record to ${topic}.`)
    }
    try {
      await sendLines(send, isSync, stop)
    } finally {
      // If a line cannot be read, the lines before it are still sent.
      await sink.flush()
      await client.close()
    }
    return stop.exitCode === 0 && hasFailed ? 1 : stop.exitCode
  },
}

function printFailed(topic: string, { records, error }: Delivery): void {
  if (error === null) return
  const sizeOf = (bytes: Uint8Array | null): string =>
    bytes === null ? 'null' : `${bytes.length} bytes`
  for (const { key, value } of records) {
    logLine(
      'ERROR',
      `Error when sending message to topic ${topic} with key: ${sizeOf(key)}, value: ${sizeOf(value)} with error: ${error}`,
    )
  }
}

function producerSettings(options: ScriptOptions): ReadonlyMap<string, string> {
  const settings = collectProperties(options, {
    files: ['producer.config', 'command-config'],
    lines: ['producer-property', 'command-property'],
  })
  for (const [option, name] of Object.entries(settingOptions)) {
    const value = options.value(option)
    if (value !== undefined) settings.set(name, value)
  }
  if (options.has('compression-codec'))
    settings.set('compression.type', options.value('compression-codec') || 'gzip')
  return settings
}

function readerSettings(options: ScriptOptions): ReadonlyMap<string, string> {
  const className = options.value('line-reader')
  if (className !== undefined && !/(^|[.$])LineMessageReader$/.test(className)) {
    throw new UsageError(
      `The line reader ${className} is a Java class and cannot be loaded. Only LineMessageReader is supported.`,
    )
  }
  return collectProperties(options, {
    files: ['reader-config'],
    lines: ['property', 'reader-property'],
  })
}

async function sendLines(
  send: (lines: readonly Buffer[]) => Promise<void>,
  isSync: boolean,
  stop: StopSignal,
): Promise<void> {
  const isTerminal = process.stdin.isTTY === true && process.stdout.isTTY === true
  try {
    if (isTerminal) process.stdout.write('>')
    for await (const lines of readLines(untilStopped(process.stdin, stop))) {
      for (const group of isSync || isTerminal ? lines.map(line => [line]) : [lines]) {
        if ((await stop.race(send(group))) === 'stopped') return
        if (isTerminal) process.stdout.write('>')
      }
    }
  } finally {
    // An open pipe would keep the process alive.
    process.stdin.destroy()
  }
}
