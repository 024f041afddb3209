import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'
import { orders } from '@trimaran/test-support/testkit/sweep'

export { keys, orders, sweep } from '@trimaran/test-support/testkit/sweep'

/** Starts a consumer of `orders` with a producer, and resolves with a function that stops both. */
export async function startService(cluster, handlers, options = {}) {
  const { kafka = cluster.connect(Kafka), topic = 'orders', ...config } = options
  const producer = kafka.producer()
  const consumer = kafka.consumer({ groupId: 'billing', sessionTimeout: 20_000, ...config })
  let isStopped = false
  const sendOnce = (to, { key, value }) => producer.send({ topic: to, messages: [{ key, value }] })
  const send = (to, record) =>
    sendOnce(to, record).catch(error =>
      isStopped ? Promise.reject(error) : sleep(20).then(() => send(to, record)),
    )
  await producer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run(handlers({ send, sendOnce, consumer }))
  return async () => {
    isStopped = true
    await consumer.disconnect()
    await producer.disconnect()
  }
}

export const relaying = ({ send }) => ({ eachMessage: ({ message }) => send('invoices', message) })
export const stop = stopService => stopService()

/** Returns a body that expects an invoice for each order. */
export const invoicing =
  (start, records = orders, partitions = 1) =>
  async ({ cluster, run }) => {
    await cluster.createTopic({ name: 'orders', records, partitions })
    await cluster.createTopic({ name: 'invoices' })
    await run({ start: () => start(cluster), stop })
    await cluster.assert.atLeastOnce('invoices', records)
  }
