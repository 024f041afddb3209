/**
 * Gives vitest's tests a cluster: `test('…', async ({ cluster }) => …)`. With `globalSetup: 'trimaran/vitest/setup'`
 * the clusters are in one process for the whole run, without it each worker has its own.
 */
import type { StartClusterOptions } from '../index.ts'
import { beforeAll, expect, test as vitest, type TestAPI } from 'vitest'
import { type Lender, openLender, waitWithin } from './lender.ts'
import { type Fixtures, loadMsMax } from './lending-tests.ts'

export { expect }
export type { Fixtures } from './lending-tests.ts'
export type { TestCluster } from './test-cluster.ts'

const lender = openLender(() => import('./pool.ts'))
// The time of the first test is too short to load brokers and start a cluster in it.
beforeAll(() => lender.load(), loadMsMax)

const lending = vitest.extend<{ lender: Lender }>({
  lender: [
    // oxlint-disable-next-line no-empty-pattern -- vitest reads from it what a fixture needs
    async ({}, use) => {
      await use(lender)
      await lender.close()
    },
    { scope: 'worker' },
  ],
})

/** Returns `test` with clusters of another kind: `const test = testWith({ nodes: 5 })`. */
export const testWith = (options: StartClusterOptions): TestAPI<Fixtures> => {
  lender.announce(options)
  return lending.extend<Fixtures>({
    cluster: async ({ lender, task }, use) => {
      const loan = await lender.lend(options, waitWithin(task.timeout))
      try {
        await use(loan.cluster)
      } finally {
        await loan.end()
      }
    },
  })
}

/** A test of vitest that has a cluster: `test('…', async ({ cluster }) => …)`. */
export const test: TestAPI<Fixtures> = testWith({})
