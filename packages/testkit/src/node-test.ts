/**
 * Gives the tests of Node's own runner a cluster: `test('…', async ({ cluster }) => …)`. With `--test-global-setup` the
 * clusters are in one process for the whole run, without it each test file starts its own.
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

/** The function of a test gets these. */
export interface NodeFixtures extends Fixtures {
  /** This is the context that `node:test` gives to a test. */
  readonly context: TestContext
}

type Body = (fixtures: NodeFixtures) => unknown

/** As with `test` of `node:test`, options may stand between the name and the function. */
export type NodeTest = (name: string, ...rest: [Body] | [TestOptions, Body]) => Promise<void>

/** Node's runner has no limit unless it is given one. */
const defaultTestMs = 30_000
const [, flagMs] = /--test-timeout[= ]([1-9]\d*)/.exec(process.execArgv.join(' ')) ?? []

interface Held {
  readonly options: StartClusterOptions
  readonly lease: Promise<Lease>
  /** True from the beginning of the test's function until it has ended without an error. */
  hasFailed: boolean
}

const provider = openProvider(() => import('./pool.ts'))
/** A hook knows the next test only by its name. */
const optionsByName = new Map<string, StartClusterOptions>()
const heldBy = new WeakMap<object, Held>()
const endings = new Set<Promise<void>>()

/** The signal comes when the test times out, or else after its last hook. */
function hold(context: Pick<TestContext, 'signal' | 'name'>, options: StartClusterOptions): Held {
  const held = { options, lease: provider.acquire(options), hasFailed: false }
  const end = async (): Promise<void> => {
    const untold = await (await held.lease).end(held.hasFailed)
    if (untold.length > 0) warn(`${context.name}: ${untold.join('\n\n')}`)
  }
  const onEnd = (): void => {
    // The test itself has got the error of a cluster that did not start.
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
// A test's own time begins when its cluster is ready.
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
  // Another test of the same name has other options. With a maximum of clusters, this one would be in the way.
  await held?.lease.then(
    lease => lease.end(false),
    () => {},
  )
  return hold(context, options)
}

/** Returns `test` with clusters of another kind: `const test = testWith({ nodes: 5 })`. */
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

/** A test that has a cluster: `test('…', async ({ cluster }) => …)`. */
export const test: NodeTest = testWith({})
