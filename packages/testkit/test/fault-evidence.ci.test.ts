/** Faults wait for the application, and what they could not exercise is never a plain pass. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, logLevel } from 'kafkajs'
import { describe, test } from 'vitest'
import { faultTests } from '../src/checker/sweep/under-faults.ts'
import { startCluster } from '../src/local-cluster.ts'
import { invoicing, keys, orders, relaying, startService, stop, sweep } from './support/sweeps.ts'

const [order] = orders

async function retryFor(durationMs: number, call: () => Promise<unknown>): Promise<void> {
  const endMs = performance.now() + durationMs
  while (!(await call().catch(() => null)) && performance.now() < endMs) await sleep(100)
}

/** Like a connection pool, it waits for its database. It then drops the record, or throws. */
const pooledSink =
  (waitMs: number, { rethrows = false, deadLetters = false, timeoutMs = undefined } = {}) =>
  async ({ cluster, run, dependencies }) => {
    const rows = []
    await using server = createServer((request, response) => {
      rows.push(request.url.slice(1))
      response.end()
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const { address } = await dependencies.proxy(`127.0.0.1:${server.address().port}`, 'DB')
    await cluster.createTopic({ name: 'orders', records: [order] })
    const handle = async (send, key) => {
      await retryFor(waitMs, () => fetch(`http://${address}/${key}`))
      if (deadLetters && rows.length === 0) await send('orders-dlq', { key, value: key })
      if (rethrows && rows.length === 0) throw new Error('no connection')
    }
    const start = () =>
      startService(
        cluster,
        ({ send }) => ({ eachMessage: ({ message }) => handle(send, message.key) }),
        { sessionTimeout: 60_000 },
      )
    await run({ start, stop })
    await cluster.assert.atLeastOnce(rows, [keys[0]], { ...(timeoutMs && { timeoutMs }) })
  }

/** With the bug, the timer also commits a record whose write is pending. */
const timerRelay = (commitMs: number) =>
  invoicing(
    async cluster => {
      let timer
      const stopService = await startService(
        cluster,
        ({ consumer, sendOnce }) => {
          const offsets = []
          if (commitMs < Infinity)
            timer = setInterval(() => consumer.commitOffsets(offsets).catch(() => {}), commitMs)
          const eachMessage = ({ topic, partition, message }) => {
            offsets[0] = { topic, partition, offset: String(Number(message.offset) + 1) }
            return sendOnce('invoices', message).catch(() => {})
          }
          return { autoCommit: false, eachMessage }
        },
        { sessionTimeout: 60_000 },
      )
      return () => (clearInterval(timer), stopService())
    },
    [order],
  )

async function runTest(fault: string, body, options, skip?) {
  await using cluster = await startCluster({ nodes: 1 })
  const tests = faultTests(['a', { repeat: true, ...options }, body], {}, String)
  await tests[0].run(cluster)
  await cluster.reset()
  await tests.find(each => each.fault === fault).run(cluster, skip)
}

describe.concurrent('a fault', { timeout: 180_000 }, () => {
  const first = { scenarios: ['dependency-outage/DB, topic orders, early'] }

  test('waits for a commit timer that is slower than settle', async ({ expect }) => {
    const { message } = await sweep('crash-in-flight', timerRelay(11_000))
    expect(message).toMatch(/Missing \(1\).*offsets were committed with a write pending/s)
  })

  test('is untested if no commit comes, which fails its test', async ({ expect }) => {
    const [body, options] = [timerRelay(Infinity), { evidenceTimeoutMs: 1000 }]
    const [before, inFlight] = await Promise.all([
      sweep('crash-before-commit', body, options),
      sweep('crash-in-flight', body, options),
      expect(runTest('redelivery', body, options, () => {})).rejects.toMatchObject({
        name: 'UntestedFaultError',
        message: expect.stringMatching(/\n {2}except: \['redelivery'\]$/),
      }),
    ])
    const message = expect.stringMatching(/no offsets in 1000 ms.*raise evidenceTimeoutMs/)
    expect(before).toMatchObject({ outcome: 'untested', message })
    expect(inFlight).toMatchObject({ outcome: 'untested', message })
  })

  test('reports a loss without commits long before the timeout', async ({ expect }) => {
    const result = await sweep('fatal-produce-error', timerRelay(Infinity), { commits: false })
    expect(result).toMatchObject({
      message: expect.stringMatching(
        /Missing \(1\).*For 2\d{4} ms, the application had no new output/s,
      ),
      isProven: false,
    })
  })

  test('outlasts a pool', async ({ expect }) => {
    const { message } = await sweep('dependency-outage', pooledSink(14_000), first)
    expect(message).toMatch(/Missing \(1\).*the outage continues until/s)
  })

  test('ends when the application gives up', async ({ expect }) => {
    const result = await sweep('dependency-outage', pooledSink(0, { rethrows: true }), first)
    expect(result).toMatchObject({ outcome: 'passed', message: '' })
  })

  test("passes an application that retries forever, despite a check's timeout", async ({
    expect,
  }) => {
    const body = pooledSink(Infinity, { timeoutMs: 15_000 })
    expect(
      await sweep('dependency-outage', body, { ...first, evidenceTimeoutMs: 20_000 }),
    ).toMatchObject({
      outcome: 'passed',
      message: expect.stringMatching(/did not exit or commit.*evidenceTimeoutMs/),
    })
  })

  test('fails for dead letters after a long outage, with advice that works', async ({ expect }) => {
    const body = pooledSink(14_000, { deadLetters: true })
    const [long, short] = await Promise.all([
      sweep('dependency-outage', body, first),
      sweep('dependency-outage', body, { ...first, outageMs: 2000 }),
    ])
    expect(long.error.message).toMatch(/Missing.*orders-dlq.*set outageMs/s)
    expect(short).toMatchObject({ outcome: 'passed', message: '' })
  })

  test('lets a consumer commit the record that it dropped in a cluster outage', async ({
    expect,
  }) => {
    const handlers = ({ sendOnce }) => ({
      eachMessage: ({ message }) => retryFor(4000, () => sendOnce('invoices', message)),
    })
    const config = { sessionTimeout: 10_000, retry: { retries: 30, maxRetryTime: 500 } }
    const body = invoicing(cluster => startService(cluster, handlers, config), [order])
    const options = {
      scenarios: ['cluster-outage/topic invoices, early'],
      faults: ['cluster-outage'],
      evidenceTimeoutMs: 20_000,
    }
    expect((await sweep('cluster-outage', body, options)).message).toMatch(/Missing \(1\)/)
  })

  test('cuts the cluster off only until a handler throws', async ({ expect }) => {
    const handlers = ({ sendOnce }) => ({
      eachMessage: ({ message }) => sendOnce('invoices', message),
    })
    const body = invoicing(cluster => startService(cluster, handlers))
    const options = {
      scenarios: ['cluster-outage/topic invoices, mid-stream'],
      faults: ['cluster-outage'],
    }
    expect(await sweep('cluster-outage', body, options)).toMatchObject({
      outcome: 'passed',
      message: '',
    })
  })

  test('has a fixed duration with outageMs', async ({ expect }) => {
    const result = await sweep('dependency-outage', pooledSink(Infinity), {
      ...first,
      outageMs: 500,
    })
    expect(result).toMatchObject({ outcome: 'passed', message: '' })
  })

  test("outlasts the retries of the application's own client", async ({ expect }) => {
    const body = async ({ cluster, run }) => {
      await cluster.createTopic({ name: 'invoices' })
      const start = async () => {
        const { brokers } = cluster
        const producer = new Kafka({
          brokers,
          logLevel: logLevel.NOTHING,
          retry: { retries: 0 },
        }).producer()
        await producer.connect()
        void retryFor(2500, () => producer.send({ topic: 'invoices', messages: [order] }))
        return () => producer.disconnect()
      }
      await run({ start, stop })
      await cluster.assert.atLeastOnce('invoices', [order], { timeoutMs: 5000 })
    }
    const options = { scenarios: ['cluster-outage/topic invoices, early'], evidenceTimeoutMs: 5000 }
    expect((await sweep('cluster-outage', body, options)).message).toMatch(
      /Missing \(1\).*the outage continues/s,
    )
  })
})

describe.concurrent('a check that fails only in a later scenario', { timeout: 60_000 }, () => {
  const sending =
    (check: 'own' | 'assert') =>
    async ({ cluster, fault }) => {
      await cluster.createTopic({ name: 'orders' })
      const producer = cluster.connect(Kafka).producer()
      await producer.connect()
      const send = record => producer.send({ topic: 'orders', messages: [record] })
      if (check === 'own' && fault !== null) await assert.rejects(send(order))
      await send(order).catch(() => send(order))
      for (const each of orders.slice(1)) await send(each).catch(() => {})
      await cluster.assert.atLeastOnce('orders', orders, { timeoutMs: 1000 })
    }
  const fault = 'fatal-produce-error'

  test.for(['own', 'assert'])('fails a requested fault (%s)', async (check, { expect }) => {
    expect(await sweep(fault, sending(check), { faults: [fault] })).toMatchObject({
      outcome: 'failed',
      scenarios: [{ outcome: 'passed' }, { outcome: 'failed' }],
    })
  })
})

describe.concurrent('a scenario', { timeout: 60_000 }, () => {
  const body = invoicing(cluster => startService(cluster, relaying))
  const name = 'redelivery/group billing, mid-stream'

  test.for([
    ['scenarios', 'group billing, mid-stream'],
    ['exceptScenarios', 'group billing, early'],
  ])('in %s leaves only "%s"', async ([option, scenario], { expect }) => {
    expect((await sweep('redelivery', body, { [option]: [name] })).scenarios).toMatchObject([
      { scenario },
    ])
  })

  test.for(['scenarios', 'exceptScenarios'])(
    'in %s that does not exist fails, and lists the others',
    async (option, { expect }) => {
      await expect(
        runTest('redelivery', body, { [option]: ['redelivery/typo'] }, () => {}),
      ).rejects.toThrow(name)
    },
  )
})
