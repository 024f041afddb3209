import { sequenceAfter } from '@trimaran/protocol'
import { BatchSender, type DeliveryOptions, type OutgoingRecord } from './batch-sender.ts'
import type { ClusterClient } from '../cluster-client.ts'
import { partitionForKey } from './partitioner.ts'
import { newProducerId } from './producer-id.ts'

/** The topic, acks and batching options of a `Producer`. */
export interface ProducerOptions extends DeliveryOptions {
  readonly topic: string
  readonly acks: -1 | 0 | 1
  /** The target batch size. A full batch is sent immediately. */
  readonly batchBytes?: number
  /** `send` waits while more than this is buffered; 32 MiB by default. */
  readonly bufferBytes?: number
  readonly onDelivery?: (delivery: Delivery) => void
}

/** The result of one batch: its base offset or its error. */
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
  /** At most one batch is in flight, which preserves order across retries. */
  isSending: boolean
  /**
   * Cumulative record counts. `accepted` counts records passed to `send`, `completed` those
   * delivered or failed, and `flushUpTo` those that a flush is waiting for.
   */
  accepted: number
  completed: number
  flushUpTo: number
  nextSequence: number
  /** The number of local epoch bumps for this partition, added to the producer's initial epoch. */
  epochBumps: number
}

interface Flush extends PromiseWithResolvers<void> {
  /** The `completed` count that each unfinished queue has to reach. */
  readonly targets: Map<PartitionQueue, number>
}

const defaultBatchBytes = 256 * 1024
/** This allows four full batches each for 32 partitions. */
const defaultBufferBytes = 32 * 1024 * 1024

/** The estimated per-record overhead in a batch: varint lengths, deltas and attributes. */
const recordOverheadBytes = 24

export function estimateSize({ key, value, headers }: OutgoingRecord): number {
  let size = (key?.length ?? 0) + (value?.length ?? 0) + recordOverheadBytes
  if (headers !== undefined && headers.length > 0)
    for (const header of headers) size += header.key.length + (header.value?.length ?? 0)
  return size
}

/**
 * Takes one batch from the front of the queue: at least one record, and no more than the target
 * size.
 */
function takeBatch(
  queue: PartitionQueue,
  batchBytes: number,
): { readonly records: readonly OutgoingRecord[]; readonly bytes: number } {
  let bytes = 0
  let count = 0
  for (const record of queue.waiting) {
    const size = estimateSize(record)
    if (count > 0 && bytes + size > batchBytes) break
    bytes += size
    count++
  }
  queue.waitingBytes -= bytes
  return { records: queue.waiting.splice(0, count), bytes }
}

/**
 * A batching producer for one topic. With acks=all it is idempotent: retries create no duplicates
 * and preserve the order within a partition.
 */
export class Producer {
  readonly #client: ClusterClient
  readonly #options: ProducerOptions
  readonly #queues = new Map<number, PartitionQueue>()
  readonly #sender: BatchSender
  #producerId = -1
  #producerEpoch = -1
  #bufferedBytes = 0
  #stickyPartition = -1
  /** Resolves when buffer space is available. It is shared by all blocked sends. */
  #bufferAvailable: PromiseWithResolvers<void> | null = null
  readonly #flushes = new Set<Flush>()
  #isInCallback = false
  #opened: Promise<void> | null = null
  #isOpening = false
  /** An exception from encoding, sending or `onDelivery`. Every later call rejects with it. */
  #failure: { readonly error: unknown } | null = null

  constructor(client: ClusterClient, options: ProducerOptions) {
    this.#client = client
    this.#options = options
    this.#sender = new BatchSender(client, options)
  }

  /**
   * Fetches the topic's metadata and, with acks=all, a producer id. Calls of `send` and `flush`
   * wait while this is in progress. Opening twice has no effect.
   */
  async open(): Promise<void> {
    if (this.#opened !== null) return this.#opened
    this.#isOpening = true
    try {
      await (this.#opened = this.#open())
    } catch (error) {
      this.#opened = null
      throw error
    } finally {
      this.#isOpening = false
    }
  }

  async #open(): Promise<void> {
    await this.#sender.open()
    if (this.#options.acks !== -1) return
    const identity = await newProducerId(this.#client, this.#options.topic)
    this.#producerId = identity.producerId
    this.#producerEpoch = identity.producerEpoch
  }

  /**
   * Queues a record and resolves when the buffer has space for more. The result is reported to
   * `onDelivery`.
   */
  async send(record: OutgoingRecord, partition?: number): Promise<void> {
    if (this.#isOpening) await this.#opened
    if (this.#failure !== null) throw this.#failure.error
    this.#enqueue(record, partition)
    if (this.#isFull) await this.#untilBufferAvailable()
  }

  /**
   * Like `send`, but it queues all records before it waits, which costs less per record. If the
   * iterator or `partitionOf` throws, the earlier records stay queued.
   */
  async sendAll<Sent extends OutgoingRecord>(
    records: Iterable<Sent>,
    partitionOf?: (record: Sent) => number | undefined,
  ): Promise<void> {
    if (this.#isOpening) await this.#opened
    if (this.#failure !== null) throw this.#failure.error
    for (const record of records) this.#enqueue(record, partitionOf?.(record))
    if (this.#isFull) await this.#untilBufferAvailable()
  }

  #enqueue(record: OutgoingRecord, partition: number | undefined): void {
    const queue = this.#queue(partition ?? this.#choosePartition(record))
    const bytes = estimateSize(record)
    queue.waiting.push(record)
    queue.accepted++
    queue.waitingBytes += bytes
    this.#bufferedBytes += bytes
    if (this.#isInCallback) for (const flush of this.#flushes) this.#addToFlush(flush, queue)
    if (queue.waitingBytes >= this.#batchBytes) {
      this.#trySend(queue)
      this.#stickyPartition = -1
    }
  }

  get #isFull(): boolean {
    return this.#bufferedBytes > (this.#options.bufferBytes ?? defaultBufferBytes)
  }

  #untilBufferAvailable(): Promise<void> {
    this.#trySendAll()
    return (this.#bufferAvailable ??= Promise.withResolvers()).promise
  }

  /**
   * Resolves when every record sent so far is delivered or has failed. It also waits for records
   * that `onDelivery` sends, such as retries, but not for other later sends.
   */
  async flush(): Promise<void> {
    if (this.#isOpening) await this.#opened
    if (this.#failure !== null) throw this.#failure.error
    const flush: Flush = { ...Promise.withResolvers<void>(), targets: new Map() }
    for (const queue of this.#queues.values())
      if (queue.completed < queue.accepted) this.#addToFlush(flush, queue)
    if (flush.targets.size === 0) return
    this.#flushes.add(flush)
    await flush.promise
  }

  #addToFlush(flush: Flush, queue: PartitionQueue): void {
    queue.flushUpTo = queue.accepted
    flush.targets.set(queue, queue.accepted)
    this.#trySend(queue)
  }

  #trySendAll(): void {
    for (const queue of this.#queues.values()) this.#trySend(queue)
  }

  #queue(partition: number): PartitionQueue {
    let queue = this.#queues.get(partition)
    if (queue === undefined) {
      queue = {
        partition,
        waiting: [],
        waitingBytes: 0,
        isSending: false,
        accepted: 0,
        completed: 0,
        flushUpTo: 0,
        nextSequence: 0,
        epochBumps: 0,
      }
      this.#queues.set(partition, queue)
    }
    return queue
  }

  #choosePartition(record: OutgoingRecord): number {
    const { partitionCount } = this.#sender
    if (record.key !== null) return partitionForKey(record.key, partitionCount)
    // Sticky partitioning (KIP-480): records without a key fill a batch before switching partition.
    if (this.#stickyPartition < 0)
      this.#stickyPartition = Math.floor(Math.random() * partitionCount)
    return this.#stickyPartition
  }

  #trySend(queue: PartitionQueue): void {
    if (queue.isSending || queue.waiting.length === 0) return
    const { records, bytes } = takeBatch(queue, this.#batchBytes)
    queue.isSending = true
    this.#deliver(queue, records)
      .then(delivery => this.#complete(queue, delivery, bytes))
      .catch((error: unknown) => {
        this.#failure ??= { error }
        for (const waiter of [this.#bufferAvailable, ...this.#flushes]) waiter?.reject(error)
      })
  }

  #complete(queue: PartitionQueue, delivery: Delivery, bytes: number): void {
    queue.isSending = false
    queue.completed += delivery.records.length
    this.#bufferedBytes -= bytes
    this.#isInCallback = true
    this.#options.onDelivery?.(delivery)
    this.#isInCallback = false
    const isFull = this.#isFull
    if (isFull || queue.completed < queue.flushUpTo || queue.waitingBytes >= this.#batchBytes)
      this.#trySend(queue)
    if (!isFull) {
      this.#bufferAvailable?.resolve()
      this.#bufferAvailable = null
    }
    for (const flush of this.#flushes) {
      if (queue.completed >= (flush.targets.get(queue) ?? 0)) flush.targets.delete(queue)
      if (flush.targets.size > 0) continue
      this.#flushes.delete(flush)
      flush.resolve()
    }
  }

  get #batchBytes(): number {
    return this.#options.batchBytes ?? defaultBatchBytes
  }

  async #deliver(queue: PartitionQueue, records: readonly OutgoingRecord[]): Promise<Delivery> {
    const { partition } = queue
    const { baseOffset, error } = await this.#sender.send(partition, records, {
      producerId: this.#producerId,
      producerEpoch: this.#producerId < 0 ? -1 : this.#producerEpoch + queue.epochBumps,
      baseSequence: this.#producerId < 0 ? -1 : queue.nextSequence,
    })
    if (error === null) {
      queue.nextSequence = sequenceAfter(queue.nextSequence, records.length)
      return { partition, records, baseOffset, error }
    }
    // The failed batch may still have been written, so the broker could drop the next batch as a
    // duplicate if it reused the sequence numbers. Bump the epoch instead, which restarts the
    // sequence at 0 and fences late requests (KIP-360).
    queue.epochBumps++
    queue.nextSequence = 0
    return { partition, records, baseOffset, error }
  }
}
