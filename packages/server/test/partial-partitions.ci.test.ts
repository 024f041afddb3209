import { apis } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { TestClient } from '@trimaran/test-support/broker/client'
import { IsrCluster } from './support/isr-cluster.ts'

/** Starts a cluster in which only the link between the leader and one follower is cut. */
async function partitioned(options) {
  const cluster = await IsrCluster.start(options)
  cluster.cut([cluster.leader, cluster.follower])
  return cluster
}

const proposals = ({ nodes }) => nodes.logged.filter(each => each.phrase === 'isr change proposed')

test('a leader removes an unreachable follower once, and it rejoins after the heal (P27)', async () => {
  const cluster = await partitioned()
  const { leader, controller } = cluster
  expect(await cluster.load(6000)).toBeLessThan(4000)
  expect(await cluster.load(35_000)).toBeLessThan(50)
  expect(cluster.partitions()).toMatchObject([{ leader, isr: [leader, controller] }])
  expect(cluster.partitions()[0].elr ?? []).toEqual([])
  cluster.cut()
  expect(await cluster.load(3000)).toBeLessThan(50)
  expect(cluster.isFollowerInSync).toBe(true)
  expect(cluster.factsOf('replica.failing')).toMatchObject([{ unreachableFrom: leader }])
  expect(proposals(cluster).map(each => each.isUnreachable)).toEqual([true, undefined])
})

test('an idle partition keeps the follower until its first write, which does not wait', async () => {
  const cluster = await partitioned()
  await cluster.nodes.run(6000)
  expect(cluster.isFollowerInSync).toBe(true)
  expect(await cluster.load(500)).toBeLessThan(50)
})

test('an offset commit succeeds within its timeout', async () => {
  const { nodes, leader } = await partitioned()
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }]
  const response = new TestClient(nodes.running.get(leader)).call(apis.offsetCommit, 5, {
    groupId: 'billing',
    generationIdOrMemberEpoch: -1,
    memberId: '',
    topics: [{ name: 'orders', partitions }],
  })
  await nodes.run(6000)
  expect((await response).topics[0].partitions[0].errorCode).toBe(0)
})

test('acks=1 records survive a crash of the leader after the removal', async () => {
  const cluster = await partitioned({ replicas: ['leader', 'follower', 'controller'] })
  const { nodes, leader, controller } = cluster
  expect(await cluster.load(5000, { acks: 1 })).toBeLessThan(500)
  const { logEndOffset } = cluster.replicaOn(leader)
  nodes.kill(leader)
  await nodes.run(1000)
  expect(cluster.partitions()[0].leader).toBe(controller)
  expect(cluster.replicaOn(controller).logEndOffset).toBe(logEndOffset)
})

test('an ISR that needs the follower keeps it for the lag time (P28)', async () => {
  const cluster = await partitioned({ minIsr: 3 })
  await cluster.load(100)
  await cluster.nodes.run(29_000)
  expect(proposals(cluster)).toEqual([])
  await cluster.nodes.run(17_000)
  expect(cluster.partitions()[0].elr).toEqual([cluster.follower])
})

test.each([
  ['replica.lag.time.max.ms', '30000'],
  ['broker.session.timeout.ms', '30000'],
  ['silence.detection.enable', 'false'],
])('with %s=%s, an unreachable follower gets the lag time', async (key, value) => {
  const cluster = await partitioned({ overrides: { [key]: value } })
  await cluster.load(12_000)
  expect(proposals(cluster)).toEqual([])
})

test('repeated short outages of the link remove no follower', async () => {
  const cluster = await IsrCluster.start()
  for (let round = 0; round < 4; round++) {
    cluster.cut([cluster.leader, cluster.follower])
    await cluster.load(3300)
    cluster.cut()
    await cluster.load(300)
  }
  expect(proposals(cluster)).toEqual([])
})

test('a slow follower is not unreachable', async () => {
  const cluster = await IsrCluster.start()
  cluster.link = { bytesPerMs: Infinity, delayMs: 8000 }
  expect(await cluster.load(12_000)).toBeGreaterThan(7000)
  expect(proposals(cluster)).toEqual([])
})

test.each([5000, 15_000])(
  'an outage of all links for %i ms shrinks no ISR, even afterwards (P28)',
  async outageMs => {
    const cluster = await IsrCluster.start({ minIsr: 1 })
    const { leader, controller, follower } = cluster
    cluster.cut([leader, follower], [leader, controller], [follower, controller])
    await cluster.load(outageMs, { acks: 1 })
    cluster.cut([leader, follower])
    await cluster.load(2800)
    cluster.cut()
    await cluster.load(3000)
    expect(proposals(cluster).filter(each => each.isUnreachable)).toEqual([])
  },
)

test('a leader that has not noticed its isolation yet proposes nothing (P28)', async () => {
  const cluster = await partitioned()
  const { leader, controller, follower } = cluster
  await cluster.load(2900)
  cluster.cut([leader, follower], [leader, controller])
  await cluster.load(1200)
  cluster.cut()
  await cluster.load(3000)
  expect(proposals(cluster)).toEqual([])
})
