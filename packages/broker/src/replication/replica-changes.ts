import { type BrokerId, inSlices, type Steps } from '@trimaran/common'
import { type Delta, deltaBetweenInSteps, emptyImage } from '@trimaran/metadata'
import type { Image, LocalChanges } from '@trimaran/metadata'

export type ReplicaDelta = Pick<Delta, 'changedBrokers' | 'changedConfigs' | 'localChangesInSteps'>

/** Scanning this many partitions costs about as much as updating one replica. */
const partitionsPerStep = 64

/** Finds a broker's changes in steps, because a snapshot's delta can include every partition. */
export const findReplicaChanges = (delta: ReplicaDelta, brokerId: BrokerId): Steps<LocalChanges> =>
  inSlices(delta.localChangesInSteps(brokerId), partitionsPerStep)

export function* findAllReplicas(image: Image, brokerId: BrokerId): Steps<LocalChanges> {
  const delta = yield* inSlices(deltaBetweenInSteps(emptyImage, image), partitionsPerStep)
  return yield* findReplicaChanges(delta, brokerId)
}
