/** The named faults must distinguish the application's consumers from those of the test. */
import { apis } from '@trimaran/protocol'
import { Kafka } from 'kafkajs'
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest'
import { type LocalCluster, startCluster } from '../src/local-cluster.ts'
import { clientOf } from '@trimaran/test-support/testkit/clusters'

vi.setConfig({ testTimeout: 90_000 })

const waitMs = 15_000
let cluster: LocalCluster

beforeAll(async () => void (cluster = await startCluster({ nodes: 1 })))
afterAll(() => cluster.stop())
beforeEach(async () => {
  cluster.waitMs = waitMs
  await cluster.reset()
  await cluster.createTopic({ name: 'orders', records: [{ value: 'a' }] })
  await cluster.createTopic({ name: 'invoices' })
})

/** Resolves when the group has committed the records of its topic. */
async function consume(groupId: string, topic: string, options = {}) {
  const consumer = cluster.connect(Kafka, { clientId: groupId }).consumer({ groupId, ...options })
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachMessage: async () => {} })
  await cluster.until.consumed(groupId)
  return consumer
}

/** Unlike `cluster.produce`, this is a request of the application. */
const send = (topic: string) => clientOf(cluster, 1).produce(topic, 0, 'a')

async function fireProduceError(): Promise<void> {
  expect((await send('invoices')).errorCode).not.toBe(0)
  await send('invoices')
}

async function stopWithLag(consumer, topic: string): Promise<void> {
  await consumer.disconnect()
  await cluster.produce(topic, { value: 'b' })
}

/** Shortens the time that `verify` waits for a stopped consumer to return. */
function verify(): Promise<void> {
  cluster.waitMs = 100
  return cluster.faults.verify().finally(() => (cluster.waitMs = waitMs))
}

describe('verify', () => {
  test.for(['invoices', 'orders'])(
    "detects a stopped application beside the test's consumer of %s",
    async topic => {
      cluster.faults.inject('retriable-produce-error')
      const application = await consume('billing', 'orders')
      await fireProduceError()
      await consume('helper', topic)
      await stopWithLag(application, 'orders')
      await expect(verify()).rejects.toThrow('stopped consuming: group billing has')
    },
  )

  test.for(['invoices', 'orders'])("accepts that the test's consumer of %s stops", async topic => {
    cluster.faults.inject('retriable-produce-error')
    await consume('billing', 'orders')
    await fireProduceError()
    await stopWithLag(await consume('helper', topic), topic)
    await cluster.until.consumed('billing')
    await expect(verify()).resolves.toBeUndefined()
  })

  test('accepts that an output consumer stops after the fault has evicted it', async () => {
    cluster.faults.inject('eviction')
    const helper = await consume('helper', 'invoices')
    await consume('billing', 'orders')
    await send('invoices')
    await cluster.until.consumed('helper')
    await stopWithLag(helper, 'invoices')
    await expect(verify()).resolves.toBeUndefined()
  })

  test.for([{ group: 'billing' }, { clientId: 'billing' }])(
    'checks only the groups of the scope %o',
    async scope => {
      const helper = await consume('helper', 'orders')
      cluster.faults.inject('eviction', scope)
      const application = await consume('billing', 'orders')
      await stopWithLag(helper, 'orders')
      await cluster.until.consumed('billing')
      await verify()
      await stopWithLag(application, 'orders')
      await expect(verify()).rejects.toThrow('stopped consuming: group billing has')
    },
  )

  async function crashGroup(groupId: string): Promise<void> {
    // Without retries, the consumer has sent its last request when it reports its crash.
    const retry = { retries: 0, restartOnFailure: async () => false }
    const crashed = cluster.connect(Kafka, { retry }).consumer({ groupId, retry })
    const ended = new Promise(resolve => crashed.on(crashed.events.CRASH, resolve))
    await crashed.subscribe({ topic: 'orders', fromBeginning: true })
    await crashed.run({ eachMessage: async () => {} })
    await ended
    await cluster.faults.recover()
  }

  test('accepts an application that restarts with a new group ID', async () => {
    cluster.faults.inject('crash-before-commit')
    await crashGroup('billing-1')
    await consume('billing-2', 'orders')
    await expect(verify()).resolves.toBeUndefined()
  })

  test('detects that only one of two groups returns after a restart', async () => {
    const mailing = await consume('mailing', 'orders')
    cluster.faults.inject('crash-before-commit')
    const heartbeats = () => cluster.requests.all({ api: 'heartbeat', group: 'mailing' }).length
    const count = heartbeats()
    await expect.poll(heartbeats, { timeout: waitMs }).toBeGreaterThan(count)
    await mailing.disconnect()
    await crashGroup('billing')
    await consume('mailing', 'orders')
    await expect(verify()).rejects.toThrow('stopped consuming: group billing has')
  })

  test("ignores a late heartbeat of an earlier test's consumer", async () => {
    cluster.faults.inject('retriable-produce-error')
    const heartbeat = { groupId: 'earlier', generationId: 1, memberId: 'member' }
    await clientOf(cluster, 1).request(apis.heartbeat, 0, heartbeat)
    await fireProduceError()
    await expect(verify()).resolves.toBeUndefined()
  })

  test('detects a stopped group whose requests have left the request log', async () => {
    cluster.faults.inject('eviction')
    await stopWithLag(await consume('billing', 'orders'), 'orders')
    const client = clientOf(cluster, 1)
    const request = () => client.request(apis.listGroups, 0, {})
    while (cluster.requests.all({ group: 'billing' }).length > 0)
      await Promise.all(Array.from({ length: 5000 }, request))
    await expect(verify()).rejects.toThrow('stopped consuming: group billing has')
  })

  test('detects a consumer that died without leaving its group', async () => {
    cluster.faults.inject('eviction')
    await consume('billing', 'orders', { sessionTimeout: 20_000 })
    await cluster.cutOff({ clientId: 'billing' }).happened
    await cluster.produce('orders', { value: 'b' })
    // The session timeout is measured by the cluster's clock.
    await cluster.clock.advance(10_000)
    await expect(verify()).rejects.toThrow('stopped consuming: group billing has')
  })
})

describe('aborted-input', () => {
  beforeEach(() => cluster.createTopic({ name: 'refunds', records: [{ value: 'a' }] }))

  test('covers every input topic', async () => {
    cluster.faults.inject('aborted-input')
    await consume('billing', 'orders')
    await consume('refunding', 'refunds', { readUncommitted: true })
    await expect(verify()).rejects.toThrow('aborted records of topic refunds')
    for (const topic of ['orders', 'refunds'])
      expect(await cluster.records(topic, { isolation: 'read_uncommitted' })).toHaveLength(2)
  })

  test('checks a later stage of a pipeline that the scope names', async () => {
    cluster.faults.inject('aborted-input', { clientId: 'mailing' })
    await consume('billing', 'orders')
    await send('invoices')
    await consume('mailing', 'invoices', { readUncommitted: true })
    await expect(verify()).rejects.toThrow('aborted records of topic invoices')
  })

  test.for([
    [{}, null],
    [{ topics: ['orders', 'invoices'] }, expect.stringContaining('topic invoices')],
  ])('covers an output topic only if the scope names it: %o', async ([scope, problem]) => {
    cluster.faults.inject('aborted-input', scope)
    await consume('billing', 'orders')
    await send('invoices')
    await consume('helper', 'invoices', { readUncommitted: true })
    expect(cluster.faults.status().problem).toEqual(problem)
  })
})
