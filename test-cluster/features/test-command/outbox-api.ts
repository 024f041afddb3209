/** Acknowledges every call, and publishes it later. Its argument selects a bug. */
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { CompressionTypes, Kafka } from 'kafkajs'

const [bug] = process.argv.slice(2)
const producer = new Kafka({ brokers: String(process.env['KAFKA_BROKERS']).split(',') }).producer()
const outbox: string[] = []
const batchSize = bug === 'needs-full-batch' ? 2 : 1

async function publish(value: string): Promise<void> {
  const order = JSON.parse(value) as { readonly id?: number } | null
  if (order?.id === -1) throw new RangeError('negative ID')
  await producer.send({
    topic: 'invoices',
    messages: [{ value }],
    compression: CompressionTypes.GZIP,
  })
}

await producer.connect()
createServer((request, response) => {
  void text(request).then(value => response.end(String(outbox.push(value))))
}).listen(Number(process.env['PORT']), '127.0.0.1')
for (;;) {
  await sleep(100)
  if (outbox.length < batchSize) continue
  for (const value of outbox.splice(0, batchSize))
    await publish(value).catch((error: Error) => {
      if (bug === `retries-${error.name}`) outbox.unshift(value)
    })
}
