/**
 * Adapts any other test runner whose tests are functions. For Mocha: `const { test } = testsFor({
 * test: it, beforeAll: before, afterAll: after })`.
 */
import { openProvider } from './cluster-provider.ts'
import { type ClusterTests, clusterTests, type Runner } from './cluster-tests.ts'

export type { ClusterTest, ClusterTests, Fixtures, Runner } from './cluster-tests.ts'
export type { TestCluster } from '../cluster/test-cluster.ts'

/**
 * Wraps a runner's functions to provide a cluster fixture: `test('…', async ({ cluster }) => …)`.
 */
export const testsFor = (runner: Runner): ClusterTests => clusterTests(runner, openProvider())
