import type { Prng } from '@trimaran/common'
import { remedyOf, type Fault } from '../faults.ts'
import type { Scenario, Scene } from './scenario.ts'

/** Shuffles a copy, by Fisher and Yates. */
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

export const anyLeader = ({ torture: nemesis, random, partitions }: Scene): Promise<number> =>
  nemesis.leader(random.between(0, partitions - 1))

/** The short waits end about when a silent node is suspected, and the long ones after a broker's session of 9 s. */
export const waitAroundSession = ({ random, wait }: Scene): Promise<void> =>
  random.chance(1, 2) ? wait(200, 2500) : wait(10_000, 13_000)

/** Returns a round that injects the fault into some leader, waits, and ends the fault. */
export const strikeLeader =
  (fault: Fault, wait: (scene: Scene) => Promise<void>): Scenario['round'] =>
  async scene => {
    const leader = await anyLeader(scene)
    await scene.torture.strike(fault, leader)
    await wait(scene)
    await scene.torture.help(remedyOf(fault), leader)
  }
