import * as fc from 'fast-check'
import { Kafka } from 'kafkajs'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { startTestServer, type TestServer } from '../src/runners/test-server/test-server.ts'
import { recordPair } from './support/record-arbitraries.ts'

let server: TestServer
beforeAll(async () => {
  server = await startTestServer({ nodes: 1 })
})
afterAll(() => server.stop())

/** Bodies stay text, so that the test cannot round a number. */
async function post(method: string, body: string, status = 200): Promise<string> {
  const { controlUrl, token } = server.addresses
  const headers = { authorization: `Bearer ${token}` }
  const response = await fetch(`${controlUrl}/v1/${method}`, { method: 'POST', headers, body })
  const text = await response.text()
  expect({ status: response.status, text }).toMatchObject({ status })
  return text
}

const assertOutput = (output: string, expected: string, status?: number) =>
  post('assert.exactlyOnce', `{"output":${output},"expected":${expected},"timeoutMs":0.0}`, status)

test('whatever can be produced over HTTP matches itself, and nothing else', async () => {
  const pairs = await fc.sample(recordPair, { seed: 2, numRuns: 500 })
  const [records, others] = [0, 1].map(
    side =>
      `[${pairs.map((pair, at) => `{"timestamp":${at + 1},${pair[side].json.slice(1)}`).join()}]`,
  )
  await post('createTopic', `{"name":"all","records":${records}}`)
  const returned = (await post('records', '{"topic":"all"}')).trim().slice('{"result":'.length, -1)
  expect(JSON.parse(returned).map(record => record.valueBase64)).toEqual(
    pairs.map(([{ bytes }]) => bytes.value?.toString('base64') ?? null),
  )
  await assertOutput('"all"', records)
  await assertOutput('"all"', returned)
  expect(await assertOutput('"all"', others, 409)).toContain('Unexpected (500)')
})

test('numbers are returned as they were written', async () => {
  const value = '{"id":1234567890123456789,"price":10.50,"currency":"€","weight":1.0}'
  await post('createTopic', `{"name":"orders","records":[{"value":${value},"partition":0.0}]}`)
  expect(await post('records', '{"topic":"orders"}')).toContain(`"value":${value}`)
})

test('a row with another 64-bit ID fails, and the message has both IDs', async () => {
  const rows = '[{"id":1234567890123456789,"total":1.0}]'
  await assertOutput(rows, '[{"id":1234567890123456789,"total":1}]')
  expect(await assertOutput(rows, '[{"id":1234567890123456790}]', 409)).toMatch(/789,.*790 /)
})

test('uncertain records have the same encoding', async () => {
  const binary = '{"keyBase64":"/w=="}'
  await post('createTopic', `{"name":"retried","records":[${binary},${binary}]}`)
  expect(await assertOutput('"retried"', `[${binary}]`, 409)).toContain('Repeated')
  await assertOutput('"retried"', `[${binary}],"uncertain":[${binary}]`)
})

test('an expected item that no record can match is invalid input', async () => {
  expect(await assertOutput('"any"', '[{"id":1}]', 400)).toContain('expected[0]: unknown record')
})

const int64Max = '9223372036854775807'
/** The smallest integer that a double rounds. */
const unsafe = '9007199254740993'

test('64-bit numbers in keys, values and headers are stored, returned and matched exactly', async () => {
  const recordWith = (key: string, value: string, header: string): string =>
    `[{"key":{"id":${key}},"value":[${value}],"headerList":[{"key":"h","value":{"id":${header}}}]}]`
  const records = recordWith(int64Max, `-${unsafe}`, unsafe)
  await post('createTopic', '{"name":"ids"}')
  for (const response of [
    await post('produce', `{"topic":"ids","records":${records}}`),
    await post('until.stored', '{"topic":"ids","count":1}'),
  ]) {
    expect(response).toContain(`"value":[-${unsafe}]`)
    expect(JSON.parse(response).result).toMatchObject([
      { key: `{"id":${int64Max}}`, headers: { h: `{"id":${unsafe}}` } },
    ])
  }
  await assertOutput('"ids"', records)
  await assertOutput('"ids"', recordWith('9223372036854775806', `-${unsafe}`, unsafe), 409)
  await assertOutput('"ids"', recordWith(int64Max, '-9007199254740992', unsafe), 409)
  await assertOutput('"ids"', recordWith(int64Max, `-${unsafe}`, '9007199254740992'), 409)
})

const kafka = () => new Kafka({ brokers: [...server.addresses.brokers], logLevel: 0 })

test('64-bit config values are stored exactly, or rejected with their digits', async () => {
  const configs = `{"retention.ms":${int64Max},"retention.bytes":${unsafe},"segment.ms":1e6}`
  await post('createTopic', `{"name":"forever","configs":${configs}}`)
  const admin = kafka().admin()
  const { resources } = await admin
    .describeConfigs({ resources: [{ type: 2, name: 'forever' }], includeSynonyms: false })
    .finally(() => admin.disconnect())
  expect(
    Object.fromEntries(resources[0].configEntries.map(each => [each.configName, each.configValue])),
  ).toMatchObject({ 'retention.ms': int64Max, 'retention.bytes': unsafe, 'segment.ms': '1000000' })
  const tooLarge = '{"name":"other","configs":{"retention.ms":9223372036854775808}}'
  expect(await post('createTopic', tooLarge, 400)).toContain('9223372036854775808')
  const group = `{"group":"g","configs":{"consumer.session.timeout.ms":${unsafe}}}`
  expect(await post('configureGroup', group, 400)).toContain(unsafe)
})

const expecting = (field: string): string => `{"output":"ids","expected":[{"${field}":N}]}`

test.each([
  ['produce', '{"topic":"ids","records":[{"timestamp":N}]}'],
  ['produce', '{"topic":"ids","records":[{"partition":N}]}'],
  ['produce', '{"topic":"ids","records":[{"key":N}]}'],
  ['assert.atLeastOnce', expecting('timestamp')],
  ['assert.atLeastOnce', expecting('offset')],
  ['assert.atLeastOnce', '{"output":"ids","expected":[{}],"uncertain":[{"offset":N}]}'],
  ['clock.advance', '{"byMs":N}'],
  ['until.stored', '{"topic":"ids","count":N}'],
])('%s rejects a number that it would round: %s', async (method, body) => {
  for (const numeral of [unsafe, '1.00000000000000000001'])
    expect(await post(method, body.replace('N', numeral), 400)).toContain(`got ${numeral}`)
})

test('a stored timestamp beyond 2^53 is returned as the nearest double', async () => {
  const configs = `{"message.timestamp.after.max.ms":${int64Max}}`
  await post('createTopic', `{"name":"nanoseconds","configs":${configs}}`)
  const producer = kafka().producer()
  await producer.connect()
  await producer
    .send({ topic: 'nanoseconds', messages: [{ value: 'a', timestamp: 2 ** 60 }] })
    .finally(() => producer.disconnect())
  const { result } = JSON.parse(await post('records', '{"topic":"nanoseconds"}'))
  expect(result).toMatchObject([{ value: 'a', timestamp: 2 ** 60 }])
})
