import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { startCluster } from '../src/local-cluster.ts'

let cluster
beforeAll(async () => void (cluster = await startCluster()))
afterAll(() => cluster.stop())
beforeEach(() => cluster.reset())

test('a test awaits the election after a kill, and finds its cause', async () => {
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const leader = cluster.leaderOf('orders', 0)
  await cluster.kill(leader)
  const moved = await cluster.events.until({
    kind: 'partition.leader',
    topic: 'orders',
    partition: 0,
  })
  expect(moved.facts.from).toEqual([leader])
  const [fenced] = cluster.events.all({ kind: 'broker.fenced', node: leader })
  expect(moved.cause).toBe(fenced.id)
  expect(cluster.events.all({ topic: 'orders', partition: 1, kind: 'partition.leader' })).toEqual(
    [],
  )
  expect(cluster.events.all({ kind: 'partition.leader', after: moved })).toEqual([])
  expect(cluster.explain().events).toContainEqual(moved)
})

test('a failed wait reports the recent events with their causes', async () => {
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const leader = cluster.leaderOf('orders', 0)
  await cluster.kill(leader)
  await cluster.events.until('partition.leader')
  const { message } = await cluster.events
    .until('records.lost', { timeoutMs: 1 })
    .catch(error => error)
  expect(message).toMatch(
    /for an event with .*records\.lost.*, but none matches; the kinds are .*broker\.fenced/,
  )
  expect(message).toMatch(
    new RegExp(
      `Recent events.*node ${leader} stopped accepting connections.*└ the leadership of orders.* moved`,
      's',
    ),
  )
})

test("a test does not see the previous test's events", async () => {
  await cluster.createTopic({ name: 'orders' })
  expect(cluster.events.all('topic.created')).toHaveLength(1)
  await cluster.reset()
  expect(cluster.events.all({ topic: 'orders' })).toEqual([])
})

test.for([
  ['partition.leeder', /must be an event kind/],
  [{ partition: 0 }, /partition must be given together with topic/],
  [{ after: 'm1.1' }, /after must be an event/],
])('the filter %j is rejected immediately', async ([filter, message]) => {
  await expect(cluster.events.until(filter)).rejects.toThrow(message)
})
