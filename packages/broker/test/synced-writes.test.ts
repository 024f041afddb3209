import { consumerOffsetsTopic, transactionStateTopic } from '@trimaran/metadata'
import { TestCluster } from '@trimaran/test-support/broker/test-cluster'
import { expect, test } from 'vitest'
import { syncedTransactionWrites } from '../src/config/synced-writes.ts'

const unlimited = '9223372036854775807'

async function syncsByDefault(cluster: TestCluster): Promise<boolean> {
  await cluster.clock.run(10)
  const [replica] = cluster.broker(1).partitions()
  return replica.config.syncsOnOneMachine
}

test.each([
  [{}, true],
  [{ 'log.flush.scheduler.interval.ms': '1000' }, true],
  // The followers may lack this setting, and must not sync less than they would by default.
  [{ 'log.flush.interval.messages': '1' }, true],
  [{ 'log.flush.interval.messages': unlimited }, false],
  [{ 'log.flush.interval.ms': '1000' }, false],
])('with the broker settings %j, the default sync is %s', async (properties, expected) => {
  await using cluster = await TestCluster.start({ properties })
  await cluster.addTopic('orders')
  expect(await syncsByDefault(cluster)).toBe(expected)
})

test.each(['flush.messages', 'flush.ms'])(
  'an explicit %s opts a topic out, even with the default value, until it is removed',
  async key => {
    await using cluster = await TestCluster.start()
    await cluster.addTopic('orders')
    cluster.setTopicConfig('orders', key, unlimited)
    expect(await syncsByDefault(cluster)).toBe(false)
    cluster.setTopicConfig('orders', key, null)
    expect(await syncsByDefault(cluster)).toBe(true)
  },
)

test("a topic's flush.messages=1 covers transaction state, markers and offsets", async () => {
  await using cluster = await TestCluster.start()
  await cluster.addTopic('orders')
  await cluster.addTopic('_schemas')
  const isSynced = syncedTransactionWrites({ properties: new Map() })
  const writes = {
    state: [transactionStateTopic, { isControl: false }],
    marker: ['other', { isControl: true, isTransactional: true }],
    offsets: [consumerOffsetsTopic, { isControl: false, isTransactional: true }],
    plainOffsets: [consumerOffsetsTopic, { isControl: false, isTransactional: false }],
    records: ['other', { isControl: false, isTransactional: true }],
  }
  const synced = () =>
    Object.keys(writes).filter(name => isSynced(cluster.controller.image, ...writes[name]))
  cluster.setTopicConfig('_schemas', 'flush.messages', '1')
  expect(synced()).toEqual([])
  cluster.setTopicConfig('orders', 'flush.messages', '1')
  expect(synced()).toEqual(['state', 'marker', 'offsets'])
  cluster.setTopicConfig('orders', 'flush.messages', null)
  expect(synced()).toEqual([])
})
