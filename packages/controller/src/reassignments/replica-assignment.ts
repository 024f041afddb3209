import { type BrokerId, noLeader } from '@trimaran/common'
import type { PartitionImage } from '@trimaran/metadata'

/**
 * A partition's replicas. During a reassignment, `replicas` lists the target followed by the
 * replicas to be removed. `addingReplicas` lists those that were not in the original assignment. If
 * the target changed midway, a replica can be both adding and removing.
 */
export type ReplicaAssignment = Pick<
  PartitionImage,
  'replicas' | 'addingReplicas' | 'removingReplicas'
>

export const isReassigning = ({ addingReplicas, removingReplicas }: ReplicaAssignment): boolean =>
  addingReplicas.length + removingReplicas.length > 0

/** True if the controller may add replicas, and only those would have to catch up. */
export const canGainReplicas = (partition: PartitionImage): boolean =>
  partition.leader !== noLeader &&
  partition.isr.length === partition.replicas.length &&
  partition.hasChosenFactor !== true &&
  !isReassigning(partition)

const without = (ids: readonly BrokerId[], others: readonly BrokerId[]): readonly BrokerId[] =>
  ids.filter(id => !others.includes(id))

export const originalReplicas = ({
  replicas,
  addingReplicas,
}: ReplicaAssignment): readonly BrokerId[] => without(replicas, addingReplicas)

export const targetReplicas = ({
  replicas,
  removingReplicas,
}: ReplicaAssignment): readonly BrokerId[] => without(replicas, removingReplicas)

/**
 * Returns the intermediate assignment for a reassignment to `target`. No replica is removed until
 * the target is in sync, because any current replica may be the only complete one, even one that an
 * earlier reassignment was adding.
 */
export function intermediateAssignment(
  current: ReplicaAssignment,
  target: readonly BrokerId[],
): ReplicaAssignment {
  const original = originalReplicas(current)
  const removingReplicas = without(current.replicas, target)
  const replicas = [...target, ...removingReplicas]
  return { replicas, addingReplicas: without(replicas, original), removingReplicas }
}

/**
 * Returns the final assignment if a reassignment is in progress and all its target replicas are in
 * sync; otherwise null.
 */
export function completedAssignment(
  assignment: ReplicaAssignment,
  isr: readonly BrokerId[],
): ReplicaAssignment | null {
  if (!isReassigning(assignment)) return null
  const target = targetReplicas(assignment)
  if (!target.every(id => isr.includes(id))) return null
  return { replicas: target, addingReplicas: [], removingReplicas: [] }
}
