import type { ClusterEvent } from '@trimaran/common'
import { violated } from '../violation.ts'
import type { StoredGroups } from './stored-groups.ts'

type Rebalanced = Extract<ClusterEvent, { kind: 'group.rebalanced' }>

/**
 * Checks J1 for consumer, share and streams groups, whose rebalances may span many epochs. Every
 * rebalance event must match a committed state, and the final stable state must have an event.
 */
export class RebalanceEventChecker {
  readonly #stored: StoredGroups
  readonly #rebalances: Rebalanced[] = []
  /**
   * Groups whose coordinator changed since their last rebalance. The previous coordinator may not
   * have emitted its last event.
   */
  readonly #moved = new Set<string | undefined>()

  constructor(stored: StoredGroups) {
    this.#stored = stored
  }

  onEvent(event: ClusterEvent): void {
    if (event.kind === 'group.moved') this.#moved.add(event.about.group)
    if (event.kind !== 'group.rebalanced') return
    if (event.facts.type !== 'classic') this.#moved.delete(event.about.group)
    this.#rebalances.push(event)
  }

  /** Returns an error message if no event reports the group's current state, and otherwise null. */
  findUnreportedState(name: string): string | null {
    const { epoch, members } = this.#stored.get(name)
    // As in Kafka, a member whose regex matches no topic joins without a rebalance.
    const rebalanced = [...members.values()].filter(
      ({ previousEpoch, target }) => previousEpoch > 0 || target.length > 0,
    ).length
    if (rebalanced === 0 && members.size > 0) return null
    // Classic generations count, because a migrated group keeps its generation as its epoch without
    // rebalancing.
    const isReported = this.#reportedRebalances(name).some(
      one => one.generation === epoch && one.members >= rebalanced && one.members <= members.size,
    )
    return isReported || this.#moved.has(name)
      ? null
      : `J1: no event reports that ${name} is stable in epoch ${epoch}`
  }

  atEnd(name: string): void {
    const states = new Set(
      this.#stored.history(name).map(one => `${one.epoch} ${one.members.size}`),
    )
    for (const { type, generation, members: size } of this.#reportedRebalances(name)) {
      if (type !== 'classic' && !states.has(`${generation} ${size}`))
        violated(
          'J1',
          `an event reports epoch ${generation} of ${name} with ${size} members, but that state was never committed`,
        )
    }
  }

  #reportedRebalances(name: string): Rebalanced['facts'][] {
    return this.#rebalances.filter(({ about }) => about.group === name).map(({ facts }) => facts)
  }
}
