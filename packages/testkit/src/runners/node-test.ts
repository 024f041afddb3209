/**
 * Provides a cluster fixture for `node:test`: `test('…', async ({ cluster }) => …)`. With
 * `--test-global-setup`, one process hosts the clusters of the whole run. Without it, each test
 * file starts its own clusters.
 */
import {
  after,
  before,
  beforeEach,
  test as node,
  type TestContext,
  type TestOptions,
} from 'node:test'
import util from 'node:util'
import { runInThisContext } from 'node:vm'
import type { StartClusterOptions } from '../index.ts'
import { warn } from '../support/warnings.ts'
import { type Lease, openProvider, waitTimeoutFor } from './cluster-provider.ts'
import {
  findMistakes,
  type Fixtures,
  furtherClusters,
  releaseLease,
  throwReports,
} from './cluster-tests.ts'
import type { UnderFaults, WithFaults } from '../checker/sweep/under-faults.ts'
import { faultTests } from '../assertions.lazy.ts'

export type { TestCluster } from '../cluster/test-cluster.ts'

/** The fixtures passed to a test function. */
export interface NodeFixtures extends Fixtures {
  /** The test's `node:test` context. */
  readonly context: TestContext
}

type Body = (fixtures: NodeFixtures) => unknown

/** As with `test` from `node:test`, options can be passed between the name and the function. */
export type NodeTest = (name: string, ...rest: [Body] | [TestOptions, Body]) => Promise<void>

/** `node:test` has no default timeout. */
const defaultTestMs = 30_000
const [, flagMs] = /--test-timeout[= ]([1-9]\d*)/.exec(process.execArgv.join(' ')) ?? []

interface AcquiredLease {
  readonly options: StartClusterOptions
  readonly lease: Promise<Lease>
  /** True from the start of the test function until it returns without an error. */
  hasFailed: boolean
}

const provider = openProvider()
/** A hook can identify the next test only by its name. */
const optionsByName = new Map<string, StartClusterOptions>()
const leaseByContext = new WeakMap<object, AcquiredLease>()
const pendingReleases = new Set<Promise<void>>()

/**
 * Acquires a cluster and releases it on the context's signal, which fires on timeout or after the
 * test's last hook.
 */
function acquireLease(
  context: Pick<TestContext, 'signal' | 'name'>,
  options: StartClusterOptions,
): AcquiredLease {
  const acquired = { options, lease: provider.acquire(options), hasFailed: false }
  const end = async (): Promise<void> => {
    const unreported = await releaseLease(await acquired.lease, acquired.hasFailed)
    if (unreported.length > 0) warn(`${context.name}: ${unreported.join('\n\n')}`)
  }
  const onEnd = (): void => {
    // If the cluster failed to start, the test has already received that error.
    const release: Promise<void> = end()
      .catch(() => {})
      .then(() => void pendingReleases.delete(release))
    pendingReleases.add(release)
  }
  if (context.signal.aborted) onEnd()
  else context.signal.addEventListener('abort', onEnd)
  return acquired
}

before(() => provider.load())
// Acquire in a hook, so that waiting for the cluster does not count against the test's timeout.
beforeEach(async context => {
  const options = optionsByName.get(context.name)
  if (options === undefined) return
  await Promise.all(pendingReleases)
  const acquired = acquireLease(context, options)
  leaseByContext.set(context, acquired)
  await acquired.lease.catch(() => {})
})
after(async () => {
  await Promise.all(pendingReleases)
  await provider.close()
})

async function leaseFor(
  context: TestContext,
  options: StartClusterOptions,
): Promise<AcquiredLease> {
  const acquired = leaseByContext.get(context)
  if (acquired?.options === options) return acquired
  // The hook used the options of another test with the same name. Release that cluster first, or a
  // limited pool could deadlock.
  await acquired?.lease.then(
    lease => lease.end(false),
    () => {},
  )
  return acquireLease(context, options)
}

/**
 * Returns Node's `test` as if it were called where the test file has called this module. Node takes
 * the location of a test from the stack frame of its direct caller, and has no option for it.
 */
function testAtCallSite(): typeof node {
  // Bun and Deno may lack this function. Node applies source maps to the location itself.
  const [, , site] = util.getCallSites?.(3, { sourceMap: false }) ?? []
  if (site === undefined) return node
  const source = `test => (...args) =>\n${' '.repeat(site.columnNumber - 1)}test(...args)`
  const forward = runInThisContext(source, {
    filename: site.scriptName,
    lineOffset: site.lineNumber - 2,
  }) as (test: typeof node) => typeof node
  return forward(node)
}

/**
 * Returns a `test` function whose clusters use the given options:
 * `const test = testWith({ nodes: 5 })`.
 */
export const testWith = (options: StartClusterOptions): WithFaults<NodeTest> => {
  provider.setUpcomingOptions(options)
  const define = (
    register: typeof node,
    ...[name, ...rest]: Parameters<NodeTest>
  ): Promise<void> => {
    const [testOptions, body] = rest.length === 1 ? [{}, rest[0]] : rest
    const testMs = Math.min(testOptions.timeout ?? Number(flagMs ?? Infinity), defaultTestMs)
    optionsByName.set(name, options)
    return register(name, testOptions, async context => {
      const acquired = await leaseFor(context, options)
      const lease = await acquired.lease
      const cluster = lease.begin(waitTimeoutFor(testMs))
      acquired.hasFailed = true
      await body({ cluster, context })
      acquired.hasFailed = context.signal.aborted
      // The lease ends too late to fail the test.
      if (!acquired.hasFailed)
        context.after(async () => throwReports(await findMistakes(lease, false)))
    })
  }
  const underFaults: UnderFaults = (...args) => {
    const rerun = (pattern: string): string => `node --test --test-name-pattern=${pattern}`
    const tests = faultTests(args, options, rerun, furtherClusters(provider, options))
    for (const { name, run, timeoutMs: timeout } of tests)
      void define(testAtCallSite(), name, { timeout }, ({ cluster, context }) =>
        run(cluster, reason => context.skip(reason)),
      )
  }
  const test: NodeTest = (...args) => define(testAtCallSite(), ...args)
  return Object.assign(test, { underFaults })
}

/** `test` from `node:test` with a cluster fixture: `test('…', async ({ cluster }) => …)`. */
export const test: WithFaults<NodeTest> = testWith({})
