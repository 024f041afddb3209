import type { Clock } from '@trimaran/common'
import type { BatchHeader } from '@trimaran/protocol'
import type { PartitionName } from '@trimaran/replication'

/** Beyond this count the oldest entry is evicted. 20,000 × ~200 B = 4 MB. */
export const firstSequenceCountMax = 20_000

/**
 * Remembers the lowest sequence number that a producer has sent to a partition in which it has no
 * batches yet.
 *
 * A partition accepts any sequence number from such a producer (except under transaction version 2,
 * which requires 0). Suppose that the first batch is rejected with a retriable error, and the
 * second, already in flight, is accepted. Every retry of the first would then fail as out of order
 * (KAFKA-14920). Callers prevent that by rejecting batches above the lowest sequence number until
 * the first batch is appended.
 */
export class FirstSequences {
  readonly #clock: Clock
  readonly #expirationMs: () => number
  /** The oldest entry comes first. */
  readonly #entries = new Map<string, { sequence: number; readonly sinceMs: number }>()

  constructor(clock: Clock, expirationMs: () => number) {
    this.#clock = clock
    this.#expirationMs = expirationMs
  }

  /** Records the batch, and returns the lowest sequence so far. */
  recordAndGetLowest(name: PartitionName, header: BatchHeader): number {
    const nowMs = this.#clock.monotonicMs()
    this.#dropOld(nowMs)
    const key = toProducerKey(name, header)
    const entry = this.#entries.get(key) ?? { sequence: header.baseSequence, sinceMs: nowMs }
    entry.sequence = Math.min(entry.sequence, header.baseSequence)
    this.#entries.set(key, entry)
    return entry.sequence
  }

  /** Returns true if a batch with a lower sequence was recorded. */
  hasEarlier(name: PartitionName, header: BatchHeader): boolean {
    if (this.#entries.size === 0) return false
    this.#dropOld(this.#clock.monotonicMs())
    return (
      (this.#entries.get(toProducerKey(name, header))?.sequence ?? Infinity) < header.baseSequence
    )
  }

  forget(name: PartitionName, header: BatchHeader): void {
    if (this.#entries.size > 0) this.#entries.delete(toProducerKey(name, header))
  }

  #dropOld(nowMs: number): void {
    for (const [key, { sinceMs }] of this.#entries) {
      if (this.#entries.size < firstSequenceCountMax && nowMs - sinceMs < this.#expirationMs())
        break
      this.#entries.delete(key)
    }
  }
}

const toProducerKey = ({ topicId, partition }: PartitionName, header: BatchHeader): string =>
  `${topicId}/${partition}/${header.producerId}/${header.producerEpoch}`
