import { ClusterError, runToCompletion, type VoterChangeError } from '@trimaran/common'
import { errorCodes } from '@trimaran/common/error-codes'
import type { ControllerRequests } from '@trimaran/metadata'
import { encodeSnapshot } from '@trimaran/test-support/metadata/snapshots'
import { expect, test } from 'vitest'
import { partitionsPerStepMax, recordsPerEntryMax } from '../src/cluster.ts'
import { TestCluster } from '@trimaran/test-support/controller/harness'

const createOrders = {
  validateOnly: false,
  topics: [
    { name: 'orders', partitionCount: 1, replicationFactor: 1, assignments: [], configs: [] },
  ],
} as const
const create = ({ controller }: TestCluster) => controller.request('createTopics', createOrders)

const codeOf = async (response: Promise<unknown>): Promise<string> => {
  try {
    await response
    return 'responded'
  } catch (error) {
    return error instanceof ClusterError ? error.code : String(error)
  }
}

/** Returns true if the promise has already settled. */
async function isSettled(response: Promise<unknown>): Promise<boolean> {
  const pending = Symbol('pending')
  return (await Promise.race([response, Promise.resolve(pending)])) !== pending
}

test('an inactive controller serves no requests', async () => {
  const cluster = new TestCluster()
  expect(cluster.controller.isActive).toBe(false)
  expect(await codeOf(create(cluster))).toBe('NOT_CONTROLLER')
  expect(cluster.controller.metrics.activeControllerCount).toBe(0)
})

test('a response waits until its records are committed', async () => {
  const cluster = await TestCluster.of([1])
  const response = create(cluster)
  expect(await isSettled(response)).toBe(false)
  expect(cluster.controller.metrics.pendingResponseCount).toBe(1)
  expect(cluster.controller.metrics.pendingResponseCount).toBe(1)
  cluster.commit()
  expect(await response).toMatchObject({ topics: [{ errorCode: 0 }] })
})

test('a response that depends on uncommitted records also waits', async () => {
  const cluster = await TestCluster.of([1])
  const first = create(cluster)
  const second = create(cluster)
  expect(await isSettled(second)).toBe(false)
  cluster.commit()
  await first
  expect(await second).toMatchObject({ topics: [{ errorCode: 36 }] })
})

test('a response without records is immediate if everything is committed', async () => {
  const cluster = await TestCluster.of([1])
  const response = cluster.controller.request('createTopics', { ...createOrders, topics: [] })
  expect(await isSettled(response)).toBe(true)
})

test('losing leadership fails what is delayed and forgets what was pending', async () => {
  const cluster = await TestCluster.of([1])
  const { endOffset } = cluster.image
  const response = create(cluster)
  cluster.controller.resign()
  expect(await codeOf(response), 'whether it took effect is unknown').toBe('RPC_UNAVAILABLE')
  expect(await codeOf(create(cluster))).toBe('NOT_CONTROLLER')
  // The entry was lost with the leadership: the next leader's log ends before it.
  cluster.log.entries.pop()
  cluster.log.nextOffset = endOffset
  cluster.controller.activate(2, cluster.image)
  expect(await cluster.request('createTopics', createOrders)).toMatchObject({
    topics: [{ errorCode: 0 }],
  })
})

test('an append that the log rejects ends the term', async () => {
  const cluster = await TestCluster.of([1])
  cluster.log.isLeading = false
  expect(await codeOf(create(cluster))).toBe('NOT_CONTROLLER')
  expect(cluster.controller.isActive).toBe(false)
})

test('a new controller gives every unfenced broker a full session', async () => {
  const cluster = await TestCluster.of([1, 2])
  cluster.clock.advance(8_000)
  cluster.controller.resign()
  const next = cluster.successor()
  next.clock.advance(8_999)
  next.commit()
  expect(next.image.brokers.get(1)?.fenced).toBe(false)
  next.clock.advance(1)
  next.commit()
  expect(next.image.brokers.get(1)?.fenced).toBe(true)
})

test('a new controller fences disconnected brokers as soon as the others have sent heartbeats', async () => {
  const cluster = await TestCluster.withOrders([1, 2])
  cluster.controller.resign()
  const next = new TestCluster({ after: cluster })
  next.controller.peerDisconnected(1)
  next.controller.peerDisconnected(2)
  next.controller.peerReachable(2)
  next.activate()
  expect(next.describe('orders')).toBe('1/1,2')
  await next.beat(2)
  expect(next.describe('orders')).toBe('2/2')
  expect(next.image.brokers.get(2)?.fenced).toBe(false)
})

test('a new controller does not wait long for an unresponsive broker', async () => {
  const cluster = await TestCluster.withOrders([1, 2, 3])
  cluster.controller.resign()
  const next = new TestCluster({ after: cluster })
  next.controller.peerDisconnected(1)
  next.activate()
  await next.beat(3)
  next.clock.advance(99)
  next.commit()
  expect(next.describe('orders')).toBe('1/1,2,3')
  next.clock.advance(1)
  next.commit()
  expect(next.describe('orders')).toBe('3/3')
})

test('a new controller holds the elections that its own configuration allows', async () => {
  const cluster = await TestCluster.withOrders([1, 2])
  cluster.kill(2, 1)
  await cluster.start(2)
  cluster.controller.resign()
  const staticBrokerConfig = new Map([['unclean.leader.election.enable', 'true']])
  const next = new TestCluster({ after: cluster, config: { staticBrokerConfig } })
  next.activate()
  await next.beat(2)
  expect(next.describe('orders')).toBe('2/2 recovering')
})

test('a stopped controller cancels its timers', async () => {
  const cluster = await TestCluster.of([1])
  cluster.controller.stop()
  const end = cluster.log.nextOffset
  cluster.clock.advance(100_000)
  expect(cluster.log.nextOffset).toBe(end)
})

/**
 * Starts two brokers. The first leads so many partitions that fencing it takes more than two steps.
 */
async function largeCluster(): Promise<TestCluster> {
  const cluster = await TestCluster.of([1, 2])
  const assignments = Array.from({ length: 1_200 }, () => [1, 2])
  await cluster.topic('a', assignments)
  await cluster.topic('b', assignments)
  return cluster
}

/** Returns the number of records that each step appends, until no work is left. */
function recordsByTurn(cluster: TestCluster): number[] {
  const counts: number[] = []
  for (;;) {
    counts.push(cluster.log.appended.length)
    cluster.log.appended = []
    cluster.commit()
    if (!cluster.clock.runIteration()) return counts.filter(count => count > 0)
  }
}

test('fencing a broker with many partitions is split into steps and entries, each leaving valid metadata', async () => {
  const cluster = await largeCluster()
  const entries = cluster.log.entries.length
  cluster.log.appended = []
  cluster.controller.peerDisconnected(1)
  expect(cluster.log.entries.length - entries).toBe(partitionsPerStepMax / recordsPerEntryMax)
  // The broker's own record is the last one.
  expect(recordsByTurn(cluster)).toEqual([partitionsPerStepMax, partitionsPerStepMax, 401])
  const replayed = new TestCluster()
  for (const entry of cluster.log.entries) {
    runToCompletion(replayed.loader.applyInSteps([entry], entry.offset + 1))
    if (entry.offset < entries) continue
    const snapshot = encodeSnapshot(replayed.image)
    const copy = new TestCluster()
    runToCompletion(copy.loader.loadSnapshotInSteps(snapshot, replayed.image.endOffset))
    expect(encodeSnapshot(copy.image)).toEqual(snapshot)
  }
  expect(cluster.partition('b', 1_199)).toMatchObject({ leader: 2, isr: [2] })
  expect(cluster.image.brokers.get(1)?.fenced).toBe(true)
})

test('a fenced broker loses its leaderships before it leaves other ISRs', async () => {
  const cluster = await largeCluster()
  await cluster.topic('led', [[2, 1]])
  cluster.log.appended = []
  cluster.controller.peerDisconnected(2)
  expect(cluster.log.appended[0]).toMatchObject({ kind: 'partitionChange', leader: 1 })
})

test('a controlled shutdown transfers leadership in steps, and the broker is notified at the end', async () => {
  const cluster = await largeCluster()
  cluster.log.appended = []
  const pending = cluster.beat(1, { wantShutDown: true })
  expect(recordsByTurn(cluster)).toEqual([partitionsPerStepMax, partitionsPerStepMax, 401])
  expect(await pending).toMatchObject({ isFenced: false, shouldShutDown: false })
  expect(cluster.image.brokers.get(1)).toMatchObject({ inControlledShutdown: true, fenced: false })
  await cluster.beat(2)
  await cluster.beat(1, { wantShutDown: true })
  await cluster.beat(2)
  expect(await cluster.beat(1, { wantShutDown: true })).toMatchObject({ shouldShutDown: true })
})

// Otherwise each step would find the same partitions again, and the shutdown would time out.
test('a broker that is shutting down in steps is not re-elected by its replica reports', async () => {
  const cluster = await TestCluster.of([1])
  await cluster.topic(
    'a',
    Array.from({ length: 2_400 }, () => [1]),
  )
  void cluster.beat(1, { wantShutDown: true })
  cluster.commit()
  const { leader, leaderEpoch } = cluster.partition('a', 0)
  expect(leader).toBe(-1)
  const topicId = cluster.image.topicsByName.get('a').id
  const partitions = [
    { topicId, partition: 0, leaderEpoch, lastEpoch: 0, logEndOffset: 1, isCorrupt: false },
  ]
  const reported = cluster.request('reportReplicas', {
    brokerId: 1,
    brokerEpoch: cluster.epoch(1),
    partitions,
  })
  recordsByTurn(cluster)
  await reported
  expect(cluster.partition('a', 0)).toMatchObject({ leader, leaderEpoch })
  expect(cluster.image.brokers.get(1)?.inControlledShutdown).toBe(true)
})

test('a returning broker is elected in steps, and a new controller continues the remainder', async () => {
  const cluster = await largeCluster()
  for (const brokerId of [1, 2]) {
    cluster.controller.peerDisconnected(brokerId)
    recordsByTurn(cluster)
  }
  const previousBrokerEpoch = cluster.epoch(2)
  await cluster.register(2, { previousBrokerEpoch })
  cluster.log.appended = []
  void cluster.beat(2)
  // The broker's own record, and elections.
  expect(cluster.log.appended).toHaveLength(1 + partitionsPerStepMax)
  cluster.commit()
  cluster.controller.resign()
  expect(cluster.clock.runIteration()).toBe(false)
  const next = new TestCluster({ after: cluster })
  next.log.appended = []
  next.activate()
  await next.beat(2)
  expect(recordsByTurn(next)).toEqual([partitionsPerStepMax, 400])
  expect(next.partition('b', 1_199)).toMatchObject({ leader: 2 })
})

test('a broker that is shutting down cannot rejoin the ISRs that it has left', async () => {
  const cluster = await largeCluster()
  await cluster.topic('followed', [[1, 2]])
  await cluster.topic('led', [[2, 1]])
  await cluster.beat(2, { wantShutDown: true })
  expect(cluster.describe('led')).toBe('1/1')
  expect(await cluster.alterIsr('led', [1, 2])).toBe('INELIGIBLE_REPLICA')
  expect(await cluster.alterIsr('followed', [1, 2])).toBe('NONE')
})

test('brokers that return together are both elected in steps', async () => {
  const cluster = await TestCluster.of([1, 2, 3])
  for (const brokerId of [3, 1, 2]) {
    await cluster.topic(
      `on-${brokerId}`,
      Array.from({ length: 2_500 }, () => [brokerId]),
    )
    cluster.kill(brokerId)
    recordsByTurn(cluster)
  }
  for (const brokerId of [1, 2])
    await cluster.start(brokerId, { previousBrokerEpoch: cluster.epoch(brokerId) })
  expect(Math.max(...recordsByTurn(cluster).slice(1))).toBe(partitionsPerStepMax)
  expect(cluster.controller.metrics.offlinePartitionsCount).toBe(2_500)
})

test('an unfinished change for a broker does not affect its next incarnation', async () => {
  const cluster = await largeCluster()
  cluster.controller.peerDisconnected(1)
  cluster.commit()
  const { brokerEpoch } = await cluster.register(1)
  await cluster.beat(1, { brokerEpoch })
  recordsByTurn(cluster)
  expect(cluster.image.brokers.get(1)).toMatchObject({ epoch: brokerEpoch, fenced: false })
})

test('the controller passes on the description of the quorum', async () => {
  const cluster = await TestCluster.of([])
  expect(await cluster.request('describeQuorum', {})).toMatchObject({ errorCode: 0, leaderId: 1 })
})

const voter = { nodeId: 4, directoryId: 'AAAAAAAAAAAAAAAAAAAAAQ' }
const adding: ControllerRequests['addRaftVoter']['request'] = {
  ...voter,
  clusterId: null,
  host: 'node4',
  port: 9093,
  waitsForCommit: true,
}

test('a voter change responds on commit, or immediately if requested', async () => {
  let endOffset = 0
  const changes: unknown[] = []
  const cluster: TestCluster = await TestCluster.of([], {
    config: {
      changeVoters: change => {
        changes.push(change)
        endOffset = cluster.log.nextOffset + 1
        return { endOffset }
      },
    },
  })
  let responded = false
  const { controller } = cluster
  void controller.request('addRaftVoter', adding).then(() => (responded = true))
  await Promise.resolve()
  expect(responded).toBe(false)
  const early = controller.request('addRaftVoter', { ...adding, waitsForCommit: false })
  expect(await early).toEqual({ errorCode: 0, errorMessage: null })
  controller.committed({ ...cluster.image, endOffset })
  await Promise.resolve()
  await Promise.resolve()
  expect(responded).toBe(true)
  void controller.request('removeRaftVoter', { ...voter, clusterId: 'cluster' }).catch(() => {})
  const unheard = { nodeId: 3, directoryId: 'AAAAAAAAAAAAAAAAAAAAAA', clusterId: null }
  void controller.request('removeRaftVoter', unheard).catch(() => {})
  expect(changes.slice(2)).toEqual([
    { kind: 'remove', ...voter },
    { kind: 'remove', nodeId: 3, directoryId: null },
  ])
})

test('a change of voters whose leader is deposed has an unknown outcome', async () => {
  const cluster: TestCluster = await TestCluster.of([], {
    config: { changeVoters: () => ({ endOffset: cluster.log.nextOffset + 1 }) },
  })
  const response = cluster.controller.request('addRaftVoter', adding)
  cluster.controller.resign()
  await expect(response).rejects.toMatchObject({ code: 'RPC_UNAVAILABLE' })
})

test('a rejected voter change responds immediately with a Kafka error code', async () => {
  const codes = new Map<VoterChangeError, number>([
    ['notLeading', errorCodes.REQUEST_TIMED_OUT],
    ['changePending', errorCodes.REQUEST_TIMED_OUT],
    ['duplicate', errorCodes.DUPLICATE_VOTER],
    ['notFound', errorCodes.VOTER_NOT_FOUND],
    ['notFetching', errorCodes.REQUEST_TIMED_OUT],
    ['lagging', errorCodes.REQUEST_TIMED_OUT],
    ['lastVoter', errorCodes.INVALID_REQUEST],
    ['noMajority', errorCodes.REQUEST_TIMED_OUT],
  ])
  for (const [rejection, errorCode] of codes) {
    const cluster = await TestCluster.of([], { config: { changeVoters: () => rejection } })
    const response = await cluster.controller.request('addRaftVoter', adding)
    expect(response).toEqual({ errorCode, errorMessage: expect.stringMatching(/\.$/) as unknown })
  }
})

test('an invalid change of voters does not reach the quorum', async () => {
  const cluster = await TestCluster.of([], {
    config: {
      changeVoters: () => {
        throw new Error('called')
      },
    },
  })
  const { controller } = cluster
  const codeOf = async (changes: Partial<typeof adding>) =>
    (await controller.request('addRaftVoter', { ...adding, ...changes })).errorCode
  expect(await codeOf({ clusterId: 'x'.repeat(30_000) })).toBe(errorCodes.INCONSISTENT_CLUSTER_ID)
  expect(await codeOf({ nodeId: -1 })).toBe(errorCodes.INVALID_REQUEST)
  expect(await codeOf({ directoryId: 'AAAAAAAAAAAAAAAAAAAAAA' })).toBe(errorCodes.INVALID_REQUEST)
})

test('metrics count brokers, topics and partitions', async () => {
  const cluster = await TestCluster.of([1, 2, 3])
  await cluster.topic('orders', [
    [1, 2],
    [2, 1],
  ])
  await cluster.topic('gone', [[1, 3]])
  cluster.kill(3)
  await cluster.request('deleteTopics', { topics: [{ name: 'gone', topicId: null }] })
  await cluster.topic('alone', [[2]])
  cluster.kill(2)
  expect(cluster.controller.metrics).toEqual({
    activeControllerCount: 1,
    activeBrokerCount: 1,
    fencedBrokerCount: 2,
    globalTopicCount: 2,
    globalPartitionCount: 3,
    offlinePartitionsCount: 1,
    preferredReplicaImbalanceCount: 2,
    topicsToDeleteCount: 1,
    replicasToDeleteCount: 2,
    replicasIneligibleToDeleteCount: 1,
    pendingResponseCount: 0,
  })
})
