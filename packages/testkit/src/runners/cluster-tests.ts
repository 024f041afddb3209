import type { StartClusterOptions } from '../index.ts'
import { warn } from '../support/warnings.ts'
import {
  acquireTimeoutMs,
  type ClusterProvider,
  type Lease,
  waitTimeoutFor,
} from './cluster-provider.ts'
import { hostLimitVariable } from './host/host-process.ts'
import type { WithCluster } from '../checker/sweep/overlap.ts'
import type { TestCluster } from '../cluster/test-cluster.ts'
import type { UnderFaults, WithFaults } from '../checker/sweep/under-faults.ts'
import { faultTests } from '../assertions.lazy.ts'

/** Captured at load time, because tests may install a fake clock. */
const { performance } = globalThis

/** The fixtures passed to a test function. */
export interface Fixtures {
  /** A clean cluster, used by this test only. */
  readonly cluster: TestCluster
}

type Run = (name: string, body: () => Promise<void>, timeoutMs?: number) => unknown
type Hook = (hook: () => Promise<void>, timeoutMs?: number) => unknown

/** The functions that a test runner must provide. */
export interface Runner {
  readonly test: Run & { readonly only: Run; readonly skip: Run }
  readonly beforeAll: Hook
  readonly afterAll: Hook
}

type RunWithCluster = (
  name: string,
  body: (fixtures: Fixtures) => unknown,
  timeoutMs?: number,
) => void

/** A `test` function with a cluster fixture: `test('…', async ({ cluster }) => …)`. */
export interface ClusterTest extends RunWithCluster {
  readonly only: RunWithCluster
  readonly skip: RunWithCluster
}

/** A runner's test functions, with a cluster fixture. */
export interface ClusterTests {
  readonly test: WithFaults<ClusterTest>
  /** Returns a `test` function whose clusters use the given options: `testWith({ nodes: 5 })`. */
  readonly testWith: (options: StartClusterOptions) => WithFaults<ClusterTest>
}

/** The test timeout to assume if the test sets none and the runner's default is unknown. */
const defaultTestMs = 5000

/** Allows for loading the broker modules on a busy machine. */
export const loadTimeoutMs = 60_000

/** Wraps a runner's functions so that each test acquires a cluster from the provider. */
export function clusterTests(
  { test, beforeAll, afterAll }: Runner,
  provider: ClusterProvider,
): ClusterTests {
  beforeAll(() => provider.load(), loadTimeoutMs)
  afterAll(() => provider.close())
  const testWith = (options: StartClusterOptions): WithFaults<ClusterTest> => {
    provider.setUpcomingOptions(options)
    const acquire = (): Promise<Lease> => provider.acquire(options)
    const withCluster =
      (run: Run): RunWithCluster =>
      (name, body, timeoutMs) =>
        void run(name, () => runWith(acquire, timeoutMs ?? defaultTestMs, body), timeoutMs)
    return Object.assign(withCluster(test), {
      only: withCluster(test.only),
      skip: withCluster(test.skip),
      underFaults: underFaultsFor(
        withCluster(test),
        provider,
        options,
        text => `filter by ${text}`,
      ),
    })
  }
  return { test: testWith({}), testWith }
}

type FaultBody = (fixtures: Fixtures & { readonly skip?: (reason: string) => void }) => unknown

/** Implements `test.underFaults`. Only some runners can `skip` a test once it has started. */
export const underFaultsFor =
  (
    test: (name: string, body: FaultBody, timeoutMs: number) => void,
    provider: ClusterProvider,
    options: StartClusterOptions,
    rerun: (pattern: string) => string,
  ): UnderFaults =>
  (...args) => {
    const tests = faultTests(args, options, rerun, furtherClusters(provider, options))
    for (const { name, run, timeoutMs } of tests)
      test(name, ({ cluster, skip }) => run(cluster, skip), timeoutMs)
  }

/** Supplies the clusters of concurrent faults, unless a test can have only one. */
export function furtherClusters(
  provider: ClusterProvider,
  options: StartClusterOptions,
): WithCluster | undefined {
  const { ports, directory, tieredStorage } = options
  // Under a limit, tests that each hold a cluster could wait for a second one forever.
  if (process.env[hostLimitVariable] || ports || directory || typeof tieredStorage === 'object')
    return undefined
  return lendClusters(() => provider.acquire(options), endAndWarn)
}

export function lendClusters(
  acquire: () => Promise<Lease>,
  end: (lease: Lease, hasFailed: boolean) => Promise<unknown>,
): WithCluster {
  let starting: Promise<unknown> = Promise.resolve()
  return async use => {
    // On a busy machine, clusters that start together make each other's elections time out.
    const acquiring = starting.then(acquire)
    starting = Promise.allSettled([acquiring])
    const lease = await acquiring
    const using = use(lease.begin(acquireTimeoutMs))
    const [settled] = await Promise.allSettled([using])
    await end(lease, settled.status === 'rejected' || settled.value.outcome === 'failed')
    return using
  }
}

/** Runs a test function with a cluster, and releases the cluster whether or not the test passes. */
async function runWith(
  acquire: () => Promise<Lease>,
  testTimeoutMs: number,
  body: (fixtures: Fixtures) => unknown,
): Promise<void> {
  const requestedMs = performance.now()
  const lease = await acquire()
  try {
    const waitMs = waitTimeoutFor(testTimeoutMs) - Math.round(performance.now() - requestedMs)
    await body({ cluster: lease.begin(Math.max(0, waitMs)) })
  } catch (error) {
    await endAndWarn(lease, true)
    throw error
  }
  await endLease(lease, false)
}

/** The error of a failed test must not be replaced, so its further reports are warnings. */
async function endAndWarn(lease: Lease, hasFailed: boolean): Promise<void> {
  if (hasFailed) for (const text of await releaseLease(lease, true)) warn(text)
  else await endLease(lease, false)
}

/** Describes what makes a passed test prove nothing. Each mistake is reported only once. */
export const findMistakes = async (lease: Lease, hasFailed: boolean): Promise<string[]> => [
  ...lease.assertions.end(hasFailed),
  ...(await lease.takeUnfiredFaults()),
]

/** Ends the lease, and resolves with the problems that the runner has not reported. */
export const releaseLease = async (lease: Lease, hasFailed: boolean): Promise<string[]> => [
  ...(await findMistakes(lease, hasFailed)),
  ...(await lease.end(hasFailed)),
]

/** Ends the lease. The runner shows an error from here along with the test's own, if any. */
export const endLease = async (lease: Lease, hasFailed: boolean): Promise<void> =>
  throwReports(await releaseLease(lease, hasFailed))

export function throwReports(reports: readonly string[]): void {
  if (reports.length === 0) return
  const error = new Error(reports.join('\n\n'))
  // Omit the stack frames, which point into this package.
  error.stack = `Error: ${error.message}`
  throw error
}
