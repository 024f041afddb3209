import { type Offset, TopicPartitionMap } from '@trimaran/common'
import type { PartitionName } from '../types.ts'

/** The requests of one kind that keep failing on a partition. */
export interface RequestStall extends PartitionName {
  /** The fetch offset, or −1 if it is unknown or does not apply. */
  readonly offset: Offset
  /** The last error code. NONE stands for an empty response, REQUEST_TIMED_OUT also for none. */
  readonly errorCode: number
  readonly forMs: number
}

/** Consecutive failures of the same request. */
export interface Streak<Failure> extends PartitionName {
  /** Distinguishes the requests of a partition, so that one's success does not hide another. */
  readonly key: number | string
  failure: Failure
  lastMs: number
  /** The time that clients have spent waiting and retrying. */
  failingMs: number
}

/**
 * A longer pause between two failures counts as this much, so that isolated failures do not add up
 * to a stall. It is five times the Java client's maximum retry backoff.
 */
const retryPauseMaxMs = 5_000
/**
 * A streak survives this long without a failure. Its client may be restarting, or failing on other
 * replicas until leadership returns to this one.
 */
const retentionMs = 60_000
/** Clients choose the keys, and one stalled request is enough to report a partition. */
const streaksPerPartitionMax = 8

/**
 * Tracks requests that have failed since their last success. It refers to partitions by ID, so a
 * streak outlives leader changes and rebuilds of the replica.
 */
export class FailureStreaks<Failure> {
  readonly #byPartition = new TopicPartitionMap<Streak<Failure>[]>()

  get isEmpty(): boolean {
    return this.#byPartition.size === 0
  }

  get({ topicId, partition }: PartitionName, key: number | string): Streak<Failure> | undefined {
    return this.#byPartition.get(topicId, partition)?.find(each => each.key === key)
  }

  /** Records the failure of a request that has waited from `startMs` until `nowMs`. */
  extend(
    name: PartitionName,
    key: number | string,
    failure: Failure,
    { nowMs, startMs = nowMs }: { readonly nowMs: number; readonly startMs?: number },
  ): void {
    const streak = this.get(name, key)
    if (streak !== undefined && startMs - streak.lastMs <= retentionMs) {
      streak.failingMs += nowMs - Math.max(streak.lastMs, startMs - retryPauseMaxMs)
      streak.lastMs = nowMs
      streak.failure = failure
      return
    }
    const { topicId, partition } = name
    const streaks = (this.#byPartition.get(topicId, partition) ?? []).filter(
      each => each !== streak,
    )
    if (streaks.length >= streaksPerPartitionMax) {
      // Replacing active streaks would keep all of them short while many clients are failing.
      const idleIndex = streaks.findLastIndex(each => nowMs - each.lastMs > retryPauseMaxMs)
      if (idleIndex < 0) return
      streaks.splice(idleIndex, 1)
    }
    streaks.push({ topicId, partition, key, failure, lastMs: nowMs, failingMs: nowMs - startMs })
    this.#byPartition.set(topicId, partition, streaks)
  }

  end(name: PartitionName, key: number | string): void {
    if (this.isEmpty || this.get(name, key) === undefined) return
    const { topicId, partition } = name
    const others = this.#byPartition.get(topicId, partition)?.filter(each => each.key !== key) ?? []
    if (others.length > 0) this.#byPartition.set(topicId, partition, others)
    else this.#byPartition.delete(topicId, partition)
  }

  /**
   * Yields the streaks that have lasted `thresholdMs`, and drops expired ones. A streak is reported
   * for twice that time after its last failure, so that the next leader reports a stall before the
   * previous one stops.
   */
  *persistent(nowMs: number, thresholdMs: number): Generator<Streak<Failure>> {
    for (const streaks of this.#byPartition.values()) {
      for (const streak of streaks) {
        const idleMs = nowMs - streak.lastMs
        if (idleMs > retentionMs) this.end(streak, streak.key)
        else if (streak.failingMs >= thresholdMs && idleMs <= 2 * thresholdMs) yield streak
      }
    }
  }
}
