/** The statements that lessons make about the cluster, in a form that the lab can check. */
import { formatNodes } from '@trimaran/common/format'
import type { NodeStatus, PartitionStatus } from '@trimaran/server'
import { topic } from './orders.ts'

/** The statuses of the nodes that respond, starting with the one that has the newest metadata. */
export type Statuses = readonly NodeStatus[]

export interface Claim {
  /** A clause, such as "node 1 leads partition 0". */
  readonly statement: string
  readonly isTrue: (statuses: Statuses) => boolean
}

/** Returns partition 0, which the lessons watch, as one node or else the newest metadata has it. */
export function watchedPartition(statuses: Statuses, node?: number): PartitionStatus | undefined {
  return statuses
    .find(({ nodeId }) => node === undefined || nodeId === node)
    ?.partitions.find(each => each.topic === topic && each.partition === 0)
}

const replicaOn = (statuses: Statuses, node: number) => watchedPartition(statuses, node)?.local

export const leads = (node: number): Claim => ({
  statement: `node ${node} leads partition 0`,
  isTrue: statuses => watchedPartition(statuses)?.leader === node,
})

export const isrIs = (...nodes: readonly number[]): Claim => ({
  statement: `the ISR of partition 0 consists of ${formatNodes(nodes.toSorted((a, b) => a - b))}`,
  isTrue: statuses =>
    new Set(watchedPartition(statuses)?.isr).symmetricDifference(new Set(nodes)).size === 0,
})

export const minInSyncReplicasIs = (count: number, leader: number): Claim => ({
  statement: `min.insync.replicas is ${count}`,
  isTrue: statuses => replicaOn(statuses, leader)?.minInSyncReplicas === count,
})

export const hasController: Claim = {
  statement: 'there is a controller',
  isTrue: statuses => statuses.some(({ quorum }) => quorum.role === 'leader'),
}

export const hasNoController: Claim = {
  statement: 'there is no controller',
  isTrue: statuses =>
    statuses.length > 0 &&
    statuses.every(({ quorum }) => !['leader', 'follower'].includes(quorum.role)),
}

export const stillActsAsLeader = (node: number): Claim => ({
  statement: `node ${node} still acts as the leader of partition 0`,
  isTrue: statuses => replicaOn(statuses, node)?.role === 'leader',
})

export const hasUncommittedRecords = (node: number): Claim => ({
  statement: `node ${node} has records above its high watermark`,
  isTrue: statuses => {
    const replica = replicaOn(statuses, node)
    return replica != null && replica.logEndOffset > replica.highWatermark
  },
})

export const hasLongerLog = (node: number, other: number): Claim => ({
  statement: `node ${node} has a longer log than node ${other}`,
  isTrue: statuses =>
    (replicaOn(statuses, node)?.logEndOffset ?? 0) >
    (replicaOn(statuses, other)?.logEndOffset ?? Infinity),
})
