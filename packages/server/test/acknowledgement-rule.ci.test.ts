/** A replica that can be elected cleanly has every acknowledged record, whatever its acks (P29). */
import { describe, expect, test } from 'vitest'
import { HandoverCluster } from './support/handover-cluster.ts'
import { IsrCluster } from './support/isr-cluster.ts'

/** Node 1 leads, and has acknowledged records that node 2 lacks. */
async function withSlowFollower(replicas) {
  const cluster = await HandoverCluster.start(replicas)
  cluster.withholdRecords(2)
  expect((await cluster.load(1000)).length).toBeGreaterThan(40)
  expect(cluster.partition.incompleteReplicas).toEqual([2])
  return cluster
}

/** Sends SIGTERM to the nodes at once, while the load continues. */
function stopTogether(cluster, ids) {
  const { nodes } = cluster
  const stop = async id => {
    await nodes.running.get(id).shutdown()
    nodes.kill(id)
  }
  return cluster.during(Promise.all(ids.map(stop)))
}

test.each([
  // Node 3 stops first and lacks records. If node 2 has a replica, that one stays complete.
  { replicas: [1, 3], leader: -1 },
  { replicas: [1, 3, 2], leader: 2 },
])('nodes that stop one by one lose nothing if the last starts late: %j', async options => {
  const cluster = await HandoverCluster.start(options.replicas)
  await cluster.stop(3)
  expect((await cluster.load(1000)).length).toBeGreaterThan(40)
  for (const id of [2, 1]) await cluster.stop(id, { acks: -1 })
  for (const id of [2, 3]) cluster.start(id)
  await cluster.nodes.run(20_000)
  expect(cluster.partition.leader).toBe(options.leader)
  cluster.start(1)
  expect(await cluster.lost()).toEqual([])
})

test.each([[[1, 2, 3]], [[2, 1, 3]]])(
  'two brokers that stop together leave the partition to the third replica (%j)',
  async replicas => {
    const cluster = await HandoverCluster.start(replicas, { size: 5 })
    await stopTogether(cluster, [1, 2])
    expect(await cluster.lost()).toEqual([])
    expect(cluster.partition.leader).toBe(3)
  },
)

test.each([1, 2, 3])('after SIGTERM to all nodes, two serve without node %i', async missing => {
  const cluster = await HandoverCluster.start([1, 2, 3])
  await stopTogether(cluster, [1, 2, 3])
  for (const id of [1, 2, 3]) if (id !== missing) cluster.start(id)
  await cluster.nodes.run(12_000)
  expect(cluster.partition.leader).not.toBeOneOf([-1, missing])
  expect(await cluster.lost()).toEqual([])
})

test('a restarted slow follower rejoins an ISR below its minimum, and consumers advance', async () => {
  const cluster = await IsrCluster.start({ replicas: ['leader', 'follower'] })
  const { nodes, leader, follower } = cluster
  const load = forMs => cluster.load(forMs, { acks: 1, sizeBytes: 10_000 })
  nodes.kill(follower)
  await load(1000)
  // The producers write 500 bytes per millisecond.
  cluster.link = { bytesPerMs: 200, delayMs: 0 }
  cluster.startNode(follower)
  await load(5000)
  const { highWatermark } = cluster.replicaOn(leader)
  expect(await load(2000)).toBeLessThan(20)
  expect(cluster.isFollowerInSync).toBe(true)
  expect(cluster.partitions()[0].incompleteReplicas).toEqual([follower])
  expect(cluster.replicaOn(leader).highWatermark).toBeGreaterThan(highWatermark + 20)
  expect(cluster.replicaOn(follower).logEndOffset).toBeLessThan(300)
})

describe('a leader that is killed under load', () => {
  test('is replaced at once by the complete follower, not the slow one', async () => {
    const cluster = await withSlowFollower([1, 2, 3])
    cluster.nodes.kill(1)
    await cluster.load(1000)
    expect(cluster.partition.leader).toBe(3)
    expect(await cluster.lost()).toEqual([])
  })

  test('is awaited if its only follower is slow', async () => {
    const cluster = await withSlowFollower([1, 2])
    cluster.nodes.kill(1)
    cluster.resume(2)
    await cluster.nodes.run(12_000)
    expect(cluster.partition.leader).toBe(-1)
    cluster.start(1)
    await cluster.nodes.run(2000)
    expect(await cluster.lost()).toEqual([])
  })
})

describe('without a quorum', () => {
  async function withoutQuorum() {
    const cluster = await HandoverCluster.start([4, 5], { size: 5 })
    cluster.nodes.kill(1, 2, 3)
    return cluster
  }

  test('a healthy follower lets acks=1 proceed', async () => {
    const cluster = await withoutQuorum()
    const latencies = await cluster.load(12_000)
    expect(latencies).toHaveLength(600)
    expect(Math.max(...latencies)).toBeLessThan(20)
  })

  test('acks=1 waits for a slow follower', async () => {
    const cluster = await withoutQuorum()
    cluster.withholdRecords(5)
    expect(await cluster.load(12_000)).toEqual([])
    cluster.resume(5)
    await cluster.load(1000)
    expect(await cluster.load(500)).toHaveLength(25)
  })
})
