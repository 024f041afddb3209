/** The procedures of the manual, as the requests that the commands send. */
import { must } from '@trimaran/common'
import type { RestoreReport } from '@trimaran/tiering/restore/report'
import { errorCodes, privateApis, type RequestOf } from '@trimaran/protocol'
import { encodeSerial } from '../../checkers/tiering/stored-records.ts'
import { violated } from '../../checkers/violation.ts'
import { type ClusterOptions, type ClusterSnapshot, TierCluster } from './cluster.ts'
import type { Environment } from './environment.ts'
import { runClients, runWithFaults } from './load.ts'
import { sweepMaxMs } from './settings.ts'
import { createTopics, locate, table } from './topics.ts'
import { verifyRestore } from './verification.ts'

type RestoreRequest = Partial<RequestOf<typeof privateApis.restoreCluster>>

const waitOptions = { timeoutMs: 30_000 }

/** Returns a cluster that has served clients and uploaded everything. */
export async function startProduction(
  env: Environment,
  { localRetentionMs = env.random.pick([1, 1_000]), nodeCount = env.settings.nodeCount } = {},
): Promise<TierCluster> {
  const cluster = new TierCluster(env, { name: 'production', nodeCount, bucket: env.newBucket() })
  await cluster.start()
  await cluster.waitUntilActive('startup')
  await createTopics(cluster, localRetentionMs)
  await runClients(cluster)
  await cluster.waitForUploads()
  return cluster
}

export async function startClone(
  { env, bucket, nodes }: TierCluster,
  snapshot: ClusterSnapshot,
  options: Partial<ClusterOptions> = {},
): Promise<TierCluster> {
  const clone = new TierCluster(env, {
    name: 'the clone',
    nodeCount: nodes.length,
    bucket,
    ...options,
  })
  clone.loadSnapshot(snapshot)
  await clone.start()
  env.count('clones')
  return clone
}

async function sendRestore(cluster: TierCluster, action: string, options: RestoreRequest) {
  const request = {
    tierId: null,
    excludedTopics: [],
    emptyTopicIds: [],
    maxReplicationFactor: cluster.nodes.length,
    allowNoAuthorizer: false,
    ...options,
    action,
  }
  const response = await cluster.request(1, privateApis.restoreCluster, request, waitOptions)
  cluster.note(`restore ${action} ${JSON.stringify(options)}: ${response?.errorMessage ?? 'done'}`)
  return response ?? violated('S17', `the restore does not respond to "${action}"`)
}

/** Plans a restore without options, and adds only those that an error message suggests. */
async function planRestore(cluster: TierCluster, original: TierCluster) {
  let options: RestoreRequest = {}
  for (;;) {
    const { errorCode, errorMessage, result } = await sendRestore(cluster, 'plan', options)
    if (errorCode === errorCodes.NONE)
      return JSON.parse(Buffer.from(result).toString()) as { tierId: string; report: RestoreReport }
    const message = errorMessage ?? ''
    const lossMessage = original.bucket.isCorrupt ? message : ''
    const [, partition] = /--exclude-partition (\w+:\d+)/.exec(lossMessage) ?? []
    if (message.includes('--tier') && options.tierId === undefined)
      options = { ...options, tierId: original.tierId }
    else if (lossMessage.includes('--allow-incomplete') && options.allowIncomplete !== true)
      options = { ...options, allowIncomplete: true }
    else if (partition !== undefined && options.excludedPartitions === undefined)
      options = { ...options, excludedPartitions: [partition] }
    else violated('S17', `${original.name} cannot be restored: ${errorMessage}`)
  }
}

/** Restores a new cluster from the bucket of `original`, and verifies it. */
export async function restore(
  original: TierCluster,
  name: string,
  options: Partial<ClusterOptions> = {},
): Promise<TierCluster> {
  const { env, bucket, source } = original
  const nodeCount = env.random.pick([1, original.nodes.length])
  const cluster = new TierCluster(env, { name, nodeCount, bucket, source, ...options })
  await cluster.start()
  await cluster.waitUntilActive('startup')
  const { tierId, report } = await planRestore(cluster, original)
  cluster.note(`plan ${JSON.stringify(report)}`)
  if (report.sourceTierId !== original.tierId)
    violated('S18', `${name} continues ${report.sourceTierId} instead of ${original.name}`)
  const { errorCode, errorMessage } = await sendRestore(cluster, 'begin', { tierId })
  if (errorCode !== errorCodes.NONE) violated('S17', `the restore fails: ${errorMessage}`)
  // A running original prunes the backups that a slow restore is loading.
  if (!env.clusters.has(original)) await runWithFaults(cluster, 200)
  await cluster.waitUntilActive('S17: the restore')
  await verifyRestore(cluster, original, report)
  env.count('restores')
  return cluster
}

/** Sends the dry run, waits for the leases, and sends the operation. Returns both responses. */
export async function alterTier(
  cluster: TierCluster,
  operation: 'fork' | 'takeOver',
  { force = false } = {},
) {
  const { id } = cluster.random.pick(cluster.nodes)
  const send = (expectedTierId: string | null) =>
    cluster.request(id, privateApis.alterTier, { operation, expectedTierId, force }, waitOptions)
  const dryRun = await send(null)
  if (dryRun?.errorCode !== errorCodes.NONE) return dryRun
  const waitMs = Math.max(0, ...dryRun.targets.map(each => each.leaseRemainingMs))
  if (!force && waitMs > 0) await cluster.pause(waitMs)
  const response = await send(dryRun.tierId)
  cluster.note(`${operation}: ${response?.errorMessage ?? JSON.stringify(dryRun.targets)}`)
  if (response?.errorCode === errorCodes.NONE) cluster.env.count(`${operation}s`)
  return response && { ...response, targets: dryRun.targets }
}

/** Takes over, waits for the deletions, and checks that the dry run has announced them (S19). */
export async function takeOver(cluster: TierCluster, options = { force: false }): Promise<void> {
  const { env, bucket } = cluster
  const before = env.stored.inObjects(bucket.objects.values())
  const { targets } = await cluster.retry('S19: a takeover', async () => {
    const response = await alterTier(cluster, 'takeOver', options)
    const needsForce = bucket.hasLateRenewal && response?.errorMessage?.includes('kept running')
    return needsForce ? alterTier(cluster, 'takeOver', { force: true }) : response
  })
  await cluster.pause(sweepMaxMs(env.settings))
  const after = env.stored.inObjects(bucket.objects.values())
  const announced = targets.flatMap(({ deletions }) => deletions)
  const remainingBytes = new Map<string, number>()
  for (const { topic, recordBytes } of announced)
    remainingBytes.set(topic, (remainingBytes.get(topic) ?? 0) + recordBytes)
  for (const { serial, partition } of env.records) {
    if (!before.has(serial) || after.has(serial) || partition === table) continue
    env.count('recordsDeletedByTakeover')
    const { topic } = locate(cluster, partition)
    const bytes = (remainingBytes.get(topic) ?? 0) - encodeSerial(serial).length
    if (bytes < 0) violated('S19', `the takeover deletes more of ${topic} than its dry run listed`)
    remainingBytes.set(topic, bytes)
  }
}

/** Recovers from the node with the newest metadata. */
export async function recoverQuorum(cluster: TierCluster): Promise<void> {
  const { nodes } = cluster
  await cluster.waitFor('an election', () =>
    nodes.some(({ node }) => node?.raft.status.role === 'leader') ? null : 'no leader',
  )
  const survivor = nodes.find(({ node }) => node?.raft.status.role === 'leader')
  for (const node of nodes) node.crash('process')
  cluster.note(`recover the quorum from ${survivor?.id}`)
  must(survivor, 'a node leads').recoverQuorum()
  survivor?.start()
  await cluster.pause(100)
  for (const node of nodes) {
    if (node !== survivor) node.loseStore()
    node.start()
  }
  await cluster.waitUntilActive('S20: the quorum recovery')
  cluster.env.count('quorumRecoveries')
}
