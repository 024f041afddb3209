/**
 * Gives Jest's tests a cluster: `test('…', async ({ cluster }) => …)`. With `globalSetup: 'trimaran/jest/setup'` the
 * clusters are in one process for the whole run, without it each test file starts one.
 */
import type { StartClusterOptions } from './index.ts'
import * as jest from '@jest/globals'
import { HostProvider } from './cluster-provider.ts'
import { type JestGlobals, type JestHook, type JestTest, jestTests } from './jest-tests.ts'

export { expect } from '@jest/globals'
export type { JestHook, JestTest } from './jest-tests.ts'
export type { ClusterTest, Fixtures } from './cluster-tests.ts'
export type { TestCluster } from './test-cluster.ts'

// Jest would load the brokers anew for each file, and slowly, through its own module system. So they run in a process
// of their own.
const tests = jestTests(jest as unknown as JestGlobals, globalThis, new HostProvider())

/** A test of Jest that has a cluster: `test('…', async ({ cluster }) => …)`. */
export const test: JestTest = tests.test

/** Returns `test` with clusters of another kind: `const test = testWith({ nodes: 5 })`. */
export const testWith: (options: StartClusterOptions) => JestTest = tests.testWith

/** Jest's `beforeEach`, with the cluster of the test that follows. */
export const beforeEach: JestHook = tests.beforeEach

/** Jest's `afterEach`, with the cluster of the test that has ended. */
export const afterEach: JestHook = tests.afterEach
