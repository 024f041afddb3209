import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { NodeId } from '@trimaran/common'
import { describeBrokerConfigs } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import {
  clientOf,
  leaderClient,
  produceSomewhere,
  start,
  until,
} from '@trimaran/test-support/testkit/clusters'
import { joinGroup } from '@trimaran/test-support/testkit/group-member'

test('brokers are the bootstrap servers as a list', async () => {
  const cluster = await start()
  expect(cluster.brokers).toHaveLength(3)
  expect(cluster.brokers.join(',')).toBe(cluster.bootstrapServers)
})

test('topicNames omits internal topics, and deleted topics once the deletion has resolved', async () => {
  const cluster = await start()
  for (const name of ['payments', 'orders']) await cluster.createTopic({ name })
  await joinGroup(cluster, 'billing', 'orders')
  expect(cluster.topicNames()).toEqual(['orders', 'payments'])
  await cluster.deleteTopic('orders')
  expect(cluster.topicNames()).toEqual(['payments'])
  for (const nodeId of cluster.nodeIds)
    expect(cluster.node(nodeId).image.topicsByName.has('orders')).toBe(false)
  await cluster.createTopic({ name: 'orders' })
  expect(await produceSomewhere(cluster, 'orders', 0, 'first again')).toBe(0)
  await expect(cluster.deleteTopic('ordres')).rejects.toThrow(
    'there is no topic ordres; the topics are orders, payments',
  )
})

test('topic and broker configs may be numbers and booleans', async () => {
  const cluster = await start({ nodes: 1, config: { 'num.partitions': 4 } })
  const configs = { 'retention.ms': 60_000, preallocate: false }
  await cluster.createTopic({ name: 'orders', configs })
  const { image } = cluster.node(1)
  expect(image.topicsByName.get('orders')?.partitions).toHaveLength(4)
  expect(Object.fromEntries(image.configs.get('topic:orders') ?? [])).toEqual({
    'retention.ms': '60000',
    preallocate: 'false',
  })
})

test('a killed node immediately stops being reported as leader or coordinator', async () => {
  const cluster = await start()
  await cluster.createTopic({ name: 'orders', partitions: 3 })
  await joinGroup(cluster, 'billing', 'orders')
  const target = cluster.coordinatorOf('billing') as NodeId
  const led = [0, 1, 2].filter(partition => cluster.leaderOf('orders', partition) === target)
  expect(led).toHaveLength(1)
  const killed = cluster.kill(target)
  expect(cluster.leaderOf('orders', led[0] as number)).toBe(null)
  expect(cluster.coordinatorOf('billing')).toBe(null)
  await killed
  await until(() => ![null, target].includes(cluster.coordinatorOf('billing')))
})

test('the lag of a group is what it has not committed, from the start of the log to its high watermark', async () => {
  const cluster = await start()
  await cluster.createTopic({ name: 'orders', partitions: 2 })
  await cluster.createTopic({ name: 'payments', partitions: 1 })
  for (const partition of [0, 0, 0, 1]) await produceSomewhere(cluster, 'orders', partition, 'x')
  expect(cluster.groupIds()).toEqual([])
  expect(cluster.membersOf('billing')).toBe(0)
  // The group has read nothing, so its lag is known only if a topic is named.
  expect(cluster.lagOf('billing', 'orders')).toBe(4)
  expect(cluster.lagOf('billing')).toBe(Infinity)
  const member = await joinGroup(cluster, 'billing', 'orders')
  expect(cluster.groupIds()).toEqual(['billing'])
  expect(cluster.membersOf('billing')).toBe(1)
  expect(cluster.lagOf('billing')).toBe(4)
  await member.commit('orders', { 0: 2 })
  expect(cluster.lagOf('billing')).toBe(2)
  await member.commit('orders', { 0: 3, 1: 1 })
  expect(cluster.lagOf('billing', 'orders')).toBe(0)
  await produceSomewhere(cluster, 'payments', 0, 'x')
  expect(cluster.lagOf('billing')).toBe(0)
  expect(cluster.lagOf('billing', 'payments')).toBe(1)
  await cluster.kill(cluster.leaderOf('payments', 0) as NodeId)
  expect(cluster.lagOf('billing', 'payments')).toBe(Infinity)
  await until(() => cluster.lagOf('billing', 'payments') === 1)
})

test('a group with active members can be deleted, and the members get an error', async () => {
  const cluster = await start()
  await cluster.createTopic({ name: 'orders' })
  const member = await joinGroup(cluster, 'billing', 'orders')
  await member.commit('orders', { 0: 0 })
  expect(await member.heartbeat()).toBe(0)
  await cluster.deleteGroup('billing')
  expect(cluster.groupIds()).toEqual([])
  expect(await member.heartbeat()).not.toBe(0)
  await expect(cluster.deleteGroup('billing')).rejects.toThrow('no such group; there are none')
  await joinGroup(cluster, 'shipping', 'orders')
  await expect(cluster.deleteGroup('billing')).rejects.toThrow('the groups are shipping')
})

test('reset restores a clean cluster after any fault', async () => {
  const cluster = await start()
  await cluster.createTopic({ name: 'orders', partitions: 3 })
  await produceSomewhere(cluster, 'orders', 0, 'old')
  const member = await joinGroup(cluster, 'billing', 'orders')
  await member.commit('orders', { 0: 1 })
  const failure = cluster.failNext({ api: 'produce', error: 'REQUEST_TIMED_OUT', times: 9 })
  const setting = { name: 'log.retention.ms', configOperation: 0, value: '1' }
  const minIsr = { name: 'min.insync.replicas', configOperation: 0, value: '1' }
  await clientOf(cluster, 1).request(apis.incrementalAlterConfigs, 1, {
    resources: [{ resourceType: 4, resourceName: '', configs: [setting, minIsr] }],
    validateOnly: false,
  })
  const settings = (): string[] =>
    describeBrokerConfigs(cluster.node(3).image, new Map(), null).map(
      ({ name, value }) => `${name}=${value}`,
    )
  await until(() => settings().includes('log.retention.ms=1'))
  cluster.partition([3])
  cluster.pause(2)
  await cluster.kill(1)
  await cluster.reset()
  expect(failure.left).toBe(0)
  expect(settings()).toEqual(['min.insync.replicas=2'])
  const { nodes, partitions, cuts, failing } = cluster.explain()
  expect(nodes.map(({ state }) => state)).toEqual(['running', 'running', 'running'])
  expect(partitions.filter(({ topic }) => topic === 'orders')).toEqual([])
  expect([cuts, failing]).toEqual([[], []])
  expect([cluster.topicNames(), cluster.groupIds()]).toEqual([[], []])
  await cluster.createTopic({ name: 'orders', partitions: 3 })
  const client = leaderClient(cluster, 'orders', 0)
  expect(await client.produce('orders', 0, 'new')).toMatchObject({
    errorCode: errorCodes.NONE,
    baseOffset: 0,
  })
  expect(cluster.lagOf('billing', 'orders')).toBe(1)
})

// Retried because the reset must take less than 100 ms of wall-clock time.
test('resetting a healthy cluster is fast', { retry: 1 }, async () => {
  const cluster = await start()
  const timesMs: number[] = []
  for (let round = 0; round < 5; round++) {
    await cluster.createTopic({ name: 'orders', partitions: 3 })
    await joinGroup(cluster, 'billing', 'orders')
    await clientOf(cluster, 1).metadata()
    const startedMs = performance.now()
    await cluster.reset()
    timesMs.push(performance.now() - startedMs)
  }
  expect(Math.min(...timesMs)).toBeLessThan(100)
})

test('reset also removes groups that their coordinators have not loaded yet', async () => {
  const cluster = await start()
  await cluster.createTopic({ name: 'orders' })
  for (const group of ['billing', 'shipping', 'returns']) {
    const member = await joinGroup(cluster, group, 'orders')
    await member.commit('orders', { 0: 0 })
  }
  await Promise.all(cluster.nodeIds.map(nodeId => cluster.kill(nodeId)))
  await cluster.reset()
  // No group appears afterwards.
  await sleep(50)
  expect(cluster.groupIds()).toEqual([])
})
