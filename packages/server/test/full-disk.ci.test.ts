import { afterEach, expect, test, vi } from 'vitest'
import { concatBytes, Prng, runToCompletion } from '@trimaran/common'
import { SimDisk } from '@trimaran/log/testing'
import {
  apis,
  decodeResponse,
  encodeBatch,
  encodeRequest,
  errorCodes,
  responseReader,
} from '@trimaran/protocol'
import { loadConfig } from '../../config/src/server-config.ts'
import { Nodes } from './support/nodes.ts'

vi.setConfig({ testTimeout: 60_000 })

const kibibyte = 1024
const capacityBytes = 2048 * kibibyte
const reserveBytes = capacityBytes / 8
const connection = {
  id: 1,
  listenerName: 'PLAINTEXT',
  securityProtocol: 'PLAINTEXT',
  principal: 'User:ANONYMOUS',
  remoteAddress: 'here',
  closed: false,
  onClose: () => () => {},
}

let nodes: Nodes
afterEach(() => {
  if (nodes.fatal.length > 0) throw nodes.fatal[0]
})

const diskOf = nodeId => nodes.machine(nodeId).disk
const freeBytes = async nodeId => (await diskOf(nodeId).volume()).usableBytes
const imageOf = (topic = 'orders') =>
  [...nodes.running.values()][0].image.topicsByName.get(topic).partitions[0]
const replicaOf = (nodeId, topic = 'orders') =>
  [...nodes.running.get(nodeId).broker.partitions()].find(each => each.topicName === topic)

async function leaveFree(nodeId, leftBytes) {
  diskOf(nodeId).externallyUsedBytes = 0
  diskOf(nodeId).externallyUsedBytes = (await freeBytes(nodeId)) - leftBytes
}

function start(nodeId, voters, settings = {}) {
  const overrides = {
    ...settings,
    'offsets.topic.num.partitions': '1',
    'offsets.topic.replication.factor': String(voters.length),
    'log.cleaner.backoff.ms': '500',
    'leader.imbalance.check.interval.seconds': '1',
  }
  nodes.start(nodeId, voters, { properties: loadConfig({ overrides }).properties })
}

async function cluster(size, configs = {}, settings = {}) {
  nodes = new Nodes()
  const voters = [1, 2, 3].slice(0, size)
  for (const nodeId of voters) {
    nodes.machine(nodeId).disk = Object.assign(new SimDisk({ random: new Prng(nodeId) }), {
      capacityBytes,
    })
    start(nodeId, voters, settings)
  }
  await nodes.run(2000)
  await createTopic('orders', voters, { 'min.insync.replicas': '2', ...configs })
}

async function createTopic(name, replicas, configs = {}) {
  const topic = {
    name,
    partitionCount: -1,
    replicationFactor: -1,
    assignments: [{ partition: 0, brokerIds: replicas }],
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
  }
  const { topics } = await nodes.callController(1, 'createTopics', {
    validateOnly: false,
    topics: [topic],
  })
  expect(topics[0].errorMessage).toBeNull()
}

async function request(nodeId, api, version, body) {
  const frame = concatBytes(
    encodeRequest(api, version, { correlationId: 1, clientId: 'test' }, body),
  )
  let parts = null
  void nodes.running
    .get(nodeId)
    .handle(connection, frame.subarray(4))
    .then(response => (parts = response))
  for (let waitedMs = 0; waitedMs < 3000; waitedMs += 5) {
    await nodes.run(5)
    if (parts !== null)
      return decodeResponse(api, version, responseReader(concatBytes(parts).subarray(4))).body
  }
  return null
}

async function produce({ topic = 'orders', acks = -1, key = null, version = 9 } = {}) {
  const value = Buffer.alloc(16 * kibibyte)
  const records = encodeBatch({
    records: [{ key, value, headers: [], timestampMs: nodes.clock.wallMs() }],
  })
  const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }]
  const body = { transactionalId: null, acks, timeoutMs: 2000, topicData }
  return (await request(imageOf(topic).leader, apis.produce, version, body))?.responses[0]
    .partitionResponses[0]
}

async function produceUntilRejected(options = {}) {
  for (let count = 0; count < 1000; count++) {
    const response = await produce(options)
    if (response.errorCode !== errorCodes.NONE) return { ...response, count }
  }
  throw new Error('the disk never fills')
}

async function commit() {
  await request(1, apis.findCoordinator, 1, { key: 'group', keyType: 0 })
  await nodes.run(500)
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: null }]
  const response = await request(imageOf('__consumer_offsets').leader, apis.offsetCommit, 5, {
    groupId: 'group',
    generationIdOrMemberEpoch: -1,
    memberId: '',
    topics: [{ name: 'orders', partitions }],
  })
  return response.topics[0].partitions[0].errorCode
}

test('three disks that fill together reject producers, commit all they accepted, and resume after a deletion (F15)', async () => {
  // Kafka's acks=1 lets the leader run ahead and fill its disk first.
  await cluster(3, {}, { 'acks.one.wait.for.followers': 'false' })
  await createTopic('other', [2, 3, 1])
  // A space check may count a pending write twice, so the leader can stop just above its reserve.
  for (const nodeId of [2, 3]) diskOf(nodeId).externallyUsedBytes = 4 * kibibyte
  const { errorCode, errorMessage, count } = await produceUntilRejected({ acks: 1 })
  expect(errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
  expect(errorMessage).toMatch(/^The disk of node 1 is full/)
  expect((await produce({ version: 3 })).errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
  await nodes.run(5000)
  expect(imageOf()).toMatchObject({ leaderEpoch: 0, partitionEpoch: 0 })
  for (const nodeId of [1, 2, 3]) {
    expect(replicaOf(nodeId).highWatermark).toBe(count)
    expect(await freeBytes(nodeId)).toBeGreaterThan(reserveBytes * 0.9)
    expect(nodes.status(nodeId).warnings[0]).toMatch(/is full/)
  }
  expect(await commit()).toBe(errorCodes.NONE)
  expect((await produce({ topic: 'other' })).errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)

  await nodes.callController(1, 'deleteTopics', { topics: [{ name: 'orders', topicId: null }] })
  await nodes.run(2500)
  expect((await produce({ topic: 'other' })).errorCode).toBe(errorCodes.NONE)
  expect(nodes.status(1).warnings).toEqual([])
  await nodes.run(1000)
  const events = runToCompletion(nodes.running.get(2).journal.eventsInSteps())
  const causeOf = kind => events.find(({ id }) => id === events.find(e => e.kind === kind).cause)
  expect(causeOf('writes.refused').kind).toBe('disk.full')
  expect(causeOf('writes.resumed').kind).toBe('disk.freed')
})

test('after a crash of three full nodes the ISR forms again, so that everything can be read', async () => {
  await cluster(3)
  const { count } = await produceUntilRejected()
  nodes.kill(1, 2, 3)
  for (const nodeId of [1, 2, 3]) {
    diskOf(nodeId).crash('process')
    start(nodeId, [1, 2, 3])
  }
  await nodes.run(5000)
  expect(imageOf().isr.length).toBeGreaterThanOrEqual(2)
  expect(replicaOf(imageOf().leader).highWatermark).toBe(count)
})

test.each([
  ['leader', 1],
  ['follower', 2],
])(
  'a %s whose disk alone is full leaves the ISR, stays in that of the offsets topic, and rejoins automatically',
  async (_, full) => {
    await cluster(3)
    expect(await commit()).toBe(errorCodes.NONE)
    await produce()
    await leaveFree(full, reserveBytes * 0.9)
    await nodes.run(3000)
    const { isr, partitionEpoch } = imageOf()
    expect(isr).toEqual([1, 2, 3].filter(id => id !== full))
    for (let count = 0; count < 20; count++)
      expect((await produce()).errorCode).toBe(errorCodes.NONE)
    await nodes.run(3000)
    expect(imageOf().partitionEpoch).toBe(partitionEpoch)
    expect(replicaOf(full).logEndOffset).toBe(1)
    expect(imageOf('__consumer_offsets').isr).toHaveLength(3)

    diskOf(full).externallyUsedBytes = 0
    await nodes.run(5000)
    expect(imageOf().isr).toHaveLength(3)
    expect(imageOf().leader).toBe(1)
  },
)

test('a leader with free space accepts nothing that its required followers are too full to replicate', async () => {
  // The leader must run ahead, so that both followers fill up before it rejects a record.
  await cluster(3, {}, { 'acks.one.wait.for.followers': 'false' })
  for (const nodeId of [2, 3]) await leaveFree(nodeId, reserveBytes * 2)
  await nodes.run(1000)
  const { errorMessage, count } = await produceUntilRejected({ acks: 1 })
  expect(errorMessage).toMatch(/^The disk of node [23], a replica, is full/)
  await nodes.run(3000)
  expect(imageOf().isr).toHaveLength(3)
  expect(replicaOf(1).highWatermark).toBe(count)
})

test('a write to a completely full disk waits, and is acknowledged once there is free space', async () => {
  await cluster(1)
  expect(await commit()).toBe(errorCodes.NONE)
  await produce()
  await leaveFree(1, 100)
  expect(await produce()).toBeUndefined()
  expect(await commit()).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
  diskOf(1).externallyUsedBytes = 0
  await nodes.run(2000)
  expect(await produce()).toMatchObject({ errorCode: errorCodes.NONE, baseOffset: 2 })
  nodes.kill(1)
  diskOf(1).crash('process')
  start(1, [1])
  await nodes.run(2000)
  expect(replicaOf(1).highWatermark).toBe(3)
})

test('retention by size frees a disk that is smaller than one segment of the topic', async () => {
  await cluster(1, { 'retention.bytes': String(capacityBytes / 4) })
  await produceUntilRejected()
  await nodes.run(3000)
  expect((await produce()).errorCode).toBe(errorCodes.NONE)
})

test('DeleteRecords frees the active segment too', async () => {
  await cluster(1)
  await produceUntilRejected()
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: -1 }] }]
  await request(1, apis.deleteRecords, 1, { topics, timeoutMs: 1000 })
  await nodes.run(3000)
  expect(replicaOf(1).sizeBytes).toBe(0)
  expect((await produce()).errorCode).toBe(errorCodes.NONE)
})

test('compaction aborts before it fills the disk, and completes when there is free space', async () => {
  await cluster(1)
  diskOf(1).capacityBytes = 16 * capacityBytes
  await createTopic('table', [1], { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '4000' })
  for (let count = 0; count < 260; count++)
    await produce({ topic: 'table', key: Buffer.from(`${count - (count % 20 === 1 ? 1 : 0)}`) })
  await leaveFree(1, 16 * reserveBytes + 2700 * kibibyte)
  await nodes.run(7000)
  const phrases = () => nodes.logged.map(({ phrase }) => phrase)
  // The cleaner has run a dozen rounds, and retries only if there is more free space.
  expect([1, 2]).toContain(
    phrases().filter(phrase => phrase === 'not enough disk space to compact log').length,
  )
  expect(phrases()).not.toContain('disk is full, writes are rejected')
  expect(await freeBytes(1)).toBeGreaterThan(16 * reserveBytes + 2600 * kibibyte)
  diskOf(1).externallyUsedBytes = 0
  await nodes.run(2000)
  expect(phrases()).toContain('log compacted')
})

test('writes are not reported as resumed while a second full disk blocks them', async () => {
  await cluster(3)
  await produce()
  const resumed = () => nodes.logged.filter(each => each.phrase === 'writes are accepted again')
  for (const nodeId of [1, 2, 3]) await leaveFree(nodeId, reserveBytes * 0.9)
  await nodes.run(3000)
  expect((await produce()).errorMessage).toMatch(/^The disk of node 1 is full/)
  diskOf(1).externallyUsedBytes = 0
  await nodes.run(4000)
  expect((await produce()).errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
  expect(resumed()).toEqual([])
  for (const nodeId of [2, 3]) diskOf(nodeId).externallyUsedBytes = 0
  await nodes.run(4000)
  expect(resumed()).not.toEqual([])
})
