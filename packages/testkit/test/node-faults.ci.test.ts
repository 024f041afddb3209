import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startCluster } from '../src/local-cluster.ts'
import { clientOf } from '@trimaran/test-support/testkit/clusters'

test('a crash is detected after detectAfterMs, or when the node restarts', async () => {
  await using cluster = await startCluster()
  await cluster.createTopic({ name: 'orders' })
  const leader = cluster.nodeIds.find(id => id !== cluster.controller())
  await cluster.moveLeader('orders', 0, leader)
  await cluster.kill(leader, { detectAfterMs: 5000 })
  await cluster.clock.advance(1500)
  expect(cluster.leaderOf('orders', 0)).toBe(null)
  await cluster.clock.advance(3500)
  const next = await cluster.until.leader('orders', 0, { timeoutMs: 1500 })
  await cluster.restart(leader)
  await cluster.kill(next, { detectAfterMs: 9000 })
  await cluster.restart(next)
  expect(await cluster.produce('orders', { value: 'a' })).toHaveLength(1)
})

test('moveLeader deposes a paused leader', async () => {
  await using cluster = await startCluster()
  await cluster.createTopic({ name: 'orders' })
  const leader = cluster.nodeIds.find(id => id !== cluster.controller())
  await cluster.moveLeader('orders', 0, leader)
  await cluster.pause(leader)
  const next = await cluster.moveLeader('orders', 0)
  expect(next).not.toBe(leader)
  expect(cluster.leaderOf('orders', 0)).toBe(next)
})

test('nodes restart one after another after a full outage', async () => {
  await using cluster = await startCluster()
  await cluster.createTopic({ name: 'orders', records: [{ value: 'a' }] })
  for (const id of cluster.nodeIds) await cluster.kill(id)
  for (const id of cluster.nodeIds) await cluster.restart(id)
  expect(await cluster.records('orders', { timeoutMs: 20_000 })).toHaveLength(1)
})

test('a restart keeps a configured advertised port', async () => {
  await using cluster = await startCluster({
    nodes: 1,
    config: { 'advertised.listeners': 'PLAINTEXT://127.0.0.1:25499' },
  })
  await cluster.restart(1)
  expect((await clientOf(cluster, 1).metadata()).brokers).toMatchObject([{ port: 25_499 }])
})

test('a cluster keeps replicating after fake timers are uninstalled', async () => {
  await using cluster = await startCluster()
  cluster.waitMs = 15_000
  const records = Array.from({ length: 6 }, (_, partition) => ({ partition, value: 'a' }))
  await cluster.createTopic({ name: 'orders', partitions: 6 })
  onTestFinished(() => void vi.useRealTimers())
  const heartbeats = sleep(1200)
  vi.useFakeTimers({ shouldAdvanceTime: true })
  await heartbeats
  await cluster.produce('orders', ...records)
  vi.useRealTimers()
  await cluster.kill(cluster.controller())
  expect(await cluster.produce('orders', ...records)).toHaveLength(6)
})
