import { type BrokerId, type Timer, TokenBucket } from '@trimaran/common'
import type { Counter } from '@trimaran/common/metrics'
import type { ReplicationContext } from '../replication/context.ts'
import type { Partition } from '../replication/partition.ts'
import { fetchBytesOf, replicationBurstOf } from './byte-rates.ts'

export type ThrottleSide = 'leader' | 'follower'

/** A replica that is behind and wants its next records. */
export interface Copy {
  readonly partition: Partition
  /** The records that it lacks. */
  readonly lag: number
  /** The most that it would take without a throttle. */
  readonly maxBytes: number
  /** Tells the replica to ask again. Returns false if the replica does not want records. */
  readonly wake: () => boolean
}

/** A replica's lag is compared with that of this long ago, and a broker warns at most this often. */
const lagCheckMs = 30_000

/** True if the topic's `leader.` or `follower.replication.throttled.replicas` has the replica on this broker. */
export function isListed(partition: Partition, side: ThrottleSide, brokerId: BrokerId): boolean {
  const listed = partition.config.throttledReplicas?.[side]
  return (
    listed !== undefined && (listed.has('*') || listed.has(`${partition.partition}:${brokerId}`))
  )
}

/**
 * Shares `leader.` or `follower.replication.throttled.rate` among the replicas that catch up, in the order in which
 * they ask. A replica is granted the bytes of one fetch, and what it does not use goes back. Replicas that are in sync
 * neither wait nor count.
 */
export class ReplicationThrottle {
  readonly #context: Pick<ReplicationContext, 'brokerId' | 'clock' | 'timers' | 'logEvent'>
  readonly #side: ThrottleSide
  readonly #bytes: Counter
  /** Null without a limit. */
  #bucket: TokenBucket | null = null
  #fetchBytes = 0
  readonly #waiting = new Map<object, Copy>()
  #granted = new WeakMap<object, number>()
  #lags = new WeakMap<object, { readonly atMs: number; readonly lag: number }>()
  #warnedMs = -Infinity
  #timer: Timer | null = null

  constructor(
    context: Pick<ReplicationContext, 'brokerId' | 'clock' | 'timers' | 'logEvent'>,
    side: ThrottleSide,
    bytes: Counter,
  ) {
    this.#context = context
    this.#side = side
    this.#bytes = bytes
  }

  /** Rates or lists may have changed, so all that wait ask again. Infinity is no limit. */
  configure(bytesPerSecond: number, spanSeconds: number): void {
    if (bytesPerSecond !== (this.#bucket?.perSecond ?? Infinity)) {
      const burst = replicationBurstOf(bytesPerSecond, spanSeconds)
      const nowMs = this.#context.clock.monotonicMs()
      this.#bucket =
        bytesPerSecond === Infinity ? null : new TokenBucket(bytesPerSecond, burst, nowMs)
      this.#fetchBytes = fetchBytesOf(bytesPerSecond, spanSeconds)
      this.#granted = new WeakMap()
      this.#lags = new WeakMap()
    }
    const waiting = [...this.#waiting.values()]
    this.#waiting.clear()
    for (const { wake } of waiting) wake()
  }

  appliesTo(partition: Partition): boolean {
    return this.#bucket !== null && isListed(partition, this.#side, this.#context.brokerId)
  }

  /** Returns the bytes that `asker` may fetch, the same until `used`. With 0 it waits for `wake`. */
  ask(asker: object, copy: Copy): number {
    const granted = this.#granted.get(asker)
    if (granted !== undefined) return granted
    if (this.#waiting.size === 0 && this.#waitMs() === 0) return this.#grant(asker, copy)
    this.#waiting.set(asker, copy)
    this.#schedule()
    return 0
  }

  /** Ends the grant of `asker`, if it has one. */
  used(asker: object, bytes: number): void {
    const granted = this.#granted.get(asker)
    if (granted === undefined) return
    this.#granted.delete(asker)
    this.#bucket?.take(bytes - granted, this.#context.clock.monotonicMs())
    this.#bytes.add(bytes)
    this.#schedule()
  }

  #waitMs(): number {
    const bucket = this.#bucket
    if (bucket === null) return 0
    return bucket.perSecond === 0 ? Infinity : bucket.waitMs(this.#context.clock.monotonicMs())
  }

  #grant(asker: object, copy: Copy): number {
    const nowMs = this.#context.clock.monotonicMs()
    const bytes = Math.max(1, Math.min(copy.maxBytes, this.#fetchBytes))
    this.#bucket?.take(bytes, nowMs)
    this.#granted.set(asker, bytes)
    this.#watchLag(asker, copy, nowMs)
    return bytes
  }

  #schedule(): void {
    const { timers, clock } = this.#context
    if (this.#timer !== null) timers.cancel(this.#timer)
    const waitMs = this.#waiting.size === 0 ? Infinity : this.#waitMs()
    this.#timer =
      waitMs === Infinity ? null : timers.at(clock.monotonicMs() + waitMs, () => this.#serve())
  }

  #serve(): void {
    for (const [asker, copy] of this.#waiting) {
      if (this.#waitMs() > 0) break
      this.#waiting.delete(asker)
      this.#grant(asker, copy)
      if (!copy.wake()) this.used(asker, 0)
    }
    this.#schedule()
  }

  #watchLag(asker: object, { partition, lag }: Copy, nowMs: number): void {
    const before = this.#lags.get(asker)
    if (lag === 0 || (before !== undefined && nowMs - before.atMs < lagCheckMs)) return
    this.#lags.set(asker, { atMs: nowMs, lag })
    if (before === undefined || lag < before.lag || nowMs - this.#warnedMs < lagCheckMs) return
    this.#warnedMs = nowMs
    this.#context.logEvent('warn', 'throttled replica does not catch up', {
      topic: partition.topicName,
      partition: partition.partition,
      lag,
      bytesPerSecond: this.#bucket?.perSecond,
      hint: `producers write more than its share of ${this.#side}.replication.throttled.rate; raise that, or the move may never end`,
    })
  }
}
