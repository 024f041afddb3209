import { type BrokerId, noLeader } from '@trimaran/common'
import type { KafkaRecordOf } from '@trimaran/dump/messages/metadata-messages'
import type { PartitionRecord } from '@trimaran/metadata'

export type KafkaPartition = KafkaRecordOf<'PartitionRecord'>
export type KafkaChange = Partial<Omit<KafkaRecordOf<'PartitionChangeRecord'>, 'kind'>>

const unchangedLeader = -2

/**
 * Applies a PartitionChangeRecord. The result must match Kafka's exactly, because other nodes may
 * read the same state from a Kafka snapshot.
 */
export function applyChange(before: KafkaPartition, change: KafkaChange): KafkaPartition {
  const { leader = unchangedLeader } = change
  return {
    ...before,
    ...(leader !== unchangedLeader && { leader, leaderEpoch: before.leaderEpoch + 1 }),
    partitionEpoch: before.partitionEpoch + 1,
    replicas: change.replicas ?? before.replicas,
    isr: change.isr ?? before.isr,
    addingReplicas: change.addingReplicas ?? before.addingReplicas,
    removingReplicas: change.removingReplicas ?? before.removingReplicas,
    eligibleLeaderReplicas: change.eligibleLeaderReplicas ?? before.eligibleLeaderReplicas,
    lastKnownElr: change.lastKnownElr ?? before.lastKnownElr,
  }
}

/** Returns the replicas that have every committed record: the ISR and the ELR. */
export const completeReplicas = ({ isr, eligibleLeaderReplicas }: KafkaPartition): BrokerId[] =>
  isr.concat(eligibleLeaderReplicas ?? [])

type OfflineState = Omit<PartitionRecord, 'kind' | 'leader' | 'leaderEpoch' | 'partitionEpoch'>

/**
 * Returns the state in which a partition is imported. Only the last leader stays in the ISR, since
 * only it is sure to have the records acknowledged with `acks=1`. It therefore leads again,
 * whichever node starts first. The other replicas with every committed record form the last known
 * ELR: if the last leader crashed or is lost, a recovery election waits for them and compares the
 * logs.
 */
export function offlineState(kafka: KafkaPartition): OfflineState {
  const { topicId, partitionId, replicas, addingReplicas, removingReplicas, leader } = kafka
  const assigned = (ids: readonly BrokerId[]): BrokerId[] =>
    [...new Set(ids)].filter(id => replicas.includes(id))
  const complete = assigned(completeReplicas(kafka))
  // Kafka 4 empties the ISR of an offline partition, and keeps its last leader in this list.
  const lastLeaders = leader === noLeader ? assigned(kafka.lastKnownElr ?? []) : [leader]
  const trusted = lastLeaders.find(id => complete.includes(id)) ?? complete[0]
  return {
    topicId,
    partition: partitionId,
    replicas,
    addingReplicas,
    removingReplicas,
    recovering: false,
    ...(trusted === undefined
      ? { isr: [...lastLeaders, ...replicas].slice(0, 1), lastKnownElr: replicas }
      : { isr: [trusted], lastKnownElr: complete.filter(id => id !== trusted) }),
  }
}
