/**
 * A scenario of `trimaran chaos`. `words` is the description shown to the user, and `needs` lists
 * the faults that the cluster must support. `wants` lists optional faults, and `nemesis.can` the
 * supported ones. `compacts` adds compacted topics to the workload.
 */
import type { Scenario } from './scenario.ts'

/**
 * Returns a scenario whose rounds each run a random one of `scenarios`, among those whose faults
 * the target supports.
 */
export const createMixScenario = (scenarios: readonly Scenario[]): Scenario => ({
  name: 'mix',
  words: 'each round runs a random scenario that needs no special settings and destroys no files',
  needs: ['kill'],
  compacts: true,
  wants: [...new Set(scenarios.flatMap(({ needs, wants }) => [...needs, ...(wants ?? [])]))],
  round: context =>
    context.random
      .pick(scenarios.filter(({ needs }) => needs.every(fault => context.nemesis.can.has(fault))))
      .round(context),
})
