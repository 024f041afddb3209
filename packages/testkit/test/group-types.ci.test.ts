import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterClient, earliest, ShareConsumer, TransactionalProducer } from '@trimaran/client'
import { Subscription } from '@trimaran/client/subscription'
import { afterAll, afterEach, describe, expect, onTestFinished, test } from 'vitest'
import { startCluster } from '../src/local-cluster.ts'

const cluster = await startCluster({
  nodes: 1,
  config: { 'group.consumer.heartbeat.interval.ms': 20 },
})
const soon = { interval: 5, timeout: 10_000 }
afterEach(() => cluster.reset())
afterAll(() => cluster.stop())

const values = (count: number, partition?: number) =>
  Array.from({ length: count }, (_, at) => ({ value: `${at}`, partition }))

/** Reads `orders` in the background, and commits only at a rebalance and at its end. */
function consumer(groupId = 'billing') {
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  const callbacks: string[] = []
  const read: string[] = []
  const log = (what: string) => partitions =>
    void callbacks.push(`${what} ${partitions.map(({ partition }) => partition).toSorted()}`)
  const subscription = new Subscription(client, {
    findTopics: async () => [await client.topic('orders')],
    groupId,
    readCommitted: false,
    autoOffsetReset: earliest,
    autoCommitMs: 600_000,
    member: { protocol: 'consumer', remoteAssignor: 'uniform' },
    onOffsetReset: () => {},
    onAssigned: log('assigned'),
    onRevoked: log('revoked'),
  })
  const state = { isStopped: false }
  const running = (async () => {
    while (!state.isStopped) {
      for (const record of await subscription.poll(5)) {
        read.push(`${record.partition}@${record.offset}`)
        subscription.markProcessed(record)
      }
    }
    await subscription.close()
  })().finally(() => client.close())
  const stop = (): Promise<void> => Object.assign(state, { isStopped: true }) && running
  onTestFinished(stop)
  return { callbacks, read, stop }
}

describe('a consumer group', () => {
  test('reassigns as few partitions as possible, with their offsets, and the waits observe it', async () => {
    await cluster.createTopic({
      name: 'orders',
      partitions: 2,
      records: [...values(1, 0), ...values(1, 1)],
    })
    const first = consumer()
    await expect.poll(() => first.read, soon).toHaveLength(2)
    expect(cluster.lagOf('billing')).toBe(2)
    const second = consumer()
    await cluster.until.members('billing', 2)
    await expect.poll(() => second.callbacks, soon).toHaveLength(1)
    const moved = second.callbacks[0].at(-1)
    expect(first.callbacks).toEqual(['assigned 0,1', `revoked ${moved}`])
    await cluster.produce('orders', ...values(1, Number(moved)))
    await expect.poll(() => second.read, soon).toEqual([`${moved}@1`])
    await Promise.all([first.stop(), second.stop()])
    await cluster.until.consumed('billing')
    expect(cluster.membersOf('billing')).toBe(0)
  })

  test('lets a fenced member rejoin, without committing its earlier progress', async () => {
    await cluster.createTopic({ name: 'orders', partitions: 1, records: values(1) })
    const member = consumer()
    await expect.poll(() => member.read, soon).toHaveLength(1)
    cluster.failNext({ api: 'consumerGroupHeartbeat', error: 'FENCED_MEMBER_EPOCH' })
    await expect.poll(() => member.read, soon).toEqual(['0@0', '0@0'])
    expect(member.callbacks).toEqual(['assigned 0', 'revoked 0', 'assigned 0'])
    await member.stop()
  })

  test('keeps a member whose responses are lost', async () => {
    await cluster.createTopic({ name: 'orders', partitions: 1, records: values(1) })
    cluster.failNext({ api: 'consumerGroupHeartbeat', after: 'stored', times: 2 })
    const member = consumer()
    await expect.poll(() => member.read, soon).toEqual(['0@0'])
    expect([member.callbacks, cluster.membersOf('billing')]).toEqual([['assigned 0'], 1])
    await member.stop()
  })
})

describe('a share group', () => {
  const queue = async (count: number) => {
    await cluster.createTopic({ name: 'jobs', partitions: 1, records: values(count) })
    await cluster.configureGroup('workers', { 'share.auto.offset.reset': 'earliest' })
  }
  const worker = (more = {}) =>
    cluster.connect(ShareConsumer, { groupId: 'workers', topics: ['jobs'], ...more })
  const deliveries = records => records.map(each => `${each.offset}×${each.deliveryCount}`)

  test('redelivers released and abandoned records, and the lag counts unfinished ones', async () => {
    await queue(5)
    const first = worker()
    const [left, accepted, released, rejected, renewed] = await first.poll(soon.timeout)
    expect([cluster.membersOf('workers'), cluster.lagOf('workers')]).toEqual([1, 5])
    first.acknowledge(accepted)
    first.acknowledge(released, 'release')
    first.acknowledge(rejected, 'reject')
    first.acknowledge(renewed, 'renew')
    expect(await first.commit()).toEqual([])
    expect([left.offset, cluster.lagOf('workers', 'jobs')]).toEqual([0, 3])
    await expect(cluster.until.consumed('workers', 'jobs', { timeoutMs: 0 })).rejects.toThrow(
      'group workers to commit all of topic jobs, but 3 records are left',
    )
    await first.close()
    const second = worker()
    const again = await second.poll(soon.timeout)
    expect(deliveries(again)).toEqual(['0×2', '2×2', '4×2'])
    for (const record of again) second.acknowledge(record)
    await second.close()
    await cluster.until.consumed('workers')
  })

  test('skips offsets that compaction has removed', async () => {
    const records = ['a', 'a', 'b', 'b'].map(key => ({ key, value: key }))
    const configs = { 'cleanup.policy': 'compact' }
    await queue(0)
    await cluster.createTopic({ name: 'table', partitions: 1, configs, records })
    await cluster.compact('table')
    const member = worker({ topics: ['table'] })
    const got = await member.poll(soon.timeout)
    expect(deliveries(got)).toEqual(['1×1', '3×1'])
    for (const record of got) member.acknowledge(record)
    await member.commit()
    expect(cluster.lagOf('workers')).toBe(0)
  })

  test('has no lag for markers, nor with read_committed for aborted records', async () => {
    await queue(0)
    await cluster.configureGroup('workers', { 'share.isolation.level': 'read_committed' })
    const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
    onTestFinished(() => client.close())
    const producer = await TransactionalProducer.open(client, { transactionalId: 'shop' })
    for (const end of ['commit', 'abort']) {
      await producer.send('jobs', 0, [{ key: null, value: null }])
      await producer[end]()
    }
    await cluster.records('jobs')
    const member = worker()
    const got = await member.poll(soon.timeout)
    expect([deliveries(got), cluster.lagOf('workers')]).toEqual([['0×1'], 1])
    member.acknowledge(got[0])
    await member.close()
    expect(cluster.lagOf('workers')).toBe(0)
  })

  test('delivers a record to another member when its lock expires, and rejects the first member', async () => {
    await queue(1)
    await cluster.configureGroup('workers', { 'share.record.lock.duration.ms': 1000 })
    const [slow, next] = [worker(), worker()]
    const [record] = await slow.poll(soon.timeout)
    await cluster.clock.advance(record.lockMs)
    expect(deliveries(await next.poll(soon.timeout))).toEqual(['0×2'])
    slow.acknowledge(record)
    expect((await slow.commit())[0].reason).toContain('INVALID_RECORD_STATE')
  })

  test('reports a failed acknowledgement, even if it was sent by a poll', async () => {
    await queue(1)
    const member = worker()
    member.acknowledge((await member.poll(soon.timeout))[0])
    cluster.failNext({ api: 'shareAcknowledge', error: 'NOT_LEADER_OR_FOLLOWER' })
    expect(deliveries(await member.poll(soon.timeout))).toEqual(['0×2'])
    expect(await member.commit()).toEqual([
      { topic: 'jobs', partition: 0, reason: expect.stringContaining('NOT_LEADER_OR_FOLLOWER') },
    ])
    expect(await member.commit()).toEqual([])
  })

  test('is gone after a reset, with its members, its progress and its settings', async () => {
    await queue(1)
    const { bootstrapServers } = cluster
    await using stray = new ShareConsumer({
      bootstrapServers,
      groupId: 'workers',
      topics: ['jobs'],
    })
    await stray.poll(soon.timeout)
    await cluster.reset()
    expect(cluster.groupIds()).toEqual([])
    await cluster.createTopic({ name: 'jobs', partitions: 1, records: values(1) })
    const next = worker()
    const polled = next.poll(soon.timeout)
    while (cluster.lagOf('workers') !== 0) await sleep(5)
    await cluster.produce('jobs', { value: 'new' })
    expect(deliveries(await polled)).toEqual(['1×1'])
  })

  test('lets a member rejoin that it removed during the join', async () => {
    await queue(1)
    cluster.failNext({ api: 'shareGroupHeartbeat', error: 'UNKNOWN_MEMBER_ID' })
    expect(deliveries(await worker().poll(soon.timeout))).toEqual(['0×1'])
  })

  test('reports invalid calls', async () => {
    expect(() => worker({ topics: 'jobs' })).toThrow("needs topics, as in topics: ['jobs']")
    expect(() => worker({ maxRecords: 0 })).toThrow('maxRecords must be an integer from 1')
    expect(() => worker().acknowledge({ offset: 0 })).toThrow("returned by this consumer's poll")
    await expect(cluster.configureGroup('workers', { 'auto.offset.reset': 'x' })).rejects.toThrow(
      /configureGroup: .*auto\.offset\.reset/,
    )
    await expect(
      cluster.configureGroup('workers', { 'share.delivery.count.limit': 99 }),
    ).rejects.toThrow(/group workers: .*limit must be less/)
    await queue(0)
    cluster.failNext({ api: 'shareGroupHeartbeat', error: 'GROUP_AUTHORIZATION_FAILED' })
    await expect(worker().poll()).rejects.toThrow('Not authorized to access group: workers')
  })
})
