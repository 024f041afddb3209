/** Starts the servers under test, with all of their threads on one core. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '@trimaran/common'
import { clusterId, writeProperties } from '../../../faults/differential/cluster.ts'
import type { Settings } from '../../../support/cli-cluster.ts'
import { findListener } from '../../../support/proc.ts'
import { isolatedEnvironment, Running } from '../../../support/run.ts'
import { loopbackHost } from '../../../support/test-network.ts'
import { type Address, deleteTopic, poll } from '../client.ts'
import { harnessSettings, sharedSettings } from '../cluster.ts'
import { KafkaCluster, type KafkaInstallation } from '../kafka.ts'
import type { Side, SideOrFloor } from '../results.ts'
import type { Load } from './loads.ts'

export const allSides: readonly SideOrFloor[] = ['current', 'release', 'kafka', 'floor']

/** A side uses up to three ports each for clients, for its quorum and for HTTP. */
export const portsPerSide = 10
const quorumPortOffset = 3
const httpPortOffset = 6

interface ServerOptions {
  readonly nodeCount: number
  readonly port: number
  readonly core: number
  readonly parent: string
  readonly isSynced: boolean
}

export interface Servers {
  readonly addresses: readonly Address[]
  readonly pids: readonly number[]
  /** Only Trimaran has them. */
  readonly httpUrls?: readonly string[]
  launch(): Promise<void>
  stop(): Promise<void>
}

const host = '127.0.0.1'
const syncSettings = ({ isSynced }: ServerOptions): Settings =>
  isSynced ? { 'log.flush.interval.messages': '1' } : {}

/** Node.js processes, each of which listens on the next port. */
class NodeServers implements Servers {
  readonly addresses: readonly Address[]
  readonly #commands: readonly (readonly string[])[]
  readonly #core: number
  #processes: Running[] = []

  constructor({ port, core }: ServerOptions, commands: readonly (readonly string[])[]) {
    this.addresses = commands.map((_, index) => ({ host, port: port + index }))
    this.#commands = commands
    this.#core = core
  }

  get pids(): readonly number[] {
    for (const running of this.#processes) running.assertAlive()
    return this.#processes.map(({ child }) => must(child.pid, 'the process ID of a server'))
  }

  async launch(): Promise<void> {
    const env = isolatedEnvironment({ CLUSTER_ID: clusterId })
    const launcher = ['-c', String(this.#core), process.execPath]
    this.#processes = this.#commands.map(
      args => new Running('taskset', [...launcher, ...args], { env }),
    )
    const areListening = async (): Promise<true | null> =>
      (this.pids.length > 0 && this.addresses.every(({ port }) => findListener(port) !== null)) ||
      null
    await poll('the servers listen', areListening, 100)
  }

  async stop(): Promise<void> {
    await Promise.all(this.#processes.map(running => running.kill()))
  }
}

function floorServer(options: ServerOptions): Servers {
  const file = join(mkdtempSync(join(options.parent, 'floor-')), 'log')
  const mode = options.isSynced ? ['sync'] : []
  const program = join(import.meta.dirname, 'floor.ts')
  return new NodeServers(options, [[program, String(options.port), file, ...mode]])
}

/** `built` is the directory of a built package. */
function trimaranServers(built: string, options: ServerOptions, extra: Settings): Servers {
  const { nodeCount, port, isSynced } = options
  const directory = mkdtempSync(join(options.parent, 'trimaran-'))
  const indexes = Array.from({ length: nodeCount }, (_, index) => index)
  const quorumAddress = (index: number): string => `${host}:${port + quorumPortOffset + index}`
  const httpAddress = (index: number): string => `${host}:${port + httpPortOffset + index}`
  const commands = indexes.map(index => {
    const file = join(directory, `${index + 1}.properties`)
    writeProperties(file, {
      ...(isSynced ? harnessSettings : sharedSettings),
      'node.id': index + 1,
      'process.roles': 'broker,controller',
      'controller.quorum.voters': indexes.map(at => `${at + 1}@${quorumAddress(at)}`).join(),
      'controller.listener.names': 'CONTROLLER',
      listeners: `PLAINTEXT://${host}:${port + index},CONTROLLER://${quorumAddress(index)}`,
      'http.listener': httpAddress(index),
      'log.dirs': join(directory, `data-${index + 1}`),
      'offsets.topic.replication.factor': nodeCount,
      ...extra,
    })
    return [join(built, 'bin/trimaran'), 'start', '--config', file]
  })
  const httpUrls = indexes.map(index => `http://${httpAddress(index)}`)
  return Object.assign(new NodeServers(options, commands), { httpUrls })
}

function kafkaServers(kafka: KafkaInstallation, options: ServerOptions): Servers {
  const { nodeCount: nodes, port, parent, core } = options
  const pinnedHost = { ...loopbackHost, launcher: ['taskset', '-c', String(core)] }
  const settings = syncSettings(options)
  const layout = { nodes, port, quorumPortOffset, parent }
  return new KafkaCluster(kafka, { ...layout, settings, hostOf: () => pinnedHost })
}

/** Returns the cores that this process may use: all of them, the first and the last. */
function chooseCores() {
  const status = readFileSync('/proc/self/status', 'utf8')
  const all = /^Cpus_allowed_list:\s*(.+)$/m.exec(status)?.[1] ?? ''
  const bounds = all.split(/[,-]/)
  if (bounds.length < 2) throw new Error('the per-core benchmark needs two cores')
  return { all, load: Number(bounds[0]), broker: Number(bounds.at(-1)) }
}

interface Setup {
  readonly directory: string
  readonly port: number
  /** The directory of each Trimaran side's built package. */
  readonly packages: ReadonlyMap<Side, string>
  readonly kafka: KafkaInstallation | null
  readonly isSynced: boolean
  /** For Trimaran only. */
  readonly overrides: Settings
}

interface Launched {
  readonly servers: Servers
  readonly parent: string
  /** The servers can serve every load with the same key. */
  readonly key: string
  topic: string
}

/** Keeps each side's servers from one load to the next, so that they warm up only once. */
export class PinnedServers {
  readonly cores = chooseCores()
  readonly directory: string
  readonly #setup: Setup
  readonly #launched = new Map<SideOrFloor, Launched>()
  #topicCount = 0

  constructor(setup: Setup) {
    this.directory = setup.directory
    this.#setup = setup
  }

  get pids(): readonly number[] {
    return [...this.#launched.values()].flatMap(({ servers }) => servers.pids)
  }

  /** Removes the data of earlier loads, and the servers that this load cannot use. */
  async clearFor(load: Load): Promise<void> {
    for (const [side, launched] of this.#launched) {
      if (launched.key !== keyOf(side, load)) await this.#stop(side)
      else if (launched.topic !== '') await deleteTopic(launched.servers.addresses, launched.topic)
      launched.topic = ''
    }
  }

  /** Returns the side's running servers, and the name for the load's topic. */
  async use(side: SideOrFloor, load: Load) {
    const topic = `load${++this.#topicCount}`
    const launched = this.#launched.get(side)
    if (launched !== undefined) {
      launched.topic = topic
      return { servers: launched.servers, topic, isNew: false }
    }
    const parent = mkdtempSync(join(this.directory, 'pinned-'))
    const servers = this.#create(side, load, parent)
    this.#launched.set(side, { servers, parent, key: keyOf(side, load), topic })
    await servers.launch()
    return { servers, topic, isNew: true }
  }

  async stop(): Promise<void> {
    await Promise.all(allSides.map(side => this.#stop(side)))
  }

  #create(side: SideOrFloor, { nodeCount, settings }: Load, parent: string): Servers {
    const { packages, kafka, isSynced, overrides } = this.#setup
    const port = this.#setup.port + allSides.indexOf(side) * portsPerSide
    const options = { nodeCount, port, core: this.cores.broker, parent, isSynced }
    if (side === 'floor') return floorServer(options)
    if (side === 'kafka') return kafkaServers(must(kafka, 'Kafka'), options)
    const built = must(packages.get(side), `the package of ${side}`)
    return trimaranServers(built, options, { ...settings, ...overrides })
  }

  async #stop(side: SideOrFloor): Promise<void> {
    const launched = this.#launched.get(side)
    if (launched === undefined) return
    this.#launched.delete(side)
    await launched.servers.stop()
    rmSync(launched.parent, { recursive: true, force: true })
  }
}

/** The floor cannot delete its data, so each load has a new one. */
function keyOf(side: SideOrFloor, { name, nodeCount, settings }: Load): string {
  if (side === 'floor') return name
  return JSON.stringify([nodeCount, side === 'kafka' ? null : settings])
}
