import { assert, type BrokerId, type TopicId } from '@trimaran/common'
import type {
  BrokerImage,
  Image,
  PartitionImage,
  ReplicaDeletionImage,
} from '../image/image-types.ts'
import { isLegal, legalPaths, type TransitionTable } from './transitions.ts'

/**
 * The state of one replica. The first four are derived from the partition and the broker. The
 * deletion states are stored in their own records, because the topic no longer exists.
 */
export type ReplicaState =
  | 'nonExistent'
  /** The replica is assigned, and the partition has no in-sync replica yet. */
  | 'new'
  /** The replica is on a broker that is registered, unfenced and not shutting down. */
  | 'online'
  | 'offline'
  | 'deletionStarted'
  | 'deletionSuccessful'
  /** The replica's broker is offline. Deletion restarts when it returns. */
  | 'deletionIneligible'

/** The 14 legal transitions of Kafka's ReplicaStateMachine (kafka.controller, up to 3.x). */
export const replicaTransitions: TransitionTable<ReplicaState> = Object.freeze({
  new: Object.freeze(['nonExistent'] as const),
  online: Object.freeze(['new', 'online', 'offline', 'deletionIneligible'] as const),
  offline: Object.freeze(['new', 'online', 'offline', 'deletionIneligible'] as const),
  deletionStarted: Object.freeze(['offline'] as const),
  deletionSuccessful: Object.freeze(['deletionStarted'] as const),
  deletionIneligible: Object.freeze(['offline', 'deletionStarted'] as const),
  nonExistent: Object.freeze(['deletionSuccessful'] as const),
})

export const isLegalReplicaTransition = (from: ReplicaState, to: ReplicaState): boolean =>
  isLegal(replicaTransitions, from, to)

/**
 * Returns the sequence of valid transitions between two states, or throws AssertionError if there
 * is none. As in Kafka, a replica removed by a reassignment passes through the deletion states
 * immediately, without an acknowledgement from its broker.
 */
export const replicaPath: (from: ReplicaState, to: ReplicaState) => readonly ReplicaState[] =
  legalPaths(replicaTransitions, 'nonExistent')

export const deletionKey = (topicId: TopicId, brokerId: BrokerId): string =>
  `${topicId}/${brokerId}`

export function replicaStateOfDeletion(deletion: ReplicaDeletionImage): ReplicaState {
  switch (deletion.state) {
    case 'started':
      return 'deletionStarted'
    case 'ineligible':
      return 'deletionIneligible'
    case 'successful':
      return 'deletionSuccessful'
  }
}

/** Returns true if the broker's replicas are online, so that they may lead and be in the ISR. */
export const isBrokerActive = (broker: BrokerImage | undefined): boolean =>
  broker !== undefined && !broker.fenced && !broker.inControlledShutdown

export function derivedReplicaState(
  partition: PartitionImage | undefined,
  brokerId: BrokerId,
  broker: BrokerImage | undefined,
): ReplicaState {
  if (partition === undefined || !partition.replicas.includes(brokerId)) return 'nonExistent'
  if (partition.isr.length === 0) return 'new'
  return isBrokerActive(broker) ? 'online' : 'offline'
}

export function replicaStateOf(
  image: Image,
  topicId: TopicId,
  partition: number,
  brokerId: BrokerId,
): ReplicaState {
  const deletion = image.deletions.get(deletionKey(topicId, brokerId))
  if (deletion !== undefined && deletion.partitions.includes(partition)) {
    return replicaStateOfDeletion(deletion)
  }
  const found = image.topicsById.get(topicId)?.partitions[partition]
  return derivedReplicaState(found, brokerId, image.brokers.get(brokerId))
}

/**
 * Returns the transitions between two deletion states. Each state has its own record, so none may
 * be skipped. The exception is `offline`, which is passed when a broker returns and its deletion
 * restarts.
 */
export function deletionPath(from: ReplicaState, to: ReplicaState): readonly ReplicaState[] {
  const path = replicaPath(from, to)
  const skippedStates = path.slice(0, -1)
  assert(
    path.length > 0 && skippedStates.every(state => state === 'offline'),
    `illegal transition from ${from} to ${to}`,
  )
  return path
}
