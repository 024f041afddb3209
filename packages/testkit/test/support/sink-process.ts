/** Logs orders to STORE.log, after an insert if STORE is a database. BUG=true ignores errors. */
import { appendFileSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'

const { STORE: path, BUG: bug, KAFKA_BROKERS: brokers } = process.env
const database = path.endsWith('.db') ? new DatabaseSync(path) : null
database?.exec('PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS orders (id)')

async function store(id: string): Promise<void> {
  try {
    if (!process.env.SCHEMA_ONLY) database?.prepare('INSERT INTO orders VALUES (?)').run(id)
    appendFileSync(`${path}.log`, `${id}\n`)
  } catch (error) {
    console.error(error.message)
    if (bug !== 'true') await sleep(100).then(() => store(id))
  }
}

const kafka = new Kafka({ brokers: brokers.split(',') })
const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 })
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({ eachMessage: ({ message }) => store(String(message.key)) })
