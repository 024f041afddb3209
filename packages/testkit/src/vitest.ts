/**
 * Gives vitest's tests a cluster: `test('…', async ({ cluster }) => …)`. With `globalSetup: 'trimaran/vitest/setup'`
 * the clusters are in one process for the whole run, without it each worker has its own.
 */
import type { StartClusterOptions } from './index.ts'
import { beforeAll, beforeEach, expect, test as vitest, type TestAPI } from 'vitest'
import {
  acquireMsMax,
  type ClusterProvider,
  type Lease,
  openProvider,
  waitWithin,
} from './cluster-provider.ts'
import { endLease, type Fixtures, loadMsMax } from './cluster-tests.ts'

export { expect }
export type { Fixtures } from './cluster-tests.ts'
export type { TestCluster } from './test-cluster.ts'

const provider = openProvider(() => import('./pool.ts'))
// The time of the first test is too short to load brokers and start a cluster in it.
beforeAll(() => provider.load(), loadMsMax)
// Automatic fixtures are set up in the first hook. So a test's own time begins when its cluster is ready.
beforeEach(() => {}, acquireMsMax)

const lending = vitest.extend<{ provider: ClusterProvider }>({
  provider: [
    // oxlint-disable-next-line no-empty-pattern -- vitest reads from it what a fixture needs
    async ({}, use) => {
      await use(provider)
      await provider.close()
    },
    { scope: 'worker' },
  ],
})

/** Returns `test` with clusters of another kind: `const test = testWith({ nodes: 5 })`. */
export const testWith = (options: StartClusterOptions): TestAPI<Fixtures> => {
  provider.announce(options)
  return lending.extend<Fixtures & { clusterLease: () => Promise<Lease> }>({
    clusterLease: [
      async ({ provider, task }, use) => {
        const acquiring = provider.acquire(options)
        // Only a test that uses its cluster fails for the lack of one.
        const lease = await acquiring.catch(() => null)
        await use(() => acquiring)
        if (lease !== null) await endLease(lease, task.result?.state === 'fail')
      },
      { auto: true },
    ],
    cluster: async ({ clusterLease, task }, use) => {
      await use((await clusterLease()).begin(waitWithin(task.timeout)))
    },
  })
}

/** A test of vitest that has a cluster: `test('…', async ({ cluster }) => …)`. */
export const test: TestAPI<Fixtures> = testWith({})
