import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ProcessCluster } from '@trimaran/local-cluster/processes/process-cluster'
import { stopNodes } from '@trimaran/local-cluster/processes/processes'
import { newCluster, startNodes } from '@trimaran/local-cluster/processes/startup'
import { formatBootstrapServers, requireNode } from '@trimaran/local-cluster/processes/state'
import { LinkNetwork } from '../network/link-network.ts'

export interface TemporaryOptions {
  /** Used in the directory name, which starts with `trimaran-<purpose>-`. */
  readonly purpose: string
  readonly nodes: number
  readonly port: number
  readonly logDirs?: number
  /** Network faults require proxies. */
  readonly hasProxies: boolean
}

/**
 * A cluster of local processes in a temporary directory. The nodes are killed when this process
 * exits.
 */
export class TemporaryCluster {
  readonly processes: ProcessCluster
  readonly network: LinkNetwork | null

  private constructor(processes: ProcessCluster, network: LinkNetwork | null) {
    this.processes = processes
    this.network = network
    processes.killOnExit()
  }

  static async prepare({
    purpose,
    nodes,
    port,
    logDirs,
    hasProxies,
  }: TemporaryOptions): Promise<TemporaryCluster> {
    const state = newCluster(nodes, port, logDirs)
    const network = hasProxies ? await LinkNetwork.open(state) : null
    const directory = mkdtempSync(join(tmpdir(), `trimaran-${purpose}-`))
    return new TemporaryCluster(new ProcessCluster(directory, state), network)
  }

  get bootstrapServers(): string {
    return this.processes.nodeIds.map(id => this.clientAddress(id)).join(',')
  }

  /** Clients go through the proxies, if there are any. */
  clientAddress(node: number): string {
    return (
      this.network?.clientAddress(node) ??
      formatBootstrapServers([requireNode(this.processes.state, node)])
    )
  }

  start(settings: Iterable<readonly [string, string]>): Promise<void> {
    const { directory, state } = this.processes
    return startNodes(
      directory,
      state,
      state.nodes,
      node => new Map([...(this.network?.proxySettings(node) ?? []), ...settings]),
    )
  }

  async close({ keepsFiles }: { readonly keepsFiles: boolean }): Promise<void> {
    await stopNodes(this.processes.directory, this.processes.nodeIds)
    this.network?.close()
    this.processes.destroy({ keepsFiles })
  }
}
