import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { NodeId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { Waits } from '../src/cluster/waits.ts'
import {
  clientOf,
  leaderClient,
  produceSomewhere,
  start,
  until,
  within,
} from '@trimaran/test-support/testkit/clusters'

/** Short timeouts, so that a test with unresponsive nodes takes about a second. */
const hasty = {
  'min.insync.replicas': '2',
  'broker.session.timeout.ms': '1000',
  'broker.heartbeat.interval.ms': '200',
  'controller.quorum.fetch.timeout.ms': '600',
  'controller.quorum.election.timeout.ms': '300',
}

const others = (nodeId: NodeId): NodeId[] => [1, 2, 3].filter(other => other !== nodeId)

test('a stopped node transfers leadership first, so that clients see no outage', async () => {
  const cluster = await start({ config: { 'min.insync.replicas': '2' } })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const leader = cluster.leaderOf('orders', 0) as NodeId
  const [other = 0] = others(leader)
  await cluster.stop(leader)
  expect(() => cluster.node(leader)).toThrow(`node ${leader} is not running`)
  // A controlled shutdown transfers leadership first, so there is already a new leader.
  expect(cluster.leaderOf('orders', 0)).not.toBe(leader)
  await until(() => cluster.node(other).image.brokers.get(leader)?.fenced === true)
  await produceSomewhere(cluster, 'orders', 0, 'without it')
  await cluster.restart(leader)
  await until(
    () => cluster.node(other).image.topicsByName.get('orders')?.partitions[0]?.isr.length === 3,
  )
})

test('a restart that times out reports the node states at the time of the timeout', async () => {
  const cluster = await start()
  await Promise.all([cluster.kill(1), cluster.kill(2)])
  // Shorten the timeout, and change the state of node 3 after the wait has begun.
  const spy = vi.spyOn(Waits.prototype, 'withTimeout')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(function (this: Waits, done, description) {
    spy.mockRestore()
    return Promise.all([this.withTimeout(done, description, 100), cluster.kill(3)])
  })
  await expect(cluster.restart(1)).rejects.toThrow(
    'node 1 did not rejoin the cluster (node 2 is killed, node 3 is killed) within 100 ms',
  )
})

test('a paused node keeps its connections open, and responds to everything when it resumes', async () => {
  const cluster = await start()
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const leader = cluster.leaderOf('orders', 0) as NodeId
  const [before, during] = [clientOf(cluster, leader), clientOf(cluster, leader)]
  expect((await before.produce('orders', 0, 'one')).errorCode).toBe(errorCodes.NONE)
  cluster.pause(leader)
  const waiting = Promise.all([
    before.produce('orders', 0, 'two'),
    before.produce('orders', 0, 'three'),
    during.metadata(),
  ])
  expect(await within(waiting, 150)).toBe('waiting')
  const { logEndOffsets = [] } = cluster.explain().partitions[0] ?? {}
  expect(logEndOffsets.find(({ nodeId }) => nodeId === leader)?.logEndOffset).toBe(1)
  cluster.resume(leader)
  const [two, three] = await waiting
  expect([two, three]).toMatchObject([
    { errorCode: errorCodes.NONE, baseOffset: 1 },
    { errorCode: errorCodes.NONE, baseOffset: 2 },
  ])
})

test('a paused follower delays acks=all until it is removed from the ISR', async () => {
  const cluster = await start({ config: { ...hasty, 'replica.lag.time.max.ms': '500' } })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const leader = cluster.leaderOf('orders', 0) as NodeId
  const follower = others(leader).find(id => id !== cluster.controller()) as NodeId
  cluster.pause(follower)
  const acknowledged = clientOf(cluster, leader).produce('orders', 0, 'one')
  expect(await within(acknowledged, 150)).toBe('waiting')
  expect((await acknowledged).errorCode).toBe(errorCodes.NONE)
  const isr = (): readonly NodeId[] | undefined =>
    cluster.node(leader).image.topicsByName.get('orders')?.partitions[0]?.isr
  expect(isr()).not.toContain(follower)
  cluster.resume(follower)
  await until(() => isr()?.length === 3)
})

test('a paused leader and controller is replaced after its timeouts, and steps down when it resumes', async () => {
  const cluster = await start({ config: hasty })
  await cluster.createTopic({ name: 'orders', partitions: 3 })
  const target = cluster.controller() as NodeId
  const partition = [0, 1, 2].find(index => cluster.leaderOf('orders', index) === target) as number
  await produceSomewhere(cluster, 'orders', partition, 'before')
  cluster.pause(target)
  const stale = clientOf(cluster, target).produce('orders', partition, 'to the paused')
  await until(() => ![null, target].includes(cluster.leaderOf('orders', partition)))
  expect(cluster.controller()).not.toBe(target)
  await produceSomewhere(cluster, 'orders', partition, 'after')
  cluster.resume(target)
  expect((await stale).errorCode).not.toBe(0)
  const { values } = await leaderClient(cluster, 'orders', partition).consume('orders', partition)
  expect(values).toEqual(['before', 'after'])
})

test('the next controller creates a topic that is requested while the controller is paused', async () => {
  const cluster = await start({ config: hasty })
  const paused = cluster.controller() as NodeId
  cluster.pause(paused)
  await cluster.createTopic({ name: 'orders', partitions: 1, replicationFactor: 2 })
  expect(cluster.controller()).not.toBe(paused)
  expect(cluster.node(paused).image.topicsByName.has('orders')).toBe(false)
  cluster.resume(paused)
  await until(() => cluster.node(paused).image.topicsByName.has('orders'))
})

test("an action that is invalid in a node's state is rejected with the reason", async () => {
  const cluster = await start()
  cluster.pause(2)
  await expect(cluster.stop(2)).rejects.toThrow('node 2 is paused and cannot shut down gracefully')
  await expect(cluster.restart(2)).rejects.toThrow('resume it first, or kill it')
  await cluster.kill(2)
  expect(() => cluster.pause(2)).toThrow('node 2 is down')
  expect(() => cluster.partition([4])).toThrow('there is no node 4; the nodes are 1, 2, 3')
  expect(() => cluster.partition([1, 2], [2])).toThrow('node 2 is listed twice')
  await cluster.restart(2)
})

test('an isolated leader acknowledges nothing, is replaced, and becomes a follower after heal', async () => {
  const cluster = await start({ config: hasty })
  await cluster.createTopic({ name: 'orders', partitions: 3 })
  const target = cluster.controller() as NodeId
  const partition = [0, 1, 2].find(index => cluster.leaderOf('orders', index) === target) as number
  const [other = 0] = others(target)
  await produceSomewhere(cluster, 'orders', partition, 'before')
  cluster.partition([target], others(target))
  // Clients still reach the node, but it cannot acknowledge anything.
  const cutOff = clientOf(cluster, target).produce('orders', partition, 'cut off')
  expect(await within(cutOff, 100)).toBe('waiting')
  await until(() => {
    const { leader = -1 } =
      cluster.node(other).image.topicsByName.get('orders')?.partitions[partition] ?? {}
    return leader > 0 && leader !== target
  })
  expect(cluster.controller()).not.toBe(target)
  await produceSomewhere(cluster, 'orders', partition, 'after')
  expect(cluster.node(target).image.topicsByName.get('orders')?.partitions[partition]?.leader).toBe(
    target,
  )
  cluster.heal()
  expect((await cutOff).errorCode).not.toBe(0)
  await until(
    () =>
      cluster.node(other).image.topicsByName.get('orders')?.partitions[partition]?.isr.length === 3,
  )
  const { values } = await leaderClient(cluster, 'orders', partition).consume('orders', partition)
  expect(values).toEqual(['before', 'after'])
})

test('a single group is isolated from all other nodes, and a partition can be one-way', async () => {
  const cluster = await start({ config: hasty })
  const controller = cluster.controller() as NodeId
  const [one = 0, two = 0] = others(controller)
  const fenced = (nodeId: NodeId): boolean | undefined =>
    cluster.node(controller).image.brokers.get(nodeId)?.fenced
  cluster.partition([one])
  await until(() => fenced(one) === true)
  expect(fenced(two)).toBe(false)
  cluster.heal()
  await until(() => fenced(one) === false)
  // No other node receives this node's requests, so it gets no responses and no new metadata.
  cluster.partitionOneWay({ from: [two], to: [one, controller] })
  await cluster.createTopic({ name: 'orders', partitions: 1, replicationFactor: 1 })
  await until(() => fenced(two) === true)
  expect(cluster.node(two).image.topicsByName.has('orders')).toBe(false)
  cluster.heal()
  await until(() => fenced(two) === false)
  await until(() => cluster.node(two).image.topicsByName.has('orders'))
})

test('a crash on the other side of a network partition is not detected', async () => {
  const cluster = await start()
  const controller = cluster.controller() as NodeId
  const [target = 0] = others(controller)
  cluster.partition([target])
  await cluster.kill(target)
  // Without the partition, the killed node would be fenced within 200 ms
  // (docs/internals/decisions.md, 15).
  await sleep(600)
  expect(cluster.node(controller).image.brokers.get(target)?.fenced).toBe(false)
  cluster.heal()
  await until(() => cluster.node(controller).image.brokers.get(target)?.fenced === true)
})

test('a node that is killed and restarted during a network partition rejoins after heal', async () => {
  const cluster = await start({ config: hasty })
  const controller = cluster.controller() as NodeId
  const [target = 0] = others(controller)
  const epoch = cluster.node(controller).image.brokers.get(target)?.epoch ?? 0
  cluster.partition([target])
  await cluster.kill(target)
  await cluster.restart(target)
  expect(cluster.explain().nodes[target - 1]?.state).toBe('running')
  expect(cluster.node(target).image.brokers.size).toBeLessThan(3)
  cluster.heal()
  const registration = () => cluster.node(controller).image.brokers.get(target)
  await until(() => registration()?.fenced === false && (registration()?.epoch ?? 0) > epoch)
})
