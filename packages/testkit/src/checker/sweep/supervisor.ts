import type { CommandApplication } from '../process/types.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import type { Application } from './application.ts'
import { InProcessService } from './in-process-service.ts'
import { type Baseline, channelOf, type RestartKind, type Setup } from '../scenario.ts'

/** An application across its restarts. */
export interface Service {
  readonly supervision: NonNullable<Baseline['supervision']>
  readonly canStopGracefully: boolean
  readonly hasShortRetries?: boolean
  start(): Promise<unknown>
  untilReady(): Promise<unknown>
  /** Ends the current instance, and fences it. */
  stop(kind: RestartKind): Promise<void>
  close(): Promise<void>
  listPids?(): Promise<number[]>
  /** Returns the application's own problem, which explains a failure better than the test does. */
  diagnose(): Error | null
  /** Returns the paragraphs for a failure message. */
  describe(): string[]
}

/** Runs the applications of one test, and restarts them when the fault requires it. */
export class Supervisor {
  readonly services: Service[] = []
  /** Pending during a restart. */
  restarting: Promise<void> = Promise.resolve()
  readonly #cluster: TestCluster
  readonly #setup: Setup
  readonly #abort: (error: unknown) => void
  #isClosed = false

  constructor(cluster: TestCluster, setup: Setup, abort: (error: unknown) => void) {
    this.#cluster = cluster
    this.#setup = setup
    this.#abort = abort
  }

  get supervision(): Baseline['supervision'] {
    const kinds = this.services.map(each => each.supervision)
    return kinds.includes('command') ? 'command' : (kinds[0] ?? null)
  }

  async run(application: Application<unknown> | CommandApplication): Promise<unknown> {
    const service = await this.#createService(application)
    if (this.#setup.scenario?.trigger === 'startup')
      await channelOf(this.#cluster).call('beforeCall')
    if (this.#isClosed) throw new TypeError('run: the test has ended')
    this.services.push(service)
    return service.start()
  }

  /** `around` wraps the stopping of the instances. */
  async restartOnRequest(around: (stop: () => Promise<void>) => Promise<void>): Promise<void> {
    const channel = channelOf(this.#cluster)
    const kind = await channel.call('awaitRestart')
    if (kind === null || this.#isClosed) return
    const services = [...this.services]
    const stop = async (): Promise<void> =>
      void (await Promise.all(services.map(each => each.stop(kind))))
    this.restarting = around(stop).then(async () => {
      if (!this.#isClosed) await channel.call('completeRestart')
      for (const service of services) if (!this.#isClosed) await service.start()
    })
    await this.restarting
    if (!this.#isClosed) await this.restartOnRequest(around)
  }

  async restartAround(whileStopped: () => Promise<void>): Promise<void> {
    await Promise.all(this.services.map(each => each.stop('graceful')))
    await whileStopped()
    for (const service of this.services) if (!this.#isClosed) await service.start()
  }

  async untilReady(): Promise<void> {
    await this.restarting
    await Promise.all(this.services.map(each => each.untilReady()))
  }

  async close(): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    const ending = channelOf(this.#cluster).call('end')
    const results = await Promise.allSettled([ending, ...this.services.map(each => each.close())])
    for (const result of results) if (result.status === 'rejected') throw result.reason
  }

  async #createService(application: Application<unknown> | CommandApplication): Promise<Service> {
    const { start, stop, command } = (application ?? {}) as unknown as Record<string, unknown>
    if (typeof start === 'function' && typeof stop === 'function')
      return new InProcessService(application as Application<unknown>, this.#cluster, this.#setup)
    if (command === undefined)
      throw new TypeError('run: expected { start, stop }, two functions, or { command }')
    const { CommandService } = await import('./command-service.ts')
    return new CommandService(application as CommandApplication, this.#cluster, this.#abort)
  }
}
