import { apis } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { batchOf, TestCluster } from '@trimaran/test-support/broker/test-cluster'

const set = (cluster, resourceName, key, value) =>
  cluster.controller.commit([{ kind: 'config', resourceType: 'broker', resourceName, key, value }])

async function responseOf(cluster, pending) {
  await cluster.clock.run(10)
  return pending
}

/** Writes an obsolete record into a closed segment. Returns a function that checks for it. */
async function withObsoleteRecord(cluster) {
  await cluster.addTopic('orders')
  cluster.setTopicConfig('orders', 'cleanup.policy', 'compact')
  cluster.setTopicConfig('orders', 'segment.bytes', '1048576')
  await cluster.clock.run(10)
  const client = cluster.client()
  for (const value of ['obsolete', 'x'.repeat(600_000), 'y'.repeat(600_000)])
    await responseOf(cluster, client.produce('orders', batchOf([value], { key: 'k' })))
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
  const topics = [{ topic: 'orders', partitions }]
  const request = { replicaId: -1, maxWaitMs: 0, minBytes: 1, maxBytes: 1000, topics }
  return async () => {
    const { responses } = await responseOf(cluster, client.call(apis.fetch, 11, request))
    return Buffer.from(responses[0].partitions[0].records).includes('obsolete')
  }
}

test.each([true, false])(
  'log.cleaner.backoff.ms changes the current wait, with log.cleaner.enable=%s',
  async isEnabled => {
    const properties = { 'log.cleaner.enable': String(isEnabled) }
    await using cluster = await TestCluster.start({ properties })
    const hasObsoleteRecord = await withObsoleteRecord(cluster)
    set(cluster, '', 'log.cleaner.backoff.ms', '9223372036854775807')
    await cluster.clock.run(40_000)
    expect(await hasObsoleteRecord()).toBe(true)
    set(cluster, '1', 'log.cleaner.backoff.ms', '30000')
    await cluster.clock.run(1000)
    expect(await hasObsoleteRecord()).toBe(!isEnabled)
  },
)

test('producer.id.expiration.ms applies to the producers that a partition already has', async () => {
  const properties = { 'producer.id.expiration.check.interval.ms': '1000' }
  await using cluster = await TestCluster.start({ properties })
  await cluster.addTopic('orders')
  cluster.setTopicConfig('orders', 'retention.ms', '-1')
  const client = cluster.client()
  const batch = batchOf(['a'], { producerId: 7, producerEpoch: 0, baseSequence: 0 })
  await responseOf(cluster, client.produce('orders', batch))
  const producersLater = async () => {
    await cluster.clock.run(5000)
    const request = { topics: [{ name: 'orders', partitionIndexes: [0] }] }
    const { topics } = await client.call(apis.describeProducers, 0, request)
    return topics[0].partitions[0].activeProducers
  }
  set(cluster, '2', 'producer.id.expiration.ms', '1000')
  expect(await producersLater()).toHaveLength(1)
  set(cluster, '', 'producer.id.expiration.ms', '1000')
  expect(await producersLater()).toEqual([])
})
