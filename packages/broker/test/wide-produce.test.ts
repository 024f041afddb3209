import { apis, errorCodes } from '@trimaran/protocol'
import { batchOf, TestCluster } from '@trimaran/test-support/broker/test-cluster'
import { expect, onTestFinished, test } from 'vitest'

const { NONE, NOT_ENOUGH_REPLICAS, NOT_LEADER_OR_FOLLOWER } = errorCodes
const indexes = [0, 1, 2, 3, 4, 5]
const producer = { producerId: 1, producerEpoch: 0, baseSequence: 0 }
const resultsOf = async response => (await response).responses[0].partitionResponses
const codesOf = async response => (await resultsOf(response)).map(each => each.errorCode)

function delayAppends(log, clock, durationMs) {
  const append = log.appendAsLeader.bind(log)
  log.appendAsLeader = (...args) => {
    clock.nowMs += durationMs
    return append(...args)
  }
}

/** Every job is interrupted at each partition. */
async function leader(replicas = [1], brokerCount = 2) {
  const cluster = await TestCluster.start({ brokerCount })
  onTestFinished(() => cluster.stop())
  const topic = await cluster.addTopic(
    'orders',
    indexes.map(() => replicas),
  )
  const { clock } = cluster
  await clock.run(100)
  clock.stepsPerSlice = 1
  const client = cluster.client()
  const logOf = index => cluster.broker(1).replicas.partition(topic.id, index).log
  const send = ({ acks = -1, transactionalId = null, to = indexes, ...batch } = {}) => {
    const partitionData = to.map(index => ({ index, records: batchOf(['a'], batch) }))
    const topicData = [{ name: 'orders', partitionData }]
    return client.request(apis.produce, 9, { transactionalId, acks, timeoutMs: 5000, topicData })
  }
  /** Runs `action` once, right after the slice that appends to the partition. */
  const afterAppend = (index, action) => {
    const log = logOf(index)
    log.appendAsLeader = (...args) => {
      delete log.appendAsLeader
      queueMicrotask(action)
      return log.appendAsLeader(...args)
    }
  }
  const endOffsets = () => indexes.map(index => logOf(index).logEndOffset)
  return { cluster, clock, topic, client, logOf, send, afterAppend, endOffsets }
}

test('another connection overtakes a wide produce, but its own connection does not', async () => {
  const { cluster, clock, client, send, afterAppend } = await leader()
  const small = []
  afterAppend(0, () => {
    for (const each of [client, cluster.client()])
      small.push(each.produce('orders', batchOf(['b']), { index: 5 }))
  })
  const wide = send({ to: [0, ...Array(100).fill(1), 5] })
  await clock.run(10)
  const results = await Promise.all([wide, ...small].map(resultsOf))
  expect(results.map(each => each.at(-1).baseOffset)).toEqual([1, 2, 0])
})

test('an ordinary produce is appended before the call returns', async () => {
  const { clock, send, endOffsets } = await leader()
  clock.stepsPerSlice = 1000
  const sent = send()
  expect(endOffsets()).toEqual([1, 1, 1, 1, 1, 1])
  await clock.run(10)
  expect(await codesOf(sent)).toEqual(indexes.map(() => NONE))
})

test('a leadership that ends between two slices fails its batch, whether it was appended or not', async () => {
  const { cluster, clock, topic, send, afterAppend, endOffsets } = await leader([1, 2])
  afterAppend(0, () => {
    clock.stepsPerSlice = 1000
    for (const index of [0, 5]) cluster.changePartition(topic, index, { leader: 2 })
  })
  const sent = send()
  await clock.run(1000)
  const lost = NOT_LEADER_OR_FOLLOWER
  expect(await codesOf(sent)).toEqual([lost, NONE, NONE, NONE, NONE, lost])
  expect(endOffsets()).toEqual([0, 1, 1, 1, 1, 0])
})

test('a batch does not overtake one that lost its leader between two slices', async () => {
  const { cluster, clock, topic, send, afterAppend } = await leader([1, 2])
  afterAppend(0, () => {
    clock.stepsPerSlice = 1000
    cluster.changePartition(topic, 5, { leader: 2 })
  })
  void send(producer)
  await clock.run(100)
  cluster.changePartition(topic, 5, { leader: 1 })
  await clock.run(100)
  const next = send({ ...producer, baseSequence: 1, to: [5] })
  await clock.run(100)
  expect(await codesOf(next)).toEqual([NOT_ENOUGH_REPLICAS])
})

test.each(['decoded', 'appended'])(
  'with acks=0, a produce completes if its client leaves while it is %s',
  async stage => {
    const { clock, client, send, afterAppend, endOffsets } = await leader()
    const sent = Promise.allSettled([send({ acks: 0 }), send({ acks: 0 })])
    if (stage === 'decoded') client.connection.close()
    else afterAppend(0, () => client.connection.close())
    await clock.run(10)
    await sent
    expect(endOffsets()).toEqual([2, 2, 2, 2, 2, 2])
  },
)

test('transactional batches are not appended after their client has left', async () => {
  const { cluster, clock, client, send, afterAppend, endOffsets } = await leader()
  cluster.broker(1).transactions.addPartitions = async () => indexes.map(() => NONE)
  afterAppend(1, () => client.connection.close())
  const sent = Promise.allSettled([
    send({ ...producer, isTransactional: true, transactionalId: 't' }),
  ])
  await clock.run(10)
  await sent
  expect(endOffsets()).toEqual([1, 1, 0, 0, 0, 0])
})

test('a batch is rejected if its transaction ends between two slices', async () => {
  const { cluster, clock, topic, send, afterAppend } = await leader()
  const { transactions, replicas } = cluster.broker(1)
  transactions.addPartitions = async () => indexes.map(() => NONE)
  const abort = { ...producer, coordinatorEpoch: 0, isCommit: false, transactionVersion: 0 }
  afterAppend(0, () => void replicas.markers.append(topic.id, 5, abort))
  const sent = send({ ...producer, isTransactional: true, transactionalId: 't' })
  await clock.run(10)
  expect((await codesOf(sent)).slice(4)).toEqual([NONE, errorCodes.INVALID_TXN_STATE])
})

test('a topic that is created during the validation stays unknown', async () => {
  const { cluster, clock, topic, client } = await leader()
  const records = cluster.controller.topicRecords('later', [[1]])
  const topicData = [topic.id, records[0].topicId].map(topicId => ({
    topicId,
    partitionData: Array.from({ length: 20 }, () => ({ index: 0, records: batchOf(['a']) })),
  }))
  // The validation reads the wall clock for each topic.
  clock.wallMs = () => {
    delete clock.wallMs
    queueMicrotask(() => cluster.controller.commit(records))
    return clock.wallMs()
  }
  const request = { transactionalId: null, acks: 1, timeoutMs: 1000, topicData }
  const sent = client.call(apis.produce, 13, request)
  await clock.run(10)
  const codes = (await sent).responses.map(each => each.partitionResponses[0].errorCode)
  expect(codes).toEqual([NONE, errorCodes.UNKNOWN_TOPIC_ID])
})

test.each([
  ['completes', listener => listener.onWritten(), 1],
  ['fails', listener => listener.onFailed(new Error('EIO')), 1],
  ['hangs', () => {}, 4010],
])('a wide produce waits for its writes, and continues if one %s', async (_, end, waitMs) => {
  const { clock, logOf, send, afterAppend, endOffsets } = await leader()
  let listener
  const pending = {
    hasPendingWrite: { value: true, configurable: true },
    writtenEndOffset: { value: 0, configurable: true },
    whenWritten: { value: each => (listener = each), configurable: true },
  }
  afterAppend(0, () => Object.defineProperties(logOf(0), pending))
  void send()
  await clock.run(1000)
  expect(endOffsets()).toEqual([1, 1, 0, 0, 0, 0])
  end(listener)
  await clock.run(waitMs)
  expect(endOffsets()).toEqual([1, 1, 1, 1, 1, 1])
  for (const name of Object.keys(pending)) delete logOf(0)[name]
})

test("the time of later slices counts against the client's request_percentage", async () => {
  const { cluster, clock, logOf, send } = await leader()
  const quota = { entity: { clientId: 'test' }, key: 'request_percentage', value: 10 }
  cluster.controller.commit([{ kind: 'clientQuota', ...quota }])
  await clock.run(10)
  delayAppends(logOf(5), clock, 1050)
  const sent = send()
  await clock.run(2000)
  expect((await sent).throttleTimeMs).toBeGreaterThan(400)
})

test('a single broker uses long slices, unless another client has just sent a small produce', async () => {
  const { cluster, clock, client, logOf, send } = await leader([1], 1)
  clock.stepsPerSlice = 1000
  const log = logOf(0)
  delayAppends(log, clock, 1 / 64)
  const firstSliceAfter = async (smallClient, pauseMs) => {
    void smallClient.produce('orders', batchOf(['b']), { index: 1 })
    await clock.run(pauseMs)
    const startOffset = log.logEndOffset
    void send({ to: Array(600).fill(0) })
    const count = log.logEndOffset - startOffset
    await clock.run(100)
    return count
  }
  void send()
  await clock.run(10)
  expect(await firstSliceAfter(client, 10)).toBe(512)
  expect(await firstSliceAfter(client, 10)).toBe(512)
  expect(await firstSliceAfter(cluster.client(), 1_000)).toBe(128)
  expect(await firstSliceAfter(cluster.client(), 2_000)).toBe(512)
})

test.each([
  [255, 255],
  [256, 128],
])('of a request for %i partitions, the first slice appends %i', async (count, appendedCount) => {
  const { clock, logOf, send } = await leader()
  clock.stepsPerSlice = 1000
  const log = logOf(0)
  delayAppends(log, clock, 1 / 64)
  void send({ to: Array(count).fill(0) })
  expect(log.logEndOffset).toBe(appendedCount)
  await clock.run(100)
})
