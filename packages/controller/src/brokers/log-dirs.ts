import { noLeader } from '@trimaran/common'
import {
  type BrokerImage,
  Delta,
  type LogDirState,
  type MetadataRecord,
  includesPartition,
  type TopicPartitions,
} from '@trimaran/metadata'
import type { PartitionRef } from '../cluster-index.ts'
import type { Cluster } from '../cluster.ts'
import { electionsFor, resolvePartitions } from '../partitions/partition-changes.ts'

/** Yields the partitions of `a` that are not in `b`. */
export function* difference(
  a: TopicPartitions = [],
  b: TopicPartitions = [],
): Generator<PartitionRef> {
  for (const { topicId, partitions } of a)
    for (const partition of partitions)
      if (!includesPartition(b, topicId, partition)) yield { topicId, partition }
}

/**
 * Applies a broker's report on its log directories. A replica in an offline directory counts as
 * down: it loses leadership, but stays eligible, because the directory may return.
 */
export function updateLogDirState(
  cluster: Cluster,
  broker: BrokerImage,
  logDirState: LogDirState | null,
): MetadataRecord[] {
  if (!logDirState || logDirState.version <= (broker.logDirState?.version ?? 0)) return []
  const record: MetadataRecord = {
    kind: 'brokerChange',
    brokerId: broker.id,
    brokerEpoch: broker.epoch,
    fenced: null,
    inControlledShutdown: null,
    logDirState,
  }
  const updated = new Delta(cluster.image)
  updated.replay(record)
  const [before, after] = [broker.logDirState?.offlineReplicas, logDirState.offlineReplicas]
  const changed = [...difference(after, before), ...difference(before, after)]
  const affected = [...resolvePartitions(cluster, changed)].filter(
    ({ partition }) => partition.leader === noLeader || partition.isr.includes(broker.id),
  )
  // Write the broker's record last. The broker repeats its report until that record is committed,
  // so the elections are completed even if the controller fails between entries.
  return [...electionsFor({ ...cluster, image: updated.view }, affected), record]
}
