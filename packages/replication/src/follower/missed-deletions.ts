/**
 * Compaction removes a tombstone or marker only once all replicas have it, but a replica can still
 * lose it later, in a power loss or a restore from backup. If the leader has removed it by then,
 * that replica would keep a deleted key or an open transaction forever. These functions detect that
 * risk, so that the follower can rebuild its log.
 */
import type { Offset, ProducerId } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import type { TopicImage } from '@trimaran/metadata'
import { type BatchHeader, forEachBatch, ProtocolError } from '@trimaran/protocol'

/**
 * Two hours: by default a record's timestamp may be an hour ahead, and another hour allows for
 * clock skew between brokers.
 */
const clockMarginMs = 2 * 3_600_000

/** Tombstones and markers written before the returned time may have been removed by compaction. */
const expiredBeforeMs = (log: PartitionLog, nowWallMs: number): number =>
  nowWallMs - log.config.deleteRetentionMs + clockMarginMs

/**
 * True if this cluster has never removed a tombstone or marker from the topic. Its gaps are then no
 * sign of a missed deletion: they come from a mirror's source, or from a leader that lost records.
 */
export const hasAllDeletions = (topic: TopicImage | undefined): boolean =>
  topic?.isNeverCompacted === true || topic?.mirror?.state === 'mirroring'

/**
 * True if compaction has removed records beyond this log's end, and one of them may have been a
 * tombstone. Such a tombstone is newer than this log's records, so it cannot have expired if they
 * are recent enough.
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
 * Returns the producers whose transaction started below `startedBelow`, is still open in this log,
 * and is so old that compaction may have removed its marker from the leader's log.
 */
export function oldOpenTransactions(
  log: PartitionLog,
  startedBelow: Offset,
  nowWallMs: number,
): Set<ProducerId> {
  const writtenBeforeMs = expiredBeforeMs(log, nowWallMs)
  const producerIds = new Set<ProducerId>()
  for (const {
    producerId,
    currentTransactionFirstOffset,
    lastTimestampMs,
  } of log.openTransactions()) {
    if (currentTransactionFirstOffset < startedBelow && lastTimestampMs < writtenBeforeMs)
      producerIds.add(producerId)
  }
  return producerIds
}

/**
 * True if offsets are missing between `from` and the marker of one of these producers. Compaction
 * may have removed an earlier marker there.
 */
export function hasGapBeforeMarkers(
  records: Uint8Array,
  from: Offset,
  producerIds: ReadonlySet<ProducerId>,
): boolean {
  const open = new Set(producerIds)
  return someBatch(records, from, ({ baseOffset, recordCount, producerId, isControl }, next) => {
    // An empty batch without a producer replaces the removed last batch of a segment or leader
    // epoch.
    const hasGap = open.size > 0 && (baseOffset > next || (recordCount === 0 && producerId < 0))
    if (isControl) open.delete(producerId)
    return hasGap
  })
}

/** `predicate` receives each batch and the end offset of the previous one. */
function someBatch(
  records: Uint8Array,
  from: Offset,
  predicate: (header: BatchHeader, next: Offset) => boolean,
): boolean {
  let next = from
  let isFound = false
  try {
    forEachBatch(records, header => {
      isFound ||= predicate(header, next)
      next = header.lastOffset + 1
    })
  } catch (error) {
    // The append rejects and reports corrupt records.
    if (error instanceof ProtocolError) return false
    throw error
  }
  return isFound
}
