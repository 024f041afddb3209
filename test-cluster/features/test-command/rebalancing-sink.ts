/** Appends each order to a file. Its argument enables a bug that causes rebalances. */
import { appendFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'

const [bug] = process.argv.slice(2)
const kafka = new Kafka({ brokers: String(process.env['KAFKA_BROKERS']).split(',') })
const consumer = kafka.consumer({
  groupId: 'sink',
  maxWaitTimeInMs: 100,
  sessionTimeout: 6000,
  heartbeatInterval: 500,
  retry: { retries: 0, initialRetryTime: 10 },
})

await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  eachBatch: async ({ batch: { messages }, heartbeat, resolveOffset }) => {
    for (const { value, offset } of messages) {
      const id = /"id":(\d+)/.exec(String(value))?.[1]
      if (id !== undefined) appendFileSync(`${process.env['TEST_DIR']}/ids`, `${id}\n`)
      else if (bug === 'rejoins-after-invalid') {
        resolveOffset(offset)
        throw new Error('invalid record')
      }
      await sleep(10)
      if (bug !== 'no-heartbeats') await heartbeat()
    }
  },
})
