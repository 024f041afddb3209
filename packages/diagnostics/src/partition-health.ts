/**
 * The health of one partition, shared by the cluster health check and every table of partitions.
 */
import type { NodeId } from '@trimaran/common'
import { effectiveMinIsr } from '@trimaran/metadata/min-isr'
import type { PartitionSnapshot } from './health-snapshot.ts'

type Partition = Omit<PartitionSnapshot, 'partition'>

/** Without a quorum, a leader that is down remains the leader in the metadata. */
export const isOffline = ({ leader }: Partition, down: readonly NodeId[]): boolean =>
  leader < 0 || down.includes(leader)

export const isUnderReplicated = ({ isr, replicas }: Partition): boolean =>
  isr.length < replicas.length

/** True if the leader rejects `acks=all`. */
export const isUnderMinIsr = (partition: Partition, minInSync: number | null): boolean =>
  partition.leader >= 0 &&
  isUnderReplicated(partition) &&
  (minInSync === null
    ? partition.isReportedUnderMinIsr === true
    : partition.isr.length < effectiveMinIsr(minInSync, partition))

/** True if the partition accepts `acks=all` now, but not after one more failure. */
export const isAtMinIsr = (partition: Partition, minInSync: number | null): boolean =>
  partition.leader >= 0 &&
  !isUnderMinIsr(partition, minInSync) &&
  partition.isr.length <= effectiveMinIsr(minInSync ?? 1, partition)

/**
 * From worst to best. The console API returns these names: `leaderSilent` is an unresponsive
 * leader, `refusing` under min ISR, `noSpare` at min ISR, `lacking` under-replicated, and `well`
 * healthy.
 */
export const partitionHealths = [
  'offline',
  'leaderSilent',
  'refusing',
  'noSpare',
  'lacking',
  'well',
] as const
export type PartitionHealth = (typeof partitionHealths)[number]

export function partitionHealth(
  partition: Partition,
  minInSync: number | null,
  down: readonly NodeId[],
): PartitionHealth {
  if (isOffline(partition, down)) return partition.leader < 0 ? 'offline' : 'leaderSilent'
  if (isUnderMinIsr(partition, minInSync)) return 'refusing'
  if (!isUnderReplicated(partition)) return 'well'
  return isAtMinIsr(partition, minInSync) ? 'noSpare' : 'lacking'
}
