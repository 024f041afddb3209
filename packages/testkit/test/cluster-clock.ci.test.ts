import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, expect, test } from 'vitest'
import type { NodeId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import {
  clientOf,
  leaderClient,
  produceSomewhere,
  start,
  until,
  within,
} from '@trimaran/test-support/testkit/clusters'

const others = (nodeId: NodeId): NodeId[] => [1, 2, 3].filter(other => other !== nodeId)

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-clock-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

test.for([
  ['in memory', {}],
  ['on disk', { inMemory: false, directory: scratch }],
] as const)(
  '%s: advancing the clock by a minute takes seconds, and fences no live node',
  async ([, options]) => {
    const cluster = await start(options)
    await cluster.createTopic({ name: 'orders', partitions: 3 })
    const epochs = (): unknown[] => [
      cluster.controller(),
      cluster.node(1).raft.status.epoch,
      ...[1, 2, 3].map(id => cluster.node(1).image.brokers.get(id)?.epoch),
      ...(cluster.node(1).image.topicsByName.get('orders')?.partitions ?? []).map(
        ({ leader, leaderEpoch, isr }) => `${leader} ${leaderEpoch} ${isr.join()}`,
      ),
    ]
    const before = epochs()
    const startedMs = performance.now()
    const startedAt = cluster.clock.nowMs()
    await cluster.clock.advance(60_000)
    expect(cluster.clock.nowMs() - startedAt).toBeGreaterThanOrEqual(60_000)
    expect(performance.now() - startedMs).toBeLessThan(20_000)
    await sleep(300)
    expect(epochs()).toEqual(before)
    await produceSomewhere(cluster, 'orders', 0, 'on it goes')
  },
)

test('the session of a paused broker expires when the clock is advanced', async () => {
  const cluster = await start({ config: { 'broker.session.timeout.ms': '60000' } })
  await cluster.createTopic({ name: 'orders', partitions: 3 })
  const controller = cluster.controller() as NodeId
  const [unresponsive = 0] = others(controller)
  const isFenced = (): boolean | undefined =>
    cluster.node(controller).image.brokers.get(unresponsive)?.fenced
  cluster.pause(unresponsive)
  await cluster.clock.advance(50_000)
  expect(isFenced()).toBe(false)
  await cluster.clock.advance(15_000)
  await until(() => isFenced() === true)
  expect(cluster.controller()).toBe(controller)
  cluster.resume(unresponsive)
  await until(() => isFenced() === false)
})

test('a waiting request times out when the clock is advanced', async () => {
  const cluster = await start({
    config: { 'min.insync.replicas': '1', 'replica.lag.time.max.ms': '600000' },
  })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const leader = cluster.leaderOf('orders', 0) as NodeId
  const [follower = 0] = others(leader).filter(id => id !== cluster.controller())
  cluster.partition([follower])
  // The request times out after five seconds.
  const waiting = leaderClient(cluster, 'orders', 0).produce('orders', 0, 'one')
  expect(await within(waiting, 100)).toBe('waiting')
  await cluster.clock.advance(5_100)
  expect((await within(waiting, 1_000)) as object).toMatchObject({
    errorCode: errorCodes.REQUEST_TIMED_OUT,
  })
})

test('an idle connection is closed when the clock is advanced by ten minutes', async () => {
  const cluster = await start({ nodes: 1 })
  const client = clientOf(cluster, 1)
  await client.metadata()
  expect(cluster.explain().nodes[0]?.clients).toBe(1)
  await cluster.clock.advance(601_000)
  await until(() => cluster.explain().nodes[0]?.clients === 0)
})

test('records are deleted when the clock is advanced beyond their retention', async () => {
  const cluster = await start({ nodes: 1 })
  const configs = { 'retention.ms': '60000' }
  await cluster.createTopic({ name: 'orders', partitions: 1, configs })
  await clientOf(cluster, 1).produce('orders', 0, 'old')
  const logStartOffset = (): number | undefined =>
    cluster.node(1).status().partitions[0]?.local?.logStartOffset
  await cluster.clock.advance(50_000)
  expect(logStartOffset()).toBe(0)
  // Retention runs every five minutes.
  await cluster.clock.advance(310_000)
  await until(() => logStartOffset() === 1)
})

test('the clock cannot be advanced backwards', async () => {
  const cluster = await start({ nodes: 1 })
  await expect(cluster.clock.advance(-1)).rejects.toThrow(
    'clock.advance: byMs must be a non-negative number of milliseconds, got -1',
  )
})
