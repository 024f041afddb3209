/** Several clusters, or several histories of one, use the same objects (S18 to S20). */
import type { NodeId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { SentRecord, Served } from '../../checkers/tiering/ledger.ts'
import { violated } from '../../checkers/violation.ts'
import type { Bucket } from './bucket.ts'
import type { TierCluster } from './cluster.ts'
import type { Environment } from './environment.ts'
import { destroyUnderLoad, Load, runClients } from './load.ts'
import {
  alterTier,
  recoverQuorum,
  restore,
  startClone,
  startProduction,
  takeOver,
} from './operator.ts'
import { Registry } from './registry.ts'
import { sweepMaxMs, taskIntervalMs } from './settings.ts'
import { deleteTopic, inputs, locate, produce, table } from './topics.ts'
import { verify } from './verification.ts'

/** S19: the takeover fails with this advice. Other errors are transient. */
function requireRejectedTakeover(
  cluster: TierCluster,
  options: { force: boolean },
  advice: string,
): Promise<void> {
  return cluster.waitFor('S19: the rejection of a takeover', async () => {
    const response = await alterTier(cluster, 'takeOver', options)
    if (response?.errorCode === errorCodes.NONE)
      violated('S19', `${cluster.name} takes over a tier instead of advising "${advice}"`)
    const message = response?.errorMessage ?? 'no response'
    return message.includes(advice) ? null : message
  })
}

/** A restored copy runs beside production, tries to take over its tier, and deletes a topic. */
export async function drill(env: Environment): Promise<void> {
  const production = await startProduction(env)
  const load = new Load(production)
  await production.pause(env.random.between(0, 800))
  const copy = await restore(production, 'the drill', { protectedPrefix: `${production.tierId}/` })
  await runClients(copy)
  await load.finish()
  await verify(copy, 'S18')
  await requireRejectedTakeover(copy, { force: false }, 'add --force')
  await deleteTopic(copy, 'input')
  await Promise.all([
    copy.pause(sweepMaxMs(env.settings)),
    production.waitForUploads('S18: uploads'),
  ])
  await verify(production, 'S18')
}

/** The drill has its own bucket and only reads production's, even if it forces a takeover. */
export async function drillWithReadOnlySource(env: Environment): Promise<void> {
  const production = await startProduction(env)
  const load = new Load(production)
  await production.pause(env.random.between(0, 800))
  const stores = { bucket: env.newBucket(), source: production.bucket }
  const copy = await restore(production, 'the drill', stores)
  await Promise.all([runClients(copy), load.finish()])
  await alterTier(copy, 'takeOver', { force: true })
  await copy.pause(sweepMaxMs(env.settings))
  await copy.waitForUploads('S18: uploads')
  await Promise.all([verify(copy, 'S18'), verify(production, 'S18')])
}

function copyObjects(from: Bucket, to: Bucket): void {
  for (const [key, bytes] of from.objects) to.objects.set(key, bytes)
}

/** Follows the manual's procedure. The new bucket alone must then restore the cluster. */
export async function moveBucket(env: Environment): Promise<void> {
  const production = await startProduction(env)
  const snapshot = production.snapshot()
  production.destroy()
  const [source, bucket] = [production.bucket, env.newBucket()]
  const moved = await startClone(production, snapshot, {
    name: 'the moved cluster',
    bucket,
    source,
  })
  await moved.retry('a fork', () => alterTier(moved, 'fork'))
  await moved.waitUntilActive('S18: the fork')
  await runClients(moved)
  await requireRejectedTakeover(moved, { force: true }, 'copy that prefix')
  copyObjects(source, bucket)
  await takeOver(moved)
  source.objects.clear()
  await moved.waitForUploads()
  await verify(moved, 'S11')
  moved.destroy()
  await restore(moved, 'the restore of the new bucket', { source: undefined })
}

/** A copy forces a takeover. The original is either given up, or forked and must lose nothing. */
export async function forceTakeover(env: Environment): Promise<void> {
  const production = await startProduction(env, { localRetentionMs: 1 })
  const copy = await restore(production, 'the copy')
  await Promise.all([runClients(production), runClients(copy)])
  await production.waitForUploads()
  if (env.random.chance(1, 2)) {
    production.destroy()
    await takeOver(copy, { force: true })
  } else {
    await copy.retry('S19: a takeover', () => alterTier(copy, 'takeOver', { force: true }))
    await copy.pause(env.random.pick([0, 3 * taskIntervalMs]))
    await production.retry('a fork', () => alterTier(production, 'fork'))
    await runClients(production)
    await copy.pause(sweepMaxMs(env.settings))
    await verify(production, 'S18')
  }
  await verify(copy, 'S11')
}

/** After a disaster, a trial restore is changed and discarded. The real one must ignore it. */
export async function restoreAfterTrial(env: Environment): Promise<void> {
  const production = await startProduction(env)
  await destroyUnderLoad(production)
  const protectedPrefix = `${production.tierId}/`
  const trial = await restore(production, 'the trial', { nodeCount: 1, protectedPrefix })
  await runClients(trial)
  await verify(trial, 'S17')
  if (env.random.chance(1, 2)) await deleteTopic(trial, 'output')
  await trial.waitForUploads()
  trial.destroy()
  await restore(production, 'the real restore', { protectedPrefix })
}

const reportsConflict = (cluster: TierCluster, nodeId: NodeId): boolean =>
  cluster
    .tierStatus(nodeId)
    ?.failures.some(each => each.operation === 'ownership' && each.reason === 'notOwner') === true

/** A clone starts from a recent or an old snapshot, and is forked. Both clusters continue. */
export async function forkClone(env: Environment): Promise<void> {
  const production = await startProduction(env)
  const snapshot = production.snapshot()
  if (env.random.chance(1, 2)) {
    await runClients(production)
    await production.pause(env.random.pick([0, sweepMaxMs(env.settings)]))
  }
  const clone = await startClone(production, snapshot)
  if (env.random.chance(2, 3)) await Promise.all([production, clone].map(writeDuringConflict))
  await clone.retry('a fork', () => alterTier(clone, 'fork'))
  // This does nothing unless the clone has won the lease.
  await production.retry('S19: a takeover', () =>
    alterTier(production, 'takeOver', { force: true }),
  )
  const proceed = async (cluster: TierCluster): Promise<void> => {
    await cluster.waitUntilActive('S18: the fork')
    await runClients(cluster)
    await cluster.waitForUploads('S18: uploads after a fork')
    await verify(cluster, 'S18')
  }
  await Promise.all([production, clone].map(proceed))
  const lost = env.random.pick([production, clone])
  for (const cluster of [production, clone]) cluster.destroy()
  await restore(lost, `the restore of ${lost.name}`)
}

/** All disks return to a snapshot, and producers reconnect before the operator recovers. */
export async function rollBackDisks(env: Environment): Promise<void> {
  const cluster = await startProduction(env)
  const snapshot = cluster.snapshot()
  // If both histories begin with a restart, they use the same leader epochs for different records.
  if (cluster.random.chance(3, 4)) {
    cluster.loadSnapshot(snapshot)
    await cluster.start()
    await cluster.waitUntilActive('a restart')
  }
  await runClients(cluster)
  await cluster.waitForUploads()
  const uploaded = [...cluster.ledger.records].filter(([{ partition }]) => partition !== table)
  const uploadedSchemas = [...cluster.ledger.schemas]
  cluster.loadSnapshot(snapshot)
  const outageMs = env.random.pick([0, 300, 600, 900])
  if (outageMs > 0) cluster.store.suspend()
  await cluster.start()
  await cluster.waitUntilActive('S8: a restart')
  void cluster.pause(outageMs).then(() => cluster.store.resume())
  // A schema that is accepted before the rollback is detected must not get the ID of an upload.
  const [unaware] = await Promise.all([
    writeDuringConflict(cluster),
    new Registry(cluster).register(),
  ])
  await cluster.waitFor('S20: the report of the rollback', () =>
    cluster.nodes.some(({ id }) => reportsConflict(cluster, id)) ? null : 'no node reports it',
  )
  const acknowledged = new Map(cluster.ledger.records)
  cluster.ledger.forget(record => unaware.has(record))
  for (const [record, offset] of uploaded) cluster.ledger.records.set(record, offset)
  for (const schema of uploadedSchemas) cluster.ledger.schemas.add(schema)
  await recoverQuorum(cluster)
  await verify(cluster, 'S20')
  await runClients(cluster)
  await cluster.waitForUploads()
  const { served } = await verify(cluster, 'S20')
  env.checkCopies(cluster, acknowledged)
  requireLossReports(cluster, unaware, served)
}

/** S20: an acknowledged record that is no longer served was reported, with its quarantine. */
function requireLossReports(cluster: TierCluster, records: Set<SentRecord>, served: Served): void {
  for (const record of records) {
    if (served.has(record)) continue
    cluster.env.count('recordsQuarantinedAfterRollback')
    const isReported = cluster.problems.some(
      ({ phrase, fields: { topic, partition, keptIn } }) =>
        phrase === 'committed records are lost' &&
        `${String(topic)}-${String(partition)}` === record.partition &&
        keptIn !== undefined,
    )
    if (!isReported) violated('S20', `records of ${record.partition} vanish without a report`)
  }
}

/**
 * Returns the records that were sent before their leader reported the conflict. Produce requests
 * do not wait for the store (S8), so a recovery may quarantine these instead of serving them.
 */
async function writeDuringConflict(cluster: TierCluster): Promise<Set<SentRecord>> {
  const unaware = new Set<SentRecord>()
  const batch = Array.from({ length: cluster.random.pick([1, 8]) }, () => ({}))
  for (let attempt = 0; attempt < 12; attempt++) {
    const name = cluster.random.pick(inputs)
    const isAware = reportsConflict(cluster, locate(cluster, name).leader)
    const acknowledged = await produce(cluster, name, batch)
    if (isAware) cluster.env.count('writesAfterDivergence')
    else for (const record of acknowledged ?? []) unaware.add(record)
    await cluster.pause(120)
  }
  return unaware
}
