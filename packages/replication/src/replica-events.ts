/** Builds events about one replica for the journal, a node's history of cluster events. */
import type { About, BrokerId, ClusterError, NewEvent } from '@trimaran/common'

interface TopicPartition {
  readonly topicName: string
  readonly partition: number
}

/** Returns an event's `about` field, which lists the nodes and partitions that it concerns. */
export const aboutReplica = (
  brokerId: BrokerId,
  { topicName: name, partition }: TopicPartition,
): About => ({
  nodes: [brokerId],
  topics: [{ name, partitions: [[partition, partition]] }],
})

export const replicaOfflineEvent = (
  brokerId: BrokerId,
  replica: TopicPartition,
  err: ClusterError,
): NewEvent => ({
  kind: 'replica.damaged',
  about: aboutReplica(brokerId, replica),
  facts: { reason: 'offline', code: err.code },
  details: { err },
})
