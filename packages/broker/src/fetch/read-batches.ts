/** Parses the batch headers of a read. Records are not decoded. */
import { forEachBatch } from '@trimaran/protocol'
import type { FetchResult } from '@trimaran/replication'
import type { LogBatch } from '../share/selection.ts'

export interface ReadBatch extends LogBatch {
  /** The position of the batch in the bytes that were read. */
  readonly position: number
  readonly sizeBytes: number
  readonly recordCount: number
}

/** Lists the batches of a read. Those of aborted transactions are marked as undeliverable. */
export function parseBatches({
  records,
  abortedTransactions,
}: Pick<FetchResult<Uint8Array>, 'records' | 'abortedTransactions'>): ReadBatch[] {
  const batches: ReadBatch[] = []
  const abortedProducerIds = new Set<number>()
  let next = 0
  forEachBatch(records, (header, position) => {
    const { baseOffset: first, lastOffset: last, producerId, isControl, sizeBytes } = header
    for (
      let aborted;
      (aborted = abortedTransactions?.[next]) && aborted.firstOffset <= last;
      next++
    )
      abortedProducerIds.add(aborted.producerId)
    if (isControl) abortedProducerIds.delete(producerId)
    const isAborted = header.isTransactional && abortedProducerIds.has(producerId)
    const isDeliverable = !isControl && !isAborted && header.recordCount > 0
    batches.push({
      first,
      last,
      isDeliverable,
      position,
      sizeBytes,
      recordCount: header.recordCount,
    })
  })
  return batches
}
