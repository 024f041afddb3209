import { partitionKey, type TopicId } from '@trimaran/common'

/** After this time the rebalance tries again, because retention may have evened out the logs. */
const declineMs = 3_600_000

/**
 * Partitions whose preferred leader has transferred leadership to a replica with older records. The
 * automatic rebalance skips them, or leadership would move back and forth in every round. This
 * state is not replicated, so a controller failover costs one extra transfer.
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
