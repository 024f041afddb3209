/* oxlint-disable vitest/no-standalone-expect -- the linter does not recognize testWith */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { Kafka } from 'kafkajs'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { firedLateMessage } from '../src/checker/fault-report.ts'
import { jsonMethods } from '../src/runners/test-server/json-methods.ts'
import { clusterMethods, remoteMethods } from '../src/cluster/api/methods.ts'
import { startCluster } from '../src/local-cluster.ts'
import { HostProvider, openProvider } from '../src/runners/cluster-provider.ts'
import { endLease } from '../src/runners/cluster-tests.ts'
import { testWith } from '../src/runners/vitest.ts'

const options = { nodes: 1 }
const delay = { api: 'produce', delayMs: 1 }

async function send(cluster): Promise<void> {
  const producer = cluster.connect(Kafka, { clientId: 'shop' }).producer()
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ value: 'a' }] })
}

// vitest and Jest report the error of `endLease` as the test's failure.
describe.each([
  ['this process', openProvider()],
  ['the host process', new HostProvider()],
])('with a cluster in %s', (_, provider) => {
  beforeAll(() => provider.load(), 60_000)
  afterAll(() => provider.close())

  /** Resolves with the error that ends the test, or null. */
  async function run(body: (cluster) => unknown): Promise<string | null> {
    const lease = await provider.acquire(options)
    const cluster = lease.begin(10_000)
    await cluster.createTopic({ name: 'orders' })
    await body(cluster)
    return endLease(lease, false).then(() => null, String)
  }

  test('each fault with a wrong name fails the test, and lists what the clients sent', async () => {
    const error = await run(async cluster => {
      const failure = cluster.failNext({ ...delay, topic: 'ordres' })
      const hold = cluster.holdNext({ api: 'offsetCommit', group: 'biling' })
      cluster.cutOff({ clientId: 'shpo' })
      cluster.faults.inject('lost-produce-response', { topics: ['ordres'] })
      await send(cluster)
      // A test ends its faults like this whether or not they have fired.
      failure.cancel()
      hold.release()
      cluster.heal()
      await cluster.stop()
    })
    expect(error.match(/\S+\(.*\) never fired/g)).toEqual([
      "failNext({ api: 'produce', delayMs: 1, topic: 'ordres' }) never fired",
      "holdNext({ api: 'offsetCommit', group: 'biling' }) never fired",
      "cutOff({ clientId: 'shpo' }) never fired",
      "faults.inject('lost-produce-response', { topics: [ 'ordres' ] }) never fired",
    ])
    expect(error).toContain('\n  1 produce: topics orders; partitions 0; clients shop; nodes 1\n')
    expect(error).toContain('add optional: true')
  })

  test("the test kit's own requests fire nothing, and the error says so", async () => {
    const error = await run(cluster => {
      cluster.failNext(delay)
      return cluster.produce('orders', { value: 'a' })
    })
    expect(error).toContain("The test kit's own requests do not count")
  })

  test('a fault that fires only after the last assertion fails the test', async () => {
    const error = await run(async cluster => {
      cluster.faults.inject('retriable-produce-error')
      await cluster.assert.atLeastOnce([1], [1])
      await send(cluster)
    })
    expect(error).toContain(firedLateMessage('retriable-produce-error'))
  })

  test('a fault that has fired, is optional or was verified passes', async () => {
    const error = await run(async cluster => {
      cluster.cutOff({ clientId: 'before-the-reset' })
      await cluster.reset()
      await cluster.createTopic({ name: 'orders' })
      cluster.failNext({ ...delay, times: 5 })
      cluster.failNext({ ...delay, topic: 'other', optional: true })
      cluster.holdNext({ api: 'offsetCommit', optional: true })
      cluster.cutOff({ clientId: 'other', optional: true })
      cluster.faults.inject('eviction', { optional: true })
      await send(cluster)
      await cluster.faults.verifyFired()
      cluster.cutOff({ clientId: 'other' })
      await expect(cluster.faults.verifyFired()).rejects.toThrow('never fired')
    })
    expect(error).toBeNull()
  })
})

test('an HTTP call that awaits a fault ends after the default timeout', async () => {
  await using cluster = await startCluster(options)
  cluster.waitMs = 50
  const routes = { ...clusterMethods, ...remoteMethods }
  const callMethod = jsonMethods(cluster, null)
  const call = (name, json) => callMethod(name, routes[name], { text: JSON.stringify(json), json })
  const hold = await call('holdNext', { api: 'offsetCommit', group: 'biling' })
  await expect(call('hold.arrived', { id: hold })).rejects.toThrow('within 50 ms')
  const failure = await call('failNext', delay)
  await expect(call('failure.happened', { id: failure })).rejects.toThrow('within 50 ms')
})

const withCluster = testWith(options)

withCluster.fails('vitest fails a test whose fault never fired', ({ cluster }) => {
  cluster.failNext(delay)
})

test('node:test fails the test, and a failed test keeps its own error', async () => {
  const script = `
    import { testWith } from 'trimaran/node-test'
    const test = testWith({ nodes: 1 })
    test('never fires', ({ cluster }) => void cluster.cutOff({ clientId: 'first' }))
    test('fails', ({ cluster }) => {
      cluster.cutOff({ clientId: 'second' })
      throw new Error('its own error')
    })`
  const args = ['--input-type=module', '--test-reporter=tap', '-e', script]
  const options = { cwd: import.meta.dirname, timeout: 25_000 }
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args, options).catch(
    error => error,
  )
  expect(stdout).toMatch(/^not ok 1 - never fires.*'first' }\) never fired.*^not ok 2 - fails/ms)
  expect(stdout).toContain("error: 'its own error'")
  expect(stderr.match(/'\w+' }\) never fired/g)).toEqual(["'second' }) never fired"])
}, 30_000)
