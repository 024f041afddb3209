import { expect, test } from 'vitest'
import { nameOf, TestCluster, uuid } from '@trimaran/test-support/controller/harness'

const orders = async (minInsync = 1): Promise<TestCluster> => {
  const cluster = await TestCluster.of([1, 2, 3, 4])
  await cluster.topic('orders', [[1, 2, 3]], { 'min.insync.replicas': `${minInsync}` })
  return cluster
}

const asCreated = { leaderEpoch: 0, partitionEpoch: 0, recovering: false }

test('the leader shrinks and grows its ISR; every change raises the partition epoch alone', async () => {
  const cluster = await orders()
  expect(await cluster.alterIsr('orders', [1, 2])).toBe('NONE')
  expect(cluster.describe('orders')).toBe('1/1,2')
  expect(await cluster.alterIsr('orders', [1, 2, 3])).toBe('NONE')
  expect(cluster.partition('orders', 0)).toMatchObject({
    isr: [1, 2, 3],
    leaderEpoch: 0,
    partitionEpoch: 2,
  })
})

test('a request for the present ISR changes nothing', async () => {
  const cluster = await orders()
  const end = cluster.log.nextOffset
  expect(await cluster.alterIsr('orders', [1, 2, 3])).toBe('NONE')
  expect(cluster.log.nextOffset).toBe(end)
})

test.each([
  ['INVALID_UPDATE_VERSION', [1, 2], { partitionEpoch: 0 }],
  ['NOT_CONTROLLER', [1, 2], { partitionEpoch: 2 }],
  ['NOT_CONTROLLER', [1, 2], { leaderEpoch: 1 }],
  ['FENCED_LEADER_EPOCH', [1, 2], { leaderEpoch: -1 }],
  ['INVALID_REQUEST', [1, 2], { brokerId: 2 }],
  ['INVALID_REQUEST', [2, 3], {}],
  ['INVALID_REQUEST', [1, 4], {}],
  ['INVALID_REQUEST', [1, 1], {}],
  ['INVALID_REQUEST', [1], { recovering: true }],
  ['INELIGIBLE_REPLICA', [1, 2], { memberEpoch: 999 }],
  ['NONE', [1, 2, 3], { memberEpoch: -1 }],
] as const)('an ISR change returns %s: %j %j', async (error, isr, change) => {
  const cluster = await orders()
  await cluster.alterIsr('orders', [1, 2])
  const before = cluster.describe('orders')
  expect(await cluster.alterIsr('orders', isr, change)).toBe(error)
  expect(cluster.describe('orders') === before).toBe(error !== 'NONE')
})

test.each([
  ['UNKNOWN_TOPIC_ID', 'UnknownAAAAAAAAAAAAAAA', 0],
  ['UNKNOWN_TOPIC_OR_PARTITION', null, 5],
] as const)('an unknown partition returns %s', async (error, topicId, partition) => {
  const cluster = await orders()
  const id = cluster.image.topicsByName.get('orders')?.id ?? ''
  const item = { ...asCreated, topicId: topicId ?? id, partition, newIsr: [] }
  const request = { brokerId: 1, brokerEpoch: cluster.epoch(1), partitions: [item] }
  const { partitions } = await cluster.request('alterPartition', request)
  expect(nameOf(partitions[0]?.errorCode ?? -2)).toBe(error)
})

test('a request from a previous incarnation of the leader changes nothing', async () => {
  const cluster = await orders()
  const request = { brokerId: 1, brokerEpoch: cluster.epoch(1) - 1, partitions: [] }
  const response = await cluster.request('alterPartition', request)
  expect(nameOf(response.errorCode)).toBe('STALE_BROKER_EPOCH')
})

test('a partition named twice in a request is changed once', async () => {
  const cluster = await orders()
  const topicId = cluster.image.topicsByName.get('orders')?.id ?? ''
  const item = {
    ...asCreated,
    topicId,
    partition: 0,
    newIsr: [1, 2].map(brokerId => ({ brokerId, brokerEpoch: -1 })),
  }
  const request = { brokerId: 1, brokerEpoch: cluster.epoch(1), partitions: [item, item] }
  const { partitions } = await cluster.request('alterPartition', request)
  expect(partitions.map(each => nameOf(each.errorCode))).toEqual(['NONE', 'INVALID_REQUEST'])
  expect(cluster.partition('orders', 0).partitionEpoch).toBe(1)
})

test('a fenced or stopping replica does not get into the ISR (KIP-841, B08)', async () => {
  const cluster = await orders()
  cluster.kill(3)
  expect(await cluster.alterIsr('orders', [1, 2, 3])).toBe('INELIGIBLE_REPLICA')
  await cluster.beat(2, { wantShutDown: true })
  expect(await cluster.alterIsr('orders', [1, 2])).toBe('INELIGIBLE_REPLICA')
})

test('a replica that restarted since the leader saw it cannot join the ISR (KIP-903, B09)', async () => {
  const cluster = await orders()
  const seen = cluster.epoch(3)
  cluster.kill(3)
  await cluster.start(3)
  expect(await cluster.alterIsr('orders', [1, 2, 3], { memberEpoch: seen })).toBe(
    'INELIGIBLE_REPLICA',
  )
  expect(await cluster.alterIsr('orders', [1, 2, 3])).toBe('NONE')
})

test('the last in-sync replica stays in the ISR when it goes, and leads again when it is back', async () => {
  const cluster = await orders()
  cluster.kill(3, 2, 1)
  expect(cluster.describe('orders')).toBe('-1/1')
  await cluster.beat(2)
  expect(cluster.describe('orders')).toBe('-1/1')
  await cluster.beat(1)
  expect(cluster.describe('orders')).toBe('1/1')
})

test('replicas that leave an ISR below min.insync.replicas stay eligible to lead (KIP-966)', async () => {
  const cluster = await orders(2)
  await cluster.alterIsr('orders', [1, 2])
  expect(cluster.describe('orders')).toBe('1/1,2')
  await cluster.alterIsr('orders', [1])
  expect(cluster.describe('orders')).toBe('1/1 elr 2')
  cluster.kill(1)
  expect(cluster.describe('orders')).toBe('2/2 elr 1')
  await cluster.beat(1)
  await cluster.alterIsr('orders', [2, 1])
  expect(cluster.describe('orders')).toBe('2/2,1')
})

test('the effective min.insync.replicas is never more than there are replicas', async () => {
  const cluster = await orders(5)
  expect(cluster.describe('orders')).toBe('1/1,2,3')
  await cluster.alterIsr('orders', [1, 2])
  expect(cluster.describe('orders')).toBe('1/1,2 elr 3')
  await cluster.alterIsr('orders', [1, 2, 3])
  expect(cluster.describe('orders')).toBe('1/1,2,3')
})

/** Broker 1, the last ISR member, has shut down uncleanly, and broker 2 is waiting to lead. */
async function oneGaveWay(): Promise<TestCluster> {
  const cluster = await orders(2)
  cluster.kill(3, 2, 1)
  await cluster.start(1)
  expect(cluster.describe('orders')).toBe('-1/2 last 1')
  return cluster
}

test('the last replica standing that restarts uncleanly gives way to an eligible one (B07)', async () => {
  const cluster = await orders(2)
  cluster.kill(3, 2, 1)
  expect(cluster.describe('orders')).toBe('-1/1 elr 2')
  await cluster.start(1)
  expect(cluster.describe('orders')).toBe('-1/2 last 1')
  await cluster.beat(2)
  expect(cluster.describe('orders')).toBe('2/2')
})

test('if all replicas stopped uncleanly, the longest log leads when all are back', async () => {
  for (const [first, second, leader] of [
    [100, 100, 1],
    [100, 101, 2],
    [101, 100, 1],
  ] as const) {
    const cluster = await oneGaveWay()
    await cluster.report(1, { logEndOffset: first })
    expect(cluster.describe('orders')).toBe('-1/2 last 1')
    await cluster.start(2)
    expect(cluster.describe('orders')).toBe('-1/2 last 1,2')
    await cluster.report(2, { logEndOffset: second })
    expect(cluster.describe('orders')).toBe(`${leader}/${leader} last ${3 - leader}`)
    await cluster.alterIsr('orders', [1, 2])
    expect(cluster.describe('orders')).toBe(`${leader}/1,2`)
  }
})

test('a log with a newer epoch is preferred to a longer one', async () => {
  const cluster = await oneGaveWay()
  await cluster.start(2)
  await cluster.report(1, { latestEpoch: 3, logEndOffset: 500 })
  await cluster.report(2, { latestEpoch: 4, logEndOffset: 90 })
  expect(cluster.describe('orders')).toBe('2/2 last 1')
})

test('a log whose records are all deleted is preferred to one that has nothing after them', async () => {
  const everythingDeleted = { latestEpoch: -1, logStartOffset: 121, logEndOffset: 121 }
  for (const [second, leader] of [
    [81, 1],
    [121, 1],
    [130, 2],
  ] as const) {
    const cluster = await oneGaveWay()
    await cluster.start(2)
    await cluster.report(1, everythingDeleted)
    await cluster.report(2, { logEndOffset: second })
    expect(cluster.describe('orders')).toBe(`${leader}/${leader} last ${3 - leader}`)
  }
})

test('a report from a previous incarnation is ignored in an election', async () => {
  const cluster = await oneGaveWay()
  await cluster.report(1)
  await cluster.start(1)
  await cluster.start(2)
  await cluster.report(2)
  expect(cluster.describe('orders')).toBe('-1/2 last 1,2')
  await cluster.report(1, { logEndOffset: 7 })
  expect(cluster.describe('orders')).toBe('2/2 last 1')
})

test('a leader with a corrupt log is replaced by a replica with a shorter log (KIP-966)', async () => {
  const cluster = await oneGaveWay()
  await cluster.start(2)
  await cluster.report(1, { logEndOffset: 90 })
  await cluster.report(2)
  expect(cluster.describe('orders')).toBe('2/2 last 1')
  expect(await cluster.alterIsr('orders', [])).toBe('NONE')
  expect(cluster.describe('orders')).toBe('-1/1 last 1')
  await cluster.report(1, { logEndOffset: 90 })
  await cluster.report(2, { isCorrupt: true })
  await cluster.start(3)
  await cluster.report(3, { logEndOffset: 80 })
  expect(cluster.describe('orders')).toBe('1/1')
})

test('replicas in doubt are compared only when every live replica has reported', async () => {
  const cluster = await TestCluster.withOrders([1, 2, 3])
  cluster.kill(3, 2, 1)
  for (const brokerId of [3, 1]) await cluster.start(brokerId)
  await cluster.report(1, { logEndOffset: 18 })
  expect(cluster.describe('orders')).toBe('-1/1 last 1')
  await cluster.report(3, { logEndOffset: 21 })
  expect(cluster.describe('orders')).toBe('3/3 last 1')
})

test('if one replica is corrupt, a replica in doubt waits for the replicas that are down', async () => {
  const cluster = await TestCluster.withOrders([1, 2, 3])
  cluster.kill(3, 2, 1)
  for (const brokerId of [2, 1]) await cluster.start(brokerId)
  await cluster.report(2, { logEndOffset: 21, isCorrupt: true })
  await cluster.report(1, { logEndOffset: 18 })
  expect(cluster.describe('orders')).toBe('-1/1 last 1')
  await cluster.start(3)
  await cluster.report(3, { logEndOffset: 21 })
  expect(cluster.describe('orders')).toBe('3/3 last 1')
})

const nothing = { latestEpoch: -1, logEndOffset: 0 }

test('if the last complete replica comes back empty, the election waits for all replicas and takes the best', async () => {
  const cluster = await TestCluster.withOrders([1, 2, 3])
  cluster.kill(3, 2, 1)
  await cluster.start(1)
  await cluster.report(1, nothing)
  await cluster.start(2)
  await cluster.report(2, nothing)
  expect(cluster.describe('orders')).toBe('-1/1 last 1')
  await cluster.start(3)
  await cluster.report(3, { isCorrupt: true })
  expect(cluster.describe('orders')).toBe('-1/1 last 1')
  await cluster.report(3, { logEndOffset: 5 })
  expect(cluster.describe('orders')).toBe('3/3 last 1')
})

test('an empty disk that replaced the last complete replica leads only if no replica has records', async () => {
  const cluster = await TestCluster.withOrders([1, 2])
  await cluster.topic('quiet', [[1, 2]])
  await cluster.topic('alone', [[1]])
  cluster.kill(2, 1)
  await cluster.start(1, { logDirs: [uuid(77)] })
  expect(cluster.describe('orders')).toBe('-1/1 last 1 recovering')
  await cluster.report(1, nothing)
  expect(cluster.describe('orders')).toBe('-1/1 last 1 recovering')
  // No other replica could have more records.
  expect(cluster.describe('alone')).toBe('1/1 recovering')
  await cluster.start(2)
  await cluster.report(2)
  expect(cluster.describe('orders')).toBe('-1/1 last 1 recovering')
  const partitions = [{ topic: 'orders', partition: 0 }]
  await cluster.request('electLeaders', { kind: 'unclean', partitions })
  expect(cluster.describe('orders')).toBe('2/2 recovering')
  await cluster.report(2, nothing)
  expect(cluster.describe('quiet')).toBe('1/1 recovering')
})

test('a replica on a new disk is ignored while others are in doubt', async () => {
  const cluster = await oneGaveWay()
  await cluster.start(2, { logDirs: [uuid(77)] })
  expect(cluster.describe('orders')).toBe('-1/1 last 1')
  await cluster.report(1)
  await cluster.report(2, nothing)
  expect(cluster.describe('orders')).toBe('1/1')
})

test('an unclean election picks the best live replica', async () => {
  const cluster = await TestCluster.withOrders([1, 2, 3])
  cluster.kill(3, 2, 1)
  for (const brokerId of [1, 2, 3]) await cluster.start(brokerId)
  await cluster.report(1, { latestEpoch: -1, logEndOffset: 0 })
  await cluster.report(2, { logEndOffset: 800 })
  await cluster.report(3, { isCorrupt: true })
  expect(cluster.describe('orders')).toBe('-1/1 last 1')
  const partitions = [{ topic: 'orders', partition: 0 }]
  await cluster.request('electLeaders', { kind: 'unclean', partitions })
  expect(cluster.describe('orders')).toBe('2/2 recovering')
})

test('after all brokers have died together, one that lost nothing leads, and not one that lost its disk', async () => {
  const before = await TestCluster.withOrders([1, 2, 3])
  const previousBrokerEpochs = { 2: before.epoch(2), 3: before.epoch(3) }
  before.controller.resign()
  // The previous controller saw no broker die, so the metadata lists all of them as active and
  // broker 1 as the leader.
  const cluster = before.successor()
  await cluster.register(2, { previousBrokerEpoch: previousBrokerEpochs[2] })
  await cluster.register(3, { previousBrokerEpoch: previousBrokerEpochs[3] })
  expect(cluster.describe('orders')).toBe('-1/1,2,3')
  await cluster.start(1)
  await cluster.report(1, { latestEpoch: -1, logEndOffset: 0 })
  expect(cluster.describe('orders')).toBe('-1/2,3 last 1')
  await cluster.beat(3)
  expect(cluster.describe('orders')).toBe('3/3')
})

test('after a controller failover, a leader is re-elected on its first heartbeat', async () => {
  const before = await TestCluster.withOrders([1, 2])
  before.controller.resign()
  const cluster = before.successor()
  await cluster.register(2)
  expect(cluster.describe('orders')).toBe('-1/1 last 2')
  await cluster.beat(1)
  expect(cluster.describe('orders')).toBe('1/1')
})

test('an unregistered broker is never elected again', async () => {
  const cluster = await oneGaveWay()
  await cluster.start(2)
  await cluster.report(1)
  await cluster.report(2, { logEndOffset: 200 })
  expect(cluster.describe('orders')).toBe('2/2 last 1')
  cluster.kill(1)
  await cluster.request('unregisterBroker', { brokerId: 1 })
  expect(cluster.describe('orders')).toBe('2/2')
  expect(await cluster.alterIsr('orders', [])).toBe('NONE')
  expect(cluster.describe('orders')).toBe('-1/2 last 2')
})

test('a replica stays eligible across a clean stop', async () => {
  const cluster = await orders(2)
  cluster.kill(3, 2)
  const epoch = cluster.epoch(1)
  cluster.kill(1)
  await cluster.start(1, { previousBrokerEpoch: epoch })
  expect(cluster.describe('orders')).toBe('1/1 elr 2')
})

test('an unclean restart ends the eligibility of a replica', async () => {
  const cluster = await orders(2)
  cluster.kill(3, 2)
  expect(cluster.describe('orders')).toBe('1/1 elr 2')
  await cluster.start(2)
  expect(cluster.describe('orders')).toBe('1/1')
})

test('an unclean leader recovers alone, then its ISR grows again', async () => {
  const cluster = await TestCluster.of([1, 2])
  await cluster.topic('logs', [[1, 2]], { 'unclean.leader.election.enable': 'true' })
  cluster.kill(2, 1)
  expect(cluster.describe('logs')).toBe('-1/1')
  await cluster.start(2)
  expect(cluster.describe('logs')).toBe('2/2 recovering')
  await cluster.start(1)
  expect(await cluster.alterIsr('logs', [2, 1], { recovering: true })).toBe('INVALID_REQUEST')
  expect(await cluster.alterIsr('logs', [2])).toBe('NONE')
  expect(cluster.describe('logs')).toBe('2/2')
  expect(await cluster.alterIsr('logs', [2, 1])).toBe('NONE')
})

test('a leader that removes itself from the ISR has lost its log, and another replica leads', async () => {
  const cluster = await orders()
  expect(await cluster.alterIsr('orders', [2, 3])).toBe('NONE')
  expect(cluster.partition('orders', 0)).toMatchObject({ leader: 2, leaderEpoch: 1, isr: [2, 3] })
})

test('a replica that has lost its log is not eligible, and a member of the ELR leads', async () => {
  const cluster = await orders(2)
  await cluster.alterIsr('orders', [1])
  expect(cluster.partition('orders', 0)).toMatchObject({ isr: [1], elr: [2, 3] })
  expect(await cluster.alterIsr('orders', [])).toBe('NONE')
  expect(cluster.partition('orders', 0)).toMatchObject({ leader: 2, isr: [2], elr: [3] })
})

test('the last member of an ISR stays in it even if it has lost its log, but leads no more', async () => {
  const cluster = await orders()
  await cluster.alterIsr('orders', [1])
  expect(await cluster.alterIsr('orders', [])).toBe('NONE')
  expect(cluster.partition('orders', 0)).toMatchObject({ leader: -1, isr: [1] })
})

test('a follower that has lost its log leaves ISR and ELR, and a broker without a replica changes nothing', async () => {
  const cluster = await orders(2)
  expect(await cluster.alterIsr('orders', [1, 2], { brokerId: 3 })).toBe('NONE')
  expect(cluster.partition('orders', 0)).toMatchObject({ leader: 1, leaderEpoch: 0, isr: [1, 2] })
  await cluster.alterIsr('orders', [1])
  expect(cluster.describe('orders')).toBe('1/1 elr 2')
  expect(await cluster.alterIsr('orders', [1], { brokerId: 2 })).toBe('NONE')
  expect(cluster.describe('orders')).toBe('1/1')
  expect(await cluster.alterIsr('orders', [1, 2], { brokerId: 2 })).toBe('INVALID_REQUEST')
  expect(await cluster.alterIsr('orders', [3], { brokerId: 2 })).toBe('INVALID_REQUEST')
  expect(await cluster.alterIsr('orders', [1], { brokerId: 4 })).toBe('INVALID_REQUEST')
})
