/** The readiness conditions of a started node, as `/readyz` reports them. */
import { type Replica, toPartitionName } from '@trimaran/broker'
import { type BrokerId, noLeader, type NodeId } from '@trimaran/common'
import { formatCount, formatNumber } from '@trimaran/common/tool'
import { type Image, isBrokerActive, type PartitionImage } from '@trimaran/metadata'
import type { RaftStatus } from '@trimaran/raft'

/** An unmet condition that keeps a node from being ready. */
export interface Wait {
  /**
   * Completes the phrase "waits for". It must name no topic, node or address, because a secured
   * node shows it without authentication.
   */
  readonly what: string
  /** The partitions or nodes concerned. Only authorized clients see them. */
  readonly names?: readonly string[]
}

const namesMax = 5

export function unmetConditionText({ what, names = [] }: Wait, maySeeNames = true): string {
  if (!maySeeNames || names.length === 0) return what
  return `${what}: ${names.slice(0, namesMax).join(', ')}${names.length > namesMax ? ', …' : ''}`
}

export function unmetQuorumCondition(
  status: RaftStatus,
  nodeId: NodeId,
  isController: boolean,
): Wait | null {
  const { leaderId, role, hasCaughtUp, isVoter, voters, lostVoters } = status
  if (leaderId === null || role === 'prospective' || role === 'candidate')
    return { what: 'a leader of the quorum' }
  if (!hasCaughtUp)
    return {
      what: `its metadata log to catch up (${formatCount(status.logEndOffset, 'entry', 'entries')} so far)`,
    }
  // The quorum cannot tolerate another failure until a voter with a new disk has regained its vote.
  const hadVote = [...voters, ...lostVoters].some(voter => voter.nodeId === nodeId)
  return isController && hadVote && !isVoter ? { what: 'its vote in the quorum' } : null
}

/**
 * Returns true if the broker must join this ISR before another node may stop. Replicas that a
 * reassignment is still adding are ignored: the partition does not depend on them, and a throttled
 * copy can take days. A leaderless partition may be waiting for a node that is down or for an
 * operator, so it counts only while `expectsElections` is true and all its brokers are up.
 */
export function mustRejoinIsr(
  { brokers }: Image,
  brokerId: BrokerId,
  partition: PartitionImage,
  expectsElections: boolean,
): boolean {
  const { leader, replicas, isr, addingReplicas } = partition
  if (!replicas.includes(brokerId) || addingReplicas.includes(brokerId)) return false
  if (leader !== noLeader) return !isr.includes(brokerId)
  return expectsElections && replicas.every(id => isBrokerActive(brokers.get(id)))
}

export function unmetIsrCondition(
  outOfSync: readonly Replica[],
  progress: { readonly total: number; readonly lag: number; readonly isDiskFull: boolean },
): Wait {
  const { total, lag, isDiskFull } = progress
  const records = lag > 0 ? `, ${formatCount(lag, 'record')} behind` : ''
  const replicas = `${formatNumber(outOfSync.length)} of ${formatCount(total, 'replica')} to get in sync${records}`
  return {
    what: isDiskFull ? `free space on its full disk, and ${replicas}` : replicas,
    names: outOfSync.slice(0, namesMax + 1).map(toPartitionName),
  }
}
