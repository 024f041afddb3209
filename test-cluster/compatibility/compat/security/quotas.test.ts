import { startCluster } from 'trimaran'
import { apis } from '@trimaran/protocol'
import { KafkaConnection } from 'trimaran/client'
import { afterAll, expect, test } from 'vitest'
import { kafkaJs } from '../../../support/kafkajs.ts'
import { kcatConsume, hasKcat, kcatProduce } from '../../../support/kcat.ts'

const cluster = await startCluster({
  nodes: 1,
  config: { 'group.initial.rebalance.delay.ms': '0' },
})
afterAll(() => cluster.stop())
const brokers = cluster.bootstrapServers
const [host = '', port] = brokers.split(':')
const connect = () => KafkaConnection.connect({ host, port: Number(port), clientId: 'admin' })
const admin = await connect()
afterAll(() => admin.close())

async function setQuotas(clientId: string, quotas: Record<string, number>): Promise<void> {
  const entity = [{ entityType: 'client-id', entityName: clientId }]
  const ops = Object.entries(quotas).map(([key, value]) => ({ key, value, remove: false }))
  const request = { entries: [{ entity, ops }], validateOnly: false }
  expect((await admin.request(apis.alterClientQuotas, request)).entries[0]?.errorCode).toBe(0)
}

async function timed<T>(work: () => Promise<T>): Promise<{ result: T; elapsedMs: number }> {
  const startMs = performance.now()
  const result = await work()
  return { result, elapsedMs: performance.now() - startMs }
}

const value = 'x'.repeat(10_000)

test.skipIf(!hasKcat)(
  'librdkafka is slowed down in both directions, and loses nothing',
  async () => {
    await cluster.createTopic({ name: 'lines', partitions: 1 })
    await setQuotas('kcat', { producer_byte_rate: 100_000, consumer_byte_rate: 100_000 })
    const options = ['-X', 'client.id=kcat', '-X', 'batch.num.messages=1']
    // The first 100 records are the burst.
    const sent = await timed(() =>
      kcatProduce(brokers, 'lines', `${value}\n`.repeat(112), ...options),
    )
    const read = await timed(() => kcatConsume(brokers, 'lines', '-X', 'client.id=kcat'))
    expect(read.result).toHaveLength(112)
    expect(Math.min(sent.elapsedMs, read.elapsedMs)).toBeGreaterThan(850)
  },
)

test('kafkajs gets its response immediately, although the throttle time exceeds its timeout', async () => {
  await cluster.createTopic({ name: 'large', partitions: 1 })
  await setQuotas('trimaran-tests', { producer_byte_rate: 10 })
  const producer = kafkaJs([brokers]).producer()
  await producer.connect()
  const [sent] = await producer.send({ topic: 'large', messages: [{ value }] })
  expect(sent).toMatchObject({ errorCode: 0, baseOffset: '0' })
  await producer.disconnect()
})

test('topic creations above the mutation rate are rejected', async () => {
  await setQuotas('admin', { controller_mutation_rate: 0.1 })
  const own = await connect()
  const topics = ['a', 'b'].map(name => {
    return { name, numPartitions: 2, replicationFactor: 1, assignments: [], configs: [] }
  })
  const request = { topics, timeoutMs: 10_000, validateOnly: false }
  const response = await own.request(apis.createTopics, request).finally(() => own.close())
  expect(response.topics.map(({ errorCode }) => errorCode)).toEqual([0, 89])
  expect(response.throttleTimeMs).toBeGreaterThan(0)
})

test('a limit on connections that is set while the node runs holds for the next client', async () => {
  const configs = [{ name: 'max.connections.per.ip', value: '1', configOperation: 0 }]
  const resources = [{ resourceType: 4, resourceName: '', configs }]
  await admin.request(apis.incrementalAlterConfigs, { resources, validateOnly: false })
  await expect(connect()).rejects.toThrow(/closed|reset/i)
})
