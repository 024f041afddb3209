/** Each class of bugs is found, and its fixed twin passes the same fault. */
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'
import { describe, test } from 'vitest'
import { invoicing, keys, orders, relaying, startService, stop, sweep } from './support/sweeps.ts'

const deadLetters =
  isFixed =>
  async ({ cluster, run }) => {
    const dead = `dead-${randomUUID()}`
    await cluster.createTopic({ name: 'orders', records: orders })
    for (const name of ['invoices', dead]) await cluster.createTopic({ name })
    const handlers = ({ send, sendOnce }) => ({
      eachMessage: ({ message }) => {
        if (String(message.key) !== 'o2') return send('invoices', message)
        return isFixed ? send(dead, message) : sendOnce(dead, message).catch(() => {})
      },
    })
    await run({ start: () => startService(cluster, handlers), stop })
    await cluster.assert.atLeastOnce(dead, [orders[1]])
  }

const skippedBatch = isFixed =>
  invoicing(cluster =>
    startService(cluster, ({ send }) => ({
      eachBatchAutoResolve: !isFixed,
      async eachBatch({ batch, isRunning, resolveOffset }) {
        for (const message of batch.messages) {
          if (!isRunning()) return
          await send('invoices', message)
          resolveOffset(message.offset)
        }
      },
    })),
  )

/** The fixed sink is idempotent, and a crash interrupts it before it stores a row. */
const bufferedRows =
  isFixed =>
  async ({ cluster, run }) => {
    await cluster.createTopic({ name: 'orders', records: orders })
    const table = new Set()
    const start = async () => {
      const rows = []
      const flush = () => rows.splice(0).forEach(row => table.add(row))
      const timer = setTimeout(flush, 1500)
      const eachMessage = async ({ message }) => {
        rows.push(String(message.key))
        timer.refresh()
        if (isFixed) await sleep(40).then(flush)
      }
      const stopService = await startService(cluster, () => ({ eachMessage }))
      return () => stopService().then(flush)
    }
    await run({ start, stop })
    await cluster.assert.exactlyOnce(() => [...table], keys)
  }

const weakAcks =
  isFixed =>
  async ({ cluster, send }) => {
    await cluster.createTopic({ name: 'invoices' })
    const producer = cluster.connect(Kafka).producer()
    await producer.connect()
    const acks = isFixed ? -1 : 1
    await send(orders, order => producer.send({ topic: 'invoices', acks, messages: [order] }))
    await cluster.assert.exactlyOnce('invoices', orders)
  }

/** Nothing shows that these services have given up, so only the timeout ends the wait. */
const shortWait = (isFixed, fault) => (isFixed || fault === null ? {} : { timeoutMs: 4000 })

const unflushedProducer =
  isFixed =>
  async ({ cluster, run, fault }) => {
    await cluster.createTopic({ name: 'invoices' })
    const start = async () => {
      const producer = cluster.connect(Kafka).producer()
      await producer.connect()
      const buffer = []
      const flush = () =>
        buffer.length > 0 && producer.send({ topic: 'invoices', messages: buffer.splice(0) })
      // Under the fault, the restart must precede the timer even on a busy machine.
      return { buffer, flush, timer: setInterval(flush, fault === null ? 100 : 600_000) }
    }
    const { buffer } = await run({
      start,
      stop: ({ timer, flush }) => {
        clearInterval(timer)
        return isFixed && flush()
      },
    })
    buffer.push(...orders)
    await cluster.assert.exactlyOnce('invoices', orders, shortWait(isFixed, fault))
  }

const unretriedConnect =
  isFixed =>
  async ({ cluster, run, fault }) => {
    await cluster.createTopic({ name: 'orders', records: orders })
    await cluster.createTopic({ name: 'invoices' })
    const start = async () => {
      await cluster
        .connect(Kafka, { retry: { retries: 0 } })
        .admin()
        .connect()
      return startService(cluster, relaying, { retry: { retries: 50 } })
    }
    await run({ start: isFixed ? start : () => start().catch(() => () => {}), stop })
    await cluster.assert.atLeastOnce('invoices', orders, shortWait(isFixed, fault))
  }

const poisonRecord =
  isFixed =>
  async ({ cluster, run, fault }) => {
    await cluster.createTopic({ name: 'orders', records: orders })
    const rows = []
    const eachMessage = async ({ message: { value } }) => {
      if (keys.includes(String(value))) rows.push(String(value))
      else if (!isFixed) throw new Error('invalid order')
    }
    await run({ start: () => startService(cluster, () => ({ eachMessage })), stop })
    await cluster.assert.exactlyOnce(rows, keys, shortWait(isFixed, fault))
  }

const seekOnRejoin = isFixed =>
  invoicing(cluster =>
    startService(cluster, service => {
      const { consumer } = service
      const skip = () => consumer.seek({ topic: 'orders', partition: 0, offset: '3' })
      if (!isFixed) consumer.on(consumer.events.REBALANCING, skip)
      return relaying(service)
    }),
  )

const timerCommit =
  isFixed =>
  async ({ cluster, run }) => {
    await cluster.createTopic({ name: 'orders', records: orders })
    await cluster.createTopic({ name: 'invoices' })
    const command = [process.execPath, join(import.meta.dirname, 'support/relay-process.ts')]
    await run({ command, env: { STORE: isFixed ? 'late' : 'early' } })
    await cluster.assert.atLeastOnce('invoices', orders)
  }

describe.concurrent('underFaults', { timeout: 120_000 }, () => {
  test.for([
    ['a commit timer', 'crash-in-flight', timerCommit, /Missing \(1\).*o1.*relay started/s],
    [
      'a buffer that stop flushes',
      'crash-in-flight',
      bufferedRows,
      /Missing \(3\).*flush in stop/s,
    ],
    [
      'a lost dead letter',
      'fatal-produce-error',
      deadLetters,
      /For 4000 ms.*Scenario: \S+topic dead/s,
    ],
    ['a skipped batch', 'graceful-restart', skippedBatch, /Missing \(1\).*o2/s],
    ['a missing flush', 'graceful-restart', unflushedProducer, /Missing \(3\)/],
    ['acks=1', 'unreplicated-write', weakAcks, /Missing \(1\).*acks=1 was lost/s],
    ['a connect without retry', 'cluster-outage', unretriedConnect, /Missing \(3\).*at startup/s],
    ['a skip after rejoining', 'rebalance', seekOnRejoin, /Missing.*o3/s],
    ['a blocked consumer', 'tombstone', poisonRecord, /Missing \(3\).*invalid order/s],
    ['a blocked consumer', 'malformed-input', poisonRecord, /Missing \(3\).*invalid order/s],
  ])('finds %s with %s', async ([, fault, body, message], { expect }) => {
    const options = { include: ['tombstone', 'malformed-input'] }
    const [buggy, fixed] = await Promise.all(
      [false, true].map(each => sweep(fault, body(each), options)),
    )
    expect([fixed.outcome, fixed.message]).toEqual(['passed', ''])
    expect([buggy.outcome, buggy.message]).toEqual(['failed', expect.stringMatching(message)])
  })

  test('restarts a process that exits during an outage', async ({ expect }) => {
    const { outcome, message, scenarios } = await sweep('cluster-outage', timerCommit(true), {
      outageMs: 2000,
    })
    expect([outcome, message]).toEqual(['passed', ''])
    expect(scenarios[1].scenario).toBe('before the first fetch')
  })
})
