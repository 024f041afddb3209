/** What clients remember of the source: leader epochs, producer IDs and transactions. */
import { deleteRecordsBefore } from '@trimaran/admin/records'
import { KafkaConnection } from '@trimaran/client'
import { newProducerId } from '@trimaran/client/producer-id'
import { apis, encodeBatch, errorCodes, errorInfo, privateApis } from '@trimaran/protocol'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { begin } from '@trimaran/test-support/testkit/transactions'
import { expect, onTestFinished, test, vi } from 'vitest'
import { commitPromotion } from '../../src/cutover/commit-promotion.ts'
import { selectMirrors } from '../../src/cutover/cutover.ts'
import { promote } from '../../src/cutover/promote.ts'
import { finishMirrors } from '../../src/cutover/recover.ts'
import { checkResponse } from '../../src/requests.ts'
import { runMirror } from '../../src/run.ts'
import { alterMirrors, awaitMirrors, describeMirrors } from '../../src/target-state.ts'
import { clock } from './clusters.ts'

const [from, to] = await Promise.all([sharedCluster(2), sharedCluster(2)])
const newId = ({ client }) => newProducerId(client, 'any').then(each => each.producerId)
// The target's broker now has a block of the IDs that the source assigns too.
const [firstSourceId, firstTargetId] = [await newId(from), await newId(to)]
const earlyProducer = await to.client.retry(async () => {
  const coordinator = await to.client.broker(
    await to.client.findCoordinator('transaction', 'early'),
  )
  const request = { transactionalId: 'early', transactionTimeoutMs: 600_000 }
  const response = await coordinator.request(apis.initProducerId, request)
  checkResponse('InitProducerId', response)
  return { producerId: response.producerId, producerEpoch: response.producerEpoch }
})

const epochOf = async ({ client }, name) => (await client.topic(name)).partitions[0].leaderEpoch

async function moveLeader({ cluster, client }, name, count) {
  for (let left = count; left > 0; left--) {
    const leader = cluster.leaderOf(name, 0)
    const other = cluster.nodeIds.find(id => id !== leader)
    const partitions = [{ partitionIndex: 0, replicas: [other, leader] }]
    const topics = [{ name, partitions }]
    await client.request(apis.alterPartitionReassignments, { timeoutMs: 30_000, topics })
    const topicPartitions = [{ topic: name, partitions: [0] }]
    await client.request(apis.electLeaders, { electionType: 0, timeoutMs: 30_000, topicPartitions })
    await expect.poll(async () => (await client.topic(name)).partitions[0].leaderId).toBe(other)
  }
}

async function write({ cluster }, name, count) {
  const args = ['produce', name, '-b', cluster.bootstrapServers]
  expect(await command(args, 'v\n'.repeat(count))).toMatchObject({ code: 0 })
}

/** Returns the epoch and end offset that a consumer gets when it validates its position. */
async function endOf({ cluster, client }, name, leaderEpoch) {
  const leader = await client.broker(cluster.leaderOf(name, 0))
  const partitions = [{ partition: 0, currentLeaderEpoch: -1, leaderEpoch }]
  const { topics } = await leader.request(apis.offsetForLeaderEpoch, {
    topics: [{ topic: name, partitions }],
  })
  const [end] = topics[0].partitions
  return [end.leaderEpoch, end.endOffset]
}

/** Mirrors a topic with three records, whose leader has changed this many times before. */
async function mirrored(name, leaderChanges) {
  const warnings = []
  const context = {
    source: from.client,
    target: to.client,
    clock,
    signal: new AbortController().signal,
    onEvent: ({ kind, message }) => kind === 'warning' && warnings.push(message),
  }
  await from.cluster.createTopic({ name, partitions: 1, replicationFactor: 2 })
  await moveLeader(from, name, leaderChanges)
  await write(from, name, 3)
  await runMirror(context, { topics: [name], untilCaughtUp: true })
  const options = { topics: [name], confirm: async () => true, quietPeriodMs: 0 }
  return { context, warnings, options }
}

test.for([
  ['below', 0, 0],
  ['above', 4, 3],
] as const)(
  "a position with a source epoch %s the target's stays valid",
  async ([name, beforeCopy, afterCopy]) => {
    const { context, options } = await mirrored(name, beforeCopy)
    const copiedEpoch = await epochOf(from, name)
    expect(await endOf(to, name, copiedEpoch)).toEqual([copiedEpoch, 3])
    await moveLeader(from, name, afterCopy)
    await write(from, name, 2)
    const sourceEpoch = await epochOf(from, name)
    await promote(context, options)
    const promotedEpoch = await epochOf(to, name)
    expect(promotedEpoch).toBeGreaterThan(sourceEpoch)
    const expectValid = async () => {
      for (let epoch = 0; epoch <= sourceEpoch; epoch++)
        expect(await endOf(to, name, epoch)).toEqual([expect.toSatisfy(at => at >= 0), 5])
    }
    await expectValid()
    await write(to, name, 2)
    await finishMirrors(to.client, options)
    await moveLeader(to, name, 1)
    await write(to, name, 1)
    await expectValid()
    await deleteRecordsBefore(to.client, name, new Map([[0, 5]]))
    await expectValid()
    // Later epochs still reveal a truncation.
    expect(await endOf(to, name, promotedEpoch)).toEqual([promotedEpoch, 7])
    expect(await endOf(to, name, 1000)).toEqual([-1, -1])
  },
)

test('without the source, a position beyond the copy moves to its end', async () => {
  const { context, options } = await mirrored('lost', 3)
  await moveLeader(from, 'lost', 3)
  await write(from, 'lost', 2)
  const offline = { ...context, source: null }
  const { selected } = await selectMirrors(offline, { ...options, sourceFenced: true }, [
    'mirroring',
  ])
  await commitPromotion(selected, { isSourceLost: true, detailsOf: () => ({}) })
  await awaitMirrors(to.client, await describeMirrors(to.client, ['lost']))
  await write(to, 'lost', 4)
  expect((await endOf(to, 'lost', await epochOf(from, 'lost')))[1]).toBe(3)
})

test('a target that cannot raise leader epochs is promoted with a warning', async () => {
  const { context, options, warnings } = await mirrored('old', 0)
  const { versionOf } = KafkaConnection.prototype
  const spy = vi.spyOn(KafkaConnection.prototype, 'versionOf').mockImplementation(function (api) {
    return api === privateApis.alterMirrors ? 0 : versionOf.call(this, api)
  })
  onTestFinished(() => spy.mockRestore())
  await promote(context, options)
  expect(warnings).toContainEqual(expect.stringContaining('nodes of release 0.6.0'))
  expect(await describeMirrors(to.client, ['old'])).toMatchObject([{ state: 'promoted' }])
})

test("the target stops assigning the source's producer IDs when the mirror starts", async () => {
  expect(Math.max(firstSourceId, firstTargetId)).toBeLessThan(10_000)
  await mirrored('ids', 0)
  expect(await newId(to)).toBeGreaterThanOrEqual(2 ** 50)
})

/** Sends a producer's first batch to the target, and returns its offset or the error. */
async function sendFirstBatch(name, producer, timestampMs, transactionalId = null) {
  const records = encodeBatch({
    producerEpoch: 0,
    ...producer,
    baseSequence: 0,
    isTransactional: transactionalId !== null,
    records: [{ key: null, value: Buffer.from('v'), headers: [], timestampMs }],
  })
  const leader = await to.client.broker(to.cluster.leaderOf(name, 0))
  const topicData = [{ name, partitionData: [{ index: 0, records }] }]
  const request = { transactionalId, acks: -1, timeoutMs: 30_000, topicData }
  const { responses } = await leader.requestVersion(apis.produce, 12, request)
  const [{ errorCode, baseOffset }] = responses[0].partitionResponses
  return errorCode === errorCodes.NONE ? baseOffset : errorInfo(errorCode).name
}

test("a batch is not discarded as the retry of another cluster's producer", async () => {
  const { context, options } = await mirrored('shared', 0)
  await promote(context, options)
  const nowMs = Date.now()
  const send = (producerId, laterMs) => sendFirstBatch('shared', { producerId }, nowMs + laterMs)
  const sendTwice = async producerId => [await send(producerId, 0), await send(producerId, 1)]
  expect(await sendTwice(firstTargetId)).toEqual([3, 'POLICY_VIOLATION'])
  expect(await send(firstTargetId, 0), 'a retry').toBe(3)
  // kafkajs gives a retry new timestamps, which must work wherever the ID has only one owner.
  expect(await sendTwice(await newId(to))).toEqual([4, 4])
  const inTransaction = laterMs => sendFirstBatch('shared', earlyProducer, nowMs + laterMs, 'early')
  expect(earlyProducer.producerId).toBeLessThan(10_000)
  expect([await inTransaction(0), await inTransaction(1)]).toEqual([5, 5])
  expect(await sendFirstBatch('shared', earlyProducer, nowMs + 1)).toBe('POLICY_VIOLATION')
  await finishMirrors(to.client, options)
  await awaitMirrors(to.client, await describeMirrors(to.client))
  expect(await send(firstTargetId, 1)).toBe('POLICY_VIOLATION')
})

test('a topic that release 0.6.0 has promoted acknowledges every retry', async () => {
  await mirrored('released', 0)
  const [mirror] = await describeMirrors(to.client, ['released'])
  await awaitMirrors(to.client, await alterMirrors(to.client, [{ ...mirror, state: 'promoted' }]))
  const send = timestampMs => sendFirstBatch('released', { producerId: firstTargetId }, timestampMs)
  expect([await send(Date.now() - 1), await send(Date.now())]).toEqual([3, 3])
})

async function endTransaction({ client }, transactionalId, producer, version) {
  return client.retry(async () => {
    const coordinator = await client.broker(
      await client.findCoordinator('transaction', transactionalId),
    )
    const request = { ...producer, transactionalId, committed: true }
    return (await coordinator.requestVersion(apis.endTxn, version, request)).errorCode
  })
}

test("a commit by one of the source's producers is fenced, and never succeeds", async () => {
  const { context, options } = await mirrored('sink', 0)
  await (await begin(from.client, 'job', 'sink')).abort()
  await promote(context, options)
  const commit = (producerId, version) =>
    endTransaction(to, 'job', { producerId, producerEpoch: 0 }, version)
  const ofSource = async () => [await commit(firstSourceId, 4), await commit(firstSourceId, 5)]
  const fenced = [errorCodes.PRODUCER_FENCED, errorCodes.PRODUCER_FENCED]
  await expect.poll(ofSource).toEqual(fenced)
  await (await begin(to.client, 'job', 'sink')).commit()
  expect(await ofSource()).toEqual(fenced)
  expect(await commit(await newId(to), 4)).toBe(errorCodes.INVALID_PRODUCER_ID_MAPPING)
})
