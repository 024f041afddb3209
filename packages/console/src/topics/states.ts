/** The state of partitions and topics, in the words of the page. */
import type { TopicMetadata } from '@trimaran/client'
import type { NodeId } from '@trimaran/common'
import {
  partitionHealth,
  partitionHealths as healths,
  type PartitionHealth as Health,
} from '@trimaran/diagnostics/partition-health'
import type { TopicFigures } from '../sight.ts'

export interface State {
  /** With `bad` clients are hurt, and with `warn` they will be by one more failure. */
  readonly tone: 'good' | 'plain' | 'warn' | 'bad'
  readonly text: string
}

export type PartitionMetadata = TopicMetadata['partitions'][number]

export { healths, type Health }

export function healthOf(
  { partitionIndex, leaderId, isrNodes, replicaNodes }: PartitionMetadata,
  { refusing, minInSyncReplicas }: TopicFigures,
  missing: readonly NodeId[],
): Health {
  const isBelowMinimum = refusing.has(partitionIndex)
  const partition = { leader: leaderId, isr: isrNodes, replicas: replicaNodes, isBelowMinimum }
  return partitionHealth(partition, minInSyncReplicas, missing)
}

export const partitionStates: Readonly<Record<Health, State>> = {
  offline: { tone: 'bad', text: 'No leader' },
  leaderSilent: { tone: 'bad', text: 'Leader is silent' },
  refusing: { tone: 'bad', text: 'Refuses writes' },
  noSpare: { tone: 'warn', text: 'No replica to spare' },
  lacking: { tone: 'warn', text: 'Lacks a replica' },
  well: { tone: 'good', text: 'In sync' },
}

const predicates: Partial<Record<Health, readonly [one: string, many: string]>> = {
  offline: ['has no leader', 'have no leader'],
  leaderSilent: ['has a silent leader', 'have a silent leader'],
  refusing: ['refuses writes', 'refuse writes'],
}

/** A topic is as bad as its worst partition. */
export function topicStateOf(all: readonly Health[]): State & { readonly health: Health } {
  const health = healths.find(each => all.includes(each)) ?? 'well'
  const count = all.filter(each => each === health).length
  const predicate = predicates[health]?.[count === 1 ? 0 : 1]
  const { tone, text } = partitionStates[health]
  const isCounted = predicate !== undefined && all.length > 1
  return { health, tone, text: isCounted ? `${count} of ${all.length} ${predicate}` : text }
}
