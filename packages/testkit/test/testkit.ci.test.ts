import { Kafka } from 'kafkajs'
import { type LocalCluster, startCluster } from 'trimaran'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { startFailingConsumer } from './support/failing-consumer.ts'

let cluster: LocalCluster
beforeAll(async () => {
  cluster = await startCluster()
})
afterAll(() => cluster.stop())
beforeEach(() => cluster.reset())

test('a node offers its status, and none of its components', () => {
  expect(Object.keys(cluster.node(1))).toEqual(['status'])
  expect(cluster.node(1).status().nodeId).toBe(1)
})

describe('records', () => {
  test('produced records can be read, with objects as JSON', async () => {
    await cluster.createTopic({ name: 'orders', partitions: 3 })
    const stored = await cluster.produce(
      'orders',
      { key: 'a', value: { total: 10 }, headers: { source: 'shop' } },
      { key: 'a', value: 'plain' },
      { key: 'a' },
      { value: Buffer.from([255, 0]), partition: 2, timestamp: new Date(1000) },
    )
    expect(stored.map(({ offset }) => offset).slice(0, 3)).toEqual([0, 1, 2])
    const records = await cluster.records('orders')
    expect(records).toMatchObject([
      { partition: 2, offset: 0, key: null, timestamp: 1000 },
      { key: 'a', value: { total: 10 }, headers: { source: 'shop' } },
      { key: 'a', value: 'plain' },
      { key: 'a', value: null },
    ])
    expect(records.toSorted(byPlace)).toEqual(stored.toSorted(byPlace))
    expect(records[0]?.value).toEqual(Buffer.from([255, 0]))
    expect(records[1]?.bytes.value).toEqual(Buffer.from('{"total":10}'))
    expect(Object.keys(records[1] ?? {})).not.toContain('bytes')
  })

  test("a topic is created with its records, timestamped by the cluster's clock", async () => {
    await cluster.createTopic({ name: 'orders', partitions: 1, records: [{ key: 'a' }] })
    const [record] = await cluster.records('orders')
    expect(Math.abs(cluster.clock.nowMs() - (record?.timestamp ?? 0))).toBeLessThan(10_000)
  })

  test('a request is retried on a broker whose metadata does not have the topic yet', async () => {
    await cluster.disconnect()
    // Clients contact node 1 first. It will be isolated, so another node must be the controller.
    if (cluster.controller() === 1) await cluster.restart(1)
    cluster.partition([1])
    await cluster.createTopic({ name: 'orders', partitions: 1 })
    const reading = cluster.records('orders')
    await expect.poll(() => cluster.explain().nodes[0]?.clients).toBeGreaterThan(0)
    cluster.heal()
    expect(await reading).toEqual([])
  })

  // Retried because the reads are bounded in wall-clock time.
  test(
    'reading a topic with many leaders does not wait for those without records',
    { retry: 1 },
    async () => {
      await cluster.createTopic({ name: 'orders', partitions: 12, records: [{ key: 'a' }] })
      const startedMs = performance.now()
      // A fetch that finds no records waits for half a second.
      for (let n = 0; n < 10; n++) expect(await cluster.until.stored('orders', 1)).toHaveLength(1)
      expect(performance.now() - startedMs).toBeLessThan(4000)
    },
  )

  test('failNext fails the requests of clients, not those of the test kit', async () => {
    await cluster.createTopic({ name: 'orders', partitions: 1 })
    const failure = cluster.failNext({ api: 'produce', error: 'TOPIC_AUTHORIZATION_FAILED' })
    await cluster.produce('orders', { key: 'a' })
    expect(failure.left).toBe(1)
    const producer = cluster.connect(Kafka, { retry: { retries: 0 } }).producer()
    await producer.connect()
    const sent = producer.send({ topic: 'orders', messages: [{ value: 'b' }] })
    await expect(sent).rejects.toThrow('Not authorized')
    expect(failure.left).toBe(0)
  })

  test('the error for an invalid argument says what is expected', async () => {
    await cluster.createTopic({ name: 'orders', partitions: 1 })
    await expect(cluster.createTopic('orders' as never)).rejects.toThrow(
      "createTopic: expected an options object such as { name: … }, got 'orders'",
    )
    await expect(cluster.produce('ordres', { key: 'a' })).rejects.toThrow(
      'there is no topic ordres; the topics are orders',
    )
    await expect(cluster.records('ordres')).rejects.toThrow('the topics are orders')
    await expect(cluster.produce('orders', { partition: 1 })).rejects.toThrow('no partition 1')
    const list = [{ key: 'a' }] as unknown as { key: string }
    await expect(cluster.produce('orders', list)).rejects.toThrow('as separate arguments')
    const message = { topic: 'orders', messages: [] } as unknown as string
    await expect(cluster.produce(message)).rejects.toThrow(
      "topic must be a topic name, as in produce('orders', { key: 'a' })",
    )
    const typo = { key: 'a', val: 'b' }
    await expect(cluster.produce('orders', typo)).rejects.toThrow(
      'unknown record field "val"; valid fields are key, value',
    )
    const number = { value: 1 } as unknown as { value: string }
    await expect(cluster.produce('orders', number)).rejects.toThrow(
      'must be a string, bytes or an object',
    )
    expect(await cluster.records('orders')).toEqual([])
  })
})

const byPlace = (
  a: { partition: number; offset: number },
  b: { partition: number; offset: number },
): number => a.partition - b.partition || a.offset - b.offset

describe('until', () => {
  test('until.stored waits for records', async () => {
    const stored = cluster.until.stored('orders', 2)
    await cluster.createTopic({ name: 'orders', partitions: 3, records: [{ key: 'a' }] })
    await cluster.produce('orders', { key: 'b' })
    expect((await stored).map(({ key }) => key)).toEqual(['a', 'b'])
  })

  test('until.consumed waits until a group has read everything', async () => {
    await cluster.createTopic({ name: 'orders', partitions: 3, records: [{ key: 'a' }] })
    const kafka = cluster.connect(Kafka)
    const consumer = kafka.consumer({ groupId: 'billing' })
    await consumer.subscribe({ topic: 'orders', fromBeginning: true })
    const seen: string[] = []
    await consumer.run({ eachMessage: async ({ message }) => void seen.push(String(message.key)) })
    await cluster.until.members('billing', 1)
    await cluster.until.consumed('billing')
    expect(seen).toEqual(['a'])
  })

  test('until.leader waits for the new leader after a kill', async () => {
    await cluster.createTopic({ name: 'orders', partitions: 1 })
    const leader = await cluster.until.leader('orders', 0)
    await cluster.kill(leader)
    expect(await cluster.until.leader('orders', 0)).not.toBe(leader)
  })

  test('a wait that times out quotes the exception of a handler', async () => {
    await cluster.createTopic({ name: 'orders', partitions: 1, records: [{ key: 'a' }] })
    const cause = await startFailingConsumer(cluster)
    await expect(cluster.until.stored('invoices', 1, { timeoutMs: 0 })).rejects.toMatchObject({
      message: expect.stringMatching(
        /^waited .*\n\neachMessage of group billing threw TypeError: my bug.*\n\nCluster/,
      ),
      cause,
    })
  })

  // Retried because the timeout is checked against the wall clock.
  test(
    'produce without a quorum times out with the state of the cluster',
    { retry: 1 },
    async () => {
      await using own = await startCluster()
      await own.createTopic({ name: 'orders', partitions: 1 })
      await own.kill(1)
      await own.kill(2)
      own.waitMs = 200
      const startedMs = performance.now()
      await expect(own.produce('orders', { key: 'a' })).rejects.toThrow(
        /\n\nCluster .*1 {2}killed/s,
      )
      expect(performance.now() - startedMs).toBeLessThan(5000)
    },
  )

  test('a wait that times out reports the actual state', async () => {
    const options = { timeoutMs: 20 }
    await cluster.createTopic({ name: 'orders', partitions: 1, records: [{ key: 'a' }] })
    await expect(cluster.until.stored('orders', 2, options)).rejects.toThrow(
      /^waited 20 ms for 2 records in topic orders, but it has 1 record\.\n\nCluster .*TOPIC/s,
    )
    await expect(cluster.until.stored('ordres', 1, options)).rejects.toThrow(
      'the topics are orders',
    )
    await expect(cluster.until.consumed('billing', 'orders', options)).rejects.toThrow(
      'group billing to commit all of topic orders, but 1 record is left',
    )
    await expect(cluster.until.members('billing', 1, options)).rejects.toThrow(
      'but there is no such group; there are none',
    )
    await expect(cluster.until.leader('orders', 7, options)).rejects.toThrow('but it has none')
  })
})
