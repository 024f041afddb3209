import { setTimeout as sleep } from 'node:timers/promises'
import { apis, encodeBatch, errorCodes, errorInfo } from '@trimaran/protocol'
import type { BatchHeader, Compression, IncomingResponseOf, RecordHeader } from '@trimaran/protocol'
import type { ClusterClient, TopicMetadata } from '../cluster-client.ts'
import { ConnectionError, isSecurityError } from '../errors.ts'
import { formatKafkaError } from '../outcome.ts'

/** Compression, timeout and retry options of a producer. */
export interface DeliveryOptions {
  readonly compression?: Compression
  /** How long a batch is retried before it fails. */
  readonly deliveryTimeoutMs?: number
  /**
   * How long a broker may wait for replication. The batch is resent if there is no response after
   * 4/3 of this time.
   */
  readonly requestTimeoutMs?: number
  /** Called after a batch has been retried for 2 seconds, and every 10 seconds after that. */
  readonly onDelay?: (delay: Delay) => void
}

/** Describes why the delivery of a batch is delayed. */
export interface Delay {
  readonly partition: number
  readonly error: string
  readonly leader: number
  readonly inSync: readonly number[]
  readonly replicas: readonly number[]
}

/** A record to produce. Its key determines the partition, unless one is passed to `send`. */
export interface OutgoingRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers?: readonly RecordHeader[]
  readonly timestampMs?: number | undefined
}

interface SenderOptions extends DeliveryOptions {
  readonly topic: string
  readonly acks: -1 | 0 | 1
  /** Set if the batches are transactional. */
  readonly transactional?: { readonly id: string; readonly produceVersionMax: number }
  /** Metadata that the caller has fetched already, which replaces `open`. */
  readonly metadata?: TopicMetadata
  /**
   * Sends concurrent batches for one leader in one request, because a broker handles a connection's
   * requests in order. The batches must be for different partitions.
   */
  readonly combinesPartitions?: boolean
  /** Receives the throttle time of each response, for callers that outlive their connections. */
  readonly onThrottle?: (brokerId: number, throttleTimeMs: number) => void
}

type ProduceResponse = IncomingResponseOf<typeof apis.produce>
type PartitionResponse = ProduceResponse['responses'][number]['partitionResponses'][number]
type Attempt = Pick<PartitionResponse, 'errorCode' | 'errorMessage' | 'baseOffset'> &
  Partial<Pick<PartitionResponse, 'recordErrors'>>

export interface BatchResult {
  readonly baseOffset: number
  readonly error: string | null
  /** The code of the last attempt; NETWORK_EXCEPTION if that got no response. */
  readonly errorCode: number
  /** The records for which the broker has rejected the batch, if it names any. */
  readonly recordErrors?: Attempt['recordErrors']
}

interface PartitionBatch {
  readonly index: number
  readonly records: Uint8Array
}

/** A request that waits for its connection. The response is by partition, and null with acks=0. */
interface UnsentRequest {
  readonly batches: PartitionBatch[]
  readonly response: Promise<ReadonlyMap<number, Attempt> | null>
}

const deliveryTimeoutMs = 120_000
const noHeaders: readonly never[] = []
const requestTimeoutMs = 30_000
const retryBackoffMs = 20
const firstDelayReportMs = 2_000
const delayReportIntervalMs = 10_000

/** Sends batches to the partition leaders of one topic, and retries them across leader changes. */
export class BatchSender {
  readonly #client: ClusterClient
  readonly #options: SenderOptions
  /** By leader. */
  readonly #unsent = new Map<number, UnsentRequest>()
  #topic: TopicMetadata | null
  #refresh: Promise<void> | null = null

  constructor(client: ClusterClient, options: SenderOptions) {
    this.#client = client
    this.#options = options
    this.#topic = options.metadata ?? null
  }

  /** Fetches the topic's metadata once. This may auto-create the topic. */
  async open(): Promise<void> {
    this.#topic ??= await this.#client.topic(this.#options.topic, true)
  }

  get partitionCount(): number {
    return this.#topic?.partitions.length ?? 1
  }

  /** Sends the records as one batch. A batch that fails may still have been written. */
  send(
    partition: number,
    records: readonly OutgoingRecord[],
    producerState: Pick<BatchHeader, 'producerId' | 'producerEpoch' | 'baseSequence'>,
  ): Promise<BatchResult> {
    const nowMs = Date.now()
    const batch = encodeBatch({
      records: records.map(({ key, value, headers, timestampMs }) => ({
        key,
        value,
        headers: headers ?? noHeaders,
        timestampMs: timestampMs ?? nowMs,
      })),
      compression: this.#options.compression ?? 'none',
      isTransactional: this.#options.transactional !== undefined,
      ...producerState,
    })
    return this.#deliver(partition, batch)
  }

  get #requestTimeoutMs(): number {
    return this.#options.requestTimeoutMs ?? requestTimeoutMs
  }

  async #deliver(partition: number, batch: Uint8Array): Promise<BatchResult> {
    const deadlineMs = performance.now() + (this.#options.deliveryTimeoutMs ?? deliveryTimeoutMs)
    let error = 'no leader was found'
    let errorCode: number
    let lastFailedLeaderId = -1
    let reportMs = performance.now() + firstDelayReportMs
    for (;;) {
      try {
        const attempt = await this.#attempt(partition, batch)
        const { baseOffset, recordErrors } = attempt
        errorCode = attempt.errorCode
        if (errorCode === errorCodes.NONE) return { baseOffset, error: null, errorCode }
        error = formatKafkaError(errorCode, attempt.errorMessage, {
          topic: this.#options.topic,
          transactionalId: this.#options.transactional?.id,
        })
        if (!errorInfo(errorCode).retriable)
          return { baseOffset: -1, error, errorCode, recordErrors }
      } catch (caught) {
        errorCode = errorCodes.NETWORK_EXCEPTION
        if (isSecurityError(caught)) return { baseOffset: -1, error: caught.message, errorCode }
        if (!(caught instanceof ConnectionError)) throw caught
        error = caught.message
      }
      if (performance.now() > deadlineMs || this.#client.isClosed) break
      if (performance.now() > reportMs) {
        reportMs = performance.now() + delayReportIntervalMs
        this.#notifyDelay(partition, error)
      }
      await sleep(retryBackoffMs)
      // After two failures with the same leader, mark it as suspect (`doubt`), so that metadata
      // requests try other brokers first.
      const leaderId = this.#leaderOf(partition)
      if (leaderId === lastFailedLeaderId) this.#client.doubt(leaderId)
      lastFailedLeaderId = leaderId
      await this.#refreshMetadata()
    }
    return { baseOffset: -1, error, errorCode }
  }

  #notifyDelay(partition: number, error: string): void {
    const metadata = this.#topic?.partitions.find(each => each.partitionIndex === partition)
    this.#options.onDelay?.({
      partition,
      error,
      leader: metadata?.leaderId ?? -1,
      inSync: metadata?.isrNodes ?? [],
      replicas: metadata?.replicaNodes ?? [],
    })
  }

  /** Partitions that fail together share one request. */
  #refreshMetadata(): Promise<void> {
    return (this.#refresh ??= this.#fetchMetadata().finally(() => (this.#refresh = null)))
  }

  async #fetchMetadata(): Promise<void> {
    try {
      const response = await this.#client.metadata([this.#options.topic])
      if (response.topics[0]?.errorCode === errorCodes.NONE) this.#topic = response.topics[0]
    } catch {
      // The next attempt refreshes again, until the delivery timeout.
    }
  }

  /** Returns −1 if no leader is known. */
  #leaderOf(partition: number): number {
    const metadata = this.#topic?.partitions.find(each => each.partitionIndex === partition)
    return metadata?.leaderId ?? -1
  }

  async #attempt(partition: number, records: Uint8Array): Promise<Attempt> {
    const topic = this.#topic
    const leaderId = this.#leaderOf(partition)
    if (topic === null || leaderId < 0)
      return { errorCode: errorCodes.LEADER_NOT_AVAILABLE, errorMessage: null, baseOffset: -1 }
    let request = this.#unsent.get(leaderId)
    if (request === undefined) {
      const batches: PartitionBatch[] = []
      request = { batches, response: this.#produce(leaderId, topic, batches) }
      if (this.#options.combinesPartitions === true) this.#unsent.set(leaderId, request)
    }
    request.batches.push({ index: partition, records })
    const response = await request.response
    if (response === null) return { errorCode: errorCodes.NONE, errorMessage: null, baseOffset: -1 }
    const outcome = response.get(partition)
    if (outcome === undefined)
      throw new ConnectionError('the Produce response does not contain the requested partition')
    return outcome
  }

  /** Callers add to `partitionData` until the connection is available. */
  async #produce(
    leaderId: number,
    { topicId }: TopicMetadata,
    partitionData: readonly PartitionBatch[],
  ): UnsentRequest['response'] {
    const connection = await this.#client
      .broker(leaderId)
      .finally(() => this.#unsent.delete(leaderId))
    const { transactional } = this.#options
    const body = {
      transactionalId: transactional?.id ?? null,
      acks: this.#options.acks,
      timeoutMs: this.#requestTimeoutMs,
      topicData: [{ name: this.#options.topic, topicId, partitionData }],
    }
    if (this.#options.acks === 0) {
      await connection.sendWithoutResponse(apis.produce, body)
      return null
    }
    const response = await connection.requestUpTo(
      apis.produce,
      transactional?.produceVersionMax ?? Infinity,
      body,
      Math.ceil((this.#requestTimeoutMs * 4) / 3),
    )
    this.#options.onThrottle?.(leaderId, response.throttleTimeMs)
    return new Map(response.responses[0]?.partitionResponses.map(each => [each.index, each]))
  }
}
