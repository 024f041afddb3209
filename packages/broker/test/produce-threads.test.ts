import { setImmediate as nextTurn } from 'node:timers/promises'
import { allowInternalErrors } from '@trimaran/test-support/internal-errors'
import { ManualThreads } from '@trimaran/common/testing/manual-threads'
import { apis, decodeBatch, errorCodes, readBatchHeader, verifyBatchCrc } from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import { expect, onTestFinished, test } from 'vitest'
import { batchOf, TestCluster } from '@trimaran/test-support/broker/test-cluster'

const { NONE, NOT_ENOUGH_REPLICAS, UNKNOWN_TOPIC_OR_PARTITION } = errorCodes
const packed = (value: string, options = {}) =>
  batchOf([value], { compression: 'zstd', ...options })
const codesOf = async response =>
  (await response).responses.flatMap(topic => topic.partitionResponses.map(each => each.errorCode))

async function leader() {
  const threads = new ManualThreads()
  const cluster = await TestCluster.start({ threads })
  onTestFinished(() => cluster.stop())
  await cluster.addTopic('orders')
  const client = cluster.client()
  const send = (batches, { acks = 1, transactionalId = null, index = 0 } = {}) => {
    const partitionData = batches.map(records => ({ index, records }))
    const topicData = [{ name: 'orders', partitionData }]
    return client.request(apis.produce, 9, { transactionalId, acks, timeoutMs: 1000, topicData })
  }
  const finish = async (index = 0, elapsedMs = 0) => {
    threads.finish(index, elapsedMs)
    await cluster.clock.run(1)
  }
  const stored = async () => {
    const topics = [
      { topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1e6 }] },
    ]
    const request = { replicaId: -1, maxWaitMs: 0, minBytes: 0, maxBytes: 1e6, topics }
    const { responses } = await cluster.client().call(apis.fetch, 11, request)
    const { records } = responses[0].partitions[0]
    const batches = []
    for (let at = 0; at < records.length; at += batches.at(-1).header.sizeBytes) {
      expect(verifyBatchCrc(records, at, readBatchHeader(records, at).sizeBytes)).toBe(true)
      batches.push(decodeBatch(records, at))
    }
    return batches
  }
  const values = async () =>
    (await stored()).map(({ records }) => Buffer.from(records[0].value).toString()).join('')
  return { cluster, threads, client, send, finish, stored, values }
}

test('the produces of a connection are validated in parallel and appended in order, without blocking other connections', async () => {
  const { cluster, threads, send, finish, values } = await leader()
  const sent = [send([packed('a')]), send([batchOf(['b'])], { acks: 0 }), send([packed('c')])]
  expect(threads.pendingCount).toBe(2)
  threads.isManual = false
  sent.push(send([packed('d')]))
  await finish(1)
  await cluster.client().produce('orders', batchOf(['x']))
  expect(await values()).toBe('x')
  await finish()
  await Promise.all(sent)
  expect(await values()).toBe('xabcd')
})

test('each batch of a job gets its own result, and corrected or recompressed batches are stored', async () => {
  const { cluster, send, finish, stored } = await leader()
  cluster.setTopicConfig('orders', 'compression.type', 'zstd')
  const corrupted = packed('-')
  corrupted[corrupted.length - 1] ^= 1
  const sent = send([packed('a', { maxTimestampMs: 5 }), corrupted, packed('b'), batchOf(['c'])])
  await finish()
  expect(await codesOf(sent)).toEqual([NONE, errorCodes.CORRUPT_MESSAGE, NONE, NONE])
  expect(
    (await stored()).map(({ header, records }) => [
      header.compression,
      header.maxTimestampMs,
      records[0].value[0],
    ]),
  ).toEqual([97, 98, 99].map(letter => ['zstd', 1_700_000_001_000, letter]))
})

test('with acks=0 a batch is appended although its connection has closed, and a rejected one closes it', async () => {
  const { client, send, finish, values } = await leader()
  const sent = Promise.allSettled([
    send([packed('a')], { acks: 0 }),
    send([packed('b', { baseOffset: 1 })], { acks: 0 }),
  ])
  client.connection.close()
  await finish()
  await finish()
  expect(await sent).toMatchObject([{ value: null }, { reason: expect.any(CloseConnection) }])
  expect(await values()).toBe('a')
})

test('a transactional batch is verified after its check, and later produces wait for both', async () => {
  const { cluster, send, finish, values } = await leader()
  const verified = Promise.withResolvers()
  cluster.broker(1).transactions.addPartitions = () => verified.promise
  const producer = { producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true }
  const sent = [send([packed('a', producer)], { transactionalId: 't' }), send([packed('b')])]
  await finish(1)
  await finish()
  expect(await values()).toBe('')
  verified.resolve([NONE])
  await Promise.all(sent)
  expect(await values()).toBe('ab')
})

test('a batch does not overtake one whose partition was created while it waited', async () => {
  const { cluster, send, finish } = await leader()
  const ofSequence = baseSequence =>
    batchOf(['a'], { producerId: 1, producerEpoch: 0, baseSequence })
  void send([packed('a')])
  const early = send([ofSequence(0)], { index: 1 })
  const [, , partition] = cluster.controller.topicRecords('other', [[1], [1]])
  cluster.controller.commit([{ ...partition, topicId: cluster.topic('orders').id }])
  await cluster.clock.run(10)
  const next = send([ofSequence(1)], { index: 1 })
  await finish()
  expect([await codesOf(early), await codesOf(next)]).toEqual([
    [UNKNOWN_TOPIC_OR_PARTITION],
    [NOT_ENOUGH_REPLICAS],
  ])
})

test('a broker that stops while a batch is in a thread rejects it', async () => {
  const { cluster, send, finish } = await leader()
  const sent = send([packed('a')])
  await cluster.stop()
  await finish()
  expect(await codesOf(sent)).toEqual([errorCodes.NOT_LEADER_OR_FOLLOWER])
})

test("the time in a thread counts against the client's request_percentage", async () => {
  const { cluster, send, finish } = await leader()
  const quota = { entity: { clientId: 'test' }, key: 'request_percentage', value: 10 }
  cluster.controller.commit([{ kind: 'clientQuota', ...quota }])
  const sent = send([packed('a')])
  await finish(0, 1050)
  expect((await sent).throttleTimeMs).toBeGreaterThan(400)
})

test('a job that fails behind another closes its connection, and is no unhandled rejection', async () => {
  const { threads, send, finish } = await leader()
  const first = send([packed('a')])
  allowInternalErrors(/no memory/)
  threads.run = () => Promise.reject(new RangeError('no memory'))
  const second = send([packed('b')]).catch(error => error)
  await nextTurn()
  await finish()
  expect([await codesOf(first), await second]).toEqual([[NONE], expect.any(CloseConnection)])
})
