/**
 * While a topic is tiered, the local logs of its replicas start at different offsets. Disabling
 * discards the remote records, so the replica whose log starts earliest has the last copy of some.
 * The others record those offsets as a missing prefix, which keeps them from making followers
 * delete the records, and moves leadership to that replica.
 */
import type { Offset } from '@trimaran/common'
import { setTieredPrefix } from '@trimaran/log/tiering'
import type { Partition } from '../partition.ts'
import type { Services } from '../services.ts'

/** Records on disk that the log relies on the bucket, because its broker may miss the disabling. */
export function noteTieredPrefix({ log, logStartOffset }: Partition): void {
  if (logStartOffset < log.logStartOffset && !log.isClosed) setTieredPrefix(log, true)
}

/** Makes the replica defer to any other whose local log has offsets from `startOffset` on. */
export function deferToLongerLogs(
  { missingPrefixes }: Services<'missingPrefixes'>,
  { log, replicas }: Partition,
  startOffset: Offset,
): void {
  if (replicas.length > 1) missingPrefixes.setIntentionallyDeletedBelow(log, startOffset, true)
  setTieredPrefix(log, false)
}
