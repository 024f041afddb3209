import { setImmediate as yieldToEventLoop, setTimeout as sleep } from 'node:timers/promises'
import { ClusterClient, type Delivery } from '@trimaran/client'
import { resolveScriptCluster, clusterOptions } from '../cluster.ts'
import { single, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { printEvent } from './events.ts'
import { maxBlockMsOf, RecordSink } from './record-sink.ts'
import { collectProperties } from './settings.ts'
import { stopSignal, type StopSignal } from '@trimaran/terminal/stop-signal'

/** Yield to the event loop after this many records, so that broker responses are processed. */
const recordsPerYield = 500

/** kafka-verifiable-producer.sh produces increasing integers and prints each result as JSON. */
export const verifiableProducer: Script = {
  purpose: 'Writes increasing numbers to a topic and prints a line of JSON for each.',
  lastValueWins: true,
  options: {
    ...clusterOptions,
    topic: single('The topic to write to.'),
    'max-messages': single('Exit after this many records (default: run until interrupted).'),
    throughput: single('The maximum records per second (default: unlimited).'),
    acks: single('The required acknowledgements: -1, 1 or 0.'),
    'producer.config': single('A properties file for the producer.'),
    'message-create-time': single('The timestamp of the first record, in milliseconds.'),
    'value-prefix': single('A number to prefix to every value, followed by a dot.'),
    'repeating-keys': single('Use keys that cycle from 0 up to this number, exclusive.'),
  },
  run: async (options, context) => {
    const topic = options.require('topic')
    const settings = collectProperties(options, {
      files: ['producer.config', 'command-config'],
      lines: [],
    })
    const acks = options.value('acks')
    if (acks !== undefined) settings.set('acks', acks)
    const client = new ClusterClient({
      ...(await resolveScriptCluster(options, context, settings)),
      clientId: settings.get('client.id') ?? 'verifiable-producer',
      retryTimeoutMs: maxBlockMsOf(settings),
    })
    const counts = { sent: 0, acked: 0 }
    const sink = new RecordSink(client, topic, settings, delivery => {
      if (delivery.error === null) counts.acked += delivery.records.length
      printDelivery(topic, delivery)
    })
    const stop = stopSignal()
    const startMs = performance.now()
    const throughput = options.wholeNumber('throughput') ?? -1
    try {
      printEvent('startup_complete')
      await sendNumbers(options, { throughput, stop }, async record => {
        counts.sent++
        await stop.race(sink.send(record))
      })
    } finally {
      await sink.flush()
      await client.close()
    }
    printEvent('shutdown_complete')
    const seconds = (performance.now() - startMs) / 1000
    printEvent('tool_data', {
      ...counts,
      target_throughput: throughput,
      avg_throughput: counts.acked / seconds,
    })
    return stop.exitCode
  },
}

async function sendNumbers(
  options: ScriptOptions,
  { throughput, stop }: { readonly throughput: number; readonly stop: StopSignal },
  send: (record: Parameters<RecordSink['send']>[0]) => Promise<void>,
): Promise<void> {
  const limit = options.limit('max-messages')
  const prefix = options.wholeNumber('value-prefix')
  const keyCount = options.wholeNumber('repeating-keys')
  const createMs = options.wholeNumber('message-create-time') ?? -1
  const startMs = performance.now()
  for (let sequence = 0; sequence < limit && !stop.isStopped; sequence++) {
    const throttleDelayMs =
      throughput <= 0 ? 0 : (sequence * 1000) / throughput - performance.now() + startMs
    if (throttleDelayMs > 1) await stop.race(sleep(throttleDelayMs))
    else if (sequence % recordsPerYield === 0) await yieldToEventLoop()
    await send({
      key: keyCount === undefined ? null : Buffer.from(String(sequence % keyCount)),
      value: Buffer.from(prefix === undefined ? `${sequence}` : `${prefix}.${sequence}`),
      ...(createMs < 0 ? {} : { timestampMs: Math.round(createMs + performance.now() - startMs) }),
    })
  }
}

function printDelivery(topic: string, { partition, records, baseOffset, error }: Delivery): void {
  for (const [index, { key, value }] of records.entries()) {
    const texts = {
      key: key === null ? null : Buffer.from(key).toString(),
      value: value === null ? null : Buffer.from(value).toString(),
    }
    if (error === null) {
      const offset = baseOffset < 0 ? -1 : baseOffset + index
      printEvent('producer_send_success', { ...texts, offset, topic, partition })
    } else printEvent('producer_send_error', { ...texts, topic, message: error })
  }
}
