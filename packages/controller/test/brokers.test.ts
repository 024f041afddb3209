import { expect, test } from 'vitest'
import { nameOf, TestCluster } from '@trimaran/test-support/controller/harness'

test('a broker registers fenced, its epoch being the offset of its registration', async () => {
  const cluster = await TestCluster.of([])
  const offset = cluster.log.nextOffset
  const response = await cluster.register(1)
  expect(response).toMatchObject({ errorCode: 0, brokerEpoch: offset })
  expect(cluster.image.brokers.get(1)).toMatchObject({ epoch: offset, fenced: true })
})

test('a broker from another cluster is rejected', async () => {
  const cluster = await TestCluster.of([])
  const request = cluster.registration(1, { clusterId: 'other' })
  const response = await cluster.request('registerBroker', request)
  expect(nameOf(response.errorCode)).toBe('INCONSISTENT_CLUSTER_ID')
  expect(cluster.image.brokers.size).toBe(0)
})

test('the same incarnation that registers again keeps its epoch', async () => {
  const cluster = await TestCluster.of([])
  const request = cluster.registration(1)
  const first = await cluster.request('registerBroker', request)
  const end = cluster.log.nextOffset
  expect(await cluster.request('registerBroker', request)).toEqual(first)
  expect(cluster.log.nextOffset).toBe(end)
})

test('a duplicate broker id is rejected until the first broker is unresponsive or disconnected', async () => {
  const cluster = await TestCluster.of([1, 2])
  const before = cluster.epoch(1)
  const rejected = await cluster.request('registerBroker', cluster.twinOf(1))
  expect(nameOf(rejected.errorCode)).toBe('DUPLICATE_BROKER_REGISTRATION')
  cluster.clock.advance(8_000)
  await cluster.beat(2)
  cluster.clock.advance(1_000)
  cluster.commit()
  const unresponsive = await cluster.request('registerBroker', cluster.twinOf(1))
  expect(unresponsive.errorCode).toBe(0)
  expect(unresponsive.brokerEpoch).toBeGreaterThan(before)
  cluster.kill(2)
  const gone = await cluster.request('registerBroker', cluster.twinOf(2))
  expect(gone.errorCode).toBe(0)
})

test('a duplicate broker id is rejected even if the running broker is fenced', async () => {
  const cluster = await TestCluster.of([])
  await cluster.register(1)
  const rejected = await cluster.request('registerBroker', cluster.twinOf(1))
  expect(nameOf(rejected.errorCode)).toBe('DUPLICATE_BROKER_REGISTRATION')
})

test('a broker that restarts on its own data directory does not wait for its previous session', async () => {
  const cluster = await TestCluster.withOrders([1, 2])
  const before = cluster.epoch(1)
  const successor = await cluster.register(1)
  expect(successor.errorCode).toBe(0)
  expect(successor.brokerEpoch).toBeGreaterThan(before)
  expect(cluster.describe('orders')).toBe('2/2')
  expect(nameOf((await cluster.beat(1, { brokerEpoch: before })).errorCode)).toBe(
    'STALE_BROKER_EPOCH',
  )
})

test('after all nodes crash, brokers do not wait for the sessions granted to their previous incarnations', async () => {
  const cluster = await TestCluster.withOrders([1, 2])
  const next = cluster.successor()
  await next.beat(2)
  const restarted = await next.request('registerBroker', next.twinOf(1))
  expect(restarted.errorCode).toBe(0)
  expect(next.describe('orders')).toBe('2/2')
  const alive = await next.request('registerBroker', next.twinOf(2))
  expect(nameOf(alive.errorCode)).toBe('DUPLICATE_BROKER_REGISTRATION')
})

test('a broker is unfenced when it has applied its own registration, and not before', async () => {
  const cluster = await TestCluster.of([])
  const { brokerEpoch } = await cluster.register(1)
  expect(await cluster.beat(1, { metadataOffset: Number(brokerEpoch) })).toMatchObject({
    isCaughtUp: false,
    isFenced: true,
  })
  expect(await cluster.beat(1, { metadataOffset: brokerEpoch + 1, wantFence: true })).toMatchObject(
    {
      isCaughtUp: true,
      isFenced: true,
    },
  )
  expect(await cluster.beat(1, { metadataOffset: brokerEpoch + 1 })).toMatchObject({
    isCaughtUp: true,
    isFenced: false,
  })
  expect(cluster.image.brokers.get(1)?.fenced).toBe(false)
})

test.each([
  ['BROKER_ID_NOT_REGISTERED', 9, 1],
  ['STALE_BROKER_EPOCH', 1, 0],
] as const)('a heartbeat returns %s', async (error, brokerId, brokerEpoch) => {
  const cluster = await TestCluster.of([1])
  const response = await cluster.request('heartbeat', {
    brokerId,
    brokerEpoch,
    metadataOffset: 100,
    wantFence: false,
    wantShutDown: false,
  })
  expect(nameOf(response.errorCode)).toBe(error)
})

test('heartbeats leave nothing in the log', async () => {
  const cluster = await TestCluster.of([1, 2])
  const end = cluster.log.nextOffset
  for (let round = 0; round < 50; round++) {
    cluster.clock.advance(2_000)
    await cluster.beat(1)
    await cluster.beat(2)
  }
  expect(cluster.log.nextOffset).toBe(end)
})

test('an unresponsive broker is fenced when its session expires, and its partitions get new leaders', async () => {
  const cluster = await TestCluster.of([1, 2, 3])
  await cluster.topic('orders', [
    [1, 2, 3],
    [2, 1, 3],
  ])
  await cluster.topic('solo', [[1]])
  cluster.clock.advance(5_000)
  await cluster.beat(2)
  await cluster.beat(3)
  cluster.clock.advance(3_999)
  cluster.commit()
  expect(cluster.image.brokers.get(1)?.fenced).toBe(false)
  cluster.clock.advance(1)
  cluster.commit()
  expect(cluster.image.brokers.get(1)?.fenced).toBe(true)
  expect(cluster.describe('orders', 0)).toBe('2/2,3')
  expect(cluster.describe('orders', 1)).toBe('2/2,3')
  expect(cluster.describe('solo')).toBe('-1/1')
  expect(cluster.partition('orders', 0)).toMatchObject({ leaderEpoch: 1, partitionEpoch: 1 })
  expect(cluster.partition('orders', 1)).toMatchObject({ leaderEpoch: 0, partitionEpoch: 1 })
})

test('brokers whose sessions expire together all stay in the ISR', async () => {
  const cluster = await TestCluster.withOrders([1, 2, 3])
  await cluster.topic('pairs', [[1, 2]])
  cluster.clock.advance(5_000)
  await cluster.beat(3)
  cluster.clock.advance(4_000)
  cluster.commit()
  expect(cluster.describe('orders')).toBe('3/3')
  expect(cluster.describe('pairs')).toBe('-1/1,2')
})

test('a disconnected broker is fenced immediately', async () => {
  const cluster = await TestCluster.withOrders([1, 2])
  cluster.kill(1)
  expect(cluster.describe('orders')).toBe('2/2')
  cluster.kill(9)
  expect(cluster.image.brokers.size).toBe(2)
})

test('a broker that was fenced by mistake is back with its next heartbeat', async () => {
  const cluster = await TestCluster.of([1, 2])
  await cluster.topic('orders', [[1]])
  cluster.kill(1)
  expect(cluster.describe('orders')).toBe('-1/1')
  expect(await cluster.beat(1)).toMatchObject({ isFenced: false })
  expect(cluster.describe('orders')).toBe('1/1')
  expect(cluster.partition('orders', 0).leaderEpoch).toBe(2)
})

test('a controller that stalled does not fence brokers for the heartbeats that it missed', async () => {
  const cluster = await TestCluster.of([1, 2])
  cluster.clock.nowMs += 20_000
  cluster.clock.advance(0)
  cluster.commit()
  expect(cluster.image.brokers.get(1)?.fenced).toBe(false)
  cluster.clock.advance(9_000)
  cluster.commit()
  expect(cluster.image.brokers.get(1)?.fenced).toBe(true)
})

test('a broker process that starts again leads nothing until it has registered and caught up', async () => {
  const cluster = await TestCluster.withOrders([1, 2])
  await cluster.topic('solo', [[1]])
  cluster.clock.advance(5_000)
  await cluster.beat(2)
  cluster.clock.advance(3_999)
  // The broker registers just as its session expires, before it is fenced.
  cluster.clock.nowMs += 1
  await cluster.register(1)
  expect(cluster.describe('orders')).toBe('2/2')
  expect(cluster.describe('solo')).toBe('-1/1 last 1')
  await cluster.beat(1)
  await cluster.report(1)
  expect(cluster.describe('solo')).toBe('1/1')
})

test('controlled shutdown moves leaders first, then waits until all others know, then lets go', async () => {
  const cluster = await TestCluster.withOrders([1, 2, 3])
  await cluster.topic('pairs', [[2, 1]])
  await cluster.topic('solo', [[1]])
  for (const brokerId of [2, 3]) await cluster.beat(brokerId)
  const first = await cluster.beat(1, { wantShutDown: true })
  expect(first).toMatchObject({ isFenced: false, shouldShutDown: false })
  expect(cluster.image.brokers.get(1)).toMatchObject({ fenced: false, inControlledShutdown: true })
  expect(cluster.describe('orders')).toBe('2/2,3')
  expect(cluster.describe('pairs')).toBe('2/2')
  expect(cluster.describe('solo')).toBe('-1/1')
  expect(await cluster.beat(1, { wantShutDown: true })).toMatchObject({ shouldShutDown: false })
  await cluster.beat(2)
  expect(await cluster.beat(1, { wantShutDown: true })).toMatchObject({ shouldShutDown: false })
  await cluster.beat(3)
  expect(await cluster.beat(1, { wantShutDown: true })).toMatchObject({
    shouldShutDown: true,
    isFenced: true,
  })
  expect(cluster.image.brokers.get(1)?.fenced).toBe(true)
})

test('controlled shutdown ends under a new controller, too', async () => {
  const cluster = await TestCluster.withOrders([1, 2])
  await cluster.beat(1, { wantShutDown: true })
  const next = cluster.successor()
  expect(await next.beat(1, { wantShutDown: true })).toMatchObject({ shouldShutDown: false })
  await next.beat(2)
  expect(await next.beat(1, { wantShutDown: true })).toMatchObject({ shouldShutDown: true })
})

test('a fenced broker may stop at once', async () => {
  const cluster = await TestCluster.of([1])
  cluster.kill(1)
  expect(await cluster.beat(1, { wantShutDown: true })).toMatchObject({ shouldShutDown: true })
})

test('an unregistered broker is forgotten', async () => {
  const cluster = await TestCluster.withOrders([1, 2])
  await cluster.topic('solo', [[1]])
  expect(await cluster.request('unregisterBroker', { brokerId: 1 })).toMatchObject({ errorCode: 0 })
  expect(cluster.image.brokers.has(1)).toBe(false)
  expect(cluster.describe('orders')).toBe('2/2')
  expect(cluster.describe('solo')).toBe('-1/1 last 1')
  const again = await cluster.request('unregisterBroker', { brokerId: 1 })
  expect(nameOf(again.errorCode)).toBe('BROKER_ID_NOT_REGISTERED')
  await cluster.start(1)
  await cluster.report(1)
  expect(cluster.describe('solo')).toBe('1/1')
})

test('producer ids are allocated in blocks, and never twice', async () => {
  const cluster = await TestCluster.of([1])
  const brokerEpoch = cluster.epoch(1)
  const request = () => cluster.request('allocateProducerIds', { brokerId: 1, brokerEpoch })
  expect(await request()).toMatchObject({ errorCode: 0, firstProducerId: 0, count: 1000 })
  expect(await request()).toMatchObject({ firstProducerId: 1000, count: 1000 })
  const next = cluster.successor()
  const response = await next.request('allocateProducerIds', { brokerId: 1, brokerEpoch })
  expect(response.firstProducerId).toBe(2000)
  const stale = await next.request('allocateProducerIds', {
    brokerId: 1,
    brokerEpoch: brokerEpoch - 1,
  })
  expect(nameOf(stale.errorCode)).toBe('STALE_BROKER_EPOCH')
})
