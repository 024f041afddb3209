/** A cluster of real processes. Only `Product` differs between Trimaran and Kafka. */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, existsSync, mkdirSync, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '@trimaran/common'
import { isolatedEnvironment, until } from '../../support/run.ts'
import { buildDiskFaults } from './disk-faults.ts'
import { brokerPort, controllerPort, Host } from './network.ts'

export const clusterId = 'ZGlmZmVyZW50aWFsLXJ1bg'
export const voterIds = [1, 2, 3]
/** Limits every wait that is not a measurement. JVMs start slowly on a busy machine. */
export const stepTimeoutMs = 120_000

export type Settings = Readonly<Record<string, string | number>>

export interface Product {
  readonly version: string
  /** Prepares the empty data directory of a node in a static quorum. */
  format(node: Node): Promise<void>
  serverCommand(configFile: string): readonly string[]
  /** Runs the product's version of a Kafka command-line tool, and returns its output. */
  tool(name: string, args: readonly string[]): Promise<string>
  /** Returns the log settings of a default deployment on a small volume. */
  deploymentSettings(): Promise<Settings>
}

export interface ClusterOptions {
  readonly settings?: Settings
  /** One rack per node. Nodes after the third are brokers only. */
  readonly racks?: readonly string[]
  readonly hasDynamicQuorum?: boolean
  readonly hasDiskFaults?: boolean
  readonly hasTwoLogDirs?: boolean
  readonly usesDeploymentSettings?: boolean
}

export function writeProperties(file: string, settings: Settings): void {
  const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}\n`)
  writeFileSync(file, lines.join(''))
}

export class Node {
  readonly id: number
  readonly host: Host
  readonly dataDirectory: string
  /** Starts with `dataDirectory`. */
  readonly logDirs: readonly string[]
  readonly configFile: string
  /** The control files of disk-faults.c. */
  readonly faultFiles
  readonly #logFile: string
  #process: ChildProcess | null = null

  constructor(id: number, directory: string, hasTwoLogDirs = false) {
    mkdirSync(directory, { recursive: true })
    this.id = id
    this.host = new Host(join(directory, 'boot-id'))
    this.dataDirectory = join(directory, 'data')
    this.logDirs = [this.dataDirectory, ...(hasTwoLogDirs ? [join(directory, 'data-2')] : [])]
    this.configFile = join(directory, 'server.properties')
    this.#logFile = join(directory, 'server.log')
    this.faultFiles = {
      FAULT_UNREADABLE: join(directory, 'unreadable'),
      FAULT_HUNG: join(directory, 'hung'),
      FAULT_UNWRITABLE: join(directory, 'unwritable'),
      FAULT_SLOW: join(directory, 'slow'),
      FAULT_TRIGGERED: join(directory, 'triggered'),
    }
  }

  get pid(): number {
    return must(this.#process?.pid, `the process of node ${this.id}`)
  }

  get isRunning(): boolean {
    return this.#process?.exitCode === null && this.#process.signalCode === null
  }

  get hasExitedByItself(): boolean {
    return this.#process !== null && !this.isRunning
  }

  spawn(command: readonly string[], environment: Readonly<Record<string, string>>): void {
    assert(!this.isRunning, `node ${this.id} is already running`)
    const log = openSync(this.#logFile, 'a')
    this.#process = spawn('nsenter', [...this.host.namespaces, ...command], {
      env: isolatedEnvironment({ ...this.faultFiles, ...environment }),
      stdio: ['ignore', log, log],
    })
    closeSync(log)
  }

  async stop(signal: 'SIGTERM' | 'SIGKILL', timeoutMs = stepTimeoutMs): Promise<void> {
    assert(this.isRunning, `node ${this.id} is not running`)
    process.kill(this.pid, signal)
    await until(`node ${this.id} has exited`, () => !this.isRunning, timeoutMs)
    this.#process = null
  }
}

export class Cluster {
  readonly product: Product
  readonly directory: string
  readonly options: ClusterOptions
  readonly nodes: readonly Node[]
  readonly #environment: Record<string, string> = {}

  private constructor(product: Product, directory: string, options: ClusterOptions) {
    this.product = product
    this.directory = directory
    this.options = options
    this.nodes = (options.racks ?? voterIds).map(
      (_, index) =>
        new Node(index + 1, join(directory, `node-${index + 1}`), options.hasTwoLogDirs),
    )
  }

  /** Creates the hosts and configuration files, but starts no node. */
  static async create(product: Product, directory: string, options: ClusterOptions) {
    const cluster = new Cluster(product, directory, options)
    const deployed = options.usesDeploymentSettings ? await product.deploymentSettings() : {}
    for (const node of cluster.nodes)
      writeProperties(node.configFile, { ...deployed, ...cluster.#buildNodeSettings(node) })
    await Promise.all(cluster.nodes.map(node => node.host.connect()))
    if (options.hasDiskFaults) cluster.#environment['LD_PRELOAD'] = await buildDiskFaults(directory)
    return cluster
  }

  get running(): Node[] {
    return this.nodes.filter(node => node.isRunning)
  }

  get bootstrapServers(): string {
    return this.nodes.map(({ host }) => `${host.address}:${brokerPort}`).join()
  }

  node(id: number): Node {
    return must(this.nodes[id - 1], `node ${id}`)
  }

  async start(node: Node): Promise<void> {
    if (!existsSync(node.dataDirectory)) await this.#format(node)
    node.spawn(this.product.serverCommand(node.configFile), this.#environment)
  }

  async #format(node: Node): Promise<void> {
    if (!this.options.hasDynamicQuorum) return this.product.format(node)
    const voters = voterIds.map(id => {
      const directoryId = Buffer.alloc(16, id).toString('base64url')
      return `${id}@${this.#controllerAddress(id)}:${directoryId}`
    })
    const args = ['-t', clusterId, '-c', node.configFile, '--initial-controllers', voters.join()]
    await this.product.tool('kafka-storage', ['format', ...args])
  }

  #controllerAddress(id: number): string {
    return `${this.node(id).host.address}:${controllerPort}`
  }

  #buildNodeSettings({ id, host, logDirs }: Node): Settings {
    const isVoter = voterIds.includes(id)
    const listener = `PLAINTEXT://${host.address}:${brokerPort}`
    const rack = this.options.racks?.[id - 1]
    const addresses = voterIds.map(voter => this.#controllerAddress(voter))
    const voters = voterIds.map(voter => `${voter}@${this.#controllerAddress(voter)}`)
    return {
      'node.id': id,
      'cluster.id': clusterId,
      'process.roles': isVoter ? 'broker,controller' : 'broker',
      listeners: isVoter ? `${listener},CONTROLLER://${this.#controllerAddress(id)}` : listener,
      'controller.listener.names': 'CONTROLLER',
      ...(this.options.hasDynamicQuorum
        ? { 'controller.quorum.bootstrap.servers': addresses.join() }
        : { 'controller.quorum.voters': voters.join() }),
      ...(rack === undefined ? {} : { 'broker.rack': rack }),
      'log.dirs': logDirs.join(),
      'min.insync.replicas': 2,
      'offsets.topic.replication.factor': 3,
      // These only make the scenarios shorter and the processes smaller.
      'offsets.topic.num.partitions': 5,
      // Neither system syncs, as on separate machines. A torn tail then stands for unsynced bytes.
      'log.flush.interval.messages': '9223372036854775807',
      'replica.lag.time.max.ms': 10_000,
      'log.cleaner.dedupe.buffer.size': 4 * 1024 * 1024,
      ...this.options.settings,
    }
  }
}
