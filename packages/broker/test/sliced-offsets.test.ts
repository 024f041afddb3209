import { runToCompletion } from '@trimaran/common'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { consumerOffsetsTopic } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import { TestCluster } from '@trimaran/test-support/broker/test-cluster'
import { deletionRecords } from '@trimaran/test-support/replication/stand-in-controller'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { GroupClient, settles } from './support/group-client.ts'

const indexes = Array.from({ length: 300 }, (_, index) => index)
const properties = { 'group.initial.rebalance.delay.ms': '0' }
let cluster, consumer

beforeEach(async () => {
  cluster = await TestCluster.start({ brokerCount: 2, properties })
  await cluster.addTopic(consumerOffsetsTopic, [[1, 2]])
  await cluster.addTopic(
    'orders',
    indexes.map(() => [2]),
  )
  consumer = new GroupClient(cluster, cluster.client())
  await consumer.ready()
})
afterEach(() => {
  cluster.clock.stepsPerSlice = Infinity
  return cluster.stop()
})

const commit = (committedOffset, { client = cluster.client(), partitions = indexes } = {}) =>
  client.call(apis.offsetCommit, 8, {
    groupId: 'g',
    generationIdOrMemberEpoch: -1,
    memberId: '',
    groupInstanceId: null,
    topics: [
      {
        name: 'orders',
        partitions: partitions.map(partitionIndex => ({
          partitionIndex,
          committedOffset,
          committedLeaderEpoch: 0,
          committedMetadata: '',
        })),
      },
    ],
  })

const codesOf = async response =>
  (await settles(cluster, response)).topics[0].partitions.map(each => each.errorCode)

const storedOffsets = (brokerId = 1) =>
  cluster
    .broker(brokerId)
    .groups.fetchOffsets({ groupId: 'g', topics: null, requireStable: false })
    .topics.flatMap(({ partitions }) => partitions.map(each => each.offset))

/** Runs single steps, and leaves the request's job queued until the test runs the clock. */
async function iterate(count) {
  cluster.clock.stepsPerSlice = 1
  for (let iteration = 0; iteration < count; iteration++) {
    cluster.clock.runIteration()
    await flushMicrotasks()
  }
}

test('a large commit is encoded in steps, and is written as one batch', async () => {
  const { log } = cluster.broker(1).replicas.partition(cluster.topic(consumerOffsetsTopic).id, 0)
  cluster.clock.stepsPerSlice = 1
  const response = commit(7, { partitions: [-1, ...indexes, 300] })
  let steps = 0
  for (; log.logEndOffset === 0 && steps < 1000; steps++) await iterate(1)
  expect(steps).toBeGreaterThan(indexes.length)
  expect(log.logEndOffset).toBe(indexes.length)
  const unknown = errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  expect(await codesOf(response)).toEqual([unknown, ...indexes.map(() => 0), unknown])
  cluster.changePartition(cluster.topic(consumerOffsetsTopic), 0, { leader: 2 })
  await cluster.clock.run(1000)
  expect(storedOffsets(2)).toEqual(indexes.map(() => 7))
})

test('a small commit is written in its first slice', async () => {
  const { log } = cluster.broker(1).replicas.partition(cluster.topic(consumerOffsetsTopic).id, 0)
  cluster.clock.stepsPerSlice = 128
  const response = commit(7, { partitions: indexes.slice(0, 254) })
  expect(log.logEndOffset).toBe(254)
  await settles(cluster, response)
})

test('a small commit is stored although its client has left', async () => {
  const client = cluster.client()
  client.connection.close()
  await codesOf(commit(7, { client, partitions: [0] }))
  expect(storedOffsets()).toEqual([7])
})

/** Returns a client whose request has waited in the listener since `requestArrivedMs`. */
function clientSince(requestArrivedMs) {
  const client = cluster.client()
  Object.assign(client.connection, { requestArrivedMs })
  return client
}

test('a large commit keeps the offsets of a later one that overtakes it', async () => {
  const nowMs = cluster.clock.monotonicMs()
  cluster.clock.stepsPerSlice = 1
  const earlier = commit(7, { client: clientSince(nowMs - 1) })
  await iterate(100)
  cluster.clock.stepsPerSlice = Infinity
  const later = commit(8, { partitions: [0] })
  expect(await codesOf(later)).toEqual([0])
  expect(await codesOf(earlier)).toEqual(indexes.map(() => 0))
  const expected = indexes.map(index => (index === 0 ? 8 : 7))
  expect(storedOffsets()).toEqual(expected)
  cluster.changePartition(cluster.topic(consumerOffsetsTopic), 0, { leader: 2 })
  await cluster.clock.run(1000)
  expect(storedOffsets(2)).toEqual(expected)
})

test('a small commit that has waited in the listener keeps the offset of a later one', async () => {
  const client = clientSince(cluster.clock.monotonicMs() - 1)
  await codesOf(commit(8, { partitions: [0] }))
  expect(await codesOf(commit(7, { client, partitions: [0] }))).toEqual([0])
  expect(storedOffsets()).toEqual([8])
})

test('a commit is rejected if it is too old to be compared with later ones', async () => {
  const client = clientSince(cluster.clock.monotonicMs() - 1)
  for (const partition of [0, 1, 2]) {
    await codesOf(commit(8, { partitions: [partition] }))
    await cluster.clock.run(61_000)
  }
  const codes = await codesOf(commit(7, { client, partitions: [0] }))
  expect(codes).toEqual([errorCodes.COORDINATOR_NOT_AVAILABLE])
  expect(storedOffsets()).toEqual([8, 8, 8])
})

const mirror = { sourceClusterId: 'source', state: 'frozen', revision: 1, details: '' }

test.for([
  [
    'the coordinator moves',
    'NOT_COORDINATOR',
    () => cluster.changePartition(cluster.topic(consumerOffsetsTopic), 0, { leader: 2 }),
  ],
  [
    'a member joins',
    'UNKNOWN_MEMBER_ID',
    () =>
      void consumer.client.call(apis.joinGroup, 3, {
        groupId: 'g',
        sessionTimeoutMs: 10_000,
        rebalanceTimeoutMs: 30_000,
        memberId: '',
        protocolType: 'other',
        protocols: [{ name: 'any', metadata: new Uint8Array() }],
      }),
  ],
  [
    'its topic is deleted',
    'UNKNOWN_TOPIC_OR_PARTITION',
    () => {
      const topic = cluster.topic('orders')
      cluster.controller.commit([
        { kind: 'removeTopic', topicId: topic.id },
        ...deletionRecords(topic),
      ])
    },
  ],
  [
    'its topic becomes read-only',
    'POLICY_VIOLATION',
    () => {
      const { id: topicId } = cluster.topic('orders')
      cluster.controller.commit([
        { kind: 'mirror', topicId, mirror: { ...mirror, sourceTopicId: topicId } },
      ])
    },
  ],
  ['its client leaves', 'COORDINATOR_NOT_AVAILABLE', client => client.connection.close()],
])('a large commit stores nothing if %s between its steps', async ([, error, change]) => {
  const client = cluster.client()
  cluster.clock.stepsPerSlice = 1
  const response = commit(7, { client })
  // The offsets have been validated, and are being encoded.
  await iterate(indexes.length + 100)
  cluster.clock.stepsPerSlice = Infinity
  change(client)
  expect(new Set(await codesOf(response))).toEqual(new Set([errorCodes[error]]))
  await cluster.clock.run(1000)
  expect([...storedOffsets(1), ...storedOffsets(2)]).toEqual([])
})

test('a commit stops encoding once it exceeds the maximum batch size', async () => {
  cluster.setTopicConfig(consumerOffsetsTopic, 'max.message.bytes', '1000')
  await cluster.clock.run(10)
  cluster.clock.stepsPerSlice = 1
  const onResponse = vi.fn<(response: unknown) => unknown>(response => response)
  const response = commit(7).then(onResponse)
  // The validation and the response each take one step per partition.
  await iterate(2 * indexes.length + 100)
  expect(onResponse).toHaveBeenCalled()
  expect(new Set(await codesOf(response))).toEqual(new Set([errorCodes.INVALID_COMMIT_OFFSET_SIZE]))
  expect(storedOffsets()).toEqual([])
})

test('OffsetFetch converts a snapshot of a large topic in several steps', async () => {
  // Without a follower, a commit completes without advancing the simulated clock.
  cluster.changePartition(cluster.topic(consumerOffsetsTopic), 0, { isr: [1] })
  cluster.unreachable.add(2)
  await cluster.clock.run(1000)
  await settles(cluster, commit(7))
  const { groups } = cluster.broker(1)
  const fetchOffsets = groups.fetchOffsets.bind(groups)
  let convertedCount = 0
  vi.spyOn(groups, 'fetchOffsets').mockImplementationOnce(request => {
    const fetched = fetchOffsets(request)
    for (const each of fetched.topics[0].partitions) {
      const { offset } = each
      Object.defineProperty(each, 'offset', { get: () => (convertedCount++, offset) })
    }
    return fetched
  })
  cluster.clock.stepsPerSlice = 1
  const response = cluster.client().call(apis.offsetFetch, 7, { groupId: 'g', topics: null })
  for (let step = 0; step < 100; step++) if (convertedCount === 0) await iterate(1)
  expect(convertedCount).toBe(64)
  const preparing = groups.prepareCommit({
    groupId: 'g',
    generationId: -1,
    memberId: '',
    groupInstanceId: null,
    retentionTimeMs: -1,
    topics: [
      {
        name: 'orders',
        partitions: [0, 299].map(partition => ({
          partition,
          offset: 8,
          leaderEpoch: 0,
          metadata: '',
        })),
      },
    ],
  })
  await groups.commitOffsets(runToCompletion(preparing), () => {})
  expect(storedOffsets().at(-1)).toBe(8)
  expect(convertedCount).toBe(64)
  const { topics } = await settles(cluster, response)
  expect(topics[0].partitions.map(each => each.committedOffset)).toEqual(indexes.map(() => 7))
})
