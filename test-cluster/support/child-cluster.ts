import { spawn, type ChildProcess } from 'node:child_process'
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { nodeSettings, propertiesText } from '@trimaran/local-cluster/processes/node-config'
import { fetchStatus } from '@trimaran/local-cluster/processes/node-status'
import { nodeDirectory } from '@trimaran/local-cluster/processes/state'
import { until, untilRecovered } from '@trimaran/local-cluster/processes/wait-until'
import { must } from '@trimaran/common'
import type { NodeStatus } from '@trimaran/server'
import { CliCluster, logEntries, statusTimeoutMs, type Settings } from './cli-cluster.ts'
import {
  acceptedSockets,
  memoryBytes,
  residentBytes,
  socketInodes,
  type TcpSocket,
} from './proc.ts'
import { children, cliMain, isolatedEnvironment, within } from './run.ts'
import { type Host, loopbackHost } from './test-network.ts'

const readyTimeoutMs = 30_000
const stopTimeoutMs = 15_000
/** A node has three ports: clients, nodes, HTTP. */
const portsPerKind = 10

export type PortKind = 'client' | 'node' | 'http'

export interface ExitOutcome {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
}

/** One `trimaran start --config …`: its files, its process if it runs, and its log. */
export class NodeProcess {
  readonly nodeId: number
  readonly directory: string
  readonly host: Host
  readonly ports: Readonly<Record<PortKind, number>>
  readonly #settings: Settings
  readonly #main: string
  readonly #variables: Settings | undefined
  #child: ChildProcess | null = null
  #exited: Promise<ExitOutcome> = Promise.resolve({ code: 0, signal: null })

  constructor(options: {
    readonly nodeId: number
    readonly directory: string
    readonly ports: NodeProcess['ports']
    readonly settings: Settings
    readonly main?: string | undefined
    readonly variables?: Settings | undefined
    readonly host?: Host | undefined
  }) {
    this.host = options.host ?? loopbackHost
    this.#variables = options.variables
    this.#main = options.main ?? cliMain
    this.nodeId = options.nodeId
    this.directory = options.directory
    this.ports = options.ports
    this.#settings = options.settings
    mkdirSync(this.directory, { recursive: true })
  }

  get dataDirectory(): string {
    return this.#settings['log.dirs'] ?? join(this.directory, 'data')
  }

  get isAlive(): boolean {
    return this.#child !== null
  }

  get pid(): number {
    return must(this.#child?.pid, `the process of node ${this.nodeId}`)
  }

  /** The outcome of the last process. */
  get exited(): Promise<ExitOutcome> {
    return this.#exited
  }

  /** Returns the path of the file. */
  writeConfig(overrides: Settings = {}): string {
    const config = join(this.directory, 'server.properties')
    const settings = { 'log.dirs': this.dataDirectory, ...this.#settings, ...overrides }
    writeFileSync(config, propertiesText(Object.entries(settings)))
    return config
  }

  start(overrides: Settings = {}): void {
    const config = this.writeConfig(overrides)
    const log = openSync(this.#logPath, 'a')
    const [command, ...args] = [...this.host.launcher, process.execPath, this.#main]
    const child = spawn(command, [...args, 'start', '--config', config], {
      stdio: ['ignore', log, log],
      env: isolatedEnvironment(this.#variables),
    })
    closeSync(log)
    children.add(child)
    this.#child = child
    this.#exited = new Promise(resolve => {
      child.once('exit', (code, signal) => {
        children.delete(child)
        if (this.#child === child) this.#child = null
        resolve({ code, signal })
      })
    })
  }

  signal(name: NodeJS.Signals): void {
    this.#child?.kill(name)
  }

  async kill(): Promise<void> {
    this.signal('SIGKILL')
    await this.#exited
  }

  async stop(): Promise<ExitOutcome> {
    this.signal('SIGTERM')
    return within(this.#exited, stopTimeoutMs, `node ${this.nodeId} does not stop`)
  }

  /** Resolves with null if the node does not respond. */
  status(): Promise<NodeStatus | null> {
    return fetchStatus({ httpPort: this.ports.http }, statusTimeoutMs)
  }

  /** Returns the value of a Prometheus metric that has one series. */
  async metric(name: string): Promise<number> {
    const text = await (await fetch(`http://127.0.0.1:${this.ports.http}/metrics`)).text()
    const match = new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, 'm').exec(text)
    return Number(must(match, `node ${this.nodeId} has no metric ${name}`)[1])
  }

  rssBytes(): number {
    return residentBytes(this.#child?.pid ?? 0)
  }

  /** Returns the process's peak RSS. */
  peakBytes(): number {
    return memoryBytes(this.#child?.pid ?? 0, 'VmHWM')
  }

  /**
   * Returns the number of sockets that the node has accepted at these ports, the listening ones
   * included.
   */
  socketCount(kinds: readonly PortKind[]): number {
    return this.#sockets(kinds).length
  }

  /** Unlike `socketCount`, this includes sockets that the peer has reset. */
  socketDescriptorCount(): number {
    return socketInodes(this.#child?.pid ?? 0).length
  }

  /** Waits until at most `most` sockets are open. The error lists the open ones. */
  async untilSocketsAreClosed(kinds: readonly PortKind[], most: number): Promise<void> {
    try {
      await until(`${most} sockets or fewer are open`, () => this.socketCount(kinds) <= most)
    } catch (cause) {
      const open = this.#sockets(kinds).map(socket => JSON.stringify(socket))
      throw new Error(`node ${this.nodeId} has open:\n${open.join('\n')}`, { cause })
    }
  }

  #sockets(kinds: readonly PortKind[]): TcpSocket[] {
    return acceptedSockets(
      this.#child?.pid ?? 0,
      kinds.map(kind => this.ports[kind]),
    )
  }

  log(): string {
    return readFileSync(this.#logPath, 'utf8')
  }

  logged(phrase: string): Record<string, unknown>[] {
    return logEntries(this.log()).filter(line => line['msg'] === phrase)
  }

  get #logPath(): string {
    return join(this.directory, 'node.log')
  }
}

export interface ChildClusterOptions {
  /** The cluster uses the thirty ports after this one. */
  readonly port: number
  readonly nodes?: number
  readonly settings?: Settings
  /** Node runs this file as the `trimaran` command. */
  readonly main?: string
  readonly settingsOf?: (nodeId: number) => Settings
  /** The nodes get only the given settings, and none of those of `cluster up`. */
  readonly omitsUsualSettings?: boolean
  /** Additional environment variables of the nodes. */
  readonly variables?: Settings
  /** Where the processes run. The settings must have matching addresses. */
  readonly hostOf?: (nodeId: number) => Host
}

/**
 * A cluster whose nodes are children of the test, not of `cluster up`, so that the test sees their
 * exit codes.
 */
export class ChildCluster extends CliCluster {
  readonly nodes: readonly NodeProcess[]

  constructor(options: ChildClusterOptions) {
    super(options)
    const nodes = this.nodeIds.map(id => {
      const port = options.port + id
      return { id, port, nodePort: port + portsPerKind, httpPort: port + 2 * portsPerKind }
    })
    this.state = { ...this.state, nodes }
    this.nodes = nodes.map(node => {
      const usual = nodeSettings(this.state, node)
      // A node then advertises its listeners, also where a test replaces them.
      usual.delete('advertised.listeners')
      if (options.omitsUsualSettings === true) usual.clear()
      // The tests read /status and /metrics of secured nodes without a token.
      usual.set('http.trust.loopback', 'true')
      return new NodeProcess({
        nodeId: node.id,
        host: options.hostOf?.(node.id),
        main: options.main,
        variables: options.variables,
        directory: nodeDirectory(this.directory, node.id),
        ports: { client: node.port, node: node.nodePort, http: node.httpPort },
        settings: {
          ...Object.fromEntries(usual),
          ...options.settings,
          ...options.settingsOf?.(node.id),
        },
      })
    })
  }

  override async launch(): Promise<void> {
    for (const node of this.nodes) node.start()
    await this.whenHealed()
  }

  node(nodeId: number): NodeProcess {
    return must(this.nodes[nodeId - 1], `node ${nodeId}`)
  }

  /** Waits for these nodes only, and fails immediately if one has exited. */
  override whenHealed(nodes = this.nodes): Promise<void> {
    const except = this.nodeIds.filter(id => !nodes.includes(this.node(id)))
    return untilRecovered(() => {
      const dead = nodes.find(node => !node.isAlive)
      if (dead === undefined) return this.problem({ except })
      throw new Error(`node ${dead.nodeId} died:\n${dead.log().slice(-2000)}`)
    }, readyTimeoutMs)
  }

  /** Kills the nodes. These tests provoke logged errors, so only an internal one fails them. */
  override async down(): Promise<void> {
    await Promise.all(this.nodes.map(node => node.kill()))
    this.destroy({ keepsFiles: process.env['TRIMARAN_KEEP'] !== undefined })
  }
}
