import { runToCompletion } from '@trimaran/common'
import { transactionStateTopic } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import type { TestCluster } from '@trimaran/test-support/broker/test-cluster'
import { responseOf, producerOn, transactionCluster } from '../support/transaction-cluster.ts'

const usual = {
  brokerId: 2,
  name: 'orders',
  partitionIndexes: [0],
  withinMs: 0,
  producerId: 7,
  producerEpoch: 3,
  coordinatorEpoch: 3,
}

async function abort(cluster: TestCluster, change: Partial<typeof usual> = {}) {
  const { brokerId, name, partitionIndexes, withinMs, ...marker } = { ...usual, ...change }
  const markers = [{ ...marker, transactionResult: false, topics: [{ name, partitionIndexes }] }]
  const call = cluster.client(brokerId).call(apis.writeTxnMarkers, 1, { markers })
  const response = await responseOf(cluster, call, withinMs)
  return response.markers[0]?.topics[0]?.partitions.map(({ errorCode }) => errorCode)
}

test('without verification a transaction can hang: a gauge shows it, and an abort frees the partition', async () => {
  const { cluster, hosted } = await transactionCluster({ 'transaction.max.timeout.ms': '60000' })
  const producer = await producerOn(cluster, 'a')
  expect(await responseOf(cluster, producer.send(0, 9))).toBe(errorCodes.INVALID_TXN_STATE)
  const key = 'transaction.partition.verification.enable'
  cluster.controller.commit([
    { kind: 'config', resourceType: 'broker', resourceName: '', key, value: 'false' },
  ])
  expect(await responseOf(cluster, producer.send(0, 9))).toBe(errorCodes.NONE)
  const { transactions } = cluster.broker(2)
  await cluster.clock.run(350_000)
  expect(runToCompletion(transactions.statusInSteps()).idleMaxMs).toBeGreaterThan(340_000)
  expect(runToCompletion(transactions.statusInSteps()).latePartitions).toBe(0)
  await cluster.clock.run(20_000)
  expect([
    runToCompletion(transactions.statusInSteps()).latePartitions,
    hosted(0).lastStableOffset,
  ]).toEqual([1, 0])
  expect(await abort(cluster, producer.identity)).toEqual([errorCodes.NONE])
  expect([
    runToCompletion(transactions.statusInSteps()).latePartitions,
    hosted(0).lastStableOffset,
  ]).toEqual([0, 2])
  expect(cluster.events.at(-1)).toMatchObject({
    phrase: 'transaction marker written by a client',
    fields: { topic: 'orders', partition: 0, clientId: 'test' },
  })
})

test.each([
  ['comes twice', 'NONE', {}],
  ['has an old producer epoch', 'INVALID_PRODUCER_EPOCH', { producerEpoch: 2 }],
  ['has a negative epoch', 'INVALID_PRODUCER_EPOCH', { producerId: 8, producerEpoch: -1 }],
  ['has an old coordinator epoch', 'TRANSACTION_COORDINATOR_FENCED', { coordinatorEpoch: 2 }],
  ['has no producer', 'INVALID_REQUEST', { producerId: -1 }],
  ['names an unknown topic', 'UNKNOWN_TOPIC_OR_PARTITION', { name: 'none' }],
  ['goes to a broker without the partition', 'UNKNOWN_TOPIC_OR_PARTITION', { brokerId: 1 }],
  [
    'goes to a follower',
    'NOT_LEADER_OR_FOLLOWER',
    { brokerId: 3, partitionIndexes: [1] as number[] },
  ],
  [
    'names the state topic',
    'INVALID_TOPIC_EXCEPTION',
    { brokerId: 1, name: transactionStateTopic },
  ],
] as const)('a marker that %s gets %s', async (_what, error, change) => {
  const { cluster } = await transactionCluster()
  await abort(cluster)
  expect(await abort(cluster, change)).toEqual([errorCodes[error]])
})

test('each partition has its own outcome, and one that cannot commit times out', async () => {
  const { cluster } = await transactionCluster({ 'request.timeout.ms': '2000' })
  cluster.unreachable.add(3)
  expect(await abort(cluster, { partitionIndexes: [1, -1, 0], withinMs: 2000 })).toEqual([
    errorCodes.REQUEST_TIMED_OUT,
    errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
    errorCodes.NONE,
  ])
})

test('a request with more than 1,000 markers writes none', async () => {
  const { cluster, hosted } = await transactionCluster()
  const codes = await abort(cluster, { partitionIndexes: Array.from({ length: 1001 }, () => 0) })
  expect(new Set(codes)).toEqual(new Set([errorCodes.INVALID_REQUEST]))
  expect(hosted(0).logEndOffset).toBe(0)
})
