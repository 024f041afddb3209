/**
 * Counts the records of each key. Like Kafka Streams, it restores its state after a restart, and
 * writes the counts only just before a commit. The buggy version counts a redelivered record again.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, logLevel } from 'kafkajs'

/** Longer than `faults.settle` waits without progress. */
const commitIntervalMs = 12_000
const { env } = process
const stateFile = `${env['TEST_DIR']}/counted.json`
const kafka = new Kafka({
  brokers: env['KAFKA_BROKERS'].split(','),
  logLevel: logLevel.NOTHING,
  ssl: { ca: readFileSync(env['KAFKA_SSL_CA_FILE']) },
  sasl: { mechanism: 'plain', username: 'counter', password: 'secret' },
})
const producer = kafka.producer()
const consumer = kafka.consumer({ groupId: 'totals', maxWaitTimeInMs: 100, heartbeatInterval: 200 })
const counted: Record<string, string[]> = existsSync(stateFile)
  ? JSON.parse(readFileSync(stateFile, 'utf8'))
  : {}
const offsets = new Map<number, string>()

await producer.connect()
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  autoCommit: false,
  async eachMessage({ partition, message: { key, value, offset } }) {
    const values = (counted[String(key)] ??= [])
    if (process.argv[2] === 'buggy' || !values.includes(String(value))) values.push(String(value))
    offsets.set(partition, String(Number(offset) + 1))
  },
})
// Only a restarted instance is slow, which keeps the test short.
await sleep(existsSync(stateFile) ? commitIntervalMs : 0)
for (; ; await sleep(500)) {
  const commits = [...offsets].map(([partition, offset]) => ({
    topic: 'orders',
    partition,
    offset,
  }))
  if (commits.length === 0) continue
  offsets.clear()
  writeFileSync(stateFile, JSON.stringify(counted))
  const messages = Object.entries(counted).map(([key, { length }]) => ({
    key,
    value: String(length),
  }))
  await producer.send({ topic: 'totals', messages })
  await consumer.commitOffsets(commits)
}
