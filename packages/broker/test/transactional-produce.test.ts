import { must, markOwned } from '@trimaran/common'
import type { AddPartitionsRequest } from '@trimaran/coordinator'
import { transactionStateTopic } from '@trimaran/metadata'
import {
  apis,
  type BatchToEncode,
  errorCodes,
  readBatchHeader,
  type TransactionMarker,
} from '@trimaran/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { firstSequenceCountMax, FirstSequences } from '../src/transactions/first-sequences.ts'
import { requestFrame } from '@trimaran/test-support/broker/client'
import { batchOf, flushMicrotasks, TestCluster } from '@trimaran/test-support/broker/test-cluster'
import { responseOf, producerOn } from './support/transaction-cluster.ts'

const { NONE, NOT_ENOUGH_REPLICAS, OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH } =
  errorCodes

const inTransaction = (options: Partial<BatchToEncode> = {}, value = 'a'): Uint8Array =>
  batchOf([value], {
    producerId: 1,
    producerEpoch: 0,
    baseSequence: 0,
    isTransactional: true,
    ...options,
  })

/** The first batch goes to partition 0, the second to partition 1. */
const requestOf = (...batches: Uint8Array[]) => ({
  transactionalId: 't',
  acks: -1,
  timeoutMs: 1000,
  topicData: [
    { name: 'orders', partitionData: batches.map((records, index) => ({ index, records })) },
  ],
})

/** Starts a broker whose coordinator calls wait until the test responds. */
async function leader(properties: Record<string, string> = {}) {
  const cluster = await TestCluster.start({ properties })
  onTestFinished(() => cluster.stop())
  const orders = await cluster.addTopic('orders', [[1], [1]])
  const { transactions, replicas } = cluster.broker(1)
  const client = cluster.client()
  const requests: (AddPartitionsRequest & { resolve(codes: number[]): void })[] = []
  transactions.addPartitions = request =>
    new Promise(resolve => requests.push({ ...request, resolve }))
  const respond = (...codes: number[]): Promise<void> => {
    must(requests.shift(), 'the coordinator was called').resolve(codes)
    return flushMicrotasks()
  }
  const send = async (version: number, ...batches: Uint8Array[]) => {
    const { responses } = await client.call(apis.produce, version, requestOf(...batches))
    return responses[0]?.partitionResponses.map(({ errorCode }) => errorCode)
  }
  const sendAndRespond = async (version: number, batch: Uint8Array, code: number = NONE) => {
    const sent = send(version, batch)
    await respond(code)
    return (await sent)?.[0]
  }
  const abort = {
    producerId: 1,
    producerEpoch: 0,
    coordinatorEpoch: 0,
    isCommit: false,
    transactionVersion: 0,
  }
  const mark = (marker: Partial<TransactionMarker> = {}) =>
    replicas.markers.append(orders.id, 0, { ...abort, ...marker })
  const hosted = must(replicas.partition(orders.id, 0), 'partition 0')
  return {
    cluster,
    orders,
    client,
    requests,
    respond,
    send,
    sendAndRespond,
    mark,
    hosted,
  }
}

test.each([
  [11, true],
  [12, false],
])(
  'Produce v%i verifies all partitions in one call, and not again while the transaction is open',
  async (version, verifyOnly) => {
    const { requests, respond, send, hosted } = await leader()
    const sent = send(version, inTransaction(), inTransaction())
    const partitions = [0, 1].map(partition => ({ topic: 'orders', partition }))
    expect(requests).toMatchObject([
      { transactionalId: 't', producerId: 1, verifyOnly, partitions },
    ])
    expect(hosted.logEndOffset).toBe(0)
    await respond(NONE, errorCodes.TRANSACTION_ABORTABLE)
    expect(await sent).toEqual([NONE, errorCodes.TRANSACTION_ABORTABLE])
    void send(version, inTransaction({ baseSequence: 1 }))
    expect([requests, hosted.logEndOffset, hosted.lastStableOffset]).toEqual([[], 2, 0])
  },
)

test.each([
  ['PRODUCER_FENCED', 12, 'INVALID_PRODUCER_EPOCH'],
  ['TRANSACTION_ABORTABLE', 10, 'INVALID_TXN_STATE'],
  ['INVALID_PRODUCER_ID_MAPPING', 7, 'INVALID_PRODUCER_ID_MAPPING'],
  ['CONCURRENT_TRANSACTIONS', 11, 'NOT_ENOUGH_REPLICAS'],
  ['CONCURRENT_TRANSACTIONS', 12, 'CONCURRENT_TRANSACTIONS'],
  ['COORDINATOR_LOAD_IN_PROGRESS', 12, 'NOT_ENOUGH_REPLICAS'],
  ['NOT_COORDINATOR', 7, 'NOT_ENOUGH_REPLICAS'],
  ['UNKNOWN_SERVER_ERROR', 12, 'NOT_ENOUGH_REPLICAS'],
] as const)(
  '%s of the coordinator reaches a client of v%i as %s',
  async (given, version, reported) => {
    const { sendAndRespond, hosted } = await leader()
    expect(await sendAndRespond(version, inTransaction(), errorCodes[given])).toBe(
      errorCodes[reported],
    )
    expect(hosted.logEndOffset).toBe(0)
  },
)

test('later produces of the connection wait behind a verification, and those of other connections do not', async () => {
  const { cluster, client, respond, send, hosted } = await leader()
  const sent = [0, 1, 2, 3, 4].map(baseSequence => send(12, inTransaction({ baseSequence })))
  const plain = client.produce('orders', batchOf(['behind']))
  void cluster.client().produce('orders', batchOf(['beside']))
  expect(hosted.logEndOffset).toBe(1)
  await respond(NONE)
  expect((await Promise.all(sent)).flat()).toEqual([NONE, NONE, NONE, NONE, NONE])
  expect((await plain).responses[0]?.partitionResponses[0]?.baseOffset).toBe(6)
  void client.produce('orders', batchOf(['at once']))
  expect(hosted.logEndOffset).toBe(8)
})

test('a request buffer is freed after the append, and acks 0 is verified like the others', async () => {
  const { client, respond, hosted } = await leader()
  const request = { ...requestOf(inTransaction({}, 'x'.repeat(10_000))), acks: 0 }
  const frame = markOwned(Uint8Array.from(requestFrame(apis.produce, 9, request)))
  const sent = client.raw(frame)
  await flushMicrotasks()
  expect([frame.length > 0, hosted.logEndOffset]).toEqual([true, 0])
  await respond(NONE)
  expect([await sent, frame.length, hosted.logEndOffset]).toEqual([null, 0, 1])
})

test('transactional batches whose connection closes while they wait are dropped', async () => {
  const { client, requests, respond, send, hosted } = await leader()
  for (const baseSequence of [0, 1]) void send(9, inTransaction({ baseSequence }))
  client.connection.close()
  await respond(NONE)
  expect([requests, hosted.logEndOffset]).toEqual([[], 0])
})

test.each([
  [9, { producerEpoch: 0, transactionVersion: 0 }, 'INVALID_TXN_STATE'],
  [12, { producerEpoch: 0, transactionVersion: 1 }, 'INVALID_TXN_STATE'],
  [9, { producerEpoch: 1, transactionVersion: 0 }, 'INVALID_PRODUCER_EPOCH'],
  [12, { producerEpoch: 1, transactionVersion: 2 }, 'INVALID_PRODUCER_EPOCH'],
] as const)(
  'a batch of v%i that its marker %j overtakes is %s (KAFKA-14884)',
  async (version, marker, reported) => {
    const { respond, send, mark, hosted } = await leader()
    const sent = send(version, inTransaction())
    await mark(marker)
    await respond(NONE)
    expect([await sent, ...hosted.openTransactions()]).toEqual([[errorCodes[reported]]])
  },
)

test('under version 2 the next transaction may be sent before the marker of the last one has come', async () => {
  const { respond, send, sendAndRespond, mark, hosted } = await leader()
  await sendAndRespond(12, inTransaction())
  const sent = send(12, inTransaction({ producerEpoch: 1 }))
  await mark({ producerEpoch: 1, transactionVersion: 2, isCommit: true })
  await respond(NONE)
  expect([await sent, hosted.lastStableOffset, hosted.logEndOffset]).toEqual([[NONE], 2, 3])
})

test('a verification does not count in another leader epoch, and the client may try again', async () => {
  const { cluster, orders, respond, send, sendAndRespond } = await leader()
  const sent = send(9, inTransaction())
  for (const next of [-1, 1]) cluster.changePartition(orders, 0, { leader: next })
  await flushMicrotasks()
  await respond(NONE)
  expect(await sent).toEqual([NOT_ENOUGH_REPLICAS])
  expect(await sendAndRespond(9, inTransaction())).toBe(NONE)
})

test('after a failed verification the next batch does not get in first (KAFKA-14920)', async () => {
  const { client, send, sendAndRespond } = await leader()
  await client.produce('orders', batchOf(['old']))
  const [first, second] = [inTransaction({ baseSequence: 7 }), inTransaction({ baseSequence: 8 })]
  expect(await sendAndRespond(9, first, errorCodes.NOT_COORDINATOR)).toBe(NOT_ENOUGH_REPLICAS)
  expect(await sendAndRespond(9, second)).toBe(OUT_OF_ORDER_SEQUENCE_NUMBER)
  expect(await sendAndRespond(9, first)).toBe(NONE)
  expect(await send(9, second)).toEqual([NONE])
})

test('under version 2 a producer begins at 0 (KAFKA-15591)', async () => {
  const { sendAndRespond } = await leader()
  expect(await sendAndRespond(12, inTransaction({ baseSequence: 1 }))).toBe(
    OUT_OF_ORDER_SEQUENCE_NUMBER,
  )
})

test.each(['nothing', 'a marker'])(
  'under version 1 sequences continue in a topic that was recreated and has %s',
  async content => {
    const { send, sendAndRespond, mark } = await leader()
    if (content === 'a marker') await mark()
    const [first, second] = [inTransaction({ baseSequence: 7 }), inTransaction({ baseSequence: 8 })]
    expect(await sendAndRespond(9, first, errorCodes.NOT_COORDINATOR)).toBe(NOT_ENOUGH_REPLICAS)
    expect(await sendAndRespond(9, second)).toBe(OUT_OF_ORDER_SEQUENCE_NUMBER)
    expect(await sendAndRespond(9, first)).toBe(NONE)
    expect(await send(9, second)).toEqual([NONE])
  },
)

test('first sequences are forgotten after their time, and when there are too many', () => {
  const { clock } = new TestCluster()
  const sequences = new FirstSequences(clock, () => 1000)
  const header = readBatchHeader(inTransaction(), 0)
  const offer = (baseSequence: number, partition = 0): number =>
    sequences.recordAndGetLowest({ topicId: 'orders', partition }, { ...header, baseSequence })
  expect([offer(5), offer(6), offer(4)]).toEqual([5, 5, 4])
  clock.advance(1000)
  expect(offer(7)).toBe(7)
  for (let partition = 1; partition <= firstSequenceCountMax; partition++) offer(0, partition)
  expect(offer(8)).toBe(8)
})

test('a duplicate gets its offset and a fenced batch its error, without the coordinator (KAFKA-19690)', async () => {
  const { send, sendAndRespond, mark, hosted } = await leader()
  await sendAndRespond(9, inTransaction())
  await mark({ isCommit: true })
  expect(await send(9, inTransaction())).toEqual([NONE])
  await mark({ producerEpoch: 1 })
  expect(await send(9, inTransaction({ baseSequence: 1 }))).toEqual([INVALID_PRODUCER_EPOCH])
  expect([hosted.lastStableOffset, hosted.logEndOffset]).toEqual([3, 3])
})

test('a request with two producers is rejected', async () => {
  const { send } = await leader()
  const rejected = errorCodes.INVALID_PRODUCER_ID_MAPPING
  for (const other of [{ producerId: 2 }, { producerEpoch: 1 }])
    expect(await send(12, inTransaction(), inTransaction(other))).toEqual([rejected, rejected])
})

test('without verification the coordinator still gets a request to add partitions, and before an open transaction is aborted', async () => {
  const { send, sendAndRespond, hosted } = await leader({
    'transaction.partition.verification.enable': 'false',
  })
  expect(await send(9, inTransaction())).toEqual([NONE])
  const newer = inTransaction({ producerEpoch: 1 })
  expect(await sendAndRespond(9, newer, errorCodes.PRODUCER_FENCED)).toBe(INVALID_PRODUCER_EPOCH)
  expect(hosted.lastStableOffset).toBe(0)
  expect(await sendAndRespond(9, newer)).toBe(NONE)
  expect(hosted.lastStableOffset).toBe(2)
  expect(await sendAndRespond(12, inTransaction({ producerId: 2 }))).toBe(NONE)
})

test('a batch that the topic recompresses stays in its transaction', async () => {
  const { cluster, sendAndRespond, hosted } = await leader()
  cluster.setTopicConfig('orders', 'compression.type', 'gzip')
  await flushMicrotasks()
  await sendAndRespond(12, inTransaction())
  expect([hosted.lastStableOffset, hosted.highWatermark]).toEqual([0, 1])
})

test('a read_committed fetch in a session waits for the marker, and then lists the aborted transaction', async () => {
  const { cluster, client, sendAndRespond, mark } = await leader()
  await sendAndRespond(12, inTransaction())
  const fetch = { minBytes: 1, maxBytes: 1000, isolationLevel: 1 }
  const topics = [
    { topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] },
  ]
  const { sessionId } = await client.call(apis.fetch, 11, {
    ...fetch,
    maxWaitMs: 0,
    sessionEpoch: 0,
    topics,
  })
  const waiting = client.call(apis.fetch, 11, {
    ...fetch,
    maxWaitMs: 10_000,
    sessionId,
    sessionEpoch: 1,
    topics: [],
  })
  await cluster.clock.run(100)
  await mark()
  await cluster.clock.run(0)
  expect((await waiting).responses[0]?.partitions).toMatchObject([
    { lastStableOffset: 2, abortedTransactions: [{ producerId: 1, firstOffset: 0 }] },
  ])
})

test('a coordinator that is older than a marker in the partition verifies nothing until it has proved that it leads', async () => {
  await using cluster = await TestCluster.start({ brokerCount: 3 })
  await cluster.addTopic(transactionStateTopic, [[1, 3]])
  const orders = await cluster.addTopic('orders', [[2]])
  const { identity, send } = await producerOn(cluster, 't')
  const transaction = { ...identity, transactionalId: 't', transactionVersion: 0 }
  const partitions = [{ topic: 'orders', partition: 0 }]
  const { coordinator } = cluster.broker(1).transactions
  await responseOf(
    cluster,
    coordinator.addPartitions({ ...transaction, verifyOnly: false, partitions }),
  )
  cluster.unreachable.add(3)
  const ofSuccessor = { ...transaction, coordinatorEpoch: 1, isCommit: false }
  await cluster.broker(2).replicas.markers.append(orders.id, 0, ofSuccessor)
  expect(await responseOf(cluster, send(0, 9), 10_000)).toBe(NOT_ENOUGH_REPLICAS)
  cluster.unreachable.clear()
  await cluster.clock.run(5000)
  expect(await responseOf(cluster, send(0, 9))).toBe(NONE)
})
