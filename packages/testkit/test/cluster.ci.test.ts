import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, expect, test } from 'vitest'
import type { NodeId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { startCluster } from '@trimaran/testkit'
import {
  clientOf,
  leaderClient,
  produceSomewhere,
  start,
} from '@trimaran/test-support/testkit/clusters'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-cluster-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

test('three nodes start, and each lists all three in its metadata', async () => {
  const cluster = await start()
  for (const nodeId of cluster.nodeIds) {
    const { brokers, clusterId } = await clientOf(cluster, nodeId).metadata()
    expect(brokers.map(broker => broker.nodeId).toSorted((a, b) => a - b)).toEqual([1, 2, 3])
    expect(brokers.map(({ host, port }) => `${host}:${port}`).toSorted()).toEqual(
      cluster.bootstrapServers.split(',').toSorted(),
    )
    expect(clusterId).toBe(cluster.clusterId)
  }
})

test.each([1, 3])(
  '%i killed nodes advertise their new ports as soon as they have started',
  async nodes => {
    const options = { nodes, inMemory: false, directory: join(scratch, `killed-${nodes}`) }
    const killed = await start(options)
    await killed.createTopic({ name: 'orders' })
    await Promise.all(killed.nodeIds.map(nodeId => killed.kill(nodeId)))
    await killed.stop()
    const cluster = await start(options)
    for (const nodeId of cluster.nodeIds) {
      const { image, broker } = cluster.node(nodeId)
      expect(broker.isRegisteredAndUnfenced).toBe(true)
      const addresses = [...image.brokers.values()].map(
        ({ endpoints: [{ host, port }] }) => `${host}:${port}`,
      )
      expect(addresses.toSorted()).toEqual(cluster.brokers.toSorted())
    }
  },
)

test('what is produced to the leader with acks=all is consumed from it', async () => {
  const cluster = await start()
  await cluster.createTopic({ name: 'orders', partitions: 3, replicationFactor: 3 })
  const values = Array.from({ length: 50 }, (_, index) => `order ${index}`)
  const client = leaderClient(cluster, 'orders', 1)
  const responses = await Promise.all(values.map(value => client.produce('orders', 1, value)))
  expect(responses.map(({ baseOffset }) => baseOffset)).toEqual(values.map((_, index) => index))
  expect(await client.consume('orders', 1)).toEqual({
    errorCode: errorCodes.NONE,
    values,
    highWatermark: 50,
  })
})

test('killing the leader and controller loses no acknowledged record, and writes resume immediately', async () => {
  const cluster = await start({ config: { 'min.insync.replicas': '2' } })
  await cluster.createTopic({ name: 'orders', partitions: 3, replicationFactor: 3 })
  const target = cluster.controller() as NodeId
  const partition = [0, 1, 2].find(index => cluster.leaderOf('orders', index) === target) as number
  const acknowledged: string[] = []
  for (let index = 0; index < 20; index++) {
    await produceSomewhere(cluster, 'orders', partition, `before ${index}`)
    acknowledged.push(`before ${index}`)
  }
  const killedAtMs = performance.now()
  await cluster.kill(target)
  await produceSomewhere(cluster, 'orders', partition, 'first after')
  // Kafka takes nine seconds. Here a broken connection triggers the failover
  // (docs/internals/decisions.md, 15).
  expect(performance.now() - killedAtMs).toBeLessThan(3_000)
  acknowledged.push('first after')
  for (let index = 0; index < 20; index++) {
    await produceSomewhere(cluster, 'orders', partition, `after ${index}`)
    acknowledged.push(`after ${index}`)
  }
  const { values } = await leaderClient(cluster, 'orders', partition).consume('orders', partition)
  expect(values).toEqual(acknowledged)
  expect(cluster.controller()).not.toBe(target)
})

test('a killed node comes back, catches up and is in the ISR again', async () => {
  const cluster = await start()
  await cluster.createTopic({ name: 'orders', partitions: 1, replicationFactor: 3 })
  await produceSomewhere(cluster, 'orders', 0, 'one')
  const target = cluster.leaderOf('orders', 0) as NodeId
  await cluster.kill(target)
  await produceSomewhere(cluster, 'orders', 0, 'two')
  await cluster.restart(target)
  await cluster
    .node(target)
    .whenImage(image => image.topicsByName.get('orders')?.partitions[0]?.isr.length === 3)
  await produceSomewhere(cluster, 'orders', 0, 'three')
  const { values } = await leaderClient(cluster, 'orders', 0).consume('orders', 0)
  expect(values).toEqual(['one', 'two', 'three'])
})

test('a gracefully restarted node transfers leadership and rejoins', async () => {
  const cluster = await start()
  await cluster.createTopic({ name: 'orders', partitions: 3, replicationFactor: 3 })
  const leader = cluster.leaderOf('orders', 2) as NodeId
  await cluster.restart(leader)
  await produceSomewhere(cluster, 'orders', 2, 'still here')
  expect(cluster.leaderOf('orders', 2)).not.toBe(leader)
})

test('an on-disk cluster keeps its records and metadata across a stop of all nodes', async () => {
  const directory = join(scratch, 'kept')
  const first = await start({ inMemory: false, directory })
  await first.createTopic({ name: 'orders', partitions: 1, replicationFactor: 3 })
  for (const value of ['one', 'two']) await produceSomewhere(first, 'orders', 0, value)
  await first.stop()
  const second = await start({ inMemory: false, directory })
  expect(second.clusterId).toBe(first.clusterId)
  await second
    .node(1)
    .whenImage(image => (image.topicsByName.get('orders')?.partitions[0]?.leader ?? -1) > 0)
  await produceSomewhere(second, 'orders', 0, 'three')
  const { values } = await leaderClient(second, 'orders', 0).consume('orders', 0)
  expect(values).toEqual(['one', 'two', 'three'])
})

test('a killed on-disk node recovers its data', async () => {
  const cluster = await start({ inMemory: false, directory: join(scratch, 'killed'), nodes: 1 })
  await cluster.createTopic({ name: 'orders' })
  for (const value of ['one', 'two']) await produceSomewhere(cluster, 'orders', 0, value)
  await cluster.kill(1)
  await cluster.restart(1)
  expect(await produceSomewhere(cluster, 'orders', 0, 'three')).toBe(2)
})

test('a cluster leaves nothing open if one of its nodes cannot start', async () => {
  const servers = (): number =>
    process.getActiveResourcesInfo().filter(name => name === 'TCPServerWrap').length
  const before = servers()
  const directory = join(scratch, 'half')
  mkdirSync(directory)
  // The second node would have its directory here.
  writeFileSync(join(directory, 'node-2'), 'a file')
  await expect(startCluster({ inMemory: false, directory })).rejects.toThrow('node-2')
  expect(servers()).toBe(before)
  // A node that was still opening then would be open now.
  await sleep(500)
  expect(servers()).toBe(before)
  rmSync(join(directory, 'node-2'))
  await (await startCluster({ inMemory: false, directory })).stop()
})

test('two clusters can run in one process', async () => {
  const [one, other] = await Promise.all([start({ nodes: 1 }), start({ nodes: 1 })])
  await one.createTopic({ name: 'only-here' })
  const { topics } = await clientOf(other, 1).metadata()
  expect(topics).toEqual([])
})

test('a node that restarts with an empty disk becomes a voter and replica again once it has caught up', async () => {
  const directory = join(scratch, 'replaced')
  // A broker with another directory may be a second process with the same id, so it waits for the
  // end of the old session.
  const config = { 'broker.session.timeout.ms': '1500' }
  const cluster = await start({ inMemory: false, directory, config })
  await cluster.createTopic({ name: 'orders', partitions: 1, replicationFactor: 3 })
  await produceSomewhere(cluster, 'orders', 0, 'one')
  const disks = (at: NodeId): readonly unknown[] =>
    cluster.node(at).raft.status.voters.map(({ directoryId }) => directoryId)
  const other = cluster.controller() === 1 ? 2 : 1
  const before = disks(cluster.controller() as NodeId)
  await cluster.kill(other)
  rmSync(join(directory, `node-${other}`), { recursive: true })
  await cluster.restart(other)
  const isBack = (): boolean => {
    const now = disks(other)
    const inSync = cluster.node(other).image.topicsByName.get('orders')?.partitions[0]?.isr
    const isReplaced = now.length === 3 && now.filter(disk => !before.includes(disk)).length === 1
    return isReplaced && inSync?.includes(other) === true
  }
  while (!isBack()) await sleep(20)
  const [third] = [1, 2, 3].filter(id => id !== other && id !== cluster.controller())
  await cluster.kill(third as NodeId)
  await produceSomewhere(cluster, 'orders', 0, 'two')
  const { values } = await leaderClient(cluster, 'orders', 0).consume('orders', 0)
  expect(values).toEqual(['one', 'two'])
})
