/**
 * Conditional append: a compare-and-set on the log end offset, which the schema registry uses. The
 * writer encodes the expected offset in the batch's producer ID, and the leader rejects the batch
 * if the log ends elsewhere. A broker without this check still does not append a second batch for
 * the same offset, because it has the same producer ID and base sequence as the first.
 */
import type { Offset } from '@trimaran/common'
import type { BatchHeader } from './batch.ts'

/** Controllers allocate producer IDs upwards from 0, and never get this far. */
const firstProducerId = 2 ** 52
/** An arbitrary epoch, so that the rule does not affect other clients that choose their own IDs. */
const producerEpoch = 21_330

type ProducerFields = Pick<BatchHeader, 'producerId' | 'producerEpoch' | 'baseSequence'>

/** Returns the producer fields for a batch that must be appended at `offset`. */
export const conditionalAppendFields = (offset: Offset): ProducerFields => ({
  producerId: firstProducerId + offset,
  producerEpoch,
  baseSequence: 0,
})

/** Returns false if the batch is conditional and expects another offset. */
export const mayAppendAt = (header: ProducerFields, offset: Offset): boolean =>
  header.producerEpoch !== producerEpoch ||
  header.producerId < firstProducerId ||
  header.producerId === firstProducerId + offset
