/**
 * Runs the service as a process. Prints each handled order and shuts down gracefully on SIGTERM.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, logLevel } from 'kafkajs'
import { runOrders } from './service.ts'

const brokers = (process.env['KAFKA_BROKERS'] ?? 'localhost:9092').split(',')
const kafka = new Kafka({ brokers, logLevel: logLevel.ERROR })
const consumer = await runOrders(kafka, async order => {
  await sleep(5)
  process.stdout.write(`${order.id}\n`)
})
process.on('SIGTERM', () => {
  void consumer.disconnect().then(() => process.exit())
})
