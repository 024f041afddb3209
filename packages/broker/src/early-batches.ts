import type { Clock } from '@trimaran/common'
import { type BatchHeader, errorCodes, ProtocolError, readBatchHeader } from '@trimaran/protocol'
import type { AppendPartition, HostedPartition } from './replication/types.ts'
import { topicNameProblem } from './topics.ts'
import { FirstSequences } from './transactions/first-sequences.ts'

/**
 * Clients retry within a second or two. This bounds how long an abandoned batch can block its
 * producer.
 */
const retryMaxMs = 5000

const outOfOrderRejection = {
  errorCode: errorCodes.NOT_ENOUGH_REPLICAS,
  errorMessage:
    'an earlier batch from this producer arrived before this broker became the leader: retry that batch first',
}

/**
 * Preserves a producer's batch order on a new partition. One batch may arrive just before this
 * broker becomes the leader, and the next just after. A partition accepts any sequence from an
 * unknown producer, so the retry of the first batch would be out of order forever (KAFKA-15591).
 * Requiring sequence 0 instead would break the producers of a recreated topic.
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
    const header = batch !== null && topicNameProblem(topic) === null ? tryReadHeader(batch) : null
    if (header !== null && header.producerId >= 0 && header.baseSequence >= 0)
      this.#sequences.recordAndGetLowest({ topicId: topic, partition }, header)
  }

  /** Marks the batch as rejected if it would overtake a recorded one. */
  enforceOrder(topic: string, part: AppendPartition, hosted: HostedPartition): AppendPartition {
    const { partition, header } = part
    if (!this.#sequences.hasEarlier({ topicId: topic, partition }, header)) return part
    return hosted.producer(header.producerId) ? part : { ...part, rejection: outOfOrderRejection }
  }
}

function tryReadHeader(batch: Uint8Array): BatchHeader | null {
  try {
    return readBatchHeader(batch, 0)
  } catch (error) {
    if (error instanceof ProtocolError) return null
    throw error
  }
}
