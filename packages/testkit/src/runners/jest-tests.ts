/**
 * Jest has no fixtures. Its public API also exposes neither the next test to a hook nor a test's
 * timeout to the test. This module reads both from the state of jest-circus, which is stored on
 * each test file's global object.
 */
import { canUsePrivateApi } from '@trimaran/common/private-apis'
import type { StartClusterOptions } from '../index.ts'
import {
  acquireTimeoutMs,
  type ClusterProvider,
  type Lease,
  openProvider,
  waitTimeoutFor,
} from './cluster-provider.ts'
import {
  type ClusterTest,
  clusterTests,
  endLease,
  type Fixtures,
  loadTimeoutMs,
  type Runner,
  underFaultsFor,
} from './cluster-tests.ts'
import type { UnderFaults } from '../checker/sweep/under-faults.ts'
import { testEnvironment } from '../support/test-environment.ts'

type Define<Args extends readonly unknown[]> = (
  name: string,
  body: (...args: [...Args, Fixtures]) => unknown,
  timeoutMs?: number,
) => void

/** `test.each`: the function receives the values of a row, followed by the fixtures. */
interface Each {
  <Row extends readonly [unknown, ...unknown[]]>(table: readonly Row[]): Define<Row>
  <Row>(table: readonly Row[]): Define<[Row]>
  <Row = Record<string, unknown>>(table: TemplateStringsArray, ...values: unknown[]): Define<[Row]>
}

type Variant = Define<[]> & { readonly each: Each }

/** Jest's `test` with a cluster fixture, including `test.each`. */
export interface JestTest extends ClusterTest {
  readonly underFaults: UnderFaults
  readonly each: Each
  readonly only: Variant
  readonly skip: Variant
  readonly todo: (name: string) => void
}

/** A Jest hook that receives the test's cluster: `beforeEach(async ({ cluster }) => …)`. */
export type JestHook = (hook: (fixtures: Fixtures) => unknown, timeoutMs?: number) => void

interface JestTests {
  readonly test: JestTest
  readonly testWith: (options: StartClusterOptions) => JestTest
  readonly beforeEach: JestHook
  readonly afterEach: JestHook
}

type Body = (...args: unknown[]) => unknown
type Run = (name: string, body: Body, timeoutMs?: number) => unknown
type RunEach = Run & { readonly each: (...table: unknown[]) => Run }
type Hook = (hook: () => Promise<void>, timeoutMs?: number) => unknown

export interface JestGlobals {
  readonly test: RunEach & {
    readonly only: RunEach
    readonly skip: RunEach
    readonly todo: (name: string) => void
  }
  readonly beforeAll: Hook
  readonly afterAll: Hook
  readonly beforeEach: Hook
  readonly afterEach: Hook
}

/**
 * `Entry`, `Block` and `State` are the parts of jest-circus's test, describe block and state that
 * are used here.
 */
interface Entry {
  readonly timeout?: number
  readonly errors: readonly unknown[]
}

interface Block {
  readonly children: readonly (Block | Entry)[]
  readonly hooks: { readonly type: string; readonly timeout?: number; fn: Body }[]
}

interface State {
  readonly currentDescribeBlock: Block
  readonly currentlyRunningTest: Entry | null
  readonly testTimeout: number
}

/**
 * Matches a function whose first parameter is `{ cluster }`. Jest would pass it `done` and wait for
 * that to be called.
 */
const clusterParameterPattern = /^[^(]*\(\s*\{[^}]*\bcluster\b/

/** Leases a cluster to the running test and its hooks. */
class JestLeases {
  readonly #provider: ClusterProvider
  readonly #state: State
  readonly #optionsByTest = new WeakMap<object, StartClusterOptions>()
  #current: { readonly entry: Entry; readonly lease: Promise<Lease> } | null = null

  constructor(provider: ClusterProvider, state: State) {
    this.#provider = provider
    this.#state = state
  }

  /** Records the cluster options for the tests that `define` registers. */
  recordOptions(options: StartClusterOptions, define: () => void): void {
    const { children } = this.#state.currentDescribeBlock
    const previousCount = children.length
    define()
    for (const entry of children.slice(previousCount)) this.#optionsByTest.set(entry, options)
  }

  /**
   * Runs before each test, so that waiting for the cluster does not count against the test's
   * timeout.
   */
  async prepare(): Promise<void> {
    if (this.#optionsByTest.has(this.#state.currentlyRunningTest ?? {})) await this.#acquire().lease
  }

  /**
   * Wraps `body` in a function with no declared parameters, so that Jest does not pass `done`. Omit
   * `hookMs` for a test.
   */
  withCluster(body: Body, hookMs?: number): (...row: unknown[]) => Promise<void> {
    return async (...row) => {
      const { entry, lease } = this.#acquire()
      const limitMs = (hookMs ?? entry.timeout) || this.#state.testTimeout
      await body(...row, { cluster: (await lease).begin(waitTimeoutFor(limitMs)) })
    }
  }

  async end(): Promise<void> {
    const current = this.#current
    this.#current = null
    // If the cluster failed to start, the test has already received that error.
    const lease = await current?.lease.catch(() => undefined)
    if (current !== null && lease !== undefined)
      await endLease(lease, current.entry.errors.length > 0)
  }

  /** Also passes the cluster to hooks that were registered with Jest's own functions. */
  wrapHooks({ hooks, children }: Block): void {
    for (const hook of hooks.filter(({ fn }) => clusterParameterPattern.test(String(fn)))) {
      hook.fn = hook.type.endsWith('Each')
        ? this.withCluster(hook.fn, hook.timeout ?? 0)
        : () =>
            Promise.reject(
              new TypeError(
                `${hook.type} has no cluster, since each test has its own: use ${hook.type.replace('All', 'Each')}`,
              ),
            )
    }
    for (const child of children) if ('children' in child) this.wrapHooks(child)
  }

  #acquire(): { readonly entry: Entry; readonly lease: Promise<Lease> } {
    const entry = this.#state.currentlyRunningTest ?? { errors: [] }
    this.#current ??= { entry, lease: this.#provider.acquire(this.#optionsByTest.get(entry) ?? {}) }
    return this.#current
  }
}

/**
 * Returns the private state of jest-circus, or null if it cannot be used. Jest does not expose its
 * version to a test file, so this checks that the state has the expected fields.
 */
function circusState(global: object): State | null {
  const key = Object.getOwnPropertySymbols(global).find(
    ({ description }) => description === 'JEST_STATE_SYMBOL',
  )
  if (key === undefined || !canUsePrivateApi('jest-state')) return null
  const state = Reflect.get(global, key) as Partial<State> | undefined
  const hasTestedLayout =
    typeof state?.testTimeout === 'number' &&
    state.currentlyRunningTest !== undefined &&
    Array.isArray(state.currentDescribeBlock?.children) &&
    Array.isArray(state.currentDescribeBlock.hooks)
  return hasTestedLayout ? (state as State) : null
}

const unavailable = (name: string) => (): never => {
  throw new TypeError(
    `${name} of trimaran/jest needs the private state of jest-circus. Use Jest 29 or 30, and do ` +
      'not disable jest-state in TRIMARAN_DISABLE_PRIVATE_APIS.',
  )
}

/** The fallback, which uses only Jest's public API. */
function plainTests(jest: JestGlobals, provider: ClusterProvider): JestTests {
  const tests = clusterTests(jest as Runner, provider)
  const testWith = (options: StartClusterOptions): JestTest => {
    const test = Object.assign(tests.testWith(options), { todo: jest.test.todo })
    for (const variant of [test, test.only, test.skip])
      Object.assign(variant, { each: unavailable('test.each') })
    return test as JestTest
  }
  const hooks = { beforeEach: unavailable('beforeEach'), afterEach: unavailable('afterEach') }
  return { test: testWith({}), testWith, ...hooks }
}

/** Returns Jest's functions with a cluster fixture. `global` is the test file's global object. */
export function jestTests(
  jest: JestGlobals,
  global: object,
  provider: ClusterProvider = openProvider(),
): JestTests {
  if ('process' in global) testEnvironment.process = global.process as NodeJS.Process
  const state = circusState(global)
  if (state === null) return plainTests(jest, provider)
  const block = state.currentDescribeBlock
  const leases = new JestLeases(provider, state)
  const end = (): Promise<void> => leases.end()
  jest.beforeAll(() => {
    leases.wrapHooks(block)
    // Jest runs hooks in definition order. Move the release hook last, because the file's own hooks
    // still need the cluster.
    block.hooks.push(
      ...block.hooks.splice(
        block.hooks.findIndex(({ fn }) => fn === end),
        1,
      ),
    )
    return provider.load()
  }, loadTimeoutMs)
  jest.beforeEach(() => leases.prepare(), acquireTimeoutMs)
  jest.afterEach(end, loadTimeoutMs)
  jest.afterAll(() => provider.close(), loadTimeoutMs)

  const testWith = (options: StartClusterOptions): JestTest => {
    provider.setUpcomingOptions(options)
    const withOptions =
      (run: Run): Run =>
      (name, body, timeoutMs) =>
        leases.recordOptions(options, () => run(name, leases.withCluster(body), timeoutMs))
    const variant = (run: RunEach): RunEach =>
      Object.assign(withOptions(run), {
        each: (...table: unknown[]) => withOptions(run.each(...table)),
      })
    const { only, skip, todo } = jest.test
    const variants = { only: variant(only), skip: variant(skip), todo }
    const test = Object.assign(variant(jest.test), variants) as unknown as JestTest
    const underFaults = underFaultsFor(test, provider, options, text => `npx jest -t ${text}`)
    return Object.assign(test, { underFaults })
  }
  const hook =
    (define: Hook): JestHook =>
    (body, timeoutMs) =>
      void define(leases.withCluster(body as Body, timeoutMs ?? 0), timeoutMs)
  return {
    test: testWith({}),
    testWith,
    beforeEach: hook(jest.beforeEach),
    afterEach: hook(jest.afterEach),
  }
}
