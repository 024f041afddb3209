import { join } from 'node:path'
import { CliCluster, type CliClusterOptions } from '../support/cli-cluster.ts'
import type { Address } from './client.ts'
import { untilHealthy, type Cluster } from './cluster.ts'
import { mainPath } from './release.ts'
import { labelOfSide } from './sides.ts'
import { warmUp } from './warm-up.ts'

const ownMain = join(import.meta.dirname, '../..', mainPath)
const portMin = 25_000
const portStep = 10
const portMax = 25_900
/**
 * Each start takes the next ports, since those of the last one may still be in TIME_WAIT. Two
 * benches that run at the same time begin at different ones.
 */
let nextPort = portMin + (process.pid % ((portMax - portMin) / portStep)) * portStep

export interface ClusterContext {
  /** This directory is empty at first, and is removed at the end. */
  readonly directory: string
  /** The earlier release's CLI entry point, if one is measured. */
  readonly releaseMain?: string | undefined
  /**
   * `clean` runs at the end, whether the measurement is done, has failed or was interrupted with
   * Ctrl-C.
   */
  onEnd(clean: () => Promise<void>): void
}

/**
 * Delete a topic's files after a second instead of a minute. They occupy page cache that the next
 * round needs, and a virtual machine is slow to provide memory that has been unused.
 */
const deletesSoon = { 'log.segment.delete.delay.ms': '1000' }

interface OwnOptions extends Pick<CliClusterOptions, 'env' | 'settings' | 'nodes'> {
  readonly port?: number | undefined
  /** The earlier release's CLI entry point, to run that release instead. */
  readonly releaseMain?: string | undefined
}

/** A Trimaran cluster of three processes, started by the CLI as a user would. */
export class OwnCluster extends CliCluster implements Cluster {
  readonly side: 'ours' | 'release'
  readonly label: string
  readonly isLasting = false

  constructor(
    context: ClusterContext,
    { env = process.env, settings, nodes = 3, port = nextPort, releaseMain }: OwnOptions = {},
  ) {
    const parent = context.directory
    const main = releaseMain ?? ownMain
    super({ port, nodes, parent, main, env, settings: { ...deletesSoon, ...settings } })
    this.side = releaseMain === undefined ? 'ours' : 'release'
    this.label = labelOfSide(this.side)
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

  /** Returns null, so that the CLI's startup time is included. */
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

/**
 * Returns a cluster of these sources and, if one is measured, one of the earlier release. Neither
 * runs yet.
 */
export function ownClusters(context: ClusterContext, options: OwnOptions = {}): OwnCluster[] {
  const { releaseMain } = context
  const ours = new OwnCluster(context, options)
  if (releaseMain === undefined) return [ours]
  return [ours, new OwnCluster(context, { ...options, releaseMain })]
}

/**
 * Starts and stops the clusters, so that no later start compiles sources, which takes time and 30
 * MB a node.
 */
export async function fillCompileCache(
  context: ClusterContext,
  clusters: readonly OwnCluster[] = [new OwnCluster(context)],
): Promise<void> {
  for (const cluster of clusters) {
    await cluster.launch()
    await cluster.stop()
  }
}

/**
 * A Trimaran cluster that is started and warmed up on first use, and reused by later measurements.
 */
export class WarmCluster {
  readonly #directory: string
  readonly #releaseMain: string | undefined
  #cluster: OwnCluster | null = null

  constructor(directory: string, releaseMain?: string) {
    this.#directory = directory
    this.#releaseMain = releaseMain
  }

  async ensureWarm(): Promise<readonly Address[]> {
    if (this.#cluster === null) {
      // The cluster outlives the measurement that it was started for.
      const context = { directory: this.#directory, onEnd: () => {} }
      this.#cluster = new OwnCluster(context, { releaseMain: this.#releaseMain })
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
