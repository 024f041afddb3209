/** Failing dependencies and commits, and a further group member. */
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, describe, expect, test } from 'vitest'
import { parseTarget } from '../src/checker/dependencies/tcp-proxy.ts'
import { invoicing, keys, orders, relaying, startService, stop, sweep } from './support/sweeps.ts'

const root = mkdtempSync(join(tmpdir(), 'trimaran-dependencies-'))
afterAll(() => rmSync(root, { recursive: true }))

const options = { outageMs: 2000 }
/** Leaves out the overlapping faults, which dependency-bugs.extended.test.ts covers. */
const except = ['crash-before-commit', 'rebalance']
const passed = (count: number) => ({
  message: '',
  scenarios: Array(count).fill({ outcome: 'passed' }),
})
const retry = call => call().catch(() => sleep(100).then(() => retry(call)))
const ignoreErrors = call => call().catch(() => {})

const httpSink =
  (attempt, guarantee = 'atLeastOnce', input = 'topic') =>
  async ({ cluster, run, send, dependencies }) => {
    const rows = []
    await using server = createServer((request, response) => {
      rows.push(request.url.slice(1))
      response.end()
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const { address } = await dependencies.proxy(`127.0.0.1:${server.address().port}`)
    const store = (key, deadLetter) =>
      attempt(() => fetch(`http://${address}/${key}`, { method: 'POST' }), deadLetter)
    await cluster.createTopic({ name: 'orders', records: orders })
    const handlers = service => ({
      eachMessage: ({ message }) => store(message.key, () => service.send('orders-dlq', message)),
    })
    if (input === 'calls') await send(keys, store)
    else await run({ start: () => startService(cluster, handlers), stop })
    await cluster.assert[guarantee](rows, keys, input === 'calls' ? { timeoutMs: 3000 } : {})
  }

const localSink =
  (name: string, hasBug: boolean, env = {}) =>
  async ({ cluster, run, dependencies }) => {
    const directory = mkdtempSync(join(root, 'state-'))
    const path = join(directory, name)
    writeFileSync(`${path}.log`, '')
    await dependencies.directory(directory)
    await cluster.createTopic({ name: 'orders', records: orders })
    const command = [process.execPath, join(import.meta.dirname, 'support/sink-process.ts')]
    await run({ command, env: { STORE: path, BUG: hasBug, ...env } })
    const list = () => readFileSync(`${path}.log`, 'utf8').split('\n').filter(Boolean)
    await cluster.assert.atLeastOnce(list, keys)
  }

/** The proxy is used once, at startup, or never. */
const idleDependency = (isUsed: boolean) => async fixtures => {
  await using server = createServer((_, response) => response.end())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { address } = await fixtures.dependencies.proxy(`127.0.0.1:${server.address().port}`)
  if (isUsed) await fetch(`http://${address}`)
  await invoicing(cluster => startService(cluster, relaying))(fixtures)
}

/** With the bug, a partition's writer stays closed when the partition returns. */
const partitionWriters = (hasBug: boolean) =>
  invoicing(cluster =>
    startService(cluster, ({ consumer, send }) => {
      let isClosed = false
      consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
        isClosed = !payload.memberAssignment.orders?.length || (hasBug && isClosed)
      })
      return { eachMessage: async ({ message }) => isClosed || send('invoices', message) }
    }),
  )

/** With the bug, a failed commit skips the resume. */
const pausingRelay = (hasBug: boolean) =>
  invoicing(cluster =>
    startService(cluster, ({ consumer, send }) => ({
      autoCommit: false,
      eachMessage: async ({ topic, partition, message, pause }) => {
        const resume = pause()
        await send('invoices', message)
        const offsets = [{ topic, partition, offset: String(Number(message.offset) + 1) }]
        await consumer.commitOffsets(offsets).then(resume, () => hasBug || resume())
      },
    })),
  )

describe.concurrent('a fault', { timeout: 120_000 }, () => {
  test.for(['topic', 'calls'])(
    'finds an ignored reset, with input from %s',
    async (input, { expect }) => {
      const [buggy, fixed] = await Promise.all(
        [ignoreErrors, retry].map(attempt =>
          sweep('dependency-outage', httpSink(attempt, 'atLeastOnce', input), options),
        ),
      )
      expect(buggy.error.message).toMatch(/Missing \(2\)/)
      expect(fixed).toMatchObject(passed(3))
    },
  )

  test('names the topic that may have the missing records as dead letters', async ({ expect }) => {
    const deadLettering = async fixtures => {
      await fixtures.cluster.createTopic({ name: 'orders-dlq' })
      await httpSink((call, deadLetter) => call().catch(deadLetter))(fixtures)
    }
    expect(await sweep('dependency-outage', deadLettering, { outageMs: 500 })).toMatchObject({
      outcome: 'failed',
      message: expect.stringMatching(/also wrote to orders-dlq.*set outageMs/),
    })
  })

  test('retries a failed setup of a command once', async ({ expect }) => {
    let runCount = 0
    const body = async fixtures => {
      if (++runCount === 2) await fixtures.cluster.createTopic({ name: 'orders' })
      await localSink('rows', false)(fixtures)
    }
    expect(await sweep('aborted-input', body)).toMatchObject(passed(1))
    expect(runCount).toBe(3)
  })

  test('finds a retry that is not idempotent', async ({ expect }) => {
    const { error } = await sweep('dependency-outage', httpSink(retry, 'exactlyOnce'), options)
    expect(error.message).toMatch(/'o2', 2 times.*Scenario: .*lost response/s)
  })

  test.for([
    ['dependency-outage', 'app.db', /Missing.*database is locked/s],
    ['disk-full', 'orders', /Missing.*EFBIG/s],
  ])('%s finds an ignored storage error', async ([fault, name, message], { expect, skip }) => {
    skip(fault === 'disk-full' && process.platform !== 'linux')
    const [buggy, fixed] = await Promise.all(
      [true, false].map(hasBug =>
        sweep(fault, localSink(name, hasBug), { ...options, include: [fault], except }),
      ),
    )
    expect(buggy.error.message).toMatch(message)
    expect(fixed).toMatchObject(passed(2))
  })

  test('does not pass if it affected nothing', async ({ expect }) => {
    expect(await sweep('dependency-outage', idleDependency(true), { outageMs: 100 })).toMatchObject(
      {
        outcome: 'untested',
        message: expect.stringContaining('affected nothing'),
      },
    )
    await expect(sweep('dependency-outage', idleDependency(false))).rejects.toThrow(
      'never connected to the proxy',
    )
  })

  test('does not pass if a database is written only at startup', async ({ expect }) => {
    const body = localSink('app.db', false, { SCHEMA_ONLY: true })
    expect(await sweep('dependency-outage', body, { outageMs: 100, except })).toMatchObject({
      outcome: 'untested',
      message: expect.stringContaining('did not write app.db'),
    })
  })

  test('finds a partition that stays paused after a failed commit', async ({ expect }) => {
    const include = ['failed-commit']
    const [buggy, fixed] = await Promise.all([
      sweep('failed-commit', pausingRelay(true), { include, timeoutMs: 15_000 }),
      sweep('failed-commit', pausingRelay(false), { include }),
    ])
    expect(buggy.error.message).toMatch(/Missing \(2\).*UNKNOWN_SERVER_ERROR/s)
    expect(fixed).toMatchObject(passed(2))
  })

  test('finds stale state of a partition that returns', async ({ expect }) => {
    const [buggy, fixed] = await Promise.all(
      [true, false].map(hasBug =>
        sweep('scale-out', partitionWriters(hasBug), { include: ['scale-out'] }),
      ),
    )
    expect(buggy.error.message).toMatch(/Missing.*the new member owns orders-0/s)
    expect(fixed).toMatchObject(passed(1))
  })
})

test('a dependency is a host and a port', () => {
  expect(parseTarget('[::1]:80')).toEqual({ host: '::1', port: 80 })
  expect(parseTarget('My_db:5432')).toEqual({ host: 'My_db', port: 5432 })
  for (const text of ['db', '5432', ':1', 'db:0', 'db:65536', 'a@db:1', 'db:1/a', 'redis://db:1'])
    expect(parseTarget(text)).toBeNull()
})
