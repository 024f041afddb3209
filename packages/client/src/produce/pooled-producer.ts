/** One producer ID of a `ProducerPool`. It sends one request's records at a time. */
import { errorCodes, errorInfo, sequenceAfter } from '@trimaran/protocol'
import type { ClusterClient, TopicMetadata } from '../cluster-client.ts'
import { type BatchResult, BatchSender, type OutgoingRecord } from './batch-sender.ts'
import { partitionForKey } from './partitioner.ts'
import { newProducerId } from './producer-id.ts'
import { estimateSize } from './producer.ts'

export const deliveryTimeoutMs = 10_000
/** The most records in one call of `send`. */
export const recordsMax = 10_000
/**
 * A producer ID is replaced at this epoch. One call can fail two batches per record, and each
 * failure takes an epoch, so this keeps epochs below the protocol's limit of 32,767.
 */
const retiringEpoch = 32_000 - 2 * recordsMax
/**
 * How long sequence numbers continue before a new epoch resets them (KIP-360). A broker can lose
 * them, as in an unclean election, and they would accumulate for every partition. An epoch per
 * request would instead use up a producer ID every few seconds.
 */
const epochLifetimeMs = 1000
/** Just below the default `max.message.bytes`. A batch that a topic finds too large is split. */
const batchBytesMax = 1_000_000

/** Without a partition, the key selects one, as with Kafka's default partitioner. */
export interface AddressedRecord extends OutgoingRecord {
  readonly partition?: number | undefined
}

export interface RecordResult {
  readonly partition: number
  /** −1 if the record was not acknowledged. */
  readonly offset: number
  readonly error: {
    readonly message: string
    readonly errorCode: number
    /** The record may succeed if it is sent again. It may also have been stored already. */
    readonly isRetriable: boolean
  } | null
}

interface Position {
  producerEpoch: number
  baseSequence: number
}

/** The records of one call for one partition, and their positions in that call. */
interface PartitionRecords {
  readonly partition: number
  readonly records: OutgoingRecord[]
  readonly indexes: number[]
}

function groupByPartition(
  records: readonly AddressedRecord[],
  partitionCount: number,
): PartitionRecords[] {
  // Records without a key share a partition (KIP-480), which keeps them in order and in one batch.
  const sticky = Math.floor(Math.random() * partitionCount)
  const groups = new Map<number, PartitionRecords>()
  records.forEach((record, index) => {
    const partition =
      record.partition ??
      (record.key === null ? sticky : partitionForKey(record.key, partitionCount))
    let group = groups.get(partition)
    if (group === undefined)
      groups.set(partition, (group = { partition, records: [], indexes: [] }))
    group.records.push(record)
    group.indexes.push(index)
  })
  return [...groups.values()]
}

/** Returns the records from `start` that fit in `bytesMax`, and at least one. */
function takeBatch(records: readonly OutgoingRecord[], start: number, bytesMax: number) {
  let [end, sizeBytes] = [start, 0]
  for (; end < records.length; end++) {
    const recordBytes = estimateSize(records[end] as OutgoingRecord)
    if (end > start && sizeBytes + recordBytes > bytesMax) break
    sizeBytes += recordBytes
  }
  return { batch: records.slice(start, end), sizeBytes }
}

const isTooLarge = ({ errorCode }: BatchResult): boolean =>
  errorCode === errorCodes.MESSAGE_TOO_LARGE || errorCode === errorCodes.RECORD_LIST_TOO_LARGE

/** The broker has lost the sequence numbers. A retry has a new epoch, which resets them. */
const isSequenceLost = ({ errorCode }: BatchResult): boolean =>
  errorCode === errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER ||
  errorCode === errorCodes.UNKNOWN_PRODUCER_ID

/** Returns the error of each record of a failed batch, by its index in the batch. */
function errorsOf(result: BatchResult): (index: number) => RecordResult['error'] {
  const { errorCode, recordErrors = [] } = result
  const error = { message: result.error ?? '', errorCode, isRetriable: false }
  const invalid = new Map(recordErrors.map(each => [each.batchIndex, each.batchIndexErrorMessage]))
  const isRetriable = errorInfo(errorCode).retriable || isSequenceLost(result)
  if (invalid.size === 0) return () => ({ ...error, isRetriable })
  const message = 'The record was not stored, because another record of its batch is invalid.'
  return index =>
    invalid.has(index)
      ? { ...error, message: invalid.get(index) ?? error.message }
      : { message, errorCode, isRetriable: true }
}

export class PooledProducer {
  readonly slot: number
  readonly #onThrottle: (brokerId: number, throttleTimeMs: number) => void
  /**
   * By topic name and partition. A topic ID would be unsafe: a retry can reach a topic that was
   * created again, whose next batch would then repeat a sequence number and be dropped.
   */
  readonly #positions = new Map<string, Position>()
  #producerId = -1
  /** The highest epoch of any partition. */
  #epoch = retiringEpoch
  #epochStartMs = -Infinity

  constructor(slot: number, onThrottle: (brokerId: number, throttleTimeMs: number) => void) {
    this.slot = slot
    this.#onThrottle = onThrottle
  }

  async send(
    client: ClusterClient,
    topic: TopicMetadata,
    records: readonly AddressedRecord[],
  ): Promise<RecordResult[]> {
    const name = topic.name ?? ''
    await this.#renewEpoch(client, name)
    const sender = new BatchSender(client, {
      topic: name,
      metadata: topic,
      acks: -1,
      combinesPartitions: true,
      deliveryTimeoutMs,
      requestTimeoutMs: deliveryTimeoutMs,
      onThrottle: this.#onThrottle,
    })
    const results: RecordResult[] = []
    results.length = records.length
    const deliveries = groupByPartition(records, topic.partitions.length).map(group =>
      this.#deliver(sender, this.#positionOf(name, group.partition), group, results),
    )
    // The producer must not get its next request while a batch is in flight, even after an error.
    for (const outcome of await Promise.allSettled(deliveries)) {
      if (outcome.status === 'fulfilled') continue
      this.#epochStartMs = -Infinity
      throw outcome.reason
    }
    return results
  }

  async #renewEpoch(client: ClusterClient, topic: string): Promise<void> {
    if (this.#epoch >= retiringEpoch) {
      const { producerId, producerEpoch } = await newProducerId(client, topic)
      ;[this.#producerId, this.#epoch] = [producerId, producerEpoch]
    } else if (performance.now() - this.#epochStartMs >= epochLifetimeMs) this.#epoch++
    else return
    this.#epochStartMs = performance.now()
    this.#positions.clear()
  }

  #positionOf(topic: string, partition: number): Position {
    const key = `${partition} ${topic}`
    const position = this.#positions.get(key) ?? { producerEpoch: this.#epoch, baseSequence: 0 }
    this.#positions.set(key, position)
    return position
  }

  async #deliver(
    sender: BatchSender,
    position: Position,
    { partition, records, indexes }: PartitionRecords,
    results: RecordResult[],
  ): Promise<void> {
    let bytesMax = batchBytesMax
    for (let start = 0; start < records.length;) {
      const { batch, sizeBytes } = takeBatch(records, start, bytesMax)
      const state = { producerId: this.#producerId, ...position }
      const result = await sender.send(partition, batch, state)
      if (result.error === null) {
        position.baseSequence = sequenceAfter(position.baseSequence, batch.length)
        for (let at = 0; at < batch.length; at++) {
          const offset = result.baseOffset + at
          results[indexes[start++] as number] = { partition, offset, error: null }
        }
        continue
      }
      // A failed batch may have been written, so the next one must not reuse its sequence numbers.
      position.baseSequence = 0
      this.#epoch = Math.max(this.#epoch, ++position.producerEpoch)
      if (isTooLarge(result) && batch.length > 1) {
        bytesMax = sizeBytes / 2
        continue
      }
      // After the delivery timeout, the remaining records fail too, instead of waiting as long.
      const count = errorInfo(result.errorCode).retriable ? records.length - start : batch.length
      const errorAt = errorsOf(result)
      for (let at = 0; at < count; at++)
        results[indexes[start++] as number] = { partition, offset: -1, error: errorAt(at) }
    }
  }
}
