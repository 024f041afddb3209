import { apis, errorCodes, sequenceAfter } from '@trimaran/protocol'
import { BatchSender, type DeliveryOptions, type OutgoingRecord } from './batch-sender.ts'
import type { ClusterClient } from '../cluster-client.ts'
import { ClientError } from '../errors.ts'
import {
  TransactionCoordinatorClient,
  noProducerId,
  type ProducerIdAndEpoch,
} from './coordinator-link.ts'
import { softwareOf } from '../network/handshake.ts'
import { formatKafkaError } from '../outcome.ts'
import { partitionName } from '../groups/group-member.ts'

/** The transactional id, timeout and protocol version of a `TransactionalProducer`. */
export interface TransactionalOptions extends DeliveryOptions {
  readonly transactionalId: string
  /** The coordinator aborts a transaction that stays open longer. The default is one minute. */
  readonly transactionTimeoutMs?: number
  /**
   * If 1, the producer uses the pre-KIP-890 protocol even if the cluster has `transaction.version`
   * 2.
   */
  readonly versionMax?: 1 | 2
}

const transactionTimeoutMs = 60_000
/**
 * The highest request versions of each transaction protocol. Brokers infer the protocol from them.
 */
const requestVersionsMax = {
  1: { produce: 11, endTxn: 4 },
  2: { produce: Infinity, endTxn: Infinity },
}
/** Later versions of AddPartitionsToTxn are for brokers. */
const addPartitionsVersionMax = 3

/**
 * A transactional producer: the first `send` starts a transaction, and `commit` or `abort` ends it.
 * After a failure it cannot commit again. Open a new producer with the same id, which aborts the
 * unfinished transaction.
 */
export class TransactionalProducer {
  /** The version of the transaction protocol in use. */
  readonly version: 1 | 2
  readonly #client: ClusterClient
  readonly #options: TransactionalOptions
  readonly #coordinator: TransactionCoordinatorClient
  readonly #senders = new Map<string, BatchSender>()
  readonly #nextSequences = new Map<string, number>()
  /** The latest send per partition in the open transaction. Sends are chained to preserve order. */
  readonly #lastSends = new Map<string, Promise<number>>()
  #producerIdAndEpoch = noProducerId
  /** Resolves when the previous transaction has ended. It stays rejected after a failure. */
  #ready: Promise<unknown> = Promise.resolve()

  private constructor(client: ClusterClient, options: TransactionalOptions, version: 1 | 2) {
    this.version = version
    this.#client = client
    this.#options = options
    this.#coordinator = new TransactionCoordinatorClient(client, options.transactionalId)
  }

  /**
   * Fences the previous producer with this transactional id, and waits for its transaction to end.
   */
  static async open(
    client: ClusterClient,
    options: TransactionalOptions,
  ): Promise<TransactionalProducer> {
    const { finalizedFeatures } = await client.request(apis.apiVersions, softwareOf('trimaran'))
    const feature = finalizedFeatures.find(({ name }) => name === 'transaction.version')
    const version = (feature?.maxVersionLevel ?? 0) >= 2 ? (options.versionMax ?? 2) : 1
    const producer = new TransactionalProducer(client, options, version)
    await producer.#bumpEpoch()
    return producer
  }

  /**
   * Sends the records as one batch, and resolves with the offset of the first. If it fails,
   * `commit` fails as well.
   */
  send(topic: string, partition: number, records: readonly OutgoingRecord[]): Promise<number> {
    const name = partitionName(topic, partition)
    const before =
      this.#lastSends.get(name) ?? this.#ready.then(() => this.#addPartition(topic, partition))
    const sent = before.then(() => this.#write(topic, partition, records))
    // A caller need not wait for each send, since the end of the transaction reports the error.
    sent.catch(() => {})
    this.#lastSends.set(name, sent)
    return sent
  }

  /**
   * Waits for all sends and commits the transaction. If the commit fails although all sends
   * succeeded, its outcome is unknown.
   */
  commit(): Promise<void> {
    return this.#end(true)
  }

  /** Waits for all sends and aborts the transaction. */
  abort(): Promise<void> {
    return this.#end(false)
  }

  async #end(committed: boolean): Promise<void> {
    const sends = [...this.#lastSends.values()]
    this.#lastSends.clear()
    if (sends.length === 0) return void (await this.#ready)
    const ended = Promise.all(sends).then(() => this.#sendEnd(committed))
    // In version 1, transactions share an epoch, so a delayed duplicate of a retried EndTxn could
    // end the next transaction. Bump the epoch to fence it.
    this.#ready = ended.then(attempts =>
      this.version === 1 && attempts > 1 ? this.#bumpEpoch() : null,
    )
    this.#ready.catch(() => {})
    await ended
  }

  /** Resolves with the number of times that the request was sent. */
  async #sendEnd(committed: boolean): Promise<number> {
    const request = {
      transactionalId: this.#options.transactionalId,
      ...this.#producerIdAndEpoch,
      committed,
    }
    let attempts = 0
    const { producerId, producerEpoch } = await this.#coordinator.request(coordinator => {
      attempts++
      return coordinator.requestUpTo(apis.endTxn, requestVersionsMax[this.version].endTxn, request)
    })
    if (this.version === 2) this.#setProducerIdAndEpoch({ producerId, producerEpoch })
    return attempts
  }

  async #bumpEpoch(): Promise<void> {
    const timeoutMs = this.#options.transactionTimeoutMs ?? transactionTimeoutMs
    this.#setProducerIdAndEpoch(
      await this.#coordinator.bumpEpoch(timeoutMs, this.#producerIdAndEpoch),
    )
  }

  #setProducerIdAndEpoch(producerIdAndEpoch: ProducerIdAndEpoch): void {
    this.#producerIdAndEpoch = producerIdAndEpoch
    this.#nextSequences.clear()
  }

  async #addPartition(topic: string, partition: number): Promise<void> {
    await this.#getOrCreateSender(topic).open()
    // In version 2 the leader adds the partition when it gets the first batch.
    if (this.version === 2) return
    const request = {
      v3AndBelowTransactionalId: this.#options.transactionalId,
      v3AndBelowProducerId: this.#producerIdAndEpoch.producerId,
      v3AndBelowProducerEpoch: this.#producerIdAndEpoch.producerEpoch,
      v3AndBelowTopics: [{ name: topic, partitions: [partition] }],
    }
    await this.#coordinator.request(async coordinator => {
      const response = await coordinator.requestUpTo(
        apis.addPartitionsToTxn,
        addPartitionsVersionMax,
        request,
      )
      const result = response.resultsByTopicV3AndBelow[0]?.resultsByPartition[0]
      const errorCode = result?.partitionErrorCode ?? errorCodes.UNKNOWN_SERVER_ERROR
      if (errorCode !== errorCodes.TOPIC_AUTHORIZATION_FAILED) return { errorCode }
      throw new ClientError(formatKafkaError(errorCode, null, { topic }))
    })
  }

  async #write(
    topic: string,
    partition: number,
    records: readonly OutgoingRecord[],
  ): Promise<number> {
    const name = partitionName(topic, partition)
    const baseSequence = this.#nextSequences.get(name) ?? 0
    const producerState = { ...this.#producerIdAndEpoch, baseSequence }
    const { baseOffset, error } = await this.#getOrCreateSender(topic).send(
      partition,
      records,
      producerState,
    )
    if (error !== null) throw new ClientError(`${name}: ${error}`)
    this.#nextSequences.set(name, sequenceAfter(baseSequence, records.length))
    return baseOffset
  }

  #getOrCreateSender(topic: string): BatchSender {
    const existing = this.#senders.get(topic)
    if (existing !== undefined) return existing
    const transactional = {
      id: this.#options.transactionalId,
      produceVersionMax: requestVersionsMax[this.version].produce,
    }
    const sender = new BatchSender(this.#client, {
      ...this.#options,
      topic,
      acks: -1,
      transactional,
    })
    this.#senders.set(topic, sender)
    return sender
  }
}
