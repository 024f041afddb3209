/** Puts the same loads on every cluster, with the generator of `trimaran perf`. */
import { setTimeout as sleep } from 'node:timers/promises'
import {
  runConsume,
  runProduce,
  type ConsumeReport,
  type Moved,
  type ProduceOptions,
  type ProduceReport,
} from 'trimaran/perf'
import { type Address, createTopic, layoutOf, untilGiven, withConnection } from './client.ts'
import { deleteTopics } from './many-topics.ts'

/**
 * As in Kafka, each producer has five requests in flight per broker, with one batch per partition.
 */
export const producerCount = 4
export const partitionCount = 6
/** The time in which a new topic becomes known to all brokers. */
const settleMs = 1_000

export interface RecordSize {
  readonly label: string
  readonly valueBytes: number
  readonly batchBytes: number
}

/** Large records go in large batches, and small ones in batches of Kafka's default batch.size. */
export const recordSizes: readonly RecordSize[] = [
  { label: '1 KiB', valueBytes: 1024, batchBytes: 64 * 1024 },
  { label: '100 B', valueBytes: 100, batchBytes: 16 * 1024 },
]

export const bootstrapOf = (addresses: readonly Address[]): string =>
  addresses.map(({ host, port }) => `${host}:${port}`).join(',')

export const megabytesPerSecond = ({
  bytes,
  elapsedMs,
}: Pick<Moved, 'bytes' | 'elapsedMs'>): number => bytes / 1_000 / elapsedMs

export async function makeTopic(
  brokers: readonly Address[],
  name: string,
  configs: Readonly<Record<string, string>> = {},
): Promise<void> {
  return withConnection(brokers, async admin => {
    const replicationFactor = Math.min(3, brokers.length)
    await createTopic(admin, { name, partitions: partitionCount, replicationFactor, configs })
    await untilGiven(`topic ${name} is in sync`, () => layoutOf(admin, name, { inSync: true }))
    await sleep(settleMs)
  })
}

/**
 * Creates a topic, uses it and deletes it, because its log would take the page cache that the next
 * rounds need.
 */
export async function withTopic<T>(
  brokers: readonly Address[],
  name: string,
  use: () => Promise<T>,
  configs: Readonly<Record<string, string>> = {},
): Promise<T> {
  await makeTopic(brokers, name, configs)
  try {
    return await use()
  } finally {
    await deleteTopics(brokers, [name], { mayBeGone: true })
  }
}

export interface ProduceLoad extends Pick<
  ProduceOptions,
  | 'recordSizeBytes'
  | 'payloadFile'
  | 'batchBytes'
  | 'compression'
  | 'producers'
  | 'warmUpMs'
  | 'durationMs'
> {
  readonly durationMs: number
}

/** Produces as fast as records are acknowledged with acks=all, by idempotent producers. */
export const produceTo = (
  brokers: readonly Address[],
  topic: string,
  load: ProduceLoad,
): Promise<ProduceReport> =>
  runProduce({
    bootstrapServers: bootstrapOf(brokers),
    topic,
    producers: producerCount,
    ...load,
  })

/** Reads the whole topic, as a group of `members` consumers if that is given. */
export const consumeAll = (
  brokers: readonly Address[],
  topic: string,
  members: number | null,
  group = `${topic}-group`,
): Promise<ConsumeReport> =>
  runConsume({
    bootstrapServers: bootstrapOf(brokers),
    topics: [topic],
    fromBeginning: true,
    untilEnd: true,
    ...(members !== null && { group, members }),
  })

export interface Passes {
  /** The bytes of all passes together. */
  readonly bytes: number
  readonly elapsedMs: number
  /** How long the group of the first pass took to form; null means that there was no group. */
  readonly groupFormedMs: number | null
}

/** Rereads the topic for the given duration, because a single pass may take only 0.2 s. */
export async function consumeFor(
  brokers: readonly Address[],
  topic: string,
  members: number | null,
  durationMs: number,
): Promise<Passes> {
  const pass = (at: number): Promise<ConsumeReport> =>
    consumeAll(brokers, topic, members, `${topic}-group-${at}`)
  const { groupFormedMs, ...first } = await pass(1)
  let { bytes, elapsedMs } = first
  for (let at = 2; elapsedMs < durationMs; at++) {
    const next = await pass(at)
    if (next.bytes === 0) throw new Error(`Consuming ${topic} returned no data.`)
    bytes += next.bytes
    elapsedMs += next.elapsedMs
  }
  return { bytes, elapsedMs, groupFormedMs }
}
