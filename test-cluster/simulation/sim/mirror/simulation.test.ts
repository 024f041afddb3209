import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { scenarios, simulateMirror } from './simulation.ts'

const simulate = (seed: number) => simulateMirror({ seed, nodes: 3, seconds: 1 })
/** The extended tier runs every scenario. Seed 15 has a stale source broker. */
const seeds = [1, 2, 3, 15, 16, 17]
const slow = { timeout: 60_000 }

test.for(seeds.map(seed => [scenarios[(seed - 1) % scenarios.length].name, seed] as const))(
  'the scenario %s satisfies X1 to X10',
  slow,
  async ([, seed]) => {
    const { failure, counts } = await simulate(seed)
    expect(failure).toBeNull()
    expect(counts['recordsCompared'] ?? counts['stops']).toBeGreaterThan(0)
  },
)

test('a seed with real clients is deterministic, and restores the timers', slow, async () => {
  const timers = [setTimeout, sleep, Date.now]
  expect((await simulate(10)).hash).toBe((await simulate(10)).hash)
  expect([setTimeout, sleep, Date.now]).toEqual(timers)
})
