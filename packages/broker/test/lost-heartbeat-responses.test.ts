import assert from 'node:assert/strict'
import { streamsFormatVersion } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import { TestCluster } from '@trimaran/test-support/broker/test-cluster'
import { deletionRecords } from '@trimaran/test-support/replication/stand-in-controller'
import { subtopology } from '@trimaran/test-support/streams-member'
import { describe, expect, test } from 'vitest'
import { GroupClient } from './support/group-client.ts'

const common = { groupId: 'g', instanceId: null, rackId: null }

const consumer = {
  api: apis.consumerGroupHeartbeat,
  fields: (owned, isJoining) => ({
    rebalanceTimeoutMs: isJoining ? 300_000 : -1,
    subscribedTopicNames: isJoining ? ['orders'] : null,
    subscribedTopicRegex: null,
    serverAssignor: null,
    topicPartitions: owned,
  }),
  assignmentOf: ({ assignment }) => assignment?.topicPartitions ?? null,
}

const streams = {
  api: apis.streamsGroupHeartbeat,
  fields: (owned, isJoining, memberId) => ({
    rebalanceTimeoutMs: isJoining ? 300_000 : -1,
    topology: isJoining
      ? { epoch: 0, subtopologies: [subtopology('0', { sourceTopics: ['orders'] })] }
      : null,
    processId: isJoining ? memberId : null,
    activeTasks: owned,
    standbyTasks: owned && [],
    warmupTasks: owned && [],
    endpointInformationEpoch: 0,
    userEndpoint: null,
    clientTags: null,
    taskOffsets: null,
    taskEndOffsets: null,
    shutdownApplication: false,
  }),
  assignmentOf: ({ activeTasks }) => activeTasks,
}

/** Like the Java clients, it reports its assignment only after a change or a failed request. */
class Member {
  epoch = 0
  owned = []
  mustReport = true

  constructor(cluster, protocol, memberId) {
    Object.assign(this, { cluster, protocol, memberId })
    this.reconnect()
  }

  reconnect() {
    this.client = new GroupClient(this.cluster, this.cluster.client())
    this.mustReport = true
  }

  async send() {
    const { protocol, memberId, epoch } = this
    const fields = protocol.fields(this.mustReport ? this.owned : null, epoch === 0, memberId)
    const request = { ...common, memberId, memberEpoch: epoch, ...fields }
    const response = await this.client.call(protocol.api, 1, request)
    assert.equal(response.errorCode, errorCodes.NONE)
    return response
  }

  async beat() {
    const response = await this.send()
    const assigned = this.protocol.assignmentOf(response) ?? this.owned
    this.mustReport = JSON.stringify(assigned) !== JSON.stringify(this.owned)
    Object.assign(this, { epoch: response.memberEpoch, owned: assigned })
  }

  async loseResponse() {
    await this.send()
    this.reconnect()
  }
}

/** Member `b` has missed the response that gave it a partition, whose topic is then deleted. */
async function withMissedGrant(protocol) {
  const cluster = await TestCluster.start({
    properties: {
      'offsets.topic.num.partitions': '1',
      'offsets.topic.replication.factor': '1',
      'group.consumer.assignment.interval.ms': '0',
      'group.streams.initial.rebalance.delay.ms': '0',
      'group.streams.assignment.interval.ms': '0',
    },
  })
  cluster.controller.image = { ...cluster.controller.image, formatVersion: streamsFormatVersion }
  const topic = await cluster.addTopic('orders', [[1], [1]])
  const [a, b] = ['a', 'b'].map(id => new Member(cluster, protocol, id))
  await a.client.ready()
  for (const member of [a, a, b, a, a]) await member.beat()
  await b.loseResponse()
  cluster.controller.commit([{ kind: 'removeTopic', topicId: topic.id }, ...deletionRecords(topic)])
  await cluster.clock.run(100)
  return { b, [Symbol.asyncDispose]: () => cluster.stop() }
}

describe.each([
  ['a consumer', consumer],
  ['a streams member', streams],
])('%s that missed a partition which is revoked again', (_name, protocol) => {
  test.for([0, 1, 2, 20])('acknowledges that after %i more lost responses', async lostCount => {
    await using group = await withMissedGrant(protocol)
    const { b } = group
    const { epoch } = b
    for (let lost = 0; lost < lostCount; lost++) await b.loseResponse()
    for (let round = 0; round < 4; round++) await b.beat()
    expect(b.epoch).toBeGreaterThan(epoch)
    expect(b.owned).toEqual([])
  })

  test('does not hold up the rebalance if it never accepts the partition', async () => {
    await using group = await withMissedGrant(protocol)
    const { b } = group
    for (let round = 0; round < 2; round++) await b.send()
    expect((await b.send()).memberEpoch).toBeGreaterThan(b.epoch)
  })

  test('does not hold it up forever if it also reconnects for every heartbeat', async () => {
    await using group = await withMissedGrant(protocol)
    const { b } = group
    for (let round = 0; round < 51; round++) await b.loseResponse()
    expect((await b.send()).memberEpoch).toBeGreaterThan(b.epoch)
  })
})
