/**
 * Two producers of a promoted topic can share an ID: one that has moved from the source without a
 * restart, and one that got its ID from this cluster before the first mirror. The log would take a
 * batch of one for a retry by the other, and acknowledge it without appending it.
 */
import { findDuplicate } from '@trimaran/log'
import { type Image, isForeignProducerId, type TopicMirror } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { AppendPartition, HostedPartition } from '@trimaran/replication'
import { epochsAtPromotion } from './source-epochs.ts'

/** Clients do not retry this error. After a sequence error, they would append a retry again. */
const rejection = {
  errorCode: errorCodes.POLICY_VIOLATION,
  errorMessage:
    'This batch repeats a sequence number, but may not be a retry: its producer ID predates the ' +
    'promotion of this mirror, so another producer may have it too. Restart the producer.',
}

/** Marks a batch as rejected if the log would discard it, and it may not be a retry. */
export function rejectFalseDuplicate(
  part: AppendPartition,
  hosted: HostedPartition,
  mirror: TopicMirror,
  image: Image,
): AppendPartition {
  const { header } = part
  if (part.rejection || !isForeignProducerId(image, header.producerId)) return part
  const producer = hosted.producer(header.producerId)
  const original = producer && findDuplicate(producer, header)
  if (original === undefined || original.timestampMs === header.maxTimestampMs) return part
  // The coordinator has verified the transaction's owner, and no other producer can write in it.
  if (header.isTransactional && producer!.currentTransactionFirstOffset >= 0) return part
  // Release 0.6.0 promoted without epochs, and assigned low IDs even to the restarted producers.
  return epochsAtPromotion(mirror) === null ? part : { ...part, rejection }
}
