import { expect, test } from 'vitest'
import type { NodeId } from '@trimaran/common'
import { apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import type { Cluster } from '@trimaran/testkit'
import {
  leaderClient,
  produceSomewhere,
  start,
  until,
} from '@trimaran/test-support/testkit/clusters'

const dayMs = 86_400_000

interface Sent {
  readonly key?: string
  readonly value: string | null
  readonly ageMs?: number
}

/** Sends each record in a batch of its own, which all replicas acknowledge. */
async function send(cluster: Cluster, topic: string, records: readonly Sent[]): Promise<void> {
  const client = leaderClient(cluster, topic, 0)
  for (const { key, value, ageMs = 0 } of records) {
    const timestampMs = cluster.clock.nowMs() - ageMs
    const batch = encodeBatch({
      records: [
        {
          key: key === undefined ? null : Buffer.from(key),
          value: value === null ? null : Buffer.from(value),
          headers: [],
          timestampMs,
        },
      ],
    })
    const { responses } = await client.request(apis.produce, 9, {
      transactionalId: null,
      acks: -1,
      timeoutMs: 5_000,
      topicData: [{ name: topic, partitionData: [{ index: 0, records: batch }] }],
    })
    expect(responses[0]?.partitionResponses[0]?.errorCode).toBe(errorCodes.NONE)
  }
}

const valuesIn = async (cluster: Cluster, topic: string, offset = 0): Promise<string[]> =>
  (await leaderClient(cluster, topic, 0).consume(topic, 0, offset)).values

test('after compact, consumers read only the last value of each key, whichever node leads', async () => {
  const cluster = await start()
  const configs = { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': dayMs }
  await cluster.createTopic({ name: 'prices', partitions: 1, configs })
  const all = ['1', '2', '3'].flatMap(value => ['tea', 'milk'].map(key => ({ key, value })))
  await send(cluster, 'prices', all)
  expect(await valuesIn(cluster, 'prices')).toHaveLength(6)
  await cluster.compact('prices')
  expect(await valuesIn(cluster, 'prices')).toEqual(['3', '3'])
  await send(cluster, 'prices', [{ key: 'tea', value: '4' }])
  await cluster.compact('prices')
  expect(await valuesIn(cluster, 'prices')).toEqual(['3', '4'])
  const leader = cluster.leaderOf('prices', 0) as NodeId
  await cluster.kill(leader)
  await until(() => cluster.lagOf('nobody', 'prices') === 7)
  expect(await valuesIn(cluster, 'prices')).toEqual(['3', '4'])
})

test('compact removes an expired tombstone at the end of a topic', async () => {
  const cluster = await start({ nodes: 1 })
  const configs = { 'cleanup.policy': 'compact', 'delete.retention.ms': dayMs }
  await cluster.createTopic({ name: 'prices', partitions: 1, configs })
  await send(cluster, 'prices', [
    { key: 'milk', value: '1' },
    { key: 'tea', value: '2' },
    { key: 'tea', value: null },
  ])
  const countAfterCompact = async () => {
    await cluster.compact('prices')
    return (await valuesIn(cluster, 'prices')).length
  }
  expect(await countAfterCompact()).toBe(2)
  expect(await countAfterCompact()).toBe(2)
  await cluster.clock.jump(cluster.clock.nowMs() + dayMs)
  expect(await countAfterCompact()).toBe(1)
})

test('compact and expire reject a topic with a different cleanup.policy', async () => {
  const cluster = await start({ nodes: 1 })
  await cluster.createTopic({ name: 'orders' })
  await cluster.createTopic({ name: 'prices', configs: { 'cleanup.policy': 'compact' } })
  await expect(cluster.compact('orders')).rejects.toThrow(
    "topic orders has cleanup.policy=delete; create it with configs: { 'cleanup.policy': 'compact' }",
  )
  await expect(cluster.expire('prices')).rejects.toThrow('topic prices has cleanup.policy=compact')
  await expect(cluster.expire('returns')).rejects.toThrow('expire: there is no topic returns')
})

test('expire removes exactly the records beyond the retention by time and by size', async () => {
  const cluster = await start()
  await cluster.createTopic({ name: 'orders', partitions: 1, configs: { 'retention.ms': dayMs } })
  await send(cluster, 'orders', [
    { value: 'old', ageMs: 2 * dayMs },
    { value: 'young', ageMs: dayMs / 2 },
    { value: 'new' },
  ])
  await cluster.expire('orders')
  expect(await valuesIn(cluster, 'orders', 1)).toEqual(['young', 'new'])
  expect(cluster.lagOf('nobody', 'orders')).toBe(2)
  await cluster.clock.jump(cluster.clock.nowMs() + 0.6 * dayMs)
  await cluster.expire('orders')
  expect(cluster.lagOf('nobody', 'orders')).toBe(1)
  await cluster.createTopic({ name: 'few', partitions: 1, configs: { 'retention.bytes': 1_000 } })
  const value = 'x'.repeat(400)
  await send(cluster, 'few', [{ value }, { value }, { value }, { value }, { value }])
  await cluster.expire('few')
  expect(cluster.lagOf('nobody', 'few')).toBe(3)
})

// Retried because the cluster clock is compared with the wall clock to within 100 ms.
test(
  'a jump of the date by a week fences no node, and deletes old records',
  { retry: 1 },
  async () => {
    const cluster = await start()
    await cluster.createTopic({ name: 'orders', partitions: 1 })
    await send(cluster, 'orders', [{ value: 'old' }])
    const { image } = cluster.node(1)
    const epochs = [1, 2, 3].map(nodeId => image.brokers.get(nodeId)?.epoch)
    const startedMs = performance.now()
    const to = new Date(Date.now() + 8 * dayMs)
    await cluster.clock.jump(to)
    expect(performance.now() - startedMs).toBeLessThan(500)
    expect(cluster.clock.nowMs() - to.getTime()).toBeLessThan(1_000)
    expect(cluster.lagOf('nobody', 'orders')).toBe(0)
    await produceSomewhere(cluster, 'orders', 0, 'on it goes')
    expect([1, 2, 3].map(id => cluster.node(1).image.brokers.get(id)?.epoch)).toEqual(epochs)
    await cluster.clock.jump(Date.UTC(2020, 1, 29))
    expect(new Date(cluster.clock.nowMs()).toISOString()).toContain('2020-02-29')
    expect(String(cluster.explain())).toMatch(/The clock is \d+ ms behind\./)
    await send(cluster, 'orders', [{ value: 'and on' }])
    await cluster.reset()
    expect(Math.abs(cluster.clock.nowMs() - Date.now())).toBeLessThan(100)
    await expect(cluster.clock.jump(new Date('soon'))).rejects.toThrow(
      'must be a Date or a timestamp in milliseconds, got Invalid Date',
    )
    await expect(cluster.clock.jump(7 * dayMs)).rejects.toThrow('add it to clock.nowMs()')
  },
)
