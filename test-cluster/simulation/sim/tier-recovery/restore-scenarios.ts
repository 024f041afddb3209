/** The loss of all disks, with an intact or an incomplete bucket (S13 to S17). */
import type { TierCluster } from './cluster.ts'
import type { Environment } from './environment.ts'
import { destroyUnderLoad, runClients } from './load.ts'
import { destroyObject } from './object-faults.ts'
import { restore, startProduction, takeOver } from './operator.ts'
import { inputs, locate, output } from './topics.ts'
import { verify } from './verification.ts'

/** Clients resume on a restored cluster, which may take over the tiers of the lost ones. */
async function resume(cluster: TierCluster): Promise<void> {
  await runClients(cluster)
  if (cluster.random.chance(1, 2)) await takeOver(cluster)
  await verify(cluster, 'S11')
}

/** The restored cluster may be lost and restored in turn. */
export async function restoreRepeatedly(env: Environment): Promise<void> {
  let cluster = await startProduction(env)
  const rounds = env.random.between(1, 2)
  for (let round = 1; round <= rounds; round++) {
    if (round > 1) await cluster.waitForUploads()
    await destroyUnderLoad(cluster)
    cluster = await restore(cluster, `restore ${round}`)
    await resume(cluster)
  }
}

function keysOf(cluster: TierCluster, name: string): string[] {
  const { topicId, partition } = locate(cluster, name)
  const prefix = `${cluster.tierId}/topics/${topicId}/${partition}/`
  return [...cluster.bucket.objects.keys()].filter(key => key.startsWith(prefix))
}

/**
 * Asynchronous bucket replication has delivered a partition's newest manifest, but not all of its
 * segment objects. They may arrive after the restore.
 */
export async function restoreLaggingBucket(env: Environment): Promise<void> {
  const production = await startProduction(env)
  const { objects } = production.bucket
  const replicated = new Map(objects)
  const written = new Map(objects)
  production.store.watches.push({ writing: (_nodeId, key, bytes) => void written.set(key, bytes) })
  await destroyUnderLoad(production)
  // Not every replication rule copies deletions.
  if (env.random.chance(1, 2))
    for (const [key, bytes] of written) if (!objects.has(key)) objects.set(key, bytes)
  const keys = keysOf(production, env.random.pick([...inputs, output]))
  const newest = keys.filter(key => key.includes('/manifests/')).toSorted()
  const sequence = newest.at(-1)?.split('/').at(-1)?.split('-')[0]
  const late = keys.filter(
    key =>
      key.includes(`/segments/${sequence}-`) && !replicated.has(key) && env.random.chance(2, 3),
  )
  for (const key of late) destroyObject(production, key, 'lose')
  const restored = await restore(production, 'the restore of the lagging bucket')
  if (env.random.chance(1, 2)) {
    for (const [key, bytes] of written) if (late.includes(key)) objects.set(key, bytes)
    env.count('lateObjects', late.length)
  }
  await resume(restored)
}

/** One partition has no readable manifest. The rest of its topic must be restored. */
export async function restoreBadPartition(env: Environment): Promise<void> {
  const production = await startProduction(env)
  await destroyUnderLoad(production)
  const name = env.random.pick(inputs)
  for (const key of keysOf(production, name))
    if (key.includes('/manifests/')) destroyObject(production, key, 'corrupt')
  production.backedUp.forget(({ partition }) => partition === name)
  production.backedUp.groupOffsets.clear()
  await resume(await restore(production, 'the restore with a bad partition'))
}
