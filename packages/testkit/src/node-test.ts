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
import type { StartClusterOptions } from './index.ts'
import { warn } from './warnings.ts'
import { type Lease, openProvider, waitWithin } from './cluster-provider.ts'
import type { Fixtures } from './cluster-tests.ts'

export type { TestCluster } from './test-cluster.ts'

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

interface Held {
  readonly options: StartClusterOptions
  readonly lease: Promise<Lease>
  /** True from the start of the test function until it returns without an error. */
  hasFailed: boolean
}

const provider = openProvider(() => import('./pool.ts'))
/** A hook can identify the next test only by its name. */
const optionsByName = new Map<string, StartClusterOptions>()
const heldBy = new WeakMap<object, Held>()
const endings = new Set<Promise<void>>()

/**
 * Acquires a cluster and releases it on the context's signal, which fires on timeout or after the
 * test's last hook.
 */
function hold(context: Pick<TestContext, 'signal' | 'name'>, options: StartClusterOptions): Held {
  const held = { options, lease: provider.acquire(options), hasFailed: false }
  const end = async (): Promise<void> => {
    const unreported = await (await held.lease).end(held.hasFailed)
    if (unreported.length > 0) warn(`${context.name}: ${unreported.join('\n\n')}`)
  }
  const onEnd = (): void => {
    // If the cluster failed to start, the test has already received that error.
    const ending: Promise<void> = end()
      .catch(() => {})
      .then(() => void endings.delete(ending))
    endings.add(ending)
  }
  if (context.signal.aborted) onEnd()
  else context.signal.addEventListener('abort', onEnd)
  return held
}

before(() => provider.load())
// Acquire in a hook, so that waiting for the cluster does not count against the test's timeout.
beforeEach(async context => {
  const options = optionsByName.get(context.name)
  if (options === undefined) return
  await Promise.all(endings)
  const held = hold(context, options)
  heldBy.set(context, held)
  await held.lease.catch(() => {})
})
after(async () => {
  await Promise.all(endings)
  await provider.close()
})

async function heldFor(context: TestContext, options: StartClusterOptions): Promise<Held> {
  const held = heldBy.get(context)
  if (held?.options === options) return held
  // The hook used the options of another test with the same name. Release that cluster first, or a
  // limited pool could deadlock.
  await held?.lease.then(
    lease => lease.end(false),
    () => {},
  )
  return hold(context, options)
}

/**
 * Returns a `test` function whose clusters use the given options:
 * `const test = testWith({ nodes: 5 })`.
 */
export const testWith = (options: StartClusterOptions): NodeTest => {
  provider.announce(options)
  return (name, ...rest) => {
    const [testOptions, body] = rest.length === 1 ? [{}, rest[0]] : rest
    const testMs = Math.min(testOptions.timeout ?? Number(flagMs ?? Infinity), defaultTestMs)
    optionsByName.set(name, options)
    return node(name, testOptions, async context => {
      const held = await heldFor(context, options)
      const cluster = (await held.lease).begin(waitWithin(testMs))
      held.hasFailed = true
      await body({ cluster, context })
      held.hasFailed = context.signal.aborted
    })
  }
}

/** `test` from `node:test` with a cluster fixture: `test('…', async ({ cluster }) => …)`. */
export const test: NodeTest = testWith({})
