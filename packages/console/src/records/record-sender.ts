/**
 * Sends the records of produce actions. Each action has its own connections, so this keeps what a
 * producer would keep on a long-lived one: its producer ID, and the broker's throttle.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { type ClusterClient, type OutgoingRecord, partitionForKey } from '@trimaran/client'
import { ConnectionError } from '@trimaran/client/errors'
import { BatchSender, newProducerId } from '@trimaran/client/producer-id'
import { apis } from '@trimaran/protocol'
import { TooManyRequests } from '../http-error.ts'

const deliveryTimeoutMs = 10_000
/** A request that would wait longer gets status 429, so that it does not hold a request slot. */
const waitMaxMs = 10_000
/**
 * The records that one user may have in flight. It bounds the user's producer IDs, and how far
 * concurrent requests can exceed a quota before the first response reports the throttle.
 */
const inFlightMax = 4
/** How often a long throttle is checked with the broker, because its quota may have been raised. */
const throttleCheckIntervalMs = 5_000
/** The state of an idle user is dropped long before brokers expire its producer IDs (one day). */
const idleMaxMs = 15 * 60_000
const epochMax = 32_767

interface ProducerState {
  readonly producerId: number
  /** The epoch for the next record. */
  readonly producerEpoch: number
}

interface Target {
  readonly topic: string
  readonly partition?: number | undefined
}

interface Throttle {
  readonly brokerId: number
  readonly untilMs: number
  checkedMs: number
}

export class RecordSender {
  /** By principal. */
  readonly #users = new Map<string, UserSender>()

  send(client: ClusterClient, principal: string, target: Target, record: OutgoingRecord) {
    for (const [name, each] of this.#users) if (each.isIdle) this.#users.delete(name)
    const user = this.#users.get(principal) ?? new UserSender()
    this.#users.set(principal, user)
    return user.send(client, target, record)
  }
}

class UserSender {
  readonly #idleProducers: ProducerState[] = []
  /** The requests that wait for their turn, oldest first. */
  readonly #waiting = new Set<() => void>()
  #inFlightCount = 0
  #throttle: Throttle | null = null
  #usedMs = performance.now()

  get isIdle(): boolean {
    const lastMs = Math.max(this.#usedMs, this.#throttle?.untilMs ?? 0)
    return this.#inFlightCount === 0 && performance.now() - lastMs > idleMaxMs
  }

  async send(client: ClusterClient, target: Target, record: OutgoingRecord) {
    const deadlineMs = performance.now() + waitMaxMs
    await this.#awaitTurn()
    try {
      await this.#awaitThrottle(client, deadlineMs)
      return await this.#deliver(client, target, record)
    } finally {
      this.#usedMs = performance.now()
      const [next] = this.#waiting
      if (next === undefined) this.#inFlightCount--
      else next()
    }
  }

  async #awaitTurn(): Promise<void> {
    if (this.#inFlightCount < inFlightMax) return void this.#inFlightCount++
    await new Promise<void>((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#waiting.delete(start)
        const message = 'The record was not sent, because your earlier records are still waiting.'
        reject(new TooManyRequests(message, 1000))
      }, waitMaxMs)
      const start = (): void => {
        this.#waiting.delete(start)
        clearTimeout(timer)
        resolve()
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
      else {
        const message = 'The record was not sent, because your produce quota is exceeded.'
        throw new TooManyRequests(message, throttle.untilMs - nowMs)
      }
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

  async #deliver(client: ClusterClient, target: Target, record: OutgoingRecord) {
    const sender = new BatchSender(client, {
      topic: target.topic,
      acks: -1,
      deliveryTimeoutMs,
      requestTimeoutMs: deliveryTimeoutMs,
      onThrottle: (brokerId, throttleTimeMs) => this.#onThrottle(brokerId, throttleTimeMs),
    })
    await sender.open()
    const partition =
      target.partition ??
      (record.key === null
        ? Math.floor(Math.random() * sender.partitionCount)
        : partitionForKey(record.key, sender.partitionCount))
    const producer = this.#idleProducers.pop() ?? (await newProducerId(client, target.topic))
    const { baseOffset, error } = await sender.send(partition, [record], {
      ...producer,
      baseSequence: 0,
    })
    // Each record has its own epoch (KIP-360), so only its own retry can be taken for a duplicate.
    // Sequence numbers would go wrong after a failed record, or if a topic is created again.
    const producerEpoch = producer.producerEpoch + 1
    if (producerEpoch < epochMax) this.#idleProducers.push({ ...producer, producerEpoch })
    return { partition, offset: baseOffset, error }
  }
}
