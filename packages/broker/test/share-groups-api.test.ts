import { zeroUuid } from '@trimaran/common'
import { shareGroupStateTopic, standardAuthorizer } from '@trimaran/metadata'
import {
  aclOperations,
  aclPermissions,
  apis,
  errorCodes,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { GroupClient, settles } from './support/group-client.ts'
import { batchOf, TestCluster } from '@trimaran/test-support/broker/test-cluster'

const { NONE } = errorCodes
const small = {
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '3',
}

/** A member has joined the group `g`. The partition n of `jobs` is led by the broker n + 1. */
async function joined(brokerCount: number, properties = {}) {
  const replicas = String(Math.min(brokerCount, 3))
  const cluster = await TestCluster.start({
    brokerCount,
    properties: { ...small, 'offsets.topic.replication.factor': replicas, ...properties },
  })
  const jobs = await cluster.addTopic(
    'jobs',
    [...cluster.brokers.keys()].map(id => [id]),
  )
  const coordinator = await new GroupClient(cluster, cluster.client()).ready()
  const client = new GroupClient(cluster, cluster.client(coordinator))
  const beat = (memberEpoch: number) =>
    client.call(apis.shareGroupHeartbeat, 1, {
      groupId: 'g',
      memberId: 'm',
      memberEpoch,
      rackId: null,
      subscribedTopicNames: ['jobs'],
    })
  const response = await beat(0)
  /** Reads and writes as the partition's leader does. */
  const write = async (partition: number, change) => {
    const { persister } = cluster.broker(partition + 1).shareState
    const key = { groupId: 'g', topicId: jobs.id, partition, leaderEpoch: 0 }
    const { stateEpoch } = await settles(cluster, persister.read(key))
    return (await settles(cluster, persister.write({ ...key, stateEpoch, batches: [], ...change })))
      .errorCode
  }
  const offsets = async () => {
    const { groups } = await client.call(apis.describeShareGroupOffsets, 1, {
      groups: [{ groupId: 'g', topics: null }],
    })
    return groups[0].topics.flatMap(({ partitions }) =>
      partitions.map(({ startOffset, lag }) => [startOffset, lag]),
    )
  }
  return {
    cluster,
    jobs,
    client,
    beat,
    response,
    write,
    offsets,
    [Symbol.asyncDispose]: () => cluster.stop(),
  }
}

test.each([1, 2, 4])(
  'the first join on %i brokers creates the state topic, and returns all partitions',
  async count => {
    await using group = await joined(count)
    expect(group.response.assignment.topicPartitions[0].partitions).toHaveLength(count)
    expect(group.cluster.topic(shareGroupStateTopic).partitions[0].replicas).toHaveLength(
      Math.min(count, 3),
    )
    const { groups } = await group.client.call(apis.shareGroupDescribe, 1, {
      groupIds: ['g', 'g'],
      includeAuthorizedOperations: false,
    })
    expect(groups).toMatchObject([
      {
        groupState: 'Stable',
        assignorName: 'simple',
        members: [{ memberId: 'm', clientId: 'test' }],
      },
    ])
  },
)

test('a replication factor that is given is not lowered, and the log names its key', async () => {
  await using group = await joined(1, { 'share.coordinator.state.topic.replication.factor': '3' })
  expect(group.response).toMatchObject({ errorCode: NONE, assignment: { topicPartitions: [] } })
  const { fields } = group.cluster.events.find(
    ({ phrase }) => phrase === 'topic not created automatically',
  )
  expect(fields.advice).toContain('share.coordinator.state.topic.replication.factor')
})

test('the lag counts the records of every leader that are neither acknowledged nor archived', async () => {
  await using group = await joined(3)
  const { cluster, client } = group
  for (const index of [0, 1, 2])
    await settles(
      cluster,
      cluster.client(index + 1).produce('jobs', batchOf([...'0123456789']), { index }),
    )
  await group.write(0, {
    startOffset: 2,
    batches: [{ firstOffset: 4, lastOffset: 6, deliveryState: 2, deliveryCount: 1 }],
  })
  await group.write(1, { startOffset: 9 })
  expect(await group.offsets()).toEqual([
    [2, 5],
    [9, 1],
    [-1, -1],
  ])
  await group.beat(-1)
  const topics = [{ topicName: 'jobs', partitions: [{ partitionIndex: 0, startOffset: 0 }] }]
  await client.call(apis.alterShareGroupOffsets, 0, { groupId: 'g', topics })
  expect((await group.offsets())[0]).toEqual([0, 10])
  await client.call(apis.deleteShareGroupOffsets, 0, { groupId: 'g', topics })
  expect(await group.offsets()).toEqual([])
})

test('state survives the pruning of its log and a coordinator failover', async () => {
  await using group = await joined(3, {
    'share.coordinator.state.topic.num.partitions': '1',
    'share.coordinator.state.topic.prune.interval.ms': '1000',
  })
  const { cluster } = group
  for (const startOffset of [1, 2, 3]) await group.write(1, { startOffset })
  await cluster.clock.run(2000)
  const topic = cluster.topic(shareGroupStateTopic)
  const leader = topic.partitions[0].replicas[1]
  expect(cluster.broker(leader).replicas.partition(topic.id, 0).logStartOffset).toBeGreaterThan(6)
  // The snapshots must be on the disk before the new start is.
  const { log } = cluster.broker(topic.partitions[0].leader).replicas.partition(topic.id, 0)
  expect(log.recoveryPoint).toBe(log.logEndOffset)
  cluster.changePartition(topic, 0, { leader })
  expect(await group.write(0, { startOffset: 8 })).toBe(NONE)
  expect((await group.offsets()).map(([startOffset]) => startOffset)).toEqual([8, 3, -1])
})

test('a client that may describe the group but not its topic learns nothing of the topic', async () => {
  await using group = await joined(1, {
    'authorizer.class.name': standardAuthorizer,
    'allow.everyone.if.no.acl.found': 'true',
  })
  expect(await group.offsets()).toHaveLength(1)
  const resource = {
    resourceType: resourceTypes.topic,
    resourceName: 'jobs',
    patternType: patternTypes.literal,
  }
  const right = {
    principal: 'User:other',
    host: '*',
    operation: aclOperations.all,
    permissionType: aclPermissions.allow,
  }
  group.cluster.controller.commit([{ kind: 'acl', id: zeroUuid, ...resource, ...right }])
  await group.cluster.clock.run(10)
  const { groups } = await group.client.call(apis.shareGroupDescribe, 1, {
    groupIds: ['g'],
    includeAuthorizedOperations: false,
  })
  expect(groups).toMatchObject([{ errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED, members: [] }])
  expect(await group.offsets()).toEqual([])
})
