/**
 * An upload has gaps where its leader was compacted or salvaged, and another replica may still have
 * those records. Nothing shows which of the two caused a gap, so they are never deleted. Their
 * segments are quarantined, and the operator decides.
 */
import type { Stray } from '@trimaran/log'
import { isTieredTopic } from '@trimaran/metadata'
import type { TierContext } from '@trimaran/tiering/context'
import { intersect, isEmpty } from '@trimaran/tiering/audit/losses'
import type { OffsetRange } from '@trimaran/tiering/deletion/rule'
import { readChunk } from '@trimaran/tiering/format/chunk'
import type { ChunkEntry } from '@trimaran/tiering/format/manifest'
import { findUniqueRecords } from '@trimaran/tiering/ownership/compare-records'
import type { Partition } from '../partition.ts'

/** Returns the span of the replica's records within `range` that an uploaded chunk lacks. */
export async function uniqueRecordsIn(
  { store }: TierContext,
  { log }: Partition,
  range: OffsetRange,
  [key, chunk]: readonly [string, ChunkEntry],
): Promise<OffsetRange | null> {
  const local = { baseOffset: log.logStartOffset, endOffset: log.logEndOffset }
  const common = intersect(intersect(range, local), chunk)
  if (isEmpty(common)) return null
  const { records } = await readChunk(store, key, chunk)
  return findUniqueRecords(log, records, common.baseOffset, common.endOffset)
}

/** Names no topic, because the reader may not be authorized to describe it. */
export function uniqueRecordWarnings(
  { brokerId, image }: TierContext,
  strays: Iterable<Stray>,
): string[] {
  const { length } = [...strays].filter(
    ({ reason, restoredAtMs, topic }) =>
      reason === 'unverified' && restoredAtMs === null && isTieredTopic(image(), topic),
  )
  if (length === 0) return []
  return [
    `Node ${brokerId} has quarantined records that tiered storage may lack, in ${length} stray ` +
      `${length === 1 ? 'directory' : 'directories'}. They use disk space until you decide. Find ` +
      'the paths with "trimaran strays list". If the partition has reported data loss, pass them ' +
      'to "trimaran strays restore". Otherwise compaction removed the records from the uploaded ' +
      'copy, so pass them to "trimaran strays delete".',
  ]
}
