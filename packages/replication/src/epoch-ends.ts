/** Leader epoch lookups, which find the offset at which two logs diverge (KIP-101, KIP-279). */
import { type LeaderEpoch, noEpoch, type Offset } from '@trimaran/common'

/** A leader epoch, and the offset after its last record. Both are −1 if the epoch is unknown. */
export interface EpochEnd {
  readonly epoch: LeaderEpoch
  readonly endOffset: Offset
}

/**
 * The view of a log that truncation needs. A follower passes its `PartitionLog`, a leader its
 * `Partition`.
 */
export interface EpochView {
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** −1 if the log has no epochs. */
  readonly latestEpoch: LeaderEpoch
  endOffsetForEpoch(epoch: LeaderEpoch): EpochEnd
}

/**
 * Returns the leader's largest epoch not above `epoch`, and its end offset (KIP-101, KIP-279). A
 * log records an epoch only with its first batch, but the leader's current epoch starts at its
 * election even without records. Kafka checkpoints that start offset and returns the same result.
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
  const floorEpoch = latestEpoch === noEpoch ? epoch : latestEpoch
  return { epoch: floorEpoch, endOffset: leading.epochStartOffset }
}

/**
 * Returns a follower's truncation offset (KIP-101, KIP-279): the lower of the two logs' end offsets
 * for the epoch that the leader returned. If the follower does not have that epoch, it uses its
 * next lower one, and the next fetch checks again. Returns −1 if the follower's log starts with
 * epochs that the leader never had, so that nothing can be kept.
 */
export function truncationOffset(leader: EpochEnd, log: EpochView): Offset {
  // The log has no records in epochs above its latest, so the latest epoch ends at the log end
  // offset.
  const followerEnd = log.endOffsetForEpoch(Math.min(leader.epoch, log.latestEpoch))
  if (followerEnd.endOffset < 0) return -1
  const toOffset = Math.min(leader.endOffset, followerEnd.endOffset, log.logEndOffset)
  return toOffset < log.logStartOffset ? -1 : toOffset
}

/**
 * Finds where a reader's log, whose last record has `lastFetchedEpoch`, diverges from this one.
 * Returns null if the logs match below the fetch offset, and 'unknown' if that epoch is older than
 * any in this log.
 */
export function findDivergingEpoch(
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

/**
 * Raises an epoch's end offset to the log start offset, as Kafka does. It can be lower if the
 * oldest segments were deleted manually. A consumer that resumed there would be out of range, and
 * might reset to the latest offset.
 */
export const clampToLogStart = (end: EpochEnd, { logStartOffset }: EpochView): EpochEnd =>
  end.endOffset < 0 ? end : { ...end, endOffset: Math.max(end.endOffset, logStartOffset) }

/** Like `findDivergingEpoch`, but ignores divergence below the log start offset. */
export function findConsumerDivergence(
  fetchOffset: Offset,
  lastFetchedEpoch: LeaderEpoch,
  log: EpochView,
): EpochEnd | 'unknown' | null {
  const end = findDivergingEpoch(fetchOffset, lastFetchedEpoch, log)
  if (end === null || end === 'unknown' || end.endOffset > log.logStartOffset) return end
  return fetchOffset > log.logStartOffset ? clampToLogStart(end, log) : null
}
