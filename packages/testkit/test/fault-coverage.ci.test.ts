/** A test must not pass unless its fault took effect and its assertions could see the effect. */
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { faultTests } from '../src/checker/sweep/under-faults.ts'
import { type LocalCluster, startCluster } from '../src/local-cluster.ts'
import { clientOf } from '@trimaran/test-support/testkit/clusters'

/** Longer than the quiet period of `faults.settle`. */
const backoffMs = 400
let cluster: LocalCluster
let effects: string[]

beforeAll(async () => void (cluster = await startCluster({ nodes: 1 })))
afterAll(() => cluster.stop())
async function setUp(): Promise<void> {
  await cluster.reset()
  cluster.waitMs = 15_000
  effects = []
  await cluster.createTopic({ name: 'orders', records: [{ value: 'a' }] })
  await cluster.createTopic({ name: 'invoices', partitions: 2 })
}
beforeEach(setUp)

const send = (partition: number, value: string) =>
  clientOf(cluster, 1).produce('invoices', partition, value)

async function consume(groupId: string, topic = 'orders') {
  const consumer = cluster.connect(Kafka).consumer({ groupId })
  await consumer.subscribe({ topic, fromBeginning: true })
  const eachMessage = async ({ message }) => void effects.push(String(message.value))
  await consumer.run({ eachMessage })
  return consumer
}

async function runUnder(fault: string, body: (fixtures) => unknown): Promise<void> {
  const tests = faultTests(['a', { faults: [fault], repeat: false }, body], {}, String)
  await tests[0].run(cluster)
  await setUp()
  await tests[1].run(cluster)
}

test('a produce request to another partition is not taken for the retry', async () => {
  cluster.faults.inject('lost-produce-response')
  await expect(send(0, 'a')).rejects.toThrow('connection closed')
  await send(1, 'b')
  const retry = sleep(backoffMs).then(() => send(0, 'a'))
  const asserting = cluster.assert.exactlyOnce('invoices', [{ value: 'a' }, { value: 'b' }])
  await expect(asserting.finally(() => retry)).rejects.toThrow('Repeated')
})

test('a response is lost only if its records were stored', async () => {
  cluster.faults.inject('lost-produce-response')
  expect((await send(7, 'a')).errorCode).not.toBe(0)
  expect(cluster.faults.status().state).toBe('armed')
  await expect(send(0, 'a')).rejects.toThrow('connection closed')
  await cluster.faults.verify()
})

test('exactlyOnce does not pass if it times out while a duplicate is due', async () => {
  cluster.faults.inject('lost-produce-response')
  await expect(send(0, 'a')).rejects.toThrow('connection closed')
  await expect(cluster.assert.exactlyOnce(['a'], ['a'], { timeoutMs: 50 })).rejects.toThrow(
    'duplicates may follow',
  )
})

test('a fault that fires after the last assertion is not verified', async () => {
  cluster.faults.inject('fatal-produce-error')
  await cluster.assert.atLeastOnce(['a'], ['a'])
  await send(0, 'a')
  await expect(cluster.faults.verify()).rejects.toThrow('after the last assertion')
})

test('an eviction that removes no member has not fired', async () => {
  cluster.faults.inject('eviction', { group: 'billing' })
  await (await consume('billing', 'invoices')).disconnect()
  await consume('other')
  await cluster.until.consumed('other')
  await expect(cluster.faults.verify()).rejects.toThrow('never fired')
})

test('an assertion waits for the restart, after which the input may be read again', async () => {
  const running = runUnder('crash-after-commit', async ({ run }) => {
    let starts = 0
    const start = () => sleep(starts * backoffMs).then(() => consume(`billing-${starts++}`))
    await run({ start, stop: consumer => consumer.disconnect() })
    await cluster.assert.exactlyOnce(effects, ['a'])
  })
  await expect(running).rejects.toThrow('Repeated')
})

test('a test that ends while its application is down does not pass', async () => {
  const running = runUnder('crash-before-commit', async ({ run, fault }) => {
    const stop = consumer => sleep(backoffMs).then(() => consumer.disconnect())
    await run({ start: () => consume('billing'), stop })
    if (fault === null) return cluster.until.consumed('billing')
    while (cluster.faults.status().state === 'armed') await sleep(5)
    expect(effects).toEqual(['a'])
  })
  await expect(running).rejects.toThrow('before the application restarted')
})
