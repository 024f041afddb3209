import { type LeaderEpoch, noEpoch, type Offset } from '@trimaran/common'

/** A leader epoch, and the offset after its last record. Both are −1 if the epoch is unknown. */
export interface EpochEnd {
  readonly epoch: LeaderEpoch
  readonly endOffset: Offset
}

/** Truncation needs this much of a log. A follower passes its `PartitionLog`, a leader its `Partition`. */
export interface EpochView {
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** The epoch is −1 if the log knows no epoch. */
  readonly latestEpoch: LeaderEpoch
  endOffsetForEpoch(epoch: LeaderEpoch): EpochEnd
}

/**
 * Finds where `epoch` ends in a leader's log: the largest epoch that it knows up to `epoch`, and the end of that one
 * (KIP-101, KIP-279). A log knows only the epochs of its batches, but the leader's own begins at its election, with or
 * without records. Kafka writes that start down, and answers the same.
 */
export function endOffsetAtLeader(
  epoch: LeaderEpoch,
  log: EpochView,
  leading: { readonly leaderEpoch: LeaderEpoch; readonly epochStartOffset: Offset },
): EpochEnd {
  const { latestEpoch } = log
  if (epoch <= latestEpoch) return log.endOffsetForEpoch(epoch)
  if (epoch === leading.leaderEpoch) return { epoch, endOffset: log.logEndOffset }
  if (epoch > leading.leaderEpoch || epoch < 0) return { epoch: noEpoch, endOffset: -1 }
  const known = latestEpoch === noEpoch ? epoch : latestEpoch
  return { epoch: known, endOffset: leading.epochStartOffset }
}

/**
 * Where a follower truncates (KIP-101, KIP-279). The two logs agree at most up to the lower of their two ends of the
 * epoch that the leader has named. If the follower does not know that epoch, its largest smaller one counts, and the
 * next fetch asks about that. The result is −1 if the follower's log begins with epochs that the leader never had, so
 * nothing of it can be kept.
 */
export function truncationOffset(leader: EpochEnd, log: EpochView): Offset {
  // An epoch above the log's latest one has no record in it, so the latest epoch ends at the log's end.
  const own = log.endOffsetForEpoch(Math.min(leader.epoch, log.latestEpoch))
  if (own.endOffset < 0) return -1
  const toOffset = Math.min(leader.endOffset, own.endOffset, log.logEndOffset)
  return toOffset < log.logStartOffset ? -1 : toOffset
}

/**
 * Finds where the log of a reader diverges from this one, if the reader's last record has `lastFetchedEpoch`. Returns
 * null if the two are equal below its fetch offset, and 'unknown' if this log does not reach back to that epoch.
 */
export function divergenceOf(
  fetchOffset: Offset,
  lastFetchedEpoch: LeaderEpoch,
  log: EpochView,
): EpochEnd | 'unknown' | null {
  if (lastFetchedEpoch < 0) return null
  if (lastFetchedEpoch === log.latestEpoch && fetchOffset <= log.logEndOffset) return null
  const end = log.endOffsetForEpoch(lastFetchedEpoch)
  if (end.endOffset < 0) return 'unknown'
  return end.epoch < lastFetchedEpoch || end.endOffset < fetchOffset ? end : null
}
