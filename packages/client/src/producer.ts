import { setTimeout as sleep } from 'node:timers/promises'
import {
  apis,
  encodeBatch,
  errorCodes,
  errorInfo,
  sequenceAfter,
  type Compression,
  type RecordHeader,
} from '@trimaran/protocol'
import { ConnectionError } from './connection.ts'
import { outcomeText, type ClusterClient, type TopicMetadata } from './cluster-client.ts'
import { partitionForKey } from './partitioner.ts'

/** Says what a producer writes to, and what counts as written. */
export interface ProducerOptions {
  readonly topic: string
  readonly acks: -1 | 0 | 1
  readonly compression?: Compression
  /** Target size of a batch; one that is full is sent at once. */
  readonly batchBytes?: number
  /** How long a batch is tried until it counts as failed. */
  readonly deliveryTimeoutMs?: number
  /** How long a broker may wait for replicas. If it says nothing for a third longer, the batch is sent again. */
  readonly requestTimeoutMs?: number
  readonly onDelivery?: (delivery: Delivery) => void
  /** This is called now and then while a batch has been tried for long. */
  readonly onDelay?: (delay: Delay) => void
}

/** Says why a batch is not stored yet. */
export interface Delay {
  readonly partition: number
  readonly error: string
  readonly leader: number
  readonly inSync: readonly number[]
  readonly replicas: readonly number[]
}

/** A record to be produced. Its key decides on the partition, unless `send` is given one. */
export interface OutgoingRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers?: readonly RecordHeader[]
  readonly timestampMs?: number
}

/** The outcome of one batch: either it has offsets, or it failed and why. */
export interface Delivery {
  readonly partition: number
  readonly records: readonly OutgoingRecord[]
  /** The offset is −1 if the batch has failed, and with acks=0. */
  readonly baseOffset: number
  readonly error: string | null
}

interface PartitionQueue {
  readonly partition: number
  waiting: OutgoingRecord[]
  waitingBytes: number
  /** The batch under way. There is one at a time, so that order holds through every retry. */
  sending: Promise<void> | null
  nextSequence: number
  /** How far the producer epoch of this partition is above the one that the producer was given. */
  epochBumps: number
}

const defaultBatchBytes = 256 * 1024
const deliveryTimeoutMs = 120_000
const requestTimeoutMs = 30_000
const retryPauseMs = 20
const firstDelayToldMs = 2_000
const delayToldEveryMs = 10_000
/** `send` waits while more than this is buffered: four full batches per partition of a wide topic. */
const bufferedBytesMax = 32 * 1024 * 1024

/** What a record costs in a batch besides key and value: lengths, deltas and attributes, all of them varints. */
const recordOverheadBytes = 24
const sizeOf = ({ key, value, headers = [] }: OutgoingRecord): number =>
  headers.reduce(
    (sum, header) => sum + header.key.length + (header.value?.length ?? 0),
    (key?.length ?? 0) + (value?.length ?? 0) + recordOverheadBytes,
  )

/** Takes one batch from the front of the queue: at least one record, and no more than the target size. */
function takeBatch(
  queue: PartitionQueue,
  batchBytes: number,
): { readonly records: readonly OutgoingRecord[]; readonly bytes: number } {
  let bytes = 0
  let count = 0
  for (const record of queue.waiting) {
    const size = sizeOf(record)
    if (count > 0 && bytes + size > batchBytes) break
    bytes += size
    count++
  }
  queue.waitingBytes -= bytes
  return { records: queue.waiting.splice(0, count), bytes }
}

/** An idempotent producer (with acks=all): retries are never duplicated, order within a partition holds. */
export class Producer {
  readonly #client: ClusterClient
  readonly #options: ProducerOptions
  readonly #queues = new Map<number, PartitionQueue>()
  #topic: TopicMetadata | null = null
  #producerId = -1
  #producerEpoch = -1
  #bufferedBytes = 0
  #stickyPartition = -1
  #freed: (() => void) | null = null

  constructor(client: ClusterClient, options: ProducerOptions) {
    this.#client = client
    this.#options = options
  }

  async open(): Promise<void> {
    this.#topic = await this.#client.topic(this.#options.topic, true)
    if (this.#options.acks !== -1) return
    await this.#client.retry(async () => {
      const answer = await this.#client.request(apis.initProducerId, {
        transactionalId: null,
        transactionTimeoutMs: 60_000,
      })
      if (answer.errorCode !== errorCodes.NONE)
        throw new ConnectionError(outcomeText(answer.errorCode))
      this.#producerId = answer.producerId
      this.#producerEpoch = answer.producerEpoch
    })
  }

  /** Resolves when there is room for more; the delivery itself is told to `onDelivery`. */
  async send(record: OutgoingRecord, partition?: number): Promise<void> {
    const queue = this.#queue(partition ?? this.#choosePartition(record))
    queue.waiting.push(record)
    const bytes = sizeOf(record)
    queue.waitingBytes += bytes
    this.#bufferedBytes += bytes
    if (queue.waitingBytes >= this.#batchBytes) {
      this.#kick(queue)
      this.#stickyPartition = -1
    }
    while (this.#bufferedBytes > bufferedBytesMax) {
      this.#kickAll()
      await new Promise<void>(settle => (this.#freed = settle))
    }
  }

  /** Resolves when everything given so far is delivered or has failed. */
  async flush(): Promise<void> {
    for (;;) {
      this.#kickAll()
      const sending = [...this.#queues.values()]
        .map(queue => queue.sending)
        .filter(one => one !== null)
      if (sending.length === 0) return
      await Promise.all(sending)
    }
  }

  #kickAll(): void {
    for (const queue of this.#queues.values()) this.#kick(queue)
  }

  #queue(partition: number): PartitionQueue {
    let queue = this.#queues.get(partition)
    if (queue === undefined) {
      queue = {
        partition,
        waiting: [],
        waitingBytes: 0,
        sending: null,
        nextSequence: 0,
        epochBumps: 0,
      }
      this.#queues.set(partition, queue)
    }
    return queue
  }

  #choosePartition(record: OutgoingRecord): number {
    const partitionCount = this.#topic?.partitions.length ?? 1
    if (record.key !== null) return partitionForKey(record.key, partitionCount)
    // The partition is sticky (KIP-480): records without a key fill one batch before they go to the next partition.
    if (this.#stickyPartition < 0)
      this.#stickyPartition = Math.floor(Math.random() * partitionCount)
    return this.#stickyPartition
  }

  #kick(queue: PartitionQueue): void {
    if (queue.sending !== null || queue.waiting.length === 0) return
    const { records, bytes } = takeBatch(queue, this.#batchBytes)
    queue.sending = this.#deliver(queue, records).then(delivery => {
      queue.sending = null
      this.#bufferedBytes -= bytes
      this.#options.onDelivery?.(delivery)
      this.#freed?.()
      this.#freed = null
      if (queue.waitingBytes >= this.#batchBytes) this.#kick(queue)
    })
  }

  get #batchBytes(): number {
    return this.#options.batchBytes ?? defaultBatchBytes
  }

  get #requestTimeoutMs(): number {
    return this.#options.requestTimeoutMs ?? requestTimeoutMs
  }

  async #deliver(queue: PartitionQueue, records: readonly OutgoingRecord[]): Promise<Delivery> {
    const batch = this.#encode(queue, records)
    const deadlineMs = performance.now() + (this.#options.deliveryTimeoutMs ?? deliveryTimeoutMs)
    let error = 'no leader was found'
    let failedId = -1
    let tellMs = performance.now() + firstDelayToldMs
    for (;;) {
      try {
        const outcome = await this.#attempt(queue.partition, batch)
        if (outcome.errorCode === errorCodes.NONE) {
          queue.nextSequence = sequenceAfter(queue.nextSequence, records.length)
          return {
            partition: queue.partition,
            records,
            baseOffset: outcome.baseOffset,
            error: null,
          }
        }
        error = outcomeText(outcome.errorCode, outcome.errorMessage)
        if (!errorInfo(outcome.errorCode).retriable) break
      } catch (caught) {
        if (!(caught instanceof ConnectionError)) throw caught
        error = caught.message
      }
      if (performance.now() > deadlineMs || this.#client.isClosed) break
      if (performance.now() > tellMs) {
        tellMs = performance.now() + delayToldEveryMs
        this.#tellDelay(queue.partition, error)
      }
      await sleep(retryPauseMs)
      // A broker that failed twice and still counts as the leader is asked last for metadata.
      const leaderId = this.#leaderOf(queue.partition)
      if (leaderId === failedId) this.#client.doubt(leaderId)
      failedId = leaderId
      await this.#refresh()
    }
    // The batch may be stored all the same. The next one, under the same sequence numbers, would be taken for its
    // repetition and dropped. So it gets a new epoch, which counts from 0, and late requests of the old epoch are
    // refused (KIP-360).
    queue.epochBumps++
    queue.nextSequence = 0
    return { partition: queue.partition, records, baseOffset: -1, error }
  }

  #tellDelay(partition: number, error: string): void {
    const known = this.#topic?.partitions.find(one => one.partitionIndex === partition)
    this.#options.onDelay?.({
      partition,
      error,
      leader: known?.leaderId ?? -1,
      inSync: known?.isrNodes ?? [],
      replicas: known?.replicaNodes ?? [],
    })
  }

  async #refresh(): Promise<void> {
    try {
      const answer = await this.#client.metadata([this.#options.topic])
      if (answer.topics[0]?.errorCode === errorCodes.NONE) this.#topic = answer.topics[0]
    } catch {
      // The next attempt asks again; the deadline bounds it.
    }
  }

  #encode(queue: PartitionQueue, records: readonly OutgoingRecord[]): Uint8Array {
    const nowMs = Date.now()
    return encodeBatch({
      records: records.map(({ key, value, headers, timestampMs }) => ({
        key,
        value,
        headers: headers ?? [],
        timestampMs: timestampMs ?? nowMs,
      })),
      compression: this.#options.compression ?? 'none',
      producerId: this.#producerId,
      producerEpoch: this.#producerId < 0 ? -1 : this.#producerEpoch + queue.epochBumps,
      baseSequence: this.#producerId < 0 ? -1 : queue.nextSequence,
    })
  }

  /** Returns −1 if no leader is known. */
  #leaderOf(partition: number): number {
    const known = this.#topic?.partitions.find(one => one.partitionIndex === partition)
    return known?.leaderId ?? -1
  }

  async #attempt(
    partition: number,
    batch: Uint8Array,
  ): Promise<{ errorCode: number; errorMessage: string | null; baseOffset: number }> {
    const topic = this.#topic
    const leaderId = this.#leaderOf(partition)
    if (topic === null || leaderId < 0)
      return { errorCode: errorCodes.LEADER_NOT_AVAILABLE, errorMessage: null, baseOffset: -1 }
    const connection = await this.#client.broker(leaderId)
    const body = {
      transactionalId: null,
      acks: this.#options.acks,
      timeoutMs: this.#requestTimeoutMs,
      topicData: [
        {
          name: this.#options.topic,
          topicId: topic.topicId,
          partitionData: [{ index: partition, records: batch }],
        },
      ],
    }
    if (this.#options.acks === 0) {
      await connection.sendUnanswered(apis.produce, body)
      return { errorCode: errorCodes.NONE, errorMessage: null, baseOffset: -1 }
    }
    const answer = await connection.request(
      apis.produce,
      body,
      Math.ceil((this.#requestTimeoutMs * 4) / 3),
    )
    const outcome = answer.responses[0]?.partitionResponses[0]
    if (outcome === undefined)
      throw new ConnectionError('the broker answered a produce request without its partition')
    return outcome
  }
}
