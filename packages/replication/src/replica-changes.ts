/** Finds the metadata changes that affect this broker's replicas. */
import { type BrokerId, inSlices, type Steps, type TopicId } from '@trimaran/common'
import { type Delta, deltaBetweenInSteps, emptyImage } from '@trimaran/metadata'
import type { Image, LocalChanges } from '@trimaran/metadata'

export type ReplicaDelta = Pick<
  Delta,
  'changedBrokers' | 'changedConfigs' | 'changedRemoteLogs' | 'localChangesInSteps'
>

/** Scanning this many partitions costs about as much as updating one replica. */
const partitionsPerStep = 64

/** Finds a broker's changes in steps, because a snapshot's delta can include every partition. */
export const findReplicaChanges = (delta: ReplicaDelta, brokerId: BrokerId): Steps<LocalChanges> =>
  inSlices(delta.localChangesInSteps(brokerId), partitionsPerStep)

export function* findAllReplicas(image: Image, brokerId: BrokerId): Steps<LocalChanges> {
  const delta = yield* inSlices(deltaBetweenInSteps(emptyImage, image), partitionsPerStep)
  return yield* findReplicaChanges(delta, brokerId)
}

/** Returns the change that applies one replica's metadata again, or null if it is unassigned. */
export function findOneReplica(
  image: Image,
  brokerId: BrokerId,
  topicId: TopicId,
  partition: number,
): LocalChanges | null {
  const topic = image.topicsById.get(topicId)
  const current = topic?.partitions[partition]
  if (topic === undefined || current?.replicas.includes(brokerId) !== true) return null
  const local = [{ topicId, topicName: topic.name, image: current }]
  const [leaders, followers] = current.leader === brokerId ? [local, []] : [[], local]
  return { leaders, followers, deletes: [], deletions: [] }
}
