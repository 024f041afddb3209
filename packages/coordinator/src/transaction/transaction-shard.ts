import { Timer } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { RecentArrivals } from '../shard/recent-arrivals.ts'
import { Shard } from '../shard/shard.ts'
import type { ShardContext } from '../shard/shards.ts'
import { TransactionStateMachine } from './transaction-state-machine.ts'
import {
  expiringIdsMax,
  transactionalIdsBytesMax,
  pendingRequestsMax,
  writeTimeoutMs,
} from './config.ts'
import type { TransactionCoordinatorOptions } from './ports.ts'
import { transactionCodec, type TransactionRecord } from './records.ts'
import type { TransactionRequest } from './requests.ts'
import type { WaitingRequest } from './request-batch.ts'
import { StoredTransactions } from './stored-transactions.ts'
import { isIdleState, type Transaction } from './transaction.ts'

/**
 * The transactional IDs of one `__transaction_state` partition, while this broker leads that
 * partition.
 */
export class TransactionShard extends Shard<TransactionRecord, TransactionStateMachine> {
  readonly options: TransactionCoordinatorOptions
  readonly stored: StoredTransactions
  readonly #expiryTimer = new Timer(() => this.#expire(this.stored.byId.entries()))
  /** When the latest request of each ID's producer arrived. */
  readonly #arrivals = new RecentArrivals<number>()
  #pendingCount = 0
  #wasFull = false

  constructor(options: TransactionCoordinatorOptions, shardContext: ShardContext) {
    const stored = new StoredTransactions()
    const { loadBufferBytes } = options.config
    super({
      ...options,
      ...shardContext,
      name: 'transaction coordinator',
      codec: transactionCodec,
      stored,
      loadBufferBytes,
      writeTimeoutMs,
    })
    this.options = options
    this.stored = stored
  }

  /**
   * Queues the request for its transactional ID. `errorResponse` builds the response for an error
   * code.
   */
  serve<R>(
    { transactionalId, connection }: Pick<TransactionRequest, 'transactionalId' | 'connection'>,
    decide: WaitingRequest<R>['decide'],
    errorResponse: (errorCode: number) => R,
  ): Promise<R> {
    if (this.#pendingCount >= pendingRequestsMax)
      return Promise.resolve(errorResponse(errorCodes.COORDINATOR_NOT_AVAILABLE))
    this.#pendingCount++
    const arrivedMs = connection?.requestArrivedMs
    if (arrivedMs !== undefined && this.stored.byId.has(transactionalId)) {
      const latestMs = Math.max(arrivedMs, this.#arrivals.get(transactionalId) ?? arrivedMs)
      this.#arrivals.set(transactionalId, latestMs, arrivedMs)
    }
    const { promise, resolve } = Promise.withResolvers<R>()
    const reply = (response: R) => {
      this.#pendingCount--
      resolve(response)
    }
    const reject = (errorCode: number) => reply(errorResponse(errorCode))
    const request: WaitingRequest<R> = { connection, decide, reply, reject }
    const stateMachine = this.keyStateOf(transactionalId)
    if (stateMachine !== undefined) stateMachine.submit(request)
    else this.enqueue(transactionalId, { run: created => created.submit(request), reject })
    return promise
  }

  /** Returns whether a request for the same ID that arrived later may have been served already. */
  isOvertaken({ transactionalId, connection }: TransactionRequest): boolean {
    const arrivedMs = connection?.requestArrivedMs
    if (arrivedMs === undefined) return false
    const latestMs = this.#arrivals.get(transactionalId)
    return latestMs === undefined
      ? this.#arrivals.hasForgottenAfter(arrivedMs)
      : latestMs > arrivedMs
  }

  /**
   * Returns false if this partition's IDs have reached their memory limit. Logs a warning when that
   * first happens.
   */
  hasCapacityForNewId(): boolean {
    const isFull =
      this.stored.bytes >= transactionalIdsBytesMax / this.options.config.statePartitionCount()
    if (isFull && !this.#wasFull) {
      this.logEvent('warn', 'new transactional ids are rejected until old ones expire', {
        partition: this.partition,
        ids: this.stored.byId.size,
        remedy: 'reuse transactional ids, or lower transactional.id.expiration.ms',
      })
    }
    this.#wasFull = isFull
    return !isFull
  }

  /**
   * Emulates a periodic check that runs at every multiple of `intervalMs` on the monotonic clock:
   * arms the timer for the first such time more than `afterMs` from now. Because the times are
   * fixed, reloading the shard does not postpone a check, and no timer fires while nothing is due.
   */
  armAtNextCheckInterval(timer: Timer, intervalMs: number, afterMs: number): void {
    const dueMs = Math.ceil(this.options.clock.monotonicMs() + afterMs)
    this.timers.arm(timer, afterMs + intervalMs - (dueMs % intervalMs))
  }

  protected override createKeyState(transactionalId: string): TransactionStateMachine {
    return new TransactionStateMachine(transactionalId, this)
  }

  protected override isEvictable(stateMachine: TransactionStateMachine): boolean {
    return stateMachine.isEvictable
  }

  protected override onLoaded(): void {
    for (const [transactionalId, found] of this.stored.byId) {
      if (!isIdleState(found))
        this.enqueue(transactionalId, {
          run: stateMachine => stateMachine.resume(found),
          reject: null,
        })
    }
    this.#armExpiry()
  }

  protected override onWriteTimeout(
    stateMachine: TransactionStateMachine,
    errorCode: number,
  ): void {
    stateMachine.rejectWaiting(errorCode)
  }

  protected override onClosed(stateMachine: TransactionStateMachine): void {
    stateMachine.close()
  }

  #armExpiry(): void {
    this.armAtNextCheckInterval(this.#expiryTimer, this.options.config.expirationCheckIntervalMs, 0)
  }

  /** Deletes the next batch of expired IDs. The iterator keeps its position between writes. */
  #expire(remaining: MapIterator<[string, Transaction]>): void {
    const usedSinceMs = this.wallMs() - this.options.config.idExpirationMs
    const tombstones = new Map<string, TransactionRecord>()
    for (const [transactionalId, transaction] of remaining) {
      if (
        transaction.updatedMs >= usedSinceMs ||
        !isIdleState(transaction) ||
        !this.isIdle(transactionalId)
      )
        continue
      tombstones.set(transactionalId, { transactionalId, value: null })
      if (tombstones.size === expiringIdsMax) break
    }
    this.writeEach(tombstones, errorCode => {
      if (errorCode === errorCodes.NONE && tombstones.size > 0) {
        this.logEvent('info', 'transactional ids expired', {
          partition: this.partition,
          ids: tombstones.size,
        })
        this.#expire(remaining)
      } else {
        // If the log rejected the tombstones, the next check retries them.
        this.#armExpiry()
      }
    })
  }
}
