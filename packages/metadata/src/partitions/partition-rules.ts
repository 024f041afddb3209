import { assert, type BrokerId, noLeader } from '@trimaran/common'
import type { Image, PartitionImage } from '../image/image-types.ts'
import type { PartitionChangeRecord, PartitionRecord } from '../records/records.ts'
import { isBrokerActive } from './replica-states.ts'
import { internIds } from '../image/intern.ts'

/** Omits empty lists, because most partitions have neither. */
const eligibleFields = (
  elr: readonly BrokerId[] = [],
  lastKnownElr: readonly BrokerId[] = [],
): Pick<PartitionImage, 'elr' | 'lastKnownElr'> => ({
  ...(elr.length === 0 ? {} : { elr }),
  ...(lastKnownElr.length === 0 ? {} : { lastKnownElr }),
})

/** A new leader defines what is complete, and a replica that is removed and added starts afresh. */
function incompleteField(
  listed: readonly BrokerId[] | undefined,
  replicas: readonly BrokerId[],
  leader: BrokerId,
): Pick<PartitionImage, 'incompleteReplicas'> | undefined {
  const followers = listed?.filter(id => id !== leader && replicas.includes(id))
  return followers?.length ? { incompleteReplicas: internIds(followers) } : undefined
}

export function newPartition(record: PartitionRecord): PartitionImage {
  const replicas = internIds(record.replicas)
  return {
    partition: record.partition,
    replicas,
    isr: internIds(record.isr, replicas),
    addingReplicas: internIds(record.addingReplicas),
    removingReplicas: internIds(record.removingReplicas),
    leader: record.leader,
    leaderEpoch: record.leaderEpoch,
    partitionEpoch: record.partitionEpoch,
    recovering: record.recovering,
    ...eligibleFields(record.elr, record.lastKnownElr),
    ...incompleteField(record.incompleteReplicas, replicas, record.leader),
    ...(record.hasChosenFactor && { hasChosenFactor: true }),
  }
}

/** A record with a leader bumps the leader epoch, even if the leader is unchanged. */
export function changedPartition(
  before: PartitionImage,
  record: PartitionChangeRecord,
): PartitionImage {
  const replicas = internIds(record.replicas ?? before.replicas, before.replicas)
  const leader = record.leader ?? before.leader
  return {
    partition: before.partition,
    replicas,
    isr: internIds(record.isr ?? before.isr, before.isr),
    addingReplicas: internIds(
      record.addingReplicas ?? before.addingReplicas,
      before.addingReplicas,
    ),
    removingReplicas: internIds(
      record.removingReplicas ?? before.removingReplicas,
      before.removingReplicas,
    ),
    leader,
    leaderEpoch: record.leader === undefined ? before.leaderEpoch : before.leaderEpoch + 1,
    partitionEpoch: before.partitionEpoch + 1,
    recovering: record.recovering ?? before.recovering,
    ...eligibleFields(record.elr ?? before.elr, record.lastKnownElr ?? before.lastKnownElr),
    ...incompleteField(record.incompleteReplicas ?? before.incompleteReplicas, replicas, leader),
    ...((record.hasChosenFactor ?? before.hasChosenFactor) && { hasChosenFactor: true }),
  }
}

const isSubset = (subset: readonly BrokerId[], superset: readonly BrokerId[]): boolean =>
  subset.every((id, index) => superset.includes(id) && subset.indexOf(id) === index)

/** Asserts the partition invariants that hold after every record (KIP-841, KIP-966). */
export function checkPartition(topicName: string, partition: PartitionImage, view: Image): void {
  const { replicas, isr, leader, elr = [], lastKnownElr = [] } = partition
  // Build the message only on failure: a broker's death can check ten thousand partitions.
  const check = (condition: boolean, prefix: string, suffix: string): void => {
    if (!condition) assert(false, `${prefix}${topicName}-${partition.partition}${suffix}`)
  }
  const isActive = (id: BrokerId): boolean => isBrokerActive(view.brokers.get(id))
  check(replicas.length > 0, '', ' has no replicas')
  check(isSubset(replicas, replicas), '', ' has duplicate replicas')
  check(isSubset(isr, replicas), 'the ISR of ', ' must be a subset of its replicas')
  check(isSubset(elr, replicas), 'the ELR of ', ' must be a subset of its replicas')
  check(!elr.some(id => isr.includes(id)), 'the ELR of ', ' overlaps its ISR')
  check(
    isSubset(lastKnownElr, replicas),
    'the last known ELR of ',
    ' must be a subset of its replicas',
  )
  check(
    isSubset(partition.addingReplicas, replicas),
    'the adding replicas of ',
    ' must be a subset of its replicas',
  )
  check(
    isSubset(partition.removingReplicas, replicas),
    'the removing replicas of ',
    ' must be a subset of its replicas',
  )
  check(partition.removingReplicas.length < replicas.length, '', ' must keep at least one replica')
  if (leader === noLeader) return
  check(isr.includes(leader), 'the leader of ', ' is not in its ISR')
  check(isr.every(isActive), 'the ISR of ', ' has an unregistered, fenced or shutting-down broker')
}
