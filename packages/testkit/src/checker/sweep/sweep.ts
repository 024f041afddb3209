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
import { defaultEvidenceTimeoutMs, lossTimeoutMs } from '../plan/timing.ts'
import type { Baseline, Setup } from '../scenario.ts'
import type { Spec } from '../spec/spec-types.ts'
import type { UnderFaultsOptions } from './options.ts'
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
  failed,
  hasNotRun,
  isStrict,
  judge,
  passed,
  skipped,
  type Trial,
  unconfirmedLoss,
  type Verdict,
} from './verdict.ts'

interface ScenarioResult extends Verdict {
  readonly scenario: string
}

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
  readonly onScenario?: (position: string) => void
}

/** One registered test, during which the runner's hooks do not run again. */
interface ActiveTest extends TestRun {
  readonly results: ScenarioResult[]
  /** Why the body can be called only once in this test, as far as that is known beforehand. */
  readonly singleRunReason: string | null
  isClusterUsed: boolean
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
      const running =
        fault === null
          ? this.#record(test, 'without faults', () => this.#makePlan(test))
          : this.#runFault(test, fault)
      if (fault === null) this.#planning = Promise.allSettled([running])
      return { ...(await running), scenarios: results }
    } catch (thrown) {
      return { ...failed(toError(thrown)), scenarios: results }
    }
  }

  #singleRunReason(cluster: TestCluster): string | null {
    const { repeat } = this.#options
    if (repeat !== undefined) return repeat ? null : 'the option repeat is false'
    return cluster.topicNames().length > 0 ? 'its topics are created outside it' : null
  }

  async #makePlan(test: ActiveTest): Promise<Verdict> {
    const isRepetition = test.isClusterUsed
    const awaitsCommits =
      this.#options.commits === false || this.#setup.selection.complete.some(needsCommit)
    const result = await this.#run(test, { awaitsCommits })
    this.#blocker = null
    if ('message' in result) return result
    if (result.outcome === 'failed') {
      if (!isRepetition && result.hasTimedOut) this.#blocker = 'timed out'
      if (!isRepetition && result.error.name === 'CommandError') this.#blocker = 'failed'
      return failed(result.error)
    }
    const { repeat } = this.#options
    const baseline = result.facts
    const singleRunReason =
      test.singleRunReason ?? (repeat ? null : await this.#tryRepetition(test, baseline))
    this.#plan = { baseline, singleRunReason }
    if (singleRunReason === null || repeat === false) return passed
    return {
      outcome: 'warned',
      message: `Each fault runs only its first scenario, because the test function cannot be repeated: ${singleRunReason}. Create and reset all state inside the function, or set repeat: false.`,
    }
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
    const awaitsAssertion = baseline.asserts === 'effects' && baseline.inputs.length > 0
    const setup = { baseline, awaitsAssertion }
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
    const facts = this.#factsOf(plan.baseline, test)
    const planned = planScenarios(fault, facts)
    if ('reason' in planned) return skipped(fault, planned)
    const chosen = this.#choose(fault, planned)
    if ('outcome' in chosen) return chosen
    const scenarios = plan.singleRunReason === null ? chosen : chosen.slice(0, 1)
    for (const [index, scenario] of scenarios.entries()) {
      test.onScenario?.(`${index + 1}/${scenarios.length} ${scenario.label}`)
      const check = (): Promise<Verdict> => this.#checkScenario(test, fault, scenario, plan)
      if ((await this.#record(test, scenario.label, check)).outcome === 'failed') break
    }
    const missed = chosen.find((each, at) => each.outageMsMax && hasNotRun(test.results[at]))
    const gap = missed && {
      reason: `the scenario "${missed.label}", which awaits a reaction, did not run or had no effect`,
      fix: 'Make the test function repeatable, add input, or set outageMs',
    }
    return combine(test.results, fault.prefers?.(facts) ?? gap ?? null)
  }

  #factsOf(baseline: Baseline, { cluster }: ActiveTest): Facts {
    const { spec, inputPlans, selection, timing } = this.#setup
    return {
      ...baseline,
      spec,
      inputPlans,
      scope: this.#scope,
      nodeCount: cluster.nodeIds.length,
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

  #choose(fault: Fault, planned: readonly PlannedScenario[]): PlannedScenario[] | Verdict {
    const isRerun = this.#namesIn('scenarios', fault).length > 0
    const names = this.#namesIn(isRerun ? 'scenarios' : 'exceptScenarios', fault)
    const unknown = names.find(name => findScenarios(name, fault.name, planned).length === 0)
    const listing = planned.map(each => `\n  ${scenarioName(fault.name, each)}`).join('')
    const message = `There is no scenario "${unknown}". The scenarios of this fault are:${listing}`
    if (unknown !== undefined && isRerun) return { outcome: 'never-fired', message }
    if (unknown !== undefined) warn(`exceptScenarios: ${message}`)
    const listed = names.flatMap(name => findScenarios(name, fault.name, planned))
    const chosen = planned.filter(each =>
      isRerun ? listed.includes(each) || each.isCalibration : !listed.includes(each),
    )
    return chosen.length > 0 ? chosen : skipped(fault, { reason: 'all its scenarios are excluded' })
  }

  /**
   * Plans in a test that a filter has selected without its baseline. The body may work only once,
   * so a fault that needs no plan gets that run.
   */
  async #planAlone(test: ActiveTest, fault: Fault): Promise<Plan | Verdict> {
    const hasNames =
      this.#namesIn('scenarios', fault)[0] ?? this.#namesIn('exceptScenarios', fault)[0]
    const lacksNodes = test.cluster.nodeIds.length < (fault.nodesMin ?? 1)
    const first =
      fault.triggers === undefined || lacksNodes || this.#options.repeat || hasNames
        ? null
        : await this.#run(test, { scenario: { label: 'first opportunity' } }, fault)
    const verdict: Verdict =
      first === null
        ? {
            outcome: 'never-fired',
            message: `The fault ${fault.name} never fired, because the test function cannot be repeated. Select "${this.#setup.title} without faults" too.`,
          }
        : judge(first, this.#trialOf(test, fault))
    const hasFailed = first?.outcome === 'failed'
    // Only the baseline shows whether the application is merely slow.
    const mayBeSlow = hasFailed && first.violation === 'loss' && !first.hasTimedOut
    if (test.singleRunReason !== null || countsAssertions() || (hasFailed && !mayBeSlow))
      return verdict
    const planning = await this.#makePlan(test)
    const plan = this.#plan
    if (plan === null) return first === null ? planning : verdict
    const isConfirmed = hasFailed && lossTimeoutMs(plan.baseline) === lossTimeoutMs(undefined)
    return plan.singleRunReason !== null || isConfirmed ? verdict : plan
  }

  async #checkScenario(
    test: ActiveTest,
    fault: Fault,
    scenario: PlannedScenario,
    { baseline, singleRunReason }: Plan,
  ): Promise<Verdict> {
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
    const trial = this.#trialOf(test, fault)
    const verdict = judge(result, trial)
    const isInferred = isLoss(result) && result.hasDiscounted
    if (verdict.outcome !== 'failed' || !isInferred || isStrict(trial)) return verdict
    if (singleRunReason !== null) return unconfirmedLoss()
    const second = await this.#run(test, { ...setup, suspendsOnCrash: true }, fault)
    return isLoss(second) ? verdict : unconfirmedLoss(second)
  }

  async #rejectStaleState(test: ActiveTest): Promise<void> {
    const control = await this.#run(test, {})
    if (!isLoss(control)) return
    throw new StaleEffectsError(
      `The first run without faults passed, but a second one fails, so the fault is not the cause. If the application keeps state between scenarios, such as a table of processed IDs, remove it with a reset command in the spec, or in the test function.\n\n${control.error.message.split('\n\n')[0]}`,
    )
  }

  #trialOf({ results: [first] }: ActiveTest, fault: Fault): Trial {
    const { selection, spec } = this.#setup
    return {
      fault,
      isRequested: selection.requested.includes(fault.name),
      excluded: selection.excluded,
      baseline: this.#plan?.baseline,
      followsFirstRequest: spec === undefined && first?.outcome === 'passed',
    }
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
    const name = fault && given.baseline ? scenarioName(fault.name, scenario) : null
    return new ScenarioRun(test.cluster, setup, {
      ...test,
      body,
      fault,
      input,
      rerunAdvice: test.describeRerun(name, Boolean(this.#plan?.singleRunReason)),
      timeoutMs: timeoutMs + stepsMs + 2 * (scenario.outageMsMax ?? 0),
    }).execute()
  }

  async #reset(test: ActiveTest): Promise<void> {
    if (test.isClusterUsed) await test.cluster.reset()
    test.isClusterUsed = false
  }

  async #record(
    { results }: ActiveTest,
    scenario: string,
    run: () => Promise<Verdict>,
  ): Promise<Verdict> {
    const verdict = await run()
    results.push({ ...verdict, scenario })
    return verdict
  }
}
