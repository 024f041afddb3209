import { defaultLogConfig } from '@trimaran/log/testing'
import { encodeBatch, readBatchHeader } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { Cluster, replicaConfig, topicId } from '../support/replica-cluster.ts'

const dayMs = 86_400_000
const anew = 'follower copies its log anew'

function keyed(key: string, value: string | null, timestampMs: number): Uint8Array {
  const bytes = value === null ? null : Buffer.from(value)
  return encodeBatch({ records: [{ key: Buffer.from(key), value: bytes, timestampMs }] })
}

/**
 * All brokers start with the key `deleted` on their disks, which was written `ageMs` ago. Broker 3 misses its tombstone,
 * as after a restore from a backup, and returns when the leader has compacted both away.
 */
async function returnAfterCompaction(options: { ageMs: number; wasInSyncBefore: boolean }) {
  const cluster = new Cluster(replicaConfig({ deleteRetentionMs: dayMs }))
  const nowMs = cluster.clock.wallMs()
  for (const node of cluster.nodes) node.brokerEpoch = cluster.controller.register(node.id)
  for (const { logs } of cluster.nodes) {
    const log = logs.create({
      topicId,
      topicName: 'orders',
      partition: 0,
      config: defaultLogConfig,
    })
    log.appendAsLeader(keyed('deleted', 'value', nowMs - options.ageMs), 0)
  }
  cluster.node(3).isCutOff = !options.wasInSyncBefore
  cluster.controller.createTopic(topicId, 'orders', [[1, 2, 3]])
  await cluster.clock.run(10)
  await cluster.cutOff(3)
  cluster.controller.fence(3)
  const leader = cluster.log(2)
  const config = {
    ...leader.config,
    cleanupCompact: true,
    minCleanableDirtyRatio: 0,
    deleteRetentionMs: 0,
  }
  // The first pass gives the tombstone its horizon, and the second removes it.
  for (const batch of [keyed('deleted', null, nowMs), keyed('kept', 'value', nowMs)]) {
    expect(await cluster.appendWithin(100, 1, { batch, header: readBatchHeader(batch, 0) })).toBe(0)
    leader.roll()
    const pass = leader.startCompaction(leader.logEndOffset, cluster.clock.wallMs(), true, config)
    while (pass?.step());
  }
  cluster.node(3).isCutOff = false
  cluster.elect(2)
  await cluster.clock.run(100)
  expect(cluster.log(3).logEndOffset).toBe(leader.logEndOffset)
  return cluster
}

test('a follower that may have lost a tombstone, which its leader no longer has, does not keep the deleted key', async () => {
  const cluster = await returnAfterCompaction({ ageMs: 2 * dayMs, wasInSyncBefore: false })
  const log = cluster.log(3)
  const records = log.read(0, { maxBytes: 1e6, endOffset: log.logEndOffset, minOneBatch: true })
  expect(Buffer.from(records).includes('deleted')).toBe(false)
  expect(cluster.node(3).phrases.filter(phrase => phrase === anew)).toHaveLength(1)
})

test.each([
  ['is younger than delete.retention.ms', { ageMs: dayMs / 2, wasInSyncBefore: false }],
  ['has been in sync since its start', { ageMs: 2 * dayMs, wasInSyncBefore: true }],
])('a follower keeps a log that %s', async (_, options) => {
  const cluster = await returnAfterCompaction(options)
  expect(cluster.node(3).phrases).not.toContain(anew)
})
