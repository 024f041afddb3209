/** A warning or a skip must not hide a bug. */
import { Kafka } from 'kafkajs'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { faultTests } from '../src/checker/sweep/under-faults.ts'
import { type LocalCluster, startCluster } from '../src/local-cluster.ts'
import { invoicing, relaying, startService, sweep } from './support/sweeps.ts'

let cluster: LocalCluster
beforeEach(async () => void (cluster = await startCluster({ nodes: 1 })))
afterEach(() => cluster.stop())

const testsOf = (body, options = {}) => faultTests(['a', options, body], {}, String)

test('an application that cannot restart fails', async () => {
  const body = fixtures => {
    let starts = 0
    const start = own =>
      starts++ > 0 ? Promise.reject(new Error('EADDRINUSE')) : startService(own, relaying)
    return invoicing(start)(fixtures)
  }
  expect((await sweep('graceful-restart', body)).error?.message).toContain('EADDRINUSE')
})

test('aborted-input does not excuse a loss', async () => {
  const body = async fixtures => {
    await invoicing(own => startService(own, relaying, { readUncommitted: true }))(fixtures)
    if (fixtures.fault !== null)
      await fixtures.cluster.assert.atLeastOnce([], ['a'], { timeoutMs: 0 })
  }
  expect((await sweep('aborted-input', body)).error?.message).toContain('Missing')
})

test('a violation in only the second run without faults fails', async () => {
  let runs = 0
  const [baseline] = testsOf(() => cluster.assert.exactlyOnce(++runs === 2 ? [1, 1] : [1], [1]))
  await expect(baseline.run(cluster)).rejects.toThrow('Repeated')
})

test('effects that may be left from the previous run cause a warning', async () => {
  using warning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  await testsOf(() => cluster.assert.atLeastOnce([1], [1]))[0].run(cluster)
  expect(warning.mock.calls.join()).toContain('left from the previous run')
})

test("a test's own assertion proves a failure, unlike another error", async () => {
  const resultOf = body => testsOf(body)[1].execute(cluster)
  const failing = check => async fixtures => {
    await invoicing(own => startService(own, relaying))(fixtures)
    if (fixtures.fault !== null) check()
  }
  expect(await resultOf(failing(() => expect(1).toBe(2)))).toMatchObject({ isProven: true })
  await cluster.reset()
  expect(await resultOf(failing(() => JSON.parse('')))).toMatchObject({ isProven: false })
})

test('a function that counts its assertions is called once', async () => {
  expect.assertions(1)
  await testsOf(({ fault }) => expect(fault).toBeNull())[0].execute(cluster)
})

test('a function that cannot be repeated is untested, unless the test declares that', async () => {
  await cluster.createTopic({ name: 'orders' })
  await expect(testsOf(() => {})[0].run(cluster)).rejects.toThrow(/outside it.*repeat: false/s)
  const [baseline, underFault] = testsOf(() => {}, { repeat: false })
  await expect(underFault.run(cluster)).rejects.toThrow('Select "a without faults" too')
  await baseline.run(cluster)
  expect((await underFault.execute(cluster)).outcome).toBe('inapplicable')
})

test('a call of the test that fails during an outage fails it, and suggests send', async () => {
  const body = async fixtures => {
    const invoiced = invoicing(own => startService(own, relaying))(fixtures)
    if (fixtures.fault === null) return invoiced
    invoiced.catch(() => {})
    await vi.waitUntil(() => fixtures.cluster.faults.status().state !== 'armed', {
      interval: 1,
      timeout: 20_000,
    })
    throw new Error('ECONNREFUSED')
  }
  expect((await sweep('cluster-outage', body)).error?.message).toMatch(
    /ECONNREFUSED.*through send/s,
  )
})

test('an included fault is not skipped', async () => {
  const included = testsOf(() => {}, { include: ['tombstone'] }).find(
    each => each.fault === 'tombstone',
  )
  await expect(included.run(cluster, () => {})).rejects.toThrow('from the option include')
})

test('the rerun command includes the baseline if a test cannot make its own plan', async () => {
  const body = fixtures =>
    fixtures.fault === null
      ? invoicing(own => startService(own, relaying))(fixtures)
      : Promise.reject(new Error('failed'))
  const { message } = await sweep('rebalance', body, { repeat: false })
  expect(message).toContain('"a (without faults|under rebalance)"')
})

test('missing output names a failed authentication as its cause', async () => {
  await using secured = await startCluster({ nodes: 1, security: true })
  const as = { username: 'admin', password: 'wrong' }
  await expect(
    secured
      .connect(Kafka, { as, retry: { retries: 0 } })
      .producer()
      .connect(),
  ).rejects.toThrow('SASL')
  await expect(
    secured.assert.atLeastOnce('invoices', [{ key: 'a' }], { timeoutMs: 0 }),
  ).rejects.toThrow(/Missing.*authenticat/is)
})
