/** Planned faults must raise no false alarm, and must not pass without having checked anything. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'
import { describe, test } from 'vitest'
import { HostProvider } from '../src/runners/cluster-provider.ts'
import { faultTests } from '../src/checker/sweep/under-faults.ts'
import { startCluster } from '../src/local-cluster.ts'
import { invoicing, keys, orders, relaying, startService, stop, sweep } from './support/sweeps.ts'

const startRelay = cluster => startService(cluster, relaying)
const testsOf = (body, options = {}) =>
  Object.fromEntries(
    faultTests(['a', options, body], {}, String).map(each => [each.fault ?? 'none', each]),
  )
const bothPassed = { message: '', scenarios: [{ outcome: 'passed' }, { outcome: 'passed' }] }

/** The effect of a record follows its commit, as with a durable queue. */
const deferredSink = async ({ cluster, run }) => {
  await cluster.createTopic({ name: 'orders', records: [orders[0]] })
  const rows = []
  const eachMessage = async () => void setTimeout(() => rows.push('o1'), 5000)
  await run({ start: () => startService(cluster, () => ({ eachMessage })), stop })
  await cluster.assert.atLeastOnce(rows, ['o1'])
}

describe.concurrent('a correct application passes', { timeout: 120_000 }, () => {
  test('if its output follows its commit by more than the loss timeout', async ({ expect }) => {
    expect(await sweep('eviction', deferredSink)).toMatchObject({ message: '' })
  })

  test('if it retries for longer than the loss timeout', async ({ expect }) => {
    const handlers = ({ send, sendOnce }) => ({
      eachMessage: ({ message }) =>
        sendOnce('invoices', message).catch(() =>
          sleep(5000).then(() => send('invoices', message)),
        ),
    })
    const body = invoicing(cluster => startService(cluster, handlers), [orders[0]])
    expect(await sweep('fatal-produce-error', body)).toMatchObject({ message: '' })
  })

  test('with a random group ID for each instance', async ({ expect }) => {
    const body = invoicing(cluster => startService(cluster, relaying, { groupId: randomUUID() }))
    expect(await sweep('crash-after-commit', body)).toMatchObject(bothPassed)
  })

  test('on a secured cluster', async ({ expect }) => {
    expect(
      await sweep('crash-in-flight', invoicing(startRelay), {}, { security: true }),
    ).toMatchObject(bothPassed)
  })

  test.for(['before', 'in the first'])(
    'with a client created %s start',
    async (when, { expect }) => {
      const body = fixtures => {
        let kafka = when === 'before' ? fixtures.cluster.connect(Kafka) : undefined
        const start = cluster =>
          startService(cluster, relaying, { kafka: (kafka ??= cluster.connect(Kafka)) })
        return invoicing(start)(fixtures)
      }
      expect(await sweep('crash-after-commit', body)).toMatchObject(bothPassed)
    },
  )

  test('if its stop hangs after a crash', async ({ expect }) => {
    const body = fixtures => {
      let stops = fixtures.fault === null ? 1 : 0
      const start = async cluster => {
        const stopService = await startRelay(cluster)
        return () => (stops++ === 0 ? new Promise(() => {}) : stopService())
      }
      return invoicing(start, [orders[0]])(fixtures)
    }
    expect(await sweep('crash-after-commit', body)).toMatchObject({ message: '' })
  })

  test("beside the test's own clients, which await each record", async ({ expect }) => {
    const body = async ({ cluster, run }) => {
      for (const name of ['orders', 'invoices']) await cluster.createTopic({ name })
      await run({ start: () => startRelay(cluster), stop })
      const producer = cluster.connect(Kafka).producer()
      await producer.connect()
      for (const [at, order] of orders.entries()) {
        await producer.send({ topic: 'orders', messages: [order] })
        await cluster.assert.atLeastOnce('invoices', orders.slice(0, at + 1))
      }
    }
    expect(await sweep('fatal-produce-error', body)).toMatchObject(bothPassed)
  })
})

describe.concurrent('the plan', { timeout: 120_000 }, () => {
  test('is made by a test that runs alone, on a cluster in another process', async ({ expect }) => {
    const provider = new HostProvider()
    try {
      const lease = await provider.acquire({})
      const result = await testsOf(invoicing(startRelay))['crash-after-commit'].execute(
        lease.begin(30_000),
      )
      await lease.end(false)
      expect(result).toMatchObject(bothPassed)
    } finally {
      await provider.close()
    }
  })

  test('has one scenario if only a hook resets the effects', async ({ expect }) => {
    await using cluster = await startCluster({ nodes: 1 })
    const rows = new Set()
    const eachMessage = async ({ message }) => void rows.add(String(message.key))
    const { none, redelivery } = testsOf(async ({ run }) => {
      await cluster.createTopic({ name: 'orders', records: orders })
      await run({ start: () => startService(cluster, () => ({ eachMessage })), stop })
      await cluster.assert.exactlyOnce(() => [...rows], keys)
    })
    await expect(none.run(cluster)).rejects.toThrow(/effects of the previous run.*repeat: false/s)
    rows.clear()
    await cluster.reset()
    expect((await redelivery.execute(cluster)).scenarios).toMatchObject([{ outcome: 'passed' }])
  })

  test('fails a fault that never fires only if it applies', async ({ expect }) => {
    await using cluster = await startCluster({ nodes: 1 })
    const tests = testsOf(async ({ fault }) => {
      await cluster.createTopic({ name: 'orders' })
      const producer = cluster.connect(Kafka).producer()
      await producer.connect()
      if (fault === null) await producer.send({ topic: 'orders', messages: orders })
    })
    await tests.none.run(cluster)
    await cluster.reset()
    expect((await tests.eviction.execute(cluster)).outcome).toBe('inapplicable')
    await tests.eviction.run(cluster)
    await expect(tests['fatal-produce-error'].run(cluster)).rejects.toThrow('never fired')
  })

  test('fails read_uncommitted although the application has no transactions', async ({
    expect,
  }) => {
    const body = invoicing(cluster => startService(cluster, relaying, { readUncommitted: true }))
    expect((await sweep('aborted-input', body)).error.message).toContain('read_uncommitted')
  })

  test('expects every group of a pipeline to return after a restart', async ({ expect }) => {
    const mailing = { groupId: 'mailing', topic: 'invoices' }
    const body = async fixtures => {
      let starts = 0
      await invoicing(async cluster => {
        const stops =
          starts++ > 0 ? [] : [await startService(cluster, () => ({ eachMessage() {} }), mailing)]
        stops.push(await startRelay(cluster))
        return () => Promise.all(stops.map(stop))
      })(fixtures)
      fixtures.cluster.waitMs = 100
    }
    const { message } = await sweep('crash-after-commit', body)
    expect(message).toContain('stopped consuming: group mailing')
  })

  test('is not made for a command that never connects', async ({ expect }) => {
    await using cluster = await startCluster({ nodes: 1 })
    const body = async ({ run }) => {
      await run({ command: [process.execPath, '-e', 'setInterval(() => {}, 1000)'] })
      await cluster.assert.atLeastOnce('invoices', orders, { timeoutMs: 200 })
    }
    const { none, eviction } = testsOf(body)
    await expect(none.run(cluster)).rejects.toMatchObject({ reason: 'never-connected' })
    await expect(eviction.run(cluster)).rejects.toThrow('Not run')
  })
})

// It runs alone, because it is limited by CPU time.
test(
  'a correct application passes with 30 records in 12 partitions',
  { timeout: 120_000 },
  async ({ expect }) => {
    const records = Array.from({ length: 30 }, (_, at) => ({ key: `o${at}` }))
    expect(await sweep('crash-before-commit', invoicing(startRelay, records, 12))).toMatchObject(
      bothPassed,
    )
  },
)
