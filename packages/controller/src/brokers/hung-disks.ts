import { type BrokerId, noLeader } from '@trimaran/common'
import type { MetadataRecord } from '@trimaran/metadata'
import { type Cluster, isAliveIn, partitionsPerStepMax } from '../cluster.ts'
import {
  changePartition,
  resolvePartitions,
  defaultChangeOptions,
} from '../partitions/partition-changes.ts'

/**
 * Moves leadership away from a broker whose disk is hung, where another in-sync replica has a
 * working disk. The broker is not fenced, so it keeps the partitions that no other can lead. The
 * controller decides this, because the broker may be unable to apply metadata.
 */
export function failOverHungDisk(cluster: Cluster, brokerId: BrokerId): MetadataRecord[] {
  const hung = cluster.diskStallOf(brokerId)
  if (hung?.isHung !== true) return []
  const isAlive = isAliveIn(cluster)
  const isHealthy = (id: BrokerId): boolean => {
    const stall = cluster.diskStallOf(id)
    // If shared storage stalls, all brokers' disks hang, but reach the timeout a few seconds apart.
    // So also reject a broker whose I/O has been pending for a quarter as long as the hung one's.
    return isAlive(id) && (stall === null || (!stall.isHung && stall.waitMs < hung.waitMs / 4))
  }
  const records: MetadataRecord[] = []
  const led = resolvePartitions(cluster, cluster.index.partitionsWithRole(brokerId, 'leading'))
  for (const { topicId, topicName, partition } of led) {
    if (!partition.isr.some(isHealthy)) continue
    const changeOptions = { ...defaultChangeOptions(cluster, topicName, isHealthy), unclean: false }
    const record = changePartition(topicId, partition, changeOptions)
    if (record !== null && (record.leader ?? noLeader) !== noLeader) records.push(record)
    if (records.length === partitionsPerStepMax) break
  }
  return records
}
