import { ClusterClient } from '@trimaran/client'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { start } from '@trimaran/test-support/testkit/clusters'

const userOf = (topic: string) => ({
  password: 'secret',
  acls: [{ allow: 'read', topic, group: 'billing' }],
})

test('a member and an observer see only topics that they may describe, and every broker knows the assigned topics', async () => {
  const users = { shop: userOf('orders*'), guest: userOf('orders') }
  const cluster = await start({
    nodes: 3,
    security: { protocol: 'SASL_PLAINTEXT', mechanism: 'PLAIN', users },
  })
  const [shop, guest] = Object.keys(users).map(username => {
    const security = { sasl: { mechanism: 'PLAIN', username, password: 'secret' } }
    const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers, security })
    onTestFinished(() => client.close())
    return client
  })
  for (const name of ['orders', 'salaries']) await cluster.createTopic({ name, partitions: 1 })
  const coordinator = await shop.coordinator('billing')
  const member = { memberEpoch: 0, topicPartitions: [] }
  const beat = (change = {}) =>
    coordinator.request(apis.consumerGroupHeartbeat, {
      groupId: 'billing',
      memberId: 'a',
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: 30_000,
      subscribedTopicNames: [],
      subscribedTopicRegex: '.*',
      serverAssignor: null,
      ...member,
      ...change,
    })
  const assignedIds = async () => {
    const { errorCode, memberEpoch, assignment } = await beat()
    if (errorCode === errorCodes.NONE) Object.assign(member, { memberEpoch }, assignment)
    return member.topicPartitions.map(({ topicId }) => topicId)
  }
  const describedBy = async client => {
    const request = { groupIds: ['billing'], includeAuthorizedOperations: false }
    return (
      await (await client.coordinator('billing')).request(apis.consumerGroupDescribe, request)
    ).groups[0]
  }
  const waitOptions = { timeout: 20_000 }

  expect((await beat({ subscribedTopicNames: ['salaries'] })).errorCode).toBe(
    errorCodes.TOPIC_AUTHORIZATION_FAILED,
  )
  await expect.poll(assignedIds, waitOptions).toHaveLength(1)
  expect((await describedBy(guest)).members[0].assignment.topicPartitions).toMatchObject([
    { topicName: 'orders' },
  ])

  await cluster.createTopic({ name: 'orders.new', partitions: 1 })
  await expect.poll(assignedIds, waitOptions).toHaveLength(2)
  expect(await describedBy(guest)).toMatchObject({
    errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
    members: [],
  })
  // franz-go 1.21.4 never read a topic that it was assigned before its broker's metadata had it.
  const topics = member.topicPartitions.map(({ topicId }) => ({ topicId, name: null }))
  for (const nodeId of cluster.nodeIds) {
    const metadata = await (
      await shop.broker(nodeId)
    ).request(apis.metadata, {
      topics,
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations: false,
    })
    expect(metadata.topics.map(({ name }) => name).sort()).toEqual(['orders', 'orders.new'])
  }
})
