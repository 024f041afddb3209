/** Starts the servers under test, with all of their threads on one core. */
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '@trimaran/common'
import { clusterId, writeProperties } from '../../../faults/differential/cluster.ts'
import type { Settings } from '../../../support/cli-cluster.ts'
import { findListener } from '../../../support/proc.ts'
import { isolatedEnvironment, Running } from '../../../support/run.ts'
import { loopbackHost } from '../../../support/test-network.ts'
import { type Address, poll } from '../client.ts'
import { sharedSettings } from '../cluster.ts'
import { KafkaCluster, type KafkaInstallation } from '../kafka.ts'

/** A side uses up to three ports each for clients, for its quorum and for HTTP. */
export const portsPerSide = 10
const quorumPortOffset = 3
const httpPortOffset = 6

export interface ServerOptions {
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

export function floorServer(options: ServerOptions): Servers {
  const file = join(mkdtempSync(join(options.parent, 'floor-')), 'log')
  const mode = options.isSynced ? ['sync'] : []
  const program = join(import.meta.dirname, 'floor.ts')
  return new NodeServers(options, [[program, String(options.port), file, ...mode]])
}

/** `built` is the directory of a built package. */
export function trimaranServers(built: string, options: ServerOptions, extra: Settings): Servers {
  const { nodeCount, port, isSynced } = options
  const directory = mkdtempSync(join(options.parent, 'trimaran-'))
  const indexes = Array.from({ length: nodeCount }, (_, index) => index)
  const quorumAddress = (index: number): string => `${host}:${port + quorumPortOffset + index}`
  const httpAddress = (index: number): string => `${host}:${port + httpPortOffset + index}`
  // Nodes that share a machine sync by default, unless this is set.
  const { 'log.flush.interval.messages': _, ...defaults } = sharedSettings
  const commands = indexes.map(index => {
    const file = join(directory, `${index + 1}.properties`)
    writeProperties(file, {
      ...(isSynced ? defaults : sharedSettings),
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

export function kafkaServers(kafka: KafkaInstallation, options: ServerOptions): Servers {
  const { nodeCount: nodes, port, parent, core } = options
  const pinnedHost = { ...loopbackHost, launcher: ['taskset', '-c', String(core)] }
  const settings = syncSettings(options)
  const layout = { nodes, port, quorumPortOffset, parent }
  return new KafkaCluster(kafka, { ...layout, settings, hostOf: () => pinnedHost })
}
