/** Turns the state of a replica and its partition into the inputs of the decision table. */
import type { BrokerId, TopicId } from '@trimaran/common'
import {
  type Image,
  isBrokerActive,
  isInOfflineLogDir,
  type PartitionImage,
} from '@trimaran/metadata'
import { effectiveMinIsr } from '@trimaran/metadata/min-isr'
import { isInIsrOrElr, roleIn } from '../isr.ts'
import type { Partition } from '../partition.ts'
import type { RebuildConditions, Situation } from './decision-table.ts'
import type { FaultTracker } from './fault-tracker.ts'
import type { RebuiltLog } from './rebuild-space.ts'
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

interface Broker {
  readonly id: BrokerId
  readonly cluster: Image
  readonly rebuilds: Rebuilds
}

const rebuildConditions = (
  broker: Broker,
  log: RebuiltLog,
  image: PartitionImage,
  minInsyncReplicas: number,
): RebuildConditions => ({
  isNeededForMinIsr:
    image.isr.filter(id => id !== broker.id).length < effectiveMinIsr(minInsyncReplicas, image),
  ...broker.rebuilds.limitsOf(log),
})

export function closedSituation(
  broker: Broker,
  health: ClosedHealth,
  image: PartitionImage,
  minInsyncReplicas: (topicName: string) => number,
): Situation {
  const role = roleIn(image, broker.id)
  if (health.kind === 'directoryOffline') return { fault: health.kind, role }
  const { log } = health
  const { gaps } = log.readableState
  return {
    fault: 'unusable',
    role,
    isEligible: isInIsrOrElr(image, broker.id),
    ...rebuildConditions(
      broker,
      broker.rebuilds.describe(log),
      image,
      minInsyncReplicas(log.topicName),
    ),
    // After a read error the gaps are unknown, and the records may still be intact.
    isLossAccepted:
      image.isr.length === 1 && gaps !== null && (image.recovering || !gaps.needsUncleanElection),
  }
}

/** Returns null if the replica is healthy. `image` may be newer than the replica's own. */
export function openSituation(
  broker: Broker,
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
    ...rebuildConditions(broker, partition.log, image, partition.config.minInsyncReplicas),
    otherCopies: tracker.copies.otherCopies(image.isr),
  }
}
