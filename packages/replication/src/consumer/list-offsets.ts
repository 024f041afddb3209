import type { RecordPosition } from '@trimaran/log'
import { errorCodes } from '@trimaran/protocol'
import type { Partition } from '../partition.ts'
import { type ListOffsetRequest, type ListOffsetResult, listOffsetTimestamps } from '../types.ts'

export interface RemoteTimeLookups {
  /** Searches tiered storage and the local log. */
  search(
    partition: Partition,
    target: number | 'largest',
    deadlineMs?: number,
  ): Promise<RecordPosition | null | { readonly errorCode: number }>
}

/** The timestamp that asks for the first offset that is not uploaded yet (KIP-1023). */
const earliestPendingUpload = -6

const noOffset = { offset: -1, timestampMs: -1, leaderEpoch: -1 } as const

export const listOffsetError = (errorCode: number): ListOffsetResult => ({ errorCode, ...noOffset })

/** Returns the timestamp to search for, or null if the request needs no search. */
export function searchTimestamp({ timestamp }: ListOffsetRequest): number | 'largest' | null {
  if (timestamp === listOffsetTimestamps.maxTimestamp) return 'largest'
  return timestamp < 0 ? null : timestamp
}

/**
 * Responds from the leader's log, up to the offset visible to consumers. Until a new leader's high
 * watermark reaches the start of its epoch, it may trail what the previous leader exposed, so the
 * end offset is unavailable (KIP-207).
 */
export function listOffset(
  partition: Partition,
  request: ListOffsetRequest,
  search: (target: number | 'largest') => RecordPosition | null,
): ListOffsetResult {
  const { log, leading } = partition
  if (!leading) return listOffsetError(errorCodes.NOT_LEADER_OR_FOLLOWER)
  const end =
    request.isolation === 'readCommitted' ? partition.lastStableOffset : partition.highWatermark
  const isEndKnown = partition.highWatermark >= leading.epochStartOffset
  const resultAt = (offset: number, leaderEpoch: number, timestampMs = -1): ListOffsetResult => ({
    errorCode: errorCodes.NONE,
    offset,
    timestampMs,
    leaderEpoch,
  })
  const withEpoch = (offset: number): ListOffsetResult =>
    resultAt(offset, partition.leaderEpochAt(offset))
  const { logStartOffset } = partition
  const tieredEndOffset = partition.remote?.endOffset ?? 0
  switch (request.timestamp) {
    case listOffsetTimestamps.latest:
      return isEndKnown
        ? resultAt(end, leading.leaderEpoch)
        : listOffsetError(errorCodes.OFFSET_NOT_AVAILABLE)
    case listOffsetTimestamps.earliest:
      return withEpoch(logStartOffset)
    case listOffsetTimestamps.earliestLocal:
      return withEpoch(Math.max(logStartOffset, log.logStartOffset))
    case listOffsetTimestamps.latestTiered:
      return tieredEndOffset === 0 ? resultAt(-1, -1) : withEpoch(tieredEndOffset - 1)
    case earliestPendingUpload:
      return tieredEndOffset === 0
        ? resultAt(-1, -1)
        : withEpoch(Math.max(logStartOffset, tieredEndOffset))
    default: {
      const target = searchTimestamp(request)
      if (target === null) return listOffsetError(errorCodes.UNSUPPORTED_VERSION)
      const found = search(target)
      if (found && found.offset < end)
        return resultAt(found.offset, found.leaderEpoch, found.timestampMs)
      return isEndKnown ? resultAt(-1, -1) : listOffsetError(errorCodes.OFFSET_NOT_AVAILABLE)
    }
  }
}
