/** The order service under test. In a real project this file would be in `src`. */
import type { Consumer, EachMessagePayload, Kafka, Producer } from 'kafkajs'

export interface Order {
  readonly id: string
  readonly version: number
  readonly total: number
}

const attemptsMax = 3

export async function sendOrder(producer: Producer, order: Order): Promise<void> {
  const messages = [{ key: order.id, value: JSON.stringify(order) }]
  await producer.send({ topic: 'orders', messages })
}

/**
 * Handles orders as the group `billing`. An order that fails three times goes to the topic
 * `orders.dlt`.
 */
export async function runOrders(
  kafka: Kafka,
  handle: (order: Order, at: EachMessagePayload) => Promise<void> | void,
): Promise<Consumer> {
  // `disconnect()` waits for the in-flight fetch, so a short fetch wait speeds up shutdown.
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 200 })
  const deadLetters = kafka.producer()
  await Promise.all([consumer.connect(), deadLetters.connect()])
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    partitionsConsumedConcurrently: 3,
    eachMessage: async at => {
      const { message, topic, partition } = at
      let cause: unknown
      for (let attempt = 1; attempt <= attemptsMax; attempt++) {
        try {
          return await handle(JSON.parse(String(message.value)) as Order, at)
        } catch (error) {
          cause = error
        }
      }
      const headers = { cause: String(cause), from: `${topic}/${partition}@${message.offset}` }
      const { key, value } = message
      await deadLetters.send({ topic: `${topic}.dlt`, messages: [{ key, value, headers }] })
    },
  })
  return consumer
}
