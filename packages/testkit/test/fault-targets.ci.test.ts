/** A fault must reach the part of an application that has the bug. */
import { join } from 'node:path'
import { Kafka } from 'kafkajs'
import { describe, test } from 'vitest'
import { orders, startService, stop, sweep } from './support/sweeps.ts'

const command = [process.execPath, join(import.meta.dirname, 'support/partitions-process.ts')]
const records = Array.from({ length: 12 }, (_, at) => ({ key: `o${at}`, value: `o${at}` }))

describe.concurrent('produce-outage', { timeout: 60_000 }, () => {
  test.for([
    ['lowest', 0],
    ['highest', 1],
  ])('fails the %s partition although both share a connection', async ([label, id], { expect }) => {
    const body = async ({ cluster, run }) => {
      await cluster.createTopic({ name: 'orders', records })
      await cluster.createTopic({ name: 'invoices', partitions: 2 })
      await run({ command })
      await cluster.assert.atLeastOnce('invoices', records, { timeoutMs: 5000 })
    }
    const scenarios = [`produce-outage/topic invoices, early, ${label} partition`]
    const { message } = await sweep('produce-outage', body, { scenarios })
    expect(message).toContain(`only partition ${id} fails`)
  })
})

describe.concurrent('aborted-input', () => {
  const pipeline =
    ({ isTransactional, reader }) =>
    async ({ cluster, run }) => {
      await cluster.createTopic({ name: 'orders', records: orders })
      await cluster.createTopic({ name: 'invoices' })
      const received = []
      const collecting = () => ({ eachMessage: async ({ message }) => received.push(message.key) })
      const read = () =>
        startService(cluster, collecting, {
          topic: 'invoices',
          groupId: 'mail',
          readUncommitted: true,
        })
      const start = async () => {
        const config = isTransactional ? { transactionalId: 'billing' } : {}
        const producer = cluster.connect(Kafka).producer(config)
        await producer.connect()
        const eachMessage = async ({ message: { key, value } }) => {
          const sender = isTransactional ? await producer.transaction() : producer
          await sender.send({ topic: 'invoices', messages: [{ key, value }] })
          await sender.commit?.()
        }
        const stops = [await startService(cluster, () => ({ eachMessage }))]
        if (reader === 'application') stops.push(await read())
        return () => Promise.all(stops.map(stop)).then(() => producer.disconnect())
      }
      await run({ start, stop })
      const stopReader = reader === 'test' ? await read() : undefined
      await cluster.assert.exactlyOnce('invoices', orders)
      await cluster.until.consumed('mail')
      await stopReader?.()
    }

  test.for([
    ['application', true, /aborted records of topic invoices/],
    ['application', false, /^$/],
    ['test', true, /^$/],
  ])(
    'checks output that the %s reads, with transactions: %s',
    async ([reader, isTransactional, message], { expect }) => {
      const result = await sweep('aborted-input', pipeline({ isTransactional, reader }))
      expect(result.message).toMatch(message)
    },
  )
})
