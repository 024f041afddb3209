import { partitionKey, type TopicId } from '@trimaran/common'

/** After this time the rebalance tries again, because retention may have evened out the logs. */
const declineMs = 3_600_000

/**
 * Partitions whose preferred leader has handed over to a replica with older records. The automatic
 * rebalance skips them, or leadership would move there and back in every round. This is not
 * replicated: a new active controller learns it from one more handover.
 */
export class DeclinedLeaderships {
  /** Ordered by expiry. */
  readonly #untilMs = new Map<string, number>()

  add(topicId: TopicId, partition: number, nowMs: number): void {
    for (const [key, untilMs] of this.#untilMs) {
      if (untilMs > nowMs) break
      this.#untilMs.delete(key)
    }
    const key = partitionKey(topicId, partition)
    this.#untilMs.delete(key)
    this.#untilMs.set(key, nowMs + declineMs)
  }

  has(topicId: TopicId, partition: number, nowMs: number): boolean {
    return (this.#untilMs.get(partitionKey(topicId, partition)) ?? -Infinity) > nowMs
  }
}
