/** Situations in which the metadata say that the bucket has a copy, and it does not (S11, S12). */
import { errorCodes } from '@trimaran/protocol'
import { checkServed } from '../../checkers/tiering/ledger.ts'
import { serialsOnDisks } from '../../checkers/tiering/stored-records.ts'
import { shuffled } from '../shuffled.ts'
import type { TierCluster } from './cluster.ts'
import type { Environment } from './environment.ts'
import { Load, runClients, runWithFaults } from './load.ts'
import { destroyObjects } from './object-faults.ts'
import { alterTier, restore, startClone, startProduction } from './operator.ts'
import { auditMaxMs, confirmationMaxMs, sweepMaxMs } from './settings.ts'
import {
  allPartitions,
  alterTopic,
  deleteTopic,
  listOffset,
  readAll,
  reassign,
  setLocalRetention,
} from './topics.ts'
import { verify } from './verification.ts'

const keepsSegments = { localRetentionMs: 3_600_000 }
/** Several passes of local retention. */
const retentionPassesMs = 1_200

const segmentKinds = ['chunks', 'indexes and producer snapshots', 'manifests and pages'] as const

/** Local retention expires after the bucket has lost objects. */
export async function expireAfterLoss(env: Environment): Promise<void> {
  const cluster = await startProduction(env, keepsSegments)
  const kind = env.random.pick([...segmentKinds, 'chunks', 'all data', 'the whole bucket'] as const)
  const load = env.random.chance(1, 2) ? new Load(cluster) : null
  await cluster.pause(env.random.between(0, 800))
  destroyObjects(cluster, kind)
  await cluster.pause(env.random.between(0, 400))
  await load?.finish()
  await expireLocalSegments(cluster)
  await verify(cluster, 'S11')
  if (kind === 'the whole bucket') await cluster.retry('a fork', () => alterTier(cluster, 'fork'))
  await runClients(cluster)
  await checkRepair(cluster)
}

/** Nothing reads or deletes the lost objects, so only an audit can find them. */
export async function loseIdleObjects(env: Environment): Promise<void> {
  const cluster = await startProduction(env, keepsSegments)
  destroyObjects(cluster, env.random.pick(segmentKinds))
  destroyObjects(cluster, 'backups')
  await checkRepair(cluster)
}

/** Older records are lost for good, which must not cost those that a disk still has. */
export async function losePartOfLog(env: Environment): Promise<void> {
  const cluster = await startWithRemotePrefix(env, env.settings.nodeCount)
  const starts = await expectOnlyLocalRecords(cluster)
  destroyObjects(cluster, env.random.pick([...segmentKinds, 'all data'] as const))
  await expireLocalSegments(cluster)
  checkServed('S11', cluster.name, cluster.ledger.records, await readAll(cluster, 'S11', starts))
  await waitForRepair(cluster)
}

/** The oldest records are only in the bucket, and the later ones also on disk. */
async function startWithRemotePrefix(env: Environment, nodeCount: number): Promise<TierCluster> {
  const cluster = await startProduction(env, { localRetentionMs: 1, nodeCount })
  await setLocalRetention(cluster, keepsSegments.localRetentionMs)
  await runClients(cluster)
  await cluster.waitForUploads()
  return cluster
}

/** Returns the leaders' local start offsets. */
async function expectOnlyLocalRecords(cluster: TierCluster): Promise<Map<string, number>> {
  const starts = new Map<string, number>()
  for (const name of allPartitions) starts.set(name, await listOffset(cluster, name, -4))
  cluster.ledger.forget(({ partition }, offset) => offset < (starts.get(partition) ?? 0))
  return starts
}

async function expireLocalSegments(cluster: TierCluster): Promise<void> {
  // No rule can protect a segment whose copy is lost just after it was confirmed.
  await cluster.pause(confirmationMaxMs)
  await setLocalRetention(cluster, 1)
  await runWithFaults(cluster, retentionPassesMs)
  await cluster.waitUntilActive('recovery')
}

/** S12: the bucket alone has every record again. */
async function waitForRepair(cluster: TierCluster): Promise<void> {
  await cluster.pause(auditMaxMs(cluster.env.settings))
  await cluster.waitFor('S12: the repair of the bucket', () => {
    const stored = cluster.env.stored.inObjects(cluster.bucket.objects.values())
    for (const [{ serial, partition, transaction }, offset] of cluster.ledger.records)
      if (transaction === undefined && !stored.has(serial)) return `it lacks ${partition}@${offset}`
    return null
  })
}

/** S12: the repaired bucket can be restored. */
async function checkRepair(cluster: TierCluster): Promise<void> {
  await waitForRepair(cluster)
  await cluster.waitForUploads('S12: the repair of the bucket')
  cluster.bucket.isCorrupt = false
  cluster.destroy()
  await restore(cluster, 'the restore of the repaired bucket')
}

/** A disk backup is started to recover a topic whose objects have been deleted. */
export async function recoverDeletedTopic(env: Environment): Promise<void> {
  const localRetentionMs = 5_000
  const production = await startProduction(env, { localRetentionMs })
  const snapshot = production.snapshot()
  const local = serialsOnDisks(production.nodes.map(({ disks }) => disks))
  snapshot.ledger.forget(({ serial }) => !local.has(serial))
  await deleteTopic(production, 'input')
  await production.pause(sweepMaxMs(env.settings))
  if (env.random.chance(1, 2)) production.destroy()
  const clone = await startClone(production, snapshot)
  await clone.pause(retentionPassesMs)
  await clone.retry('a fork', () => alterTier(clone, 'fork'))
  await clone.pause(retentionPassesMs)
  if (snapshot.ledger.records.size === production.backedUp.records.size) await verify(clone, 'S11')
}

/** A new replica has only the tail of the log when tiering is disabled. */
export async function disableAfterReassignment(env: Environment): Promise<void> {
  const cluster = await startWithRemotePrefix(env, 3)
  const [added = 0, ...others] = shuffled([1, 2, 3], env.random)
  const kept = others.slice(0, env.random.between(1, 2))
  await reassign(cluster, 'input-0', kept)
  await cluster.pause(200)
  await expectOnlyLocalRecords(cluster)
  await reassign(cluster, 'input-0', env.random.chance(3, 4) ? [added, ...kept] : [...kept, added])
  await cluster.pause(env.random.pick([0, 500]))
  const disabled = { 'remote.storage.enable': false, 'remote.log.delete.on.disable': true }
  const result = await alterTopic(cluster, 'input', disabled)
  env.count(result?.errorCode === errorCodes.NONE ? 'topicsDisabled' : 'disablingRejected')
  await reassign(cluster, 'input-0', [added, ...kept])
  await runWithFaults(cluster, sweepMaxMs(env.settings))
  await cluster.waitUntilActive('recovery')
  checkServed('S11', cluster.name, cluster.ledger.records, await readAll(cluster, 'S11'))
}
