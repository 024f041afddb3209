/**
 * Supports any other runner whose tests are functions. This makes Mocha's tests have a cluster: `const { test } =
 * testsFor({ test: it, beforeAll: before, afterAll: after })`
 */
import { openProvider } from './cluster-provider.ts'
import { type ClusterTests, clusterTests, type Runner } from './cluster-tests.ts'

export type { ClusterTest, ClusterTests, Fixtures, Runner } from './cluster-tests.ts'
export type { TestCluster } from './test-cluster.ts'

/** Returns the functions of a runner, each of whose tests has a cluster: `test('…', async ({ cluster }) => …)`. */
export const testsFor = (runner: Runner): ClusterTests =>
  clusterTests(
    runner,
    openProvider(() => import('./pool.ts')),
  )
