import kafkajs from 'kafkajs'
import type { Admin, Consumer, Kafka } from 'kafkajs'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { errorCodes } from '@trimaran/protocol'
import { CliCluster } from '../../support/cli-cluster.ts'
import { kafkaJs } from '../../support/kafkajs.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { measured, seconds, until } from '../../support/run.ts'

const { CompressionTypes, ConfigResourceTypes, AclResourceTypes } = kafkajs

let cluster: CliCluster
let kafka: Kafka
let admin: Admin
beforeAll(async () => {
  cluster = await CliCluster.up({ port: await allocatePorts() })
  kafka = kafkaJs(cluster.brokers)
  admin = kafka.admin()
  await admin.connect()
})
afterAll(async () => {
  await admin?.disconnect()
  await cluster?.down()
})

const open: { disconnect(): Promise<void> }[] = []
afterEach(async () => {
  await Promise.all(open.splice(0).map(each => each.disconnect()))
})

async function send(topic: string, values: readonly string[], gzip = false): Promise<void> {
  const producer = kafka.producer({ idempotent: true })
  open.push(producer)
  await producer.connect()
  await producer.send({
    topic,
    acks: -1,
    ...(gzip ? { compression: CompressionTypes.GZIP } : {}),
    messages: values.map((value, at) => ({ key: `key ${at % 100}`, value })),
  })
}

interface Member {
  readonly consumer: Consumer
  readonly values: string[]
  partitions: readonly number[]
}

async function member(groupId: string, topic: string): Promise<Member> {
  const consumer = kafka.consumer({ groupId, heartbeatInterval: 500, maxWaitTimeInMs: 200 })
  open.push(consumer)
  const self: Member = { consumer, values: [], partitions: [] }
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    self.partitions = payload.memberAssignment[topic] ?? []
  })
  await consumer.connect()
  await consumer.subscribe({ topics: [topic], fromBeginning: true })
  await consumer.run({
    eachMessage: ({ message }) => {
      self.values.push(message.value?.toString() ?? '')
      return Promise.resolve()
    },
  })
  return self
}

const valuesOf = (count: number, prefix = 'value'): string[] =>
  Array.from({ length: count }, (_, at) => `${prefix} ${at}`)

test('the admin client creates, lists, describes, grows and deletes topics', async () => {
  expect(
    await admin.createTopics({
      waitForLeaders: true,
      topics: [{ topic: 'made', numPartitions: 3, replicationFactor: 3 }],
    }),
  ).toBe(true)
  expect(await admin.createTopics({ topics: [{ topic: 'made' }] })).toBe(false)
  expect(await admin.listTopics()).toContain('made')
  await admin.createPartitions({ topicPartitions: [{ topic: 'made', count: 5 }] })
  // Each request goes to any broker. As in Kafka, metadata changes propagate asynchronously.
  let [topic] = (await admin.fetchTopicMetadata({ topics: ['made'] })).topics
  await until('the topic has five partitions', async () => {
    ;[topic] = (await admin.fetchTopicMetadata({ topics: ['made'] })).topics
    return topic?.partitions.length === 5
  })
  expect(topic?.partitions.map(partition => partition.partitionId).toSorted()).toEqual([
    0, 1, 2, 3, 4,
  ])
  for (const { isr, leader } of topic?.partitions ?? []) {
    expect(new Set(isr)).toEqual(new Set([1, 2, 3]))
    expect(isr).toContain(leader)
  }
  await admin.deleteTopics({ topics: ['made'] })
  await until('the topic is gone', async () => !(await admin.listTopics()).includes('made'))
})

test('the admin client describes the cluster, and reads and changes the settings of a topic', async () => {
  const { brokers, controller, clusterId } = await admin.describeCluster()
  expect(brokers.map(({ host, port }) => `${host}:${port}`).toSorted()).toEqual(cluster.brokers)
  expect([1, 2, 3]).toContain(controller)
  expect(clusterId).toMatch(/^[\w-]{22}$/)
  await admin.createTopics({
    topics: [{ topic: 'configured', configEntries: [{ name: 'retention.ms', value: '60000' }] }],
  })
  const entry = async (name: string): Promise<string | undefined> => {
    const described = await admin.describeConfigs({
      includeSynonyms: true,
      resources: [{ type: ConfigResourceTypes.TOPIC, name: 'configured', configNames: [name] }],
    })
    return described.resources[0]?.configEntries[0]?.configValue
  }
  // A broker that has not applied the change yet returns the old value.
  const soon = (name: string): ReturnType<typeof expect.poll> => expect.poll(() => entry(name))
  await soon('retention.ms').toBe('60000')
  await admin.alterConfigs({
    validateOnly: false,
    resources: [
      {
        type: ConfigResourceTypes.TOPIC,
        name: 'configured',
        configEntries: [{ name: 'cleanup.policy', value: 'compact' }],
      },
    ],
  })
  await soon('cleanup.policy').toBe('compact')
  // AlterConfigs replaces all settings of the topic.
  await soon('retention.ms').toBe('604800000')
  const broker = await admin.describeConfigs({
    includeSynonyms: false,
    resources: [{ type: ConfigResourceTypes.BROKER, name: '2', configNames: ['node.id'] }],
  })
  expect(broker.resources[0]?.configEntries[0]?.configValue).toBe('2')
})

test('a new ACL is rejected as by a Kafka without an authorizer, and the connection stays', async () => {
  await expect(
    admin.createAcls({
      acl: [
        {
          resourceType: AclResourceTypes.TOPIC,
          resourceName: 'orders',
          resourcePatternType: 3,
          principal: 'User:alice',
          host: '*',
          operation: 2,
          permissionType: 3,
        },
      ],
    }),
  ).rejects.toMatchObject({ type: 'SECURITY_DISABLED' })
  expect(await admin.listTopics()).toBeDefined()
})

test('DescribeAcls responds like Kafka without an authorizer', async () => {
  const anything = { resourcePatternType: 1, operation: 1, permissionType: 1 }
  await expect(
    admin.describeAcls({ resourceType: AclResourceTypes.ANY, ...anything }),
  ).rejects.toMatchObject({ type: 'SECURITY_DISABLED' })
})

test('idempotent, compressed records with keys and headers come back as sent', async () => {
  await admin.createTopics({ topics: [{ topic: 'shapes', numPartitions: 1 }] })
  const producer = kafka.producer({ idempotent: true })
  open.push(producer)
  await producer.connect()
  for (const compression of [CompressionTypes.None, CompressionTypes.GZIP]) {
    await producer.send({
      topic: 'shapes',
      acks: -1,
      compression,
      messages: [
        {
          key: 'k',
          value: 'v',
          headers: { one: 'a', many: ['b', 'c'] },
          timestamp: '1700000000000',
        },
        { key: 'gone', value: null },
        { value: Buffer.from([0, 255, 1]) },
      ],
    })
  }
  const seen: { key: unknown; value: unknown; headers: unknown; offset: string; at: string }[] = []
  const consumer = kafka.consumer({ groupId: 'shapes', maxWaitTimeInMs: 200 })
  open.push(consumer)
  await consumer.connect()
  await consumer.subscribe({ topics: ['shapes'], fromBeginning: true })
  await consumer.run({
    eachMessage: ({ message: { key, value, headers, offset, timestamp } }) => {
      const text = Object.entries(headers ?? {}).map(([name, each]) => [name, String(each)])
      seen.push({
        key: key?.toString() ?? null,
        value: value?.toString('latin1') ?? null,
        headers: text,
        offset,
        at: timestamp,
      })
      return Promise.resolve()
    },
  })
  await until('all six are there', () => seen.length === 6)
  expect(seen.map(({ offset }) => offset)).toEqual(['0', '1', '2', '3', '4', '5'])
  for (const at of [0, 3]) {
    expect(seen[at]).toMatchObject({ key: 'k', value: 'v', at: '1700000000000' })
    expect(seen[at]?.headers).toEqual([
      ['one', 'a'],
      ['many', 'b,c'],
    ])
    expect(seen[at + 1]).toMatchObject({ key: 'gone', value: null })
    expect(seen[at + 2]).toMatchObject({ key: null, value: '\u0000\u00ff\u0001' })
  }
})

test('a group of three owns each partition once, and goes on with two', async () => {
  const topic = 'group-of-three'
  await admin.createTopics({ topics: [{ topic, numPartitions: 6, replicationFactor: 3 }] })
  const startedMs = performance.now()
  const members = await Promise.all([1, 2, 3].map(() => member('three', topic)))
  const owned = (): number[] => members.flatMap(({ partitions }) => partitions)
  await until('each member owns two partitions', () =>
    members.every(each => each.partitions.length === 2),
  )
  measured(
    `kafkajs: a group of three is stable ${seconds(performance.now() - startedMs)} after its start`,
  )
  expect(new Set(owned())).toEqual(new Set([0, 1, 2, 3, 4, 5]))
  const values = valuesOf(3000)
  await send(topic, values, true)
  const read = (): string[] => members.flatMap(each => each.values)
  await until('every value was read', () => read().length >= values.length)
  expect(read().toSorted(), 'each value once').toEqual(values.toSorted())

  const { groups } = await admin.describeGroups(['three'])
  expect(groups[0]).toMatchObject({
    state: 'Stable',
    protocolType: 'consumer',
    errorCode: errorCodes.NONE,
  })
  expect(groups[0]?.members).toHaveLength(3)
  expect((await admin.listGroups()).groups.map(group => group.groupId)).toContain('three')

  await members[0]?.consumer.disconnect()
  if (members[0] !== undefined) members[0].partitions = []
  await until('the other two members share the partitions', () => owned().length === 6)
  await send(topic, valuesOf(600, 'later'))
  await until('the members read on', () => read().length >= 3600)
  expect(new Set(read()).size).toBe(3600)
})

test('committed offsets are described, reset and deleted', async () => {
  const topic = 'offsets'
  await admin.createTopics({ topics: [{ topic, numPartitions: 1 }] })
  await send(topic, valuesOf(50))
  const first = await member('offsets', topic)
  await until('all 50 were read', () => first.values.length === 50)
  await first.consumer.disconnect()
  const committed = async (): Promise<string | undefined> =>
    (await admin.fetchOffsets({ groupId: 'offsets', topics: [topic] }))[0]?.partitions[0]?.offset
  expect(await committed()).toBe('50')
  expect(await admin.fetchTopicOffsets(topic)).toEqual([
    { partition: 0, offset: '50', high: '50', low: '0' },
  ])
  await admin.setOffsets({
    groupId: 'offsets',
    topic,
    partitions: [{ partition: 0, offset: '40' }],
  })
  const second = await member('offsets', topic)
  await until('the last ten were read again', () => second.values.length === 10)
  expect(second.values[0]).toBe('value 40')
  await expect(admin.deleteGroups(['offsets'])).rejects.toThrow('Error in DeleteGroups')
  await second.consumer.disconnect()
  await until('the group is empty', async () => {
    const { groups } = await admin.describeGroups(['offsets'])
    return groups[0]?.state === 'Empty'
  })
  await admin.deleteGroups(['offsets'])
  expect((await admin.listGroups()).groups.map(group => group.groupId)).not.toContain('offsets')
})

test('deleted records are unreadable, and reading continues at the new log start offset', async () => {
  const topic = 'shortened'
  await admin.createTopics({ topics: [{ topic, numPartitions: 1 }] })
  await send(topic, valuesOf(100))
  // This also fetches the metadata in which kafkajs then looks for the leader.
  expect((await admin.fetchTopicOffsets(topic))[0]).toMatchObject({ low: '0', high: '100' })
  await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '90' }] })
  expect((await admin.fetchTopicOffsets(topic))[0]?.low).toBe('90')
  const { values } = await member('shortened', topic)
  await until('the last ten were read', () => values.length === 10)
})

test('a broker restarts in the middle, and neither the producer nor the group loses a record', async () => {
  const topic = 'through-a-restart'
  await cluster.createTopic(topic, 3)
  const members = await Promise.all([1, 2].map(() => member('restarted', topic)))
  // A restart during a rebalance can leave a member ID behind, which blocks the group until its
  // session times out after 30 s.
  await until('the group is stable', () => members.every(each => each.partitions.length % 3 > 0))
  const producer = kafka.producer({ idempotent: true })
  open.push(producer)
  await producer.connect()
  const sent: string[] = []
  let longestMs = 0
  let restarted = false
  const restart = cluster.one('restart', await cluster.leaderOf(topic, 0)).then(() => {
    restarted = true
  })
  // Each send goes to one partition, because kafkajs 2.2.4 drops a partition that moves to a broker
  // that has already responded for others.
  const sendTo = async (partition: number): Promise<void> => {
    for (let round = 0; !restarted || round < 100; round++) {
      const startedMs = performance.now()
      const value = `round ${round} to ${partition}`
      await producer.send({ topic, acks: -1, messages: [{ value, partition }] })
      sent.push(value)
      longestMs = Math.max(longestMs, performance.now() - startedMs)
    }
  }
  await Promise.all([0, 1, 2].map(sendTo))
  await restart
  const read = (): Set<string> => new Set(members.flatMap(each => each.values))
  await until('all that was acknowledged was read', () => sent.every(value => read().has(value)))
  measured(
    `kafkajs: ${sent.length} records through a restart, the slowest send took ${seconds(longestMs)}`,
  )
  await cluster.whenHealed()
  expect(sent.filter(value => !read().has(value))).toEqual([])
}, 90_000)
