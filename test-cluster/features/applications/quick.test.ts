import { afterAll, test } from 'vitest'
import { buggy } from '../../../examples/bugs/versions.ts'
import { ClusterPool } from '../../../packages/testkit/src/runners/pool.ts'
import { exposedBy, runFaults } from './run-faults.ts'

const pool = new ClusterPool(3)
afterAll(() => pool.stop())

/** These fail without waiting for a timeout. */
const bugs = ['retryDuplicates', 'retryReorders', 'readUncommitted', 'repeatedSideEffect']

test.concurrent.for(bugs)('%s is found', async (name, { expect }) => {
  const [fault, message] = exposedBy[name]
  expect(await runFaults(pool, buggy[name], { faults: [fault] })).toEqual({
    none: 'passed',
    [fault]: expect.stringMatching(message),
  })
})
