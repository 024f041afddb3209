/**
 * A leader that acknowledges acks=1 records without a follower first has the controller record that
 * follower as incomplete. No clean election chooses such a replica (P29).
 */
import { type BrokerId, noLeader } from '@trimaran/common'
import { type MetadataRecord, type PartitionImage, partitionOf } from '@trimaran/metadata'
import type { Cluster } from '../cluster.ts'

/**
 * Unless a complete ISR member can lead, moves the incomplete replicas from the ISR and the ELR to
 * the last known ELR. There, they are still considered if the complete replicas lose their logs.
 */
export function withoutIncompleteSuccessors(
  partition: PartitionImage,
  canLead: (brokerId: BrokerId) => boolean,
): PartitionImage {
  const { isr, elr = [], lastKnownElr = [], incompleteReplicas } = partition
  if (incompleteReplicas === undefined) return partition
  const isComplete = (id: BrokerId): boolean => !incompleteReplicas.includes(id)
  if (isr.some(id => isComplete(id) && canLead(id))) return partition
  const demoted = [...isr, ...elr].filter(id => !isComplete(id))
  return {
    ...partition,
    isr: isr.some(isComplete) ? isr.filter(isComplete) : isr,
    elr: elr.filter(isComplete),
    lastKnownElr: [...new Set([...lastKnownElr, ...demoted])],
  }
}

/**
 * True if the record replaces a working leader with a replica that may lack acknowledged records. A
 * leader of 0.7.0 records no incomplete replicas, so it is replaced only when it stops or fails.
 */
export function electsIncompleteReplica(cluster: Cluster, record: MetadataRecord | null): boolean {
  if (record?.kind !== 'partitionChange' || record.leader === undefined) return false
  const before = partitionOf(cluster.image, record.topicId, record.partition)
  if (before === undefined || before.leader === noLeader || before.leader === record.leader)
    return false
  const isr = record.isr ?? before.isr
  const successors =
    record.leader !== noLeader ? [record.leader] : isr.includes(before.leader) ? [] : isr
  return successors.some(
    id => cluster.isPreviousRelease(before.leader) || before.incompleteReplicas?.includes(id),
  )
}
