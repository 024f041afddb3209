import type { NodeReplica } from '@trimaran/admin/nodes'

/**
 * Returns the offset at which a replica diverges from the leader, by leader epoch (KIP-101), or
 * null. A replica that is merely longer in the leader's epoch has not diverged; it was sampled a
 * moment later.
 */
export function findDivergence(replica: NodeReplica, leader: NodeReplica | null): number | null {
  if (leader === null) return null
  for (const [at, { epoch, startOffset }] of replica.epochs.entries()) {
    if (epoch >= leader.leaderEpoch) return null
    // The leader has no records of this epoch, although its log reaches back to an earlier one.
    const isSkipped =
      leader.epochs.some(each => each.epoch < epoch) &&
      !leader.epochs.some(each => each.epoch === epoch)
    if (isSkipped) return startOffset
    const leaderEpochEndOffset =
      leader.epochs.find(each => each.epoch > epoch)?.startOffset ?? leader.logEndOffset
    if (leaderEpochEndOffset < (replica.epochs[at + 1]?.startOffset ?? replica.logEndOffset))
      return Math.max(startOffset, leaderEpochEndOffset)
  }
  return null
}
