/** Follows docs/reference/sizing.md with three hosts of two nodes, one of which is a voter. */
import { createPartitions } from '@trimaran/admin/topics'
import { ClusterClient, GroupMember, ShareConsumer, TransactionalProducer } from '@trimaran/client'
import { allocatePorts } from '@trimaran/test-support/ports'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { ChildCluster } from '../../support/child-cluster.ts'

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 })

const port = await allocatePorts()
const registryUrl = `http://127.0.0.1:${port + 40}`
// Consecutive IDs share a host, so that round-robin placement would fail these tests.
const hostOf = (id: number): string => `host${Math.ceil(id / 2)}`
const voters = [1, 3, 5]
const cluster = new ChildCluster({
  port,
  nodes: 6,
  settings: {
    'controller.quorum.voters': voters.map(id => `${id}@127.0.0.1:${port + 10 + id}`).join(),
    'offsets.topic.num.partitions': '4',
    'transaction.state.log.num.partitions': '4',
    'share.coordinator.state.topic.num.partitions': '4',
  },
  settingsOf: id => ({
    'broker.rack': hostOf(id),
    'process.roles': voters.includes(id) ? 'broker,controller' : 'broker',
    ...(id === 1 && { 'schema.registry.listener': registryUrl }),
  }),
})
const { bootstrapServers } = cluster
const client = new ClusterClient({ bootstrapServers })

beforeAll(() => cluster.launch())
afterAll(async () => {
  await client.close()
  await cluster.down()
})

const allPartitions = async () => (await cluster.newestStatus()).partitions
const topicNames = async () => [...new Set((await allPartitions()).map(({ topic }) => topic))]

/** Returns the distinct combinations of hosts on which the partitions have their replicas. */
const placementsOf = partitions => [
  ...new Set(partitions.map(({ replicas }) => replicas.map(hostOf).toSorted().join())),
]
const onePerHost = ['host1,host2,host3']

async function writeToAllPartitions(topic: string, value: string): Promise<void> {
  const producer = await TransactionalProducer.open(client, { transactionalId: 'writer' })
  for (const { partition } of await cluster.partitionsOf(topic))
    await producer.send(topic, partition, [{ key: null, value: Buffer.from(value) }])
  await producer.commit()
}

test('a topic and its added partitions span the hosts, and every node leads a share', async () => {
  await cluster.createTopic('orders', 5)
  await createPartitions(client, [{ name: 'orders', count: 12, assignments: null }])
  await expect.poll(() => cluster.partitionsOf('orders'), { timeout: 30_000 }).toHaveLength(12)
  const partitions = await cluster.partitionsOf('orders')
  expect(placementsOf(partitions)).toEqual(onePerHost)
  for (const id of cluster.nodeIds)
    expect(partitions.filter(({ replicas }) => replicas[0] === id)).toHaveLength(2)
})

test('internal topics span the hosts', async () => {
  await writeToAllPartitions('orders', 'before')
  const member = new GroupMember(client, 'billing', ['orders'])
  await member.join()
  await member.leave()
  const consumer = new ShareConsumer({ bootstrapServers, groupId: 'jobs', topics: ['orders'] })
  await consumer.poll(1000)
  await fetch(`${registryUrl}/subjects/orders-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"string"' }),
  })
  const internal = ['__consumer_offsets', '__transaction_state', '__share_group_state', '_schemas']
  await expect.poll(topicNames, { timeout: 30_000 }).toEqual(expect.arrayContaining(internal))
  await consumer.close()
  expect(placementsOf(await allPartitions())).toEqual(onePerHost)
})

test.each(['1,2,3,4,5,6', '1,2,3,5'])('a plan for brokers %s spans the hosts', async brokers => {
  const plan = await cluster.trimaran('reassign', '--generate', 'orders', '--brokers', brokers)
  expect(placementsOf(JSON.parse(plan).partitions)).toEqual(onePerHost)
})

test("the cluster survives the loss of the active controller's host", async () => {
  await cluster.whenHealed()
  const controllerId = await cluster.controllerId()
  const lost = cluster.nodes.filter(({ nodeId }) => hostOf(nodeId) === hostOf(controllerId))
  await Promise.all(lost.map(node => node.kill()))
  const fencedCount = async () =>
    (await cluster.newestStatus()).brokers.filter(({ fenced }) => fenced).length
  await expect.poll(fencedCount, { timeout: 60_000, interval: 500 }).toBe(2)

  await writeToAllPartitions('orders', 'after')
  const values = await cluster.trimaran('consume', 'orders', '--from-beginning', '--exit-at-end')
  expect([values.match(/before/g).length, values.match(/after/g).length]).toEqual([12, 12])

  await cluster.trimaran('topics', 'create', 'during-outage', '--partitions', '4')
  await writeToAllPartitions('during-outage', 'after')
  for (const node of lost) node.start()
  await cluster.whenHealed()
  const created = await cluster.partitionsOf('during-outage')
  expect(created.map(({ replicas }) => new Set(replicas.map(hostOf)).size)).toEqual([2, 2, 2, 2])
})

test('rebalance spreads the partitions that have two replicas on one host', async () => {
  await cluster.trimaran('topics', 'create', 'manual', '--replica-assignment', '1:2:3')
  await cluster.trimaran('rebalance')
  expect(placementsOf(await allPartitions())).toEqual(onePerHost)
})

test('decommissioning a node keeps its replicas on its host', async () => {
  await cluster.trimaran('cluster', 'remove', '4')
  const partitions = await allPartitions()
  expect(partitions.flatMap(({ replicas }) => replicas)).not.toContain(4)
  expect(placementsOf(partitions)).toEqual(onePerHost)
})
