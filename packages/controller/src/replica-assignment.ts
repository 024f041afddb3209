import type { BrokerId } from '@trimaran/common'
import type { PartitionImage } from '@trimaran/metadata'

/**
 * The replicas of a partition. During a reassignment `replicas` is the target, followed by the replicas that leave once
 * the target is in sync. `addingReplicas` has those that were not there before the reassignment began. If the target
 * has changed on the way, some of them are to leave again.
 */
export type ReplicaAssignment = Pick<
  PartitionImage,
  'replicas' | 'addingReplicas' | 'removingReplicas'
>

export const isReassigning = ({ addingReplicas, removingReplicas }: ReplicaAssignment): boolean =>
  addingReplicas.length + removingReplicas.length > 0

const without = (ids: readonly BrokerId[], others: readonly BrokerId[]): readonly BrokerId[] =>
  ids.filter(id => !others.includes(id))

export const originalReplicas = ({
  replicas,
  addingReplicas,
}: ReplicaAssignment): readonly BrokerId[] => without(replicas, addingReplicas)

/**
 * The assignment on the way to `target`. No replica leaves before the target is reached: any of the present replicas
 * may be the only one with all records, even one that an earlier reassignment was adding.
 */
export function towards(
  current: ReplicaAssignment,
  target: readonly BrokerId[],
): ReplicaAssignment {
  const original = originalReplicas(current)
  const removingReplicas = without(current.replicas, target)
  const replicas = [...target, ...removingReplicas]
  return { replicas, addingReplicas: without(replicas, original), removingReplicas }
}

/** Returns the assignment after the reassignment, or null unless one is under way and its whole target is in sync. */
export function completed(
  assignment: ReplicaAssignment,
  isr: readonly BrokerId[],
): ReplicaAssignment | null {
  if (!isReassigning(assignment)) return null
  const target = without(assignment.replicas, assignment.removingReplicas)
  if (!target.every(id => isr.includes(id))) return null
  return { replicas: target, addingReplicas: [], removingReplicas: [] }
}
