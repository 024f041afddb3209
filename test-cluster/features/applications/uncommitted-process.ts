/** Loses a record when a write fails, without a commit that would show that it has finished. */
import { Kafka } from 'kafkajs'

const neverCommits = process.argv[2] === 'never commits'
const kafka = new Kafka({ brokers: (process.env['KAFKA_BROKERS'] ?? '').split(','), logLevel: 0 })
const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'billing' })]
await producer.connect()
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  autoCommit: !neverCommits,
  // An error that is not retriable stops the consumer, while the process lives on.
  eachMessage: async ({ message: { key, value } }) => {
    const invoice = JSON.stringify({ orderId: JSON.parse(String(value)).id })
    const sending = producer.send({ topic: 'invoices', messages: [{ key, value: invoice }] })
    await (neverCommits ? sending.catch(console.error) : sending)
  },
})
setInterval(() => {}, 60_000)
