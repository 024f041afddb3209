/**
 * Compaction removes a tombstone or a marker only while all replicas have it, but a replica may lose it afterwards, in a
 * power cut or when its disk is restored from a backup. It would keep a deleted key, or an open transaction, for ever.
 */
import type { Offset, ProducerId } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import { type BatchHeader, forEachBatch, ProtocolError } from '@trimaran/protocol'

/** By default a record's timestamp may be an hour ahead. The second hour is for the clocks of the brokers. */
const clockMarginMs = 2 * 3_600_000

/** What was written before this time may have been removed by now. */
const expiredBeforeMs = (log: PartitionLog, nowWallMs: number): number =>
  nowWallMs - log.config.deleteRetentionMs + clockMarginMs

/**
 * True if compaction has removed records from what follows the log's end, and one of them may have been a tombstone. A
 * tombstone there is younger than the log's records, so it still exists if they are young enough.
 */
export function mayMissTombstone(
  log: PartitionLog,
  records: Uint8Array,
  nowWallMs: number,
): boolean {
  if (log.newestTimestampMs >= expiredBeforeMs(log, nowWallMs)) return false
  return someBatch(
    records,
    log.logEndOffset,
    ({ lastOffset, recordCount }, next) => recordCount <= lastOffset - next,
  )
}

/**
 * Returns the producers whose transaction began below `copiedFrom`, is still open in this log, and is so old that
 * compaction may have removed its marker from the leader's log.
 */
export function oldOpenTransactions(
  log: PartitionLog,
  copiedFrom: Offset,
  nowWallMs: number,
): Set<ProducerId> {
  const writtenBeforeMs = expiredBeforeMs(log, nowWallMs)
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
  return someBatch(records, from, ({ baseOffset, recordCount, producerId, isControl }, next) => {
    // An empty batch without a producer stands for the removed last batch of a segment or a leader epoch.
    const hasGap = open.size > 0 && (baseOffset > next || (recordCount === 0 && producerId < 0))
    if (isControl) open.delete(producerId)
    return hasGap
  })
}

/** `holds` gets each batch with the offset at which the one before it ends. */
function someBatch(
  records: Uint8Array,
  from: Offset,
  holds: (header: BatchHeader, next: Offset) => boolean,
): boolean {
  let next = from
  let isFound = false
  try {
    forEachBatch(records, header => {
      isFound ||= holds(header, next)
      next = header.lastOffset + 1
    })
  } catch (error) {
    // The append refuses damaged records, and reports them.
    if (error instanceof ProtocolError) return false
    throw error
  }
  return isFound
}
