import { setTimeout as sleep } from 'node:timers/promises'
import { apis, encodeBatch, errorCodes, errorInfo } from '@trimaran/protocol'
import type { BatchHeader, Compression, RecordHeader } from '@trimaran/protocol'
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
  /** Receives the throttle time of each response, for callers that outlive their connections. */
  readonly onThrottle?: (brokerId: number, throttleTimeMs: number) => void
}

interface BatchResult {
  readonly baseOffset: number
  readonly error: string | null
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
  #topic: TopicMetadata | null = null

  constructor(client: ClusterClient, options: SenderOptions) {
    this.#client = client
    this.#options = options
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
    let lastFailedLeaderId = -1
    let reportMs = performance.now() + firstDelayReportMs
    for (;;) {
      try {
        const { errorCode, errorMessage, baseOffset } = await this.#attempt(partition, batch)
        if (errorCode === errorCodes.NONE) return { baseOffset, error: null }
        error = formatKafkaError(errorCode, errorMessage, {
          topic: this.#options.topic,
          transactionalId: this.#options.transactional?.id,
        })
        if (!errorInfo(errorCode).retriable) break
      } catch (caught) {
        if (isSecurityError(caught)) return { baseOffset: -1, error: caught.message }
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
    return { baseOffset: -1, error }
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

  async #refreshMetadata(): Promise<void> {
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

  async #attempt(
    partition: number,
    batch: Uint8Array,
  ): Promise<{ errorCode: number; errorMessage: string | null; baseOffset: number }> {
    const topic = this.#topic
    const leaderId = this.#leaderOf(partition)
    if (topic === null || leaderId < 0)
      return { errorCode: errorCodes.LEADER_NOT_AVAILABLE, errorMessage: null, baseOffset: -1 }
    const connection = await this.#client.broker(leaderId)
    const { transactional } = this.#options
    const body = {
      transactionalId: transactional?.id ?? null,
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
      await connection.sendWithoutResponse(apis.produce, body)
      return { errorCode: errorCodes.NONE, errorMessage: null, baseOffset: -1 }
    }
    const response = await connection.requestUpTo(
      apis.produce,
      transactional?.produceVersionMax ?? Infinity,
      body,
      Math.ceil((this.#requestTimeoutMs * 4) / 3),
    )
    this.#options.onThrottle?.(leaderId, response.throttleTimeMs)
    const outcome = response.responses[0]?.partitionResponses[0]
    if (outcome === undefined)
      throw new ConnectionError('the Produce response does not contain the requested partition')
    return outcome
  }
}
