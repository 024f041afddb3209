/** Schema ID validation, with raw requests and with Confluent's serializers for Python. */
import { join } from 'node:path'
import { apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import { KafkaClient } from '@trimaran/test-support/server/kafka-client'
import { startCluster } from '@trimaran/testkit'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { installPythonClients } from '../../compatibility/compat/clients/toolchains.ts'
import { runOk } from '../../support/run.ts'

const { INVALID_RECORD, NONE, NOT_ENOUGH_REPLICAS } = errorCodes
const validatesValues = { 'confluent.value.schema.validation': 'true' }
const eventually = { timeout: 20_000 }
let cluster

function connect(nodeId = 1): KafkaClient {
  const client = new KafkaClient(Number(cluster.brokers[nodeId - 1].split(':').at(-1)))
  onTestFinished(() => client.close())
  return client
}

/** Node 1 leads every topic, except that only node 3 has the registry's. */
async function createTopic(client: KafkaClient, name: string, values = {}, nodeId = 1) {
  const configs = Object.entries(values).map(([key, value]) => ({ name: key, value }))
  const assignments = [{ partitionIndex: 0, brokerIds: [nodeId] }]
  const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }]
  const request = { topics, timeoutMs: 10_000, validateOnly: false }
  const response = await client.request(apis.createTopics, 7, request)
  expect(response.topics[0].errorMessage).toBeNull()
}

/** Calls the registry of node 2, so that the leader has not seen the change. */
async function call(line: string, body?: object) {
  const [method, path] = line.split(' ')
  const response = await fetch(cluster.registryUrls[1] + path, {
    method,
    body: JSON.stringify(body),
  })
  expect(response.status).toBe(200)
  return response.json()
}

async function register(subject: string, name: string): Promise<number> {
  const schema = JSON.stringify({ type: 'record', name, fields: [] })
  return (await call(`POST /subjects/${subject}/versions`, { schema })).id
}

function framed(id: number, text = ''): Buffer {
  const bytes = Buffer.from(`\0....${text}`)
  bytes.writeInt32BE(id, 1)
  return bytes
}

async function produceOnce(client: KafkaClient, name: string, list: object[], options = {}) {
  const { acks = -1, ...batch } = options
  const timed = list.map(each => ({ key: null, timestampMs: Date.now(), ...each }))
  const partitionData = [{ index: 0, records: encodeBatch({ records: timed, ...batch }) }]
  const topicData = [{ name, partitionData }]
  const request = { transactionalId: null, acks, timeoutMs: 5000, topicData }
  return (await client.request(apis.produce, 9, request)).responses[0].partitionResponses[0]
}

/** On a busy machine, the registry may be too slow for the first attempt. */
async function produce(...args: Parameters<typeof produceOnce>) {
  let response
  await expect
    .poll(async () => (response = await produceOnce(...args)).errorCode, eventually)
    .not.toBe(NOT_ENOUGH_REPLICAS)
  return response
}

const codeOf = async (...args: Parameters<typeof produce>) => (await produce(...args)).errorCode

beforeAll(async () => {
  const config = { 'compressed.batches.inspect': 'false' }
  cluster = await startCluster({ nodes: 3, registry: true, config })
  const client = new KafkaClient(Number(cluster.brokers[0].split(':').at(-1)))
  await createTopic(client, '_schemas', { 'cleanup.policy': 'compact' }, 3)
  client.close()
  await call('PUT /config', { compatibility: 'NONE' })
})

afterAll(() => cluster.stop())

test.each(['none', 'zstd'])('one invalid record rejects a batch (%s)', async compression => {
  const [client, topic] = [connect(), `orders-${compression}`]
  await createTopic(client, topic, validatesValues)
  const valid = { value: framed(await register(`${topic}-value`, 'Order')) }
  const foreign = await register('other-value', 'Other')
  const send = (...records) => produce(client, topic, records, { compression })
  const plain = { value: Buffer.from('{"total":10}') }
  expect(await send(valid, plain, valid, { value: Buffer.of() })).toMatchObject({
    errorCode: INVALID_RECORD,
    errorMessage: `The value has no schema ID, which this topic requires. Serialize it with a schema registry serializer, and a schema of subject ${topic}-value. (record 1)`,
    recordErrors: [{ batchIndex: 1 }, { batchIndex: 3 }],
  })
  expect(await send({ value: framed(foreign) }, valid, { value: framed(9999) })).toMatchObject({
    errorCode: INVALID_RECORD,
    errorMessage: expect.stringContaining(`ID ${foreign}, which is not registered under subject`),
    recordErrors: [{ batchIndex: 0 }, { batchIndex: 2 }],
  })
  expect(await send(valid, { value: null })).toMatchObject({ errorCode: NONE, baseOffset: 0 })
})

test.each(['none', 'zstd'])(
  'raw numbers that look like IDs are rejected (%s)',
  async compression => {
    const [client, topic] = [connect(), `numbers-${compression}`]
    await createTopic(client, topic, validatesValues)
    const records = Array.from({ length: 1001 }, (_, at) => ({ value: framed(at + 1) }))
    expect(await produceOnce(client, topic, records, { compression })).toMatchObject({
      errorCode: INVALID_RECORD,
      errorMessage: expect.stringContaining('more than 1000 distinct schema IDs'),
    })
  },
)

test('batches that are too large for one time slice are validated too', async () => {
  const client = connect()
  await createTopic(client, 'large', { ...validatesValues, 'max.message.bytes': '20000000' })
  const large = { value: framed(await register('large-value', 'Large'), 'x'.repeat(9 << 20)) }
  for (const compression of ['none', 'lz4']) {
    expect(await codeOf(client, 'large', [large], { compression })).toBe(NONE)
    const response = await produce(client, 'large', [large, { value: framed(9999) }], {
      compression,
    })
    expect(response.recordErrors).toMatchObject([{ batchIndex: 1 }])
  }
})

test("Redpanda's keys validate record keys, except null keys and those of tombstones", async () => {
  const client = connect()
  const configs = {
    'redpanda.key.schema.id.validation': 'true',
    'redpanda.key.subject.name.strategy': 'TopicRecordNameStrategy',
  }
  await createTopic(client, 'keyed', configs)
  const text = Buffer.from('text')
  const send = (key, value = text) => codeOf(client, 'keyed', [{ key, value }])
  expect(await send(framed(await register('keyed-shop.Key', 'shop.Key')))).toBe(NONE)
  expect(await send(framed(await register('keyed-shop.Misnamed', 'Named')))).toBe(INVALID_RECORD)
  expect(await send(framed(await register('shop.Bare', 'shop.Bare')))).toBe(INVALID_RECORD)
  expect([await send(text), await send(null), await send(text, null)]).toEqual([
    INVALID_RECORD,
    NONE,
    NONE,
  ])
  const resources = [{ resourceType: 2, resourceName: 'keyed', configurationKeys: null }]
  const [result] = (await client.request(apis.describeConfigs, 4, { resources })).results
  const listed = result.configs.filter(({ name }) => /^(confluent|redpanda)\./.test(name))
  expect(Object.fromEntries(listed.map(({ name, value }) => [name, value]))).toEqual(configs)
})

test('an ID is valid from its registration on another node to its permanent deletion', async () => {
  const client = connect()
  await createTopic(client, 'events', validatesValues)
  const send = (id: number) => codeOf(client, 'events', [{ value: framed(id) }])
  let id = await register('events-value', 'Event')
  for (let version = 2; version <= 5; version++) {
    expect(await send(id + 1)).toBe(INVALID_RECORD)
    id = await register('events-value', `Event${version}`)
    expect(await send(id)).toBe(NONE)
  }
  const unused = await register('events-value', 'Unused')
  await call('DELETE /subjects/events-value')
  expect([await send(unused), await send(id)]).toEqual([NONE, NONE])
  await call('DELETE /subjects/events-value?permanent=true')
  await expect.poll(() => send(id), eventually).toBe(INVALID_RECORD)
})

test("Confluent's serializers pass, and plain JSON does not", { timeout: 180_000 }, async () => {
  const client = connect()
  const expected = {}
  for (const topic of ['TopicNameStrategy', 'RecordNameStrategy', 'TopicRecordNameStrategy']) {
    const strategy = `io.confluent.kafka.serializers.subject.${topic}`
    const configs = { ...validatesValues, 'confluent.value.subject.name.strategy': strategy }
    await createTopic(client, topic, configs)
    expected[`${topic} plain`] = 'INVALID_RECORD'
    for (const format of ['avro', 'json', 'protobuf'])
      for (const framing of ['prefix', 'header'])
        expected[`${topic} ${format} ${framing}`] = 'delivered'
  }
  const script = join(import.meta.dirname, 'serializers.py')
  const args = ['-B', script, cluster.bootstrapServers, cluster.registryUrls[1]]
  const { stdout } = await runOk(await installPythonClients(), args)
  expect(JSON.parse(stdout)).toEqual(expected)
})

test('an outage gives a retriable error, keeps the order, and spares known IDs', async () => {
  const [client, other] = [connect(), connect()]
  await createTopic(client, 'outage', validatesValues)
  await createTopic(client, 'plain')
  await createTopic(client, 'unacknowledged', validatesValues)
  // The leader's registry reads these two along with the next one, but no producer has used them.
  const unused = await register('outage-value', 'Unused')
  const unacknowledged = await register('unacknowledged-value', 'Unacknowledged')
  const known = await register('outage-value', 'Known')
  const timestampMs = Date.now()
  const send = (to: KafkaClient, id: number, text: string, attempt = produce) =>
    attempt(to, 'outage', [{ value: framed(id, text), timestampMs }])
  expect(await send(client, known, 'before')).toMatchObject({ errorCode: NONE })

  await cluster.kill(3)
  // Nobody can register now, but the leader cannot tell whether somebody just has.
  const inFlight = Promise.all([
    send(client, 9999, 'first', produceOnce),
    send(client, known, 'second', produceOnce),
  ])
  expect(await inFlight).toMatchObject([
    { errorCode: NOT_ENOUGH_REPLICAS, errorMessage: expect.stringContaining('is unavailable') },
    { errorCode: NOT_ENOUGH_REPLICAS, errorMessage: expect.stringContaining('An earlier batch') },
  ])
  expect(await send(other, unused, 'other', produceOnce)).toMatchObject({ errorCode: NONE })
  expect(await client.produce('plain', 0, 'text')).toMatchObject({ errorCode: NONE })

  const repeating = connect()
  const first = { value: framed(known, 'same'), timestampMs }
  const repeated = await Promise.all([
    produceOnce(repeating, 'outage', [first, { value: framed(9999) }]),
    produceOnce(repeating, 'outage', [{ ...first, timestampMs: timestampMs + 1 }]),
  ])
  expect(repeated[1].errorMessage).toContain('An earlier batch')

  // With acks=0, the broker reports the first batch's error by closing the connection.
  const hasty = connect()
  await Promise.allSettled(
    [9999, unacknowledged].map(id =>
      produceOnce(hasty, 'unacknowledged', [{ value: framed(id) }], { acks: 0 }),
    ),
  )
  const stored = async () => (await other.consume('unacknowledged', 0)).highWatermark
  await expect.poll(stored, { timeout: 5000 }).toBe(1)

  await cluster.restart(3)
  expect(await send(client, 9999, 'first')).toMatchObject({ errorCode: INVALID_RECORD })
  expect(await send(client, known, 'second')).toMatchObject({ errorCode: NONE, baseOffset: 2 })
})
