/**
 * Idempotent producers for callers that serve many users in short requests, such as the REST proxy
 * and the console. The pool keeps what a long-lived producer would keep: its producer ID, and the
 * broker's throttle. It has no connections or credentials, so each request is authorized again.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { apis } from '@trimaran/protocol'
import type { ClusterClient, TopicMetadata } from '../cluster-client.ts'
import { ConnectionError } from '../errors.ts'
import {
  type AddressedRecord,
  deliveryTimeoutMs,
  PooledProducer,
  type RecordResult,
} from './pooled-producer.ts'

export { type AddressedRecord, type RecordResult, recordsMax } from './pooled-producer.ts'

/** A request that would wait longer is rejected, so that it does not hold its caller's memory. */
const waitMaxMs = 10_000
/** How often a long throttle is checked with the broker, because its quota may have been raised. */
const throttleCheckIntervalMs = 5_000
/** The state of an idle user is dropped long before brokers expire its producer IDs (one day). */
const idleMaxMs = 15 * 60_000
/** A user takes about 1 kB. Above this number, the least recently used idle one is dropped. */
const usersMax = 10_000

/** Nothing was sent, because the user has to slow down. */
export class ThrottledError extends Error {
  override readonly name = 'ThrottledError'
  readonly retryAfterMs: number

  constructor(reason: string, retryAfterMs: number) {
    super(`Nothing was sent, because ${reason}.`)
    this.retryAfterMs = retryAfterMs
  }
}

/** One of a user's producers, which the caller has to itself. */
export interface Lease {
  /** Distinguishes the user's concurrent leases, and is below the pool's `producersMax`. */
  readonly slot: number
  /**
   * Waits for the user's quota, or rejects with `ThrottledError`. A lease waits only once, so a
   * caller can do this before it changes anything else.
   */
  awaitQuota(client: ClusterClient): Promise<void>
  /**
   * Waits for the user's quota, and sends up to `recordsMax` records with acks=all. The results
   * have the order of the records. Rejects with `ThrottledError` or an error of the client.
   */
  send(
    client: ClusterClient,
    topic: TopicMetadata,
    records: readonly AddressedRecord[],
  ): Promise<RecordResult[]>
}

interface Throttle {
  readonly brokerId: number
  readonly untilMs: number
  checkedMs: number
}

export class ProducerPool {
  /** By principal. The least recently used comes first. */
  readonly #users = new Map<string, UserProducers>()
  readonly #producersMax: number

  /**
   * `producersMax` is the number of requests that one user may have in flight. It bounds the user's
   * producer IDs, and how far concurrent requests can exceed a quota before a response reports it.
   */
  constructor(producersMax: number) {
    this.#producersMax = producersMax
  }

  /** Runs `work` once one of the user's producers is free, or rejects with `ThrottledError`. */
  use<T>(principal: string, work: (lease: Lease) => Promise<T>): Promise<T> {
    const user = this.#users.get(principal) ?? new UserProducers(this.#producersMax)
    this.#users.delete(principal)
    for (const [name, { idleMs }] of this.#users) {
      if (this.#users.size < usersMax && idleMs < idleMaxMs) break
      // The callers limit their concurrent requests, and so the number of busy users.
      if (idleMs > -Infinity) this.#users.delete(name)
    }
    this.#users.set(principal, user)
    return user.use(work)
  }
}

class UserProducers {
  readonly #producersMax: number
  readonly #free: PooledProducer[] = []
  /** The requests that wait for a producer, oldest first. */
  readonly #waiting = new Set<(producer: PooledProducer) => void>()
  #producerCount = 0
  #throttle: Throttle | null = null
  #usedMs = performance.now()

  constructor(producersMax: number) {
    this.#producersMax = producersMax
  }

  /** Negative while the user is throttled, and −Infinity while it has a request in progress. */
  get idleMs(): number {
    if (this.#free.length < this.#producerCount) return -Infinity
    return performance.now() - Math.max(this.#usedMs, this.#throttle?.untilMs ?? 0)
  }

  async use<T>(work: (lease: Lease) => Promise<T>): Promise<T> {
    const deadlineMs = performance.now() + waitMaxMs
    const producer = this.#free.pop() ?? this.#createProducer() ?? (await this.#awaitProducer())
    let quota: Promise<void> | undefined
    const awaitQuota = (client: ClusterClient): Promise<void> =>
      (quota ??= this.#awaitThrottle(client, deadlineMs))
    try {
      return await work({
        slot: producer.slot,
        awaitQuota,
        send: async (client, topic, records) => {
          await awaitQuota(client)
          return producer.send(client, topic, records)
        },
      })
    } finally {
      this.#usedMs = performance.now()
      const [next] = this.#waiting
      if (next === undefined) this.#free.push(producer)
      else next(producer)
    }
  }

  #createProducer(): PooledProducer | null {
    if (this.#producerCount >= this.#producersMax) return null
    return new PooledProducer(this.#producerCount++, (brokerId, throttleTimeMs) =>
      this.#onThrottle(brokerId, throttleTimeMs),
    )
  }

  #awaitProducer(): Promise<PooledProducer> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#waiting.delete(start)
        reject(new ThrottledError('your earlier records are still waiting', 1000))
      }, waitMaxMs)
      const start = (producer: PooledProducer): void => {
        this.#waiting.delete(start)
        clearTimeout(timer)
        resolve(producer)
      }
      this.#waiting.add(start)
    })
  }

  async #awaitThrottle(client: ClusterClient, deadlineMs: number): Promise<void> {
    for (;;) {
      const throttle = this.#throttle
      const nowMs = performance.now()
      if (throttle === null || throttle.untilMs <= nowMs) return
      if (throttle.untilMs <= deadlineMs) await sleep(Math.ceil(throttle.untilMs - nowMs))
      else if (nowMs - throttle.checkedMs >= throttleCheckIntervalMs)
        await this.#checkThrottle(client, throttle)
      else throw new ThrottledError('your produce quota is exceeded', throttle.untilMs - nowMs)
    }
  }

  /** A produce request without records returns the current throttle time. */
  async #checkThrottle(client: ClusterClient, throttle: Throttle): Promise<void> {
    throttle.checkedMs = performance.now()
    const request = { transactionalId: null, acks: 1, timeoutMs: deliveryTimeoutMs, topicData: [] }
    let throttleTimeMs = 0
    try {
      const broker = await client.broker(throttle.brokerId)
      ;({ throttleTimeMs } = await broker.request(apis.produce, request))
    } catch (error) {
      // Quotas are per broker, so the throttle of a broker that is gone no longer applies.
      if (!(error instanceof ConnectionError)) throw error
    }
    if (this.#throttle === throttle) this.#throttle = null
    this.#onThrottle(throttle.brokerId, throttleTimeMs)
  }

  #onThrottle(brokerId: number, throttleTimeMs: number): void {
    const nowMs = performance.now()
    const untilMs = nowMs + throttleTimeMs
    if (throttleTimeMs > 0 && untilMs > (this.#throttle?.untilMs ?? 0))
      this.#throttle = { brokerId, untilMs, checkedMs: nowMs }
  }
}
