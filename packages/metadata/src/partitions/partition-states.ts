import { noLeader } from '@trimaran/common'
import type { PartitionImage } from '../image/image-types.ts'
import { isLegal, legalPaths, type TransitionTable } from './transitions.ts'

export type PartitionState =
  | 'nonExistent'
  /** The partition is assigned, but has had neither a leader nor an in-sync replica yet. */
  | 'new'
  | 'online'
  /** The partition had a leader, but none of the replicas that may lead is up. */
  | 'offline'

/** The 8 legal transitions of Kafka's PartitionStateMachine (kafka.controller, up to 3.x). */
export const partitionTransitions: TransitionTable<PartitionState> = Object.freeze({
  new: Object.freeze(['nonExistent'] as const),
  online: Object.freeze(['new', 'online', 'offline'] as const),
  offline: Object.freeze(['new', 'online', 'offline'] as const),
  nonExistent: Object.freeze(['offline'] as const),
})

export const isLegalPartitionTransition = (from: PartitionState, to: PartitionState): boolean =>
  isLegal(partitionTransitions, from, to)

/**
 * Returns the sequence of valid transitions between two states, or throws AssertionError if there
 * is none.
 */
export const partitionPath: (
  from: PartitionState,
  to: PartitionState,
) => readonly PartitionState[] = legalPaths(partitionTransitions, 'nonExistent')

export function partitionStateOf(partition: PartitionImage | undefined): PartitionState {
  if (partition === undefined) return 'nonExistent'
  if (partition.leader !== noLeader) return 'online'
  return partition.isr.length === 0 ? 'new' : 'offline'
}
