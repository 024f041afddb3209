/**
 * Building blocks for chaos scenarios. As in Jepsen, the nemesis injects and reverts the faults.
 */
import type { Prng } from '@trimaran/common'
import { revertActionOf, type Fault } from '../faults.ts'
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

/** Picks a random partition of the workload, and resolves with its leader's node ID. */
export const randomLeader = ({ nemesis, random, partitions }: ScenarioContext): Promise<number> =>
  nemesis.leader(random.between(0, partitions - 1))

/**
 * Waits either about as long as fast failure detection takes, or longer than the 9 s broker session
 * timeout, with equal probability.
 */
export const waitAroundSessionTimeout = ({ random, wait }: ScenarioContext): Promise<void> =>
  random.chance(1, 2) ? wait(200, 2500) : wait(10_000, 13_000)

/**
 * Returns a scenario round that injects the fault into a random partition leader, waits, and then
 * reverts the fault, for example with `start` after `kill`.
 */
export const injectIntoLeader =
  (
    fault: Fault,
    waitBeforeRevert: (context: ScenarioContext) => Promise<void>,
  ): Scenario['round'] =>
  async context => {
    const leader = await randomLeader(context)
    await context.nemesis.inject(fault, leader)
    await waitBeforeRevert(context)
    await context.nemesis.revert(revertActionOf(fault), leader)
  }
