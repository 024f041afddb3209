import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'
import { describe, test } from 'vitest'
import { faultTests } from '../src/checker/sweep/under-faults.ts'
import { startCluster } from '../src/local-cluster.ts'
import { keys, orders, relaying, startService } from './support/sweeps.ts'

/** The service reads `reads`, after `first` if that is given, and writes to `invoices`. */
const relay =
  ({
    input = 'orders',
    output = 'invoices',
    reads = 'orders',
    first = '',
    delayMs = 5000,
    timeoutMs = undefined,
  }) =>
  async ({ cluster }) => {
    await cluster.createTopic({ name: input, records: orders })
    const stops = []
    const start = async (topic: string, groupId: string) =>
      stops.push(await startService(cluster, relaying, { topic, groupId }))
    await start(first || reads, 'first')
    const starting = first && sleep(delayMs).then(() => start(reads, 'second'))
    try {
      await cluster.assert.atLeastOnce(output, orders, { timeoutMs })
    } finally {
      await starting
      await Promise.all(stops.map(stop => stop()))
    }
  }

describe.concurrent('a wrong topic name', { timeout: 60_000 }, () => {
  test.for([
    [{ input: 'ordres' }, 'the application reads `orders`; nobody read `ordres`'],
    [{ input: 'purchases' }, 'the application reads `orders`; nobody read `purchases`'],
    [{ output: 'invoice' }, 'the application writes to `invoices`; nobody wrote to `invoice`'],
  ] as const)('in %j fails early, and blocks the faults', async ([names, text], { expect }) => {
    await using cluster = await startCluster({ nodes: 1 })
    const [baseline, fault] = faultTests(['a', { timeoutMs: 120_000 }, relay(names)], {}, String)
    expect((await baseline.execute(cluster)).message).toContain(text)
    expect((await fault.execute(cluster)).message).toContain('Not run')
  })

  test.for([
    [{ input: 'ordres' }, 'the application reads `orders`; nobody read `ordres`'],
    [{ output: 'Invoices' }, 'there are records in `invoices`; nobody wrote to `Invoices`'],
    [{ input: 'purchases', timeoutMs: 500 }, 'reads `orders`; nobody read `purchases`'],
  ] as const)('in %j is named by cluster.assert', async ([names, text], { expect }) => {
    await using cluster = await startCluster({ nodes: 1 })
    cluster.waitMs = 120_000
    await expect(relay(names)({ cluster })).rejects.toThrow(text)
  })

  test.for([
    { first: 'settings', delayMs: 8000 },
    { first: 'orders-eu', input: 'orders-us', reads: 'orders-us' },
    { first: 'orders1', input: 'orders2', reads: 'orders2' },
    { first: 'order', timeoutMs: 30_000 },
  ])('is not assumed for a slower second consumer: %j', async (names, { expect }) => {
    await using cluster = await startCluster({ nodes: 1 })
    cluster.waitMs = 30_000
    await expect(relay(names)({ cluster })).resolves.toBeUndefined()
  })

  test('is not assumed in a sweep if the assertion has a timeout', async ({ expect }) => {
    await using cluster = await startCluster({ nodes: 1 })
    const body = relay({ first: 'settings', delayMs: 8000, timeoutMs: 30_000 })
    const [baseline] = faultTests(['a', { timeoutMs: 50_000, repeat: true }, body], {}, String)
    expect((await baseline.execute(cluster)).outcome).toBe('passed')
  })

  test("is not assumed for the test's own idle consumer", async ({ expect }) => {
    await using cluster = await startCluster({ nodes: 1 })
    const body = async ({ cluster, run }) => {
      await cluster.createTopic({ name: 'orders', records: orders })
      await cluster.createTopic({ name: 'invoices' })
      const seen = []
      const collecting = () => ({
        eachMessage: async ({ message }) => void seen.push(String(message.key)),
      })
      const stopReading = await startService(cluster, collecting, {
        topic: 'invoices',
        groupId: 'test',
      })
      const start = () => ({ started: sleep(8000).then(() => startService(cluster, relaying)) })
      await run({ start, stop: async ({ started }) => (await started)() })
      await cluster.assert.atLeastOnce(seen, keys).finally(stopReading)
    }
    const [baseline] = faultTests(['a', { timeoutMs: 50_000, repeat: true }, body], {}, String)
    expect((await baseline.execute(cluster)).outcome).toBe('passed')
  })

  test('is not assumed for an empty topic if the test checks effects', async ({ expect }) => {
    await using cluster = await startCluster({ nodes: 1 })
    cluster.waitMs = 30_000
    await cluster.createTopic({ name: 'invoice' })
    await cluster.createTopic({ name: 'orders', records: orders })
    cluster.requests.record()
    const stop = await startService(cluster, relaying)
    await cluster.assert.atLeastOnce('invoices', orders)
    const error = await cluster.assert.atLeastOnce([], [1], { timeoutMs: 0 }).catch(String)
    await stop()
    expect(error).toContain('has committed all its input')
    expect(error).not.toContain('Check the topic names')
  })

  test('is named beside a failed login', async ({ expect }) => {
    await using cluster = await startCluster({ nodes: 1, security: true })
    cluster.waitMs = 30_000
    const sasl = { mechanism: 'scram-sha-256', username: 'stranger', password: 'wrong' }
    const producer = cluster.connect(Kafka, { sasl, retry: { retries: 0 } }).producer()
    await expect(producer.connect()).rejects.toThrow('SASL')
    await expect(relay({ input: 'ordres' })({ cluster })).rejects.toThrow(
      /Authentication failed.*nobody read `ordres`/s,
    )
  })

  test('is not assumed before a slow application has started', async ({ expect }) => {
    await using cluster = await startCluster({ nodes: 1 })
    cluster.waitMs = 30_000
    await cluster.createTopic({ name: 'invoice', records: orders })
    const starting = sleep(5000).then(() => startService(cluster, relaying, { topic: 'invoice' }))
    const checking = cluster.assert.atLeastOnce('invoices', orders)
    await expect(checking.finally(async () => (await starting)())).resolves.toBeUndefined()
  })
})
