import { unlimitedCapacity } from '@trimaran/common'
import { defaultLogConfig } from '@trimaran/log/testing'
import { encodeBatch, readBatchHeader } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { compactAndLead } from './support/compacted-leader.ts'
import { Cluster, replicaConfig, topicId } from '@trimaran/test-support/replication/replica-cluster'

const dayMs = 86_400_000
const noSpaceMessage = 'not enough disk space to quarantine records'
const rebuildMessage = 'follower is rebuilding its log'

function keyed(key: string, value: string | null, timestampMs: number): Uint8Array {
  const bytes = value === null ? null : Buffer.from(value)
  return encodeBatch({ records: [{ key: Buffer.from(key), value: bytes, timestampMs }] })
}

/**
 * All brokers start with the key `deleted` on their disks, which was written `ageMs` ago. Broker 3
 * misses its tombstone, as after a restore from a backup, and returns when the leader has compacted
 * both away.
 */
async function returnAfterCompaction(
  options: {
    ageMs: number
    wasInSyncBefore: boolean
    oldCount?: number
    restartsAfterRoll?: boolean
  },
  beforeElection?: (cluster: Cluster) => void,
) {
  const config = replicaConfig({ deleteRetentionMs: dayMs })
  let cluster = new Cluster(config)
  const nowMs = cluster.clock.wallMs()
  const register = () => {
    for (const node of cluster.nodes) node.brokerEpoch = cluster.controller.register(node.id)
  }
  register()
  for (const { logs } of cluster.nodes) {
    const log = logs.create({
      topicId,
      topicName: 'orders',
      partition: 0,
      config: defaultLogConfig,
    })
    for (let count = options.oldCount ?? 1; count > 0; count--)
      log.appendAsLeader(keyed('deleted', 'value', nowMs - options.ageMs), 0)
  }
  if (options.restartsAfterRoll) {
    cluster.log(3).roll()
    const closing = Promise.all(cluster.nodes.map(({ logs }) => logs.close({ brokerEpoch: 1 })))
    await cluster.clock.run(10)
    await closing
    cluster = new Cluster(config, cluster)
    // A log whose topic is not in a broker's first metadata is a stray.
    const publishers = cluster.controller.publishers.splice(0)
    register()
    cluster.controller.publishers.push(...publishers)
  }
  cluster.node(3).isCutOff = !options.wasInSyncBefore
  cluster.controller.createTopic(topicId, 'orders', [[1, 2, 3]])
  await cluster.clock.run(10)
  await cluster.cutOff(3)
  cluster.controller.fence(3)
  const batches = [keyed('deleted', null, nowMs), keyed('kept', 'value', nowMs)]
  const writes = batches.map(batch => async () => {
    expect(await cluster.appendWithin(100, 1, { batch, header: readBatchHeader(batch, 0) })).toBe(0)
  })
  await compactAndLead(cluster, writes, () => beforeElection?.(cluster))
  expect(cluster.log(3).logEndOffset).toBe(cluster.log(2).logEndOffset)
  return cluster
}

test('a follower drops a deleted key whose tombstone its leader has compacted away', async () => {
  const cluster = await returnAfterCompaction({ ageMs: 2 * dayMs, wasInSyncBefore: false })
  const log = cluster.log(3)
  const records = log.read(0, { maxBytes: 1e6, endOffset: log.logEndOffset, minOneBatch: true })
  expect(Buffer.from(records).includes('deleted')).toBe(false)
  expect(cluster.node(3).phrases.filter(phrase => phrase === rebuildMessage)).toHaveLength(1)
})

test('a follower with recent records keeps its log, also if its active segment is empty', async () => {
  const options = { ageMs: 0, wasInSyncBefore: false }
  const cluster = await returnAfterCompaction(options, each => each.log(3).roll())
  expect(cluster.node(3).phrases).not.toContain(rebuildMessage)
})

test('a follower with recent records keeps its log after a restart with an empty active segment', async () => {
  const options = { ageMs: 0, wasInSyncBefore: false, restartsAfterRoll: true }
  const cluster = await returnAfterCompaction(options)
  expect(cluster.node(3).phrases).not.toContain(rebuildMessage)
})

test('a rebuild counts only the records of the prefix that the leader lacks as lost', async () => {
  const options = { ageMs: 2 * dayMs, wasInSyncBefore: false, oldCount: 5 }
  const cluster = await returnAfterCompaction(options, each => {
    for (const id of [1, 2]) {
      each.log(id).incrementLogStartOffset(2)
      each.node(id).logs.missingPrefixes.setIntentionallyDeletedBelow(each.log(id), 0)
    }
  })
  const truncated = cluster.node(3).emitted.find(({ kind }) => kind === 'log.truncated')
  expect(truncated).toMatchObject({ facts: { records: 5 }, cost: { lostRecords: 2 } })
})

test.each([0, 1])('the last copy of a prefix does not expire (high watermark %i)', async offset => {
  const options = { ageMs: 2 * dayMs, wasInSyncBefore: false }
  const cluster = await returnAfterCompaction(options, each => {
    each.replica(3).raiseHighWatermark(offset)
    for (const id of [1, 2]) {
      each.log(id).incrementLogStartOffset(1)
      each.node(id).logs.missingPrefixes.setIntentionallyDeletedBelow(each.log(id), 0)
    }
  })
  const { phrases, logs, emitted } = cluster.node(3)
  expect(phrases).toContain(rebuildMessage)
  expect(emitted.find(({ kind }) => kind === 'log.truncated').cost).toEqual({ lostRecords: 1 })
  expect([...logs.strayDirectories()]).toMatchObject([{ reason: 'cut', firstOffset: 0 }])
})

/** Gives broker 3 no space for a second copy of its log, for the given time. */
function fillDisk(cluster: Cluster, durationMs: number): void {
  const untilMs = cluster.clock.monotonicMs() + durationMs
  const availableBytesFor = use =>
    use === 'compaction' && cluster.clock.monotonicMs() < untilMs ? 10 : Infinity
  const value = { ...unlimitedCapacity, availableBytesFor }
  Object.defineProperty(cluster.log(3), 'diskCapacity', { value })
}

test('a rebuild whose quarantined log does not expire waits for free space', async () => {
  const options = { ageMs: 2 * dayMs, wasInSyncBefore: false }
  const cluster = await returnAfterCompaction(options, each => {
    fillDisk(each, 50)
    for (const id of [1, 2]) {
      each.log(id).incrementLogStartOffset(1)
      each.node(id).logs.missingPrefixes.setIntentionallyDeletedBelow(each.log(id), 0)
    }
  })
  const phrases = [noSpaceMessage, rebuildMessage]
  expect(cluster.node(3).phrases.filter(each => phrases.includes(each))).toEqual(phrases)
})

test('an outdated log is rebuilt without free space, because a full disk deletes its copy', async () => {
  const options = { ageMs: 2 * dayMs, wasInSyncBefore: false }
  const cluster = await returnAfterCompaction(options, each => fillDisk(each, Infinity))
  expect([...cluster.node(3).logs.strayDirectories()]).toMatchObject([{ reason: 'outdated' }])
})

test.each([
  ['is younger than delete.retention.ms', { ageMs: dayMs / 2, wasInSyncBefore: false }],
  ['has been in sync since its start', { ageMs: 2 * dayMs, wasInSyncBefore: true }],
])('a follower keeps a log that %s', async (_, options) => {
  const cluster = await returnAfterCompaction(options)
  expect(cluster.node(3).phrases).not.toContain(rebuildMessage)
})

test('a hold ends the compaction pass in progress, and prevents another until its release', async () => {
  const cluster = await returnAfterCompaction({ ageMs: 0, wasInSyncBefore: true })
  const log = cluster.log(1)
  log.roll()
  const config = { ...log.config, cleanupCompact: true, minCleanableDirtyRatio: 0 }
  const start = () => log.startCompaction(log.logEndOffset, cluster.clock.wallMs(), true, config)
  const { sizeBytes } = log
  const pass = start()
  const release = cluster.node(1).manager.holdCompaction(topicId, 0)
  expect([pass.step(), start(), log.sizeBytes]).toEqual([false, null, sizeBytes])
  release()
  for (const next = start(); next.step(););
  expect(log.sizeBytes).toBeLessThan(sizeBytes)
})
