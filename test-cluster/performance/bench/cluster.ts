import { readdirSync } from 'node:fs'
import type { ClientSecurity } from '@trimaran/client'
import { lastLogLines } from '@trimaran/local-cluster/processes/node-log'
import { fetchText } from '@trimaran/local-cluster/processes/node-status'
import { inspectProcessSync } from '@trimaran/runtime/platform/process-info'
import { CliCluster, type CliClusterOptions, type Settings } from '../../support/cli-cluster.ts'
import { findListener } from '../../support/proc.ts'
import {
  type Address,
  createTopic,
  deleteTopic,
  describeTopic,
  poll,
  withConnection,
} from './client.ts'

/** A local Trimaran or Kafka cluster. Node N is at index N - 1 of the arrays. */
export interface Cluster {
  readonly addresses: readonly Address[]
  readonly pids: readonly number[]
  dataDirectory(nodeId: number): string
  launch(): Promise<void>
  restart(nodeId: number): Promise<void>
  /** Kills the nodes and deletes their data. */
  stop(): Promise<void>
}

/** The only settings of a node that otherwise has its defaults. */
export const harnessSettings: Settings = {
  'group.initial.rebalance.delay.ms': '0',
  // Free the disk space and page cache of a round's topic before the next round.
  'log.segment.delete.delay.ms': '100',
}

export const sharedSettings: Settings = {
  ...harnessSettings,
  // Kafka's default. Without it, only Trimaran would sync, because the nodes share a machine.
  'log.flush.interval.messages': '9223372036854775807',
}

export class TrimaranCluster extends CliCluster implements Cluster {
  readonly #security: ClientSecurity | undefined

  constructor(options: CliClusterOptions & { isSynced?: boolean }, security?: ClientSecurity) {
    const settings = options.isSynced === true ? harnessSettings : sharedSettings
    super({ ...options, settings: { ...settings, ...options.settings } })
    this.#security = security
  }

  address(nodeId: number): Address {
    return { host: '127.0.0.1', port: this.portOf(nodeId), security: this.#security }
  }

  get addresses(): readonly Address[] {
    return this.nodeIds.map(nodeId => this.address(nodeId))
  }

  get pids(): readonly number[] {
    return this.nodeIds.map(nodeId => this.pid(nodeId))
  }

  async zeroCopyBytes(): Promise<number> {
    let total = 0
    for (const node of this.state.nodes) {
      const metrics = await fetchText(node, '/metrics', 10_000)
      const [, value] = /^trimaran_log_zerocopy_bytesout_total\S* (\S+)$/m.exec(metrics ?? '') ?? []
      if (value === undefined) throw new Error(`port ${node.httpPort} reports no zero-copy metric`)
      total += Number(value)
    }
    return total
  }

  /** `stop` deletes the logs, which are the only evidence of a crash. */
  logsOfExitedNodes(): string[] {
    return this.nodeIds
      .filter(nodeId => inspectProcessSync(this.pid(nodeId)) === null)
      .map(nodeId => `node ${nodeId} has exited:\n${lastLogLines(this.directory, nodeId, 60)}`)
  }

  restart(nodeId: number): Promise<void> {
    return this.one('restart', nodeId)
  }

  async stop(): Promise<void> {
    this.signalAll('SIGKILL')
    // Wait for the processes to exit, because the next cluster reuses their ports.
    const ports = this.addresses.map(({ port }) => port)
    await poll(
      'the nodes have exited',
      async () => ports.every(port => findListener(port) === null) || null,
    )
    this.destroy()
  }
}

let topicCount = 0

/** Creates a topic, by default with a replica on every node, and returns its name. */
export async function createLoadTopic(
  { addresses }: Pick<Cluster, 'addresses'>,
  configs: Settings = {},
  partitions = 6,
  replicationFactor = addresses.length,
): Promise<string> {
  const name = `load${++topicCount}`
  const topic = { name, partitions, replicationFactor, configs }
  await withConnection(addresses, admin => createTopic(admin, topic))
  for (const address of addresses) {
    await withConnection([address], admin =>
      poll(`topic ${name} is in sync`, () => describeTopic(admin, name, { inSync: true })),
    )
  }
  return name
}

/** Waits until the files are deleted, which bounds disk use and keeps that work out of a round. */
export async function deleteLoadTopic(cluster: Cluster, name: string): Promise<void> {
  await deleteTopic(cluster.addresses, name)
  const hasFiles = (): boolean =>
    cluster.addresses
      .flatMap((_, index) => readdirSync(cluster.dataDirectory(index + 1)))
      .some(entry => entry.startsWith(`${name}-`))
  await poll(`the files of ${name} are deleted`, async () => (hasFiles() ? null : true), 20)
}
