/** Lazy features load this module, so it must not import the rest of the client. */
import { type BatchHeader, decodeBatch, forEachBatch } from '@trimaran/protocol'

/** An aborted transaction and the offset of its first record. */
export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: number
}

/** A control record's key is a 2-byte version followed by a 2-byte type. */
const markerTypeOffset = 2
const abortMarker = 0

/**
 * Counts the offsets of the markers and aborted records that `decodeFetchedRecords` would skip,
 * without decoding data.
 */
export function countSkippedOffsets(
  records: Uint8Array,
  nextOffset: number,
  abortedTransactions: readonly AbortedTransaction[] | null,
): { readonly count: number; readonly nextOffset: number } {
  const skipped = { count: 0, nextOffset }
  const aborted = new AbortedBatchFilter(abortedTransactions ?? [])
  forEachBatch(records, (header, batchStart) => {
    skipped.nextOffset = header.lastOffset + 1
    if (aborted.isAborted(header, records, batchStart) || header.isControl)
      skipped.count += skipped.nextOffset - Math.max(header.baseOffset, nextOffset)
  })
  return skipped
}

/**
 * Identifies the batches of aborted transactions. Call `isAborted` for each batch, in offset order.
 */
export class AbortedBatchFilter {
  readonly #upcomingTransactions: AbortedTransaction[]
  readonly #abortedProducerIds = new Set<number>()

  constructor(transactions: readonly AbortedTransaction[]) {
    // Brokers may list them in marker order rather than by first offset.
    this.#upcomingTransactions = [...transactions].sort((a, b) => b.firstOffset - a.firstOffset)
  }

  isAborted(header: BatchHeader, records: Uint8Array, batchStart: number): boolean {
    for (
      let next = this.#upcomingTransactions.at(-1);
      next !== undefined;
      next = this.#upcomingTransactions.at(-1)
    ) {
      if (next.firstOffset > header.lastOffset) break
      this.#abortedProducerIds.add(next.producerId)
      this.#upcomingTransactions.pop()
    }
    if (!header.isTransactional || !this.#abortedProducerIds.has(header.producerId)) return false
    if (header.isControl && isAbortMarker(records, batchStart))
      this.#abortedProducerIds.delete(header.producerId)
    return true
  }
}

function isAbortMarker(records: Uint8Array, batchStart: number): boolean {
  const key = decodeBatch(records, batchStart).records[0]?.key ?? null
  return key !== null && key.length >= 4 && key[markerTypeOffset + 1] === abortMarker
}
