import { join } from 'node:path'
import { CliCluster, type CliClusterOptions } from '../support/cli-cluster.ts'
import type { Address } from './client.ts'
import { untilHealthy, type Cluster } from './cluster.ts'
import { warmUp } from './warm-up.ts'

const main = join(import.meta.dirname, '../../packages/cli/bin/trimaran.mjs')
const portMin = 25_000
const portStep = 10
const portMax = 25_900
/**
 * Each start takes the next ports, since those of the last one may still be in TIME_WAIT. Two benches that run at the
 * same time begin at different ones.
 */
let nextPort = portMin + (process.pid % ((portMax - portMin) / portStep)) * portStep

export interface ClusterContext {
  /** This directory is empty at first, and is removed at the end. */
  readonly directory: string
  /** `clean` runs at the end, whether the measurement is done, has failed or was interrupted with Ctrl-C. */
  onEnd(clean: () => Promise<void>): void
}

/**
 * The files of a deleted topic go after a second, not after a minute. They fill page cache that the next round needs,
 * and a virtual machine is slow to provide memory that was not used for a while.
 */
const deletesSoon = { 'log.segment.delete.delay.ms': '1000' }

/** Our cluster as a user has it: three processes that the command line starts. */
export class OwnCluster extends CliCluster implements Cluster {
  readonly label = ''
  readonly isLasting = false

  constructor(
    context: ClusterContext,
    {
      env = process.env,
      settings,
      nodes = 3,
      port = nextPort,
    }: Pick<CliClusterOptions, 'env' | 'settings' | 'nodes'> & {
      readonly port?: number | undefined
    } = {},
  ) {
    const parent = context.directory
    super({ port, nodes, parent, main, env, settings: { ...deletesSoon, ...settings } })
    nextPort = nextPort + portStep > portMax ? portMin : nextPort + portStep
    context.onEnd(async () => this.destroy())
  }

  address(nodeId: number): Address {
    return { host: '127.0.0.1', port: this.portOf(nodeId) }
  }

  get addresses(): readonly Address[] {
    return this.nodeIds.map(nodeId => this.address(nodeId))
  }

  async processes(): Promise<{ readonly pids: readonly number[] }> {
    return { pids: this.nodeIds.map(nodeId => this.pid(nodeId)) }
  }

  /** Returns null, because the start of the command line counts, too. */
  async ageMs(): Promise<null> {
    return null
  }

  async kill(nodeId: number): Promise<void> {
    process.kill(this.pid(nodeId), 'SIGKILL')
  }

  restart(nodeId: number): Promise<void> {
    return this.one('restart', nodeId)
  }

  async stop(): Promise<void> {
    await this.command('down', '--wipe', '--json')
    this.destroy()
  }
}

/** Starts and stops a cluster, so that no later start compiles sources, which takes time and 30 MB a node. */
export async function fillCompileCache(context: ClusterContext): Promise<void> {
  const cluster = new OwnCluster(context)
  await cluster.launch()
  await cluster.stop()
}

/** Starts and warms up our cluster, like the one beside, on first use, and keeps it for later measurements. */
export class WarmCluster {
  readonly #directory: string
  #cluster: OwnCluster | null = null

  constructor(directory: string) {
    this.#directory = directory
  }

  async ensureWarm(): Promise<readonly Address[]> {
    if (this.#cluster === null) {
      // The cluster outlives the measurement that it was started for.
      this.#cluster = new OwnCluster({ directory: this.#directory, onEnd: () => {} })
      await this.#cluster.launch()
      await untilHealthy(this.#cluster.addresses)
      await warmUp(this.#cluster.addresses, 'ours')
    }
    return this.#cluster.addresses
  }

  async stop(): Promise<void> {
    const cluster = this.#cluster
    this.#cluster = null
    try {
      await cluster?.stop()
    } finally {
      cluster?.destroy()
    }
  }
}
