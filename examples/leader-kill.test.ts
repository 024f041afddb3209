import { Kafka } from 'kafkajs'
import { startCluster } from 'trimaran'
import { expect, test } from 'vitest'

test('a consumer receives every acknowledged record across a leader failover', async () => {
  await using cluster = await startCluster({ config: { 'min.insync.replicas': 2 } })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const kafka = cluster.connect(Kafka)
  const producer = kafka.producer()
  const consumer = kafka.consumer({ groupId: 'billing' })
  await Promise.all([
    producer.connect(),
    consumer.subscribe({ topic: 'orders', fromBeginning: true }),
  ])
  const seen = new Set<string>()
  await consumer.run({ eachMessage: async ({ message }) => void seen.add(String(message.value)) })

  const orders = Array.from({ length: 100 }, (_, n) => `order ${n}`)
  for (const value of orders) {
    const sending = producer.send({ topic: 'orders', messages: [{ value }] })
    if (value === 'order 50') await cluster.kill(cluster.leaderOf('orders', 0)!)
    await sending
  }
  await cluster.until.consumed('billing', 'orders', { timeoutMs: 20_000 })
  expect([...seen]).toEqual(orders)
})
