/** The option `jobs`, with test functions that do and do not allow it. */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { promisify } from 'node:util'
import { Kafka } from 'kafkajs'
import { afterAll, describe, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { faultTests } from '../src/checker/sweep/under-faults.ts'
import { furtherClusters } from '../src/runners/cluster-tests.ts'
import { ClusterPool } from '../src/runners/pool.ts'

const pool = new ClusterPool()
afterAll(() => pool.stop())

const provider = { acquire: options => pool.lease(options) }
const orders = ['o1', 'o2'].map(key => ({ key, value: key }))

/** Runs the tests in turn, as a runner does. */
async function sweep(body, selects = _fault => true) {
  const options = { faults: ['eviction', 'redelivery'], jobs: 2 }
  const calls = { running: 0, overlaps: false, faults: new Set() }
  const counted = async fixtures => {
    calls.faults.add(fixtures.fault)
    calls.running++
    calls.overlaps ||= calls.running > 1 && fixtures.fault !== null
    await body(fixtures).finally(() => calls.running--)
  }
  const clusters = furtherClusters(provider, { nodes: 1 })
  const outcomes = []
  for (const { fault, execute } of faultTests(['a', options, counted], {}, String, clusters)) {
    if (!selects(fault)) continue
    const lease = await pool.lease({ nodes: 1 })
    const { outcome } = await execute(lease.begin(60_000))
    await lease.end(outcome === 'failed')
    outcomes.push(outcome)
  }
  return { outcomes, overlaps: calls.overlaps, faults: [...calls.faults] }
}

/** Charges each order. `acquire` returns the function that releases a resource. */
async function charge({ cluster, run }, add, acquire = async () => () => {}) {
  await cluster.createTopic({ name: 'orders', records: orders })
  await run({
    start: async () => {
      const release = await acquire()
      const consumer = cluster.connect(Kafka).consumer({ groupId: 'billing' })
      await consumer.subscribe({ topic: 'orders', fromBeginning: true })
      await consumer.run({ eachMessage: async ({ message }) => void add(String(message.key)) })
      return () => consumer.disconnect().finally(release)
    },
    stop: stop => stop(),
  })
}

const isolated = acquire => async fixtures => {
  const charges = new Set()
  await charge(fixtures, key => charges.add(key), acquire)
  await fixtures.cluster.assert.atLeastOnce(() => [...charges], ['o1', 'o2'])
}
const allPassed = ['passed', 'passed', 'passed']

const program = `
  import { Kafka } from 'kafkajs'
  import { startHost } from '../src/runners/host/host-process.ts'
  await startHost({ nodes: 1, ...JSON.parse(process.argv[1]) })
  const { testWith } = await import('trimaran/node-test')
  const options = { faults: ['lost-produce-response', 'retriable-produce-error'], jobs: 2 }
  testWith({ nodes: 1 }).underFaults('send', options, async ({ cluster }) => {
    await cluster.createTopic({ name: 'orders' })
    const producer = cluster.connect(Kafka).producer()
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'a' }] })
    await cluster.assert.atLeastOnce('orders', [{ value: 'a' }])
  })`

describe.concurrent('jobs', { timeout: 90_000 }, () => {
  test('faults overlap if the function shares nothing', async () => {
    expect(await sweep(isolated())).toMatchObject({ outcomes: allPassed, overlaps: true })
  })

  test('a function that resets shared effects runs alone, as they could hide a loss', async () => {
    const charges = new Set()
    const result = await sweep(async fixtures => {
      charges.clear()
      await charge(fixtures, key => charges.add(key))
      await fixtures.cluster.assert.atLeastOnce(() => [...charges], ['o1', 'o2'])
    })
    expect(result).toMatchObject({ outcomes: allPassed, overlaps: false })
  })

  test('an application with a fixed port runs alone, and passes', async () => {
    const port = await allocatePorts()
    const listen = async () => {
      const server = createServer().listen(port, '127.0.0.1')
      await once(server, 'listening')
      return () => server.close()
    }
    expect(await sweep(isolated(listen))).toMatchObject({ outcomes: allPassed, overlaps: false })
  })

  test('a filter for one fault runs no other', async () => {
    const { faults } = await sweep(isolated(), fault => fault === 'eviction')
    expect(faults).toEqual([null, 'eviction'])
  })

  test.for([
    [{}, /^(?!.*one at a time).*# pass 3/s],
    [{ clusters: 1 }, /^(?=.*restricts the number of clusters).*# pass 3/s],
  ])('node:test passes with a host that has the options %o', async ([options, text]) => {
    const { stdout, stderr } = await promisify(execFile)(
      process.execPath,
      ['--input-type=module', '--test-reporter=tap', '-e', program, JSON.stringify(options)],
      { cwd: import.meta.dirname, timeout: 85_000 },
    )
    expect(stdout + stderr).toMatch(text)
  })

  test('fixed cluster ports allow only one cluster', () => {
    expect(furtherClusters(provider, { nodes: 1, ports: [9092] })).toBeUndefined()
  })
})
