/**
 * Records that a follower truncates, or that the metadata unassigns, are quarantined rather than
 * destroyed.
 */
import type { BrokerId } from '@trimaran/common'
import { defaultLogConfig } from '@trimaran/log/testing'
import { emptyImage } from '@trimaran/metadata'
import { deltaBetween } from '@trimaran/test-support/metadata/snapshots'
import { expect, test } from 'vitest'
import {
  batchOf,
  Cluster,
  startedCluster,
  topicId,
} from '@trimaran/test-support/replication/replica-cluster'

const straysOf = (cluster: Cluster, id: BrokerId) => [...cluster.node(id).logs.strayDirectories()]

async function withRecords(): Promise<Cluster> {
  const cluster = await startedCluster()
  for (let at = 0; at < 3; at++) await cluster.appendWithin(600, 1)
  return cluster
}

/** Broker 2 loses records without knowing it, and leads. */
function electAfterLoss(cluster: Cluster, keeps = 1): void {
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, leader: -1 })
  cluster.log(2).truncateTo(keeps)
  cluster.replica(2).clampHighWatermark()
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, leader: 2 })
}

test.each([0, 1])(
  'a follower quarantines committed records that its leader is missing, from offset %i on',
  async keeps => {
    const cluster = await withRecords()
    electAfterLoss(cluster, keeps)
    await cluster.clock.run(1_000)
    for (const id of [1, 3]) {
      expect(cluster.replica(id)).toMatchObject({ logEndOffset: keeps })
      const [stray] = straysOf(cluster, id)
      expect(stray).toMatchObject({ reason: 'cut', firstOffset: keeps, endOffset: 3 })
      const { disk, phrases } = cluster.node(id)
      const segment = `${stray.path}/${String(keeps).padStart(20, '0')}.log`
      expect(disk.content(segment)).toHaveLength(stray.sizeBytes)
      expect(phrases).toContain('committed records are lost')
      expect(cluster.node(id).emitted).toMatchObject([
        {
          kind: 'log.truncated',
          facts: { leader: 2, from: 3, to: keeps },
          cost: { lostRecords: 3 - keeps },
        },
      ])
    }
  },
)

test('a log that is too corrupt to truncate is quarantined as a loss in full', async () => {
  const cluster = await withRecords()
  cluster
    .node(3)
    .disk.corruptFile(`data/orders-0/${'0'.repeat(20)}.log`, bytes => bytes.fill(0, 0, 70))
  electAfterLoss(cluster)
  await cluster.clock.run(8_000)
  expect(cluster.replica(3)).toMatchObject({ logEndOffset: 1 })
  expect(straysOf(cluster, 3)).toMatchObject([{ reason: 'cut', firstOffset: 0, endOffset: 3 }])
})

test('the tail truncated after a failover is kept, and is not a loss', async () => {
  const cluster = await withRecords()
  await cluster.cutOff(1)
  await cluster.appendWithin(10, 1, { acks: 1 })
  cluster.node(1).isCutOff = false
  cluster.elect(2)
  await cluster.clock.run(1_000)
  expect(straysOf(cluster, 1)).toMatchObject([{ reason: 'tail', firstOffset: 3, endOffset: 4 }])
  expect(cluster.node(1).phrases).not.toContain('committed records are lost')
  expect(cluster.node(1).emitted.map(({ facts, cost }) => [facts.records, cost])).toEqual([[1, {}]])
})

/** Broker 1 was killed before it had checkpointed the commit of a record that broker 2 lacks. */
async function returnAfterElection(isUnclean: boolean, prepareLeader = (_: Cluster) => {}) {
  const cluster = new Cluster()
  for (const node of cluster.nodes) node.brokerEpoch = cluster.controller.register(node.id)
  const killed = cluster.node(1)
  const log = { topicId, topicName: 'orders', partition: 0, config: defaultLogConfig }
  killed.logs.create(log).appendAsLeader(batchOf(1), 0)
  const before = cluster.controller.image
  killed.held = []
  cluster.controller.createTopic(topicId, 'orders', [[2, 1]])
  const change = { kind: 'partitionChange', topicId, partition: 0 } as const
  cluster.commit({ ...change, leader: 2, isr: [2], recovering: isUnclean })
  cluster.commit({ ...change, recovering: false })
  prepareLeader(cluster)
  const { image } = cluster.controller
  killed.held = null
  killed.manager.onMetadata(deltaBetween(before, image), image)
  await cluster.clock.run(1_000)
  return cluster
}

test('after an unclean election, records above a checkpointed high watermark do not expire', async () => {
  const cluster = await returnAfterElection(true)
  const stray = { reason: 'uncleanElection', firstOffset: 0, endOffset: 1, highWatermark: 0 }
  expect(straysOf(cluster, 1)).toMatchObject([stray])
  expect(cluster.node(1).phrases).toContain('records that may have been committed are lost')
})

test.each([
  ['a failover', () => {}],
  ['the election of an unverified log', cluster => (cluster.replica(2).unverifiedEpoch = 1)],
])('after %s, records above a checkpointed high watermark are a tail', async (_, prepare) => {
  const cluster = await returnAfterElection(false, prepare)
  expect(straysOf(cluster, 1)).toMatchObject([{ reason: 'tail', firstOffset: 0, endOffset: 1 }])
})

test('a follower does not truncate until it has space for the quarantine copy', async () => {
  const cluster = await withRecords()
  let usableBytes = 100
  cluster.node(1).disk.volume = () => Promise.resolve({ totalBytes: 1e9, usableBytes })
  electAfterLoss(cluster)
  await cluster.clock.run(5_000)
  expect(cluster.replica(1)).toMatchObject({ logEndOffset: 3 })
  expect(cluster.node(1).phrases).toContain('not enough disk space to quarantine records')
  usableBytes = 1e9
  await cluster.clock.run(5_000)
  expect(cluster.replica(1)).toMatchObject({ logEndOffset: 1 })
  expect(cluster.node(1).retired('stray')).toBe(1)
})

test('a follower that is elected during the copy keeps its log and no stray directory', async () => {
  const cluster = await withRecords()
  const { promise, resolve } = Promise.withResolvers<null>()
  cluster.node(1).disk.volume = () => promise
  electAfterLoss(cluster)
  await cluster.clock.run(100)
  expect(cluster.node(1).retired('stray')).toBe(1)
  cluster.elect(1)
  resolve(null)
  await cluster.clock.run(1_000)
  expect(cluster.replica(1)).toMatchObject({ logEndOffset: 3 })
  expect(cluster.node(1).retired('stray')).toBe(0)
})

test('a topic that leaves the metadata without a deletion is quarantined', async () => {
  const cluster = await withRecords()
  // The snapshot of a quorum that was bootstrapped again may be missing a topic.
  const { image } = cluster.controller
  const without = { ...emptyImage, brokers: image.brokers }
  cluster.node(1).manager.onMetadata(deltaBetween(image, without), without)
  expect(straysOf(cluster, 1)).toMatchObject([{ reason: 'unknownTopic', endOffset: 3 }])
})

test('a reassigned replica is deleted only if the others are known to have its records', async () => {
  const cluster = await withRecords()
  await cluster.cutOff(3)
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, leader: 2, isr: [1, 2] })
  await cluster.clock.run(1_000)
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, replicas: [2], isr: [2] })
  expect(straysOf(cluster, 1)).toEqual([])
  expect(straysOf(cluster, 3)).toMatchObject([{ reason: 'moved' }])
})
