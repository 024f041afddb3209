import type { StartClusterOptions } from './index.ts'
import { warn } from './warnings.ts'
import { type ClusterProvider, type Lease, waitWithin } from './cluster-provider.ts'
import type { TestCluster } from './test-cluster.ts'

/** The clock is saved when the module loads, since tests may replace the global one by a fake. */
const { performance } = globalThis

/** The function of a test gets these. */
export interface Fixtures {
  /** A cluster as good as new, for this test alone. */
  readonly cluster: TestCluster
}

type Run = (name: string, body: () => Promise<void>, timeoutMs?: number) => unknown
type Hook = (hook: () => Promise<void>, timeoutMs?: number) => unknown

/** The functions that a test runner must have. */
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

/** A test that has a cluster: `test('…', async ({ cluster }) => …)`. */
export interface ClusterTest extends RunWithCluster {
  readonly only: RunWithCluster
  readonly skip: RunWithCluster
}

/** The functions of a runner, with clusters. */
export interface ClusterTests {
  readonly test: ClusterTest
  /** Returns `test` with clusters of another kind: `testWith({ nodes: 5 })`. */
  readonly testWith: (options: StartClusterOptions) => ClusterTest
}

/** Waits reckon with this time limit if the test has none of its own, and the runner's is unknown. */
export const defaultTestMs = 5000

/** Brokers may take this long to load on a busy machine. */
export const loadMsMax = 60_000

/** Returns the functions of a runner, each of whose tests takes a cluster from the provider. */
export function clusterTests(
  { test, beforeAll, afterAll }: Runner,
  provider: ClusterProvider,
): ClusterTests {
  beforeAll(() => provider.load(), loadMsMax)
  afterAll(() => provider.close())
  const testWith = (options: StartClusterOptions): ClusterTest => {
    provider.announce(options)
    const lending =
      (run: Run): RunWithCluster =>
      (name, body, timeoutMs) => {
        run(
          name,
          () => runWith({ provider, options, testMs: timeoutMs ?? defaultTestMs }, body),
          timeoutMs,
        )
      }
    return Object.assign(lending(test), { only: lending(test.only), skip: lending(test.skip) })
  }
  return { test: testWith({}), testWith }
}

interface LeaseRequest {
  readonly provider: ClusterProvider
  readonly options: StartClusterOptions
  /** How long the test may take. */
  readonly testMs: number
}

/** Runs the function of a test with a cluster, which is given back however it ends. */
async function runWith(
  { provider, options, testMs }: LeaseRequest,
  body: (fixtures: Fixtures) => unknown,
): Promise<void> {
  const askedMs = performance.now()
  const lease = await provider.acquire(options)
  let hasFailed = true
  try {
    await body({
      cluster: lease.begin(
        Math.max(0, waitWithin(testMs) - Math.round(performance.now() - askedMs)),
      ),
    })
    hasFailed = false
  } finally {
    for (const text of await lease.end(hasFailed)) warn(text)
  }
}

/** Throws what a failed test has not been told, so that the runner shows it beside the test's own error. */
export async function endLease(lease: Lease, hasFailed: boolean): Promise<void> {
  const untold = await lease.end(hasFailed)
  if (untold.length === 0) return
  const error = new Error(untold.join('\n\n'))
  // The stack would lead into this package.
  error.stack = `Error: ${error.message}`
  throw error
}
