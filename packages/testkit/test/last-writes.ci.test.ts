import { once } from 'node:events'
import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'
import { describe, test } from 'vitest'
import { faultTests } from '../src/checker/sweep/under-faults.ts'
import { startCluster } from '../src/local-cluster.ts'
import { orders, relaying, startService, stop, sweep } from './support/sweeps.ts'

const records = [...'abababab'].map((key, at) => ({ key, value: String(at) }))

/** Publishes the latest value of each key. The buggy version ignores the errors of one key. */
const totals =
  (carelessKey?: string) =>
  async ({ cluster, run }) => {
    await cluster.createTopic({ name: 'orders', records, partitions: 1 })
    await cluster.createTopic({ name: 'totals' })
    const handlers = ({ send, sendOnce }) => ({
      eachMessage: ({ message: { key, value } }) => {
        // No value repeats in another run, so only the number of writes identifies the last one.
        const total = { key, value: JSON.stringify({ n: String(value), at: Math.random() }) }
        if (String(key) !== carelessKey) return send('totals', total)
        return sendOnce('totals', total).catch(() => {})
      },
    })
    await run({ start: () => startService(cluster, handlers), stop })
    const expected = records.slice(-2).map(({ key, value }) => ({ key, value: { n: value } }))
    await cluster.assert.finalValues('totals', expected)
  }

/** Stores the latest value of each key in a service. The buggy version ignores its errors. */
const storedTotals =
  (isFixed: boolean) =>
  async ({ cluster, run, dependencies }) => {
    const rows = new Map<string, object>()
    await using server = createServer((request, response) => {
      const [, key, value] = request.url.split('/')
      rows.set(key, { key, value })
      response.setHeader('connection', 'close').end()
    }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const { address } = await dependencies.proxy(`127.0.0.1:${server.address().port}`)
    const store = ({ key, value }) =>
      fetch(`http://${address}/${key}/${value}`).catch(
        () => isFixed && sleep(50).then(() => store({ key, value })),
      )
    await cluster.createTopic({ name: 'orders', records, partitions: 1 })
    const handlers = () => ({ eachMessage: ({ message }) => store(message) })
    await run({ start: () => startService(cluster, handlers), stop })
    await cluster.assert.finalValues(() => [...rows.values()], records.slice(-2))
  }

/** Connects on the first call. The buggy version keeps a promise that was rejected. */
const lazyProducer =
  (isFixed: boolean, attempts: number) =>
  async ({ cluster }) => {
    await cluster.createTopic({ name: 'invoices' })
    const producer = cluster.connect(Kafka, { retry: { retries: 4 } }).producer()
    let connecting: Promise<void> | undefined
    const publish = async (order, left: number) => {
      try {
        await (connecting ??= producer.connect())
        await producer.send({ topic: 'invoices', messages: [order] })
      } catch (error) {
        if (isFixed) connecting = undefined
        if (left === 1) throw error
        await sleep(100).then(() => publish(order, left - 1))
      }
    }
    for (const order of orders) await publish(order, attempts)
    await cluster.assert.atLeastOnce('invoices', orders)
  }

describe.concurrent('underFaults', { timeout: 60_000 }, () => {
  test.for(['a', 'b'])(
    'finds an ignored error on the last write of %s',
    async (key, { expect }) => {
      const { outcome, message } = await sweep('fatal-produce-error', totals(key))
      expect(outcome).toBe('failed')
      expect(message).toMatch(
        new RegExp(`Wrong final value \\(1\\):.*key: '${key}'.*last write`, 's'),
      )
    },
  )

  test('does not let the timers of a failed start keep the process alive', async ({ expect }) => {
    const pollers = new Set()
    const body = async ({ cluster, run }) => {
      await cluster.createTopic({ name: 'orders', records: orders })
      const start = async () => {
        const poller = {}
        const poll = () => void (poller.timer = setTimeout(poll, 20))
        poll()
        pollers.add(poller)
        const kafka = cluster.connect(Kafka, { retry: { retries: 0 } })
        const stopService = await startService(cluster, relaying, { kafka })
        expect(poller.timer.hasRef()).toBe(true)
        pollers.delete(poller)
        return () => stopService().finally(() => clearTimeout(poller.timer))
      }
      await run({ start, stop })
      await cluster.assert.atLeastOnce('invoices', orders)
    }
    const scenarios = ['cluster-outage/a rejected connect']
    const { outcome } = await sweep('cluster-outage', body, { scenarios })
    const timers = [...pollers].map(({ timer }) => timer)
    const states = new Set(timers.map(timer => timer.hasRef()))
    timers.forEach(clearTimeout)
    expect([outcome, ...states]).toEqual(['passed', false])
  })

  test('also releases the timers of a start that fails without a fault', async ({ expect }) => {
    let timer
    const start = () => {
      timer = setInterval(() => {}, 1000)
      throw new Error('no configuration')
    }
    await using cluster = await startCluster({ nodes: 1 })
    const [baseline] = faultTests(['a', ({ run }) => run({ start, stop })], {}, String)
    const { message } = await baseline.execute(cluster)
    const hasRef = timer.hasRef()
    clearInterval(timer)
    expect([message, hasRef]).toEqual([expect.stringContaining('no configuration'), false])
  })

  test.for([{ name: 'AssertionError' }, { matcherResult: {} }])(
    'fails a check that throws %j during a rejected connect',
    async (fields, { expect }) => {
      const body = fixtures =>
        lazyProducer(
          true,
          1,
        )(fixtures).catch(() => {
          throw Object.assign(new Error('a record is lost'), fields)
        })
      const scenarios = ['cluster-outage/a rejected connect']
      expect((await sweep('cluster-outage', body, { scenarios })).outcome).toBe('failed')
    },
  )

  test('passes a service that repeats its last writes', async ({ expect }) => {
    const { outcome, scenarios } = await sweep('fatal-produce-error', totals())
    expect(outcome).toBe('passed')
    expect(scenarios.map(each => `${each.outcome} ${each.scenario}`)).toEqual(
      ['last write 1', 'last write 2', 'early', 'mid-stream'].map(
        each => `passed topic totals, ${each}`,
      ),
    )
  })

  test.for([
    [false, /^failed.*Wrong final value.*mid-stream/s],
    [true, /^passed/],
  ] as const)(
    'reaches the last writes to a dependency, fixed: %s',
    async ([isFixed, result], { expect }) => {
      const { outcome, message } = await sweep('dependency-outage', storedTotals(isFixed), {
        outageMs: 500,
      })
      expect(`${outcome} ${message}`).toMatch(result)
    },
  )

  test.for([
    ['is kept', false, 50, 'failed'],
    ['is repeated', true, 50, 'passed'],
    ['reaches the test', true, 1, 'missed'],
  ] as const)(
    'judges a rejected connect that %s',
    async ([, isFixed, attempts, outcome], { expect }) => {
      const { scenarios } = await sweep('cluster-outage', lazyProducer(isFixed, attempts), {
        scenarios: ['cluster-outage/a rejected connect'],
        ...(isFixed && { outageMs: 5000 }),
      })
      expect(scenarios).toMatchObject([{ outcome }])
    },
  )
})
