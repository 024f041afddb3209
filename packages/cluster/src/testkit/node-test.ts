/**
 * Gives the tests of Node's own runner a cluster: `test('…', async ({ cluster }) => …)`. With `--test-global-setup` the
 * clusters are in one process for the whole run, without it each test file starts its own.
 */
import { after, before, test as node, type TestContext, type TestOptions } from 'node:test'
import type { StartClusterOptions } from '../index.ts'
import { openProvider } from './cluster-provider.ts'
import { type Fixtures, runWith } from './cluster-tests.ts'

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

const provider = openProvider(() => import('./pool.ts'))
before(() => provider.load())
after(() => provider.close())

/** Returns `test` with clusters of another kind: `const test = testWith({ nodes: 5 })`. */
export const testWith = (options: StartClusterOptions): NodeTest => {
  provider.announce(options)
  return (name, ...rest) => {
    const [testOptions, body] = rest.length === 1 ? [{}, rest[0]] : rest
    const testMs = Math.min(testOptions.timeout ?? defaultTestMs, defaultTestMs)
    return node(name, testOptions, context =>
      runWith({ provider, options, testMs }, ({ cluster }) => body({ cluster, context })),
    )
  }
}

/** A test that has a cluster: `test('…', async ({ cluster }) => …)`. */
export const test: NodeTest = testWith({})
