/** Appends each order to a file. With `drains-queue`, a rebalance waits for all queued orders. */
import { appendFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'

const [bug] = process.argv.slice(2)
const kafka = new Kafka({ brokers: String(process.env['KAFKA_BROKERS']).split(',') })
const consumer = kafka.consumer({
  groupId: 'sink',
  maxWaitTimeInMs: 100,
  sessionTimeout: 6000,
  rebalanceTimeout: 10_000,
  heartbeatInterval: 500,
})

await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  eachBatch: async ({ batch: { messages }, heartbeat, resolveOffset }) => {
    for (const { value, offset } of messages) {
      appendFileSync(`${process.env['TEST_DIR']}/ids`, `${JSON.parse(String(value)).id}\n`)
      resolveOffset(offset)
      await sleep(20)
      await heartbeat().catch(error => {
        if (bug !== 'drains-queue') throw error
      })
    }
  },
})
