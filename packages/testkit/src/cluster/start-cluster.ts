import { Cluster } from './cluster.ts'
import type { StartClusterOptions } from './options.ts'

/**
 * Starts a real cluster in this process. Each node has its own sockets, quorum state and logs.
 * Resolves when the cluster accepts writes.
 */
export async function startCluster(options: StartClusterOptions = {}): Promise<Cluster> {
  return startOrStop(new Cluster(options))
}

/** Stops the cluster if it fails to start, because its open ports would keep the process alive. */
export async function startOrStop<Started extends Cluster>(cluster: Started): Promise<Started> {
  try {
    await cluster.start()
    return cluster
  } catch (error) {
    await cluster.stop()
    throw error
  }
}
