/** Runs a spec without faults and then under each fault, as `test.underFaults` does. */
import { must } from '@trimaran/common'
import { UsageError } from '@trimaran/common/tool'
import type { Lease } from '../cluster-provider.ts'
import { allFaults, type FaultName } from '../../checker/faults/catalog.ts'
import { StaleEffectsError } from '../../checker/fault-report.ts'
import {
  type ScenarioFixtures,
  type FaultResult,
  type FaultTest,
  faultTests,
} from '../../checker/sweep/under-faults.ts'
import { realClock } from '../../support/real-clock.ts'
import { ClusterPool } from '../pool.ts'
import { warn } from '../../support/warnings.ts'
import { InputFaults } from '../../checker/input/input-faults.ts'
import { LoadMonitor, runInParallel } from './parallel-jobs.ts'
import { furtherFaults, selectFaults } from './select-faults.ts'
import { describeChoices } from '../../checker/spec/spec-node.ts'
import {
  runScenario,
  type ScenarioOptions,
  sharesEffects,
} from '../../checker/spec/spec-scenario.ts'
import type { Spec } from '../../checker/spec/spec-types.ts'

export { readSpec } from '../../checker/spec/read-spec.ts'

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
  /** Adds the opt-in faults. */
  readonly runsAll: boolean
  readonly bail: boolean
  readonly jobs: number
  readonly signal: AbortSignal
  readonly rerun: (fault: FaultName | null) => string
  readonly onStatus: (fault: FaultName | null, status: string) => void
  readonly onReport: (report: TestReport) => void
}

/** Later timeouts scale with this run, but nothing shows yet how slowly the command starts. */
const baselineTimeoutMs = 60_000
const leaseAttemptsMax = 5
/** By increasing duration. They start first, or they would run alone at the end. */
const longFaults: readonly (FaultName | null)[] = [
  'idle-input',
  'malformed-input',
  'graceful-restart',
  'disk-full',
  'crash-in-flight',
  'scale-out',
  'cluster-outage',
  'added-partitions',
  'rolling-restart',
  'produce-outage',
  'backlog',
  'dependency-outage',
]

function requireFaultName(name: string): FaultName {
  const names = allFaults().map(fault => fault.name)
  const found = names.find(each => each === name)
  if (found !== undefined) return found
  throw new UsageError(`--fault: unknown fault "${name}". ${describeChoices(name, names)}`)
}

/** The state of a fault's current scenario. */
interface Running {
  scenario: string
  label: string
  readonly cleanUps: (() => unknown)[]
}

/** A leftover directory must not change the verdict. */
async function cleanUp({ cleanUps }: Running): Promise<void> {
  for (const result of await Promise.allSettled(cleanUps.splice(0).map(async step => step())))
    if (result.status === 'rejected') warn(`cannot clean up after a scenario: ${result.reason}`)
}

/** The first failure may also have been a rare bug, so it stays visible. */
function afterRerun(report: TestReport, first: TestReport | undefined): TestReport {
  if (first === undefined || report.outcome === 'failed') return report
  const message = `It did not fail alone, but did while the test cluster was overloaded. Use fewer --jobs. The failure was: ${first.message.split('\n\n')[0]}`
  const outcome = report.outcome === 'never-fired' ? report.outcome : 'warned'
  return { ...report, outcome, message: `${report.message}\n${message}`.trim() }
}

export class SpecSweep {
  readonly #spec: Spec
  readonly #options: SweepOptions
  readonly #tests: readonly FaultTest[]
  readonly #inputFaults: InputFaults
  readonly #pool = new ClusterPool()
  readonly #running = new Map<FaultName | null, Running>()
  #sharesEffects: boolean | null = false
  #leasing: Promise<unknown> = Promise.resolve()

  constructor(spec: Spec, options: SweepOptions) {
    this.#spec = spec
    this.#options = options
    const only = options.only.map(requireFaultName)
    const selection = selectFaults(spec.options, { only, runsAll: options.runsAll })
    this.#tests = faultTests(
      [spec.name, { ...selection, repeat: true }, each => this.#runBody(each)],
      { ...spec.cluster, baselineTimeoutMs },
      (_, fault) => options.rerun(fault),
    ).filter(({ fault }) => fault === null || only.length === 0 || only.includes(fault))
    this.#inputFaults = new InputFaults(
      spec,
      this.#tests.flatMap(({ fault }) => fault ?? []),
    )
  }

  get testCount(): number {
    return this.#tests.length
  }

  /** The opt-in faults to suggest, if the command line has not selected any faults. */
  get suggestedFaults(): FaultName[] {
    const { only, runsAll } = this.#options
    return runsAll || only.length > 0 ? [] : furtherFaults(this.#spec.options)
  }

  /** Resolves with a report for every test, including those that did not run. */
  async run(): Promise<TestReport[]> {
    const { bail, signal, onReport } = this.#options
    const reports = new Map<FaultTest, TestReport>()
    let stopReason: string | null = null
    const load = new LoadMonitor()
    const suspects = new Map<FaultTest, TestReport>()
    const runTest = async (test: FaultTest, isParallel = false): Promise<void> => {
      const { overloadCount } = load
      const result = stopReason === null && !signal.aborted ? await this.#execute(test) : null
      if (result === null || signal.aborted) return
      const mayBeOverload = load.overloadCount > overloadCount && !result.isProven
      if (isParallel && result.outcome === 'failed' && mayBeOverload) {
        warn(
          `${test.fault} failed while the test cluster was overloaded, and will run again alone.`,
        )
        return void suspects.set(test, result)
      }
      const report = afterRerun(result, suspects.get(test))
      reports.set(test, report)
      onReport(report)
      if (report.outcome !== 'failed') return
      if (test.fault === null) stopReason = 'The run without faults failed.'
      else if (report.error instanceof StaleEffectsError) stopReason = 'The effects are not reset.'
      else if (bail) stopReason = `--bail stopped the run after ${test.fault}.`
    }
    try {
      await runTest(must(this.#tests[0], 'the run without faults comes first'))
      const jobs = this.#jobCount()
      const priority = ({ fault }: FaultTest): number => (jobs > 1 ? longFaults.indexOf(fault) : 0)
      const queue = this.#tests.slice(1).sort((a, b) => priority(b) - priority(a))
      await runInParallel(queue, jobs, load, test => runTest(test, jobs > 1 && queue.length > 1))
      for (const test of suspects.keys()) await runTest(test)
      for (const [test, report] of suspects) {
        if (reports.has(test)) continue
        reports.set(test, report)
        onReport(report)
      }
    } finally {
      load.stop()
      await this.#pool.stop()
    }
    const message = stopReason ?? 'The run was interrupted.'
    const notRun = { outcome: 'not-run', message, scenarios: [], durationMs: 0 } as const
    return this.#tests.map(test => reports.get(test) ?? { ...notRun, fault: test.fault })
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

  async #execute(test: FaultTest): Promise<TestReport> {
    const { signal, onStatus } = this.#options
    const { fault } = test
    const startMs = realClock.monotonicMs()
    const running: Running = { scenario: '', label: '', cleanUps: [] }
    this.#running.set(fault, running)
    onStatus(fault, 'starting the cluster')
    const lease = await this.#lease()
    const result = await test.execute(
      lease.begin(test.timeoutMs),
      ({ scenario, index, count }) => {
        running.scenario = scenario
        running.label = fault === null ? '' : `${index + 1}/${count} ${scenario}: `
      },
      signal,
    )
    await cleanUp(running)
    await lease.end(result.outcome === 'failed')
    // As in `test.underFaults`, a fault that the option `faults` lists must fire.
    const isRequired = fault !== null && this.#spec.options.faults?.includes(fault) === true
    const outcome = isRequired && result.outcome === 'inapplicable' ? 'never-fired' : result.outcome
    return { ...result, outcome, fault, durationMs: realClock.monotonicMs() - startMs }
  }

  async #runBody(fixtures: ScenarioFixtures): Promise<void> {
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
      inputFaults: this.#inputFaults,
      scenario: running.scenario,
      signal,
      onStep: step => {
        if (!signal.aborted) onStatus(fixtures.fault, running.label + step)
      },
      defer: step => running.cleanUps.push(step),
    }
    await runScenario(this.#spec, fixtures, options)
    if (fixtures.fault === null && jobs > 1 && this.#spec.reset !== undefined)
      this.#sharesEffects = await sharesEffects(this.#spec, fixtures.cluster, options)
  }
}
