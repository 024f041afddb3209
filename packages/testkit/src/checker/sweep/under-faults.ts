/** Implements `test.underFaults` for all test runners. */
import type { FaultName } from '../../cluster/fault-api.ts'
import type { FixtureCluster, TestCluster } from '../../cluster/test-cluster.ts'
import { reportProblems } from '../../support/arguments.ts'
import { testEnvironment } from '../../support/test-environment.ts'
import { warn } from '../../support/warnings.ts'
import type { Dependencies } from '../dependencies/types.ts'
import type { Fault } from '../plan/fault.ts'
import type { CommandApplication } from '../process/types.ts'
import type { Application } from './application.ts'
import { runJobs } from './jobs.ts'
import { checkOptions, method, type UnderFaultsOptions } from './options.ts'
import type { WithCluster } from './overlap.ts'
import { selectFaults } from './selection.ts'
import { type FaultResult, Sweep, type SweepSetup } from './sweep.ts'
import { failed } from './verdict.ts'

export type { UnderFaultsOptions } from './options.ts'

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
  readonly cluster: FixtureCluster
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
  /** Without `skip`, a fault that does not apply is listed in a warning. */
  readonly run: (cluster: TestCluster, skip?: (reason: string) => void) => Promise<void>
  /** Like `run`, but resolves with any outcome. */
  readonly execute: (cluster: TestCluster) => Promise<FaultResult>
}

/** Each scenario has its own timeout, and their number is unknown when a test is registered. */
const runnerTimeoutMs = 24 * 3_600_000

/** A dot matches any character, and needs no escaping in any shell. */
const toPattern = (text: string): string => text.replaceAll(/[^\w ,:'-]/g, '.')

const testName = (title: string, fault: Fault | null): string =>
  `${title} ${fault === null ? 'without faults' : `under ${fault.name}`}`

const rerunAdvice =
  (title: string, fault: Fault | null, rerun: (pattern: string) => string) =>
  (scenario: string | null, needsBaseline: boolean): string => {
    const pattern =
      needsBaseline && fault !== null
        ? `${toPattern(title)} (without faults|under ${fault.name})`
        : toPattern(testName(title, fault))
    const advice =
      scenario === null
        ? ''
        : "List the scenario's name in the option scenarios to run only it, or in exceptScenarios to exclude it.\n\n"
    return `${advice}Rerun this test: ${rerun(`"${pattern}"`)}`
  }

/** A CI job selects its profile and shard for all tests at once. */
function withEnvironment(options: UnderFaultsOptions): UnderFaultsOptions {
  const { TRIMARAN_TEST_PROFILE: profile, TRIMARAN_TEST_SHARD: shard } = testEnvironment.process.env
  return { ...(profile && { profile }), ...(shard && { shard }), ...options } as UnderFaultsOptions
}

/**
 * `rerun` formats the runner's command for a quoted test name pattern. Without `withCluster`, a
 * test has only its own cluster.
 */
export function faultTests(
  [title, ...rest]: Parameters<UnderFaults>,
  { timing }: Pick<SweepSetup, 'timing'>,
  rerun: (pattern: string) => string,
  withCluster?: WithCluster,
): FaultTest[] {
  const [given, body] = rest.length === 1 ? [{}, rest[0]] : rest
  if (typeof body !== 'function')
    reportProblems(method, ['expected (name, body) or (name, options, body)'])
  checkOptions(given)
  const options = withEnvironment(given)
  checkOptions(options)
  const selection = selectFaults(options)
  const sweep = new Sweep({
    title,
    options,
    selection,
    body: each => body(each),
    ...(timing && { timing }),
  })
  const executeOn = (fault: Fault | null, cluster: TestCluster): Promise<FaultResult> =>
    sweep.execute(fault, { cluster, describeRerun: rerunAdvice(title, fault, rerun) })
  const { running, omission } = selection
  const jobs = Math.min(options.jobs ?? 1, running.length)
  const runConcurrently = async (): Promise<Map<Fault, FaultResult>> => {
    const conflict = withCluster
      ? await sweep.findConflict(withCluster)
      : 'the option clusters, ports or directory restricts the number of clusters'
    if (withCluster && conflict === null) {
      const execute = (fault: Fault): Promise<FaultResult> =>
        withCluster(cluster => executeOn(fault, cluster)).catch(error => ({
          ...failed(error),
          scenarios: [],
        }))
      return runJobs(running, { jobs, execute })
    }
    warn(`${title}: the faults run one at a time despite the option jobs, because ${conflict}.`)
    return new Map()
  }
  let hasBaseline = false
  let results = new Map<Fault | null, FaultResult>()
  return [null, ...running].map((fault, index) => {
    const name = testName(title, fault)
    const execute: FaultTest['execute'] = async cluster => {
      if (omission !== null) warn(omission)
      // The first fault's test runs all faults, so that no hook of the runner runs in between. A
      // filter that selects single faults skips the baseline or that test.
      const runsAll = index === 1 && hasBaseline && jobs > 1
      hasBaseline = false
      if (runsAll) results = await runConcurrently()
      const result = results.get(fault) ?? (await executeOn(fault, cluster))
      // A runner's retry must run the fault again.
      results.delete(fault)
      hasBaseline = fault === null && result.outcome === 'passed'
      return result
    }
    const run: FaultTest['run'] = async (cluster, skip) => {
      const { outcome, message, error } = await execute(cluster)
      if (error !== undefined) throw error
      if (outcome === 'untested')
        throw Object.assign(new Error(message), { name: 'UntestedFaultError' })
      if (outcome === 'inapplicable' && skip !== undefined) skip(message)
      else if (message !== '') warn(`${name}: ${message}`)
    }
    return { name, fault: fault?.name ?? null, timeoutMs: runnerTimeoutMs, run, execute }
  })
}
