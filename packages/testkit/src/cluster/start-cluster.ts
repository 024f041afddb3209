import { Cluster } from './cluster.ts'
import type { StartClusterOptions } from './options.ts'

/**
 * Starts a real cluster in this process. Each node has its own sockets, quorum state and logs.
 * Resolves when the cluster accepts writes.
 */
export async function startCluster(options: StartClusterOptions = {}): Promise<Cluster> {
  const cluster = new Cluster(options)
  try {
    await cluster.start()
    return cluster
  } catch (error) {
    await cluster.stop()
    throw error
  }
}
