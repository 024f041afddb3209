import { Kafka } from 'kafkajs'
import { expect, testWith } from 'trimaran/vitest'
import { runOrders, sendOrder } from './service.ts'

// TLS and SCRAM, with the ACLs that the two services have in production.
const test = testWith({
  security: {
    users: {
      shop: { acls: [{ allow: 'write', topic: 'orders' }] },
      billing: {
        acls: [
          { allow: 'read', topic: 'orders', group: 'billing' },
          { allow: 'write', topic: 'orders.*' },
        ],
      },
    },
  },
})

const order = { id: 'a', version: 1, total: 10 }

test('the production ACLs are sufficient, including for dead letters', async ({ cluster }) => {
  await cluster.createTopic({ name: 'orders' })
  await cluster.createTopic({ name: 'orders.dlt' })
  // A service that creates its own client can use `cluster.credentials('shop')` instead.
  const producer = cluster.connect(Kafka, { as: 'shop' }).producer()
  await producer.connect()
  await sendOrder(producer, order)
  await runOrders(cluster.connect(Kafka, { as: 'billing' }), () => {
    throw new Error('no such customer')
  })
  // If an ACL were missing, this wait would fail and name it.
  await cluster.until.stored('orders.dlt', 1)
  expect(cluster.explain().refusals).toEqual([])
})

test('billing cannot forge an order', async ({ cluster }) => {
  await cluster.createTopic({ name: 'orders' })
  const producer = cluster.connect(Kafka, { as: 'billing' }).producer()
  await producer.connect()
  await expect(sendOrder(producer, order)).rejects.toThrow(/authorized/)
  expect(await cluster.records('orders')).toEqual([])
})

test('a wrong password fails instead of being retried forever', async ({ cluster }) => {
  const kafka = cluster.connect(Kafka, { as: { username: 'shop', password: 'of last year' } })
  await expect(kafka.producer().connect()).rejects.toThrow(/authentication failed/i)
})
