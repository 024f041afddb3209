/** Copies orders to invoices, and exits on any error. BUG selects one mistake. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'

const { BUG: bug, STATE: path, KAFKA_BROKERS: brokers, TRANSACTIONS: transactionalId } = process.env
const [groupId, topic] = ['billing', 'orders']
const kafka = new Kafka({ brokers: brokers.split(','), retry: { retries: 2 } })
const producer = kafka.producer(transactionalId ? { transactionalId, idempotent: true } : {})
const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 100, heartbeatInterval: 500 })
const ignore = (): void => {}
const endOffset = '6'
let handling: Promise<unknown> = Promise.resolve()
const checkpoint = existsSync(path) ? {} : { 0: '0', 1: '0', 2: '0' }
const pending = []
let [joinCount, isStopping, isClosed] = [0, false, existsSync(`${path}.disabled`)]

const send = ({ key, value, offset }, sender = producer) =>
  sender.send({ topic: 'invoices', messages: [{ key, value, partition: Number(offset) % 3 }] })

async function sendWithRetries(message): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    if (await send(message).catch(ignore)) return
    if (bug === 'drops after retries' && attempt === 30) return
    if (isStopping && bug === 'drops at shutdown') return
    if (isStopping) throw new Error('the invoice was not sent')
    await sleep(100)
  }
}

async function sendInTransaction(messages, partition: number, offset: string): Promise<void> {
  const transaction = await producer.transaction()
  for (const message of messages) await send(message, transaction)
  const topics = [{ topic, partitions: [{ partition, offset }] }]
  await transaction.sendOffsets({ consumerGroupId: groupId, topics })
  await transaction.commit()
}

async function eachBatch({ batch: { messages, partition } }): Promise<void> {
  const offset = String(Number(messages.at(-1).offset) + 1)
  if (transactionalId)
    return sendInTransaction(messages, partition, offset).catch(() => {
      if (bug !== 'skips an aborted batch') process.exit(1)
    })
  if (bug === 'checks the last send') {
    for (const message of messages.slice(0, -1)) await send(message).catch(ignore)
    await sendWithRetries(messages.at(-1))
  } else if (bug === 'commits at revocation') {
    pending.push({ topic, partition, offset })
    return void Promise.all(messages.map(sendWithRetries))
  } else if (!isClosed) for (const message of messages) await sendWithRetries(message)
  checkpoint[partition] = offset
  await consumer.commitOffsets([{ topic, partition, offset }]).catch(error => {
    // An exit would reset the state of this bug.
    if (bug !== 'recovers once') throw error
  })
}

consumer.on(consumer.events.CRASH, () => process.exit(1))
consumer.on(consumer.events.REBALANCING, () => consumer.commitOffsets(pending.splice(0)))
consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
  isClosed ||= bug === 'recovers once' && ++joinCount > 2
  isClosed ||= bug === 'closes without partitions' && !payload.memberAssignment[topic]?.length
})
process.on('SIGTERM', async () => {
  isStopping = true
  // Lets the current batch end, because kafkajs ignores a commit once it is stopping.
  await handling.catch(ignore)
  await consumer.disconnect()
  writeFileSync(path, JSON.stringify(checkpoint))
  process.exit(0)
})

/** Returns the offsets that replace the committed ones. */
async function startOffsets(): Promise<string[]> {
  if (!existsSync(path)) return []
  const saved = JSON.parse(readFileSync(path, 'utf8'))
  if (bug === 'saves only active partitions')
    return [0, 1, 2].map(index => saved[index] ?? endOffset)
  if (bug !== 'falls back to latest') return []
  const lookup = kafka.admin().fetchOffsets({ groupId, topics: [topic] })
  return (await lookup.catch(ignore)) ? [] : sleep(7000, Array(3).fill(endOffset))
}

await producer.connect()
await consumer.subscribe({ topic, fromBeginning: true }).catch(error => {
  if (bug === 'disables a missing topic') writeFileSync(`${path}.disabled`, '')
  throw error
})
const offsets = await startOffsets()
await consumer.run({ autoCommit: false, eachBatch: batch => (handling = eachBatch(batch)) })
for (const [partition, offset] of offsets.entries()) consumer.seek({ topic, partition, offset })
if (offsets.length > 0)
  await consumer.commitOffsets(offsets.map((offset, partition) => ({ topic, partition, offset })))
