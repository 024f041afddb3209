import type { Clock } from '@trimaran/common'
import { type BatchHeader, errorCodes, ProtocolError, readBatchHeader } from '@trimaran/protocol'
import type { AppendPartition, HostedPartition } from './replication/types.ts'
import { topicNameProblem } from './topics.ts'
import { FirstSequences } from './transactions/first-sequences.ts'

/** Clients retry within a second or two. One that has given a batch up is held back for no longer than this. */
const retryMaxMs = 5000

const overtaking = {
  errorCode: errorCodes.NOT_ENOUGH_REPLICAS,
  errorMessage:
    'an earlier batch of this producer came before this broker led the partition: send that one first',
}

/**
 * A batch may come a moment before this broker learns that it leads a new partition, and the next one a moment after. A
 * partition takes any sequence of a producer that it does not know, so the retry of the first would be out of order for
 * ever (KAFKA-15591). Demanding sequence 0 instead would end the producers of a topic that is made again.
 *
 * `topic` is the name or the id, as the request has it.
 */
export class EarlyBatches {
  readonly #sequences: FirstSequences

  constructor(clock: Clock) {
    this.#sequences = new FirstSequences(clock, () => retryMaxMs)
  }

  /** Notes a batch for a partition that this broker does not lead. It may be unchecked. */
  note(topic: string, partition: number, batch: Uint8Array | null): void {
    const header = batch !== null && topicNameProblem(topic) === null ? headerOf(batch) : null
    if (header !== null && header.producerId >= 0 && header.baseSequence >= 0)
      this.#sequences.lowest({ topicId: topic, partition }, header)
  }

  /** Returns the batch with a refusal if it would overtake one that was noted. */
  inOrder(topic: string, part: AppendPartition, hosted: HostedPartition): AppendPartition {
    const { partition, header } = part
    if (!this.#sequences.hasEarlier({ topicId: topic, partition }, header)) return part
    return hosted.producer(header.producerId) ? part : { ...part, refusal: overtaking }
  }
}

function headerOf(batch: Uint8Array): BatchHeader | null {
  try {
    return readBatchHeader(batch, 0)
  } catch (error) {
    if (error instanceof ProtocolError) return null
    throw error
  }
}
