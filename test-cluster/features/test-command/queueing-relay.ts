/** Relays orders, or HTTP calls. Its argument selects a bug in its handling of slow writes. */
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { type EachBatchPayload, Kafka, type Message } from 'kafkajs'

const [bug] = process.argv.slice(2)
const kafka = new Kafka({ brokers: String(process.env['KAFKA_BROKERS']).split(',') })
const producer = kafka.producer()
const consumer = kafka.consumer({ groupId: 'relay', maxWaitTimeInMs: 100, heartbeatInterval: 200 })
// A rejected `writing` would fail every later batch, so only a restart recovers.
const send = (messages: Message[]) =>
  producer.send({ topic: 'invoices', messages }).catch(() => process.exit(1))
const received = new Set<string>()
let writing: Promise<unknown> = Promise.resolve()

async function eachBatch({ batch, heartbeat }: EachBatchPayload): Promise<void> {
  // This treats a record as processed once it is received, and never forgets that.
  const messages = batch.messages.filter(({ key }) => !received.has(String(key)))
  if (bug === 'skips-on-rebalance') for (const { key } of messages) received.add(String(key))
  for (let at = 0; at < messages.length; at += 20) {
    const isFull = (await Promise.race([writing, sleep(4000, 'timeout')])) === 'timeout'
    if (isFull && bug === 'drops-when-full') continue
    await writing
    await heartbeat()
    writing = send(messages.slice(at, at + 20).map(({ key, value }) => ({ key, value })))
  }
  await writing
}

await producer.connect()
if (bug === 'acknowledges-early')
  createServer((request, response) => {
    void text(request).then(value => response.end(() => void send([{ value }])))
  }).listen(Number(process.env['PORT']), '127.0.0.1')
else {
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachBatch })
}
