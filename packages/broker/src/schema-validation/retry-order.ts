import type { Clock } from '@trimaran/common'
import type { BatchHeader } from '@trimaran/protocol'

/** Recognizes a batch in a retry, which may have more or fewer records than the first attempt. */
interface BatchIdentity {
  /** Identifies the first record. */
  readonly start: string
  readonly recordCount: number
}

/**
 * A producer without idempotence has no sequence numbers, and can send the same record twice, so
 * the timestamp counts too. A retry with a new timestamp waits for `retryMaxMs` as any later batch
 * does, which is slow but keeps the order.
 */
export function identityOf(header: BatchHeader, firstRecordCrc: number): BatchIdentity {
  const { producerId, producerEpoch, baseSequence, baseTimestampMs, recordCount } = header
  const parts =
    producerId >= 0 ? [producerId, producerEpoch, baseSequence] : [baseTimestampMs, firstRecordCrc]
  return { start: parts.join('/'), recordCount }
}

/**
 * How long later batches wait for a retry. Clients back off for at most a second by default, and
 * the limit keeps a batch that is never retried from blocking its partition.
 */
const retryMaxMs = 2000
/** Clients have five batches of a partition in flight by default. */
const batchesPerQueueMax = 32
/** Beyond this count the oldest queue is evicted. 20,000 full queues take about 60 MB. */
const queueCountMax = 20_000

interface Queue {
  /** In the order in which they first arrived. */
  readonly batches: BatchIdentity[]
  readonly expiresMs: number
}

/**
 * Preserves the order of a producer's batches while the schema registry is unavailable. One batch
 * may fail with a retriable error because its schema ID is new, while the next one, already in
 * flight, has a known ID. This class holds back later batches until the earlier ones are retried.
 *
 * `key` identifies a connection and a partition.
 */
export class RetryOrder {
  readonly #clock: Clock
  /** The queue that expires first comes first. */
  readonly #queues = new Map<string, Queue>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get isEmpty(): boolean {
    return this.#queues.size === 0
  }

  /**
   * Must be called in the order of the connection's requests. Returns true if the batch may be
   * appended.
   */
  admit(key: string, batch: BatchIdentity, verdict: 'valid' | 'invalid' | 'unknown'): boolean {
    this.#dropOld()
    const batches = this.#queues.get(key)?.batches ?? []
    const position = batches.findIndex(each => each.start === batch.start)
    if (batches.length > 0 && position !== 0) {
      // An invalid batch is not retried, so nothing may wait for it.
      if (verdict === 'invalid' && position > 0) batches.splice(position, 1)
      if (verdict !== 'invalid' && position < 0 && batches.length < batchesPerQueueMax)
        batches.push(batch)
      return false
    }
    // A producer that has built the batch again, as librdkafka does, has sorted its records, and
    // will not send the other batches in their earlier form.
    const later = batches[0]?.recordCount === batch.recordCount ? batches.slice(1) : []
    const waiting = verdict === 'unknown' ? [batch, ...later] : later
    this.#queues.delete(key)
    if (waiting.length > 0)
      this.#queues.set(key, { batches: waiting, expiresMs: this.#clock.monotonicMs() + retryMaxMs })
    return verdict === 'valid'
  }

  #dropOld(): void {
    const nowMs = this.#clock.monotonicMs()
    for (const [key, { expiresMs }] of this.#queues) {
      if (nowMs < expiresMs && this.#queues.size <= queueCountMax) break
      this.#queues.delete(key)
    }
  }
}
