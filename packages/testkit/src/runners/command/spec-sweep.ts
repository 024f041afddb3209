/** Runs a spec without faults and then under each fault, as `test.underFaults` does. */
import { must } from '@trimaran/common'
import { UsageError } from '@trimaran/common/tool'
import { StaleEffectsError } from '../../checker/fault-report.ts'
import { faults } from '../../checker/faults/catalog.ts'
import * as inputPlans from '../../checker/input/plans.ts'
import type { Fault } from '../../checker/plan/fault.ts'
import { describeChoices } from '../../checker/spec/spec-node.ts'
import {
  runScenario,
  type ScenarioOptions,
  sharesEffects,
} from '../../checker/spec/spec-scenario.ts'
import type { Spec } from '../../checker/spec/spec-types.ts'
import type { RunControls } from '../../checker/sweep/scenario-run.ts'
import { faultOfScenario, type Selection, selectFaults } from '../../checker/sweep/selection.ts'
import { type FaultResult, Sweep } from '../../checker/sweep/sweep.ts'
import { runnerTimeoutMs, type ScenarioFixtures } from '../../checker/sweep/under-faults.ts'
import { afterOverload } from '../../checker/sweep/verdict.ts'
import type { FaultName } from '../../cluster/fault-api.ts'
import { realClock } from '../../support/real-clock.ts'
import { warn } from '../../support/warnings.ts'
import type { Lease } from '../cluster-provider.ts'
import { ClusterPool } from '../pool.ts'
import { LoadMonitor, runInParallel } from './parallel-jobs.ts'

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
  readonly jobs: number
  readonly signal: AbortSignal
  readonly rerun: (args: readonly string[]) => string
  readonly onStatus: (fault: FaultName | null, status: string) => void
  readonly onReport: (report: TestReport) => void
}

type Executed = TestReport & FaultResult

const leaseAttemptsMax = 5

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

/** The state of a fault's current scenario. */
interface Running {
  label: string
  readonly cleanUps: (() => unknown)[]
}

/** A leftover directory must not change the verdict. */
async function cleanUp({ cleanUps }: Running): Promise<void> {
  for (const result of await Promise.allSettled(cleanUps.splice(0).map(async step => step())))
    if (result.status === 'rejected') warn(`cannot clean up after a scenario: ${result.reason}`)
}

export class SpecSweep {
  readonly #spec: Spec
  readonly #options: SweepOptions
  readonly #selection: Selection
  readonly #sweep: Sweep
  readonly #pool = new ClusterPool()
  readonly #running = new Map<FaultName | null, Running>()
  #sharesEffects: boolean | null = false
  #leasing: Promise<unknown> = Promise.resolve()

  constructor(spec: Spec, options: SweepOptions) {
    this.#spec = spec
    this.#options = options
    const { scenarios, runsAll } = options
    const only = options.only.map(name => requireFaultName('--fault', name))
    for (const name of scenarios) checkScenarioName(name)
    const given = { ...spec.options, scenarios, repeat: true }
    this.#selection = selectFaults(given, { only, runsAll })
    this.#sweep = new Sweep({
      title: spec.name,
      spec,
      inputPlans,
      options: given,
      selection: this.#selection,
      body: (fixtures, controls) => this.#runBody(fixtures, controls),
    })
  }

  get testCount(): number {
    return this.#selection.running.length + 1
  }

  /** The opt-in faults to suggest, if the command line has not selected any faults. */
  get suggestedFaults(): FaultName[] {
    const { only, scenarios, runsAll } = this.#options
    return runsAll || only.length + scenarios.length > 0
      ? []
      : this.#selection.further.map(({ name }) => name)
  }

  /** Resolves with a report for every test, including those that did not run. */
  async run(): Promise<TestReport[]> {
    const { bail, signal, onReport } = this.#options
    const { running } = this.#selection
    const reports = new Map<Fault | null, TestReport>()
    let stopReason: string | null = null
    const load = new LoadMonitor()
    const suspects = new Map<Fault | null, Executed>()
    const runTest = async (fault: Fault | null, isParallel = false): Promise<void> => {
      const { overloadCount } = load
      const result = stopReason === null && !signal.aborted ? await this.#execute(fault) : null
      if (result === null || signal.aborted) return
      const mayBeOverload = load.overloadCount > overloadCount && !result.isProven
      if (isParallel && result.outcome === 'failed' && mayBeOverload) {
        warn(
          `${result.fault} failed while the test cluster was overloaded, and will run again alone.`,
        )
        return void suspects.set(fault, result)
      }
      const first = suspects.get(fault)
      const report = first === undefined ? result : afterOverload(result, first)
      reports.set(fault, report)
      onReport(report)
      if (report.outcome !== 'failed') return
      if (fault === null) stopReason = 'The run without faults failed.'
      else if (report.error instanceof StaleEffectsError) stopReason = 'The effects are not reset.'
      else if (bail) stopReason = `--bail stopped the run after ${fault.name}.`
    }
    try {
      await runTest(null)
      const jobs = this.#jobCount()
      // The longest faults would otherwise run alone at the end.
      const queue = running.toSorted((a, b) => (jobs > 1 ? (b.seconds ?? 0) - (a.seconds ?? 0) : 0))
      await runInParallel(queue, jobs, load, fault => runTest(fault, jobs > 1 && queue.length > 1))
      for (const fault of suspects.keys()) await runTest(fault)
      for (const [fault, first] of suspects) {
        if (reports.has(fault)) continue
        const report = {
          ...first,
          message: `The test cluster was overloaded, and no rerun has confirmed this failure.\n\n${first.message}`,
        }
        reports.set(fault, report)
        onReport(report)
      }
    } finally {
      load.stop()
      await this.#pool.stop()
    }
    const message = stopReason ?? 'The run was interrupted.'
    const notRun = { outcome: 'not-run', message, scenarios: [], durationMs: 0 } as const
    return [null, ...running].map(
      fault => reports.get(fault) ?? { ...notRun, fault: fault?.name ?? null },
    )
  }

  #jobCount(): number {
    const { jobs } = this.#options
    if (this.#sharesEffects) {
      warn(
        `The faults run one at a time despite --jobs ${jobs}, because all scenarios see the same effects, and one would hide another's loss. Store the effects in $TEST_DIR, or in a database whose name contains $PORT.`,
      )
      return 1
    }
    if (this.#sharesEffects === null)
      warn(
        '--jobs runs the reset command during other scenarios. If they share a database, the results are wrong.',
      )
    return jobs
  }

  /** On a busy machine, clusters that start together make each other's elections time out. */
  #lease(): Promise<Lease> {
    const leasing = this.#leasing.then(() => this.#leaseWithRetries())
    this.#leasing = Promise.allSettled([leasing])
    return leasing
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

  async #execute(definition: Fault | null): Promise<Executed> {
    const { signal, onStatus, rerun } = this.#options
    const fault = definition?.name ?? null
    const startMs = realClock.monotonicMs()
    const running: Running = { label: '', cleanUps: [] }
    this.#running.set(fault, running)
    onStatus(fault, 'starting the cluster')
    const lease = await this.#lease()
    const result = await this.#sweep.execute(definition, {
      cluster: lease.begin(runnerTimeoutMs),
      signal,
      onScenario: position => (running.label = `${position}: `),
      onStep: step => onStatus(fault, step),
      describeRerun: scenario =>
        scenario === null
          ? `Rerun this test: ${rerun([])}`
          : `To exclude it, add to the spec: exceptScenarios: [${JSON.stringify(scenario)}]\n\nRerun this test: ${rerun(['--scenario', scenario])}`,
    })
    await cleanUp(running)
    await lease.end(result.outcome === 'failed')
    return { ...result, fault, durationMs: realClock.monotonicMs() - startMs }
  }

  async #runBody(fixtures: ScenarioFixtures, controls: RunControls): Promise<void> {
    const { command, jobs, onStatus } = this.#options
    const running = must(this.#running.get(fixtures.fault), 'the test is not running')
    await cleanUp(running)
    const ended = new AbortController()
    running.cleanUps.push(() => ended.abort())
    const signal = AbortSignal.any([this.#options.signal, ended.signal])
    signal.throwIfAborted()
    const options: ScenarioOptions = {
      mayPollSlowly: fixtures.fault !== null,
      command,
      signal,
      onStep: step => {
        if (!signal.aborted) onStatus(fixtures.fault, running.label + step)
      },
      defer: step => running.cleanUps.push(step),
    }
    await runScenario(this.#spec, fixtures, controls, options)
    if (fixtures.fault === null && jobs > 1 && this.#spec.reset !== undefined)
      this.#sharesEffects = await sharesEffects(this.#spec, fixtures.cluster, options)
  }
}
