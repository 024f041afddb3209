import { sleepFor } from '@trimaran/common'
import { realClock } from '../in-process/real-clock.ts'
import type { TestCluster } from '../test-cluster.ts'

/** Starts and stops the application under test, so that a fault can crash it. */
export interface Application<Instance> {
  /** Resolves when the application is running. After a crash, it is called again. */
  start(): Instance | Promise<Instance>
  /** Stops the application, as abruptly as possible. It is also called when the test ends. */
  stop(instance: Instance): unknown
}

const pollIntervalMs = 10
const turnsBeforeStop = 5
/** A client may hang in its shutdown while a node is down, and must not hide the test's result. */
const stopTimeoutMs = 10_000

/** Runs the applications of one test, and restarts them when the fault crashes them. */
export class Supervisor {
  readonly #applications: Application<unknown>[] = []
  readonly #stops: (() => Promise<unknown>)[] = []
  #isClosed = false
  readonly #pendingCalls = { start: 0, stop: 0 }

  get hasApplications(): boolean {
    return this.#applications.length > 0
  }

  /** Names the hook that a failed test was still waiting for. */
  describePendingCalls(): string[] {
    if (this.#pendingCalls.start > 0)
      return ['run: start has not resolved. It must resolve once the application is running.']
    if (this.#pendingCalls.stop > 0 && !this.#isClosed)
      return ['run: stop has not resolved since the crash, so the application was not restarted.']
    return []
  }

  async run<Instance>(application: Application<Instance>): Promise<Instance> {
    if (typeof application?.start !== 'function' || typeof application.stop !== 'function')
      throw new TypeError('run: expected { start, stop }, two functions')
    if (this.#isClosed) throw new TypeError('run: the test has ended')
    this.#applications.push(application)
    return this.#start(application)
  }

  /** Resolves after the restart, or when the test ends without a crash. */
  async restartOnCrash({ faults }: TestCluster): Promise<void> {
    while (!this.#isClosed && faults.status()?.state !== 'crashed')
      await sleepFor(realClock, pollIntervalMs)
    if (this.#isClosed) return
    // A handler must fail on its interrupted request, or a graceful stop would let it finish.
    // Several short sleeps leave time for I/O even if the event loop is busy.
    for (let turn = 0; turn < turnsBeforeStop; turn++) await sleepFor(realClock, pollIntervalMs)
    // The cluster rejects a crashed application's requests, so its shutdown is expected to fail.
    await Promise.allSettled(this.#stopAll())
    if (!this.#isClosed) await faults.recover()
    for (const application of this.#applications.slice())
      if (!this.#isClosed) await this.#start(application)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    const { promise: timeout, resolve } = Promise.withResolvers<void>()
    const cancel = realClock.wakeAt(realClock.monotonicMs() + stopTimeoutMs, resolve)
    await Promise.race([Promise.all(this.#stopAll()), timeout]).finally(cancel)
  }

  async #start<Instance>(application: Application<Instance>): Promise<Instance> {
    const starting = this.#track('start', () => application.start())
    // The caller receives the error of a failed start, which leaves nothing to stop.
    this.#stops.push(() =>
      starting.then(
        instance => this.#track('stop', () => application.stop(instance)),
        () => {},
      ),
    )
    return starting
  }

  async #track<Result>(
    hook: 'start' | 'stop',
    call: () => Result | Promise<Result>,
  ): Promise<Result> {
    this.#pendingCalls[hook]++
    try {
      return await call()
    } finally {
      this.#pendingCalls[hook]--
    }
  }

  #stopAll(): Promise<unknown>[] {
    return this.#stops.splice(0).map(stop => stop())
  }
}
