import { uuidFromBytes } from '@trimaran/common'
import { standardAuthorizer, streamsFormatVersion } from '@trimaran/metadata'
import {
  aclOperations,
  aclPermissions,
  apis,
  errorCodes,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import { TestCluster } from '@trimaran/test-support/broker/test-cluster'
import { countingTopology, StreamsMember } from '@trimaran/test-support/streams-member'
import { expect, test } from 'vitest'
import { GroupClient } from './support/group-client.ts'

const { NONE, TOPIC_AUTHORIZATION_FAILED, COORDINATOR_LOAD_IN_PROGRESS, UNSUPPORTED_VERSION } =
  errorCodes
const changelog = 'g-counts-changelog'

/** A cluster with the topic `orders`, and a member of the group `g` that has not joined yet. */
async function start({ formatVersion = streamsFormatVersion, topic = 'orders' } = {}) {
  const cluster = await TestCluster.start({
    properties: {
      'offsets.topic.num.partitions': '1',
      'offsets.topic.replication.factor': '1',
      'group.streams.initial.rebalance.delay.ms': '0',
      'group.streams.assignment.interval.ms': '0',
      'authorizer.class.name': standardAuthorizer,
      'allow.everyone.if.no.acl.found': 'true',
    },
  })
  const { controller } = cluster
  controller.image = { ...controller.image, formatVersion }
  await cluster.addTopic('orders', [[1], [1]])
  const client = new GroupClient(cluster, cluster.client())
  await client.ready()
  const member = new StreamsMember(request => client.call(apis.streamsGroupHeartbeat, 1, request), {
    groupId: 'g',
    memberId: 'a',
    topology: countingTopology('g', topic),
  })
  let aclCount = 0
  /** An ACL for the resource denies everything else on it. */
  const allowOnly = async (type, resourceName, operation, principal = 'User:ANONYMOUS') => {
    const id = uuidFromBytes(new Uint8Array(16).fill(++aclCount))
    const resource = {
      resourceType: resourceTypes[type],
      resourceName,
      patternType: patternTypes.literal,
    }
    const entry = {
      principal,
      host: '*',
      operation: aclOperations[operation],
      permissionType: aclPermissions.allow,
    }
    controller.commit([{ kind: 'acl', id, ...resource, ...entry }])
    await cluster.clock.run(10)
  }
  const describe = async () => {
    const request = {
      groupIds: ['g'],
      includeAuthorizedOperations: false,
      includeTopologyDescription: true,
    }
    return (await client.call(apis.streamsGroupDescribe, 1, request)).groups[0]
  }
  const reported = () =>
    cluster.emitted.filter(({ kind }) => kind === 'group.notReady').map(({ facts }) => facts)
  return {
    cluster,
    controller,
    member,
    allowOnly,
    describe,
    reported,
    [Symbol.asyncDispose]: () => cluster.stop(),
  }
}

test('the internal topics are created with their configs, and the member then gets its tasks', async () => {
  await using group = await start()
  const { member, controller } = group
  expect((await member.beat()).status).toEqual([
    {
      statusCode: 3,
      statusDetail: `Internal topics are missing: ${changelog},g-counts-repartition`,
    },
  ])
  expect(controller.log.findLast(({ kind }) => kind === 'createTopics').request).toMatchObject({
    asker: { principal: 'User:ANONYMOUS' },
    topics: [
      { name: 'g-counts-repartition', partitionCount: 2, replicationFactor: -1 },
      {
        name: changelog,
        partitionCount: 2,
        configs: [{ name: 'cleanup.policy', value: 'compact' }],
      },
    ],
  })
  await member.beat()
  expect(member.active).toEqual(['0_0', '0_1', '1_0', '1_1'])
  expect(await group.describe()).toMatchObject({
    groupState: 'Stable',
    assignorName: 'sticky',
    topologyDescriptionStatus: 1,
    topology: {
      subtopologies: [{}, { stateChangelogTopics: [{ name: changelog, partitions: 2 }] }],
    },
  })
  expect(group.reported()).toEqual([])
})

test('no internal topic is created unless the client may create all of them', async () => {
  await using group = await start()
  const { member, cluster } = group
  await group.allowOnly('cluster', 'kafka-cluster', 'describe')
  await group.allowOnly('topic', changelog, 'describe')
  await member.beat()
  const { status, heartbeatIntervalMs } = await member.beat()
  expect(status[0].statusDetail).toContain(`; Unauthorized to CREATE on topics ${changelog}.`)
  expect([heartbeatIntervalMs, cluster.controller.image.topicsByName.size]).toEqual([5000, 2])
  expect(group.reported()).toEqual([
    { reason: 'missingInternalTopics', detail: status[0].statusDetail },
  ])
  await group.allowOnly('topic', changelog, 'create')
  await member.beat()
  await member.beat()
  expect(member.active).toHaveLength(4)
})

test('a failed creation is reported to the member, and retried after a backoff', async () => {
  await using group = await start()
  const { member, controller } = group
  const before = controller.count('createTopics')
  controller.overrides.createTopics = ({ topics }) => ({
    topics: topics.map(({ name }) => ({
      name,
      errorCode: errorCodes.INVALID_REPLICATION_FACTOR,
      errorMessage: 'Too few brokers',
    })),
  })
  await member.beat()
  expect((await member.beat()).status[0].statusDetail).toContain(
    'Creation failed: g-counts-repartition (Too few brokers)',
  )
  expect(controller.count('createTopics')).toBe(before + 1)
  delete controller.overrides.createTopics
  await group.cluster.clock.run(2000)
  await member.beat()
  await member.beat()
  expect(member.active).toHaveLength(4)
})

test('a client that may not describe a topic of the topology can neither join nor describe', async () => {
  await using group = await start()
  await group.member.beat()
  await group.member.leave()
  await group.allowOnly('topic', changelog, 'all', 'User:other')
  expect((await group.member.beat()).errorCode).toBe(TOPIC_AUTHORIZATION_FAILED)
  expect(await group.describe()).toMatchObject({
    errorCode: TOPIC_AUTHORIZATION_FAILED,
    topology: null,
  })
})

test.for([
  ['__consumer_offsets', 'Use of Kafka internal topics __consumer_offsets'],
  ['a/b', 'Topic names a/b are not valid'],
])('a topology with the topic %s is rejected', async ([topic, text]) => {
  await using group = await start({ topic })
  expect(await group.member.beat()).toMatchObject({
    errorCode: errorCodes.STREAMS_INVALID_TOPOLOGY,
    errorMessage: expect.stringContaining(text),
  })
})

test('only an accepted heartbeat raises the metadata format', async () => {
  await using group = await start({ formatVersion: 2 })
  const { member, controller } = group
  await group.describe()
  expect((await member.beat({ memberEpoch: 5, topology: null })).errorCode).toBe(
    errorCodes.GROUP_ID_NOT_FOUND,
  )
  expect(controller.image.formatVersion).toBe(2)
  expect((await member.beat()).errorCode).toBe(NONE)
  expect(controller.image.formatVersion).toBe(6)
})

test.for([
  ['an older node', UNSUPPORTED_VERSION, 'until these nodes are upgraded: 2', UNSUPPORTED_VERSION],
  [
    'a node that is down',
    errorCodes.BROKER_NOT_AVAILABLE,
    'until these nodes are started or removed: 2',
    COORDINATOR_LOAD_IN_PROGRESS,
  ],
  ['a lagging broker', NONE, null, COORDINATOR_LOAD_IN_PROGRESS],
])(
  '%s prevents the first streams group, and the journal says so',
  async ([, errorCode, errorMessage, expected]) => {
    await using group = await start({ formatVersion: 2 })
    group.controller.overrides.updateFeatures = () => ({ errorCode, errorMessage })
    const startMs = group.cluster.clock.monotonicMs()
    const response = await group.member.beat()
    // The client would retry thousands of times per second.
    const isDelayed = group.cluster.clock.monotonicMs() - startMs >= 1000
    expect(isDelayed).toBe(expected === COORDINATOR_LOAD_IN_PROGRESS)
    expect(response).toMatchObject({
      errorCode: expected,
      errorMessage: expect.stringContaining(errorMessage ?? 'run this release'),
    })
    expect(group.reported()).toEqual([{ reason: 'formatUpgrade', detail: response.errorMessage }])
    expect((await group.describe()).errorCode).toBe(errorCodes.GROUP_ID_NOT_FOUND)
  },
)

test('the error of a loading coordinator is delayed, because the client retries without a backoff', async () => {
  await using group = await start()
  const { cluster, controller, member } = group
  const { id: topicId } = controller.image.topicsByName.get('__consumer_offsets')
  const change = leader => ({ kind: 'partitionChange', topicId, partition: 0, leader })
  for (const leader of [-1, 1]) controller.commit([change(leader)])
  const startMs = cluster.clock.monotonicMs()
  expect((await member.beat()).errorCode).toBe(COORDINATOR_LOAD_IN_PROGRESS)
  expect(cluster.clock.monotonicMs() - startMs).toBe(100)
  expect((await member.beat()).errorCode).toBe(NONE)
})

test('a broker reports 100 groups that are not ready per minute, and says that there are more', async () => {
  await using group = await start({ formatVersion: 2 })
  const { cluster, controller, member } = group
  controller.overrides.updateFeatures = () => ({ errorCode: UNSUPPORTED_VERSION, errorMessage: '' })
  for (let at = 0; at < 105; at++) await member.beat({ groupId: `g${at}` })
  expect(group.reported()).toHaveLength(100)
  const isOverflow = ({ phrase }) => phrase === 'more streams groups are not ready'
  expect(cluster.events.filter(isOverflow)).toHaveLength(1)
  await cluster.clock.run(60_000)
  await member.beat({ groupId: 'g104' })
  expect(group.reported()).toHaveLength(101)
})
