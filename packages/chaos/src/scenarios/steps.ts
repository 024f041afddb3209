import type { Prng } from '@trimaran/common'
import { remedyOf, type Fault } from '../faults.ts'
import type { Scenario, ScenarioContext } from './scenario.ts'

/** Returns a shuffled copy (Fisher–Yates). */
export function shuffled<T>(random: Prng, items: readonly T[]): T[] {
  const order = [...items]
  for (let index = order.length - 1; index > 0; index--) {
    const other = random.between(0, index)
    const moved = order[index] as T
    order[index] = order[other] as T
    order[other] = moved
  }
  return order
}

export const randomLeader = ({ nemesis, random, partitions }: ScenarioContext): Promise<number> =>
  nemesis.leader(random.between(0, partitions - 1))

/**
 * Waits either about as long as failure detection takes, or longer than the 9 s broker session
 * timeout.
 */
export const waitAroundSessionTimeout = ({ random, wait }: ScenarioContext): Promise<void> =>
  random.chance(1, 2) ? wait(200, 2500) : wait(10_000, 13_000)

/** Returns a round that injects the fault into a random leader, waits, and reverts it. */
export const injectIntoLeader =
  (
    fault: Fault,
    waitBeforeRevert: (context: ScenarioContext) => Promise<void>,
  ): Scenario['round'] =>
  async context => {
    const leader = await randomLeader(context)
    await context.nemesis.inject(fault, leader)
    await waitBeforeRevert(context)
    await context.nemesis.revert(remedyOf(fault), leader)
  }
