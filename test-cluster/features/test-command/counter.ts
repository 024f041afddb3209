/**
 * Publishes a total for each key: the number of its records or, with `sum`, the sum of their IDs.
 * The `lossy` version drops every 50th record of a batch, and `careless` gives up on a write.
 */
import { appendFileSync, readFileSync } from 'node:fs'
import { Kafka, logLevel } from 'kafkajs'

const version = process.argv[2]
const journal = `${process.env['TEST_DIR']}/counted`
const kafka = new Kafka({
  brokers: process.env['KAFKA_BROKERS'].split(','),
  logLevel: logLevel.NOTHING,
})
const producer = kafka.producer()
const consumer = kafka.consumer({ groupId: 'totals', maxWaitTimeInMs: 100, heartbeatInterval: 200 })
const idsByKey = new Map<string, Set<number>>()

function add(key: string, id: number): string {
  const ids = idsByKey.getOrInsert(key, new Set()).add(id)
  return String(version === 'sum' ? [...ids].reduce((a, b) => a + b) : ids.size)
}

const lines = readFileSync(journal, { encoding: 'utf8', flag: 'a+' }).split('\n').slice(0, -1)
for (const line of lines) add(...(JSON.parse(line) as [string, number]))
process.on('SIGTERM', () => void consumer.disconnect().finally(() => process.exit(0)))
consumer.on(consumer.events.CRASH, () => process.exit(1))
await producer.connect()
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  async eachBatch({ batch, heartbeat }) {
    for (const [at, { key, value }] of batch.messages.entries()) {
      if (version === 'lossy' && at % 50 === 49) continue
      const { id } = JSON.parse(String(value))
      appendFileSync(journal, `${JSON.stringify([String(key), id])}\n`)
      const messages = [{ key, value: add(String(key), id) }]
      const send = () => producer.send({ topic: 'totals', messages })
      await (version === 'careless' ? send().catch(send).catch(console.error) : send())
      await heartbeat()
    }
  },
})
