/** Calls a test body once, under one scenario or without faults. */
import { types } from 'node:util'
import { ClusterError, sleepFor, waitAtMost } from '@trimaran/common'
import { DeclaredDependencies } from '../dependencies/declared-dependencies.ts'
import { reportProblems } from '../../support/arguments.ts'
import { realClock } from '../../support/real-clock.ts'
import { warn } from '../../support/warnings.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import {
  assertionError,
  faultHeading,
  firedLateMessage,
  formatFault,
  neverFiredMessage,
} from '../fault-report.ts'
import { OutputWatch } from '../assertions/output-watch.ts'
import { findTopicMismatch } from '../assertions/topic-mismatch.ts'
import { type Baseline, channelOf, type Progress, type Setup } from '../scenario.ts'
import { unmatchedScope } from './scope.ts'
import { sendInput } from './send-input.ts'
import { Supervisor } from './supervisor.ts'
import type { InputChange } from '../input/input-scenario.ts'
import type { Fault } from '../plan/fault.ts'
import { scenarioName } from '../plan/planner.ts'
import type { ScenarioFixtures } from './under-faults.ts'

/** Waits time out this much earlier than the test, because their errors say more. */
const reportMs = 2000
/** Timeouts are rounded, so a wait can end slightly before the test's deadline. */
const roundingMs = 10
const unwindMs = 1000
/** The time for the pending I/O of a suspended instance to take effect. */
const suspendedIoMs = 1000

/** What the body of a spec needs besides the public fixtures. */
export interface RunControls {
  readonly supervisor: Supervisor
  readonly setup: Setup
  readonly input: InputChange | undefined
  /** Aborted when the run has ended, or is interrupted. */
  readonly signal: AbortSignal
  readonly onStep: (step: string) => void
  /** Registers work for when the application has stopped, which is after the body returns. */
  readonly defer: (cleanUp: () => unknown) => void
  readonly afterReset?: () => Promise<void>
}

export interface RunOptions extends Pick<RunControls, 'input'> {
  readonly body: (fixtures: ScenarioFixtures, controls: RunControls) => unknown
  readonly isSpec: boolean
  readonly fault: Fault | null
  readonly timeoutMs: number
  readonly rerunAdvice: string
  readonly signal?: AbortSignal
  readonly onStep?: (step: string) => void
}

export interface RunFailure {
  readonly outcome: 'failed'
  readonly error: Error
  readonly violation: OutputWatch['violation']
  /** True if the assertions ignored effects that appeared after a crash. */
  readonly hasDiscounted: boolean
  readonly hasFired: boolean
  /** True if a cluster operation failed before the application was started. */
  readonly isSetupFailure: boolean
  readonly isProven: boolean
  readonly hasTimedOut: boolean
  readonly hasWrongTopic: boolean
}

interface RunSuccess extends Pick<Progress, 'missReason' | 'remark'> {
  readonly outcome: 'passed'
  readonly facts: Baseline
  readonly mayBeStale: boolean
  readonly doubts: readonly string[]
}

export type RunResult =
  | RunSuccess
  | { readonly outcome: 'never-fired'; readonly message: string }
  | RunFailure

export const toError = (thrown: unknown): Error =>
  types.isNativeError(thrown) || thrown instanceof Error ? thrown : new Error(String(thrown))

/** The errors of Jest's `expect` have no name of their own. */
const isAssertion = (error: Error): boolean =>
  error.name === 'AssertionError' || 'matcherResult' in error

/** Changes the original error, so that the runner still shows its diff and location. */
function replaceMessage(error: Error, value: string): Error {
  const { message, stack } = error
  // Some errors, such as a DOMException, have no setter for their message.
  Reflect.defineProperty(error, 'message', { value, writable: true, configurable: true })
  Reflect.set(
    error,
    'stack',
    stack?.replace(message, () => value),
  )
  return error
}

export class ScenarioRun {
  readonly #cluster: TestCluster
  readonly #setup: Setup
  readonly #options: RunOptions
  readonly #aborted = Promise.withResolvers<never>()
  readonly #supervisor: Supervisor
  readonly #watch: OutputWatch
  readonly #dependencies: DeclaredDependencies
  readonly #ended = new AbortController()
  readonly #cleanUps: (() => unknown)[] = []
  #callCount = 0
  #bodyError: unknown
  #cancelTimer = (): void => {}
  readonly #startMs = realClock.monotonicMs()

  constructor(cluster: TestCluster, setup: Setup, options: RunOptions) {
    this.#cluster = cluster
    this.#setup = setup
    this.#options = options
    this.#supervisor = new Supervisor(cluster, setup, this.#aborted.reject)
    this.#dependencies = new DeclaredDependencies(setup, this.#supervisor)
    this.#watch = new OutputWatch(cluster, setup, {
      allowsOthers: options.fault?.addsRecords === true,
      deadlineMs: this.#startMs + options.timeoutMs,
    })
  }

  async execute(): Promise<RunResult> {
    const { timeoutMs, signal } = this.#options
    const { promise: aborted, reject } = this.#aborted
    signal?.throwIfAborted()
    const onAbort = (): void => reject(signal?.reason)
    signal?.addEventListener('abort', onAbort)
    this.#cancelTimer = realClock.wakeAt(this.#startMs + timeoutMs + reportMs, () =>
      reject(new ClusterError('RPC_TIMEOUT', `The test did not end within ${timeoutMs} ms.`)),
    )
    const running = this.#runBody()
    try {
      const result = await Promise.race([running, aborted])
      await this.#supervisor.close()
      return result
    } catch (thrown) {
      signal?.throwIfAborted()
      return await this.#describeFailure(toError(thrown))
    } finally {
      this.#watch.hasEnded = true
      this.#cancelTimer()
      signal?.removeEventListener('abort', onAbort)
      // The test's own error matters more than one from the shutdown that follows it.
      await Promise.allSettled([this.#supervisor.close()])
      await this.#dependencies.close()
      // A runner would report an assertion that is still polling as a second error.
      await waitAtMost(realClock, unwindMs, Promise.allSettled([running]))
      this.#ended.abort()
      // A leftover directory must not change the verdict.
      for (const result of await Promise.allSettled(this.#cleanUps.map(async step => step())))
        if (result.status === 'rejected') warn(`cannot clean up after a scenario: ${result.reason}`)
    }
  }

  get #hasTimedOut(): boolean {
    const endMs = this.#startMs + this.#options.timeoutMs - roundingMs
    return this.#watch.hasStalled || realClock.monotonicMs() >= endMs
  }

  #controls(): RunControls {
    const { input, onStep, signal: interruption = this.#ended.signal } = this.#options
    const signal = AbortSignal.any([interruption, this.#ended.signal])
    return {
      supervisor: this.#supervisor,
      setup: this.#setup,
      input,
      signal,
      onStep: step => void (signal.aborted || onStep?.(step)),
      defer: step => this.#cleanUps.push(step),
    }
  }

  async #runBody(): Promise<RunResult> {
    const [cluster, setup, supervisor] = [this.#cluster, this.#setup, this.#supervisor]
    const { fault, scope } = setup
    const channel = channelOf(cluster)
    cluster.endWaitsIn(this.#options.timeoutMs)
    await channel.call('begin', setup)
    cluster.requests.record()
    supervisor.restartOnRequest(stop => this.#stopInstances(stop)).catch(this.#aborted.reject)
    this.#dependencies.failOnRequest(channel).catch(this.#aborted.reject)
    const isOver = (): boolean => this.#watch.hasEnded || this.#hasTimedOut
    const fixtures: ScenarioFixtures = {
      cluster: cluster as ScenarioFixtures['cluster'],
      fault,
      run: supervisor.run.bind(supervisor) as ScenarioFixtures['run'],
      send: async (items, deliver) => {
        await sendInput({ channel, supervisor, setup, isOver }, items, deliver)
        this.#callCount = Math.max(this.#callCount, items.length)
      },
      dependencies: this.#dependencies,
    }
    try {
      await this.#watch.run(() => this.#options.body(fixtures, this.#controls()))
    } catch (error) {
      const { mayEndTest } = this.#options.fault?.variants[setup.scenario?.variant ?? 0] ?? {}
      const isCheck = this.#watch.violation !== null || isAssertion(toError(error))
      if (!mayEndTest || isCheck || !channel.progress().isFaultActive)
        throw (this.#bodyError = toError(error))
      return {
        outcome: 'never-fired',
        message: `The test ended during the fault: ${String(error)}`,
      }
    }
    if (this.#watch.hasEnded) throw new Error('the run has ended')
    if (fault === null) reportProblems('test.underFaults', unmatchedScope(cluster, scope))
    else {
      // A fault that fires from here on was not covered by the assertions.
      const { state = 'armed', needsRestart = false } = cluster.faults.status() ?? {}
      if (state === 'armed')
        return { outcome: 'never-fired', message: neverFiredMessage({ name: fault }) }
      const isDown = needsRestart && state !== 'fired'
      const { phase = '', target, lastWrite } = setup.scenario ?? {}
      // The test's checks need not cover every later request that the plan aims at.
      const isLater =
        ['mid-stream', 'last input'].includes(phase) ||
        lastWrite !== undefined ||
        (target?.index ?? 0) > 0
      if (isLater && (isDown || channel.progress().wasArmedWhenSettled))
        return { outcome: 'never-fired', message: firedLateMessage(fault) }
      if (isDown)
        throw assertionError(
          'The test ended before the application restarted. End it with cluster.assert, or await cluster.faults.settle() before your own checks.',
        )
      await supervisor.restarting
      // Without `run`, the body stops its own consumers.
      await cluster.faults.verify({ allowStopped: supervisor.supervision === null })
    }
    const facts = await this.#observe(realClock.monotonicMs() - this.#startMs)
    const { remark, missReason } = channel.progress()
    return {
      outcome: 'passed',
      facts,
      mayBeStale: this.#watch.mayBeStale,
      doubts: [...this.#watch.doubts],
      missReason: missReason ?? (await this.#dependencies.findMissReason()),
      remark,
    }
  }

  async #observe(durationMs: number): Promise<Baseline> {
    const { asserts, countsOutput, outputDelayMs, outputWaitMs } = this.#watch
    const { supervision, services } = this.#supervisor
    const channel = channelOf(this.#cluster)
    // A body without assertions would also end before the commit under a fault.
    const waitMs =
      asserts !== null && this.#setup.awaitsCommits ? this.#setup.commitWaitMs : undefined
    if (waitMs !== undefined) {
      this.#cancelTimer()
      this.#options.onStep?.(
        `waiting up to ${Math.round(waitMs / 1000)} s for a commit (commits: false skips this)`,
      )
    }
    const commitsLate = waitMs !== undefined && (await channel.call('awaitCommits', waitMs))
    if (waitMs !== undefined) this.#cluster.endWaitsIn(this.#options.timeoutMs)
    const observed = await channel.call('observe')
    return {
      ...observed,
      supervision,
      canStopGracefully: services.every(each => each.canStopGracefully),
      hasShortRetries: services.some(each => each.hasShortRetries),
      dependencies: this.#setup.fault === null ? await this.#dependencies.listUsed() : [],
      callCount: this.#callCount,
      asserts,
      countsOutput,
      finalOutputs: [...this.#watch.finalOutputs],
      outputDelayMs,
      outputWaitMs,
      commitsLate,
      commitsNothing: observed.firstCommitMs === 0 && (!observed.mayCommit || waitMs !== undefined),
      durationMs: durationMs - this.#watch.commitWaitedMs,
    }
  }

  async #stopInstances(stop: () => Promise<void>): Promise<void> {
    const { fault, baseline, suspendsOnCrash } = this.#setup
    // The effects of a downstream consumer are not those of the crashed instance.
    const isDiscounted = baseline?.supervision === 'in-process' && !baseline.isOutputConsumed
    if (fault !== 'crash-in-flight' || !isDiscounted) return stop()
    // Effects from before the crash may still be in a pipe or socket.
    await sleepFor(realClock, 1)
    return this.#watch.discountDuring(async () => {
      await stop()
      if (suspendsOnCrash) await sleepFor(realClock, suspendedIoMs)
    })
  }

  /** Names the change to the test that lets a correct application pass. */
  async #advise(thrown: Error): Promise<string[]> {
    const channel = channelOf(this.#cluster)
    const { violation, violatedOutput } = this.#watch
    const { isFaultActive, isRestarting } = channel.progress()
    const isOwnCheck = thrown === this.#bodyError && violation === null && !this.#options.isSpec
    if (isOwnCheck && (isFaultActive || isRestarting))
      return [
        "The test's own code failed while the fault lasted. If it calls the application, pass the calls through send, which retries them. If it waits for output, use cluster.assert, or shorten an outage with outageMs.",
      ]
    if (violation !== 'loss' || this.#setup.scenario?.outageMs === undefined) return []
    const { outputs } = await channel.call('observe')
    const others = outputs.filter(({ name, isConsumed }) => !isConsumed && name !== violatedOutput)
    if (others.length === 0) return []
    return [
      `The application also wrote to ${others.map(each => each.name).join(', ')}. If it sends valid records to a dead-letter topic once its retries are exhausted, set outageMs below the time for which it retries.`,
    ]
  }

  async #describeFailure(thrown: Error): Promise<RunFailure> {
    const { services } = this.#supervisor
    const { fault, scenario } = this.#setup
    const { violation } = this.#watch
    const { hasFired } = channelOf(this.#cluster).progress()
    const status = this.#cluster.faults.status()
    // A command that has just started is not to blame for a mistake in the test.
    const hasWaited = this.#hasTimedOut || violation === 'loss'
    const diagnoses = hasWaited && !hasFired ? services.flatMap(each => each.diagnose() ?? []) : []
    const cause = diagnoses[0] ?? thrown
    const mismatch = fault
      ? null
      : await findTopicMismatch(this.#cluster, this.#watch.violatedOutput)
    const isOfCommand = cause.name === 'CommandError' || cause.name === 'HelperError'
    // A command that fails on a missing topic works, but the test does not describe it.
    const error = isOfCommand && mismatch?.isTypo ? assertionError(cause.message) : cause
    const hint = (isOfCommand || mismatch?.isTypo) && mismatch?.text
    const { message, name } = error
    const isRaw = hasFired && !['AssertionError', 'ClusterError', 'CommandError'].includes(name)
    const paragraphs = [
      ...(hint && !message.includes(hint) ? [hint] : []),
      isRaw ? `Under ${fault}, an error reached the test: ${message}` : message,
      ...(isRaw && this.#options.fault?.needsKafkaTiming
        ? [
            'A failover on Kafka takes 9 s or more. Retry for at least 20 s, in the application or in its caller.',
          ]
        : []),
      ...(await this.#advise(thrown)),
      ...(status === null || message.includes(faultHeading(status)) ? [] : [formatFault(status)]),
      ...(this.#hasTimedOut && !hasFired
        ? ['If the application or the machine is only slow, raise timeoutMs.']
        : []),
      ...(fault && scenario ? [`Scenario: ${scenarioName(fault, scenario)}`] : []),
      ...(cause.name === 'CommandError' && !hasFired
        ? []
        : services.flatMap(each => each.describe())),
      ...this.#dependencies.describe(),
      this.#options.rerunAdvice,
    ]
    const isOwnCheck = thrown === this.#bodyError && violation === null && isAssertion(thrown)
    return {
      outcome: 'failed',
      error: replaceMessage(error, paragraphs.join('\n\n')),
      violation,
      hasDiscounted: this.#watch.isDiscounting,
      hasFired,
      isProven: isOwnCheck ? !this.#hasTimedOut : this.#watch.isProven && !this.#watch.hasStalled,
      isSetupFailure: name === 'ClusterError' && services.length === 0,
      hasTimedOut: this.#hasTimedOut,
      hasWrongTopic: mismatch !== null && (mismatch.isTypo || mismatch.isIdle),
    }
  }
}
