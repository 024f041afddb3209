// The test names `eviction`, which does not apply to a producer, so that test must fail.
const { Kafka } = require('kafkajs')
const { test } = require('trimaran/jest')

const faults = ['lost-produce-response', 'eviction']

test.underFaults('an order is stored once', { faults, jobs: 2 }, async ({ cluster }) => {
  await cluster.createTopic({ name: 'orders' })
  const producer = cluster.connect(Kafka).producer({ idempotent: true })
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ value: '{"items":[1]}' }] })
  await cluster.assert.exactlyOnce('orders', [{ value: { items: [1] } }])
})
