/** Runs a test body without faults, and then under the scenarios that are planned from that run. */
import { sleepFor } from '@trimaran/common'
import type { StartClusterOptions } from '../../cluster/options.ts'
import { realClock } from '../../support/real-clock.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { warn } from '../../support/warnings.ts'
import { type FaultName, isOptIn, type NamedFault, needsPlan } from '../faults/catalog.ts'
import { assertionError, StaleEffectsError } from '../fault-report.ts'
import { inconclusiveReason, unconfirmedLossMessage } from '../faults/inconclusive.ts'
import { dependencyOutageMs, lossTimeoutMs, planScenarios } from '../faults/plan.ts'
import {
  type RunFailure,
  type RunOptions,
  type RunResult,
  ScenarioRun,
  toError,
} from './scenario-run.ts'
import type { Baseline, Scenario, Setup } from '../scenario.ts'
import type { FaultScope } from '../../cluster/fault-api.ts'
import type { UnderFaultsOptions } from './under-faults.ts'

interface Verdict {
  readonly outcome: 'passed' | 'warned' | 'inapplicable' | 'never-fired' | 'failed'
  /** Empty if the outcome is `passed`. */
  readonly message: string
  readonly error?: Error
  /** True for duplicates, reordering and a loss of committed input, but not for a timeout. */
  readonly isProven?: boolean
}

interface ScenarioResult extends Verdict {
  readonly scenario: string
  readonly durationMs: number
}

export interface FaultResult extends Verdict {
  readonly scenarios: readonly ScenarioResult[]
}

export interface ScenarioEvent {
  readonly scenario: string
  readonly index: number
  readonly count: number
  /** Null when the scenario starts. */
  readonly result: ScenarioResult | null
}

export interface SweepTiming extends Pick<StartClusterOptions, 'timing'> {
  /** The default timeout of the run without faults. */
  readonly baselineTimeoutMs?: number
}

interface TestRun extends Pick<RunOptions, 'signal'> {
  readonly rerunCommand: (needsBaseline: boolean) => string
  readonly cluster: TestCluster
  readonly onProgress: ((event: ScenarioEvent) => void) | undefined
}

/** One registered test, during which the runner's hooks do not run again. */
interface ActiveTest extends TestRun {
  readonly results: ScenarioResult[]
  /** Why the body can be called only once in this test, as far as that is known beforehand. */
  readonly singleRunReason: string | null
  isClusterUsed: boolean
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
/** Outlasts the default retries of kafkajs, sarama and kafka-go. */
const longOutageMs = 15_000
/** Outlasts the retries of a consumer from `cluster.connect`, but not those of a producer. */
const shortOutageMs = 1000
const disconnectTimeoutMs = 500

const passed: Verdict = { outcome: 'passed', message: '' }
const failed = (error: Error): Verdict => ({ outcome: 'failed', message: error.message, error })
const inapplicable = ({ name }: NamedFault, reason: string): Verdict => ({
  outcome: 'inapplicable',
  message: `The fault ${name} does not apply and never fired, because ${reason}.`,
})

const isLoss = (result: RunResult): result is RunFailure & { readonly violation: 'loss' } =>
  result.outcome === 'failed' && result.violation === 'loss'

type Expect = { getState?(): { readonly expectedAssertionsNumber?: number | null } } | undefined

/** Reads the global `expect` of Jest, or the one that vitest registers even without globals. */
const countsAssertions = (): boolean =>
  ['expect', Symbol.for('expect-global')].some(key => {
    const state = (Reflect.get(globalThis, key) as Expect)?.getState?.()
    return typeof state?.expectedAssertionsNumber === 'number'
  })

function combine(results: readonly ScenarioResult[]): Verdict {
  const others = results.filter(({ outcome }) => outcome !== 'passed')
  const last = others.at(-1)
  if (last === undefined) return passed
  if (last.error !== undefined) return { ...failed(last.error), isProven: last.isProven ?? false }
  if (results.every(({ outcome }) => outcome === 'inapplicable' || outcome === 'never-fired')) {
    const { outcome, message } = results.findLast(each => each.outcome === 'never-fired') ?? last
    return { outcome, message }
  }
  if (results.length === 1) return { outcome: 'warned', message: last.message }
  const message = others.map(each => `${each.scenario}: ${each.message}`).join('\n')
  return { outcome: 'warned', message }
}

export class Sweep {
  readonly #title: string
  readonly #body: RunOptions['body']
  readonly #options: UnderFaultsOptions
  readonly #scope: FaultScope
  readonly #hasKafkaTiming: boolean
  readonly #baselineTimeoutMs: number
  #plan: Plan | null = null
  #planning: Promise<unknown> = Promise.resolve()
  /** How the run without faults failed, if every fault would be blamed for the same failure. */
  #blocker: string | null = null

  constructor(
    title: string,
    options: UnderFaultsOptions,
    body: RunOptions['body'],
    { timing, baselineTimeoutMs = defaultTimeoutMs }: SweepTiming,
  ) {
    const { topics, group, clientId } = options
    this.#title = title
    this.#body = body
    this.#options = options
    this.#scope = {
      ...(topics && { topics }),
      ...(group && { group }),
      ...(clientId && { clientId }),
    }
    this.#hasKafkaTiming = timing === 'kafka'
    this.#baselineTimeoutMs = baselineTimeoutMs
  }

  #isNamed(fault: FaultName): boolean {
    return [...(this.#options.faults ?? []), ...(this.#options.include ?? [])].includes(fault)
  }

  async execute(fault: NamedFault | null, run: TestRun): Promise<FaultResult> {
    const results: ScenarioResult[] = []
    try {
      const singleRunReason = this.#singleRunReason(run.cluster)
      const test = { ...run, results, singleRunReason, isClusterUsed: false }
      const running =
        fault === null
          ? this.#report(test, { scenario: 'without faults', index: 0, count: 1 }, () =>
              this.#makePlan(test),
            )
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
    const result = await this.#run(test, { fault: null, scope: this.#scope })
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
    const setup = { fault: null, scope: this.#scope, baseline, awaitsAssertion }
    const result = await this.#run(test, setup)
    if (result.outcome === 'passed' && result.mayBeStale)
      warn(
        `${this.#title}: the effects were complete before the assertion began, so they may be left from the previous run and hide a loss. Reset them inside the test function, and confirm that with repeat: true.`,
      )
    if (result.outcome !== 'failed') return null
    // Leftover state fails every repetition. A violation that comes and goes is a bug.
    if (result.violation !== null && (await this.#run(test, setup)).outcome === 'passed')
      throw result.error
    return `its second run failed with "${result.error.message.split('\n')[0]}"`
  }

  async #runFault(test: ActiveTest, fault: NamedFault): Promise<Verdict> {
    await this.#planning
    if (this.#blocker !== null)
      throw assertionError(
        `Not run, because "${this.#title} without faults" ${this.#blocker}. Fix that first.`,
      )
    if (test.cluster.nodeIds.length < fault.nodesMin)
      return inapplicable(fault, `it needs ${fault.nodesMin} nodes`)
    const plan = this.#plan ?? (await this.#planAlone(test, fault))
    if ('outcome' in plan) return plan
    const { baseline, singleRunReason } = plan
    const planned = planScenarios(fault, {
      baseline,
      scope: this.#scope,
      isNamed: this.#isNamed(fault.name),
      namesCrashInFlight: this.#isNamed('crash-in-flight'),
      except: this.#options.except,
    })
    if (typeof planned === 'string') return inapplicable(fault, planned)
    const scenarios = singleRunReason === null ? planned : planned.slice(0, 1)
    for (const [index, scenario] of scenarios.entries()) {
      const position = { scenario: scenario.label, index, count: scenarios.length }
      const { outcome } = await this.#report(test, position, () =>
        this.#checkScenario(test, fault, scenario, plan),
      )
      if (outcome === 'failed') break
    }
    return combine(test.results)
  }

  /**
   * Plans in a test that a filter has selected without its baseline. The body may work only once,
   * so a fault that needs no plan gets that run.
   */
  async #planAlone(test: ActiveTest, fault: NamedFault): Promise<Plan | Verdict> {
    const first =
      needsPlan(fault.name) || this.#options.repeat
        ? null
        : await this.#run(test, this.#setupOf(fault, { label: 'first opportunity' }, undefined))
    const verdict: Verdict =
      first === null
        ? {
            outcome: 'never-fired',
            message: `The fault ${fault.name} never fired, because the test function cannot be repeated. Select "${this.#title} without faults" too.`,
          }
        : this.#judge(fault, first)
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
    fault: NamedFault,
    scenario: Scenario,
    { baseline, singleRunReason }: Plan,
  ): Promise<Verdict> {
    const setup = this.#setupOf(fault, scenario, baseline)
    let result = await this.#run(test, setup)
    // An overloaded machine can cause a controller failover, for which the command is not to blame.
    const mayRetry = baseline.supervision === 'command' && singleRunReason === null
    if (mayRetry && result.outcome === 'failed' && result.isSetupFailure) {
      warn(`${fault.name}: retrying the setup after "${result.error.message.split('\n')[0]}"`)
      result = await this.#run(test, setup)
    }
    // With `repeat: true`, no second run has shown that the body can be repeated.
    if (this.#options.repeat && isLoss(result) && !result.hasFired)
      await this.#rejectStaleState(test)
    const verdict = this.#judge(fault, result)
    const isInferred = isLoss(result) && result.hasDiscounted
    if (verdict.outcome !== 'failed' || !isInferred || this.#isNamed(fault.name)) return verdict
    // The crashed instance may have drained a durable queue, which it must leave to its successor.
    if (singleRunReason !== null) return { outcome: 'warned', message: unconfirmedLossMessage }
    const second = await this.#run(test, { ...setup, suspendsOnCrash: true })
    if (isLoss(second)) return verdict
    const detail =
      second.outcome === 'failed'
        ? ` A second run, which restarts the application without calling stop, failed with "${second.error.message.split('\n')[0]}".`
        : ''
    return { outcome: 'warned', message: unconfirmedLossMessage + detail }
  }

  async #rejectStaleState(test: ActiveTest): Promise<void> {
    const control = await this.#run(test, { fault: null, scope: this.#scope })
    if (!isLoss(control)) return
    throw new StaleEffectsError(
      `The first run without faults passed, but a second one fails, so the fault is not the cause. If the application keeps state between scenarios, such as a table of processed IDs, remove it with a reset command in the spec, or in the test function.\n\n${control.error.message.split('\n\n')[0]}`,
    )
  }

  #judge({ name }: NamedFault, result: RunResult): Verdict {
    if (result.outcome !== 'failed') return result.outcome === 'passed' ? passed : result
    // An opt-in fault runs only if it is named, so its name does not request a stricter check.
    const reason =
      this.#isNamed(name) && !isOptIn(name)
        ? null
        : inconclusiveReason(name, result, this.#plan?.baseline, this.#options.except ?? [])
    return reason === null
      ? { ...failed(result.error), isProven: result.isProven }
      : { outcome: 'warned', message: reason }
  }

  #setupOf({ name }: NamedFault, scenario: Scenario, baseline: Baseline | undefined): Setup {
    const hasDefaultTimers = this.#hasKafkaTiming || baseline?.supervision === 'command'
    const { outageMs = hasDefaultTimers ? longOutageMs : shortOutageMs } = this.#options
    return {
      fault: name,
      scope: this.#scope,
      scenario,
      baseline,
      ...((name === 'cluster-outage' || name === 'produce-outage') && { outageMs }),
      ...(scenario.dependency &&
        baseline && { outageMs: this.#options.outageMs ?? dependencyOutageMs(baseline) }),
      ...(scenario.stall && { outageMs: scenario.stall.dependencyMs }),
      // The effects can be read at the crash only if an assertion has named them.
      awaitsAssertion: scenario.trigger === 'full commit' && baseline?.asserts === 'effects',
    }
  }

  async #run(test: ActiveTest, setup: Setup): Promise<RunResult> {
    const { fault, baseline, outageMs = 0 } = setup
    const { timeoutMs: givenMs } = this.#options
    const mayAwaitSession =
      baseline?.supervision === 'command' && baseline.groups.length > 0 && givenMs === undefined
    const isSlow = this.#hasKafkaTiming || fault === 'slow-failover' || mayAwaitSession
    const timeoutMs =
      (givenMs ?? (fault === null ? this.#baselineTimeoutMs : defaultTimeoutMs)) +
      (isSlow ? defaultTimersMs : 0) +
      (setup.scenario?.extraMs ?? 0) +
      // A client's backoff grows with the outage.
      (setup.scenario?.overlap ? 4 : 2) * outageMs +
      Math.round(baselineRepeatsMax * (baseline?.durationMs ?? 0))
    await this.#reset(test)
    test.isClusterUsed = true
    const rerunCommand = test.rerunCommand(Boolean(this.#plan?.singleRunReason))
    return new ScenarioRun(test.cluster, setup, {
      ...test,
      rerunCommand,
      body: this.#body,
      timeoutMs,
    }).execute()
  }

  async #reset(test: ActiveTest): Promise<void> {
    if (test.isClusterUsed) await test.cluster.reset()
    test.isClusterUsed = false
  }

  async #report(
    { onProgress, results }: ActiveTest,
    position: Omit<ScenarioEvent, 'result'>,
    run: () => Promise<Verdict>,
  ): Promise<Verdict> {
    onProgress?.({ ...position, result: null })
    const startMs = realClock.monotonicMs()
    const verdict = await run()
    const durationMs = Math.round(realClock.monotonicMs() - startMs)
    const result = { ...verdict, scenario: position.scenario, durationMs }
    results.push(result)
    onProgress?.({ ...position, result })
    return verdict
  }
}
