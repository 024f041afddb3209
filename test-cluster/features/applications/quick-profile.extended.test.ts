import { afterAll, expect, test } from 'vitest'
import { buggy, fixed } from '../../../examples/bugs/versions.ts'
import { ClusterPool } from '../../../packages/testkit/src/runners/pool.ts'
import { exposedBy, runFaults } from './run-faults.ts'

const pool = new ClusterPool(6)
afterAll(() => pool.stop())

const timeout = 600_000

test("the quick profile finds nine of the guide's eleven bugs", { timeout }, async () => {
  const missed = []
  for (const [name, body] of Object.entries(buggy)) {
    const [fault, message] = exposedBy[name] ?? []
    const outcomes = await runFaults(pool, body, { profile: 'quick' })
    expect(outcomes['none']).toBe('passed')
    if (!message?.test(outcomes[fault] ?? '')) missed.push(name)
  }
  expect(Object.keys(buggy)).toHaveLength(11)
  expect(missed).toEqual(['tooFewRetries', 'batchOutlastsSession'])
})

test.for(Object.keys(fixed))('the fixed %s passes the quick profile', { timeout }, async name => {
  const outcomes = Object.values(await runFaults(pool, fixed[name], { profile: 'quick' }))
  expect(outcomes.filter(outcome => !['passed', 'skipped'].includes(outcome))).toEqual([])
})
