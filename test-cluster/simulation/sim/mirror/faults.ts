import type { SimNode } from '../node-host.ts'
import type { MirrorCluster } from './cluster.ts'
import type { Migration } from './migration.ts'

type Fault = (cluster: MirrorCluster, victim: SimNode, forMs: number) => void | Promise<void>

export function disconnect(
  { network }: MirrorCluster,
  victim: SimNode,
  from: readonly SimNode[],
): void {
  for (const { id } of from.filter(each => each !== victim)) {
    network.block(victim.id, id)
    network.block(id, victim.id)
  }
}

export function crash(cluster: MirrorCluster, victim: SimNode, mode: 'process' | 'lose-all'): void {
  cluster.hasCrashed = true
  victim.crash(mode)
}

/** Clients still reach a disconnected node, and get its stale metadata. */
const faults: Readonly<Record<string, Fault>> = {
  kill: (cluster, victim) => crash(cluster, victim, 'process'),
  'cut-power': (cluster, victim) =>
    crash(cluster, victim, cluster.nodes.length > 1 ? 'lose-all' : 'process'),
  stop: (_cluster, victim) => new Promise(resolve => victim.stop(resolve)),
  pause: ({ world }, victim, forMs) => victim.pause(world.nowUs + forMs * 1000),
  isolate: (cluster, victim) => disconnect(cluster, victim, cluster.nodes),
  'cut-controller': (cluster, victim) =>
    disconnect(
      cluster,
      victim,
      cluster.nodes.filter(({ node }) => node?.raft.status.role === 'leader'),
    ),
}

/**
 * Injects one node fault at a time on each side, and loses and delays the requests of commands.
 * Returns a function that ends the faults and waits until both clusters are healthy.
 */
export function startFaults(migration: Migration): () => Promise<void> {
  const { env, random, source, target } = migration
  const ending = new AbortController()
  const inject = async (cluster: MirrorCluster): Promise<void> => {
    const calmMaxMs = random.pick([150, 600, 2_000])
    for (;;) {
      await migration.pause(0, calmMaxMs)
      if (ending.signal.aborted) return
      const [name, fault] = random.pick(Object.entries(faults))
      const [victim, forMs] = [random.pick(cluster.nodes), random.between(20, 2_000)]
      env.note(`! ${cluster.side}: ${name} ${victim.id} for ${forMs} ms`)
      env.count('nodeFaults')
      await fault(cluster, victim, forMs)
      await cluster.pause(forMs)
      cluster.network.heal()
      victim.start()
      await cluster.waitUntilHealthy()
    }
  }
  migration.requestFaultOneIn = random.pick([0, 30, 100])
  const loops = [source, target].map(cluster => inject(cluster).catch(cluster.fail))
  return async () => {
    ending.abort()
    migration.requestFaultOneIn = 0
    await Promise.all(loops)
  }
}
