/** The kafkajs application of the production test. It runs until it is killed. */
import { setTimeout as sleep } from 'node:timers/promises'
import { must } from '@trimaran/common'
import kafkajs from 'kafkajs'
import type { Producer, Sender } from 'kafkajs'
import type { ApplicationConfig, ApplicationEvent } from './applications.ts'
import type { LoggedRecord, Write } from './ledger.ts'

const config = JSON.parse(must(process.argv[2], 'the config')) as ApplicationConfig
const { name, login, intervalMs } = config

const kafka = new kafkajs.Kafka({
  clientId: name,
  brokers: [...config.brokers],
  ...(login !== null && {
    ssl: { ca: login.ca },
    sasl: { mechanism: 'scram-sha-512', username: login.username, password: login.password },
  }),
  connectionTimeout: 5000,
  retry: { initialRetryTime: 100, maxRetryTime: 1000, retries: 10 },
  logLevel: kafkajs.logLevel.ERROR,
  logCreator: () => entry => process.stderr.write(`${JSON.stringify(entry.log)}\n`),
})

function report(event: ApplicationEvent): void {
  process.stdout.write(`${JSON.stringify(event)}\n`)
}

function newRecord(topic: string, index: number): LoggedRecord {
  const partitionCount = must(config.partitions[topic], topic)
  const partition = (index * config.stride) % partitionCount
  const generation = Math.floor(index / (partitionCount * config.recordsPerKey))
  const value = `${name}-${topic}-${index}`
  return { topic, partition, offset: -1, key: `${name}-${partition}-${generation}`, value }
}

/** A send to several partitions can lose records in kafkajs (docs/reference/clients.md). */
async function send(sender: Sender, record: LoggedRecord): Promise<LoggedRecord> {
  const { topic, partition, key, value } = record
  const [result] = await sender.send({ topic, messages: [{ partition, key, value }] })
  return { ...record, offset: Number(must(result, 'a result').baseOffset) }
}

/**
 * Replaces the producer after an error. kafkajs would reuse the sequence numbers of a failed send,
 * and the broker would discard the next record as a duplicate.
 */
async function writeForever(
  activity: 'producer' | 'transaction',
  attempt: (producer: Producer, index: number, write: PendingWrite) => Promise<void>,
): Promise<never> {
  for (let index = 0; ;) {
    const producer = kafka.producer({
      idempotent: true,
      maxInFlightRequests: 1,
      metadataMaxAge: 10_000,
      createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
      retry: { initialRetryTime: 100, maxRetryTime: 1000, retries: 10 },
      ...(activity === 'transaction' && { transactionalId: name }),
    })
    let write: PendingWrite = { outcome: 'aborted', records: [] }
    try {
      await producer.connect()
      for (;;) {
        write = { outcome: 'aborted', records: [] }
        await attempt(producer, index++, write)
        report({ activity, ...write })
        await sleep(activity === 'transaction' ? 2 * intervalMs : intervalMs / 2)
      }
    } catch (error) {
      report({ activity, ...write, error: String(error) })
      await producer.disconnect()
      await sleep(intervalMs)
    }
  }
}

/** An attempt keeps this up to date, so that it is correct if the next step throws. */
type PendingWrite = { -readonly [Field in keyof Write]: Write[Field] }

async function produce(producer: Producer, index: number, write: PendingWrite): Promise<void> {
  const record = newRecord(index % 2 === 0 ? 'events' : 'balances', Math.floor(index / 2))
  write.outcome = 'unknown'
  write.records = [record]
  write.records = [await send(producer, record)]
  write.outcome = 'acknowledged'
}

async function transact(producer: Producer, index: number, write: PendingWrite): Promise<void> {
  write.records = [0, 1].map(at => newRecord('transfers', 2 * index + at))
  const transaction = await producer.transaction()
  const sent: LoggedRecord[] = []
  for (const record of write.records) sent.push(await send(transaction, record))
  write.records = sent
  if (index % 5 === 4) return transaction.abort()
  write.outcome = 'unknown'
  await transaction.commit()
  write.outcome = 'acknowledged'
}

/** kafkajs restarts a consumer only after some errors, so applications do it themselves. */
async function consumeForever({ id, topics }: ApplicationConfig['groups'][number]): Promise<never> {
  for (;;) {
    const consumer = kafka.consumer({
      groupId: id,
      sessionTimeout: 10_000,
      maxWaitTimeInMs: 2 * intervalMs,
      minBytes: 100_000,
      retry: { retries: 5, restartOnFailure: async () => false },
    })
    const crash = Promise.withResolvers<unknown>()
    consumer.on(consumer.events.CRASH, ({ payload }) => crash.resolve(payload.error))
    consumer.on(consumer.events.COMMIT_OFFSETS, () => report({ activity: id }))
    try {
      await consumer.connect()
      await consumer.subscribe({ topics: [...topics], fromBeginning: true })
      await consumer.run({
        eachBatch: async ({ batch }) =>
          report({ activity: id, read: batch.messages.map(({ value }) => String(value)) }),
      })
    } catch (error) {
      crash.resolve(error)
    }
    report({ activity: id, error: String(await crash.promise) })
    await consumer.disconnect()
    await sleep(intervalMs)
  }
}

await Promise.all([
  writeForever('producer', produce),
  writeForever('transaction', transact),
  ...config.groups.map(consumeForever),
])
