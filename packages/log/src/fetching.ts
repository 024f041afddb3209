import { emptyBytes, type Offset, type ProducerId } from '@trimaran/common'
import {
  batchBaseOffset,
  batchSizeBytes,
  isTransactionalBatch,
  readBatchHeader,
} from '@trimaran/protocol'
import type { LogState } from './log-state.ts'
import { abortedBetween } from './segment/aborted-lookup.ts'
import type { Reading } from './segment/reading.ts'
import type { ReadLimits } from './segment/segment.ts'

export interface FetchLimits extends ReadLimits {
  /** A replica gets every batch. A consumer is spared emptied ones, and may need the aborted transactions. */
  readonly reader: 'replica' | 'readUncommitted' | 'readCommitted'
}

export interface Fetched {
  /** Whole batches. They may be a view: do not change them. */
  readonly records: Uint8Array
  /** What a reader of committed records must know about these batches; null for other readers. */
  readonly abortedTransactions: { producerId: ProducerId; firstOffset: Offset }[] | null
}

export const nothingFetched = ({ reader }: Pick<FetchLimits, 'reader'>): Fetched => ({
  records: emptyBytes,
  abortedTransactions: reader === 'readCommitted' ? [] : null,
})

/** Returns true if `readFetch` needs no file. */
export function isInMemory(
  state: LogState,
  offset: Offset,
  reader: FetchLimits['reader'],
): boolean {
  if (state.tail?.reaches(offset) !== true) return false
  const { segments } = state
  if (reader !== 'readCommitted') return true
  for (let number = segments.floor(offset); number < segments.all.length - 1; number++)
    if (segments.at(number).indexes === null) return false
  return true
}

export function* readFetch(state: LogState, offset: Offset, limits: FetchLimits): Reading<Fetched> {
  const { segments } = state
  let records = state.tail?.read(offset, limits) ?? (yield* segments.read(offset, limits))
  if (limits.reader === 'replica') return { records, abortedTransactions: null }
  // Some clients, such as kafkajs, go on after the last record that they got, so batches without records would stop them
  // for ever. Emptied batches are therefore skipped, unless nothing follows them.
  let next = endOfEmptied(records)
  for (; next !== null && next < limits.endOffset; next = endOfEmptied(records)) {
    const more = state.tail?.read(next, limits) ?? (yield* segments.read(next, limits))
    if (more.length === 0) break
    records = more
  }
  if (limits.reader === 'readUncommitted') return { records, abortedTransactions: null }
  // Many clients read with read_committed by default, so batches without a transaction cost no look at an index.
  const last = lastTransactionalOffset(records)
  const abortedTransactions = last < 0 ? [] : yield* abortedBetween(segments, offset, last + 1)
  return { records, abortedTransactions }
}

/** Returns the base offset of the last batch that belongs to a transaction; −1 if none does. */
function lastTransactionalOffset(batches: Uint8Array): Offset {
  let lastAt = -1
  for (let at = 0; at < batches.length; at += batchSizeBytes(batches, at)) {
    if (isTransactionalBatch(batches, at)) lastAt = at
  }
  return lastAt < 0 ? -1 : batchBaseOffset(batches, lastAt)
}

/** The end offset of batches that compaction has emptied; null if one of them has records, or if there is none. */
export function endOfEmptied(batches: Uint8Array): Offset | null {
  let endOffset: Offset | null = null
  for (let at = 0; at < batches.length;) {
    const { recordCount, sizeBytes, lastOffset } = readBatchHeader(batches, at)
    if (recordCount > 0) return null
    endOffset = lastOffset + 1
    at += sizeBytes
  }
  return endOffset
}

/** Returns the offset at which a read goes on after these batches, which were read from `offset`. */
export function offsetAfter(batches: Uint8Array, offset: Offset): Offset {
  let last = -1
  for (let at = 0; at < batches.length; at += batchSizeBytes(batches, at)) last = at
  return last < 0 ? offset : readBatchHeader(batches, last).lastOffset + 1
}

/** Returns the first of the batches, as far as they fit into an answer that has less room than they were read for. */
export function batchesWithin(
  batches: Uint8Array,
  { maxBytes, minOneBatch }: Pick<ReadLimits, 'maxBytes' | 'minOneBatch'>,
): Uint8Array {
  if (batches.length <= maxBytes) return batches
  let end = 0
  while (end < batches.length) {
    const next = end + batchSizeBytes(batches, end)
    if (next > maxBytes && !(minOneBatch && end === 0)) break
    end = next
  }
  return end === 0 ? emptyBytes : batches.subarray(0, end)
}
