import type { Clock } from '@trimaran/common'
import { checkFrame, errorCodes, readBatchHeader } from '@trimaran/protocol'
import type { AppendPartition, HostedPartition } from '@trimaran/replication'
import { topicNameError } from '../metadata/topics.ts'
import { FirstSequences } from '../transactions/first-sequences.ts'

/**
 * How long a rejected batch is remembered. Clients retry within a second or two, and the limit
 * keeps a batch that is never retried from blocking its producer's later batches.
 */
const retryMaxMs = 5000

const outOfOrderRejection = {
  errorCode: errorCodes.NOT_ENOUGH_REPLICAS,
  errorMessage:
    'an earlier batch from this producer arrived before this broker became the leader: retry that batch first',
}

/**
 * Preserves a producer's batch order on a new partition. Its first batch may arrive just before
 * this broker becomes the leader, and be rejected. The second may arrive just after, and would be
 * accepted, because a partition accepts any sequence number from an unknown producer. Every retry
 * of the first batch would then fail as out of order (KAFKA-15591). This class remembers the
 * rejected batch, and rejects later ones until it has been retried. Requiring sequence 0 instead
 * would break the producers of a recreated topic.
 *
 * `topic` is the name or the id, whichever the request uses.
 */
export class EarlyBatches {
  readonly #sequences: FirstSequences

  constructor(clock: Clock) {
    this.#sequences = new FirstSequences(clock, () => retryMaxMs)
  }

  /**
   * Records a batch for a partition that this broker does not lead. The batch may be unvalidated.
   */
  record(topic: string, partition: number, batch: Uint8Array | null): void {
    if (batch === null || topicNameError(topic) !== null || checkFrame(batch) !== undefined) return
    const header = readBatchHeader(batch, 0)
    if (header.producerId >= 0 && header.baseSequence >= 0)
      this.#sequences.recordAndGetLowest({ topicId: topic, partition }, header)
  }

  /** Marks the batch as rejected if it would overtake a recorded one. */
  enforceOrder(topic: string, part: AppendPartition, hosted: HostedPartition): AppendPartition {
    const { partition, header } = part
    if (part.rejection) return part
    if (!this.#sequences.hasEarlier({ topicId: topic, partition }, header)) return part
    return hosted.producer(header.producerId) ? part : { ...part, rejection: outOfOrderRejection }
  }
}
