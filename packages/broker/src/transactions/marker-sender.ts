import { backoffMs, EndOfIterationTask, Timer, TimerQueue } from '@trimaran/common'
import type { BrokerId, Clock, LogEvent } from '@trimaran/common'
import type { MarkerSender, TransactionPartition, MarkerWrite } from '@trimaran/coordinator'
import type { Image } from '@trimaran/metadata'
import { errorCodes, type MarkerResult, type TransactionMarker } from '@trimaran/protocol'

/**
 * Retries are aligned to multiples of this, so that many transactions share a call. It is also the
 * initial backoff.
 */
const retryStepMs = 10
const retryBackoffMaxMs = 500
/** Sending this many markers and registering them at a leader takes about a millisecond. */
const attemptsPerStep = 500

/**
 * The error codes that complete a delivery. Any other is retried, because nothing else would end
 * the transaction.
 */
const finalCodes: ReadonlySet<number> = new Set([
  errorCodes.NONE,
  errorCodes.INVALID_PRODUCER_EPOCH,
  errorCodes.TRANSACTION_COORDINATOR_FENCED,
])

export interface MarkerSenderOptions {
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly image: () => Image
  /** Resolves with a result for each write, or with null if the leader did not respond. */
  readonly write: (
    leader: BrokerId,
    writes: readonly MarkerWrite[],
  ) => Promise<readonly MarkerResult[] | null>
}

/** The delivery of one marker to one partition. */
interface Delivery extends TransactionPartition {
  readonly id: number
  readonly marker: TransactionMarker
  readonly onComplete: (result: MarkerResult) => void
  readonly retry: Timer
  /**
   * The latest attempt. Only its response counts, so that no attempt is in flight once the delivery
   * ends.
   */
  attempt: MarkerWrite | null
  failures: number
}

/**
 * Sends markers to partition leaders, and retries until each partition has written or rejected its
 * marker, or is deleted.
 *
 * A transaction's markers are sent immediately, in one independent call per leader. A partition
 * that cannot commit therefore delays only the transactions that wrote to it. The markers of a very
 * wide transaction are sent over several event loop iterations.
 */
export class RetryingMarkerSender implements MarkerSender {
  readonly #options: MarkerSenderOptions
  readonly #deliveries = new Set<Delivery>()
  /** Deliveries to attempt at the end of an event loop iteration, oldest first. */
  readonly #ready = new Set<Delivery>()
  readonly #timers: TimerQueue
  readonly #endOfIteration: EndOfIterationTask
  #lastId = 0

  constructor(options: MarkerSenderOptions) {
    this.#options = options
    this.#timers = new TimerQueue(options.clock)
    this.#endOfIteration = new EndOfIterationTask(options.clock, () => this.#attemptReady())
  }

  get size(): number {
    return this.#deliveries.size
  }

  send(
    marker: TransactionMarker,
    partitions: readonly TransactionPartition[],
    onComplete: (partition: TransactionPartition, result: MarkerResult) => void,
  ): () => void {
    const deliveries = partitions.map(target => {
      const delivery: Delivery = {
        id: ++this.#lastId,
        topic: target.topic,
        partition: target.partition,
        marker,
        onComplete: result => onComplete(target, result),
        retry: new Timer(() => this.#makeReady(delivery)),
        attempt: null,
        failures: 0,
      }
      this.#deliveries.add(delivery)
      return delivery
    })
    this.#attempt(deliveries.slice(0, attemptsPerStep))
    for (const delivery of deliveries.slice(attemptsPerStep)) this.#makeReady(delivery)
    return () => {
      for (const delivery of deliveries) this.#forget(delivery)
    }
  }

  /**
   * After a leader change the marker is resent immediately, even if the previous leader has not
   * responded.
   */
  onMetadata(image: Image): void {
    for (const delivery of this.#deliveries) {
      const { attempt } = delivery
      const topic = image.topicsByName.get(delivery.topic)
      const leaderEpoch = topic?.partitions[delivery.partition]?.leaderEpoch
      if (topic?.id === attempt?.topicId && leaderEpoch === attempt?.leaderEpoch) continue
      delivery.failures = 0
      this.#makeReady(delivery)
    }
  }

  stop(): void {
    for (const delivery of this.#deliveries) this.#forget(delivery)
    this.#timers.stop()
    this.#endOfIteration.stop()
  }

  #makeReady(delivery: Delivery): void {
    this.#ready.add(delivery)
    this.#endOfIteration.request()
  }

  #attemptReady(): void {
    const oldest: Delivery[] = []
    for (const delivery of this.#ready) if (oldest.push(delivery) === attemptsPerStep) break
    this.#attempt(oldest)
    if (this.#ready.size > 0) this.#endOfIteration.request()
  }

  #attempt(deliveries: readonly Delivery[]): void {
    const image = this.#options.image()
    const byLeader = new Map<BrokerId, [Delivery, MarkerWrite][]>()
    for (const delivery of deliveries) {
      this.#unschedule(delivery)
      const { id, marker, partition } = delivery
      const topic = image.topicsByName.get(delivery.topic)
      const state = topic?.partitions[partition]
      if (topic === undefined || state === undefined) {
        this.#log('marker not needed: the partition is deleted', delivery)
        void Promise.resolve().then(() => this.#complete(delivery, { errorCode: errorCodes.NONE }))
        continue
      }
      const { leader, leaderEpoch } = state
      delivery.attempt = { id, marker, topicId: topic.id, partition, leaderEpoch }
      if (leader < 0) {
        // The partition still has the transaction's records, so it must not be treated as deleted
        // (KAFKA-20734).
        this.#log('marker is waiting for a leader', delivery)
        continue
      }
      const attempts = byLeader.get(leader) ?? []
      attempts.push([delivery, delivery.attempt])
      byLeader.set(leader, attempts)
    }
    for (const [leader, attempts] of byLeader) void this.#call(leader, attempts)
  }

  async #call(leader: BrokerId, attempts: readonly [Delivery, MarkerWrite][]): Promise<void> {
    const writes = attempts.map(([, write]) => write)
    const results = await this.#options.write(leader, writes)
    for (const [index, [delivery, write]] of attempts.entries()) {
      if (delivery.attempt !== write) continue
      const result = results?.[index] ?? { errorCode: errorCodes.NETWORK_EXCEPTION }
      if (finalCodes.has(result.errorCode)) this.#complete(delivery, result)
      else this.#retryLater(delivery, result.errorCode)
    }
  }

  #retryLater(delivery: Delivery, errorCode: number): void {
    this.#log('marker will be sent again', delivery, { errorCode })
    // The leader has the marker and has already waited for its followers, so no further backoff is
    // needed.
    if (errorCode === errorCodes.REQUEST_TIMED_OUT) delivery.failures = 0
    const delayMs = backoffMs(retryStepMs, delivery.failures++, retryBackoffMaxMs)
    this.#timers.arm(
      delivery.retry,
      delayMs - (Math.floor(this.#options.clock.monotonicMs()) % retryStepMs),
    )
  }

  #complete(delivery: Delivery, result: MarkerResult): void {
    if (this.#forget(delivery)) delivery.onComplete(result)
  }

  /** Returns false if the delivery had already ended. */
  #forget(delivery: Delivery): boolean {
    this.#unschedule(delivery)
    return this.#deliveries.delete(delivery)
  }

  #unschedule(delivery: Delivery): void {
    delivery.attempt = null
    this.#ready.delete(delivery)
    this.#timers.cancel(delivery.retry)
  }

  #log(message: string, { topic, partition, marker }: Delivery, fields = {}): void {
    this.#options.logEvent('debug', message, { topic, partition, ...marker, ...fields })
  }
}
