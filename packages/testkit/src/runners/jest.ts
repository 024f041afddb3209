/**
 * Provides a cluster fixture for Jest: `test('…', async ({ cluster }) => …)`. With
 * `globalSetup: 'trimaran/jest/setup'`, one process hosts the clusters of the whole run. Without
 * it, each test file starts its own host process.
 */
import type { StartClusterOptions } from '../index.ts'
import * as jest from '@jest/globals'
import { HostProvider } from './cluster-provider.ts'
import { type JestGlobals, type JestHook, type JestTest, jestTests } from './jest-tests.ts'

export { expect } from '@jest/globals'
export type { JestHook, JestTest } from './jest-tests.ts'
export type { ClusterTest, Fixtures } from './cluster-tests.ts'
export type { TestCluster } from '../cluster/test-cluster.ts'

// Jest's module system would slowly reload the broker for each file, so clusters always run in a
// separate process.
const tests = jestTests(jest as unknown as JestGlobals, globalThis, new HostProvider())

/** Jest's `test` with a cluster fixture: `test('…', async ({ cluster }) => …)`. */
export const test: JestTest = tests.test

/**
 * Returns a `test` function whose clusters use the given options:
 * `const test = testWith({ nodes: 5 })`.
 */
export const testWith: (options: StartClusterOptions) => JestTest = tests.testWith

/** Jest's `beforeEach`, with the cluster of the upcoming test. */
export const beforeEach: JestHook = tests.beforeEach

/** Jest's `afterEach`, with the cluster of the finished test. */
export const afterEach: JestHook = tests.afterEach
