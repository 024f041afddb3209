/**
 * A conditional batch is appended only at the offset that its producer ID encodes. A broker without
 * this rule still does not append a second batch for that offset, because it is a duplicate.
 */
import type { Offset } from '@trimaran/common'
import type { BatchHeader } from './batch.ts'

/** Controllers allocate producer IDs upwards from 0, and never get this far. */
const firstProducerId = 2 ** 52
/** An arbitrary epoch, so that the rule does not affect other clients that choose their own IDs. */
const producerEpoch = 21_330

type ProducerFields = Pick<BatchHeader, 'producerId' | 'producerEpoch' | 'baseSequence'>

export const conditionalProducer = (offset: Offset): ProducerFields => ({
  producerId: firstProducerId + offset,
  producerEpoch,
  baseSequence: 0,
})

export const mayAppendAt = (header: ProducerFields, offset: Offset): boolean =>
  header.producerEpoch !== producerEpoch ||
  header.producerId < firstProducerId ||
  header.producerId === firstProducerId + offset
