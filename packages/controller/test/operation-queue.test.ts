import { TestCluster } from '@trimaran/test-support/controller/harness'
import { expect, test } from 'vitest'
import { recordsPerEntryMax } from '../src/cluster.ts'

const partitionCount = 1_200

/** Each time slice has one step. */
async function slicedCluster(config = {}) {
  const cluster = await TestCluster.of([1, 2], { config })
  const assignments = Array.from({ length: partitionCount }, () => [1, 2])
  await cluster.topic('orders', assignments, { 'min.insync.replicas': '2' })
  cluster.clock.stepsPerSlice = 1
  cluster.log.appended = []
  return cluster
}

/** Runs until this many records are appended, and returns the most that one iteration added. */
function run(cluster, recordCount = Infinity) {
  const { appended } = cluster.log
  let largest = appended.length
  for (let before = largest; before < recordCount && cluster.clock.runIteration();) {
    largest = Math.max(largest, appended.length - before)
    before = appended.length
    cluster.commit()
  }
  return largest
}

const statesOf = cluster => [
  ...new Set(
    Array.from({ length: partitionCount }, (_, index) => cluster.describe('orders', index)),
  ),
]

test.each([
  ['restarts', cluster => cluster.register(1)],
  ['is unregistered', cluster => cluster.request('unregisterBroker', { brokerId: 1 })],
])('a broker that %s leaves its partitions one entry at a time', async (_, remove) => {
  const cluster = await slicedCluster()
  const response = remove(cluster)
  expect(run(cluster)).toBe(recordsPerEntryMax)
  expect(await response).toMatchObject({ errorCode: 0 })
  expect(statesOf(cluster)).toEqual(['2/2'])
})

test('no election or ISR change between the entries trusts the restarted broker', async () => {
  const cluster = await slicedCluster()
  void cluster.register(2)
  run(cluster, 1)
  const rejoin = cluster.alterIsr('orders', [1, 2])
  cluster.kill(1)
  run(cluster)
  expect(await rejoin).toBe('INELIGIBLE_REPLICA')
  expect(statesOf(cluster)).toEqual(['-1/1'])
})

test.each([500, 1_000])('a failover after %i records elects no unclean replica', async count => {
  const cluster = await slicedCluster()
  const registration = cluster.registration(2)
  const interrupted = cluster.controller.request('registerBroker', registration)
  const queued = cluster.beat(1)
  run(cluster, count)
  cluster.controller.resign()
  await expect(interrupted).rejects.toMatchObject({ code: 'RPC_UNAVAILABLE' })
  await expect(queued).rejects.toMatchObject({ code: 'NOT_CONTROLLER' })
  run(cluster)
  expect(cluster.log.appended).toHaveLength(count)
  const next = cluster.successor()
  next.kill(1)
  next.clock.advance(200)
  await next.request('registerBroker', registration)
  await next.beat(2)
  await next.report(2)
  run(next)
  expect(next.log.appended.filter(({ leader }) => leader === 2)).toEqual([])
  for (const { isr, elr = [] } of next.image.topicsByName.get('orders').partitions)
    expect([...isr, ...elr]).toEqual([1])
})

test('a broker is not fenced while its heartbeat waits behind a long operation', async () => {
  const cluster = await slicedCluster()
  void cluster.register(2)
  const heartbeat = cluster.beat(1)
  cluster.clock.nowMs += 9_001
  run(cluster)
  expect(await heartbeat).toMatchObject({ isFenced: false })
  expect(statesOf(cluster)).toEqual(['1/1'])
})

test('a queued leader change sees the replicas that were recorded before it (P29)', async () => {
  const cluster = await slicedCluster()
  void cluster.topic('other', [[2]])
  void cluster.alterIsr('orders', [1, 2], { number: partitionCount - 1, incomplete: [2] })
  void cluster.request('unregisterBroker', { brokerId: 1 })
  run(cluster)
  expect(statesOf(cluster)).toEqual(['1/1,2'])
})

/** Sends a request that takes about `stepCount` steps and changes nothing. */
function sendAdminRequest(cluster, stepCount: number) {
  const partitions = Array.from({ length: stepCount }, (_, partition) => ({
    topic: 'orders',
    partition,
  }))
  return cluster.request('electLeaders', { kind: 'unclean', partitions })
}

/** Each event loop iteration takes 10 ms, and the brokers send a heartbeat every two seconds. */
function runFor(cluster, durationMs: number, brokerIds: number[]) {
  for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 10) {
    if (elapsedMs % 2_000 === 0) for (const id of brokerIds) void cluster.beat(id)
    cluster.clock.nowMs += 10
    cluster.clock.runIteration()
    cluster.commit()
  }
}

const fencedIds = cluster =>
  [...cluster.image.brokers.values()].filter(({ fenced }) => fenced).map(({ id }) => id)

test('a stream of long admin requests does not renew the session of a dead broker', async () => {
  const cluster = await slicedCluster()
  for (let count = 0; count < 4; count++) {
    void sendAdminRequest(cluster, 1_200)
    runFor(cluster, 12_000, [2])
  }
  expect(fencedIds(cluster)).toEqual([1])
  expect(cluster.events.filter(event => event.startsWith('controller stalled'))).toEqual([])
})

test('a heartbeat that arrives in time counts although a session check is queued', async () => {
  const cluster = await slicedCluster()
  runFor(cluster, 1_000, [])
  runFor(cluster, 10, [1, 2])
  runFor(cluster, 7_500, [])
  void sendAdminRequest(cluster, 200)
  // The check is due after 9 s, the sessions expire after 10 s, and the request ends after 10.5 s.
  runFor(cluster, 1_000, [])
  runFor(cluster, 2_000, [1, 2])
  expect(cluster.log.appended).toHaveLength(0)
})

test('a process pause while a session check is queued fences no broker', async () => {
  const cluster = await slicedCluster()
  runFor(cluster, 8_500, [1, 2])
  void sendAdminRequest(cluster, 100)
  runFor(cluster, 800, [])
  cluster.clock.nowMs += 20_000
  run(cluster)
  expect(cluster.log.appended).toHaveLength(0)
})

test('fencing and heartbeats overtake a full backlog of admin requests', async () => {
  const cluster = await slicedCluster()
  const completed: number[] = []
  for (let index = 0; index < 10_000; index++)
    void sendAdminRequest(cluster, 3).then(() => completed.push(index))
  await expect(sendAdminRequest(cluster, 3)).rejects.toMatchObject({ code: 'RPC_UNAVAILABLE' })
  cluster.kill(1)
  const heartbeat = cluster.beat(2)
  runFor(cluster, 300, [])
  expect(fencedIds(cluster)).toEqual([1])
  expect(await heartbeat).toMatchObject({ isFenced: false })
  run(cluster)
  await new Promise(resolve => setImmediate(resolve))
  expect(completed).toEqual([...Array(10_000).keys()])
})

test('a resignation rejects the backlog of admin requests', async () => {
  const cluster = await slicedCluster()
  const responses = [sendAdminRequest(cluster, 9), sendAdminRequest(cluster, 9)]
  cluster.controller.resign()
  for (const response of responses)
    await expect(response).rejects.toMatchObject({ code: 'NOT_CONTROLLER' })
})

test('a broker that reconnected during a long operation is not fenced in a later term', async () => {
  const cluster = await slicedCluster()
  void sendAdminRequest(cluster, 9)
  cluster.kill(1)
  cluster.controller.peerReachable(1)
  run(cluster, 1)
  cluster.controller.resign()
  cluster.activate()
  runFor(cluster, 50, [2])
  expect(fencedIds(cluster)).toEqual([])
})

test('a commit between two steps does not make an operation visit a partition twice', async () => {
  const cluster = await slicedCluster()
  const topic = { name: 'new', partitionCount: 50, replicationFactor: 2 }
  const topics = [{ ...topic, assignments: [], configs: [] }]
  void cluster.controller.request('createTopics', { validateOnly: false, topics })
  cluster.clock.advance(0)
  cluster.log.appended = []
  void cluster.controller.request('registerBroker', cluster.registration(2))
  for (let count = 0; count < 10; count++) cluster.clock.runIteration()
  run(cluster)
  const changes = cluster.log.appended.filter(({ kind }) => kind === 'partitionChange')
  expect(changes).toHaveLength(partitionCount + 50)
})

test('a duplicate broker ID cannot replace a broker whose heartbeats are queued', async () => {
  const cluster = await slicedCluster()
  void sendAdminRequest(cluster, 1_000)
  const duplicate = cluster.request('registerBroker', cluster.twinOf(1))
  runFor(cluster, 10_000, [1, 2])
  run(cluster)
  expect(await duplicate).toMatchObject({ brokerEpoch: -1 })
})

test('no admin request runs between the steps of a failover', async () => {
  const cluster = await slicedCluster()
  const backlog = [1, 2, 3].map(() => sendAdminRequest(cluster, 100))
  cluster.kill(1)
  runFor(cluster, 1_200, [])
  expect(statesOf(cluster)).toEqual(['2/2 elr 1'])
  run(cluster)
  expect(await Promise.all(backlog)).toHaveLength(3)
})
