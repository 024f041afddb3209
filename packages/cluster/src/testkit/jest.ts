/**
 * Gives Jest's tests a cluster: `test('…', async ({ cluster }) => …)`. With `globalSetup: 'trimaran/jest/setup'` the
 * clusters are in one process for the whole run, without it each test file starts one.
 */
import type { StartClusterOptions } from '../index.ts'
import { afterAll, beforeAll, expect, test as jest } from '@jest/globals'
import { HostProvider } from './cluster-provider.ts'
import { type ClusterTest, clusterTests } from './cluster-tests.ts'

export { expect }
export type { ClusterTest, Fixtures } from './cluster-tests.ts'
export type { TestCluster } from './test-cluster.ts'

// Jest would load the brokers anew for each file, and slowly, through its own module system. So they run in a process
// of their own.
const tests = clusterTests({ test: jest, beforeAll, afterAll }, new HostProvider())

/** A test of Jest that has a cluster: `test('…', async ({ cluster }) => …)`. */
export const test: ClusterTest = tests.test

/** Returns `test` with clusters of another kind: `const test = testWith({ nodes: 5 })`. */
export const testWith: (options: StartClusterOptions) => ClusterTest = tests.testWith
