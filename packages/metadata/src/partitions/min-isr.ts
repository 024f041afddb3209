import type { BrokerId } from '@trimaran/common'

/** The default replication factor once there are enough brokers. */
export const fullReplicationFactor = 3

/** Stands for a `min.insync.replicas` that nobody has configured. See `defaultMinIsr`. */
export const unconfiguredMinIsr = -1

/**
 * Requires a second copy only if the partition can still accept writes with one broker down.
 * Otherwise every restart of a broker would be an outage.
 */
export const defaultMinIsr = (replicationFactor: number): number =>
  replicationFactor >= fullReplicationFactor ? 2 : 1

/**
 * Returns the ISR size that `acks=all` requires: `min.insync.replicas`, capped at the replication
 * factor. Replicas that a reassignment is still adding do not count, or moving a sole replica would
 * reject writes until it was copied. Replicas that it is removing do count, so the minimum is the
 * same during a reassignment as before it.
 */
export function effectiveMinIsr(
  minInsyncReplicas: number,
  partition: {
    readonly replicas: readonly BrokerId[]
    readonly addingReplicas?: readonly BrokerId[] | undefined
  },
): number {
  const originalCount = partition.replicas.length - (partition.addingReplicas?.length ?? 0)
  if (minInsyncReplicas === unconfiguredMinIsr) return defaultMinIsr(originalCount)
  return Math.min(minInsyncReplicas, Math.max(originalCount, 1))
}

/** Returns a topic's `min.insync.replicas` for display: the lowest that its partitions apply. */
export const reportedMinIsr = (
  minInsyncReplicas: number,
  partitions: readonly Parameters<typeof effectiveMinIsr>[1][],
): number =>
  minInsyncReplicas === unconfiguredMinIsr
    ? partitions.reduce(
        (lowest, each) => Math.min(lowest, effectiveMinIsr(unconfiguredMinIsr, each)),
        defaultMinIsr(fullReplicationFactor),
      )
    : minInsyncReplicas
