import { expect, test } from 'vitest'
import { nameOf, TestCluster } from '@trimaran/test-support/controller/harness'

type Requested = readonly { readonly topic: string; readonly partition: number }[] | null

async function elect(
  cluster: TestCluster,
  kind: 'preferred' | 'unclean',
  partitions: Requested,
): Promise<readonly string[]> {
  const response = await cluster.request('electLeaders', { kind, partitions })
  return response.partitions.map(
    each => `${each.topic}-${each.partition} ${nameOf(each.errorCode)}`,
  )
}

const requested = (topic: string, partition = 0): Requested => [{ topic, partition }]

/**
 * Broker 2 leads `orders`, although the preferred leader, broker 1, is back in sync. The only
 * replica of `alone` is down.
 */
async function shaken(): Promise<TestCluster> {
  const cluster = await TestCluster.of([1, 2, 3])
  await cluster.topic('orders', [[1, 2]])
  await cluster.topic('alone', [[3]])
  cluster.kill(3, 1)
  await cluster.start(1)
  await cluster.alterIsr('orders', [2, 1])
  return cluster
}

test('the preferred leader is elected on request', async () => {
  const cluster = await shaken()
  expect(await elect(cluster, 'preferred', requested('orders'))).toEqual(['orders-0 NONE'])
  expect(cluster.describe('orders')).toBe('1/2,1')
  expect(await elect(cluster, 'preferred', requested('orders'))).toEqual([
    'orders-0 ELECTION_NOT_NEEDED',
  ])
})

test('a request that names no partitions covers all that need an election', async () => {
  const cluster = await shaken()
  expect(await elect(cluster, 'preferred', null)).toEqual([
    expect.stringMatching(/^(?:orders-0 NONE|alone-0 PREFERRED_LEADER_NOT_AVAILABLE)$/),
    expect.stringMatching(/^(?:orders-0 NONE|alone-0 PREFERRED_LEADER_NOT_AVAILABLE)$/),
  ])
  expect(await elect(cluster, 'unclean', null)).toEqual(['alone-0 ELIGIBLE_LEADERS_NOT_AVAILABLE'])
})

test.each([
  ['preferred', requested('none'), 'none-0 UNKNOWN_TOPIC_OR_PARTITION'],
  ['preferred', requested('orders', 7), 'orders-7 UNKNOWN_TOPIC_OR_PARTITION'],
  ['preferred', requested('alone'), 'alone-0 PREFERRED_LEADER_NOT_AVAILABLE'],
  ['unclean', requested('orders'), 'orders-0 ELECTION_NOT_NEEDED'],
  ['unclean', requested('alone'), 'alone-0 ELIGIBLE_LEADERS_NOT_AVAILABLE'],
] as const)('%s election of %j returns %s', async (kind, partitions, wanted) => {
  expect(await elect(await shaken(), kind, partitions)).toEqual([wanted])
})

test('an unclean election takes a live replica, and is reported as unclean', async () => {
  const cluster = await TestCluster.withOrders([1, 2])
  cluster.kill(2, 1)
  await cluster.start(2)
  expect(await elect(cluster, 'unclean', requested('orders'))).toEqual(['orders-0 NONE'])
  expect(cluster.describe('orders')).toBe('2/2 recovering')
})

test('leadership returns to preferred replicas in the background', async () => {
  const config = { autoLeaderRebalanceEnable: true, leaderImbalanceCheckIntervalMs: 4_000 }
  const cluster = await TestCluster.of([1, 2], { config })
  await cluster.topic('orders', [[1, 2]])
  cluster.kill(1)
  await cluster.start(1)
  await cluster.alterIsr('orders', [2, 1])
  expect(cluster.controller.metrics.preferredReplicaImbalanceCount).toBe(1)
  cluster.clock.advance(4_000)
  cluster.commit()
  expect(cluster.describe('orders')).toBe('1/2,1')
  expect(cluster.controller.metrics.preferredReplicaImbalanceCount).toBe(0)
})

test('a preferred replica that is not in sync is left alone', async () => {
  const config = { autoLeaderRebalanceEnable: true, leaderImbalanceCheckIntervalMs: 4_000 }
  const cluster = await TestCluster.of([1, 2], { config })
  await cluster.topic('orders', [[1, 2]])
  cluster.kill(1)
  await cluster.start(1)
  cluster.clock.advance(4_000)
  cluster.commit()
  expect(cluster.describe('orders')).toBe('2/2')
})

test('lagging preferred leaders do not starve the rebalance of other partitions', async () => {
  const rebalance = { autoLeaderRebalanceEnable: true, leaderImbalanceCheckIntervalMs: 2_000 }
  const cluster = await TestCluster.of([1, 2], { config: rebalance })
  const indexes = [...Array(1_100).keys()]
  await cluster.topic(
    'orders',
    indexes.map(() => [2, 1]),
  )
  await cluster.request('alterPartitionReassignments', {
    partitions: indexes.map(partition => ({ topic: 'orders', partition, replicas: [1, 2] })),
  })
  for (const number of indexes.slice(0, 1_000))
    await cluster.alterIsr('orders', [2, 1], { number, incomplete: [1] })
  for (let round = 0; round < 2; round++) {
    cluster.clock.advance(2_000)
    cluster.commit()
  }
  const { partitions } = cluster.image.topicsByName.get('orders')
  const moved = partitions.filter(({ leader }) => leader === 1).map(each => each.partition)
  expect(moved).toEqual(indexes.slice(1_000))
})
