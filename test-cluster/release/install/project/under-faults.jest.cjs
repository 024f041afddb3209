// Jest cannot skip a running test, so the test under `eviction`, which never fires, must fail.
const { Kafka } = require('kafkajs')
const { test } = require('trimaran/jest')

const faults = ['lost-produce-response', 'eviction']

test.underFaults('an order is stored once', { faults }, async ({ cluster }) => {
  await cluster.createTopic({ name: 'orders' })
  const producer = cluster.connect(Kafka).producer({ idempotent: true })
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ value: '{"items":[1]}' }] })
  await cluster.assert.exactlyOnce('orders', [{ value: { items: [1] } }])
})
