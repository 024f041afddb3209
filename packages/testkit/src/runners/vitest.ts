/**
 * Provides a cluster fixture for vitest: `test('…', async ({ cluster }) => …)`. With
 * `globalSetup: 'trimaran/vitest/setup'`, one process hosts the clusters of the whole run. Without
 * it, each worker starts its own clusters.
 */
import type { StartClusterOptions } from '../index.ts'
import { beforeAll, beforeEach, expect, test as vitest, type TestAPI } from 'vitest'
import {
  acquireTimeoutMs,
  type ClusterProvider,
  type Lease,
  openProvider,
  waitTimeoutFor,
} from './cluster-provider.ts'
import { endLease, type Fixtures, loadTimeoutMs, underFaultsFor } from './cluster-tests.ts'
import type { WithFaults } from '../checker/sweep/under-faults.ts'

export { expect }
export type { Fixtures } from './cluster-tests.ts'
export type { TestCluster } from '../cluster/test-cluster.ts'

const provider = openProvider()
// Loading the broker and starting a cluster would exceed the first test's timeout.
beforeAll(() => provider.load(), loadTimeoutMs)
// Automatic fixtures are set up in the first hook, so waiting for the cluster does not count
// against the test's timeout.
beforeEach(() => {}, acquireTimeoutMs)

const withProvider = vitest.extend<{ provider: ClusterProvider }>({
  provider: [
    // oxlint-disable-next-line no-empty-pattern -- vitest reads from it what a fixture needs
    async ({}, use) => {
      await use(provider)
      await provider.close()
    },
    { scope: 'worker' },
  ],
})

/**
 * Returns a `test` function whose clusters use the given options:
 * `const test = testWith({ nodes: 5 })`.
 */
export const testWith = (options: StartClusterOptions): WithFaults<TestAPI<Fixtures>> => {
  provider.setUpcomingOptions(options)
  const extended: TestAPI<Fixtures> = withProvider.extend<
    Fixtures & { clusterLease: () => Promise<Lease> }
  >({
    clusterLease: [
      async ({ provider, task }, use) => {
        const acquiring = provider.acquire(options)
        // A failed start fails only the tests that use the cluster.
        const lease = await acquiring.catch(() => null)
        await use(() => acquiring)
        // A test that skips itself may do so before its faults have fired.
        if (task.result?.state === 'skip') await lease?.takeUnfiredFaults()
        if (lease !== null) await endLease(lease, task.result?.state === 'fail')
      },
      { auto: true },
    ],
    cluster: async ({ clusterLease, task }, use) => {
      await use((await clusterLease()).begin(waitTimeoutFor(task.timeout)))
    },
  })
  const rerun = (pattern: string): string => `npx vitest run -t ${pattern}`
  const underFaults = underFaultsFor(extended, provider, options, rerun)
  return Object.assign(extended, { underFaults })
}

/** vitest's `test` with a cluster fixture: `test('…', async ({ cluster }) => …)`. */
export const test: WithFaults<TestAPI<Fixtures>> = testWith({})
