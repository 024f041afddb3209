import fc from 'fast-check'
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
  const pairs = fc.sample(recordPair, { seed: 2, numRuns: 500 })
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
