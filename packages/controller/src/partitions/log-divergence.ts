/**
 * Compares the logs that replicas of an offline partition have reported, by their leader epochs.
 */
import type { LeaderEpoch, Offset } from '@trimaran/common'
import type { ReplicaLog } from './replica-reports.ts'

/**
 * Bounds the leader epoch of the record at `offset`. A report omits the epochs of deleted records
 * and all but the most recent ones, and that of a corrupt log has only the epoch of the last
 * record.
 */
function epochBounds(log: ReplicaLog, offset: Offset): { min: LeaderEpoch; max: LeaderEpoch } {
  const { epochStarts, latestEpoch, logEndOffset } = log
  const epoch =
    offset === logEndOffset - 1
      ? latestEpoch
      : epochStarts.findLast(({ startOffset }) => startOffset <= offset)?.epoch
  return { min: epoch ?? 0, max: epoch ?? epochStarts[0]?.epoch ?? latestEpoch }
}

/** Returns the first offset at which two logs provably hold different records, or null. */
export function divergenceOffset(a: ReplicaLog, b: ReplicaLog): Offset | null {
  // Logs that end in the same epoch are both prefixes of the log of that epoch's leader.
  if (a.latestEpoch === b.latestEpoch || a.latestEpoch < 0 || b.latestEpoch < 0) return null
  const differAt = (offset: Offset): boolean => {
    const [first, second] = [epochBounds(a, offset), epochBounds(b, offset)]
    return first.max < second.min || second.max < first.min
  }
  const lastCommon = Math.min(a.logEndOffset, b.logEndOffset) - 1
  if (lastCommon < 0 || !differAt(lastCommon)) return null
  const starts = [...a.epochStarts, ...b.epochStarts].map(({ startOffset }) => startOffset)
  return Math.min(lastCommon, ...starts.filter(differAt))
}

/**
 * True if both logs have records from the same leader epoch. They are then identical below their
 * divergence offset, including records that retention has since deleted.
 */
export const shareAnEpoch = (a: ReplicaLog, b: ReplicaLog): boolean =>
  a.epochStarts.some(({ epoch }) => b.epochStarts.some(start => start.epoch === epoch))
