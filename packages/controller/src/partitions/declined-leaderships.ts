import { partitionKey, type TopicId } from '@trimaran/common'

/**
 * After this time the automatic rebalance tries again, because retention may have deleted the older
 * records that the preferred leader was missing.
 */
const declineMs = 3_600_000

/**
 * Partitions whose preferred leader has transferred leadership to a replica that retains older
 * records than its own. The automatic rebalance skips them; otherwise leadership would move back
 * and forth in every round. This state is not replicated, so a controller failover costs one extra
 * transfer.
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

  delete(topicId: TopicId, partition: number): void {
    this.#untilMs.delete(partitionKey(topicId, partition))
  }

  has(topicId: TopicId, partition: number, nowMs: number): boolean {
    return (this.#untilMs.get(partitionKey(topicId, partition)) ?? -Infinity) > nowMs
  }
}
