import { nameOf, TestCluster, uuid } from '@trimaran/test-support/controller/harness'
import { describe, expect, test } from 'vitest'

/** Broker 1 leads `orders` on brokers 1 to 3, and has acknowledged records without `incomplete`. */
async function clusterWithout(incomplete: number[], configs = {}): Promise<TestCluster> {
  const cluster = await TestCluster.of([1, 2, 3, 4])
  await cluster.topic('orders', [[1, 2, 3]], { 'min.insync.replicas': '2', ...configs })
  await record(cluster, incomplete)
  return cluster
}

const record = (cluster: TestCluster, incomplete: number[]) =>
  cluster.alterIsr('orders', cluster.partition('orders', 0).isr, { incomplete })
const leaderOf = (cluster: TestCluster) => cluster.partition('orders', 0).leader
const listOf = (cluster: TestCluster) => cluster.partition('orders', 0).incompleteReplicas

async function elect(cluster: TestCluster, kind: 'preferred' | 'unclean'): Promise<string> {
  const partitions = [{ topic: 'orders', partition: 0 }]
  return nameOf(
    (await cluster.request('electLeaders', { kind, partitions })).partitions[0].errorCode,
  )
}

const unregister = async (cluster: TestCluster) =>
  nameOf((await cluster.request('unregisterBroker', { brokerId: 1 })).errorCode)

describe('the list of incomplete replicas', () => {
  test('is kept by ISR changes and by a new controller', async () => {
    const cluster = await clusterWithout([2])
    await cluster.alterIsr('orders', [1, 3])
    await cluster.alterIsr('orders', [1, 3, 2])
    const next = cluster.successor()
    expect(listOf(next)).toEqual([2])
    await record(next, [])
    expect(listOf(next)).toBeUndefined()
  })

  test('cancels a withdrawal that is still in transit, even if it is unchanged', async () => {
    const cluster = await clusterWithout([2])
    const { partitionEpoch } = cluster.partition('orders', 0)
    await record(cluster, [2])
    const late = { incomplete: [], partitionEpoch }
    expect(await cluster.alterIsr('orders', [1, 2, 3], late)).toBe('INVALID_UPDATE_VERSION')
  })

  test('cannot be changed by a follower', async () => {
    const cluster = await clusterWithout([2])
    const request = { brokerId: 2, incomplete: [] }
    expect(await cluster.alterIsr('orders', [1, 2, 3], request)).toBe('INVALID_REQUEST')
    await cluster.alterIsr('orders', [1, 3], request)
    expect(listOf(cluster)).toEqual([2])
  })
})

const departures: Record<string, (cluster: TestCluster) => unknown> = {
  'is fenced': cluster => cluster.kill(1),
  'shuts down': cluster => cluster.beat(1, { wantShutDown: true }),
  'restarts uncleanly': cluster => (cluster.kill(1), cluster.start(1)),
  'has a hung disk': cluster => cluster.beat(1, { diskStall: { isHung: true, waitMs: 30_000 } }),
  'is damaged': cluster => cluster.alterIsr('orders', [2, 3]),
  'is reassigned': cluster => cluster.reassign('orders', [2, 3]),
  'is unregistered': unregister,
}

describe.each(Object.entries(departures))('when the leader %s (P29)', (_, depart) => {
  test.each([
    [2, 3],
    [3, 2],
  ])('and %i is incomplete, %i succeeds it', async (incomplete, successor) => {
    const cluster = await clusterWithout([incomplete])
    await depart(cluster)
    expect([leaderOf(cluster), listOf(cluster)]).toEqual([successor, [incomplete]])
  })

  test('and both followers are incomplete, neither succeeds it', async () => {
    const cluster = await clusterWithout([2, 3])
    await depart(cluster)
    expect([1, -1]).toContain(leaderOf(cluster))
  })
})

describe('a partition without a complete, running replica (P29)', () => {
  async function offlineCluster(configs = {}): Promise<TestCluster> {
    const cluster = await clusterWithout([2, 3], configs)
    cluster.kill(1)
    for (const id of [2, 3]) await cluster.report(id, { logEndOffset: 80 + id })
    return cluster
  }

  test('waits for its leader to return', async () => {
    const cluster = await offlineCluster()
    expect(cluster.describe('orders')).toBe('-1/1 last 2,3')
    await cluster.start(1, { previousBrokerEpoch: cluster.epoch(1) })
    await cluster.report(1)
    expect(cluster.describe('orders')).toBe('1/1')
  })

  test.each([
    ['kept its records', 100, {}, 1],
    ['lost records with its power', 50, {}, 3],
    ['lost its disk', 0, { logDirs: [uuid(77)] }, 3],
  ])('elects the longest log if the leader %s', async (_, logEndOffset, registration, leader) => {
    const cluster = await offlineCluster()
    await cluster.start(1, registration)
    await cluster.report(1, { logEndOffset, latestEpoch: logEndOffset === 0 ? -1 : 0 })
    for (const id of [2, 3]) await cluster.report(id, { logEndOffset: 80 + id })
    expect(leaderOf(cluster)).toBe(leader)
  })

  test.each([
    ['elects a leader that has kept its records', 100, 1],
    ['waits if the leader is shorter than an incomplete replica', 50, -1],
  ])('while an out-of-sync replica is down, %s', async (_, logEndOffset, leader) => {
    const cluster = await clusterWithout([2, 3])
    cluster.kill(2)
    cluster.kill(1)
    await cluster.start(1)
    await cluster.report(1, { logEndOffset })
    await cluster.report(3, { logEndOffset: 80 })
    expect(leaderOf(cluster)).toBe(leader)
  })

  test('waits for a down replica if the leader returns with an outdated, longer log', async () => {
    const cluster = await clusterWithout([2, 3])
    cluster.kill(2)
    cluster.kill(1)
    await cluster.start(1)
    const first = { epoch: 0, startOffset: 0 }
    await cluster.report(1, { logEndOffset: 120, epochStarts: [first] })
    const epochStarts = [first, { epoch: 1, startOffset: 90 }]
    await cluster.report(3, { latestEpoch: 1, highWatermark: 100, epochStarts })
    expect(leaderOf(cluster)).toBe(-1)
  })

  test('does not wait for a down replica if an incomplete one only starts earlier', async () => {
    const cluster = await clusterWithout([2, 3])
    cluster.kill(2)
    cluster.kill(1)
    await cluster.start(1)
    await cluster.report(1, { logStartOffset: 50, logEndOffset: 100 })
    await cluster.report(3, { logStartOffset: 0, logEndOffset: 100 })
    expect(leaderOf(cluster)).not.toBe(-1)
  })

  test('prefers the complete replica among equal logs, whatever their order', async () => {
    const cluster = await clusterWithout([2, 3])
    await cluster.reassign('orders', [2, 1, 3])
    cluster.kill(1)
    await cluster.start(1)
    for (const id of [1, 2, 3]) await cluster.report(id)
    expect(leaderOf(cluster)).toBe(1)
  })

  test('gets a leader from an unclean election', async () => {
    const cluster = await offlineCluster()
    expect(await elect(cluster, 'unclean')).toBe('NONE')
    expect(cluster.describe('orders')).toBe('3/3 recovering')
  })

  test('stays available if its topic allows unclean elections', async () => {
    const cluster = await offlineCluster({ 'unclean.leader.election.enable': 'true' })
    expect(cluster.partition('orders', 0)).toMatchObject({ recovering: true })
    expect([2, 3]).toContain(leaderOf(cluster))
  })

  test.each([
    [[], 2],
    [[2], -1],
  ])('with an ELR member and the list %j gets the leader %i', async (incomplete, leader) => {
    const cluster = await clusterWithout([])
    await cluster.alterIsr('orders', [1, 2])
    await cluster.alterIsr('orders', [1])
    await record(cluster, incomplete)
    cluster.kill(1)
    await cluster.report(2)
    expect(leaderOf(cluster)).toBe(leader)
  })
})

describe('a planned leader change (P29)', () => {
  test('a preferred election fails until the preferred leader is complete', async () => {
    const cluster = await clusterWithout([2])
    await cluster.reassign('orders', [2, 1, 3])
    expect(await elect(cluster, 'preferred')).toBe('PREFERRED_LEADER_NOT_AVAILABLE')
    await record(cluster, [])
    expect([await elect(cluster, 'preferred'), leaderOf(cluster)]).toEqual(['NONE', 2])
  })

  test('a reassignment completes with the withdrawal of a target replica', async () => {
    const cluster = await clusterWithout([2, 3])
    await cluster.reassign('orders', [2, 3])
    expect(cluster.describeReplicas('orders')).toBe('2,3,1 -1 1/1,2,3')
    expect(await record(cluster, [2])).toBe('NEW_LEADER_ELECTED')
    expect(cluster.describeReplicas('orders')).toBe('2,3 3/2,3')
  })

  test('a reassignment is not cancelled while only an adding replica is complete', async () => {
    const cluster = await TestCluster.of([1, 2, 3, 4])
    await cluster.topic('orders', [[1]])
    await cluster.reassign('orders', [2, 3])
    await cluster.alterIsr('orders', [1, 2])
    await cluster.alterIsr('orders', [2])
    await cluster.alterIsr('orders', [2, 1], { incomplete: [1] })
    expect(await cluster.reassign('orders', null)).toBe('INVALID_REPLICA_ASSIGNMENT')
    await record(cluster, [])
    expect([await cluster.reassign('orders', null), leaderOf(cluster)]).toEqual(['NONE', 1])
  })

  test('a running leader with the only complete copy is not unregistered', async () => {
    const cluster = await clusterWithout([2, 3])
    expect([await unregister(cluster), leaderOf(cluster)]).toEqual(['REQUEST_TIMED_OUT', 1])
  })

  test('a damaged leader may name an incomplete successor', async () => {
    const cluster = await clusterWithout([2, 3])
    expect(await cluster.alterIsr('orders', [2, 3], { successor: 3 })).toBe('NONE')
    expect([leaderOf(cluster), listOf(cluster)]).toEqual([3, [2]])
  })
})

describe('a leader of 0.7.0, which records nothing (P29)', () => {
  test.each([
    [[2], 3],
    [[3], 2],
    [[2, 3], -1],
  ])('reports %j when it stops, and is succeeded by %i', async (followers, leader) => {
    const cluster = await clusterWithout([])
    const topicId = cluster.image.topicsByName.get('orders').id
    const handoverReports = [{ topicId, partition: 0, followers }]
    await cluster.beat(1, { wantShutDown: true, handoverReports })
    expect([leaderOf(cluster), listOf(cluster)]).toEqual([leader, followers])
  })

  test('is not replaced while it runs', async () => {
    const cluster = await clusterWithout([])
    await cluster.beat(1, { handoverReports: [] })
    await cluster.reassign('orders', [2, 1, 3])
    expect(await elect(cluster, 'preferred')).toBe('PREFERRED_LEADER_NOT_AVAILABLE')
    await cluster.reassign('orders', [2, 3])
    expect(leaderOf(cluster)).toBe(1)
    await cluster.beat(1, { wantShutDown: true, handoverReports: [] })
    expect(cluster.partition('orders', 0).replicas).toEqual([2, 3])
  })
})
