import { sleepFor, waitAtMost } from '@trimaran/common'
import { realClock } from '../../support/real-clock.ts'
import { instanceContext } from '../../cluster/clients/instance-context.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import type { Application } from './application.ts'
import { channelOf, type RestartKind, type ScenarioChannel, type Setup } from '../scenario.ts'
import { unrefOnFailure } from './failed-start.ts'
import type { Service } from './supervisor.ts'
import { SuspendableTimers } from './suspendable-timers.ts'

const turnMs = 10
const turnsBeforeStop = 5
/** A client may hang in its shutdown while a node is down, and must not hide the test's result. */
const stopTimeoutMs = 10_000
/** After a crash, `stop` may wait for a 5 s fetch, or forever for a request that is fenced. */
const crashedStopTimeoutMs = 6000
const restartDelayMs = 100

interface Started {
  readonly id: number
  readonly starting: Promise<unknown>
}

/** Implements `run({ start, stop })`. Each call of `start` is one instance. */
export class InProcessService implements Service {
  readonly supervision = 'in-process'
  readonly canStopGracefully = true
  hasShortRetries = false
  readonly #application: Application<unknown>
  readonly #clusterId: string
  readonly #channel: ScenarioChannel
  readonly #setup: Setup
  readonly #pendingCalls = { start: 0, stop: 0 }
  readonly #notes: string[] = []
  readonly #timers: SuspendableTimers | null
  #current: Started | null = null
  #suspended: Started | null = null
  /** The latest instance that has read its addresses. */
  #addressedId: number | null = null
  #stopping: Promise<unknown> = Promise.resolve()
  #isClosed = false

  constructor(application: Application<unknown>, cluster: TestCluster, setup: Setup) {
    this.#application = application
    this.#clusterId = cluster.clusterId
    this.#channel = channelOf(cluster)
    this.#setup = setup
    this.#timers = setup.suspendsOnCrash ? new SuspendableTimers() : null
  }

  start(): Promise<unknown> {
    return this.#track('start', async () => {
      for (;;) {
        const { hasFired, isFaultActive } = this.#channel.progress()
        const { id, brokers } = await this.#channel.call('openInstance', false)
        if (this.#isClosed) return undefined
        try {
          return await unrefOnFailure(() => this.#startInstance(id, brokers))
        } catch (error) {
          // In production, the process would exit and be restarted until the cluster is back.
          const isOutage = this.#setup.fault === 'cluster-outage' && (!hasFired || isFaultActive)
          if (this.#isClosed || !isOutage || !this.#channel.progress().hasFired) throw error
        }
        await this.#channel.call('retireInstance', id)
        await sleepFor(realClock, restartDelayMs)
      }
    })
  }

  async untilReady(): Promise<void> {
    await this.#current?.starting
  }

  async stop(kind: RestartKind): Promise<void> {
    const id = this.#current?.id
    if (this.#timers !== null && id !== undefined) {
      this.#timers.suspend()
      this.#suspended = this.#takeCurrent()
      return this.#channel.call('retireInstance', id)
    }
    // A handler must fail on its interrupted request, or a graceful stop would let it finish.
    // Several short sleeps leave time for I/O even if the event loop is busy.
    if (kind === 'crash')
      for (let turn = 0; turn < turnsBeforeStop; turn++) await sleepFor(realClock, turnMs)
    await (this.#stopping = this.#stopReplaced(this.#takeCurrent(), kind))
    if (id !== undefined && !this.#isClosed) await this.#channel.call('retireInstance', id)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#timers?.release()
    if (this.#suspended !== null) this.#stopping = this.#stopReplaced(this.#suspended, 'crash')
    const stopping = this.#stopInstance(this.#takeCurrent())
    await waitAtMost(realClock, stopTimeoutMs, Promise.all([this.#stopping, stopping]))
  }

  diagnose(): null {
    return null
  }

  describe(): string[] {
    const notes = [...this.#notes]
    if (this.#pendingCalls.start > 0)
      notes.push('run: start has not resolved. It must resolve once the application is running.')
    if (this.#pendingCalls.stop > 0 && !this.#isClosed)
      notes.push('run: stop has not resolved for the previous instance.')
    return notes
  }

  async #startInstance(id: number, brokers: readonly string[]): Promise<unknown> {
    const previousId = this.#addressedId
    let isSharing = false
    const addNote = (error: unknown): void => void this.#notes.push(`run: ${String(error)}`)
    const setSharing = (value: boolean): void => {
      isSharing = value
      if (previousId === null || this.#isClosed) return
      this.#channel.call('setFenced', previousId, !value).catch(addNote)
    }
    const takeBrokers = (): string[] => {
      this.#addressedId = Math.max(id, this.#addressedId ?? id)
      if (isSharing) setSharing(false)
      return [...brokers]
    }
    const start = async (): Promise<unknown> => this.#application.start()
    const onShortRetries = (): void => void (this.hasShortRetries = true)
    const onConsumerError = (): void => {
      if (!this.#isClosed) this.#channel.call('onGaveUp').catch(addNote)
    }
    const starting = instanceContext.run(
      { clusterId: this.#clusterId, takeBrokers, onShortRetries, onConsumerError },
      () =>
        this.#timers !== null && this.#suspended === null ? this.#timers.track(start) : start(),
    )
    this.#current = { id, starting }
    // Until `start` reads its addresses, it may be reusing the previous instance's client.
    if (this.#addressedId !== id) setSharing(true)
    return starting
  }

  #takeCurrent(): Started | null {
    const current = this.#current
    this.#current = null
    return current
  }

  /** A deployment replaces an instance whether or not its shutdown succeeds. */
  #stopReplaced(started: Started | null, kind: RestartKind): Promise<unknown> {
    const stopping = this.#stopInstance(started).catch((error: unknown) =>
      this.#notes.push(`run: before the restart, stop failed with ${String(error)}`),
    )
    return waitAtMost(realClock, kind === 'crash' ? crashedStopTimeoutMs : stopTimeoutMs, stopping)
  }

  async #stopInstance(started: Started | null): Promise<void> {
    // The caller receives the error of a failed start, which leaves nothing to stop.
    await started?.starting.then(
      instance => this.#track('stop', () => this.#application.stop(instance)),
      () => {},
    )
  }

  async #track(hook: 'start' | 'stop', call: () => unknown): Promise<unknown> {
    this.#pendingCalls[hook]++
    try {
      return await call()
    } finally {
      this.#pendingCalls[hook]--
    }
  }
}
