import type { Offset, ProducerId } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import { forEachBatch, ProtocolError } from '@trimaran/protocol'

/** By default a record's timestamp may be an hour ahead. The second hour is for the clocks of the brokers. */
const clockMarginMs = 2 * 3_600_000

/**
 * Returns the producers whose transaction began below `copiedFrom`, is still open in this log, and is so old that
 * compaction may have removed its marker from the leader's log.
 */
export function oldOpenTransactions(
  log: PartitionLog,
  copiedFrom: Offset,
  nowWallMs: number,
): Set<ProducerId> {
  const writtenBeforeMs = nowWallMs - log.config.deleteRetentionMs + clockMarginMs
  const producerIds = new Set<ProducerId>()
  for (const {
    producerId,
    currentTransactionFirstOffset,
    lastTimestampMs,
  } of log.openTransactions()) {
    if (currentTransactionFirstOffset < copiedFrom && lastTimestampMs < writtenBeforeMs)
      producerIds.add(producerId)
  }
  return producerIds
}

/**
 * True if offsets are missing between `from` and the marker of one of these producers. Compaction may have removed an
 * earlier marker there.
 */
export function hasGapBeforeMarkers(
  records: Uint8Array,
  from: Offset,
  producerIds: ReadonlySet<ProducerId>,
): boolean {
  const open = new Set(producerIds)
  let next = from
  let hasGap = false
  try {
    forEachBatch(records, ({ baseOffset, lastOffset, recordCount, producerId, isControl }) => {
      // An empty batch without a producer stands for the removed last batch of a segment or a leader epoch.
      hasGap ||= open.size > 0 && (baseOffset > next || (recordCount === 0 && producerId < 0))
      if (isControl) open.delete(producerId)
      next = lastOffset + 1
    })
  } catch (error) {
    // The append refuses damaged records, and reports them.
    if (error instanceof ProtocolError) return false
    throw error
  }
  return hasGap
}
