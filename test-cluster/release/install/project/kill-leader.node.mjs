import assert from 'node:assert/strict'
import { Kafka } from 'kafkajs'
import { test } from 'trimaran/node-test'

await test('the leader dies, and no order is lost', async ({ cluster }) => {
  await cluster.createTopic({ name: 'orders', partitions: 3 })
  const producer = cluster.connect(Kafka).producer()
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ key: 'a', value: '1' }] })
  await cluster.kill(cluster.leaderOf('orders', 0))
  await producer.send({ topic: 'orders', messages: [{ key: 'b', value: '2' }] })
  const keys = (await cluster.records('orders')).map(({ key }) => key)
  assert.deepEqual(keys.toSorted(), ['a', 'b'])
})
