import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { Admin, Consumer, Producer, stringSerializers } from '@platformatic/kafka'
import { Kafka } from 'kafkajs'
import { type LocalCluster, startCluster } from 'trimaran'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { silentLogCreator } from '../src/cluster/clients/kafkajs-fetch-loop.ts'

let cluster: LocalCluster
beforeAll(async () => {
  cluster = await startCluster()
})
afterAll(() => cluster.stop())
beforeEach(() => cluster.reset())

const connections = (): number =>
  cluster.explain().nodes.reduce((sum, { clients }) => sum + clients, 0)

test('clients of kafkajs and @platformatic/kafka are connected, and closed with each other', async () => {
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const sender = cluster.connect(Producer, { serializers: stringSerializers })
  await sender.send({ messages: [{ topic: 'orders', key: 'a', value: 'b' }] })
  const kafka: Kafka = cluster.connect(Kafka, { clientId: 'shop' })
  expect(await kafka.admin().listTopics()).toContain('orders')
  expect(await cluster.connect(Admin).listTopics()).toContain('orders')
  const consumer = cluster.connect(Consumer, { groupId: 'billing' })
  const stream = await consumer.consume({ topics: ['orders'], mode: 'earliest' })
  for await (const message of stream) {
    expect(String(message.key)).toBe('a')
    break
  }
  expect(connections()).toBeGreaterThan(3)
  await cluster.disconnect()
  await expect.poll(connections).toBe(0)
})

test('a reset closes the clients of the last test', async () => {
  await cluster.connect(Kafka).producer().connect()
  expect(connections()).toBeGreaterThan(0)
  await cluster.reset()
  await expect.poll(connections).toBe(0)
})

test("the caller's options override the test settings key by key", () => {
  const seen: object[] = []
  class FakeKafka {
    constructor(options: { brokers: string[]; retry?: object; ssl?: boolean }) {
      seen.push(options)
    }
    producer(): void {}
    consumer(options: object): void {
      seen.push(options)
    }
    admin(): void {}
    logger(): void {}
  }
  const kafka = cluster.connect(FakeKafka, { retry: { retries: 0 }, ssl: false })
  kafka.consumer({ groupId: 'billing', heartbeatInterval: 7 })
  expect(seen).toMatchObject([
    { brokers: cluster.brokers, retry: { retries: 0, maxRetryTime: 200 }, ssl: false },
    { groupId: 'billing', heartbeatInterval: 7, sessionTimeout: 2000 },
  ])
})

test("Confluent's client gets the kafkajs settings under kafkaJS", () => {
  const seen: object[] = []
  class FakeKafka {
    constructor(options: { kafkaJS?: object }) {
      seen.push(options)
    }
    producer(): void {}
    consumer(): void {}
    admin(): void {}
  }
  cluster.connect(FakeKafka, { kafkaJS: { clientId: 'shop' } })
  expect(seen).toMatchObject([{ kafkaJS: { brokers: cluster.brokers, clientId: 'shop' } }])
})

test('Confluent consumers get test settings that fit their protocol, and the caller wins', () => {
  class FakeKafka {
    producer(): void {}
    consumer(options) {
      return options.kafkaJS
    }
    admin(): void {}
  }
  const settings = (common, own) => cluster.connect(FakeKafka, common).consumer(own)
  expect(settings({}, {})).toMatchObject({ autoCommitInterval: 100, sessionTimeout: 2000 })
  expect(settings({ 'group.protocol': 'consumer' }, {})).not.toHaveProperty('sessionTimeout')
  expect(settings({}, { 'group.protocol': 'CONSUMER' })).not.toHaveProperty('heartbeatInterval')
  expect(settings({}, { kafkaJS: { autoCommitInterval: 7 } }).autoCommitInterval).toBe(7)
  expect(settings({}, { 'heartbeat.interval.ms': 3000 }).sessionTimeout).toBe(9000)
})

test('connect rejects an unknown client class, and lists the supported ones', () => {
  expect(() => cluster.connect(Map)).toThrow('connect: Map is not a supported client class')
  const instance = new Kafka({ brokers: [] }) as unknown as typeof Kafka
  expect(() => cluster.connect(instance)).toThrow('is not a class; pass Kafka from kafkajs')
})

test("an application's own kafkajs consumer stops and leaves its group after losing a node", async () => {
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['support/stopping-consumer-process.ts'],
    {
      cwd: import.meta.dirname,
      timeout: 25_000,
      killSignal: 'SIGKILL',
    },
  )
  expect(stdout).toBe('members: 0\n')
}, 30_000)

test('the logger breaks the infinite fetch loop of a stopped kafkajs consumer', async () => {
  const log = silentLogCreator()
  const fetch = async (): Promise<void> =>
    log({ log: { message: 'consumer not running, exiting' } })
  for (let n = 0; n < 10; n++) await fetch()
  await new Promise(resolve => setImmediate(resolve))
  const loop = async (): Promise<never> => {
    for (;;) await fetch()
  }
  await expect(loop()).rejects.toThrow('still fetching')
})

test('a kafkajs group continues after its coordinator is killed', async () => {
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const consumer = cluster.connect(Kafka).consumer({ groupId: 'billing' })
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: async () => {} })
  await cluster.until.members('billing', 1)
  await cluster.kill(cluster.coordinatorOf('billing') ?? 0)
  await cluster.produce('orders', { key: 'a' })
  await cluster.until.consumed('billing', 'orders', { timeoutMs: 20_000 })
  expect(cluster.lagOf('billing')).toBe(0)
})
