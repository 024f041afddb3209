import { errorCodes } from '@trimaran/protocol'
import { ClusterClient, Producer, latest, listOffsets, PartitionReader } from '@trimaran/client'
import { UsageError } from '@trimaran/common/tool'
import { readCommandConfig, scriptClusterAt, clusterOptions, waitForBroker } from '../cluster.ts'
import { noEffect, single, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { parseProducerOptions } from './producer-settings.ts'
import { stopSignal, type StopSignal } from '@trimaran/terminal/stop-signal'
import { createTopics } from '@trimaran/admin/topics'
import { throwIfError } from '../errors.ts'

const recordsPerReport = 1000
const pollTimeoutMs = 60_000
const argumentNames = [
  'bootstrap-server',
  'topic',
  'num-records',
  'producer-acks',
  'record-size',
] as const

/** kafka-e2e-latency.sh sends a record, waits until it is read, and sends the next one. */
export const e2eLatency: Script = {
  purpose: 'Measures end-to-end latency, one record at a time.',
  takesPositionals: true,
  options: {
    ...clusterOptions,
    topic: single('The topic; its first partition is used.'),
    'num-records': single('The number of records to send.'),
    'producer-acks': single('1 or all.'),
    'record-size': single('The record size in bytes.'),
    'record-key-size': noEffect(single('Records have no key or headers.')),
    'num-headers': noEffect(single('Records have no key or headers.')),
    'record-header-key-size': noEffect(single('Records have no key or headers.')),
    'record-header-size': noEffect(single('Records have no key or headers.')),
  },
  run: async options => {
    const args = parseArguments(options)
    const count = parseCount('num-records', args['num-records'])
    const size = parseCount('record-size', args['record-size'])
    const client = new ClusterClient(await scriptClusterAt(args['bootstrap-server'], args.settings))
    try {
      await waitForBroker(client)
      const { topic } = args
      await ensureTopic(client, topic)
      const settings = new Map([...args.settings, ['acks', args['producer-acks']]])
      const producer = new Producer(client, { topic, ...parseProducerOptions(settings) })
      await producer.open()
      const stop = stopSignal()
      const latencies = await measure({ client, producer, topic, stop }, count, size)
      if (latencies.length > 0) printSummary(latencies)
      return stop.exitCode
    } finally {
      await client.close()
    }
  },
}

/** Kafka's tool creates the topic explicitly, even if auto-creation is disabled. */
async function ensureTopic(client: ClusterClient, name: string): Promise<void> {
  const { topics } = await client.metadata([name])
  if (topics[0]?.errorCode === errorCodes.NONE) return
  process.stdout.write(
    `Topic "${name}" does not exist. Will create topic with 1 partition(s) and replication factor = 1\n`,
  )
  for (const topic of await createTopics(client, [{ name, partitions: 1, replicationFactor: 1 }]))
    if (topic.errorCode !== errorCodes.TOPIC_ALREADY_EXISTS) throwIfError(topic)
  await client.topic(name, true)
}

type Arguments = Readonly<Record<(typeof argumentNames)[number], string>> & {
  readonly settings: ReadonlyMap<string, string>
}

/** Accepts positional arguments (until Kafka 4.1) or named options (later releases). */
function parseArguments(options: ScriptOptions): Arguments {
  const { positionals } = options
  const values = argumentNames.map((name, index) => options.value(name) ?? positionals[index])
  const missing = argumentNames.filter((_, index) => values[index] === undefined)
  if (missing.length > 0 || positionals.length > argumentNames.length + 1) {
    throw new UsageError(
      'USAGE: kafka-e2e-latency.sh broker_list topic num_messages producer_acks message_size_bytes [optional] properties_file',
    )
  }
  const found = Object.fromEntries(argumentNames.map((name, index) => [name, values[index] ?? '']))
  if (!['1', 'all'].includes(found['producer-acks'] ?? '')) {
    throw new UsageError(
      'Latency testing requires synchronous acknowledgement. Please use 1 or all',
    )
  }
  const file = options.value('command-config') ?? positionals[argumentNames.length]
  return { ...(found as Omit<Arguments, 'settings'>), settings: readCommandConfig(file) }
}

/** Accepts any notation of a number, such as `1e3`, as released versions do. */
function parseCount(name: string, text: string): number {
  const count = Number(text)
  if (count >= 0) return count
  throw new UsageError(`${name} must be a non-negative number, not "${text}".`)
}

/** Returns the latency of each record in milliseconds, in the order of the records. */
async function measure(
  context: {
    readonly client: ClusterClient
    readonly producer: Producer
    readonly topic: string
    readonly stop: StopSignal
  },
  count: number,
  size: number,
): Promise<number[]> {
  const { client, producer, topic, stop } = context
  const nextOffset = (await listOffsets(client, topic, [0], latest)).get(0) ?? 0
  const reader = new PartitionReader(client, { readCommitted: false })
  reader.assign([{ topic, partition: 0, nextOffset, highWatermark: -1 }])
  const latencies: number[] = []
  while (latencies.length < count) {
    const latencyMs = await stop.race(measureLatency(producer, reader, size))
    if (latencyMs === 'stopped') break
    if (latencies.length % recordsPerReport === 0)
      process.stdout.write(`${latencies.length}\t${latencyMs}\n`)
    latencies.push(latencyMs)
  }
  return latencies
}

/** Returns the time from sending a record until it has been read. */
async function measureLatency(
  producer: Producer,
  reader: PartitionReader,
  size: number,
): Promise<number> {
  // Fill the value with one random letter from A (65) to Z.
  const value = Buffer.alloc(size, 65 + Math.floor(Math.random() * 26))
  const startMs = performance.now()
  await producer.send({ key: null, value }, 0)
  await producer.flush()
  while ((await reader.poll()).length === 0) {
    if (performance.now() - startMs > pollTimeoutMs)
      throw new Error(`poll() timed out before finding a result (timeout:[${pollTimeoutMs}])`)
  }
  return performance.now() - startMs
}

function printSummary(latencies: readonly number[]): void {
  const average = latencies.reduce((sum, each) => sum + each, 0) / latencies.length
  const sorted = latencies.toSorted((a, b) => a - b)
  const percentile = (fraction: number): number =>
    Math.floor(sorted[Math.floor(sorted.length * fraction)] ?? 0)
  process.stdout.write(`Avg latency: ${average.toFixed(4)} ms\n`)
  process.stdout.write(
    `Percentiles: 50th = ${percentile(0.5)}, 99th = ${percentile(0.99)}, 99.9th = ${percentile(0.999)}\n`,
  )
}
