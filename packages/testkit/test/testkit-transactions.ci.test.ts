import { ClusterClient, commitOffsets, fetchCommitted } from '@trimaran/client'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { startCluster } from '../src/local-cluster.ts'
import {
  allowsHanging,
  begin,
  hang,
  hangingProducerId,
} from '@trimaran/test-support/testkit/transactions'

async function setUp(nodes = 1) {
  const cluster = await startCluster({ nodes, config: allowsHanging })
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  onTestFinished(async () => {
    await client.close()
    await cluster.stop()
  })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  return { cluster, client }
}

test('explain names open transactions, and the one that holds the last stable offset back', async () => {
  const { cluster, client } = await setUp(2)
  await cluster.produce('orders', { value: 'plain' })
  expect(String(cluster.explain())).not.toMatch(/transaction/i)
  const producer = await begin(client, 'shop', 'orders')
  await hang(client, 'orders')
  const account = cluster.explain()
  expect(account.transactions).toMatchObject([
    {
      transactionalId: 'shop',
      state: 'Ongoing',
      timeoutMs: 60_000,
      partitions: [{ topic: 'orders', partition: 0 }],
    },
  ])
  expect(account.partitions.find(({ topic }) => topic === 'orders')).toMatchObject({
    highWatermark: 3,
    lastStableOffset: 1,
    openTransactions: [
      { firstOffset: 1, transactionalId: 'shop' },
      { firstOffset: 2, transactionalId: null, producerId: hangingProducerId },
    ],
  })
  expect(String(account)).toMatch(/^shop +Ongoing .* orders-0$/m)
  expect(String(account)).toContain(
    'orders-0 is stable up to offset 1 of 3: read_committed consumers wait for transaction shop.',
  )
  await producer.commit()
  await expect.poll(() => cluster.explain().transactions).toEqual([])
  expect(String(cluster.explain())).toContain(
    'offset 2 of 4: read_committed consumers wait for a transaction of producer 4711 that is unknown to the running coordinators.',
  )
})

test('records and until.stored leave out open and aborted transactions', async () => {
  const { cluster, client } = await setUp()
  await (await begin(client, 'aborted', 'orders')).abort()
  const producer = await begin(client, 'shop', 'orders')
  expect(await cluster.records('orders')).toEqual([])
  await expect(cluster.until.stored('orders', 1, { timeoutMs: 50 })).rejects.toThrow(
    'wait for transaction shop',
  )
  await producer.commit()
  expect(await cluster.until.stored('orders', 1)).toMatchObject([{ value: 'shop' }])
})

test('records waits for the markers of a transaction whose commit was acknowledged', async () => {
  const { cluster, client } = await setUp(3)
  const producer = await begin(client, 'shop', 'orders')
  const setMinIsr = (value: string) =>
    client.request(apis.incrementalAlterConfigs, {
      resources: [
        {
          resourceType: 2,
          resourceName: 'orders',
          configs: [{ name: 'min.insync.replicas', configOperation: 0, value }],
        },
      ],
      validateOnly: false,
    })
  await setMinIsr('3')
  await cluster.stop(cluster.nodeIds.find(nodeId => nodeId !== cluster.controller()))
  await producer.commit()
  cluster.waitMs = 200
  await expect(cluster.records('orders')).rejects.toThrow('transaction shop is in PrepareCommit')
  cluster.waitMs = 10_000
  const reading = cluster.records('orders')
  await setMinIsr('2')
  expect(await reading).toMatchObject([{ value: 'shop' }])
}, 20_000)

test('markers and aborted records do not count as lag, but records of an open transaction do', async () => {
  const { cluster, client } = await setUp()
  await (await begin(client, 'shop', 'orders')).commit()
  await (await begin(client, 'shop', 'orders')).abort()
  await expect.poll(() => cluster.explain().transactions).toEqual([])
  expect(cluster.lagOf('billing', 'orders')).toBe(1)
  await commitOffsets(client, 'billing', [{ topic: 'orders', partition: 0, offset: 1 }], {
    memberId: '',
    generationId: -1,
  })
  await cluster.until.consumed('billing')
  await begin(client, 'shop', 'orders')
  expect(cluster.lagOf('billing')).toBe(1)
})

test('reset aborts open transactions, and fences their producers', async () => {
  const { cluster, client } = await setUp()
  const producer = await begin(client, 'shop', 'orders')
  await cluster.reset()
  expect(cluster.explain().transactions).toEqual([])
  await expect(producer.commit()).rejects.toThrow('PRODUCER_FENCED')
})

test('failNext fails the offsets of one topic in a transaction, and the others are committed', async () => {
  const { cluster, client } = await setUp()
  await cluster.createTopic({ name: 'payments', partitions: 1 })
  const producer = await begin(client, 'shop', 'orders')
  await fetchCommitted(client, 'billing', null)
  cluster.failNext({ api: 'txnOffsetCommit', error: 'TOPIC_AUTHORIZATION_FAILED', topic: 'orders' })
  const partitions = [{ partitionIndex: 0, committedOffset: 7, committedMetadata: null }]
  const { topicId: orders } = await client.topic('orders')
  const { topicId: payments } = await client.topic('payments')
  const { topics } = await client.request(apis.txnOffsetCommit, {
    ...cluster.explain().transactions[0]!,
    groupId: 'billing',
    groupInstanceId: null,
    topics: [orders, payments].map(topicId => ({ topicId, partitions })),
  })
  expect(topics).toMatchObject([
    { topicId: payments, partitions: [{ errorCode: errorCodes.NONE }] },
    { topicId: orders, partitions: [{ errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED }] },
  ])
  await producer.commit()
  await expect
    .poll(() => fetchCommitted(client, 'billing', null))
    .toEqual(new Map([['payments-0', 7]]))
})

test('the coordinator of a transaction can be named, and its records read before it ends', async () => {
  const { cluster, client } = await setUp(3)
  expect(cluster.transactionCoordinatorOf('a')).toBe(null)
  for (const id of ['a', 'b', 'c']) await begin(client, id, 'orders')
  for (const { transactionalId, coordinator } of cluster.explain().transactions) {
    expect(cluster.transactionCoordinatorOf(transactionalId)).toBe(coordinator)
    expect(() => cluster.coordinatorOf(transactionalId)).toThrow('use transactionCoordinatorOf')
  }
  expect(await cluster.records('orders')).toEqual([])
  expect(await cluster.records('orders', { isolation: 'read_uncommitted' })).toHaveLength(3)
  await cluster.kill(cluster.transactionCoordinatorOf('a'))
  await expect.poll(() => cluster.transactionCoordinatorOf('a'), { timeout: 20_000 }).not.toBe(null)
})
