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
