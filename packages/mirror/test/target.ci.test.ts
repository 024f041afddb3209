import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ClusterClient } from '@trimaran/client'
import { zeroUuid } from '@trimaran/common'
import { mirrorGroupId } from '@trimaran/metadata'
import { apis, encodeBatch, errorInfo, forEachBatch, privateApis } from '@trimaran/protocol'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startCluster } from '@trimaran/testkit'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import {
  alterMirrors,
  awaitMirrors,
  commitMirrorOffsets,
  describeMirrors,
  MirrorConflictError,
  startMirrors,
} from '../src/target-state.ts'

const directory = scratchDirectory()
const cluster = await startCluster({
  nodes: 3,
  inMemory: false,
  directory,
  timing: 'kafka',
})
const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
afterAll(async () => {
  await client.close()
  await cluster.stop()
})

const polling = { timeout: 30_000 }
const run = line => command(`${line} -b ${cluster.bootstrapServers}`)
const nameOf = ({ errorCode }) => errorInfo(errorCode).name
const leaderOf = ({ name }) => client.broker(cluster.leaderOf(name, 0))

/** Two records from 1970, so that retention would delete them. */
function batch(baseOffset, { value = Buffer.from('v'), timestampMs = 1000, ...fields } = {}) {
  const record = { key: Buffer.from('k'), value, timestampMs }
  return encodeBatch({ baseOffset, partitionLeaderEpoch: 99, records: [record, record], ...fields })
}

async function createTopic(name, config = {}) {
  await cluster.createTopic({ name, partitions: 1, replicationFactor: 3, configs: config })
  const { topicId } = await client.topic(name)
  const source = { sourceClusterId: 'old-cluster', sourceTopicId: zeroUuid }
  return { name, topicId, partitionCount: 1, ...source, details: '', revision: 0 }
}

const createMirror = async (name, config = {}) =>
  (await startMirrors(client, [await createTopic(name, config)]))[0]

async function change(mirror, state) {
  const changed = await alterMirrors(client, [{ ...mirror, state }])
  await awaitMirrors(client, changed)
  return changed[0]
}

/** Unfreezes the topic after the test, because `why` would report an interrupted return. */
async function freeze(mirror) {
  const frozen = await change(mirror, 'frozen')
  onTestFinished(async () => void (await change(frozen, 'promoted')))
  return frozen
}

async function append(mirror, expectedEndOffset, batches, fields = {}) {
  const part = { ...mirror, partition: 0, expectedEndOffset, padToOffset: -1, logStartOffset: -1 }
  const partitions = [{ ...part, records: Buffer.concat(batches), ...fields }]
  const response = await (
    await leaderOf(mirror)
  ).request(privateApis.appendAt, { timeoutMs: 20_000, partitions })
  return { ...response.partitions[0], error: nameOf(response.partitions[0]) }
}

async function produce(topic, fields = {}, transactionalId = null) {
  const records = batch(0, { timestampMs: Date.now(), ...fields })
  const topicData = [{ name: topic.name, partitionData: [{ index: 0, records }] }]
  const request = { transactionalId, acks: -1, timeoutMs: 20_000, topicData }
  const { responses } = await (await leaderOf(topic)).requestUpTo(apis.produce, 11, request)
  return {
    ...responses[0].partitionResponses[0],
    error: nameOf(responses[0].partitionResponses[0]),
  }
}

async function readHeaders(mirror) {
  const [{ logStartOffset, logEndOffset }] = await awaitMirrors(client, [mirror])
  const headers = []
  for (let fetchOffset = logStartOffset; fetchOffset < logEndOffset;) {
    const topics = [
      { topic: mirror.name, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1e7 }] },
    ]
    const request = { maxWaitMs: 500, minBytes: 1, maxBytes: 1e7, isolationLevel: 1, topics }
    const [fetched] = (await (await leaderOf(mirror)).requestUpTo(apis.fetch, 12, request))
      .responses[0].partitions
    expect(nameOf(fetched)).toBe('NONE')
    forEachBatch(fetched.records, header => {
      headers.push(header)
      fetchOffset = header.lastOffset + 1
    })
  }
  return headers
}

async function recordCountAfterCompaction(mirror) {
  await cluster.compact(mirror.name)
  return (await readHeaders(mirror)).reduce((sum, each) => sum + each.recordCount, 0)
}

async function beginTransaction(topic, transactionalId) {
  const send = async (api, body) => {
    const id = await client.retry(() => client.findCoordinator('transaction', transactionalId))
    return (await client.broker(id)).requestUpTo(api, 3, { transactionalId, ...body })
  }
  let ids
  const init = async () =>
    nameOf((ids = await send(apis.initProducerId, { transactionTimeoutMs: 60_000 })))
  await expect.poll(init, polling).toBe('NONE')
  const added = await send(apis.addPartitionsToTxn, {
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: ids.producerId,
    v3AndBelowProducerEpoch: ids.producerEpoch,
    v3AndBelowTopics: [{ name: topic.name, partitions: [0] }],
  })
  const state = async () =>
    (await send(apis.describeTransactions, { transactionalIds: [transactionalId] }))
      .transactionStates[0].transactionState
  return {
    error: errorInfo(added.resultsByTopicV3AndBelow[0].resultsByPartition[0].partitionErrorCode)
      .name,
    produce: baseSequence =>
      produce(topic, { ...ids, baseSequence, isTransactional: true }, transactionalId),
    async commitOffset(groupId) {
      const coordinator = await client.retry(() => client.coordinator(groupId))
      await send(apis.addOffsetsToTxn, { ...ids, groupId })
      const partitions = [{ partitionIndex: 0, committedOffset: 9, committedMetadata: '' }]
      const request = {
        ...ids,
        transactionalId,
        groupId,
        topics: [{ name: topic.name, partitions }],
      }
      const { topics } = await coordinator.requestUpTo(apis.txnOffsetCommit, 2, request)
      return nameOf(topics[0].partitions[0])
    },
    async commit() {
      await send(apis.endTxn, { ...ids, committed: true })
      await expect.poll(state, polling).toBe('CompleteCommit')
    },
  }
}

test('only AppendAt writes to a mirror, and only producers after its promotion', async () => {
  const mirror = await createMirror('orders')
  expect(await produce(mirror)).toMatchObject({
    error: 'POLICY_VIOLATION',
    errorMessage: expect.stringContaining('trimaran mirror promote'),
  })
  expect(await append(mirror, 0, [batch(5)])).toMatchObject({ error: 'NONE', highWatermark: 7 })
  expect(await append(mirror, 0, [batch(5)])).toMatchObject({
    error: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
    logEndOffset: 7,
    highWatermark: 7,
  })
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 7 }] }]
  const deleted = await (
    await leaderOf(mirror)
  ).request(apis.deleteRecords, { topics, timeoutMs: 1000 })
  expect(nameOf(deleted.topics[0].partitions[0])).toBe('POLICY_VIOLATION')
  expect((await append(mirror, 7, [], { logStartOffset: 8 })).error).toBe('OFFSET_OUT_OF_RANGE')
  expect((await append(mirror, 7, [batch(6)])).error).toBe('INVALID_RECORD')
  await append(mirror, 7, [], { padToOffset: 9 })
  await append(mirror, 9, [], { padToOffset: 11 })
  await cluster.expire('orders')
  expect((await readHeaders(mirror)).map(each => each.baseOffset)).toEqual([5, 10])

  const description = {
    code: 0,
    stdout: expect.stringContaining('read-only mirror of cluster old-cluster'),
  }
  for (const line of ['why --check', 'why orders-0', 'topics describe'])
    expect(await run(line)).toMatchObject(description)

  await change(mirror, 'promoted')
  expect((await append(mirror, 11, [batch(11)])).error).toBe('POLICY_VIOLATION')
  expect(await produce(mirror)).toMatchObject({ error: 'NONE', baseOffset: 11 })
  await cluster.expire('orders')
  expect((await readHeaders(mirror)).map(each => each.baseOffset)).toEqual([11])
})

test('a topic with records does not become a mirror, even if they arrive after the first check', async () => {
  const topic = await createTopic('used')
  await produce(topic)
  await expect(startMirrors(client, [topic])).rejects.toThrow('never had records')
  await change(topic, 'preparing')
  await expect(startMirrors(client, [topic])).rejects.toThrow('never had records')
  expect(await describeMirrors(client, ['used'])).toEqual([])
  await expect.poll(async () => (await produce(topic)).error, polling).toBe('NONE')
})

test('only the current revision of a mirror can store group offsets', async () => {
  const first = await createMirror('offsets')
  const sync = (mirror, offset, groupId = 'readers', options = {}) =>
    commitMirrorOffsets(
      client,
      groupId,
      [{ ...mirror, partitions: [{ partition: 0, offset, metadata: 'kept' }] }],
      options,
    )
  await sync(first, 5)
  const coordinator = await client.coordinator('readers')
  const commit = async () => {
    const topics = [
      {
        name: 'offsets',
        partitions: [{ partitionIndex: 0, committedOffset: 9, committedMetadata: '' }],
      },
    ]
    const request = { groupId: 'readers', generationIdOrMemberEpoch: -1, memberId: '', topics }
    return nameOf(
      (await coordinator.requestUpTo(apis.offsetCommit, 8, request)).topics[0].partitions[0],
    )
  }
  expect(await commit()).toBe('POLICY_VIOLATION')
  await sync(first, 1, mirrorGroupId)
  await sync(first, 0, 'workers', { isShareGroup: true })
  expect(cluster.groupIds().toSorted()).toEqual(['readers', 'workers'])

  const second = await change({ ...first, details: 'promoting' }, 'mirroring')
  await expect(sync(first, 1)).rejects.toThrow(MirrorConflictError)
  const promoted = await change(second, 'promoted')
  await expect(sync(promoted, 1)).rejects.toThrow(MirrorConflictError)
  await expect(sync(second, 1, 'workers', { isShareGroup: true })).rejects.toThrow(
    MirrorConflictError,
  )
  const fetched = await coordinator.requestUpTo(apis.offsetFetch, 7, {
    groupId: 'readers',
    topics: null,
  })
  expect(fetched.topics[0].partitions).toMatchObject([
    { committedOffset: 5, committedLeaderEpoch: -1, metadata: 'kept' },
  ])
  expect(await commit()).toBe('NONE')
})

test('open transactions end without a marker on a mirror, and with one on a frozen topic', async () => {
  const topic = await createTopic('payments')
  const early = await beginTransaction(topic, 'early')
  const [mirror] = await startMirrors(client, [topic])
  expect((await early.produce(0)).error).toBe('POLICY_VIOLATION')
  expect((await beginTransaction(topic, 'late')).error).toBe('POLICY_VIOLATION')
  await early.commit()

  const promoted = await change(mirror, 'promoted')
  const open = await beginTransaction(topic, 'open')
  expect(await open.produce(0)).toMatchObject({ error: 'NONE', baseOffset: 0 })
  const idempotent = { producerId: 777_777, producerEpoch: 0, baseSequence: 0 }
  await produce(topic, idempotent)
  const frozen = await freeze(promoted)
  expect(await produce(topic, idempotent)).toMatchObject({ error: 'NONE', baseOffset: 2 })
  expect((await produce(topic, { ...idempotent, baseSequence: 2 })).error).toBe('POLICY_VIOLATION')
  await open.commit()
  expect(await awaitMirrors(client, [frozen])).toMatchObject([
    { lastStableOffset: 5, logEndOffset: 5 },
  ])
})

test('a read-only topic rejects transactional offsets and share consumers', async () => {
  const topic = await change(await createMirror('jobs'), 'promoted')
  const transaction = await beginTransaction(topic, 'processor')
  await expect.poll(() => transaction.commitOffset('before'), polling).toBe('NONE')
  const leader = await leaderOf(topic)
  const share = async (api, shareSessionEpoch, acknowledgementBatches = []) => {
    const { responses } = await leader.request(api, {
      groupId: 'queue',
      memberId: 'member',
      shareSessionEpoch,
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: 1e6,
      maxRecords: 1,
      batchSize: 1,
      topics: [
        { topicId: topic.topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] },
      ],
      forgottenTopicsData: [],
    })
    return nameOf(responses[0].partitions[0])
  }
  expect(await share(apis.shareFetch, 0)).not.toBe('POLICY_VIOLATION')

  await freeze(topic)
  expect(await share(apis.shareFetch, 1)).toBe('POLICY_VIOLATION')
  const accepted = { firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] }
  expect(await share(apis.shareAcknowledge, 2, [accepted])).toBe('POLICY_VIOLATION')
  expect(await transaction.commitOffset('after')).toBe('POLICY_VIOLATION')
  await transaction.commit()
  const offsetsOf = async groupId => {
    const coordinator = await client.coordinator(groupId)
    return (await coordinator.requestUpTo(apis.offsetFetch, 7, { groupId, topics: null })).topics
  }
  expect(await offsetsOf('before')).toMatchObject([{ partitions: [{ committedOffset: 9 }] }])
  expect(await offsetsOf('after')).toEqual([])
})

test('the metadata dump shows mirror states', async () => {
  const { topicId } = await createMirror('dumped')
  const [quorum] = globSync(join(directory, '**/quorum'))
  const { stdout } = await command(`dump-log ${quorum} --metadata`)
  expect(
    stdout.split('\n').filter(line => line.includes(` mirror {"topicId":"${topicId}"`)),
  ).toEqual([
    expect.stringContaining('"state":"preparing","revision":1'),
    expect.stringContaining('"state":"mirroring","revision":2'),
  ])
})

test('compaction keeps the tombstones of a mirror, and all records of a frozen topic', async () => {
  const mirror = await createMirror('table', { 'cleanup.policy': 'compact' })
  await append(mirror, 0, [
    batch(2 ** 33),
    batch(2 ** 33 + 9, { value: null, deleteHorizonMs: 2000 }),
  ])
  expect(await recordCountAfterCompaction(mirror)).toBe(1)
  const promoted = await change(mirror, 'promoted')
  await produce(promoted)
  const frozen = await change(promoted, 'frozen')
  expect(await recordCountAfterCompaction(frozen)).toBe(3)
  expect(await recordCountAfterCompaction(await change(frozen, 'promoted'))).toBe(1)
})

test('huge gaps, large batches and the log start survive failovers and restarts', async () => {
  const mirror = await createMirror('sparse', {
    'message.timestamp.type': 'LogAppendTime',
    'segment.bytes': 1048576,
  })
  const offsets = [2 ** 32, 2 ** 32 + 10, 9e9, 9e9 + 5, 2e10]
  const fields = [{}, { compression: 'gzip' }, {}, { value: Buffer.alloc(1e6) }, {}]
  const batches = offsets.map((offset, index) =>
    batch(offset, { ...fields[index], timestampMs: 1000 + index }),
  )
  const logStartOffset = 2 ** 32 + 1
  expect(await append(mirror, 0, batches.slice(0, 3), { logStartOffset })).toMatchObject({
    error: 'NONE',
    logStartOffset,
  })
  const leader = cluster.leaderOf('sparse', 0)
  await cluster.kill(leader)
  await awaitMirrors(client, [mirror])
  expect((await append(mirror, 9e9 + 2, batches.slice(3), { padToOffset: 3e10 })).error).toBe(
    'NONE',
  )
  await cluster.restart(leader)
  const awaitHealthy = () =>
    expect.poll(async () => (await run('why --check')).code, polling).toBe(0)
  await awaitHealthy()
  // A new log start offset is checkpointed after a delay, and until then only replicas preserve it.
  const checkpointed = () =>
    globSync('**/log-start-offset-checkpoint', { cwd: directory }).filter(path =>
      readFileSync(join(directory, path), 'utf8').includes(`sparse 0 ${logStartOffset}`),
    )
  await expect.poll(checkpointed, polling).toHaveLength(3)
  for (const id of cluster.nodeIds) await cluster.kill(id)
  await Promise.all(cluster.nodeIds.map(id => cluster.restart(id)))
  await awaitHealthy()

  expect(await awaitMirrors(client, [mirror])).toMatchObject([
    { logStartOffset, logEndOffset: 3e10 },
  ])
  const headers = await readHeaders(mirror)
  expect(headers.map(each => each.baseOffset)).toEqual([...offsets, 3e10 - 1])
  expect(headers.slice(0, 5).map(each => each.crc)).toEqual(
    batches.map(each => Buffer.from(each).readUInt32BE(17)),
  )
  expect(headers.map(each => each.partitionLeaderEpoch)).not.toContain(99)
  for (const [index, offset] of offsets.entries()) {
    const topics = [
      { name: 'sparse', partitions: [{ partitionIndex: 0, timestamp: 1000 + index }] },
    ]
    const listed = await (
      await leaderOf(mirror)
    ).request(apis.listOffsets, { replicaId: -1, topics })
    expect(listed.topics[0].partitions[0].offset).toBe(Math.max(offset, logStartOffset))
  }
  expect(await run('verify sparse table')).toMatchObject({ code: 0 })
}, 120_000)
