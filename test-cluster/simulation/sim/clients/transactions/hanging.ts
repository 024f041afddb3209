import { apis, errorCodes } from '@trimaran/protocol'
import type { Identity } from '../../../checkers/transactions/records.ts'
import { violated } from '../../../checkers/violation.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { responseOrNull, Coordinator, type Request, type ErrorResponse } from './coordinators.ts'
import { copiesTopic } from './copier.ts'
import { Requests, type Target } from './requests.ts'
import { drawTarget, type TransactionContext } from './transactional-producer.ts'

const transactionalId = 'stray'
const missing = { errorCode: errorCodes.UNKNOWN_SERVER_ERROR }

/**
 * Creates a hanging transaction by writing to a partition without adding it, while verification is
 * disabled. Then finds and aborts it without the coordinator, as `kafka-transactions` does.
 */
export class HangingTransactions {
  readonly #client: KafkaClient
  readonly #scene: TransactionContext
  readonly #coordinator: Coordinator
  readonly #requests: Requests

  constructor(client: KafkaClient, scene: TransactionContext) {
    this.#client = client
    this.#scene = scene
    this.#coordinator = new Coordinator(client, 'transaction', transactionalId)
    this.#requests = new Requests(transactionalId, 1, client.random)
  }

  async run(): Promise<void> {
    const client = this.#client
    const { random, shared } = client
    for (let coordinatorEpoch = 1; !shared.isDraining; coordinatorEpoch++) {
      await client.sleep(random.between(50, 500))
      const target = await drawTarget(client, copiesTopic)
      if (target === null) continue
      const { producerId, offset } = await this.#hang(target)
      await client.sleep(random.between(0, 800))
      const identity = await this.#find(target, producerId, offset)
      await this.#untilDone(target, abort(target, identity, coordinatorEpoch))
      client.completed('admin request')
      shared.marks.hit('admin: hanging transaction aborted')
      // The partition must reject these stale markers. V2 and T9 detect one that reaches the log.
      await client.sleep(random.between(0, 800))
      await this.#sendToLeader(target, abort(target, identity, coordinatorEpoch - 1))
      const former = { producerId, producerEpoch: Math.max(0, identity.producerEpoch - 1) }
      await this.#sendToLeader(target, abort(target, former, coordinatorEpoch))
    }
  }

  async #hang(target: Target): Promise<{ producerId: number; offset: number }> {
    const { checker, values, timeoutMs } = this.#scene
    const { producerId, producerEpoch } = await this.#coordinator.request(
      this.#requests.init(null, timeoutMs),
    )
    checker.strays.add(producerId)
    const batch = { ...target, values: values.take(2), sequence: 0 }
    const request = this.#requests.produce(
      { producerId, producerEpoch },
      [batch],
      values,
      this.#client.wallMs,
    )
    const { results } = await this.#untilDone(target, request)
    return { producerId, offset: results[0]?.baseOffset ?? -1 }
  }

  /**
   * T6: the partition describes the transaction as open, and its coordinator does not know of it.
   */
  async #find(target: Target, producerId: number, offset: number): Promise<Identity> {
    const topics = [{ name: target.topic, partitionIndexes: [target.partition] }]
    const { producerEpoch } = await this.#untilDone(target, async (client, nodeId) => {
      const response = await client.call(nodeId, apis.describeProducers, { topics })
      const open = response.topics[0]?.partitions[0]?.activeProducers.find(
        one => one.producerId === producerId && one.currentTxnStartOffset === offset,
      )
      return open === undefined
        ? { ...missing, producerEpoch: -1 }
        : { ...open, errorCode: errorCodes.NONE }
    })
    const known = await this.#coordinator.request(async (client, nodeId) => {
      const response = await client.call(nodeId, apis.describeTransactions, {
        transactionalIds: [transactionalId],
      })
      return response.transactionStates[0] ?? { ...missing, topics: [] }
    })
    if (known.topics.length > 0)
      violated('T6', `${transactionalId} is described with a partition that it never added`)
    return { producerId, producerEpoch }
  }

  #sendToLeader<T extends ErrorResponse>(
    { topic, partition }: Target,
    request: Request<T>,
  ): Promise<T | null> {
    const leader = this.#client.topics.get(topic)?.partitions[partition]?.leader ?? -1
    return responseOrNull(request(this.#client, leader))
  }

  async #untilDone<T extends ErrorResponse>(target: Target, request: Request<T>): Promise<T> {
    for (;;) {
      const response = await this.#sendToLeader(target, request)
      if (response?.errorCode === errorCodes.NONE) return response
      await this.#client.sleep(this.#client.random.between(50, 200))
      await this.#client.refresh([target.topic])
    }
  }
}

function abort(
  { topic, partition }: Target,
  identity: Identity,
  coordinatorEpoch: number,
): Request {
  const topics = [{ name: topic, partitionIndexes: [partition] }]
  const markers = [{ ...identity, transactionResult: false, topics, coordinatorEpoch }]
  return async (client, nodeId) => {
    const response = await client.call(nodeId, apis.writeTxnMarkers, { markers })
    return response.markers[0]?.topics[0]?.partitions[0] ?? missing
  }
}
