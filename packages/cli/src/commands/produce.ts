import { createReadStream, fstatSync } from 'node:fs'
import type { Readable } from 'node:stream'
import { errorCodes, type Compression } from '@trimaran/protocol'
import {
  Producer,
  type ClusterClient,
  type Delay,
  type TopicMetadata,
  type Delivery,
} from '@trimaran/client'
import { formatCount, CliError, exitCodes } from '@trimaran/common/tool'
import { dim, printJson, printWarning } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import { createInputReader, type InputRecord } from '../records/input.ts'
import type { EncoderOptions } from '../schemas/record-encoder.ts'
import { selectPartitionIds } from './partition-selection.ts'

interface ProduceOptions extends ClientCommandOptions, EncoderOptions {
  /** False with `--no-create`. */
  readonly create?: boolean
  readonly acks: '0' | '1' | 'all'
  readonly compression: Compression
}

/** How long a record waits for its batch to fill. */
const lingerMs = 5
/**
 * Two batches per partition keep the broker busy. Records that wait in a longer queue survive into
 * the old generation of the heap, where they cost more to collect.
 */
const bufferBytes = { perPartition: 512 * 1024, min: 2 * 1024 * 1024, max: 32 * 1024 * 1024 }
const fileReadBytes = 256 * 1024

/**
 * Produces one record per line of standard input. The exit code is 4 if some lines were not
 * acknowledged.
 */
export async function produce(topic: string, options: ProduceOptions): Promise<void> {
  const read = createInputReader(options)
  // Load the schemas first, so that a missing one cannot auto-create the topic.
  const encode = hasSchemaOptions(options)
    ? await (await import('../schemas/record-encoder.ts')).recordEncoder(topic, options)
    : undefined
  await withClient(options, async client => {
    const metadata = await fetchOrCreateTopic(client, topic, options)
    selectPartitionIds(metadata, options.partition)
    const totals = { acknowledged: 0, failed: 0, firstError: '' }
    const onDelivery = (delivery: Delivery): void => {
      if (delivery.error === null) totals.acknowledged += delivery.records.length
      else {
        totals.failed += delivery.records.length
        totals.firstError ||= `partition ${delivery.partition}: ${delivery.error}`
      }
    }
    const acks = options.acks === 'all' ? -1 : options.acks === '1' ? 1 : 0
    const { perPartition, min, max } = bufferBytes
    const producer = new Producer(client, {
      topic,
      acks,
      bufferBytes: Math.min(max, Math.max(min, perPartition * metadata.partitions.length)),
      compression: options.compression,
      onDelivery,
      onDelay: delay => process.stderr.write(`${delayText(topic, delay)}\n`),
    })
    await producer.open()
    const startedMs = performance.now()
    const input = openStandardInput()
    try {
      await send(producer, metadata, read(input, encode))
    } finally {
      // An open pipe would keep the process alive.
      input.destroy()
      // If a line cannot be read, the lines before it are still sent.
      await producer.flush()
    }
    const seconds = (performance.now() - startedMs) / 1000
    if (options.json === true) printJson({ topic, ...totals, seconds })
    else if (process.stderr.isTTY === true || totals.failed > 0) {
      process.stderr.write(
        dim(
          `${formatCount(totals.acknowledged, 'record')} ${acks === 0 ? 'sent' : 'acknowledged'} in ${seconds.toFixed(2)} s\n`,
        ),
      )
    }
    if (totals.failed > 0) {
      throw new CliError(
        `${formatCount(totals.failed, 'record')} not acknowledged (${totals.firstError}).`,
        exitCodes.partialFailure,
      )
    }
  })
}

/** Each read of a file passes through the thread pool, so larger reads than Node's are cheaper. */
const openStandardInput = (): Readable =>
  process.stdin.fd === 0 && fstatSync(0).isFile()
    ? createReadStream('', { fd: 0, autoClose: false, highWaterMark: fileReadBytes })
    : process.stdin

const hasSchemaOptions = (options: ProduceOptions): boolean =>
  'registry' in options.registry ||
  Object.keys(options).some(name => /^(?:key|value)(?:Schema|Subject|Message)$/.test(name))

/**
 * Warns if the broker auto-creates the topic, because a misspelled name would otherwise go
 * unnoticed.
 */
async function fetchOrCreateTopic(
  client: ClusterClient,
  name: string,
  { create }: ProduceOptions,
): Promise<TopicMetadata> {
  if (create === false) return client.topic(name)
  const [existing] = (await client.metadata([name])).topics
  if (existing?.errorCode === errorCodes.NONE) return existing
  const topic = await client.topic(name, true)
  if (existing?.errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION) {
    printWarning(
      `Topic "${name}" did not exist and was auto-created with ${formatCount(topic.partitions.length, 'partition')}. Use --no-create to prevent this.`,
    )
  }
  return topic
}

function delayText(topic: string, { partition, error, leader, ...state }: Delay): string {
  const missing = state.replicas.filter(id => !state.inSync.includes(id))
  const reason =
    leader < 0
      ? 'it has no leader'
      : `${error}; in sync: ${state.inSync.join(', ')}${missing.length === 0 ? '' : `; out of sync: ${missing.join(', ')}`}`
  return `${topic}-${partition} is not accepting records (${reason}). Retrying…`
}

async function send(
  producer: Producer,
  topic: TopicMetadata,
  chunks: AsyncIterable<Iterable<InputRecord>>,
): Promise<void> {
  const partitionOf = ({ partition }: InputRecord): number | undefined =>
    partition === undefined ? undefined : selectPartitionIds(topic, partition)[0]
  let linger: NodeJS.Timeout | null = null
  try {
    for await (const records of chunks) {
      await producer.sendAll(records, partitionOf)
      linger ??= setTimeout(() => {
        linger = null
        void producer.flush()
      }, lingerMs)
    }
  } finally {
    if (linger !== null) clearTimeout(linger)
  }
}
