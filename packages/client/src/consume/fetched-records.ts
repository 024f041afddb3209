import {
  decodeBatch,
  forEachBatch,
  type DecodedRecord,
  type TimestampType,
  verifyBatchCrc,
} from '@trimaran/protocol'
import { AbortedBatchFilter, type AbortedTransaction } from './aborted-batch-filter.ts'
import { ClientError } from '../errors.ts'

export {
  AbortedBatchFilter,
  type AbortedTransaction,
  countSkippedOffsets,
} from './aborted-batch-filter.ts'

/** A record, with the type of its timestamp. */
export interface FetchedRecord extends DecodedRecord {
  readonly timestampType: TimestampType
  /** The leader epoch of the record's batch, or −1 if unknown. */
  readonly leaderEpoch: number
}

/** A broker sent a batch with a wrong checksum. */
export class CorruptBatchError extends ClientError {}

/** A batch with a valid checksum, whose records have not been decoded yet. */
export interface FetchedBatch {
  /** The batch starts at `start` in these bytes. */
  readonly bytes: Uint8Array
  readonly start: number
  /** False for a control batch, and for a batch of an aborted transaction. */
  readonly isVisible: boolean
  /**
   * The offset that was requested. Brokers send complete batches, so earlier records are skipped.
   * Records that repeat an offset of the same response are not, because that would hide a fault.
   */
  readonly fetchOffset: number
  /** The reader's position before this batch. */
  readonly fromOffset: number
  /** The reader's position after this batch. */
  readonly nextOffset: number
}

/**
 * Splits one partition of a Fetch response into batches, and verifies their checksums. Aborted
 * batches are recognized only if `abortedTransactions` is given.
 */
export function splitFetchedBatches(
  bytes: Uint8Array,
  fetchOffset: number,
  abortedTransactions: readonly AbortedTransaction[] | null,
  partitionName: string,
): FetchedBatch[] {
  const batches: FetchedBatch[] = []
  const aborted = new AbortedBatchFilter(abortedTransactions ?? [])
  forEachBatch(bytes, (header, start) => {
    // With zero-copy fetch, brokers do not verify every batch that they send.
    if (!verifyBatchCrc(bytes, start, header.sizeBytes))
      throw new CorruptBatchError(
        `${partitionName}: the batch at offset ${header.baseOffset} is corrupt (checksum ` +
          'mismatch). Retry in a minute, and run `trimaran why` if it fails again',
      )
    const isVisible = !aborted.isAborted(header, bytes, start) && !header.isControl
    const fromOffset = batches.at(-1)?.nextOffset ?? fetchOffset
    const nextOffset = Math.max(fromOffset, header.lastOffset + 1)
    batches.push({ bytes, start, isVisible, fetchOffset, fromOffset, nextOffset })
  })
  return batches
}

/** Calls `visit` for each record of the batch that a consumer receives. */
export function forEachVisibleRecord(
  { bytes, start, isVisible, fetchOffset }: FetchedBatch,
  visit: (record: FetchedRecord) => void,
): void {
  if (!isVisible) return
  const { header, records } = decodeBatch(bytes, start)
  const { timestampType, partitionLeaderEpoch: leaderEpoch } = header
  // The fields are listed, because spreading a record takes longer than decoding it.
  for (const { offset, timestampMs, key, value, headers } of records)
    if (offset >= fetchOffset)
      visit({ offset, timestampMs, key, value, headers, timestampType, leaderEpoch })
}

/**
 * Decodes one partition of a Fetch response, and returns the visible records from `nextOffset` on
 * and the next fetch offset.
 */
export function decodeFetchedRecords(
  records: Uint8Array,
  nextOffset: number,
  abortedTransactions: readonly AbortedTransaction[] | null,
  partitionName: string,
): { readonly records: FetchedRecord[]; readonly nextOffset: number } {
  const batches = splitFetchedBatches(records, nextOffset, abortedTransactions, partitionName)
  const visible: FetchedRecord[] = []
  for (const batch of batches) forEachVisibleRecord(batch, record => visible.push(record))
  return { records: visible, nextOffset: batches.at(-1)?.nextOffset ?? nextOffset }
}
