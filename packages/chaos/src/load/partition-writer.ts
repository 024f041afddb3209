/**
 * The non-transactional producer of the chaos workload. The history (`file`) records every client
 * operation, and is checked after the run.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { Producer, type ClusterClient, type Delivery, type OutgoingRecord } from '@trimaran/client'
import type { Compression } from '@trimaran/protocol'
import type { HistoryFile } from '../history-file.ts'
import type { LoadCounters } from './counters.ts'
import { keyedContentOf, keyedRecord, plainRecord } from './records.ts'
import type { LoadTopic } from './topics.ts'

export interface PartitionWriterOptions {
  readonly client: ClusterClient
  readonly process: string
  readonly topic: LoadTopic
  readonly partition: number
  readonly acks: -1 | 1
  readonly compression?: Compression | undefined
  readonly recordsPerSecond: number
  readonly file: HistoryFile
  readonly counters: LoadCounters
  readonly isStopped: () => boolean
}

/**
 * The maximum number of records per send. After an outage, the writer catches up by one such send
 * and skips the rest of the backlog.
 */
export const recordsPerSendMax = 100
/**
 * Each send must fit in one batch. A send to a compacted topic is up to 300 KB, and a broker
 * accepts 1 MiB.
 */
const batchBytes = 1_000_000
export const producerTimeouts = {
  /**
   * After 4/3 of this time, the client abandons an unresponsive broker and retries on the current
   * leader.
   */
  requestTimeoutMs: 1500,
  /**
   * Long enough to recover from any single fault. A send that exceeds it has an unknown outcome.
   */
  deliveryTimeoutMs: 60_000,
}
export const errorBackoffMs = 100
/** The longest sleep between sends, so that a writer with a low rate still stops promptly. */
export const sleepMsMax = 50

/**
 * Sends batches sequentially at the given rate. Each is recorded in the history before it is sent.
 */
export async function writePartition(options: PartitionWriterOptions): Promise<void> {
  const { recordsPerSecond, counters, isStopped } = options
  const intervalMs = 1000 / recordsPerSecond
  let sender: PartitionSender | null = null
  let nextSendMs = performance.now()
  while (!isStopped()) {
    const waitMs = nextSendMs - performance.now()
    if (waitMs > 0) {
      await sleep(Math.min(waitMs, sleepMsMax))
      continue
    }
    try {
      sender ??= await PartitionSender.open(options)
    } catch (error) {
      counters.recordError(error as Error)
      await sleep(errorBackoffMs)
      continue
    }
    const scheduledCount = Math.floor(-waitMs / intervalMs) + 1
    const count = Math.min(scheduledCount, recordsPerSendMax)
    nextSendMs = scheduledCount > count ? performance.now() : nextSendMs + count * intervalMs
    if (await sendAndRecordBatch(options, count, sender.send)) continue
    // The batch may have used up its sequence numbers, so continue with a new producer ID.
    sender = null
  }
}

/**
 * Builds a batch, sends it and records the outcome in the history. Returns false if the outcome is
 * unknown.
 */
export async function sendAndRecordBatch(
  options: PartitionWriterOptions & { readonly transaction?: number },
  count: number,
  send: (records: readonly OutgoingRecord[]) => Promise<number>,
): Promise<boolean> {
  const { process, topic, partition, acks, transaction, file, counters } = options
  const values = counters.nextValues(count)
  const name = `${topic.name}/${partition}`
  const keyed = topic.compaction === null ? null : values.map(keyedContentOf)
  const op = file.beginSend({
    process,
    partition: name,
    values,
    acks,
    atMostOnce: acks === -1,
    ...(transaction === undefined ? {} : { transaction }),
    ...(keyed === null
      ? {}
      : {
          keys: keyed.map(({ key }) => key),
          tombstones: keyed.flatMap(({ number, isTombstone }) => (isTombstone ? [number] : [])),
        }),
  })
  const records = keyed === null ? values.map(plainRecord) : keyed.map(keyedRecord)
  const outcome = await send(records).catch((error: Error) => error)
  if (typeof outcome === 'number') {
    file.recordAcknowledged(op, outcome)
    counters.recordAcknowledged(name, count)
    return true
  }
  file.recordUnknown(op, outcome.message)
  counters.unknownOutcomeCount += count
  counters.recordError(outcome.message)
  return false
}

type SenderOptions = Pick<
  PartitionWriterOptions,
  'client' | 'partition' | 'acks' | 'compression'
> & {
  readonly topic: Pick<LoadTopic, 'name'>
}

/** Sends one batch at a time to one partition. */
export class PartitionSender {
  readonly #producer: Producer
  readonly #partition: number
  #delivery: Delivery | null = null

  private constructor({ client, topic, partition, acks, compression = 'none' }: SenderOptions) {
    this.#partition = partition
    this.#producer = new Producer(client, {
      topic: topic.name,
      acks,
      compression,
      batchBytes,
      ...producerTimeouts,
      onDelivery: delivery => (this.#delivery = delivery),
    })
  }

  static async open(options: SenderOptions): Promise<PartitionSender> {
    const sender = new PartitionSender(options)
    await sender.#producer.open()
    return sender
  }

  /** Resolves with the offset of the first record. */
  readonly send = async (records: readonly OutgoingRecord[]): Promise<number> => {
    for (const record of records) await this.#producer.send(record, this.#partition)
    await this.#producer.flush()
    const delivery = this.#delivery
    this.#delivery = null
    if (delivery?.error !== null)
      throw new Error(delivery?.error ?? 'the producer reported no delivery result')
    return delivery.baseOffset
  }
}
