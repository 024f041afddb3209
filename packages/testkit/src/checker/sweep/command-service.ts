import { SupervisedCommand } from '../process/supervised-command.ts'
import type { CommandApplication } from '../process/types.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { channelOf, type RestartKind, type ScenarioChannel } from '../scenario.ts'
import type { Service } from './supervisor.ts'

/** Implements `run({ command })`. Each process is one instance. */
export class CommandService implements Service {
  readonly supervision = 'command'
  readonly canStopGracefully = SupervisedCommand.canStopGracefully
  readonly #channel: ScenarioChannel
  readonly #command: SupervisedCommand
  readonly #instanceIds: number[] = []
  #commitCount = 0
  #isClosed = false

  constructor(
    application: CommandApplication,
    cluster: TestCluster,
    abort: (error: unknown) => void,
  ) {
    this.#channel = channelOf(cluster)
    this.#command = new SupervisedCommand(application, {
      onRestart: () => this.#replaceInstance(),
      isDisrupted: () => this.#channel.progress().isFaultActive,
      // A command that was given `cluster.brokers` is one of the unidentified clients.
      hasConnected: () =>
        this.#channel
          .progress()
          .connectedIds.some(id => id === 0 || this.#instanceIds.includes(id)),
    })
    this.#command.failure.catch(abort)
  }

  async start(): Promise<void> {
    const brokers = await this.#openInstance()
    if (!this.#isClosed) await this.#command.start(brokers)
  }

  untilReady(): Promise<void> {
    return this.#command.untilReady()
  }

  async stop(kind: RestartKind): Promise<void> {
    await (kind === 'crash' ? this.#command.kill() : this.#command.stop())
    await this.#retireInstance()
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.#command.kill()
  }

  listPids(): Promise<number[]> {
    return this.#command.listPids()
  }

  diagnose(): Error | null {
    return this.#command.diagnose()
  }

  describe(): string[] {
    return [this.#command.describeOutput()]
  }

  async #replaceInstance(): Promise<string[]> {
    const { commitCount } = this.#channel.progress()
    if (commitCount > this.#commitCount) this.#command.noteProgress()
    this.#commitCount = commitCount
    await this.#retireInstance()
    return this.#isClosed ? [] : this.#openInstance()
  }

  async #openInstance(): Promise<string[]> {
    const { id, brokers } = await this.#channel.call('openInstance', true)
    this.#instanceIds.push(id)
    return brokers
  }

  async #retireInstance(): Promise<void> {
    const id = this.#instanceIds.at(-1)
    if (id !== undefined && !this.#isClosed) await this.#channel.call('retireInstance', id)
  }
}
