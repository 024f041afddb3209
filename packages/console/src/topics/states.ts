/** Health labels for partitions and topics. */
import type { TopicMetadata } from '@trimaran/client'
import type { NodeId } from '@trimaran/common'
import {
  partitionHealth,
  partitionHealths as healths,
  type PartitionHealth as Health,
} from '@trimaran/diagnostics/partition-health'
import type { TopicStats } from '../authorized-view.ts'

export interface HealthLabel {
  /** `bad` means that clients are affected, and `warn` that one more failure may affect them. */
  readonly tone: 'good' | 'plain' | 'warn' | 'bad'
  readonly text: string
}

export type PartitionMetadata = TopicMetadata['partitions'][number]

export { healths, type Health }

export function derivePartitionHealth(
  { partitionIndex, leaderId, isrNodes, replicaNodes }: PartitionMetadata,
  { underMinIsr, minInSyncReplicas, addingReplicas }: TopicStats,
  downNodes: readonly NodeId[],
): Health {
  const isReportedUnderMinIsr = underMinIsr.has(partitionIndex)
  const partition = {
    leader: leaderId,
    isr: isrNodes,
    replicas: replicaNodes,
    addingReplicas: addingReplicas.get(partitionIndex) ?? [],
    isReportedUnderMinIsr,
  }
  return partitionHealth(partition, minInSyncReplicas, downNodes)
}

/** The keys are `health` values of the HTTP API. `text` gives the Kafka term for each. */
export const partitionStates: Readonly<Record<Health, HealthLabel>> = {
  offline: { tone: 'bad', text: 'Offline' },
  leaderSilent: { tone: 'bad', text: 'Leader not responding' },
  refusing: { tone: 'bad', text: 'Under min ISR' },
  noSpare: { tone: 'warn', text: 'At min ISR' },
  lacking: { tone: 'warn', text: 'Under-replicated' },
  well: { tone: 'good', text: 'In sync' },
}

/** The text after a partition count, as in "2 of 6 are offline". */
const countSuffixes: Partial<Record<Health, readonly [one: string, many: string]>> = {
  offline: ['is offline', 'are offline'],
  leaderSilent: ['has an unresponsive leader', 'have an unresponsive leader'],
  refusing: ['is under min ISR', 'are under min ISR'],
}

/** A topic's state is that of its least healthy partition. */
export function topicStateOf(all: readonly Health[]): HealthLabel & { readonly health: Health } {
  const health = healths.find(each => all.includes(each)) ?? 'well'
  const count = all.filter(each => each === health).length
  const suffix = countSuffixes[health]?.[count === 1 ? 0 : 1]
  const { tone, text } = partitionStates[health]
  const isCounted = suffix !== undefined && all.length > 1
  return { health, tone, text: isCounted ? `${count} of ${all.length} ${suffix}` : text }
}
