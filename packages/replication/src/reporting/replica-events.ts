/** Builds events about one replica for the journal, a node's history of cluster events. */
import type { About, BrokerId, ClusterError, NewEvent } from '@trimaran/common'
import { ReadError, systemCodeOf } from '@trimaran/log'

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

/** States why a log could not be opened, which the journal links to its rebuild as the cause. */
export function unopenableLogEvent(
  brokerId: BrokerId,
  replica: TopicPartition,
  err: ClusterError,
): NewEvent {
  const facts =
    err instanceof ReadError
      ? ({ reason: 'unreadable', code: systemCodeOf(err) } as const)
      : ({ reason: err.code === 'CORRUPT' ? 'corrupt' : 'offline', code: err.code } as const)
  return {
    kind: 'replica.damaged',
    about: aboutReplica(brokerId, replica),
    facts,
    details: { isUnopenable: true },
  }
}
