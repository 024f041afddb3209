import type { LeaderEpoch, Steps } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { storedStringLengthMax } from './config.ts'
import { Shards } from './shard/shards.ts'
import { concurrentListingsMax } from './transaction/config.ts'
import {
  decideAdd,
  decideEnd,
  decideInit,
  decideTimeout,
  hasAllPartitions,
  producerIdErrorResponse,
  listTransactionsError,
  listTransactions,
  noPartitions,
  withPartitions,
  TransactionShard,
  isIdleState,
} from './transactions.lazy.ts'
import type { ListingClient } from './transaction/listing.ts'
import type { TransactionCoordinatorOptions } from './transaction/ports.ts'
import type {
  AddPartitionsRequest,
  AddPartitionsResponse,
  DescribeTransactionResponse,
  EndTransactionRequest,
  ProducerIdResponse,
  InitProducerIdRequest,
  ListTransactionsRequest,
  ListTransactionsResponse,
  TransactionCounts,
} from './transaction/requests.ts'

/**
 * Coordinates the transactional IDs whose `__transaction_state` partition this broker leads. It
 * runs the checks that need no state and routes each request to its shard. The promises never
 * reject; errors are returned in the responses. Requests for one ID take effect in call order.
 */
export class TransactionCoordinator {
  readonly #options: TransactionCoordinatorOptions
  readonly #shards: Shards<TransactionShard>
  #listingCount = 0

  constructor(options: TransactionCoordinatorOptions) {
    this.#options = options
    this.#shards = new Shards({
      partitionCount: options.config.statePartitionCount,
      newShard: shardContext => new TransactionShard(options, shardContext),
    })
  }

  partitionFor(transactionalId: string): number {
    return this.#shards.partitionFor(transactionalId)
  }

  /** The leader epoch becomes the coordinator epoch of the markers. */
  elected(partition: number, leaderEpoch: LeaderEpoch): void {
    this.#shards.elected(partition, leaderEpoch)
  }

  resigned(partition: number): void {
    this.#shards.resigned(partition)
  }

  stop(): void {
    this.#shards.stop()
  }

  /**
   * Gives the producer a new ID or epoch, which fences all earlier producers. An ongoing
   * transaction is aborted first.
   */
  async initProducerId(request: InitProducerIdRequest): Promise<ProducerIdResponse> {
    const { transactionalId, transactionTimeoutMs } = request
    if (
      isValidId(transactionalId) &&
      (transactionTimeoutMs <= 0 || transactionTimeoutMs > this.#options.config.maxTimeoutMs)
    ) {
      return producerIdErrorResponse(errorCodes.INVALID_TRANSACTION_TIMEOUT)
    }
    const shard = this.#shardOf(transactionalId)
    if (typeof shard === 'number') return producerIdErrorResponse(shard)
    if (shard.stored.get(transactionalId) === null && !shard.hasCapacityForNewId())
      return producerIdErrorResponse(errorCodes.COORDINATOR_NOT_AVAILABLE)
    return shard.serve(
      request,
      (current, context) => decideInit(current, request, context),
      producerIdErrorResponse,
    )
  }

  async addPartitions(request: AddPartitionsRequest): Promise<AddPartitionsResponse> {
    const forAll = (errorCode: number): AddPartitionsResponse =>
      request.partitions.map(() => errorCode)
    const shard = this.#shardOf(request.transactionalId)
    if (typeof shard === 'number') return forAll(shard)
    // If the partition leader has seen a higher coordinator epoch, a newer coordinator may have
    // ended the transaction. Approving a late batch would then leave a hanging transaction in the
    // partition.
    const mayBeDeposed = (request.seenCoordinatorEpoch ?? -1) > shard.leaderEpoch
    // A verification does not wait for a write that adds other partitions (KAFKA-14904).
    if (
      request.verifyOnly &&
      !mayBeDeposed &&
      hasAllPartitions(shard.stored.get(request.transactionalId), request)
    )
      return forAll(errorCodes.NONE)
    return shard.serve(
      request,
      (current, context) => decideAdd(current, request, context, mayBeDeposed),
      forAll,
    )
  }

  /** Responds once the outcome is committed. The markers are written afterwards. */
  async endTransaction(request: EndTransactionRequest): Promise<ProducerIdResponse> {
    const shard = this.#shardOf(request.transactionalId)
    if (typeof shard === 'number') return producerIdErrorResponse(shard)
    // The producer may have retried on another connection and begun its next transaction, which
    // this request would wrongly end (KAFKA-17754).
    if (shard.isOvertaken(request))
      return producerIdErrorResponse(errorCodes.COORDINATOR_NOT_AVAILABLE)
    return shard.serve(
      request,
      (current, context) => decideEnd(current, request, context),
      producerIdErrorResponse,
    )
  }

  /** Aborts an ongoing transaction as its timeout would. Resolves with false if there is none. */
  async timeOut(transactionalId: string): Promise<boolean> {
    const shard = this.#shardOf(transactionalId)
    if (typeof shard === 'number') return false
    const result = await shard.serve<false | void>(
      { transactionalId },
      (current, context) =>
        current?.state === 'Ongoing'
          ? decideTimeout(current, context)
          : { kind: 'respond', response: false },
      () => false,
    )
    return result !== false
  }

  describe(transactionalId: string): DescribeTransactionResponse {
    const shard = this.#shardOf(transactionalId)
    if (typeof shard === 'number') return describeTransactionError(transactionalId, shard)
    const transaction = shard.stored.get(transactionalId)
    if (transaction === null)
      return describeTransactionError(transactionalId, errorCodes.TRANSACTIONAL_ID_NOT_FOUND)
    const pendingPartitions = shard.keyStateOf(transactionalId)?.completion?.pendingPartitions
    const topics =
      pendingPartitions === undefined
        ? transaction.partitions
        : withPartitions(noPartitions, pendingPartitions)
    return {
      errorCode: errorCodes.NONE,
      transactionalId,
      transactionState: transaction.state,
      transactionTimeoutMs: transaction.timeoutMs,
      transactionStartTimeMs: transaction.startedMs,
      producerId: transaction.producerId,
      producerEpoch: transaction.producerEpoch,
      topics: Array.from(topics, ([topic, partitions]) => ({ topic, partitions: [...partitions] })),
    }
  }

  /** Describes the transactions that are ongoing or wait for their markers. */
  describeOpen(): DescribeTransactionResponse[] {
    return [...this.#shards.values()]
      .flatMap(shard => [...shard.keyStates()])
      .filter(({ stored }) => stored !== null && !isIdleState(stored))
      .map(stateMachine => this.describe(stateMachine.transactionalId))
  }

  async list(
    request: ListTransactionsRequest,
    client?: ListingClient,
  ): Promise<ListTransactionsResponse> {
    const shards = [...this.#shards.values()]
    // Tools treat a transaction as hanging if its ID is not listed, so never return a partial list.
    const missing = shards.find(shard => shard.availabilityErrorCode !== errorCodes.NONE)
    if (missing?.availabilityErrorCode === errorCodes.NOT_COORDINATOR)
      return listTransactionsError(errorCodes.COORDINATOR_NOT_AVAILABLE)
    if (missing !== undefined || this.#listingCount >= concurrentListingsMax)
      return listTransactionsError(errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
    this.#listingCount++
    const ids = shards.map(shard => shard.stored.byId)
    try {
      return await listTransactions(ids, request, this.#options, client)
    } finally {
      this.#listingCount--
    }
  }

  *countsInSteps(): Steps<TransactionCounts> {
    const nowMs = this.#options.clock.monotonicMs()
    const counts = { ids: 0, ongoing: 0, completing: 0, oldestCompletingMs: 0 }
    for (const shard of Array.from(this.#shards.values())) {
      yield
      counts.ids += shard.stored.byId.size
      for (const { stored, completion } of shard.keyStates()) {
        if (stored?.state === 'Ongoing') counts.ongoing++
        if (completion === null) continue
        counts.completing++
        counts.oldestCompletingMs = Math.max(counts.oldestCompletingMs, nowMs - completion.sinceMs)
      }
    }
    return counts
  }

  /** Returns an error code if the ID is invalid or not currently served by this broker. */
  #shardOf(transactionalId: string): TransactionShard | number {
    if (!isValidId(transactionalId)) return errorCodes.INVALID_REQUEST
    const shard = this.#shards.forKey(transactionalId)
    if (shard === undefined) return errorCodes.NOT_COORDINATOR
    return shard.availabilityErrorCode === errorCodes.NONE ? shard : shard.availabilityErrorCode
  }
}

const isValidId = ({ length }: string): boolean => length > 0 && length <= storedStringLengthMax

export const describeTransactionError = (
  transactionalId: string,
  errorCode: number,
): DescribeTransactionResponse => ({
  errorCode,
  transactionalId,
  transactionState: '',
  transactionTimeoutMs: 0,
  transactionStartTimeMs: 0,
  producerId: 0,
  producerEpoch: 0,
  topics: [],
})
