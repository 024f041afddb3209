import {
  decodeBatch,
  forEachBatch,
  type BatchHeader,
  type DecodedRecord,
  type TimestampType,
  verifyBatchCrc,
} from '@trimaran/protocol'
import { ClientError } from './errors.ts'

/** A record, with the type of its timestamp. */
export interface FetchedRecord extends DecodedRecord {
  readonly timestampType: TimestampType
  /** The leader epoch of the record's batch, or −1 if unknown. */
  readonly leaderEpoch: number
}

/** An aborted transaction and the offset of its first record. */
export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: number
}

/** A broker sent a batch with a wrong checksum. */
export class CorruptBatchError extends ClientError {}

/** A control record's key is a 2-byte version followed by a 2-byte type. */
const markerTypeOffset = 2
const abortMarker = 0

/**
 * Decodes one partition of a Fetch response, and returns the records from `nextOffset` on and the
 * next fetch offset. Brokers send complete batches, so earlier records are skipped, as are control
 * batches. Aborted records are skipped if `abortedTransactions` is given.
 */
export function decodeFetchedRecords(
  records: Uint8Array,
  nextOffset: number,
  abortedTransactions: readonly AbortedTransaction[] | null,
  partitionName: string,
): { readonly records: FetchedRecord[]; readonly nextOffset: number } {
  const visible: FetchedRecord[] = []
  let next = nextOffset
  const aborted = new AbortedBatchFilter(abortedTransactions ?? [])
  forEachBatch(records, (header, batchStart) => {
    // With zero-copy fetch, brokers do not verify every batch that they send.
    if (!verifyBatchCrc(records, batchStart, header.sizeBytes))
      throw new CorruptBatchError(
        `${partitionName}: the batch at offset ${header.baseOffset} is corrupt (checksum ` +
          'mismatch). Retry in a minute, and run `trimaran why` if it fails again',
      )
    if (!aborted.isAborted(header, records, batchStart) && !header.isControl) {
      const { timestampType, partitionLeaderEpoch: leaderEpoch } = header
      for (const record of decodeBatch(records, batchStart).records) {
        if (record.offset >= nextOffset) visible.push({ ...record, timestampType, leaderEpoch })
      }
    }
    next = Math.max(next, header.lastOffset + 1)
  })
  return { records: visible, nextOffset: next }
}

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
