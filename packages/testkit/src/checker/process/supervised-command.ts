/** Keeps an application's process running, as systemd or Kubernetes would. */
import { sleepFor, waitAtMost } from '@trimaran/common'
import { formatDuration } from '@trimaran/common/duration'
import { isWindows } from '@trimaran/runtime/platform/system'
import { realClock } from '../../support/real-clock.ts'
import { CommandError } from './command-error.ts'
import { checkCommandApplication } from './command-rules.ts'
import { describeCommand, describeExit, missingCommandError } from './descriptions.ts'
import { buildInvocation } from './invocation.ts'
import { ReadinessProbe } from './readiness.ts'
import type { Exit } from './reaper-protocol.ts'
import { type LaunchedCommand, launch } from './reaper.ts'
import { RecentOutput } from './recent-output.ts'
import type { CommandApplication } from './types.ts'

type Brokers = readonly string[]

interface SupervisorHooks {
  /** Awaited between an exit that nobody requested and the restart. May return new addresses. */
  onRestart?(exit: Exit): Brokers | void | Promise<Brokers | void>
  /** True while the application has a reason to exit or to wait, such as an injected outage. */
  isDisrupted?(): boolean
  hasConnected?(): boolean
}

/** One process, from its spawn to its exit. */
interface Instance {
  readonly process: LaunchedCommand
  readonly probe: ReadinessProbe
  /** Null once the process is ready. */
  unreadyReason: string | null
  wasDisrupted: boolean
  hasEnded: boolean
}

/** The time from `start` to `stop` or `kill`, which spans restarts. */
interface Run {
  instance: Instance | null
  isStopped: boolean
}

/** Allows `go run` or Maven to compile first. */
const defaultStartTimeoutMs = 60_000
/** The default of `docker stop`. */
const defaultStopTimeoutMs = 10_000
const crashLoopExitCount = 5
const restartDelayMsMin = 50
const restartDelayMsMax = 1000
const pollIntervalMs = 20

export class SupervisedCommand {
  /** Windows has no SIGTERM, and Node cannot send Ctrl-C to another console. */
  static readonly canStopGracefully: boolean = !isWindows()

  readonly #application: CommandApplication
  readonly #hooks: SupervisorHooks
  readonly #output = new RecentOutput()
  readonly #failure = Promise.withResolvers<never>()
  #error: Error | null = null
  #run: Run = { instance: null, isStopped: true }
  /** The consecutive exits without a disruption or progress. */
  #exits: Exit[] = []
  #wasEverReady = false
  #hasConnected = false

  constructor(application: CommandApplication, hooks: SupervisorHooks = {}) {
    checkCommandApplication(application)
    this.#application = application
    this.#hooks = hooks
    // `start`, `untilReady` and `diagnose` report the same error.
    this.#failure.promise.catch(() => {})
  }

  /** Rejects when the supervisor gives up. */
  get failure(): Promise<never> {
    return this.#failure.promise
  }

  /** Resolves like `untilReady`. It can be called again after `stop` or `kill`. */
  async start(brokers: Brokers): Promise<void> {
    if (!this.#run.isStopped) throw new TypeError('run: the command is already running')
    if (this.#error !== null) throw this.#error
    this.#run = { instance: this.#run.instance, isStopped: false }
    this.#keepRunning(this.#run, brokers).catch((error: unknown) => this.#fail(error))
    await this.untilReady()
  }

  /** Resolves when the current process is ready, or the command has been stopped. */
  async untilReady(): Promise<void> {
    const run = this.#run
    while (!run.isStopped && (run.instance?.unreadyReason !== null || run.instance.hasEnded))
      await sleepFor(realClock, pollIntervalMs)
    if (this.#error !== null) throw this.#error
  }

  /** Sends SIGTERM, and SIGKILL after `stopTimeoutMs`. Resolves when no descendant is left. */
  async stop(): Promise<{ readonly wasKilled: boolean }> {
    const instance = this.#endRun()
    if (instance === null) return { wasKilled: false }
    if (SupervisedCommand.canStopGracefully) {
      const { stopTimeoutMs = defaultStopTimeoutMs } = this.#application
      this.#output.note('sending SIGTERM')
      instance.process.terminate()
      const exit = await waitAtMost(realClock, stopTimeoutMs, instance.process.ended)
      if (exit !== undefined) return { wasKilled: exit.signal === 'SIGKILL' }
      this.#output.note(`still running after ${formatDuration(stopTimeoutMs)} (stopTimeoutMs)`)
    }
    await this.#kill(instance)
    return { wasKilled: true }
  }

  /** Sends SIGKILL to the process and its descendants, and resolves when none is left. */
  async kill(): Promise<void> {
    const instance = this.#endRun()
    if (instance !== null) await this.#kill(instance)
  }

  /** Records that the application does useful work, so its exits so far are not a crash loop. */
  noteProgress(): void {
    this.#exits = []
  }

  /** Returns the command's own problem, if any, to explain a test that has failed. */
  diagnose(): CommandError | null {
    if (this.#error instanceof CommandError) return this.#error
    const { instance } = this.#run
    if (instance === null || instance.wasDisrupted) return null
    // A process that is slow to start may not reach the limit of exits before the test ends.
    const exit = this.#exits.at(-1)
    if (exit !== undefined && this.#exits.length > 1) return this.#crashLoopError(exit)
    // A restart that is merely in progress must not hide the test's own failure.
    return this.#startupError(this.#wasEverReady ? null : instance.unreadyReason, '')
  }

  async listPids(): Promise<number[]> {
    return this.#run.instance?.process.listPids() ?? []
  }

  describeOutput(): string {
    return this.#output.describe(describeCommand(this.#application).replace('The', 'Output of the'))
  }

  async #keepRunning(run: Run, initialBrokers: Brokers): Promise<void> {
    let brokers = initialBrokers
    let delayMs = restartDelayMsMin
    // A process that is still stopping may hold the application's ports.
    await run.instance?.process.ended
    while (!run.isStopped) {
      const exit = await this.#runInstance(run, brokers)
      if (run.isStopped) return
      brokers = (await this.#hooks.onRestart?.(exit)) ?? brokers
      await sleepFor(realClock, delayMs)
      delayMs = Math.min(2 * delayMs, restartDelayMsMax)
    }
  }

  /** Rejects if a restart would not help. */
  async #runInstance(run: Run, brokers: Brokers): Promise<Exit> {
    const invocation = buildInvocation(this.#application, brokers)
    const probe = new ReadinessProbe(this.#application.ready)
    if (run.instance !== null) this.#output.noteRestart()
    const instance: Instance = {
      process: launch(invocation, (stream, text) => {
        this.#output.append(stream, text)
        probe.observeOutput(stream, text)
      }),
      probe,
      unreadyReason: 'it is still starting',
      wasDisrupted: false,
      hasEnded: false,
    }
    run.instance = instance
    for (const watching of [this.#probeUntilReady(run, instance), this.#monitor(run, instance)])
      watching.catch((error: unknown) => this.#fail(error))
    const exit = await instance.process.ended.finally(() => (instance.hasEnded = true))
    if (run.isStopped) return exit
    const missing = missingCommandError(invocation, exit, this.#output)
    if (missing !== null) throw missing
    this.#output.note(`the process ${describeExit(exit)}`)
    instance.wasDisrupted ||= this.#hooks.isDisrupted?.() === true
    this.#exits = instance.wasDisrupted ? [] : [...this.#exits, exit]
    if (this.#exits.length >= crashLoopExitCount) throw this.#crashLoopError(exit)
    return exit
  }

  async #probeUntilReady(run: Run, instance: Instance): Promise<void> {
    while (!run.isStopped && !instance.hasEnded) {
      if (instance.process.isRunning()) instance.unreadyReason = await instance.probe.findProblem()
      this.#wasEverReady ||= instance.unreadyReason === null
      if (instance.unreadyReason === null) return
      await sleepFor(realClock, pollIntervalMs)
    }
  }

  /** Records disruptions, and enforces the start timeout outside them. */
  async #monitor(run: Run, instance: Instance): Promise<void> {
    const { startTimeoutMs = defaultStartTimeoutMs } = this.#application
    let sinceMs = realClock.monotonicMs()
    while (!run.isStopped && !instance.hasEnded) {
      if (this.#hooks.isDisrupted?.() === true) {
        instance.wasDisrupted = true
        sinceMs = realClock.monotonicMs()
      } else if (realClock.monotonicMs() - sinceMs > startTimeoutMs) {
        const error = this.#startupError(
          instance.unreadyReason,
          ` in ${formatDuration(startTimeoutMs)} (startTimeoutMs)`,
        )
        if (error !== null) throw error
      }
      await sleepFor(realClock, pollIntervalMs)
    }
  }

  #startupError(unreadyReason: string | null, limit: string): CommandError | null {
    if (unreadyReason !== null && this.#application.ready !== undefined)
      return this.#commandError('not-ready', `did not become ready${limit}: ${unreadyReason}.`)
    if (this.#hasEverConnected()) return null
    return this.#commandError(
      'never-connected',
      `never connected to the test cluster${limit}. It must take its bootstrap servers from KAFKA_BROKERS or KAFKA_BOOTSTRAP_SERVERS, or from {brokers} in an argument or a value of env. If it starts slowly, raise timeoutMs and startTimeoutMs.`,
    )
  }

  #hasEverConnected(): boolean {
    return (this.#hasConnected ||= this.#hooks.hasConnected?.() ?? true)
  }

  #crashLoopError(exit: Exit): CommandError {
    const connection = this.#hasEverConnected()
      ? ''
      : ' It never reached the cluster at KAFKA_BROKERS.'
    const advice = exit.code === 0 ? ' It must keep running in the foreground.' : ''
    return this.#commandError(
      'crash-loop',
      `is in a crash loop: it ended ${this.#exits.length} times in a row while no fault was active. The last time, it ${describeExit(exit)}.${connection}${advice}`,
    )
  }

  #commandError(reason: CommandError['reason'], problem: string): CommandError {
    const message = `${describeCommand(this.#application)} ${problem}\n\n${this.#output.describe()}`
    return new CommandError(reason, message)
  }

  /** Prevents further restarts, and returns the instance that is still alive, if any. */
  #endRun(): Instance | null {
    this.#run.isStopped = true
    return this.#run.instance?.hasEnded === false ? this.#run.instance : null
  }

  async #kill(instance: Instance): Promise<void> {
    this.#output.note('killing the process')
    instance.process.kill()
    await instance.process.ended
  }

  #fail(error: unknown): void {
    this.#error ??= error as Error
    this.#endRun()?.process.kill()
    this.#failure.reject(error)
  }
}
