import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readLogTail } from '@trimaran/local-cluster/processes/node-log'
import { ProcessCluster } from '@trimaran/local-cluster/processes/process-cluster'
import { newCluster } from '@trimaran/local-cluster/processes/startup'
import {
  nodeDirectory,
  registryUrlsOf,
  requireNode,
  requireState,
} from '@trimaran/local-cluster/processes/state'
import { until, untilRecovered } from '@trimaran/local-cluster/processes/wait-until'
import type { NodeStatus, PartitionStatus } from '@trimaran/server'
import { readLogs, watchLogs } from '@trimaran/test-support/internal-errors'
import { stopAtEnd } from '@trimaran/test-support/leftovers'
import { cliMain, isolatedEnvironment, runOk } from './run.ts'

/** The slowest command is the one that wipes the logs of a benchmark. */
const commandTimeoutMs = 300_000
/** A node on a busy machine may take this long to respond. */
export const statusTimeoutMs = 2_000
const errorLevel = 50
const healTimeoutMs = 60_000

export type Settings = Readonly<Record<string, string>>

export interface CliClusterOptions {
  /** Node 1 listens for clients on this port, as with `cluster up --port`. */
  readonly port: number
  readonly nodes?: number
  readonly logDirCount?: number
  readonly hasRegistry?: boolean
  readonly settings?: Settings
  /** The cluster's directory is created in this one. */
  readonly parent?: string
  /** Node runs this file as the `trimaran` command. */
  readonly main?: string
  readonly env?: NodeJS.ProcessEnv
}

export interface DescribedQuorum {
  readonly leaderId: number
  readonly replicas: readonly {
    readonly id: number
    readonly role: 'leader' | 'voter' | 'observer'
    readonly directoryId: string
    readonly lag: number | null
  }[]
}

/** Returns the ids of the voters, in order. */
export const votersOf = ({ replicas }: DescribedQuorum): number[] =>
  replicas
    .filter(({ role }) => role !== 'observer')
    .map(({ id }) => id)
    .toSorted((a, b) => a - b)

/** Parses the lines of a node's log that are JSON. */
export const logEntries = (log: string): Record<string, unknown>[] =>
  log
    .split('\n')
    .filter(line => line.startsWith('{'))
    .map(line => JSON.parse(line) as Record<string, unknown>)

const toFlagArguments = (flag: string, settings: Settings = {}): string[] =>
  Object.entries(settings).flatMap(([key, value]) => [flag, `${key}=${value}`])

/** A temporary local cluster that is driven by the bundled commands, as a user drives it. */
export class CliCluster extends ProcessCluster {
  readonly #options: CliClusterOptions
  #isDestroyed = false

  constructor(options: CliClusterOptions) {
    const { nodes = 3, port, parent = tmpdir() } = options
    super(mkdtempSync(join(parent, 'trimaran-cluster-')), newCluster(nodes, port), statusTimeoutMs)
    this.#options = options
    stopAtEnd(() => {
      if (!this.#isDestroyed) this.destroy({ keepsFiles: true })
    })
    watchLogs(this.directory)
  }

  override destroy(options?: { keepsFiles?: boolean }): void {
    this.#isDestroyed = true
    readLogs()
    super.destroy(options)
  }

  static async up(options: CliClusterOptions): Promise<CliCluster> {
    const cluster = new CliCluster(options)
    await cluster.launch().catch((error: unknown) => {
      cluster.destroy()
      throw error
    })
    return cluster
  }

  /** Runs `cluster up`, and resolves when the command has ended. */
  async launch(main = this.#main): Promise<void> {
    const { port, settings, logDirCount, hasRegistry } = this.#options
    const shape = ['--nodes', String(this.nodeIds.length), '--port', String(port)]
    if (logDirCount !== undefined) shape.push('--log-dirs', String(logDirCount))
    if (hasRegistry === true) shape.push('--registry-port', String(port + 3300))
    await this.commandWithVersion(
      main,
      'up',
      '--detach',
      '--json',
      ...shape,
      ...toFlagArguments('--override', settings),
    )
    this.state = requireState(this.directory)
  }

  get brokers(): string[] {
    return this.bootstrapServers.split(',')
  }

  get registryUrls(): string[] {
    return registryUrlsOf(this.state)
  }

  portOf(nodeId: number): number {
    return requireNode(this.state, nodeId).port
  }

  dataDirectory(nodeId: number): string {
    return join(nodeDirectory(this.directory, nodeId), 'data')
  }

  /** Runs any bundled command against this cluster. */
  trimaran(...args: readonly string[]): Promise<string> {
    return this.#run(this.#main, [...args, '--bootstrap-server', this.bootstrapServers])
  }

  /** Runs `trimaran cluster …`. */
  command(...args: readonly string[]): Promise<string> {
    return this.commandWithVersion(this.#main, ...args)
  }

  /** Like `command`, with another `trimaran` version, which the nodes that it starts also use. */
  commandWithVersion(main: string, ...args: readonly string[]): Promise<string> {
    return this.#run(main, ['cluster', ...args, '--dir', this.directory])
  }

  get #main(): string {
    return this.#options.main ?? cliMain
  }

  async #run(main: string, args: readonly string[]): Promise<string> {
    const { env = isolatedEnvironment({ NO_COLOR: '1' }) } = this.#options
    const options = { env, timeoutMs: commandTimeoutMs }
    return (await runOk(process.execPath, [main, ...args], options)).stdout
  }

  async addNode(): Promise<number> {
    const { id } = JSON.parse(await this.command('add', '--json')) as { readonly id: number }
    const added = requireNode(requireState(this.directory), id)
    this.state = { ...this.state, nodes: [...this.state.nodes, added] }
    return id
  }

  /**
   * Kills the node, deletes its data and forgets it, as after the permanent loss of its machine.
   */
  async loseNode(nodeId: number): Promise<void> {
    await this.one('kill', nodeId)
    rmSync(this.dataDirectory(nodeId), { recursive: true, force: true })
    this.state = { ...this.state, nodes: this.state.nodes.filter(({ id }) => id !== nodeId) }
  }

  async quorum(): Promise<DescribedQuorum> {
    return JSON.parse(await this.trimaran('quorum', 'status', '--json')) as DescribedQuorum
  }

  async one(action: 'kill' | 'pause' | 'resume' | 'restart' | 'stop', id: number): Promise<void> {
    await this.command(action, String(id))
  }

  /** Creates a topic and waits until all replicas are in sync. */
  async createTopic(name: string, partitions: number, configs?: Settings): Promise<void> {
    const replicas = Math.min(3, this.nodeIds.length)
    const shape = ['--partitions', String(partitions), '--replication-factor', String(replicas)]
    await this.trimaran('topics', 'create', name, ...shape, ...toFlagArguments('--config', configs))
    await this.whenHealed()
  }

  /** Returns the status of the responsive node with the most recent metadata. */
  async newestStatus(): Promise<NodeStatus> {
    const [newest] = await this.statuses()
    if (newest === undefined) throw new Error('no node responds')
    return newest
  }

  async partitionsOf(topic: string): Promise<readonly PartitionStatus[]> {
    const { partitions } = await this.newestStatus()
    return partitions.filter(partition => partition.topic === topic)
  }

  async leaderOf(topic: string, partition: number): Promise<number> {
    const partitions = await this.partitionsOf(topic)
    return partitions.find(one => one.partition === partition)?.leader ?? -1
  }

  /** Waits until a node other than `old` leads the partition. */
  async untilNewLeader(topic: string, partition: number, old: number): Promise<void> {
    await until(`${topic}-${partition} has another leader than ${old}`, async () => {
      const leader = await this.leaderOf(topic, partition)
      return leader > 0 && leader !== old
    })
  }

  /** Waits until there is an active controller. */
  controllerId({ otherThan = -1 } = {}): Promise<number> {
    return until('a controller is elected', async () => {
      const { controllerId } = await this.newestStatus()
      return controllerId > 0 && controllerId !== otherThan ? controllerId : null
    })
  }

  whenHealed(): Promise<void> {
    return untilRecovered(() => this.problem(), healTimeoutMs)
  }

  /** Returns the errors that the nodes have logged. A healthy run has none. */
  complaints(levelMin = errorLevel): string[] {
    return this.nodeIds
      .flatMap(nodeId => logEntries(readLogTail(this.directory, nodeId, Infinity)))
      .filter(entry => Number(entry['level']) >= levelMin)
      .map(entry => JSON.stringify(entry))
  }

  /**
   * Stops the nodes, checks that they stop cleanly and have logged no unexpected errors, and
   * removes their data.
   */
  async down({ expectedErrors }: { expectedErrors?: RegExp } = {}): Promise<void> {
    try {
      const { killed } = JSON.parse(await this.command('down', '--json')) as { killed: number[] }
      if (killed.length > 0) throw new Error(`nodes ${killed.join()} did not stop on SIGTERM`)
      const complaints = this.complaints()
        .filter(each => !expectedErrors?.test(each))
        .slice(0, 5)
      if (complaints.length > 0) throw new Error(`nodes logged errors:\n${complaints.join('\n')}`)
    } finally {
      this.destroy()
    }
  }
}
