import { zeroUuid } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { operationsNotRequested } from '../src/access/caller.ts'
import { TestCluster } from '@trimaran/test-support/broker/test-cluster'

let cluster: TestCluster

beforeEach(async () => {
  cluster = await TestCluster.start({ brokerCount: 3 })
})
afterEach(() => cluster.stop())

const everything = { topics: null, allowAutoTopicCreation: false }

type Cursor = { topicName: string; partitionIndex: number } | null
const describePartitions = (
  topics: { name: string }[],
  cursor: Cursor = null,
  responsePartitionLimit = 10,
) =>
  cluster.client().call(apis.describeTopicPartitions, 0, { topics, responsePartitionLimit, cursor })
const listReassignments = (topics: { name: string; partitionIndexes: number[] }[] | null) =>
  cluster.client().call(apis.listPartitionReassignments, 0, { timeoutMs: 100, topics })

test('brokers are listed with their endpoints on the listener the client came in on', async () => {
  const inside = await cluster.client(1, 'PLAINTEXT').call(apis.metadata, 12, everything)
  expect(inside.brokers.map(b => [b.nodeId, b.host, b.port])).toEqual([
    [1, 'host1', 9092],
    [2, 'host2', 9092],
    [3, 'host3', 9092],
  ])
  const outside = await cluster.client(1, 'OUTSIDE').call(apis.metadata, 12, everything)
  expect(outside.brokers.map(b => b.host)).toEqual(['outside1', 'outside2', 'outside3'])
  expect(inside.clusterId).toBe('cluster-of-the-test')
})

test('a leader without the listener of the client is LISTENER_NOT_FOUND from v6', async () => {
  await cluster.addTopic('orders', [[1]])
  const client = cluster.client(1, 'ELSEWHERE')
  const newer = await client.call(apis.metadata, 6, everything)
  expect(newer.topics[0]?.partitions[0]).toMatchObject({
    errorCode: errorCodes.LISTENER_NOT_FOUND,
    leaderId: -1,
  })
  const older = await client.call(apis.metadata, 5, everything)
  expect(older.topics[0]?.partitions[0]?.errorCode).toBe(errorCodes.LEADER_NOT_AVAILABLE)
})

test('the controller is a live broker, and fenced ones are not shown', async () => {
  cluster.fence(1)
  const response = await cluster.client(1).call(apis.metadata, 12, everything)
  expect(response.brokers.map(b => b.nodeId)).toEqual([2, 3])
  expect(response.controllerId).toBe(2)
  const healthy = await cluster.client(3).call(apis.metadata, 12, everything)
  expect(healthy.controllerId).toBe(3)
})

test('the empty array requests all topics in v0 and none later, null for all', async () => {
  await cluster.addTopic('orders')
  await cluster.addTopic('payments')
  const client = cluster.client()
  expect((await client.call(apis.metadata, 0, { topics: [] })).topics).toHaveLength(2)
  expect((await client.call(apis.metadata, 1, { topics: [] })).topics).toHaveLength(0)
  expect((await client.call(apis.metadata, 1, { topics: null })).topics).toHaveLength(2)
})

test('a topic is found by its id from v12 on, and rejected by it before', async () => {
  const topic = await cluster.addTopic('orders')
  const client = cluster.client()
  const byId = { topics: [{ name: null, topicId: topic.id }], allowAutoTopicCreation: false }
  const found = await client.call(apis.metadata, 12, byId)
  expect(found.topics[0]).toMatchObject({
    errorCode: errorCodes.NONE,
    name: 'orders',
    topicId: topic.id,
  })
  const asJava = { ...byId, topics: [{ name: '', topicId: topic.id }] }
  expect((await client.call(apis.metadata, 12, asJava)).topics).toEqual(found.topics)
  const rejected = await client.call(apis.metadata, 10, byId)
  expect(rejected.topics[0]?.errorCode).toBe(errorCodes.INVALID_REQUEST)
  const unknown = await client.call(apis.metadata, 12, {
    topics: [{ name: null, topicId: 'nosuchtopicAAAAAAAAAAA' }],
    allowAutoTopicCreation: true,
  })
  expect(unknown.topics[0]).toMatchObject({ errorCode: errorCodes.UNKNOWN_TOPIC_ID, name: null })
})

test('partitions show leader, epoch, replicas, ISR and offline replicas', async () => {
  await cluster.addTopic('orders', [[1, 2, 3]])
  cluster.fence(3)
  const response = await cluster.client().call(apis.metadata, 12, everything)
  expect(response.topics[0]?.partitions).toEqual([
    {
      errorCode: errorCodes.NONE,
      partitionIndex: 0,
      leaderId: 1,
      leaderEpoch: 0,
      replicaNodes: [1, 2, 3],
      isrNodes: [1, 2, 3],
      offlineReplicas: [3],
    },
  ])
})

test('v0 hides replicas that are down, since it cannot mark them', async () => {
  await cluster.addTopic('orders', [[1, 2, 3]])
  cluster.fence(3)
  const response = await cluster.client().call(apis.metadata, 0, { topics: [] })
  expect(response.topics[0]?.partitions[0]).toMatchObject({
    errorCode: errorCodes.REPLICA_NOT_AVAILABLE,
    replicaNodes: [1, 2],
    isrNodes: [1, 2],
  })
})

test('a partition without a leader is LEADER_NOT_AVAILABLE', async () => {
  const topic = await cluster.addTopic('orders', [[1, 2]])
  cluster.changePartition(topic, 0, { leader: -1 })
  const response = await cluster.client().call(apis.metadata, 12, everything)
  expect(response.topics[0]?.partitions[0]).toMatchObject({
    errorCode: errorCodes.LEADER_NOT_AVAILABLE,
    leaderId: -1,
  })
})

test('an unknown topic is created once however many clients request it, and appears in their responses', async () => {
  const request = { topics: [{ name: 'fresh', topicId: zeroUuid }], allowAutoTopicCreation: true }
  const first = await Promise.all(
    [1, 2, 3].map(() => cluster.client(1).call(apis.metadata, 8, request)),
  )
  expect(first.map(response => response.topics[0]?.errorCode)).toEqual(
    Array.from({ length: 3 }, () => errorCodes.NONE),
  )
  expect(cluster.controller.count('createTopics')).toBe(1)
  const second = await cluster.client(2).call(apis.metadata, 12, request)
  expect(second.topics[0]).toMatchObject({ errorCode: errorCodes.NONE, name: 'fresh' })
})

test('from version 9 a topic is unknown to the request that creates it', async () => {
  const request = { topics: [{ name: 'fresh', topicId: zeroUuid }], allowAutoTopicCreation: true }
  const { topics } = await cluster.client().call(apis.metadata, 9, request)
  expect(topics[0]?.errorCode).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  await cluster.clock.run(10)
  expect(cluster.topic('fresh').partitions).toHaveLength(1)
})

test.each([
  ['INVALID_REPLICATION_FACTOR', 'LEADER_NOT_AVAILABLE'],
  ['INVALID_TOPIC_EXCEPTION', 'UNKNOWN_TOPIC_OR_PARTITION'],
])('a topic that the controller rejects with %s is %s immediately', async (rejection, error) => {
  cluster.controller.overrides.createTopics = () => ({
    topics: [{ errorCode: errorCodes[rejection] }],
  })
  const { topics } = await cluster.client().call(apis.metadata, 1, { topics: [{ name: 'fresh' }] })
  expect(topics[0]?.errorCode).toBe(errorCodes[error])
})

test('a slow topic creation is LEADER_NOT_AVAILABLE after a second, and immediately from then on', async () => {
  cluster.controller.overrides.createTopics = () => new Promise(() => {})
  const request = () => cluster.client().call(apis.metadata, 1, { topics: [{ name: 'fresh' }] })
  const first = request()
  await cluster.clock.run(1000)
  for (const { topics } of [await first, await request()])
    expect(topics[0]?.errorCode).toBe(errorCodes.LEADER_NOT_AVAILABLE)
})

test('an auto-created topic gets the num.partitions of the broker that received the request', async () => {
  await using own = await TestCluster.start({ properties: { 'num.partitions': '5' } })
  await own.client().call(apis.metadata, 1, { topics: [{ name: 'fresh', topicId: zeroUuid }] })
  await own.clock.run(10)
  expect(own.topic('fresh').partitions).toHaveLength(5)
})

test('nothing is created if the client or the broker disallows it, or the name is invalid', async () => {
  const client = cluster.client()
  const requested = (name: string, allowAutoTopicCreation: boolean) =>
    client.call(apis.metadata, 12, {
      topics: [{ name, topicId: zeroUuid }],
      allowAutoTopicCreation,
    })
  expect((await requested('fresh', false)).topics[0]?.errorCode).toBe(
    errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  )
  for (const name of ['a/b', '..', 'x'.repeat(250), '']) {
    expect((await requested(name, true)).topics[0]?.errorCode).toBe(
      errorCodes.INVALID_TOPIC_EXCEPTION,
    )
    expect((await requested(name, false)).topics[0]?.errorCode).toBe(
      errorCodes.INVALID_TOPIC_EXCEPTION,
    )
  }
  await using closed = await TestCluster.start({
    properties: { 'auto.create.topics.enable': 'false' },
  })
  const response = await closed
    .client()
    .call(apis.metadata, 1, { topics: [{ name: 'fresh', topicId: zeroUuid }] })
  expect(response.topics[0]?.errorCode).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  await closed.clock.run(10)
  expect(closed.controller.count('createTopics') + cluster.controller.count('createTopics')).toBe(0)
})

test('the cluster metadata log is not auto-created as a topic', async () => {
  const topics = [{ name: '__cluster_metadata' }]
  const response = await cluster.client().call(apis.metadata, 1, { topics })
  expect(response.topics.map(topic => topic.errorCode)).toEqual([
    errorCodes.INVALID_TOPIC_EXCEPTION,
  ])
  await cluster.clock.run(10)
  expect(cluster.controller.count('createTopics')).toBe(0)
})

test('the offsets topic is created with its own settings', async () => {
  const topics = [{ name: '__consumer_offsets', topicId: zeroUuid }]
  await cluster.client().call(apis.metadata, 12, { topics, allowAutoTopicCreation: true })
  await cluster.clock.run(10)
  expect(cluster.topic('__consumer_offsets').partitions).toHaveLength(50)
  expect(
    cluster.controller.image.configs.get('topic:__consumer_offsets')?.get('cleanup.policy'),
  ).toBe('compact')
  const response = await cluster
    .client()
    .call(apis.metadata, 12, { topics, allowAutoTopicCreation: true })
  expect(response.topics[0]?.isInternal).toBe(true)
})

/** Kafka returns these bits when there is no authorizer. */
const clusterOperations = 8096
const topicOperations = 3576

test('authorized operations are reported on request', async () => {
  await cluster.addTopic('orders')
  const client = cluster.client()
  const request = {
    ...everything,
    includeClusterAuthorizedOperations: true,
    includeTopicAuthorizedOperations: true,
  }
  const reported = await client.call(apis.metadata, 9, request)
  expect(reported.clusterAuthorizedOperations).toBe(clusterOperations)
  expect(reported.topics[0]?.topicAuthorizedOperations).toBe(topicOperations)
  const withoutCreation = await client.call(apis.metadata, 9, everything)
  expect(withoutCreation.clusterAuthorizedOperations).toBe(operationsNotRequested)
  expect(withoutCreation.topics[0]?.topicAuthorizedOperations).toBe(operationsNotRequested)
})

test('a topic named many times appears once in the response', async () => {
  await cluster.addTopic('orders')
  const topics = Array.from({ length: 1000 }, () => ({ name: 'orders', topicId: zeroUuid }))
  const response = await cluster
    .client()
    .call(apis.metadata, 12, { topics, allowAutoTopicCreation: false })
  expect(response.topics).toHaveLength(1)
})

test('DescribeCluster shows brokers, and fenced ones on request', async () => {
  cluster.fence(3)
  const client = cluster.client(1)
  const plain = await client.call(apis.describeCluster, 2, {
    includeClusterAuthorizedOperations: true,
  })
  expect(plain).toMatchObject({
    errorCode: errorCodes.NONE,
    clusterId: 'cluster-of-the-test',
    controllerId: 1,
  })
  expect(plain.brokers.map(b => b.brokerId)).toEqual([1, 2])
  expect(plain.clusterAuthorizedOperations).toBe(clusterOperations)
  const all = await client.call(apis.describeCluster, 2, {
    includeClusterAuthorizedOperations: false,
    includeFencedBrokers: true,
  })
  expect(all.brokers.map(b => [b.brokerId, b.isFenced])).toEqual([
    [1, false],
    [2, false],
    [3, true],
  ])
  const controllers = await client.call(apis.describeCluster, 1, {
    includeClusterAuthorizedOperations: false,
    endpointType: 2,
  })
  expect(controllers.errorCode).toBe(errorCodes.MISMATCHED_ENDPOINT_TYPE)
  const nonsense = await client.call(apis.describeCluster, 1, {
    includeClusterAuthorizedOperations: false,
    endpointType: 9,
  })
  expect(nonsense.errorCode).toBe(errorCodes.UNSUPPORTED_ENDPOINT_TYPE)
})

test('DescribeTopicPartitions pages through sorted topics with a cursor', async () => {
  await cluster.addTopic('b', [[1], [2], [3]])
  await cluster.addTopic('a', [[1], [2]])
  const pages: [string | null, number[]][][] = []
  let cursor: Cursor = null
  do {
    const page = await describePartitions([], cursor, 2)
    pages.push(page.topics.map(t => [t.name, t.partitions.map(p => p.partitionIndex)]))
    cursor = page.nextCursor
  } while (cursor !== null)
  expect(pages).toEqual([[['a', [0, 1]]], [['b', [0, 1]]], [['b', [2]]]])
})

test('DescribeTopicPartitions shows the replicas that are eligible to lead without being in sync (KIP-966)', async () => {
  const topic = await cluster.addTopic('orders', [[1, 2, 3]])
  cluster.changePartition(topic, 0, { isr: [1], elr: [2] })
  const response = await describePartitions([{ name: 'orders' }])
  expect(response.topics[0]?.partitions[0]).toMatchObject({
    isrNodes: [1],
    eligibleLeaderReplicas: [2],
    lastKnownElr: [],
  })
})

test('DescribeTopicPartitions reports unknown topics, and rejects a cursor outside the request', async () => {
  await cluster.addTopic('a', [[1]])
  const topics = [{ name: 'nope' }, { name: 'a/b' }, { name: 'a' }, { name: 'a' }]
  const response = await describePartitions(topics)
  expect(response.topics.map(t => [t.name, t.errorCode])).toEqual([
    ['a', errorCodes.NONE],
    ['a/b', errorCodes.INVALID_TOPIC_EXCEPTION],
    ['nope', errorCodes.UNKNOWN_TOPIC_OR_PARTITION],
  ])
  const elsewhere = await describePartitions([{ name: 'a' }], { topicName: 'b', partitionIndex: 0 })
  expect(elsewhere.topics[0]?.errorCode).toBe(errorCodes.INVALID_REQUEST)
  const beyond = await describePartitions([{ name: 'a' }], {
    topicName: 'a',
    partitionIndex: 2_000_000_000,
  })
  expect(beyond.topics[0]?.partitions).toEqual([])
  expect(beyond.nextCursor).toBeNull()
})

test('ListPartitionReassignments lists replicas of a superseded target as removing', async () => {
  const topic = await cluster.addTopic('a', [[1]])
  cluster.changePartition(topic, 0, {
    replicas: [3, 2, 1],
    addingReplicas: [3, 2],
    removingReplicas: [2, 1],
  })
  const listed = await listReassignments(null)
  expect(listed.topics[0]?.partitions).toEqual([
    { partitionIndex: 0, replicas: [3, 2, 1], addingReplicas: [3], removingReplicas: [2, 1] },
  ])
})

test('ListPartitionReassignments lists only ongoing reassignments', async () => {
  const topic = await cluster.addTopic('a', [[1], [2]])
  await cluster.addTopic('b', [[1]])
  const none = await listReassignments(null)
  expect(none).toMatchObject({ errorCode: errorCodes.NONE, topics: [] })
  cluster.changePartition(topic, 1, { replicas: [2, 3], addingReplicas: [3] })
  const moving = [
    {
      name: 'a',
      partitions: [
        { partitionIndex: 1, replicas: [2, 3], addingReplicas: [3], removingReplicas: [] },
      ],
    },
  ]
  const all = await listReassignments(null)
  expect(all.topics).toEqual(moving)
  const requested = [
    { name: 'a', partitionIndexes: [0, 1, 7] },
    { name: 'nope', partitionIndexes: [0] },
  ]
  const some = await listReassignments(requested)
  expect(some.topics).toEqual(moving)
})
