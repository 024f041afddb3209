import { Kafka } from 'kafkajs'
import { expect, test } from 'vitest'
import { orders, startService, stop, sweep } from './support/sweeps.ts'

/** The test kit cannot tell a durable queue from this array. Both kinds are drained in `stop`. */
const queueingSink =
  (isDurable: boolean) =>
  async ({ cluster, run }) => {
    await cluster.createTopic({ name: 'orders', records: [orders[0]] })
    const [stored, table] = [[], []]
    const start = async () => {
      const queue = isDurable ? stored : []
      const drain = () => table.push(...queue.splice(0))
      const timer = setInterval(drain, 400)
      const eachMessage = async ({ message }) => {
        queue.push(String(message.key))
        timer.refresh()
      }
      const stopService = await startService(cluster, () => ({ eachMessage }))
      return () => {
        clearInterval(timer)
        return stopService().then(drain)
      }
    }
    await run({ start, stop })
    await cluster.assert.atLeastOnce(table, ['o1'], { timeoutMs: 4000 })
  }

test('a queue that outlives an in-process crash is untested', { timeout: 60_000 }, async () => {
  expect(await sweep('crash-in-flight', queueingSink(true))).toMatchObject({
    outcome: 'untested',
    message: expect.stringMatching(/run\({ command }\).*exceptScenarios/s),
  })
})

test('crash-in-flight fails the same queue in memory', { timeout: 60_000 }, async () => {
  const { error } = await sweep('crash-in-flight', queueingSink(false))
  expect(error.message).toMatch(/Missing.*test it with run\({ command }\)/s)
})

test('a fault is not blamed for state that an earlier run left', { timeout: 60_000 }, async () => {
  const sent = new Set()
  const { error } = await sweep('lost-produce-response', async ({ cluster }) => {
    await cluster.createTopic({ name: 'invoices' })
    const producer = cluster.connect(Kafka).producer()
    await producer.connect()
    if (!sent.has(orders)) await producer.send({ topic: 'invoices', messages: orders })
    sent.add(orders)
    await cluster.assert.atLeastOnce('invoices', orders, { timeoutMs: 200 })
  })
  expect(error).toMatchObject({
    name: 'StaleEffectsError',
    message: expect.stringContaining('reset'),
  })
})
