import { expect, test } from 'vitest'
import { Tally } from '../report.ts'
import { runSeed } from '../run-seed.ts'

const simulate = (seed: number) => runSeed({ seed, nodes: 3, seconds: 12, focus: 'access' })

test(
  'every response is consistent with the ACLs while they change and nodes restart (A1 to A5)',
  { timeout: 120_000 },
  async () => {
    const tally = new Tally()
    for (let seed = 1; seed <= 6; seed++) {
      const outcome = await simulate(seed)
      expect(outcome.failure, `seed ${seed}`).toBeNull()
      tally.add(outcome)
    }
    const { counts, faults } = tally.summary(0)
    expect(Object.entries({ ...counts, ...faults }).filter(([, count]) => count === 0)).toEqual([])
  },
)

test('a seed with ACLs is deterministic', { timeout: 60_000 }, async () => {
  expect((await simulate(3)).hash).toBe((await simulate(3)).hash)
})
