import type { Steps } from '@trimaran/common'
import { offsetAfter } from '@trimaran/log'
import type { FetchResult } from '../types.ts'
import type { FittedRequest } from './fetch-memory.ts'
import { visibleEndOffset } from './fetch-source.ts'
import type { LoadedReads } from './file-fetches.ts'

/**
 * One attempt to complete a fetch. `files` holds the disk reads that were done for it. With 'wait',
 * records that are not in memory are read synchronously instead, blocking the event loop.
 */
export interface Attempt extends FittedRequest {
  readonly files: LoadedReads | 'wait'
  /**
   * Set if the first records of the response were on disk and not loaded. Between the steps of a
   * wide fetch, records can leave the tail cache, and loaded ones can become invalid.
   */
  hasMissedRead: boolean
  /** The results of the partitions that have been read, which the fields below summarize. */
  readonly results: FetchResult[]
  sizeBytes: number
  /** Excludes file regions. */
  memoryBytes: number
  /** Excludes batches that compaction has emptied. */
  usefulBytes: number
  /** The number of partitions whose records did not fit. */
  missCount: number
  /** True if a result has an error or a divergence that must not wait. */
  isUrgent: boolean
}

export const toAttempt = (
  { request, hasCapacity, isReduced = false }: FittedRequest,
  files: Attempt['files'],
): Attempt => ({
  request,
  hasCapacity,
  isReduced,
  files,
  hasMissedRead: false,
  results: [],
  sizeBytes: 0,
  memoryBytes: 0,
  usefulBytes: 0,
  missCount: 0,
  isUrgent: false,
})

/**
 * True if the fetch should respond although it has less than `minBytes`, because more records are
 * available. Complete batches rarely fill a limit exactly, so a partition with more data counts
 * as its full limit, as in Kafka. If all partitions have more data, waiting cannot enlarge the
 * response.
 */
export function* hasBacklog({ request, files, isReduced, results }: Attempt): Steps<boolean> {
  let availableBytes = 0
  let allHaveMore = true
  for (const [index, part] of request.partitions.entries()) {
    const result = results[index] as FetchResult
    // Records that arrived during the read are not a backlog: they wake the fetch, which then
    // reads them.
    const loaded = files === 'wait' ? undefined : files.get(part)
    const endOffset = loaded?.endOffset ?? visibleEndOffset(result, request.isolation)
    const nextOffset = offsetAfter(result.records, part.fetchOffset)
    const hasMore = nextOffset < endOffset
    // Waiting would release the reservation, and there may be no memory at the deadline.
    if (hasMore && isReduced === true) return true
    availableBytes += Math.max(result.records.length, hasMore ? part.maxBytes : 0)
    allHaveMore &&= hasMore
    if (request.job?.pace.endsStep() === true) yield
  }
  return allHaveMore || availableBytes >= request.minBytes
}
