import type { BrokerId } from '@trimaran/common'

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
  return Math.min(minInsyncReplicas, Math.max(originalCount, 1))
}
