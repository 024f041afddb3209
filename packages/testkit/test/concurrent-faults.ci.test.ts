/** The option `jobs`, with test functions that do and do not allow it. */
import { once } from 'node:events'
import { createServer } from 'node:net'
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

  test('fixed cluster ports allow only one cluster', () => {
    expect(furtherClusters(provider, { nodes: 1, ports: [9092] })).toBeUndefined()
  })
})
