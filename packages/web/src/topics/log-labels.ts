/**
 * The labels and summary text of the replica diagram. In the API's response, `copies` holds the
 * state of each replica, `lacks` the lag of the out-of-sync replicas, and `isSilent` marks an
 * unresponsive node.
 */
import { capitalize, formatNodes } from '@trimaran/common/format'
import type { PartitionSnapshot } from '@trimaran/console/topics/partitions'
import { formatNumber, pluralize, formatCoarseDuration } from '../format.ts'

type ReplicaView = PartitionSnapshot['copies'][number]

/**
 * Returns a replica's divergent records, which the leader does not have, and how many of them are
 * below the replica's high watermark.
 */
export function divergentRecordsOf({ replica, divergesAt: from }: ReplicaView): {
  readonly from: number
  readonly all: number
  readonly committed: number
} | null {
  if (replica === null || from === null) return null
  return {
    from,
    all: replica.logEndOffset - from,
    committed: Math.max(0, replica.highWatermark - from),
  }
}

export function formatReplicaRole(
  { leaderId, leaderEpoch, isr }: PartitionSnapshot,
  { nodeId, health, isSilent, ageMs, replica }: ReplicaView,
): string {
  const sync = leaderId !== null && isr.includes(nodeId) ? 'in sync' : 'out of sync'
  if (isSilent)
    return ageMs === null
      ? health === 'down'
        ? 'down'
        : 'not responding'
      : `last seen ${formatCoarseDuration(ageMs)} ago`
  if (nodeId === leaderId) return `leader, epoch ${leaderEpoch}`
  if (health === 'cutOff') return `isolated, ${sync}`
  // A node can learn of its election before the broker that supplied the metadata does.
  if (replica?.role === 'leader')
    return replica.leaderEpoch > leaderEpoch
      ? `leader, epoch ${replica.leaderEpoch}`
      : 'stale leader'
  return leaderId === null ? 'no leader' : `follower, ${sync}`
}

function divergenceText(snapshot: PartitionSnapshot): string {
  return snapshot.copies
    .flatMap(replicaView => {
      const divergent = divergentRecordsOf(replicaView)
      if (divergent === null) return []
      // Only a (stale) leader knows its high watermark exactly. A follower's value lags, so some of
      // its divergent records may have been committed without its knowledge.
      const uncommitted =
        replicaView.replica?.role === 'leader'
          ? 'None was acknowledged with acks=all.'
          : 'None is known to be committed.'
      const consequence =
        divergent.committed > 0
          ? `${formatNumber(divergent.committed)} of them were committed, and are lost.`
          : uncommitted
      return `Node ${replicaView.nodeId} has ${pluralize(divergent.all, 'record')} that the leader does not have. ${consequence}`
    })
    .join(' ')
}

/** Returns the partition's state and its consequence, as two sentences. */
export function partitionSummaryText(
  snapshot: PartitionSnapshot,
): readonly [fact: string, rest: string] {
  const { leaderId, isr, replicas, copies, state, minInSyncReplicas, lacks } = snapshot
  const divergence = divergenceText(snapshot)
  if (leaderId === null)
    return [
      'The partition has no leader.',
      'It is offline until a replica with all committed records returns.',
    ]
  if (state.health === 'leaderSilent')
    return [
      `Node ${leaderId} is the leader, but is not responding.`,
      isr.some(nodeId => nodeId !== leaderId)
        ? 'Once the controller fences it, an in-sync replica takes over.'
        : 'No other replica is in sync, so the partition may be offline until it returns.',
    ]
  const staleLeader = copies.find(
    ({ nodeId, replica, isSilent }) =>
      nodeId !== leaderId &&
      !isSilent &&
      replica?.role === 'leader' &&
      replica.leaderEpoch < snapshot.leaderEpoch,
  )
  if (staleLeader !== undefined)
    return [
      `Node ${leaderId} is the new leader, but node ${staleLeader.nodeId} still acts as leader.`,
      divergence || 'The stale leader cannot commit records, because no replica fetches from it.',
    ]
  if (state.health === 'refusing') {
    const required = minInSyncReplicas === null ? 'more are' : `${minInSyncReplicas} are`
    return [
      `Node ${leaderId} rejects writes with acks=all.`,
      `${pluralize(isr.length, 'replica is', 'replicas are')} in sync and ${required} required, so the high watermark cannot advance. ${divergence}`,
    ]
  }
  if (lacks.length > 0) {
    const ids = lacks.map(({ nodeId }) => nodeId)
    return [
      `${capitalize(formatNodes(ids))} ${ids.length === 1 ? 'is' : 'are'} out of sync.`,
      `A record is committed as soon as it is on ${formatNodes(isr)}. ${divergence}`,
    ]
  }
  if (replicas.length === 1)
    return [
      `Node ${leaderId} has the only replica.`,
      'A record is committed as soon as it is written there.',
    ]
  return [
    `Node ${leaderId} is the leader, and all ${replicas.length} replicas are in sync.`,
    'A record is committed, and visible to consumers, once all of them have it.',
  ]
}
