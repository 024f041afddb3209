/** Reduces one partition's part of a Fetch response to its committed batches. */
import { ClusterError, noEpoch, runToCompletion } from '@trimaran/common'
import {
  batchBaseOffset,
  forEachBatch,
  MAGIC,
  MAGIC_OFFSET,
  ProtocolError,
} from '@trimaran/protocol'
import { committedBatches } from '@trimaran/protocol/committed-batches'
import type { LogBounds, requestRecords } from '../requests.ts'
import type { Route } from './routes.ts'
import { type Stop, stopOf } from './stops.ts'

interface Batches {
  /** The committed batches, without producer fields. */
  readonly records: Uint8Array
  /** The offset range of `records`, or null if it is empty. */
  readonly range: readonly [start: number, end: number] | null
  /** The end and the leader epoch of the last batch that was read, even if it was dropped. */
  readonly endOffset: number
  readonly epoch: number
  /** Whether compaction has removed any record between the fetch offset and `endOffset`. */
  readonly isCompacted: boolean
  readonly stop: Stop | null
}

/** One partition's part of a Fetch response. */
export interface Chunk extends Batches {
  readonly source: LogBounds
  readonly fetchedBytes: number
  readonly requestedAtMs: number
  readonly receivedAtMs: number
}

type PartitionResponse = Awaited<ReturnType<typeof requestRecords>>[number]

export function filterBatches(
  route: Route,
  fetchOffset: number,
  { records: fetched, abortedTransactions }: PartitionResponse,
): Batches {
  const read = { endOffset: fetchOffset, epoch: noEpoch, isCompacted: false }
  const nothing = { ...read, records: new Uint8Array(), range: null, stop: null }
  if (fetched === null || fetched.length === 0) return nothing
  let length = 0
  // A message in an old format can be shorter than a batch header, so it may look truncated.
  const checkFormat = (): Stop | null =>
    (fetched[length + MAGIC_OFFSET] ?? MAGIC) < MAGIC
      ? stopOf('old-format', route, read.endOffset)
      : null
  try {
    forEachBatch(
      fetched,
      ({ baseOffset, lastOffset, recordCount, partitionLeaderEpoch, sizeBytes }) => {
        // The checksum does not cover the base offset.
        if ((length === 0 ? lastOffset : baseOffset) < read.endOffset)
          throw new ProtocolError(`the batch at offset ${baseOffset} is out of order`)
        read.isCompacted ||= recordCount <= lastOffset - Math.min(baseOffset, read.endOffset)
        read.endOffset = lastOffset + 1
        read.epoch = partitionLeaderEpoch
        length += sizeBytes
      },
    )
    if (length === 0) return { ...nothing, stop: checkFormat() }
    const complete = { records: fetched.subarray(0, length), abortedTransactions }
    const records = runToCompletion(committedBatches(complete, route.name))
    let end = 0
    forEachBatch(records, header => void (end = header.lastOffset + 1))
    return {
      ...read,
      records,
      range: end === 0 ? null : [batchBaseOffset(records, 0), end],
      stop: null,
    }
  } catch (error) {
    if (!(error instanceof ProtocolError || error instanceof ClusterError)) throw error
    return {
      ...nothing,
      stop: checkFormat() ?? stopOf('corrupt', route, fetchOffset, error.message),
    }
  }
}
