/** Builds the result of a consumer fetch for one partition. */
import { emptyBytes, freeBuffer, isBytes, isOwned } from '@trimaran/common'
import { errorCodes, passThroughBytesMin } from '@trimaran/protocol'
import type { Partition } from '../partition.ts'
import type { FetchResult, Isolation } from '../types.ts'
import type { SourceResult } from './fetch-source.ts'

/**
 * A response may sit in its socket for a long time, and a view retains its entire buffer. Views
 * that waste more than this ratio are copied.
 */
const wasteFactorMax = 4

export function copyIfSparse(view: Uint8Array): Uint8Array {
  if (view.buffer.byteLength <= view.length * wasteFactorMax) return view
  const copy = new Uint8Array(view)
  freeBuffer(view)
  return copy
}

/** The encoder of the response copies a small view anyway, but would not free its buffer. */
const toResponseRecords = (view: Uint8Array): Uint8Array =>
  view.length < passThroughBytesMin && !isOwned(view) ? view : copyIfSparse(view)

export const noRecords: SourceResult = { records: emptyBytes, abortedTransactions: null }
const noCommittedRecords: SourceResult = { records: emptyBytes, abortedTransactions: [] }

export function toResult(partition: Partition, read: SourceResult): FetchResult {
  const { errorCode = errorCodes.NONE, records, abortedTransactions, waitsFor } = read
  const result = {
    errorCode,
    highWatermark: partition.highWatermark,
    lastStableOffset: partition.lastStableOffset,
    logStartOffset: partition.logStartOffset,
    abortedTransactions,
    records: isBytes(records) ? toResponseRecords(records) : records,
    diverging: null,
  }
  return waitsFor === undefined ? result : { ...result, waitsFor }
}

/**
 * Most partitions of a delayed fetch have no records in any of its attempts, so all fetches share
 * that result for as long as the partition's offsets stay the same.
 */
export function emptyResult(partition: Partition, isolation: Isolation): FetchResult {
  const read = isolation === 'readCommitted' ? noCommittedRecords : noRecords
  const { waiters } = partition
  if (waiters === null) return toResult(partition, read)
  const last = waiters.lastEmptyResult
  const isCurrent =
    last !== null &&
    last.abortedTransactions === read.abortedTransactions &&
    last.highWatermark === partition.highWatermark &&
    last.lastStableOffset === partition.lastStableOffset &&
    last.logStartOffset === partition.logStartOffset
  return isCurrent ? last : (waiters.lastEmptyResult = toResult(partition, read))
}
