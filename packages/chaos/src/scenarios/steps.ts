import type { Prng } from '@trimaran/common'
import { remedyOf, type Fault } from '../faults.ts'
import type { Scenario, Scene } from './scenario.ts'

/** Returns a shuffled copy (Fisher–Yates). */
export function shuffled<T>(random: Prng, items: readonly T[]): T[] {
  const order = [...items]
  for (let at = order.length - 1; at > 0; at--) {
    const other = random.between(0, at)
    const moved = order[at] as T
    order[at] = order[other] as T
    order[other] = moved
  }
  return order
}

export const randomLeader = ({ nemesis, random, partitions }: Scene): Promise<number> =>
  nemesis.leader(random.between(0, partitions - 1))

/**
 * Waits either about as long as failure detection takes, or longer than the 9 s broker session
 * timeout.
 */
export const waitAroundSessionTimeout = ({ random, wait }: Scene): Promise<void> =>
  random.chance(1, 2) ? wait(200, 2500) : wait(10_000, 13_000)

/** Returns a round that injects the fault into a random leader, waits, and reverts it. */
export const injectIntoLeader =
  (fault: Fault, wait: (scene: Scene) => Promise<void>): Scenario['round'] =>
  async scene => {
    const leader = await randomLeader(scene)
    await scene.nemesis.inject(fault, leader)
    await wait(scene)
    await scene.nemesis.revert(remedyOf(fault), leader)
  }
