import type { Offset, ProducerId, Steps } from '@trimaran/common'
import { readBatchHeader } from '@trimaran/protocol'

/**
 * Updates the first offsets of the open transactions with these batches. Returns the offset after
 * their last transaction marker, or null if they have none.
 */
export function* trackTransactions(
  records: Uint8Array,
  open: Map<ProducerId, Offset>,
): Steps<Offset | null> {
  let endOffset = null
  for (let position = 0; position < records.length;) {
    const { producerId, baseOffset, isControl, isTransactional, sizeBytes } = readBatchHeader(
      records,
      position,
    )
    position += sizeBytes
    if (isControl) endOffset = baseOffset + 1
    if (isControl) open.delete(producerId)
    else if (isTransactional && !open.has(producerId)) open.set(producerId, baseOffset)
    yield
  }
  return endOffset
}
