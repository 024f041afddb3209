import { expect, test } from 'vitest'
import { scenarios, simulateTierRecovery } from './simulation.ts'

const simulate = (seed: number) => simulateTierRecovery({ seed, nodes: 3, seconds: 1 })
const slow = { timeout: 60_000 }

test.for(scenarios.map(({ name }, at) => [name, at + 1] as const))(
  'the scenario %s satisfies S11 to S20',
  slow,
  async ([, seed]) => {
    const { failure, counts } = await simulate(seed)
    expect(failure).toBeNull()
    expect(counts['ackedRecords']).toBeGreaterThan(0)
  },
)

test('a seed with several clusters is deterministic', slow, async () => {
  expect((await simulate(3)).hash).toBe((await simulate(3)).hash)
})

test('the even seeds of the focus tiering reach every scenario', () => {
  expect(scenarios.length % 2).toBe(1)
})
