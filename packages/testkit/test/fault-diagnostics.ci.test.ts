/** A failure must distinguish a bug in the application from a mistake in its test. */
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest'
import { faultTests } from '../src/checker/sweep/under-faults.ts'
import { type LocalCluster, startCluster } from '../src/local-cluster.ts'

let cluster: LocalCluster
let effects: string[]

beforeAll(async () => void (cluster = await startCluster({ nodes: 1 })))
afterAll(() => cluster.stop())
beforeEach(async () => {
  cluster.waitMs = 15_000
  await cluster.reset()
  effects = []
  await cluster.createTopic({ name: 'orders', records: [{ value: 'a' }] })
})

async function consume({ fromBeginning = true, ...options } = {}) {
  const consumer = cluster.connect(Kafka).consumer({ groupId: 'billing', ...options })
  await consumer.subscribe({ topic: 'orders', fromBeginning })
  const eachMessage = async ({ message }) => void effects.push(String(message.value))
  await consumer.run({ eachMessage })
  return consumer
}

const testsOf = (options, body) => faultTests(['a', options, body], {}, String)

test('a consumer that skips its input gets advice, and no fault is blamed', async () => {
  await consume({ fromBeginning: false })
  const body = vi.fn<() => unknown>(() => cluster.assert.atLeastOnce(effects, ['a']))
  const [baseline, underFault] = testsOf({ timeoutMs: 200 }, body)
  await expect(baseline.run(cluster)).rejects.toThrow('start at the earliest offset')
  await expect(underFault.run(cluster)).rejects.toThrow('"a without faults" timed out')
  expect(body).toHaveBeenCalledOnce()
})

test('missing output is attributed to committed input or to a stopped consumer', async () => {
  const check = () => cluster.assert.atLeastOnce(effects, ['a', 'b'], { timeoutMs: 0 })
  const consumer = await consume()
  await cluster.until.consumed('billing')
  await expect(check()).rejects.toThrow('Group billing has committed all its input')
  await consumer.disconnect()
  await cluster.produce('orders', { value: 'b' })
  await expect(check()).rejects.toThrow('0 members and 1 uncommitted record. If its consumer')
})

test.for([
  [{ topics: ['orders', 'order'] }, "'order', but the test used orders"],
  [{ group: 'biling' }, "'biling', but the test used billing"],
  [{ clientId: 'tset' }, "'tset', but the test used test"],
])('the unused scope %o fails the test without faults', async ([scope, text]) => {
  await expect(testsOf(scope, () => consume())[0].run(cluster)).rejects.toThrow(text)
})

test('a scope that the test uses is accepted', async () => {
  const scope = { topics: ['orders'], group: 'billing', clientId: 'test', repeat: false }
  await expect(testsOf(scope, () => consume())[0].run(cluster)).resolves.toBeUndefined()
})

test('a failure names a pending start', async () => {
  const [baseline] = testsOf({}, ({ run }) => {
    void run({ start: () => sleep(50), stop() {} })
    throw new Error('failed')
  })
  await expect(baseline.run(cluster)).rejects.toThrow('start has not resolved')
})

test('the advice for a selected fault that never fires is to deselect it', async () => {
  const [baseline, eviction] = testsOf({ faults: ['eviction'], repeat: false }, () => {})
  await baseline.run(cluster)
  await expect(eviction.run(cluster)).rejects.toThrow('remove it from the option faults')
})

test('a crashed application cannot keep retrying a write, and stores nothing', async () => {
  const producer = cluster.connect(Kafka, { retry: { retries: 1000 } }).producer()
  await producer.connect()
  cluster.faults.inject('crash-before-commit')
  await consume()
  await expect.poll(() => cluster.faults.status().state, { timeout: 10_000 }).toBe('crashed')
  const sending = producer.send({ topic: 'orders', messages: [{ value: 'b' }] })
  await expect(sending).rejects.toThrow('unexpected error')
  expect(await cluster.records('orders')).toHaveLength(1)
  expect(cluster.lagOf('billing', 'orders')).toBe(1)
})

test('aborted-input checks every consumer of the topic', async () => {
  cluster.faults.inject('aborted-input')
  await consume()
  await cluster.assert.exactlyOnce(effects, ['a'])
  await cluster.faults.verify()
  await consume({ groupId: 'audit', readUncommitted: true })
  await cluster.until.consumed('audit')
  await expect(cluster.faults.verify()).rejects.toThrow('fetches with read_uncommitted')
})

test('verify detects a stopped consumer, for tests that cannot use run', async () => {
  cluster.faults.inject('eviction')
  const consumer = await consume()
  await cluster.assert.atLeastOnce(effects, ['a'])
  await consumer.disconnect()
  await cluster.produce('orders', { value: 'b' })
  cluster.waitMs = 100
  await cluster.faults.verify({ allowStopped: true })
  await expect(cluster.faults.verify()).rejects.toMatchObject({
    message: expect.stringContaining('stopped consuming: group billing'),
    operator: 'fail',
  })
})
