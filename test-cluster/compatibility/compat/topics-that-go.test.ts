import { afterEach, expect, test } from 'vitest'
import { type LocalCluster, startCluster, type StartClusterOptions } from 'trimaran'
import { kafkaJs } from '../../support/kafkajs.ts'
import { OnePartition } from '../../support/one-partition.ts'
import { until } from '../../support/run.ts'

/** Deletes and recreates topics and replicas while something else goes wrong. */

let cluster: LocalCluster
let topics: OnePartition
afterEach(async () => {
  await topics.client.close()
  await cluster.stop()
})

/** One retention check and one pass of the cleaner end within this time. */
const cleanedMs = 3000
const config = {
  'log.cleaner.backoff.ms': '100',
  'log.segment.bytes': '1048576',
  'log.retention.check.interval.ms': '500',
  'offsets.topic.num.partitions': '1',
}

async function begin(options: StartClusterOptions = {}): Promise<void> {
  cluster = await startCluster({ ...options, config: { ...config, ...options.config } })
  topics = new OnePartition(cluster)
}

const compacts = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' }
const create = (name: string, replicationFactor: number, isCompacted = false) =>
  cluster.createTopic({
    name,
    partitions: 1,
    replicationFactor,
    configs: { 'segment.ms': '1000', ...(isCompacted ? compacts : {}) },
  })
const values = (...all: string[]) => all.map(value => ({ key: 'k', value }))

test('a node that was down while a topic was recreated restores nothing of the old one', async () => {
  await begin()
  await create('orders', 3)
  await topics.put('orders', values('old', 'old', 'old'))
  await topics.isOn('orders', [1, 2, 3])
  await cluster.kill(3)
  await topics.delete('orders')
  await create('orders', 2)
  await topics.put('orders', values('new'))
  await topics.move('orders', [3, 1])
  await cluster.restart(3)
  await topics.isOn('orders', [1, 3])
  await cluster.stop(1)
  expect(await topics.read('orders')).toEqual(['0:k=new'])
})

test.each([false, true])(
  'a partition that left a node comes back to it with all that was written meanwhile (compacted: %s)',
  async isCompacted => {
    await begin()
    await create('orders', 3, isCompacted)
    await topics.put('orders', values('1', '2'))
    await topics.isOn('orders', [1, 2, 3])
    // The partition leaves node 3 and returns while the node is down, so the node finds its old
    // directory.
    await cluster.kill(3)
    await topics.move('orders', [1, 2])
    await topics.isOn('orders', [1, 2])
    await topics.put('orders', values('3'))
    await topics.move('orders', [1, 2, 3])
    await cluster.restart(3)
    await topics.isOn('orders', [1, 2, 3])
    // The partition leaves node 3 and returns while the node runs.
    await topics.move('orders', [1, 2])
    await topics.isOn('orders', [1, 2])
    await cluster.clock.advance(cleanedMs)
    await topics.put('orders', values('4'))
    await cluster.clock.advance(cleanedMs)
    await topics.move('orders', [3])
    await topics.isOn('orders', [3])
    const all = ['0:k=1', '1:k=2', '2:k=3', '3:k=4']
    expect(await topics.read('orders')).toEqual(isCompacted ? all.slice(-1) : all)
  },
)

test('a compacted partition whose last records are gone is copied to its end', async () => {
  await begin()
  await create('orders', 2)
  await topics.put('orders', values('1'))
  await topics.put('orders', [{ value: 'no key' }])
  await topics.configure('orders', compacts)
  await cluster.clock.advance(cleanedMs)
  await cluster.clock.advance(cleanedMs)
  expect(await topics.read('orders')).toEqual(['0:k=1'])
  await topics.move('orders', [1, 2, 3])
  await topics.isOn('orders', [1, 2, 3])
})

test('a client that tracks only record offsets gets past ranges that compaction emptied', async () => {
  await begin({ nodes: 1, config: { 'group.initial.rebalance.delay.ms': '0' } })
  await create('orders', 1, true)
  const large = 'x'.repeat(600_000)
  await topics.put('orders', [{ key: 'first', value: large }])
  await topics.put('orders', values('old'))
  await cluster.clock.advance(cleanedMs)
  await topics.put('orders', [{ key: 'second', value: large }])
  await topics.put('orders', values('new'))
  await cluster.clock.advance(cleanedMs)
  await topics.put('orders', [{ key: 'last', value: '1' }])
  const consumer = kafkaJs([cluster.bootstrapServers]).consumer({
    groupId: 'billing',
    maxWaitTimeInMs: 100,
  })
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  const keys: string[] = []
  await consumer.run({ eachMessage: async ({ message }) => void keys.push(String(message.key)) })
  await until('all are read', () => keys.includes('last'))
  await consumer.disconnect()
  expect(keys).toEqual(['first', 'second', 'k', 'last'])
})

test('a deleted key stays deleted on a node that was down for longer than delete.retention.ms', async () => {
  await begin()
  await create('orders', 3, true)
  await topics.configure('orders', { 'delete.retention.ms': '0' })
  await topics.put('orders', values('1'))
  await topics.isOn('orders', [1, 2, 3])
  await cluster.kill(3)
  await topics.put('orders', [{ key: 'k', value: null }])
  for (const value of ['1', '2', '3']) {
    await cluster.clock.advance(cleanedMs)
    await topics.put('orders', [{ key: 'other', value }])
  }
  await cluster.restart(3)
  await topics.move('orders', [3])
  await topics.isOn('orders', [3])
  for (const value of ['4', '5', '6']) {
    await cluster.clock.advance(cleanedMs)
    await topics.put('orders', [{ key: 'other', value }])
  }
  expect((await topics.read('orders')).filter(record => record.includes('k='))).toEqual([])
})

test('a batch above the present size limit of its topic is still read, copied and compacted', async () => {
  await begin({ config: { 'log.segment.bytes': '20000000' } })
  await create('orders', 2, true)
  await topics.configure('orders', { 'max.message.bytes': '10000000' })
  const large = Array.from({ length: 300_000 }, (_, at) => at).join()
  await topics.put('orders', [...values('old'), { key: 'large', value: large }])
  await topics.put('orders', [{ key: 'packed', value: large }], 'zstd')
  await topics.configure('orders', {
    'max.message.bytes': '1000',
    'segment.bytes': '1048576',
    'compression.type': 'gzip',
  })
  await expect(topics.put('orders', values(large))).rejects.toThrow('MESSAGE_TOO_LARGE')
  await topics.put('orders', values('new'))
  await cluster.clock.advance(cleanedMs)
  await topics.put('orders', [{ key: 'last', value: '1' }])
  await cluster.clock.advance(cleanedMs)
  await topics.move('orders', [3])
  await topics.isOn('orders', [3])
  await cluster.kill(3)
  await cluster.restart(3)
  expect(await topics.read('orders')).toEqual([
    `1:large=${large.length}`,
    `2:packed=${large.length}`,
    '3:k=new',
    '4:last=1',
  ])
})

test('a group restarts on a recreated topic, even if its coordinator was down at the time', async () => {
  await begin()
  await create('orders', 3)
  await topics.put('orders', values('old', 'old', 'old'))
  await topics.commit('billing', 'orders', 3)
  cluster.pause(cluster.leaderOf('__consumer_offsets', 0) as number)
  await topics.delete('orders')
  await create('orders', 2)
  await cluster.clock.advance(20_000)
  await topics.put('orders', values('1', '2', '3', '4'))
  expect(await topics.committed('billing', 'orders')).toBe(-1)
})

test.each([1, 3])(
  'offsets of groups outlive compaction, the expiry of others, and a kill of all %i nodes',
  async nodes => {
    const minuteMs = 60_000
    await begin({
      nodes,
      config: { 'offsets.retention.minutes': '1', 'offsets.retention.check.interval.ms': '1000' },
    })
    await create('orders', nodes)
    const groups = ['a', 'b', 'c']
    for (let offset = 0; offset < 20; offset++)
      for (const group of groups) await topics.commit(group, 'orders', offset)
    await topics.configure('__consumer_offsets', {
      'segment.ms': '1000',
      'min.cleanable.dirty.ratio': '0',
      'delete.retention.ms': '0',
    })
    const committed = () => Promise.all(groups.map(group => topics.committed(group, 'orders')))
    const killAll = async () => {
      await Promise.all(cluster.nodeIds.map(id => cluster.kill(id)))
      await Promise.all(cluster.nodeIds.map(id => cluster.restart(id)))
    }
    await cluster.clock.advance(cleanedMs)
    await killAll()
    expect(await committed()).toEqual([19, 19, 19])
    await cluster.clock.advance(minuteMs / 2)
    await topics.commit('b', 'orders', 30)
    await cluster.clock.advance(minuteMs / 2)
    expect(await committed()).toEqual([-1, 30, -1])
    await cluster.clock.advance(cleanedMs)
    await topics.commit('b', 'orders', 31)
    await cluster.clock.advance(cleanedMs)
    await killAll()
    expect(await committed()).toEqual([-1, 31, -1])
  },
)
