import { Producer, stringSerializers } from '@platformatic/kafka'
import { Kafka } from 'kafkajs'
import { expect, test } from 'trimaran/vitest'
import { sendOrder } from './service.ts'

const order = { id: 'a', version: 1, total: 10 }

test('a producer retries retriable errors and stores the order once', async ({ cluster }) => {
  await cluster.createTopic({ name: 'orders', partitions: 3 })
  const producer = cluster.connect(Kafka).producer()
  await producer.connect()
  const failure = cluster.failNext({ api: 'produce', error: 'NOT_LEADER_OR_FOLLOWER', times: 3 })
  await sendOrder(producer, order)
  expect(failure.left).toBe(0)
  cluster.failNext({ api: 'produce', error: 'TOPIC_AUTHORIZATION_FAILED' })
  await expect(sendOrder(producer, order)).rejects.toThrow(/authorized/)
  expect(await cluster.records('orders')).toMatchObject([{ key: 'a', value: { total: 10 } }])
})

test('kafkajs: a lost response does not duplicate an order', async ({ cluster }) => {
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const producer = cluster.connect(Kafka).producer({ idempotent: true, maxInFlightRequests: 1 })
  await producer.connect()
  const { happened } = cluster.failNext({ api: 'produce', after: 'stored' })
  await sendOrder(producer, order)
  await happened
  expect(await cluster.records('orders')).toHaveLength(1)
})

test('@platformatic/kafka: a lost response does not duplicate an order', async ({ cluster }) => {
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const producer = cluster.connect(Producer, { serializers: stringSerializers, idempotent: true })
  const { happened } = cluster.failNext({ api: 'produce', after: 'stored' })
  await producer.send({ messages: [{ topic: 'orders', key: 'a', value: '{}' }] })
  await happened
  expect(await cluster.records('orders')).toHaveLength(1)
})

test('a 2 MB invoice is rejected unless the topic allows it', async ({ cluster }) => {
  await cluster.createTopic({ name: 'orders' })
  await cluster.createTopic({ name: 'invoices', configs: { 'max.message.bytes': 3_000_000 } })
  const producer = cluster.connect(Kafka).producer({ retry: { retries: 0 } })
  await producer.connect()
  const messages = [{ value: Buffer.alloc(2_000_000, 'x') }]
  await expect(producer.send({ topic: 'orders', messages })).rejects.toThrow(/larger than the max/)
  await producer.send({ topic: 'invoices', messages })
  expect(await cluster.records('invoices')).toHaveLength(1)
})
