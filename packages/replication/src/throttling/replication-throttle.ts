import {
  type BrokerId,
  type Clock,
  type LogEvent,
  type Timer,
  type TimerQueue,
  TokenBucket,
} from '@trimaran/common'
import type { Counter } from '@trimaran/common/metrics'
import type { Partition } from '../partition.ts'
import { computeMaxFetchBytes, computeReplicationBurst } from './byte-rates.ts'

interface Context {
  readonly brokerId: BrokerId
  readonly clock: Clock
  readonly timers: TimerQueue
  readonly logEvent: LogEvent
}

export type ThrottleSide = 'leader' | 'follower'

/** A replica that is catching up and waiting for its next records. */
export interface LaggingReplica {
  readonly partition: Partition
  /** The lag in records. */
  readonly lag: number
  /** The fetch size without a throttle. */
  readonly maxBytes: number
  /** Prompts the replica to call `acquire` again. Returns false if it no longer needs records. */
  readonly wake: () => boolean
}

/** The interval between lag comparisons, and the minimum interval between warnings. */
const lagCheckMs = 30_000

/**
 * True if this broker's replica is listed in the topic's leader or follower
 * `replication.throttled.replicas`.
 */
export function isThrottledReplica(
  partition: Partition,
  side: ThrottleSide,
  brokerId: BrokerId,
): boolean {
  const listed = partition.config.throttledReplicas?.[side]
  return (
    listed !== undefined && (listed.has('*') || listed.has(`${partition.partition}:${brokerId}`))
  )
}

/**
 * Shares the leader or follower `replication.throttled.rate` among the replicas that are catching
 * up, in FIFO order. A replica is granted the bytes for one fetch, and unused bytes are refunded.
 * In-sync replicas are neither throttled nor counted.
 */
export class ReplicationThrottle {
  readonly #context: Context
  readonly #side: ThrottleSide
  readonly #bytes: Counter
  /** Null without a limit. */
  #bucket: TokenBucket | null = null
  #fetchBytes = 0
  readonly #waiting = new Map<object, LaggingReplica>()
  #granted = new WeakMap<object, number>()
  #lags = new WeakMap<object, { readonly atMs: number; readonly lag: number }>()
  #warnedMs = -Infinity
  #timer: Timer | null = null

  constructor(context: Context, side: ThrottleSide, bytes: Counter) {
    this.#context = context
    this.#side = side
    this.#bytes = bytes
  }

  /**
   * Wakes all waiters, because the rate or the replica lists may have changed. Infinity means no
   * limit.
   */
  configure(bytesPerSecond: number, spanSeconds: number): void {
    if (bytesPerSecond !== (this.#bucket?.perSecond ?? Infinity)) {
      const burst = computeReplicationBurst(bytesPerSecond, spanSeconds)
      const nowMs = this.#context.clock.monotonicMs()
      this.#bucket =
        bytesPerSecond === Infinity ? null : new TokenBucket(bytesPerSecond, burst, nowMs)
      this.#fetchBytes = computeMaxFetchBytes(bytesPerSecond, spanSeconds)
      this.#granted = new WeakMap()
      this.#lags = new WeakMap()
    }
    const waiting = [...this.#waiting.values()]
    this.#waiting.clear()
    for (const { wake } of waiting) wake()
  }

  appliesTo(partition: Partition): boolean {
    return (
      this.#bucket !== null && isThrottledReplica(partition, this.#side, this.#context.brokerId)
    )
  }

  /**
   * Returns the bytes that `requester` may fetch, or 0 if it must wait for `wake`. The grant stays
   * the same until `recordUsage` is called.
   */
  acquire(requester: object, replica: LaggingReplica): number {
    const granted = this.#granted.get(requester)
    if (granted !== undefined) return granted
    if (this.#waiting.size === 0 && this.#waitMs() === 0) return this.#grant(requester, replica)
    this.#waiting.set(requester, replica)
    this.#schedule()
    return 0
  }

  /** Ends the grant of `requester`, if it has one. */
  recordUsage(requester: object, bytes: number): void {
    const granted = this.#granted.get(requester)
    if (granted === undefined) return
    this.#granted.delete(requester)
    this.#bucket?.take(bytes - granted, this.#context.clock.monotonicMs())
    this.#bytes.add(bytes)
    this.#schedule()
  }

  #waitMs(): number {
    const bucket = this.#bucket
    if (bucket === null) return 0
    return bucket.perSecond === 0 ? Infinity : bucket.waitMs(this.#context.clock.monotonicMs())
  }

  #grant(requester: object, replica: LaggingReplica): number {
    const nowMs = this.#context.clock.monotonicMs()
    const bytes = Math.max(1, Math.min(replica.maxBytes, this.#fetchBytes))
    this.#bucket?.take(bytes, nowMs)
    this.#granted.set(requester, bytes)
    this.#warnIfNotCatchingUp(requester, replica, nowMs)
    return bytes
  }

  #schedule(): void {
    const { timers, clock } = this.#context
    if (this.#timer !== null) timers.cancel(this.#timer)
    const waitMs = this.#waiting.size === 0 ? Infinity : this.#waitMs()
    this.#timer =
      waitMs === Infinity
        ? null
        : timers.scheduleAt(clock.monotonicMs() + waitMs, () => this.#grantToWaiters())
  }

  #grantToWaiters(): void {
    for (const [requester, replica] of this.#waiting) {
      if (this.#waitMs() > 0) break
      this.#waiting.delete(requester)
      this.#grant(requester, replica)
      if (!replica.wake()) this.recordUsage(requester, 0)
    }
    this.#schedule()
  }

  #warnIfNotCatchingUp(requester: object, { partition, lag }: LaggingReplica, nowMs: number): void {
    const before = this.#lags.get(requester)
    if (lag === 0 || (before !== undefined && nowMs - before.atMs < lagCheckMs)) return
    this.#lags.set(requester, { atMs: nowMs, lag })
    if (before === undefined || lag < before.lag || nowMs - this.#warnedMs < lagCheckMs) return
    this.#warnedMs = nowMs
    this.#context.logEvent('warn', 'throttled replica is not catching up', {
      topic: partition.topicName,
      partition: partition.partition,
      lag,
      bytesPerSecond: this.#bucket?.perSecond,
      hint: `the produce rate exceeds this replica's share of ${this.#side}.replication.throttled.rate; raise the throttle, or the reassignment may never finish`,
    })
  }
}
