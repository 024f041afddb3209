import type { ClusterEvent } from '@trimaran/common'
import { violated } from '../violation.ts'
import type { StoredGroups } from './stored-groups.ts'

type Rebalanced = Extract<ClusterEvent, { kind: 'group.rebalanced' }>

/**
 * J1 for consumer groups and share groups, whose rebalances may span many epochs: each one that the journal tells has
 * ended in a committed state, and the state in which a group settles is told.
 */
export class ToldRebalances {
  readonly #stored: StoredGroups
  readonly #rebalances: Rebalanced[] = []
  /** The groups whose coordinator has moved since their last rebalance. The former one may not have told its last. */
  readonly #moved = new Set<string | undefined>()

  constructor(stored: StoredGroups) {
    this.#stored = stored
  }

  told(event: ClusterEvent): void {
    if (event.kind === 'group.moved') this.#moved.add(event.about.group)
    if (event.kind !== 'group.rebalanced') return
    if (event.facts.type !== 'classic') this.#moved.delete(event.about.group)
    this.#rebalances.push(event)
  }

  /** Returns what is missing until the journal has the state in which the group is now, or null. */
  untold(name: string): string | null {
    const { epoch, members } = this.#stored.get(name)
    // As in Kafka, a member whose regex matches no topic joins without a rebalance.
    const rebalanced = [...members.values()].filter(
      ({ previousEpoch, target }) => previousEpoch > 0 || target.length > 0,
    ).length
    if (rebalanced === 0 && members.size > 0) return null
    // A classic generation counts: a group that converts keeps it as its epoch, without a rebalance.
    const isTold = this.#toldOf(name).some(
      one => one.generation === epoch && one.members >= rebalanced && one.members <= members.size,
    )
    return isTold || this.#moved.has(name)
      ? null
      : `J1: no event tells that ${name} is stable in epoch ${epoch}`
  }

  atEnd(name: string): void {
    const states = new Set(
      this.#stored.history(name).map(one => `${one.epoch} ${one.members.size}`),
    )
    for (const { type, generation, members: size } of this.#toldOf(name)) {
      if (type !== 'classic' && !states.has(`${generation} ${size}`))
        violated(
          'J1',
          `an event tells epoch ${generation} of ${name} with ${size} members, which it never had`,
        )
    }
  }

  #toldOf(name: string): Rebalanced['facts'][] {
    return this.#rebalances.filter(({ about }) => about.group === name).map(({ facts }) => facts)
  }
}
