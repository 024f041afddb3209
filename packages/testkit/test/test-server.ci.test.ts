import { connect } from 'node:net'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { GroupMember, withClient } from '@trimaran/client'
import { apis } from '@trimaran/protocol'
import { parseSchema } from '@trimaran/schema/parse'
import { clusterMethods } from '../src/cluster/api/methods.ts'
import { startTestServer, type TestServer } from '../src/runners/test-server/test-server.ts'

let server: TestServer
let document
const called = new Set<string>()
const topic = 'orders'

function validate(content, json: unknown): void {
  const text = JSON.stringify(content['application/json'].schema)
  parseSchema('JSON', { text, references: [] }).encode(JSON.stringify(json))
}

/** Also checks the response, and an accepted request, against the OpenAPI document. */
async function post(method: string, body: unknown = {}, init: RequestInit = {}) {
  const { controlUrl, token } = server.addresses
  const response = await fetch(`${controlUrl}/v1/${method}`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}` },
    body: typeof body === 'string' ? body : JSON.stringify(body),
    ...init,
  })
  const json = await response.json()
  const { content } = response.ok
    ? document.paths[`/v1/${method}`].post.responses[200]
    : document.components.responses.Error
  validate(content, json)
  if (response.ok) validate(document.paths[`/v1/${method}`].post.requestBody.content, body)
  called.add(method)
  return { status: response.status, ...json }
}

async function call(method: string, body?: object) {
  const { error, result } = await post(method, body)
  expect(error).toBeUndefined()
  return result
}

const clientMetadata = () =>
  withClient({ bootstrapServer: server.addresses.bootstrapServers }, client => client.metadata([]))

beforeAll(async () => {
  server = await startTestServer({ logDirs: 2, registry: true })
  document = await (await fetch(`${server.addresses.controlUrl}/openapi.json`)).json()
})
afterAll(() => server.stop())
beforeEach(async () => {
  await call('reset')
  await call('createTopic', { name: topic, configs: { 'cleanup.policy': 'compact,delete' } })
})

test.each([
  ['faults.inject', { name: 'lost' }, 400, 'lost-produce-response'],
  ['faults.inject', { name: 'eviction', groupId: 'g' }, 400, "use 'group'"],
  ['failNext', { api: 'zzz', delayMs: 1 }, 400, 'produce'],
  ['failNext', { api: 'produce', error: 'NOPE' }, 400, 'NOT_ENOUGH_REPLICAS'],
  ['failNext', { api: 'produce', error: 'UNKNOWN_MEMBER_ID' }, 400, 'NOT_ENOUGH_REPLICAS'],
  [
    'failNext',
    { api: 'produce', delayMs: 1, topik: 'a' },
    400,
    "unknown option 'topik', use 'topic'",
  ],
  ['failNext', { api: 'produce', delayMs: 1, topic: null }, 400, 'topic must be a topic name'],
  ['failNext', { api: 'produce', delayMs: 1.5 }, 400, 'delayMs must be an integer'],
  ['failNext?topic=a', { api: 'produce', delayMs: 1 }, 404, 'unknown path'],
  ['stop', {}, 400, 'nodeId is missing'],
  ['kill', { nodeId: 9 }, 400, '9'],
  ['partition', { groups: [[1], [9]] }, 400, '9'],
  ['hold.drop', { id: 99 }, 400, 'no hold 99'],
  ['reset', '{', 400, 'not valid JSON'],
  ['reset', 'null', 400, 'object'],
  ['reset', '{"__proto__":{}}', 400, "unknown option '__proto__'"],
  ['reset', ' '.repeat(3 << 20), 413, 'exceeds'],
  ['constructor', {}, 404, 'faults.inject'],
  ['produce', { topic, records: [{ key: 'a' }, { keyBase64: '!' }] }, 400, 'Base64'],
  ['produce', { topic, records: Array.from({ length: 200_000 }, () => ({})) }, 400, 'at most'],
  ['produce', `{"records":[{"value":${'['.repeat(1e5)}${']'.repeat(1e5)}}]}`, 400, 'nested'],
  ['produce', { topic, records: [{ key: 'a', value: 'x'.repeat(1_500_000) }] }, 400, 'TOO_LARGE'],
  [
    'produceAborted',
    { topic, records: [{ key: 'a', value: 'x'.repeat(1_500_000) }] },
    400,
    'TOO_LARGE',
  ],
  ['produce', { topic, records: [{ value: 'no key' }] }, 400, 'INVALID_RECORD'],
  ['advertise', { brokers: ['localhost:1', 'localhost:2', 'localhost:0'] }, 400, 'localhost:0'],
  ['until.stored', { topic, count: 1, timeoutMs: 1 }, 504, topic],
])('a rejected %s changes nothing (%#)', async (method, body, status, message) => {
  expect(await post(method, body)).toMatchObject({
    status,
    error: { message: expect.stringContaining(message) },
  })
  expect(await call('records', { topic })).toEqual([])
  expect(await call('faults.status')).toBeNull()
  expect((await post('failure.hits', { id: 0 })).status).toBe(400)
})

test('a call needs the token, POST and a bounded body', async () => {
  for (const headers of [{}, { authorization: 'Bearer wrong' }])
    expect((await post('reset', {}, { headers })).status).toBe(401)
  expect((await post('reset', {}, { method: 'PUT' })).status).toBe(405)
  const chunked = { body: new Blob([' '.repeat(3 << 20)]).stream(), duplex: 'half' }
  expect((await post('reset', {}, chunked)).status).toBe(413)
  expect(await call('topicNames')).toEqual([topic])
  await expect(startTestServer({ token: '' })).rejects.toThrow('token')
})

test('a client that closes the connection can send all of an oversized body, and gets 413', async () => {
  const { controlUrl, token } = server.addresses
  const { hostname, port } = new URL(controlUrl)
  const body = Buffer.alloc(20 << 20, ' ')
  const headers = `authorization: Bearer ${token}\r\nconnection: close\r\ncontent-length: ${body.length}`
  const socket = connect(Number(port), hostname)
  const response = socket.toArray()
  socket.write(`POST /v1/reset HTTP/1.1\r\nhost: ${hostname}\r\n${headers}\r\n\r\n`)
  expect(await new Promise(resolve => socket.write(body, resolve))).toBeFalsy()
  expect(String(Buffer.concat(await response))).toMatch(/^HTTP\/1.1 413/)
})

test('a value that is nested too deeply for JSON libraries is returned as text', async () => {
  const value = `${'['.repeat(20_000)}${']'.repeat(20_000)}`
  await call('produce', { topic, records: [{ key: 'a', value }] })
  expect(await call('records', { topic })).toMatchObject([{ value }])
})

test('concurrent calls are limited, and reset ends them', async () => {
  const id = await call('holdNext', { api: 'produce' })
  const calls = Array.from({ length: 129 }, () => post('hold.arrived', { id }))
  expect((await Promise.race(calls)).status).toBe(429)
  await call('reset')
  await Promise.all(calls)
})

test('createTopic stores its records', async () => {
  await call('createTopic', { name: 'input', records: [{ key: 'a', valueBase64: '/wA=' }] })
  expect(await call('records', { topic: 'input' })).toMatchObject([{ valueBase64: '/wA=' }])
})

test('a broken guarantee and a fault that never fired are assertion failures', async () => {
  await call('produceTwice', { topic, records: [{ key: 'a', value: { id: 1 } }] })
  const expected = [{ value: { id: 1 } }]
  await call('assert.atLeastOnce', { output: topic, expected })
  expect((await post('assert.exactlyOnce', { output: topic, expected })).status).toBe(409)
  expect((await post('assert.atLeastOnce', { output: [1], expected: [1, 2] })).status).toBe(409)
  await call('faults.inject', { name: 'eviction' })
  expect((await post('faults.verify')).status).toBe(409)
})

test('faults.verifyFired reports the faults since the last reset that never fired', async () => {
  await call('cutOff', { clientId: 'before-the-reset' })
  await call('reset')
  await call('holdNext', { api: 'produce', optional: true })
  await call('faults.verifyFired')
  await call('failNext', { api: 'metadata', delayMs: 1, clientId: 'trimaran-cly' })
  await clientMetadata()
  expect(await post('faults.verifyFired')).toMatchObject({
    status: 409,
    error: { message: expect.stringMatching(/^failNext.*never fired.*clients trimaran-cli/s) },
  })
})

test('advertised addresses survive restart and reset, and the server does not use them', async () => {
  const ports = server.addresses.brokers.map(address => Number(address.split(':')[1]))
  // Each node advertises the port of the next one, so connecting to it would reach the wrong node.
  const rotated = [...ports.slice(1), ports[0]]
  await call('advertise', { brokers: rotated.map(port => `localhost:${port}`) })
  await call('kill', { nodeId: 1 })
  await call('reset')
  const { brokers } = await clientMetadata()
  expect(brokers.toSorted((a, b) => a.nodeId - b.nodeId).map(({ port }) => port)).toEqual(rotated)
  await call('createTopic', { name: topic })
  await call('produce', { topic, records: [{ valueBase64: '/wA=' }] })
  expect(await call('records', { topic })).toMatchObject([{ valueBase64: '/wA=' }])
  const registered = await fetch(`${server.addresses.registryUrl}/subjects/a/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"string"' }),
  })
  expect(registered.status).toBe(200)
  await call('advertise', { brokers: server.addresses.brokers })
})

test('the OpenAPI document describes every method of the test kit, and each one works', async () => {
  called.clear()
  const [group, nodeId, records] = ['billing', 3, [{ key: 'a' }]]
  const each = async (methods: string, body?: object) => {
    for (const method of methods.split(' ')) await call(method, body)
  }
  await each('reset addresses waitMs timing explain nodeIds controller topicNames groupIds')
  await call('advertise', { brokers: server.addresses.brokers })
  await call('setWaitMs', { waitMs: 20_000 })
  await call('createTopic', { name: topic, configs: { 'cleanup.policy': 'compact,delete' } })
  await each('produce produceAborted', { topic, records })
  await each('assert.atLeastOnce assert.exactlyOnce assert.orderedByKey assert.finalValues', {
    output: topic,
    expected: [{ key: 'a', value: null }],
  })
  // The offset varies, because the abort marker is written asynchronously and may be repeated.
  const { offset } = (await call('produceTwice', { topic, records })).at(-1)
  await call('until.stored', { topic, count: 3 })
  await each('records compact expire', { topic })
  await each('leaderOf moveLeader until.leader', { topic, partition: 0 })
  await each('events.all events.until', { filter: { topic } })

  await call('requests.record')
  const failure = await call('failNext', { api: 'metadata', delayMs: 1, clientId: 'trimaran-cli' })
  await clientMetadata()
  await each('failure.happened failure.hits failure.left', { id: failure })
  const unused = await call('cutOff', { clientId: 'other', optional: true })
  await each('failure.left failure.cancel', { id: unused })
  for (const ending of ['hold.release', 'hold.drop']) {
    const id = await call('holdNext', { api: 'metadata', clientId: 'trimaran-cli' })
    await Promise.all([clientMetadata(), each(`hold.arrived ${ending}`, { id })])
  }
  expect(await call('requests.all', { api: 'metadata' })).not.toEqual([])

  await call('configureGroup', { group, configs: { 'share.auto.offset.reset': 'earliest' } })
  await call('faults.inject', { name: 'crash-after-commit' })
  await withClient({ bootstrapServer: server.addresses.bootstrapServers }, async client => {
    const member = new GroupMember(client, group, [topic])
    await member.join()
    // The fault waits for a delivery before the commit.
    const leader = await client.broker(await call('leaderOf', { topic, partition: 0 }))
    const partitions = [{ partition: 0, fetchOffset: offset, partitionMaxBytes: 1024 }]
    const limits = { maxWaitMs: 0, minBytes: 1, maxBytes: 1024, isolationLevel: 0 }
    const fetched = await leader.requestVersion(apis.fetch, 11, {
      ...limits,
      maxWaitMs: 15_000,
      topics: [{ topic, partitions }],
    })
    expect(fetched.responses[0].partitions[0].errorCode).toBe(0)
    expect(fetched.responses[0].partitions[0].records.length).toBeGreaterThan(0)
    await call('until.members', { group, count: 1 })
    await each('membersOf lagOf coordinatorOf evict', { group })
    await member.leave()
    const topics = [
      {
        name: topic,
        partitions: [{ partitionIndex: 0, committedOffset: offset + 1, committedMetadata: '' }],
      },
    ]
    const request = { groupId: group, generationIdOrMemberEpoch: -1, memberId: '', topics }
    await (await client.coordinator(group)).requestVersion(apis.offsetCommit, 8, request)
    expect(await call('faults.status')).toMatchObject({ state: 'crashed' })
    await call('faults.recover')
    // `settle` waits for the first fetch of the restarted application.
    await (await client.anyBroker()).requestVersion(apis.fetch, 11, { ...limits, topics: [] })
  })
  await each('faults.list faults.settle faults.verify faults.verifyFired')
  await each('until.consumed deleteGroup', { group })
  await call('transactionCoordinatorOf', { transactionalId: 'a' })
  await call('deleteTopic', { name: topic })

  await call('clock.advance', { byMs: 10 })
  await call('clock.jump', { toMs: await call('clock.nowMs') })
  await call('partition', { groups: [[1, 2], [3]] })
  await call('partitionOneWay', { from: [3], to: [1] })
  await call('heal')
  await each('pause resume kill restart stop restart', { nodeId })
  const [, path] = await call('logDirs.paths', { nodeId })
  await each('logDirs.fail logDirs.repair logDirs.replace', { nodeId, path })
  await each('addVoter removeVoter', { nodeId: await call('addNode') })

  const paths = [...called].map(method => `/v1/${method}`)
  expect(new Set(Object.keys(document.paths))).toEqual(
    new Set(['/livez', '/openapi.json', ...paths]),
  )
  expect(Object.keys(clusterMethods).filter(method => !called.has(method))).toEqual([
    // `addresses` replaces the first five, and the others are useful only in JavaScript.
    'brokers',
    'bootstrapServers',
    'registryUrl',
    'registryUrls',
    'clusterId',
    'credentials',
    'connect',
    'endWaitsIn',
    'faults.call',
    'faults.progress',
  ])
}, 60_000)
