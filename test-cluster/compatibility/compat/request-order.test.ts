/**
 * Sends each write and the read that observes it on one connection, without awaiting the write.
 *
 * To compare with Kafka, set TRIMARAN_ORDER_BOOTSTRAP to an empty cluster of two brokers, each with
 * two log directories and the `config` below. Kafka's brokers apply metadata changes
 * asynchronously, so those reads are repeated there. Delegation tokens are covered in
 * token-request-order.test.ts.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { ClusterClient, GroupMember, type KafkaConnection } from '@trimaran/client'
import { apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import { type LocalCluster, startCluster } from 'trimaran'

const external = process.env['TRIMARAN_ORDER_BOOTSTRAP']
const config = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'group.initial.rebalance.delay.ms': '0',
}
const timeoutMs = 10_000
const name = 'orders'
let cluster: LocalCluster | undefined
let client: ClusterClient
let node: KafkaConnection

type Call = readonly [api: keyof typeof apis, version: number, body: object]
const send = ([api, version, body]: Call) => node.requestVersion(apis[api], version, body)

/** Returns the response to the write. */
async function expectOrder(write: Call, read: Call, expected: object) {
  const [written, seen] = await Promise.all([send(write), send(read)])
  expect(seen, `${read[0]} after ${write[0]}`).toMatchObject(expected)
  return written
}

async function expectMetadataOrder(write: Call, read: Call, expected: object) {
  if (external === undefined) return expectOrder(write, read, expected)
  await send(write)
  await eventually(read, expected)
}

const eventually = (call: Call, expected: object) =>
  vi.waitFor(async () => expect(await send(call)).toMatchObject(expected), 30_000)

const partition = (fields: object) => ({ topics: [{ partitions: [fields] }] })
const select = (fields: object, topic = name) => [
  { name: topic, topic, partitions: [{ partitionIndex: 0, partition: 0, ...fields }] },
]
const listOffsets = (timestamp: number, topic = name): Call => [
  'listOffsets',
  5,
  { replicaId: -1, topics: select({ timestamp }, topic) },
]
const metadata = (topic: string): Call => [
  'metadata',
  9,
  { topics: [{ name: topic }], allowAutoTopicCreation: false },
]
const indexes = [{ name, partitionIndexes: [0] }]
const offsetFetch = (groupId: string): Call => [
  'offsetFetch',
  7,
  { groupId, topics: indexes, requireStable: true },
]
const offsets = (committedOffset: number) => select({ committedOffset, committedMetadata: '' })

function createTopic(topic: string): Call {
  const layout = { numPartitions: 1, replicationFactor: external === undefined ? 3 : 2 }
  const topics = [{ name: topic, ...layout, assignments: [], configs: [] }]
  return ['createTopics', 5, { topics, timeoutMs, validateOnly: false }]
}

function fetch(fetchOffset: number, maxWaitMs = 0, topic = name): Call {
  const topics = select({ fetchOffset, partitionMaxBytes: 1024 }, topic)
  return ['fetch', 11, { maxWaitMs, minBytes: 1, maxBytes: 1024, isolationLevel: 0, topics }]
}

function produce(acks: number, producer = {}): Call {
  const record = { key: null, value: Buffer.from('v'), timestampMs: Date.now() }
  const partitionData = [{ index: 0, records: encodeBatch({ ...producer, records: [record] }) }]
  return [
    'produce',
    9,
    { transactionalId: null, acks, timeoutMs, topicData: [{ name, partitionData }] },
  ]
}

async function connectToNewTopic(topic: string): Promise<void> {
  node = await client.anyBroker()
  await expectMetadataOrder(createTopic(topic), metadata(topic), partition({ errorCode: 0 }))
  node = await client.broker((await send(metadata(topic))).topics[0].partitions[0].leaderId)
  await eventually(listOffsets(-1, topic), partition({ offset: 0 }))
}

async function connectToGroup(groupId: string): Promise<void> {
  node = await client.coordinator(groupId)
  await eventually(offsetFetch(groupId), { errorCode: 0 })
}

beforeAll(async () => {
  if (external === undefined) cluster = await startCluster({ config, logDirs: 2 })
  client = new ClusterClient({ bootstrapServers: external ?? cluster.bootstrapServers })
  await connectToNewTopic(name)
}, 60_000)

afterAll(async () => {
  await client.close()
  await cluster?.stop()
})

test('records', async () => {
  const fetched = (fields: object) => ({ responses: [{ partitions: [fields] }] })
  await expectOrder(produce(-1), listOffsets(-1), partition({ offset: 1 }))
  await expectOrder(produce(-1), fetch(1), fetched({ highWatermark: 2 }))
  await expectOrder(
    produce(-1, { producerId: 7, producerEpoch: 0, baseSequence: 0 }),
    ['describeProducers', 0, { topics: indexes }],
    partition({ activeProducers: [{ producerId: 7 }] }),
  )
  const truncate = (offset: number): Call => [
    'deleteRecords',
    2,
    { topics: select({ offset }), timeoutMs },
  ]
  await expectOrder(truncate(1), listOffsets(-2), partition({ offset: 1 }))
  await expectOrder(truncate(2), fetch(1), fetched({ errorCode: errorCodes.OFFSET_OUT_OF_RANGE }))
  await expectOrder(produce(-1), truncate(-1), partition({ lowWatermark: 4 }))

  // A write does not overtake a read either.
  const [waited] = await Promise.all([send(fetch(4, 200)), send(produce(-1))])
  expect(waited).toMatchObject(fetched({ highWatermark: 4 }))

  // Without acks=all, only the log end offset is certain to have advanced.
  const [{ topicId, partitions }] = (await client.metadata([name])).topics
  const epochs = { currentLeaderEpoch: -1, leaderEpoch: partitions[0].leaderEpoch }
  const logEnd: Call = ['offsetForLeaderEpoch', 4, { topics: select(epochs) }]
  await expectOrder(produce(1), logEnd, partition({ endOffset: 6 }))
  const [, , request] = produce(0)
  const topicData = [{ ...request.topicData[0], topicId }]
  const [, end] = await Promise.all([
    node.sendWithoutResponse(apis.produce, { ...request, topicData }),
    send(logEnd),
  ])
  expect(end).toMatchObject(partition({ endOffset: 7 }))
})

test('committed offsets', async () => {
  const groupId = 'offsets'
  await connectToGroup(groupId)
  const commit = (offset: number): Call => [
    'offsetCommit',
    8,
    { groupId, generationIdOrMemberEpoch: -1, memberId: '', topics: offsets(offset) },
  ]
  await expectOrder(commit(1), ['listGroups', 4, {}], { groups: [{ groupId }] })
  for (const deletion of [
    ['offsetDelete', 0, { groupId, topics: select({}) }],
    ['deleteGroups', 2, { groupsNames: [groupId] }],
  ]) {
    await expectOrder(commit(2), offsetFetch(groupId), partition({ committedOffset: 2 }))
    await expectOrder(deletion, offsetFetch(groupId), partition({ committedOffset: -1 }))
  }
})

test('classic groups', async () => {
  const groupId = 'classic'
  await connectToGroup(groupId)
  const describe: Call = ['describeGroups', 5, { groups: [groupId] }]
  const state = (groupState: string) => ({ groups: [{ groupState }] })
  const protocols = [{ name: 'p', metadata: Buffer.from('m') }]
  const timeouts = { sessionTimeoutMs: timeoutMs, rebalanceTimeoutMs: timeoutMs }
  const { memberId, generationId } = await expectOrder(
    ['joinGroup', 3, { groupId, ...timeouts, memberId: '', protocolType: 't', protocols }],
    describe,
    state('CompletingRebalance'),
  )
  await expectOrder(
    ['syncGroup', 3, { groupId, generationId, memberId, assignments: [] }],
    describe,
    state('Stable'),
  )
  await expectOrder(['leaveGroup', 2, { groupId, memberId }], describe, state('Empty'))
})

test.each(['consumer', 'share'])('%s groups', async groupId => {
  await connectToGroup(groupId)
  const memberId = 'member'
  const unset = { instanceId: null, rackId: null, serverAssignor: null, topicPartitions: [] }
  const member = { ...unset, groupId, memberId, rebalanceTimeoutMs: timeoutMs }
  const heartbeat = (memberEpoch: number): Call => [
    `${groupId}GroupHeartbeat`,
    1,
    { ...member, memberEpoch, subscribedTopicNames: ['absent'] },
  ]
  const describe: Call = [
    `${groupId}GroupDescribe`,
    1,
    { groupIds: [groupId], includeAuthorizedOperations: false },
  ]
  await expectOrder(heartbeat(0), describe, { groups: [{ members: [{ memberId }] }] })
  await expectOrder(heartbeat(-1), describe, { groups: [{ members: [] }] })
})

test('share group offsets', async () => {
  const groupId = 'queue'
  await connectToGroup(groupId)
  const alter = (startOffset: number): Call => [
    'alterShareGroupOffsets',
    0,
    { groupId, topics: [{ topicName: name, partitions: [{ partitionIndex: 0, startOffset }] }] },
  ]
  const topics = [{ topicName: name, partitions: [0] }]
  const describe: Call = ['describeShareGroupOffsets', 0, { groups: [{ groupId, topics }] }]
  const startsAt = (startOffset: number) => ({ groups: [partition({ startOffset })] })
  await eventually(alter(4), { responses: [{ partitions: [{ errorCode: 0 }] }] })
  await expectOrder(alter(5), describe, startsAt(5))
  await expectOrder(['deleteShareGroupOffsets', 0, { groupId, topics }], describe, startsAt(-1))
})

test('transactions', async () => {
  const [transactionalId, groupId] = ['transaction', 'transactional']
  const coordinator = await client.broker(
    await client.retry(() => client.findCoordinator('transaction', transactionalId)),
  )
  node = coordinator
  const describe: Call = ['describeTransactions', 0, { transactionalIds: [transactionalId] }]
  const state = (fields: object) => ({ transactionStates: [fields] })
  const init: Call = ['initProducerId', 4, { transactionalId, transactionTimeoutMs: 60_000 }]
  await eventually(init, { errorCode: 0 })
  const { producerId, producerEpoch } = await expectOrder(
    init,
    describe,
    state({ producerEpoch: 1 }),
  )
  const producer = { transactionalId, producerId, producerEpoch }
  const addition = {
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: producerEpoch,
    v3AndBelowTopics: [{ name, partitions: [0] }],
  }
  await expectOrder(
    ['addPartitionsToTxn', 3, addition],
    ['listTransactions', 0, { stateFilters: [], producerIdFilters: [] }],
    state({ transactionState: 'Ongoing' }),
  )
  await expectOrder(
    ['addOffsetsToTxn', 3, { ...producer, groupId }],
    describe,
    state({ topics: [{}, {}] }),
  )
  await connectToGroup(groupId)
  await expectOrder(
    ['txnOffsetCommit', 3, { ...producer, groupId, topics: offsets(1) }],
    offsetFetch(groupId),
    partition({ errorCode: errorCodes.UNSTABLE_OFFSET_COMMIT }),
  )
  node = coordinator
  await expectOrder(
    ['endTxn', 3, { ...producer, committed: true }],
    describe,
    state({ transactionState: expect.stringMatching(/Commit$/) }),
  )
})

test('topics and their configs', async () => {
  const topic = 'altered'
  await connectToNewTopic(topic)
  const topics = [{ name: topic, count: 2, assignments: null }]
  await expectMetadataOrder(
    ['createPartitions', 2, { topics, timeoutMs, validateOnly: false }],
    metadata(topic),
    { topics: [{ partitions: [{}, {}] }] },
  )
  for (const [api, value] of [
    ['alterConfigs', '60000'],
    ['incrementalAlterConfigs', '70000'],
  ]) {
    const configs = [{ name: 'retention.ms', configOperation: 0, value }]
    const resources = [
      { resourceType: 2, resourceName: topic, configs, configurationKeys: ['retention.ms'] },
    ]
    await expectMetadataOrder(
      [api, 1, { resources, validateOnly: false }],
      ['describeConfigs', 4, { resources, includeSynonyms: false }],
      { results: [{ configs: [{ value }] }] },
    )
  }
  await expectMetadataOrder(
    ['deleteTopics', 5, { topicNames: [topic], timeoutMs }],
    metadata(topic),
    { topics: [{ errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION }] },
  )
})

test('reassignments and elections', async () => {
  const topic = 'reassigned'
  await connectToNewTopic(topic)
  const replicas = (await send(metadata(topic))).topics[0].partitions[0].replicaNodes.toReversed()
  await expectMetadataOrder(
    ['alterPartitionReassignments', 0, { topics: select({ replicas }, topic), timeoutMs }],
    metadata(topic),
    partition({ replicaNodes: replicas }),
  )
  const topicPartitions = [{ topic, partitions: [0] }]
  await expectMetadataOrder(
    ['electLeaders', 2, { electionType: 0, topicPartitions, timeoutMs }],
    metadata(topic),
    partition({ leaderId: replicas[0] }),
  )
})

test('log directories', async () => {
  const topic = 'moved'
  await connectToNewTopic(topic)
  const topics = [{ name: topic, topic, partitions: [0] }]
  const describe: Call = ['describeLogDirs', 4, { topics }]
  const { results } = await send(describe)
  const target = results.find(each => each.topics.length === 0)
  await expectOrder(
    ['alterReplicaLogDirs', 2, { dirs: [{ path: target.logDir, topics }] }],
    describe,
    { results: results.map(each => (each === target ? partition({ partitionIndex: 0 }) : {})) },
  )
})

test('features', async () => {
  const feature = 'group.version'
  const enabled = [expect.objectContaining({ name: feature, maxVersionLevel: 1 })]
  for (const [maxVersionLevel, upgradeType, finalizedFeatures] of [
    [0, 2, expect.not.arrayContaining(enabled)],
    [1, 1, expect.arrayContaining(enabled)],
  ]) {
    const featureUpdates = [{ feature, maxVersionLevel, upgradeType }]
    await expectMetadataOrder(
      ['updateFeatures', 1, { featureUpdates, timeoutMs, validateOnly: false }],
      ['apiVersions', 3, { clientSoftwareName: 'test', clientSoftwareVersion: '1' }],
      { finalizedFeatures },
    )
  }
})

test('ACLs, quotas and credentials', async () => {
  const acl = {
    resourceType: 2,
    resourceName: name,
    resourcePatternType: 3,
    principal: 'User:app',
    host: '*',
    operation: 3,
    permissionType: 3,
  }
  const any = {
    resourceTypeFilter: 1,
    resourceNameFilter: null,
    patternTypeFilter: 1,
    principalFilter: null,
    hostFilter: null,
    operation: 1,
    permissionType: 1,
  }
  const acls: Call = ['describeAcls', 3, any]
  await expectMetadataOrder(['createAcls', 3, { creations: [acl] }], acls, { resources: [{}] })
  await expectMetadataOrder(['deleteAcls', 3, { filters: [any] }], acls, { resources: [] })

  const entity = [{ entityType: 'user', entityName: 'app' }]
  const ops = [{ key: 'producer_byte_rate', value: 1024, remove: false }]
  await expectMetadataOrder(
    ['alterClientQuotas', 1, { entries: [{ entity, ops }], validateOnly: false }],
    ['describeClientQuotas', 1, { components: [], strict: false }],
    { entries: [{ entity }] },
  )

  const secret = { salt: Buffer.alloc(16, 1), saltedPassword: Buffer.alloc(32, 1) }
  const upsertions = [{ name: 'app', mechanism: 1, iterations: 4096, ...secret }]
  await expectMetadataOrder(
    ['alterUserScramCredentials', 0, { deletions: [], upsertions }],
    ['describeUserScramCredentials', 0, { users: null }],
    { results: [{ user: 'app' }] },
  )
})

test('a waiting fetch whose topic is deleted gets an error that its version has', async () => {
  await connectToNewTopic('deleted')
  const waiting = send(fetch(0, timeoutMs, 'deleted'))
  await sleep(100)
  node = await client.anyBroker()
  await send(['deleteTopics', 5, { topicNames: ['deleted'], timeoutMs }])
  const [{ errorCode }] = (await waiting).responses[0].partitions
  expect(errorCode).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
})

test('advertised.listeners is described as read-only', async () => {
  node = await client.broker(1)
  const resources = [
    { resourceType: 4, resourceName: '1', configurationKeys: ['advertised.listeners'] },
  ]
  const { results } = await send(['describeConfigs', 4, { resources, includeSynonyms: false }])
  expect(results[0].configs).toMatchObject([{ readOnly: true }])
})

test('a pending JoinGroup delays no other request of its ClusterClient', async () => {
  const [first, second] = [0, 1].map(() => new GroupMember(client, 'joining', [name]))
  await first.join()
  const joining = second.join().catch(error => error)
  await connectToGroup('joining')
  await eventually(['describeGroups', 5, { groups: ['joining'] }], {
    groups: [{ groupState: 'PreparingRebalance' }],
  })
  await second.leave()
  expect((await joining).message).toMatch('while it was joining')
  await first.leave()
})
