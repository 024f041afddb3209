/** Turns the state of a replica and its partition into the inputs of the decision table. */
import type { BrokerId, TopicId } from '@trimaran/common'
import {
  type Image,
  isBrokerActive,
  isInOfflineLogDir,
  type PartitionImage,
} from '@trimaran/metadata'
import { isInIsrOrElr, roleIn } from '../isr.ts'
import type { Partition } from '../partition.ts'
import type { Situation } from './decision-table.ts'
import type { FaultTracker } from './fault-tracker.ts'
import type { Rebuilds } from './rebuilds.ts'
import type { ClosedHealth } from './replica-health.ts'

/** True if another replica has every committed record and could lead immediately. */
export const hasSuccessor = (
  cluster: Image,
  topicId: TopicId,
  { partition, isr, elr = [] }: PartitionImage,
): boolean =>
  isr.length > 1 ||
  elr.some(
    id =>
      isBrokerActive(cluster.brokers.get(id)) &&
      !isInOfflineLogDir(cluster, id, topicId, partition),
  )

export function closedSituation(
  brokerId: BrokerId,
  health: ClosedHealth,
  image: PartitionImage,
): Situation {
  const role = roleIn(image, brokerId)
  if (health.kind === 'directoryOffline') return { fault: health.kind, role }
  const { gaps } = health.log.readableState
  return {
    fault: 'unusable',
    role,
    isEligible: isInIsrOrElr(image, brokerId),
    // After a read error the gaps are unknown, and the records may still be intact.
    isLossAccepted:
      image.isr.length === 1 && gaps !== null && (image.recovering || !gaps.needsUncleanElection),
  }
}

/** Returns null if the replica is healthy. `image` may be newer than the replica's own. */
export function openSituation(
  broker: { readonly id: BrokerId; readonly cluster: Image; readonly rebuilds: Rebuilds },
  partition: Partition,
  tracker: FaultTracker,
  image: PartitionImage,
): Situation | null {
  const { health } = partition
  if (health.kind === 'healthy') return null
  const role = roleIn(image, broker.id)
  const isOnlyInSync = role === 'leader' && !hasSuccessor(broker.cluster, partition.topicId, image)
  return {
    fault: health.kind === 'failed' && health.isCorrupt ? 'unusable' : health.kind,
    role,
    isEligible: isInIsrOrElr(image, broker.id),
    isFetching: partition.following !== null,
    isOnlyInSync,
    hasBetterLeader: !isOnlyInSync && tracker.failoverIn(image) !== null,
    // Corruption that is found after an unclean election needs another one.
    isLossAccepted: image.recovering && image.leaderEpoch !== partition.leaderEpoch,
    isDiverged: tracker.divergedEpoch === image.leaderEpoch,
    wasRebuiltRecently: broker.rebuilds.wasRecent(partition),
    isNeededForMinIsr: image.isr.filter(id => id !== broker.id).length < partition.effectiveMinIsr,
    lacksSpace: !broker.rebuilds.hasSpaceFor(partition),
    otherCopies: tracker.copies.otherCopies(image.isr),
  }
}
