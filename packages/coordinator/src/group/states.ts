/** The states of a classic group, named as in Kafka. */
export type GroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead'

/**
 * The valid predecessors of each state.
 *
 * - Empty: no members, but possibly offsets.
 * - PreparingRebalance: waiting for members to join.
 * - CompletingRebalance: the generation has started; waiting for the leader's assignment.
 * - Stable: every member has an assignment.
 * - Dead: unloaded or removed; serves no requests.
 */
export const legalPreviousStates: Readonly<Record<GroupState, ReadonlySet<GroupState>>> =
  Object.freeze({
    Empty: new Set<GroupState>(['PreparingRebalance']),
    PreparingRebalance: new Set<GroupState>(['Stable', 'CompletingRebalance', 'Empty']),
    CompletingRebalance: new Set<GroupState>(['PreparingRebalance']),
    Stable: new Set<GroupState>(['CompletingRebalance']),
    Dead: new Set<GroupState>([
      'Empty',
      'PreparingRebalance',
      'CompletingRebalance',
      'Stable',
      'Dead',
    ]),
  })
