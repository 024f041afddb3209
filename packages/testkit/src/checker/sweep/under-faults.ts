/** Implements `test.underFaults` for all test runners. */
import type { Dependencies } from '../dependencies/types.ts'
import {
  checkOptionsStrictly,
  integer,
  mustBe,
  optional,
  reportProblems,
} from '../../support/arguments.ts'
import type { CommandApplication } from '../process/types.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { warn } from '../../support/warnings.ts'
import type { Application } from './application.ts'
import {
  allFaults,
  type FaultName,
  isOptIn,
  type NamedFault,
  requireFault,
} from '../faults/catalog.ts'
import { assertionError } from '../fault-report.ts'
import { scopeRules } from './scope.ts'
import { type FaultResult, type ScenarioEvent, Sweep, type SweepTiming } from './sweep.ts'
import type { FaultScope } from '../../cluster/fault-api.ts'

export type { FaultResult } from './sweep.ts'

/** The fixtures passed to the function of `test.underFaults`. */
export interface FaultFixtures {
  readonly cluster: TestCluster
  /** The fault of this test, or null in the test without faults. */
  readonly fault: FaultName | null
  /** Starts the application, restarts it when a fault requires that, and stops it at the end. */
  readonly run: <Instance>(application: Application<Instance>) => Promise<Instance>
}

/** All fixtures of `test.underFaults`. `FaultFixtures` stays smaller, as tests may implement it. */
export interface ScenarioFixtures extends FaultFixtures {
  /** Also accepts a command, which runs as a child process. */
  readonly run: <Instance = void>(
    application: Application<Instance> | CommandApplication,
  ) => Promise<Instance>
  /**
   * Delivers input that is not a record, such as HTTP calls, one item at a time. It holds some
   * items back until the fault is over, and retries a call that fails after the fault has fired.
   */
  readonly send: <Item>(items: readonly Item[], deliver: (item: Item) => unknown) => Promise<void>
  /** Declares the databases and services that `dependency-outage` makes fail. */
  readonly dependencies: Dependencies
}

/** The options of `test.underFaults`. */
export interface UnderFaultsOptions extends FaultScope {
  /** Runs only these faults, and fails if one never fires. */
  readonly faults?: readonly FaultName[]
  /** The faults to leave out. */
  readonly except?: readonly FaultName[]
  /** Adds opt-in faults, and turns the warnings of the listed faults into failures. */
  readonly include?: readonly FaultName[]
  /** The time for each scenario, 30 s by default. The delays that a fault causes are added. */
  readonly timeoutMs?: number
  /** The duration of `cluster-outage`, `dependency-outage` and `disk-full`. */
  readonly outageMs?: number
  /**
   * Whether one test may call the function several times, once for each scenario. By default, a
   * second run without faults decides.
   */
  readonly repeat?: boolean
}

type Body = (fixtures: ScenarioFixtures) => unknown

/** Registers one test without faults, and one test for each named fault. */
export type UnderFaults = (name: string, ...rest: [Body] | [UnderFaultsOptions, Body]) => void

/** A runner's `test` function with `underFaults`. */
export type WithFaults<Test> = Test & { readonly underFaults: UnderFaults }

/** One test for a runner to register. */
export interface FaultTest {
  readonly name: string
  readonly fault: FaultName | null
  readonly timeoutMs: number
  /** Without `skip`, a fault that applies and never fires fails the test. */
  readonly run: (cluster: TestCluster, skip?: (reason: string) => void) => Promise<void>
  /** Like `run`, but resolves with any outcome. */
  readonly execute: (
    cluster: TestCluster,
    onProgress?: (event: ScenarioEvent) => void,
    signal?: AbortSignal,
  ) => Promise<FaultResult>
}

const method = 'test.underFaults'
/** Each scenario has its own timeout, and their number is unknown when a test is registered. */
const runnerTimeoutMs = 24 * 3_600_000

/** A dot matches any character, and needs no escaping in any shell. */
const toPattern = (text: string): string => text.replaceAll(/[^\w ,:'-]/g, '.')

function selectFaults(options: UnderFaultsOptions): NamedFault[] {
  const names = optional(mustBe('an array of fault names', Array.isArray))
  const rules = {
    faults: names,
    except: names,
    timeoutMs: optional(integer('a positive integer', 1)),
    include: names,
    outageMs: optional(integer('a positive integer', 1)),
    repeat: optional(mustBe('true or false', value => typeof value === 'boolean')),
    ...scopeRules,
  }
  checkOptionsStrictly<UnderFaultsOptions>(method, rules, options, {
    only: 'faults',
    skip: 'except',
    timeout: 'timeoutMs',
    groupId: 'group',
  })
  const { faults, except = [], include = [] } = options
  for (const name of [...(faults ?? []), ...except, ...include]) requireFault(method, name)
  const selected = allFaults().filter(
    ({ name }) =>
      (include.includes(name) || (faults?.includes(name) ?? !isOptIn(name))) &&
      !except.includes(name),
  )
  if (selected.length === 0) reportProblems(method, ['no fault is selected'])
  return selected
}

/** `rerun` formats the runner's command for a quoted test name pattern. */
export function faultTests(
  [title, ...rest]: Parameters<UnderFaults>,
  timing: SweepTiming,
  rerun: (pattern: string, fault: FaultName | null) => string,
): FaultTest[] {
  const [options, body] = rest.length === 1 ? [{}, rest[0]] : rest
  if (typeof body !== 'function')
    reportProblems(method, ['expected (name, body) or (name, options, body)'])
  const selected = selectFaults(options)
  const sweep = new Sweep(title, options, body, timing)
  return [null, ...selected].map(definition => {
    const fault = definition?.name ?? null
    const name = `${title} ${fault === null ? 'without faults' : `under ${fault}`}`
    const rerunCommand = (needsBaseline: boolean): string =>
      rerun(
        needsBaseline && fault !== null
          ? `"${toPattern(title)} (without faults|under ${fault})"`
          : `"${toPattern(name)}"`,
        fault,
      )
    const execute: FaultTest['execute'] = (cluster, onProgress, signal) =>
      sweep.execute(definition, { cluster, rerunCommand, onProgress, signal })
    const run: FaultTest['run'] = async (cluster, skip) => {
      const { outcome, message, error } = await execute(cluster)
      if (error !== undefined) throw error
      if (outcome === 'passed') return
      if (outcome === 'warned' || fault === null) return warn(`${name}: ${message}`)
      const option = (['faults', 'include'] as const).find(key => options[key]?.includes(fault))
      if (option !== undefined)
        throw assertionError(`${message} If that is expected, remove it from the option ${option}.`)
      if (skip !== undefined) return skip(message)
      if (outcome === 'inapplicable') return warn(`${name}: ${message}`)
      throw assertionError(
        `${message} If that is expected, add it to the option except: ['${fault}'].`,
      )
    }
    return { name, fault, timeoutMs: runnerTimeoutMs, run, execute }
  })
}
