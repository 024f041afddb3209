import { must, type NodeId } from '@trimaran/common'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import type { Identity } from '../../../checkers/transactions/records.ts'
import { type Intent, isFence } from '../../../checkers/transactions/producer-responses.ts'
import type { TransactionChecker } from '../../../checkers/transactions/transaction-checker.ts'
import { violated } from '../../../checkers/violation.ts'
import { churnTopic } from '../admin.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { Values } from '../values.ts'
import {
  responseOrNull,
  Coordinator,
  isBusy,
  type Request,
  type ErrorResponse,
} from './coordinators.ts'
import { type Batch, type Offsets, Requests, type Target } from './requests.ts'

/** State shared by all transactional clients in a run. */
export interface TransactionContext {
  readonly checker: TransactionChecker
  readonly values: Values
  /** The client that replays old requests, or null in a seed without replays. */
  readonly replayer: KafkaClient | null
  /** The versions of the transaction protocol that clients may speak. */
  readonly versions: readonly (1 | 2)[]
  readonly timeoutMs: number
}

export type Write = Omit<Batch, 'sequence'>

const sendRoundsMax = 6
const replayOneIn = 3
const repeatOneIn = 6

/**
 * Errors that require an abort. Other non-retriable errors, except fencing, are fatal to a real
 * client.
 */
const abortable: ReadonlySet<number> = new Set([
  errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER,
  errorCodes.ILLEGAL_GENERATION,
  errorCodes.UNKNOWN_MEMBER_ID,
])

/**
 * One instance of a transactional producer, from its first InitProducerId until it is fenced.
 *
 * Protocol version 1 cannot distinguish a delayed request from one in the next transaction
 * (KAFKA-17754). A careful version 1 producer therefore bumps its epoch after any failure, and only
 * requests from its earlier epochs are replayed. A careless one can have any request replayed, and
 * only the log invariants are checked for it.
 */
export class TransactionalProducer {
  isFenced = false
  readonly #client: KafkaClient
  readonly #scene: TransactionContext
  readonly #instance: string
  readonly #version: 1 | 2
  readonly #isCareful: boolean
  readonly #coordinator: Coordinator
  readonly #requests: Requests
  readonly #sequences = new Map<string, number>()
  #identity: Identity | null = null
  /** The identity that the last EndTxn returned for the next transaction. */
  #nextIdentity: Identity | null = null
  #intent: Intent | null = null
  #needsEpoch = true
  /** True once the coordinator has confirmed a partition of this transaction. */
  #hasAdded = false
  /** True once a batch or offset of this transaction is acknowledged. */
  #hasWritten = false

  constructor(
    client: KafkaClient,
    scene: TransactionContext,
    transactionalId: string,
    { isCareless = false } = {},
  ) {
    this.#client = client
    this.#scene = scene
    this.#instance = `${client.name} of ${client.nowUs} µs`
    this.#version = client.random.pick(scene.versions)
    this.#isCareful = this.#version === 2 || !isCareless
    this.#coordinator = new Coordinator(client, 'transaction', transactionalId)
    this.#requests = new Requests(transactionalId, this.#version, client.random)
  }

  /** Returns false if the producer is fenced. */
  async begin(): Promise<boolean> {
    if (this.#nextIdentity !== null) this.#take(this.#nextIdentity)
    if (this.#needsEpoch || this.#client.random.chance(1, 8)) await this.#init()
    if (this.isFenced || this.#identity === null) return false
    this.#intent = { identity: this.#identity, version: this.#version, isCommit: false }
    this.#hasAdded = false
    this.#hasWritten = false
    return true
  }

  /**
   * Sends all batches concurrently, at most five per partition. Returns false if the transaction
   * must abort.
   */
  async send(writes: readonly Write[]): Promise<boolean> {
    if (writes.length === 0) return true
    const added = this.#addPartitions(writes)
    // A careless producer may write immediately, so that verification races with the previous
    // markers.
    const isHasty = !this.#isCareful && this.#client.random.chance(3, 4)
    const isSent = (isHasty || (await added)) && (await this.#deliver(writes, sendRoundsMax))
    return (await added) && isSent
  }

  /** Aborts while batches are in flight, so that they race with the markers. */
  async abortDuring(writes: readonly Write[]): Promise<void> {
    const isAdded = writes.length > 0 && (await this.#addPartitions(writes))
    const delivered = this.#client
      .sleep(this.#client.random.pick([0, 1, 5, 20]))
      .then(() => isAdded && this.#deliver(writes, 1))
    await Promise.all([delivered, this.end(false)])
    this.#needsEpoch ||= this.#version === 1
  }

  #addPartitions(writes: readonly Write[]): Promise<boolean> {
    const targets = [...new Map(writes.map(write => [toPartitionName(write), write])).values()]
    return this.#add(
      'AddPartitionsToTxn',
      this.#requests.addPartitions(this.#open.identity, targets),
    )
  }

  async #deliver(writes: readonly Write[], roundsMax: number): Promise<boolean> {
    const client = this.#client
    const intent = this.#open
    const left = new Set<Batch>()
    for (const write of writes) {
      const sequence = this.#sequences.get(toPartitionName(write)) ?? 0
      this.#sequences.set(toPartitionName(write), sequence + write.values.length)
      if (this.#isCareful) this.#scene.checker.producers.sending(intent, write.values)
      left.add({ ...write, sequence })
    }
    for (let round = 0; round < roundsMax && !this.isFenced; round++) {
      const byLeader = Map.groupBy(
        left,
        one => client.topics.get(one.topic)?.partitions[one.partition]?.leader ?? -1,
      )
      await Promise.all(
        [...byLeader].flatMap(([leader, all]) =>
          inRequests(all).map(batches => this.#produce(leader, batches, left)),
        ),
      )
      if (left.size === 0) return true
      await client.sleep(client.random.between(20, 200))
      await client.refresh([...new Set(writes.map(({ topic }) => topic))])
    }
    return false
  }

  /** Returns false if the transaction has to be aborted. */
  async sendOffsets(group: Coordinator, offsets: Offsets): Promise<boolean> {
    const { identity } = this.#open
    if (!(await this.#add('AddOffsetsToTxn', this.#requests.addOffsets(identity, group.key))))
      return false
    const request = this.#requests.commitOffsets(identity, group.key, offsets)
    const { errorCode } = await group.request(this.#watched('TxnOffsetCommit', request))
    if (errorCode === errorCodes.ILLEGAL_GENERATION)
      this.#client.shared.marks.hit('offsets: old generation rejected')
    this.#hasWritten ||= errorCode === errorCodes.NONE
    return errorCode === errorCodes.NONE
  }

  /** Returns true if EndTxn succeeded. A fenced producer also sends it, as a zombie would. */
  async end(isCommit: boolean): Promise<boolean> {
    if (this.#version === 1 && !this.#hasAdded) return true
    const intent = this.#open
    intent.isCommit = isCommit
    const response = await this.#sendPerhapsTwice(
      'EndTxn',
      this.#requests.end(intent.identity, isCommit),
      one => {
        if (this.#isCareful)
          this.#scene.checker.producers.ended(this.#coordinator.key, intent, one.errorCode)
      },
    )
    if (response.errorCode !== errorCodes.NONE) return false
    if (isCommit && this.#hasWritten) this.#client.completed('transaction')
    if (this.#version === 2) this.#nextIdentity = response
    return true
  }

  get #open(): Intent {
    return must(this.#intent, 'a transaction has begun')
  }

  async #init(): Promise<void> {
    const { producers } = this.#scene.checker
    const { key } = this.#coordinator
    const former = this.#identity
    const request = this.#requests.init(former, this.#scene.timeoutMs)
    const counted: typeof request = async (client, nodeId) => {
      producers.trackNewInstance(key, 1)
      const response = await request(client, nodeId)
      if (response.errorCode === errorCodes.NONE || isBusy(response))
        producers.trackNewInstance(key, -1)
      return response
    }
    const response = await this.#sendPerhapsTwice(
      'InitProducerId',
      former === null ? counted : request,
      one => {
        if (one.errorCode === errorCodes.NONE) producers.given(one, this.#instance)
        else if (former !== null) producers.initRejected(key, former, this.#instance)
      },
    )
    if (response.errorCode === errorCodes.NONE) this.#take(response)
    else this.isFenced = true
  }

  #take({ producerId, producerEpoch }: Identity): void {
    this.#identity = { producerId, producerEpoch }
    this.#scene.checker.producers.given(this.#identity, this.#instance)
    this.#nextIdentity = null
    this.#sequences.clear()
    this.#needsEpoch = false
  }

  /** In version 2 the partition leader adds the partition, so no request is needed. */
  async #add(api: string, request: Request): Promise<boolean> {
    if (this.#version === 2) return true
    const { errorCode } = await this.#coordinator.request(this.#watched(api, request))
    this.#hasAdded ||= errorCode === errorCodes.NONE
    return errorCode === errorCodes.NONE
  }

  /** Removes acknowledged batches from `left`. */
  async #produce(leader: NodeId, batches: readonly Batch[], left: Set<Batch>): Promise<void> {
    const client = this.#client
    const request = this.#requests.produce(
      this.#open.identity,
      batches,
      this.#scene.values,
      client.wallMs,
    )
    const response = await responseOrNull(this.#watched('Produce', request)(client, leader))
    for (const [at, batch] of batches.entries()) {
      const result = response?.results[at]
      if (result?.errorCode !== errorCodes.NONE) continue
      left.delete(batch)
      this.#hasWritten = true
      // A request by topic name may have reached a recreated topic with a different ID.
      if (batch.topic !== churnTopic)
        client.shared.oracle.acked({ ...batch, baseOffset: result.baseOffset, acks: -1 })
    }
  }

  /** Sometimes retries a successful request, as if its response had been lost. */
  async #sendPerhapsTwice<T extends ErrorResponse>(
    api: string,
    request: Request<T>,
    check: (result: T) => void,
  ): Promise<T> {
    const { random, shared } = this.#client
    const first = await this.#coordinator.request(this.#watched(api, request))
    check(first)
    if (
      first.errorCode !== errorCodes.NONE ||
      this.#identity === null ||
      !random.chance(1, repeatOneIn)
    )
      return first
    await this.#client.sleep(random.pick([0, 30, 600]))
    const second = await this.#coordinator.request(this.#watched(api, request))
    check(second)
    if (second.errorCode === errorCodes.NONE) shared.marks.hit(`txn: ${api} repeated`)
    return second
  }

  /** Wraps a request so that each attempt may be replayed later and each response is checked. */
  #watched<T extends ErrorResponse>(api: string, request: Request<T>): Request<T> {
    return async (client, nodeId) => {
      if (client.random.chance(1, api === 'Produce' ? 2 * replayOneIn : replayOneIn))
        void this.#replay(api, request, nodeId)
      let isClean = false
      try {
        const response = await request(client, nodeId)
        isClean = response.errorCode === errorCodes.NONE || isBusy(response)
        if (response.errorCode !== errorCodes.NONE) this.#rejected(api, response.errorCode)
        return response
      } finally {
        if (!isClean && (this.#isCareful || client.random.chance(1, 4))) this.#needsEpoch = true
      }
    }
  }

  #rejected(api: string, errorCode: number): void {
    this.#client.shared.marks.countResponse('txn', errorCode)
    const { name, retriable } = errorInfo(errorCode)
    if (isFence(errorCode) && this.#identity !== null) {
      this.#scene.checker.producers.fenced(this.#identity, api, errorCode)
      this.isFenced = true
      return
    }
    // In version 2 the epoch fences a late batch, and nothing is verified (KAFKA-19690).
    const isUnverified =
      this.#version === 1 &&
      (errorCode === errorCodes.INVALID_TXN_STATE || errorCode === errorCodes.TRANSACTION_ABORTABLE)
    if (!retriable && !isUnverified && !abortable.has(errorCode)) {
      violated('T13', `${api} for ${this.#coordinator.key} failed with ${name}`)
    }
  }

  async #replay(api: string, request: Request, nodeId: NodeId): Promise<void> {
    const { replayer } = this.#scene
    const identity = this.#identity
    if (replayer === null || identity === null) return
    const { random, shared } = replayer
    await replayer.sleep(random.between(0, random.pick([10, 100, 300, 300, 5_000])))
    if (
      shared.isDraining ||
      (this.#version === 1 && this.#isCareful && this.#identity === identity)
    )
      return
    const response = await responseOrNull(request(replayer, nodeId))
    if (response === null) return
    replayer.completed('replay')
    shared.marks.countResponse('txn', response.errorCode)
    if (api === 'EndTxn' && isFence(response.errorCode)) shared.marks.hit('txn: EndTxn too late')
  }
}

const toPartitionName = ({ topic, partition }: Target): string => `${topic}-${partition}`

/** Splits batches into requests, in order, because a request holds one batch per partition. */
function inRequests(batches: readonly Batch[]): Batch[][] {
  const requests: Batch[][] = []
  for (const line of Map.groupBy(batches, toPartitionName).values()) {
    for (const [at, batch] of line.entries()) (requests[at] ??= []).push(batch)
  }
  return requests
}

/** Returns a random partition of the topic, or null if its metadata is unavailable. */
export async function drawTarget(client: KafkaClient, topic: string): Promise<Target | null> {
  if (!client.topics.has(topic)) await client.refresh([topic])
  const partitions = client.topics.get(topic)?.partitions ?? []
  if (partitions.length === 0) return null
  const { topicId, partition } = client.random.pick(partitions)
  return { topic, topicId, partition }
}
