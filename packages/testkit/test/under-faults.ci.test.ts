import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { Kafka } from 'kafkajs'
import { expect, test } from 'vitest'
import { Guarantee } from '../src/checker/assertions/guarantees.ts'
import { faultTests } from '../src/checker/sweep/under-faults.ts'
import { startCluster } from '../src/local-cluster.ts'

const items = (text: string) => text.split(' ').map(([key, id]) => ({ key, value: { id } }))

test.for([
  ['atLeastOnce', 'a2 a1 b1 a1', ''],
  ['atLeastOnce', 'a1 b1', 'Missing (1):'],
  ['atLeastOnce', 'a1 a2 b1 c1', 'Unexpected (1):'],
  ['exactlyOnce', 'b1 a2 a1', ''],
  ['exactlyOnce', 'a1 a2 b1 a1', 'Repeated (1):'],
  ['orderedByKey', 'b1 a1 a2 a1 a2', ''],
  ['orderedByKey', 'a2 a1 a2 b1', 'Out of order (1):'],
])('%s of %s: %s', ([kind, output, problem]) => {
  const stored = items(output).map((item, offset) => ({ ...item, offset }))
  const { problems } = new Guarantee(kind, items('a1 a2 b1'), {}).compare(stored)
  expect(problems.map(text => text.split('\n')[0]).join()).toBe(problem)
})

test('expected items and key paths that would check nothing are rejected', () => {
  for (const expected of [['a', 'a'], [{}], [{ id: undefined }]])
    expect(() => new Guarantee('exactlyOnce', expected, {})).toThrow('does not identify one item')
  const ordered = new Guarantee('orderedByKey', items('a1'), { key: 'value.ID' })
  expect(() => ordered.compare(items('a1'))).toThrow('has no value.ID')
})

test.for([
  [{ except: ['evict'] }, 'the faults are'],
  [{ faults: [] }, 'no fault is selected'],
  [{ clientID: 'a' }, "use 'clientId'"],
  [{ strict: true }, 'strict is now the only behavior'],
])('underFaults rejects %o', ([options, text]) => {
  expect(() => faultTests(['a', options, () => {}], {}, String)).toThrow(text)
})

test('a fault fires only in its scope', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  const send = async (): Promise<void> => {
    for (const name of ['orders', 'other']) await cluster.createTopic({ name })
    await cluster.connect(Kafka, { clientId: 'other' }).admin().listTopics()
    const producer = cluster.connect(Kafka).producer()
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'a' }] })
  }
  for (const scope of [{ topics: ['other'] }, { clientId: 'other' }]) {
    const options = { ...scope, faults: ['lost-produce-response'] }
    const [, lostResponse] = faultTests(['a', options, send], {}, String)
    await expect(lostResponse.run(cluster)).rejects.toThrow('never fired')
    await cluster.reset()
  }
})

test('a consumer that ends under a fault fails the test, although its output is complete', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  const body = async ({ run }): Promise<void> => {
    await cluster.createTopic({ name: 'orders', records: [{ value: 'a' }] })
    const consumer = cluster.connect(Kafka).consumer({ groupId: 'billing' })
    const { promise: received, resolve } = Promise.withResolvers()
    await consumer.subscribe({ topic: 'orders', fromBeginning: true })
    await run({ start: () => consumer.run({ autoCommit: false, eachMessage: resolve }), stop() {} })
    await received
    await consumer.disconnect()
    cluster.waitMs = 200
  }
  const [, eviction] = faultTests(['a', { faults: ['eviction'] }, body], {}, String)
  await expect(eviction.run(cluster)).rejects.toThrow('stopped consuming: group billing')
})

const program = `
  import { Kafka } from 'kafkajs'
  import { testWith } from 'trimaran/node-test'
  const except = ['fatal-produce-error', 'slow-failover', 'bootstrap-node-down']
  testWith({ nodes: 1 }).underFaults('send (one)', { except }, async ({ cluster }) => {
    await cluster.createTopic({ name: 'orders' })
    const producer = cluster.connect(Kafka).producer()
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'a' }] })
    await cluster.assert.exactlyOnce('orders', [{ value: 'a' }])
  })`

test('node:test reports the fault, the records, a timeline and the command to rerun', async () => {
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--input-type=module-typescript', '--test-reporter=tap', '-e', program],
    { cwd: import.meta.dirname, timeout: 55_000 },
  ).catch(error => error)
  expect(stdout).toMatch(/^# pass 4\n# fail 1\n# cancelled 0\n# skipped 13/m)
  expect(stdout).toMatch(
    /{ value: 'a' }, 2 times.*Fault lost-produce-response: .*ms {2}produce orders-0, from test to node 1: connection closed/s,
  )
  expect(stdout).toContain('--test-name-pattern="send .one. under lost-produce-response"')
}, 60_000)
