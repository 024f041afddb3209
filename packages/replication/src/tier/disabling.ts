/**
 * While a topic is tiered, the local logs of its replicas start at different offsets. Disabling
 * discards the remote records, so the replica whose log starts earliest has the last copy of some.
 * The others record those offsets as a missing prefix, which keeps them from making followers
 * delete the records, and moves leadership to that replica.
 */
import type { Offset } from '@trimaran/common'
import { setTieredPrefix } from '@trimaran/log/tiering'
import { errorCodes } from '@trimaran/protocol'
import type { Partition } from '../partition.ts'
import type { Services } from '../services.ts'

/** Records on disk that the log relies on the bucket, because its broker may miss the disabling. */
export function noteTieredPrefix({ log, logStartOffset }: Partition): void {
  if (logStartOffset < log.logStartOffset && !log.isClosed) setTieredPrefix(log, true)
}

/** Makes the replica defer to any other whose local log has offsets from `startOffset` on. */
export function deferToLongerLogs(
  { missingPrefixes, logEvent }: Services<'missingPrefixes' | 'logEvent'>,
  partition: Partition,
  startOffset: Offset,
): void {
  const { log, replicas, leading, logStartOffset } = partition
  if (replicas.length > 1) missingPrefixes.setIntentionallyDeletedBelow(log, startOffset, true)
  setTieredPrefix(log, false)
  if (startOffset >= logStartOffset || missingPrefixes.get(log) === null) return
  const fields = { topic: log.topicName, partition: log.partition, logStartOffset }
  logEvent('info', 'tiered storage is disabled; other replicas may have older records', fields)
  // Consumers that saw this log start offset would skip to it.
  if (leading) partition.servingMode = 'standby'
}

/** Returns a retriable fetch error if another replica may have the offset, and otherwise null. */
export function errorBelowLogStart(
  { missingPrefixes }: Services<'missingPrefixes'>,
  { log, leading }: Partition,
  offset: Offset,
): number | null {
  const prefix = missingPrefixes.get(log)
  if (!prefix?.isTiered || offset < prefix.fromOffset) return null
  if (leading === null) return errorCodes.NOT_LEADER_OR_FOLLOWER
  // The start offset of a follower that has not fetched from this leader is −1.
  const mayExist = leading.followerProgress.some(each => each.logStartOffset <= offset)
  return mayExist ? errorCodes.OFFSET_NOT_AVAILABLE : null
}

/** Names no topic, because the reader may not be authorized to describe it. */
export function shortLogWarnings({
  brokerId,
  missingPrefixes,
}: Services<'brokerId' | 'missingPrefixes'>): string[] {
  const { length } = missingPrefixes.all().filter(([, { isTiered }]) => isTiered)
  if (length === 0) return []
  return [
    `Node ${brokerId} lacks the oldest records of ${length} of its replicas. They are no longer ` +
      'in tiered storage, so they are under-replicated until retention deletes them, and their ' +
      "consumers wait while no replica that has them is in sync. The node's log output lists the " +
      'partitions. To delete the records, run kafka-delete-records up to the logged ' +
      'logStartOffset. To replicate them, reassign the partition away from this node and back.',
  ]
}
