/** Runs a test body without faults, and then under the scenarios that are planned from that run. */
import { sleepFor } from '@trimaran/common'
import type { FaultScope } from '../../cluster/fault-api.ts'
import type { StartClusterOptions } from '../../cluster/options.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { realClock } from '../../support/real-clock.ts'
import { warn } from '../../support/warnings.ts'
import { assertionError, StaleEffectsError } from '../fault-report.ts'
import type { Facts, Fault, InputPlans, PlannedScenario } from '../plan/fault.ts'
import { findScenarios, forbiddenBy, planScenarios, scenarioName } from '../plan/planner.ts'
import { needsCommit } from '../plan/preconditions.ts'
import { defaultEvidenceTimeoutMs } from '../plan/timing.ts'
import type { Baseline, Setup } from '../scenario.ts'
import type { Spec } from '../spec/spec-types.ts'
import type { UnderFaultsOptions } from './options.ts'
import { tryOverlap, type WithCluster } from './overlap.ts'
import {
  type RunFailure,
  type RunOptions,
  type RunResult,
  ScenarioRun,
  toError,
} from './scenario-run.ts'
import { faultOfScenario, type Selection } from './selection.ts'
import {
  combine,
  describeExclusions,
  failed,
  judge,
  passed,
  type ScenarioResult,
  skipped,
  untested,
  type Verdict,
} from './verdict.ts'

export interface FaultResult extends Verdict {
  readonly scenarios: readonly ScenarioResult[]
}

export interface SweepSetup extends Pick<StartClusterOptions, 'timing'>, Pick<RunOptions, 'body'> {
  readonly title: string
  readonly options: UnderFaultsOptions
  readonly selection: Selection
  readonly spec?: Spec
  readonly inputPlans?: InputPlans
}

export interface TestRun extends Pick<RunOptions, 'signal' | 'onStep'> {
  /** Returns the end of a failure message. `scenario` is null if the run had no plan. */
  readonly describeRerun: (scenario: string | null, needsBaseline: boolean) => string
  readonly cluster: TestCluster
}

/** One registered test, during which the runner's hooks do not run again. */
interface ActiveTest extends TestRun {
  readonly results: ScenarioResult[]
  /** Why the body can be called only once in this test, as far as that is known beforehand. */
  readonly singleRunReason: string | null
  isClusterUsed: boolean
  /** Precedes each step of the current scenario. */
  position?: string
  readonly body?: RunOptions['body']
}

interface RunSetup extends Pick<
  Setup,
  'baseline' | 'awaitsAssertion' | 'suspendsOnCrash' | 'awaitsCommits'
> {
  readonly scenario?: PlannedScenario
}

interface Plan {
  readonly baseline: Baseline
  /** Why the body can be called only once in a test, or null. */
  readonly singleRunReason: string | null
}

const defaultTimeoutMs = 30_000
/** A failover, and then a rebalance that waits for a default session of up to 45 s. */
const defaultTimersMs = 60_000
/** Staged input and a restart repeat the baseline's delays up to this often. */
const baselineRepeatsMax = 4
/** Later timeouts scale with this run, but nothing shows yet how slowly the command starts. */
const specBaselineMs = 60_000
/** The body of a spec restarts the usual timeout after writing the input, and at each step. */
const inputStepsMs = 3_600_000
const disconnectTimeoutMs = 500

const isLoss = (result: RunResult): result is RunFailure & { readonly violation: 'loss' } =>
  result.outcome === 'failed' && result.violation === 'loss'

/** Withholds the input, so that effects which exist at the first assertion are from another run. */
const repetitionOf = (baseline: Baseline): RunSetup => ({
  baseline,
  awaitsAssertion: baseline.asserts === 'effects' && baseline.inputs.length > 0,
})

type Expect = { getState?(): { readonly expectedAssertionsNumber?: number | null } } | undefined

/** Reads the global `expect` of Jest, or the one that vitest registers even without globals. */
const countsAssertions = (): boolean =>
  ['expect', Symbol.for('expect-global')].some(key => {
    const state = (Reflect.get(globalThis, key) as Expect)?.getState?.()
    return typeof state?.expectedAssertionsNumber === 'number'
  })

export class Sweep {
  readonly #setup: SweepSetup
  readonly #options: UnderFaultsOptions
  readonly #scope: FaultScope
  readonly #evidenceTimeoutMs: number
  #plan: Plan | null = null
  #planning: Promise<unknown> = Promise.resolve()
  /** How the run without faults failed, if every fault would be blamed for the same failure. */
  #blocker: string | null = null

  constructor(setup: SweepSetup) {
    const { topics, group, clientId, evidenceTimeoutMs = defaultEvidenceTimeoutMs } = setup.options
    this.#setup = setup
    this.#options = setup.options
    this.#scope = {
      ...(topics && { topics }),
      ...(group && { group }),
      ...(clientId && { clientId }),
    }
    this.#evidenceTimeoutMs = evidenceTimeoutMs
  }

  async execute(fault: Fault | null, run: TestRun): Promise<FaultResult> {
    const results: ScenarioResult[] = []
    try {
      const singleRunReason = this.#singleRunReason(run.cluster)
      const test = { ...run, results, singleRunReason, isClusterUsed: false }
      const running = fault === null ? this.#makePlan(test) : this.#runFault(test, fault)
      if (fault === null) this.#planning = Promise.allSettled([running])
      const verdict = await running
      if (fault === null) results.push({ ...verdict, scenario: 'without faults' })
      return { ...verdict, message: this.#explain(verdict), scenarios: results }
    } catch (thrown) {
      return { ...failed(toError(thrown)), scenarios: results }
    }
  }

  /** Call it after the run without faults. Resolves with why faults cannot run concurrently. */
  async findConflict(
    withCluster: WithCluster,
    run?: Pick<TestRun, 'signal' | 'onStep'>,
  ): Promise<string | null> {
    if (this.#plan?.singleRunReason !== null) return 'the test function cannot be repeated'
    const { baseline } = this.#plan
    const test = { ...run, results: [], singleRunReason: null, isClusterUsed: false }
    return tryOverlap(baseline, this.#setup, body =>
      withCluster(cluster =>
        this.#run({ ...test, cluster, body, describeRerun: () => '' }, repetitionOf(baseline)),
      ),
    ).catch(error => `a further run failed with "${toError(error).message}"`)
  }

  #explain({ message, exclusions = [] }: Verdict): string {
    if (exclusions.length === 0) return message
    const place = this.#setup.spec ? 'spec' : 'options of test.underFaults'
    return `${message}\n\n${describeExclusions(exclusions, this.#options, place)}`
  }

  #singleRunReason(cluster: TestCluster): string | null {
    const { repeat } = this.#options
    if (repeat !== undefined) return repeat ? null : 'the option repeat is false'
    return cluster.topicNames().length > 0 ? 'its topics are created outside it' : null
  }

  async #makePlan(test: ActiveTest): Promise<Verdict> {
    const awaitsCommits =
      this.#options.commits === false || this.#setup.selection.complete.some(needsCommit)
    const result = await this.#run(test, { awaitsCommits })
    this.#blocker = null
    if (result.outcome === 'never-fired') return untested(result.message)
    if (result.outcome === 'failed') {
      if (result.hasTimedOut) this.#blocker = 'timed out'
      if (result.error.name === 'CommandError' || result.hasWrongTopic) this.#blocker = 'failed'
      return failed(result.error)
    }
    const { repeat } = this.#options
    const baseline = result.facts
    const singleRunReason =
      test.singleRunReason ?? (repeat ? null : await this.#tryRepetition(test, baseline))
    this.#plan = { baseline, singleRunReason }
    if (singleRunReason === null || repeat === false) return passed
    return untested(
      `Each fault runs only its first scenario, because the test function cannot be repeated: ${singleRunReason}. Create and reset all state inside the function.\n\nTo accept the gap, set this in the options of test.underFaults:\n  repeat: false`,
    )
  }

  /** State that only a hook resets would make later scenarios fail, or pass without a check. */
  async #tryRepetition(test: ActiveTest, baseline: Baseline): Promise<string | null> {
    if (countsAssertions()) return 'it calls expect.assertions'
    await this.#reset(test)
    const deadlineMs = realClock.monotonicMs() + disconnectTimeoutMs
    while (test.cluster.explain().nodes.some(({ clients }) => clients > 0)) {
      if (realClock.monotonicMs() > deadlineMs) return 'it leaves clients connected'
      await sleepFor(realClock, 5)
    }
    const setup = repetitionOf(baseline)
    const result = await this.#run(test, setup)
    if (result.outcome === 'passed' && result.mayBeStale)
      warn(
        `${this.#setup.title}: the effects were complete before the assertion began, so they may be left from the previous run and hide a loss. Reset them inside the test function, and confirm that with repeat: true.`,
      )
    if (result.outcome !== 'failed') return null
    // Leftover state fails every repetition. A violation that comes and goes is a bug.
    if (result.violation !== null && (await this.#run(test, setup)).outcome === 'passed')
      throw result.error
    return `its second run failed with "${result.error.message.split('\n')[0]}"`
  }

  async #runFault(test: ActiveTest, fault: Fault): Promise<Verdict> {
    await this.#planning
    if (this.#blocker !== null)
      throw assertionError(
        `Not run, because "${this.#setup.title} without faults" ${this.#blocker}. Fix that first.`,
      )
    const plan = this.#plan ?? (await this.#planAlone(test, fault))
    if ('outcome' in plan) return plan
    const verdict = await this.#runScenarios(test, fault, plan)
    const request = this.#requestOf(fault)
    if (verdict.outcome !== 'inapplicable' || request === undefined) return verdict
    return untested(
      `${verdict.message} It never fired, although it is requested. If that is expected, remove it from ${request}.`,
    )
  }

  /** Returns the option that requests a fault by its name. */
  #requestOf(fault: Fault): string | undefined {
    const key = (['faults', 'include'] as const).find(each =>
      this.#options[each]?.includes(fault.name),
    )
    if (key !== undefined) return `the option ${key}`
    return this.#namesIn('scenarios', fault).length > 0 ? 'the selected scenarios' : undefined
  }

  async #runScenarios(test: ActiveTest, fault: Fault, plan: Plan): Promise<Verdict> {
    const facts = this.#factsOf(plan.baseline, test)
    const planned = planScenarios(fault, facts)
    if ('reason' in planned) return skipped(fault, planned)
    const chosen = this.#choose(fault, planned, facts)
    if ('outcome' in chosen) return chosen
    const scenarios = plan.singleRunReason === null ? chosen : chosen.slice(0, 1)
    for (const [index, scenario] of scenarios.entries()) {
      test.position = `${index + 1}/${scenarios.length} ${scenario.label}: `
      const result = await this.#runScenario(test, fault, scenario, plan)
      test.results.push(judge(result, fault, scenario, plan.baseline))
      if (result.outcome === 'failed') break
    }
    return combine(fault, test.results, fault.prefers?.(facts) ?? null)
  }

  #factsOf(baseline: Baseline, { cluster }: ActiveTest): Facts {
    const { spec, inputPlans, selection, timing } = this.#setup
    return {
      ...baseline,
      spec,
      inputPlans,
      scope: this.#scope,
      nodeCount: cluster.nodeIds.length,
      platform: process.platform,
      deniesCommits: this.#options.commits === false,
      hasKafkaTiming: timing === 'kafka',
      outageMs: this.#options.outageMs,
      evidenceTimeoutMs: this.#evidenceTimeoutMs,
      isRequested: name => selection.requested.includes(name),
      forbids: kind => forbiddenBy(kind, selection.excluded, baseline),
    }
  }

  #namesIn(option: 'scenarios' | 'exceptScenarios', { name }: Fault): string[] {
    return this.#options[option]?.filter(each => faultOfScenario(each) === name) ?? []
  }

  #choose(fault: Fault, planned: PlannedScenario[], facts: Facts): PlannedScenario[] | Verdict {
    const isRerun = this.#namesIn('scenarios', fault).length > 0
    const names = this.#namesIn(isRerun ? 'scenarios' : 'exceptScenarios', fault)
    // An excluded scenario may be one that runs only with --all-faults, or on another platform.
    const widest = planScenarios(fault, { ...facts, isRequested: () => true, forbids: () => null })
    const known = isRerun || 'reason' in widest ? planned : [...planned, ...widest]
    const unknown = names.find(name => findScenarios(name, fault.name, known).length === 0)
    const listing = planned.map(each => `\n  ${scenarioName(fault.name, each)}`).join('')
    if (unknown !== undefined)
      return untested(
        `There is no scenario "${unknown}" to ${isRerun ? 'run' : 'exclude'}. The scenarios of this fault are:${listing}`,
      )
    const listed = names.flatMap(name => findScenarios(name, fault.name, planned))
    const chosen = planned.filter(each =>
      isRerun ? listed.includes(each) || each.isCalibration : !listed.includes(each),
    )
    return chosen.length > 0 ? chosen : skipped(fault, { reason: 'all its scenarios are excluded' })
  }

  /** Plans in a test that a filter has selected without its baseline. */
  async #planAlone(test: ActiveTest, fault: Fault): Promise<Plan | Verdict> {
    const planning = test.singleRunReason === null ? await this.#makePlan(test) : null
    if (planning?.outcome === 'failed') return planning
    if (this.#plan?.singleRunReason === null) return this.#plan
    return untested(
      `The fault ${fault.name} never fired, because it needs a passing run without faults, and the test function cannot be repeated. Select "${this.#setup.title} without faults" too.`,
    )
  }

  async #runScenario(
    test: ActiveTest,
    fault: Fault,
    scenario: PlannedScenario,
    { baseline, singleRunReason }: Plan,
  ): Promise<RunResult> {
    // The effects can be read at the crash only if an assertion has named them.
    const awaitsAssertion = scenario.trigger === 'full commit' && baseline.asserts === 'effects'
    const setup = { scenario, baseline, awaitsAssertion }
    let result = await this.#run(test, setup, fault)
    // An overloaded machine can cause a controller failover, for which the command is not to blame.
    const mayRetry = baseline.supervision === 'command' && singleRunReason === null
    if (mayRetry && result.outcome === 'failed' && result.isSetupFailure) {
      warn(`${fault.name}: retrying the setup after "${result.error.message.split('\n')[0]}"`)
      result = await this.#run(test, setup, fault)
    }
    // With `repeat: true`, no second run has shown that the body can be repeated.
    if (this.#options.repeat && isLoss(result) && !result.hasFired)
      await this.#rejectStaleState(test)
    if (!isLoss(result) || !result.hasDiscounted || singleRunReason !== null) return result
    // `stop` may have drained a durable queue. Without `stop`, the next instance must drain it.
    const second = await this.#run(test, { ...setup, suspendsOnCrash: true }, fault)
    if (second.outcome !== 'passed') return result
    const doubt =
      'The next instance completed work whose input was committed before the crash. That is safe if the work waits in durable storage, but not if it waits in a variable that both instances share. Use run({ command }) to kill a real process.'
    return { ...second, doubts: [...second.doubts, doubt] }
  }

  async #rejectStaleState(test: ActiveTest): Promise<void> {
    const control = await this.#run(test, {})
    if (!isLoss(control)) return
    throw new StaleEffectsError(
      `The first run without faults passed, but a second one fails, so the fault is not the cause. If the application keeps state between scenarios, such as a table of processed IDs, remove it with a reset command in the spec, or in the test function.\n\n${control.error.message.split('\n\n')[0]}`,
    )
  }

  /** The timeout without the time for an outage to await a reaction, or for a spec's steps. */
  #timeoutMs(fault: Fault | null, { baseline, scenario }: RunSetup): number {
    const { timeoutMs: givenMs } = this.#options
    const { spec, timing } = this.#setup
    const { extraMs = 0, outageMs = 0, variant = 0 } = scenario ?? {}
    const mayAwaitSession =
      baseline?.supervision === 'command' && baseline.groups.length > 0 && givenMs === undefined
    const isSlow = timing === 'kafka' || fault?.needsKafkaTiming || mayAwaitSession
    return Math.round(
      (givenMs ?? (fault === null && spec ? specBaselineMs : defaultTimeoutMs)) +
        (isSlow ? defaultTimersMs : 0) +
        extraMs +
        // A client's backoff grows with the outage.
        (fault?.variants[variant]?.adds ? 4 : 2) * outageMs +
        baselineRepeatsMax * Math.max(baseline?.durationMs ?? 0, baseline?.commitDelayMs ?? 0),
    )
  }

  async #run(test: ActiveTest, given: RunSetup, fault: Fault | null = null): Promise<RunResult> {
    const { body, spec, timing } = this.#setup
    const { input, ...scenario } = given.scenario ?? { label: '' }
    const timeoutMs = this.#timeoutMs(fault, given)
    // Each input has at most one idle period.
    const stepsMs = input && spec ? inputStepsMs + (spec.idleMs ?? 0) * spec.inputs.length : 0
    const setup: Setup = {
      ...given,
      ...(fault && { scenario }),
      fault: fault?.name ?? null,
      scope: this.#scope,
      timeoutMs,
      commitWaitMs: this.#options.commits === false ? 0 : this.#evidenceTimeoutMs,
      awaitsTimeout:
        this.#options.timeoutMs !== undefined ||
        timing === 'kafka' ||
        fault?.needsKafkaTiming === true,
    }
    await this.#reset(test)
    test.isClusterUsed = true
    const name = fault ? scenarioName(fault.name, scenario) : null
    return new ScenarioRun(test.cluster, setup, {
      body,
      ...test,
      onStep: step => test.onStep?.(`${test.position ?? ''}${step}`),
      fault,
      input,
      isSpec: spec !== undefined,
      rerunAdvice: test.describeRerun(name, Boolean(this.#plan?.singleRunReason)),
      timeoutMs: timeoutMs + stepsMs + 2 * (scenario.outageMsMax ?? 0),
    }).execute()
  }

  async #reset(test: ActiveTest): Promise<void> {
    if (test.isClusterUsed) await test.cluster.reset()
    test.isClusterUsed = false
  }
}
