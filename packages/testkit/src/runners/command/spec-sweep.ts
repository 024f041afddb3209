/** Runs a spec without faults and then under each fault, as `test.underFaults` does. */
import { UsageError } from '@trimaran/common/tool'
import { StaleEffectsError } from '../../checker/fault-report.ts'
import { faults } from '../../checker/faults/catalog.ts'
import * as inputPlans from '../../checker/input/plans.ts'
import type { Fault } from '../../checker/plan/fault.ts'
import { describeChoices } from '../../checker/spec/spec-node.ts'
import { runScenario } from '../../checker/spec/spec-scenario.ts'
import type { Spec } from '../../checker/spec/spec-types.ts'
import { runJobs } from '../../checker/sweep/jobs.ts'
import {
  faultOfScenario,
  findEmptySelection,
  isShard,
  type Selection,
  selectFaults,
} from '../../checker/sweep/selection.ts'
import { type FaultResult, Sweep } from '../../checker/sweep/sweep.ts'
import type { FaultName } from '../../cluster/fault-api.ts'
import { realClock } from '../../support/real-clock.ts'
import { warn } from '../../support/warnings.ts'
import type { Lease } from '../cluster-provider.ts'
import { lendClusters } from '../cluster-tests.ts'
import { ClusterPool } from '../pool.ts'

export { readSpec } from '../../checker/spec/read-spec.ts'
export { describeExclusions } from '../../checker/sweep/verdict.ts'

export interface TestReport extends Omit<FaultResult, 'outcome'> {
  /** Null for the run without faults. */
  readonly fault: FaultName | null
  readonly outcome: FaultResult['outcome'] | 'not-run'
  readonly durationMs: number
}

export interface SweepOptions {
  readonly command: readonly string[]
  /** If not empty, only these faults run. */
  readonly only: readonly string[]
  /** If not empty, only these scenarios run. */
  readonly scenarios: readonly string[]
  /** Adds the opt-in faults. */
  readonly runsAll: boolean
  readonly bail: boolean
  /** By default, the spec and a trial decide whether faults run concurrently. */
  readonly jobs: number | undefined
  readonly profile: 'full' | 'quick'
  readonly shard: string | undefined
  readonly signal: AbortSignal
  readonly rerun: (args: readonly string[]) => string
  /** The status is empty while nothing runs for the fault. */
  readonly onStatus: (fault: FaultName | null, status: string) => void
  readonly onReport: (report: TestReport) => void
}

type Executed = TestReport & FaultResult

const leaseAttemptsMax = 5
/** Scenarios mostly wait, so two cores suffice for this many, even if each starts a JVM. */
const defaultJobs = 4

/** Anything else in a spec points to state outside the cluster, which scenarios may share. */
const usesOnlyTopics = ({ reset, dependencies, inputs, expectations }: Spec): boolean =>
  reset === undefined &&
  Object.keys(dependencies).length === 0 &&
  inputs.every(input => 'topic' in input) &&
  expectations.every(({ output }) => typeof output === 'string')

function findStopReason({ fault, outcome, error }: TestReport, bail: boolean): string | null {
  if (outcome !== 'failed') return null
  if (fault === null) return 'The run without faults failed.'
  if (error instanceof StaleEffectsError) return 'The effects are not reset.'
  return bail ? `--bail stopped the run after ${fault}.` : null
}

function requireFaultName(flag: string, name: string): FaultName {
  const names = faults.map(fault => fault.name)
  const found = names.find(each => each === name)
  if (found !== undefined) return found
  throw new UsageError(`${flag}: unknown fault "${name}". ${describeChoices(name, names)}`)
}

function checkScenarioName(name: string): void {
  if (!name.includes('/'))
    throw new UsageError(
      `--scenario: expected the name that a failure prints, such as "redelivery/group billing, early", got "${name}".`,
    )
  requireFaultName('--scenario', faultOfScenario(name))
}

export class SpecSweep {
  readonly #spec: Spec
  readonly #options: SweepOptions
  readonly selection: Selection
  readonly #sweep: Sweep
  readonly #pool = new ClusterPool()
  readonly #withCluster = lendClusters(
    () => this.#leaseWithRetries(),
    (lease, hasFailed) => lease.end(hasFailed),
  )

  constructor(spec: Spec, options: SweepOptions) {
    this.#spec = spec
    this.#options = options
    const { scenarios, runsAll, profile, shard = '1/1' } = options
    const only = options.only.map(name => requireFaultName('--fault', name))
    for (const name of scenarios) checkScenarioName(name)
    if (!isShard(shard))
      throw new UsageError(`--shard must be N/M with N from 1 to M, such as 2/3, not "${shard}".`)
    if (runsAll && profile === 'quick')
      throw new UsageError('--all-faults cannot be combined with --profile quick.')
    const given = { ...spec.options, scenarios, profile, shard, repeat: true }
    const problem = findEmptySelection(given, { only, runsAll })
    if (problem !== null) throw new UsageError(`Nothing to test: ${problem}.`)
    this.selection = selectFaults(given, { only, runsAll })
    this.#sweep = new Sweep({
      title: spec.name,
      spec,
      inputPlans,
      options: given,
      selection: this.selection,
      body: (fixtures, controls) => runScenario(spec, fixtures, controls, options.command),
    })
  }

  /** The opt-in faults to suggest, if the command line has not selected any faults. */
  get suggestedFaults(): FaultName[] {
    const { only, scenarios, runsAll, profile } = this.#options
    return runsAll || profile === 'quick' || only.length + scenarios.length > 0
      ? []
      : this.selection.further.map(({ name }) => name)
  }

  /** Resolves with a report for every test, including those that did not run. */
  async run(): Promise<TestReport[]> {
    const { bail, jobs, onReport } = this.#options
    const { running } = this.selection
    const stopped = new AbortController()
    const signal = AbortSignal.any([this.#options.signal, stopped.signal])
    let message = 'The run was interrupted.'
    const onResult = (report: Executed): void => {
      onReport(report)
      const reason = findStopReason(report, bail)
      if (reason === null || signal.aborted) return
      message = reason
      stopped.abort()
    }
    const execute = this.#execute.bind(this)
    const reports = new Map<Fault | null, TestReport>()
    try {
      const baseline = await execute(null, signal)
      if (!signal.aborted) {
        reports.set(null, baseline)
        onResult(baseline)
      }
      const count = signal.aborted || running.length === 1 ? 1 : await this.#jobCount(signal)
      const options = { jobs: count, isIsolated: jobs !== undefined, bail, signal }
      const results = await runJobs(running, { ...options, execute, onResult })
      for (const entry of results) reports.set(...entry)
    } finally {
      await this.#pool.stop()
    }
    const notRun = { outcome: 'not-run', message, scenarios: [], durationMs: 0 } as const
    return [null, ...running].map(
      fault => reports.get(fault) ?? { ...notRun, fault: fault?.name ?? null },
    )
  }

  async #jobCount(signal: AbortSignal): Promise<number> {
    const { jobs = usesOnlyTopics(this.#spec) ? defaultJobs : 1, onStatus } = this.#options
    const { reset, expectations } = this.#spec
    const isGiven = this.#options.jobs !== undefined
    // Without `reset`, every scenario fails on shared effects anyway.
    if (jobs === 1 || (isGiven && reset === undefined)) return jobs
    const onStep = (step: string): void => onStatus(null, `two overlapping runs: ${step}`)
    const conflict = await this.#sweep.findConflict(this.#withCluster, { signal, onStep })
    onStatus(null, '')
    if (conflict !== null && !signal.aborted)
      warn(
        `The faults run one at a time${isGiven ? ` despite --jobs ${jobs}` : ''}, because ${conflict}. Keep all state in $TEST_DIR, or under a name that contains $PORT. --jobs 1 skips this check.`,
      )
    else if (isGiven && expectations.every(({ output }) => typeof output === 'string'))
      warn(
        '--jobs runs the reset command during other scenarios. If they share a database, the results are wrong.',
      )
    return conflict === null ? jobs : 1
  }

  /** A retry can take the cluster of a fault that has ended meanwhile. */
  async #leaseWithRetries(): Promise<Lease> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#pool.lease(this.#spec.cluster)
      } catch (error) {
        if (attempt === leaseAttemptsMax || this.#options.signal.aborted) throw error
        warn(`${String(error).split('\n')[0]}. Retrying. On a busy machine, use fewer --jobs.`)
      }
    }
  }

  async #execute(definition: Fault | null, signal: AbortSignal): Promise<Executed> {
    const { onStatus, rerun } = this.#options
    const fault = definition?.name ?? null
    const startMs = realClock.monotonicMs()
    onStatus(fault, 'starting the cluster')
    const result = await this.#withCluster(cluster =>
      this.#sweep.execute(definition, {
        cluster,
        signal,
        onStep: step => onStatus(fault, step),
        describeRerun: scenario =>
          scenario === null
            ? `Rerun this test: ${rerun([])}`
            : `To exclude it, add to the spec: exceptScenarios: [${JSON.stringify(scenario)}]\n\nRerun this test: ${rerun(['--scenario', scenario])}`,
      }),
    )
    onStatus(fault, '')
    return { ...result, fault, durationMs: realClock.monotonicMs() - startMs }
  }
}
