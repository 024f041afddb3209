/** Relays orders to two partitions, one request at a time, and ignores errors. */
import { Kafka } from 'kafkajs'

const kafka = new Kafka({ brokers: process.env['KAFKA_BROKERS'].split(',') })
const producer = kafka.producer()
const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 })

await producer.connect()
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  eachMessage: async ({ message: { key, value, offset } }) => {
    const messages = [{ key, value, partition: Number(offset) % 2 }]
    await producer.send({ topic: 'invoices', messages }).catch(() => {})
  },
})
