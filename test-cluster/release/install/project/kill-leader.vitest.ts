import { Kafka } from 'kafkajs'
import { expect, test } from 'trimaran/vitest'

test('the leader dies, and no order is lost', async ({ cluster }) => {
  await cluster.createTopic({ name: 'orders', partitions: 3 })
  const producer = cluster.connect(Kafka).producer()
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ key: 'a', value: '1' }] })
  await cluster.kill(cluster.leaderOf('orders', 0)!)
  await producer.send({ topic: 'orders', messages: [{ key: 'b', value: '2' }] })
  const keys = (await cluster.records('orders')).map(({ key }) => key)
  expect(keys.toSorted()).toEqual(['a', 'b'])
})
