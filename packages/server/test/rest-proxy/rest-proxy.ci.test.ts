import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import { json as readJson } from 'node:stream/consumers'
import { alterQuotas } from '@trimaran/admin/quotas'
import { deleteUser, setCredential } from '@trimaran/admin/users'
import { ClusterClient, partitionForKey, PartitionReader } from '@trimaran/client'
import { loadConfig } from '@trimaran/config/server-config'
import { apis } from '@trimaran/protocol'
import { issueCertificate } from '@trimaran/security/test-certificates'
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { checkExposure } from '../../src/exposure/check.ts'
import {
  authority,
  authorizer,
  call,
  configOf,
  eventually,
  mutualTls,
  openHost,
  start,
  withProtocol,
} from '../registry/support.ts'

vi.setConfig({ testTimeout: 60_000 })
const mechanism = 'SCRAM-SHA-256'
const users = [
  'admin',
  'writer',
  'viewer',
  'local',
  'greedy',
  'rotated',
  'deleted',
  'busy',
  'hasty',
]
const settings = {
  ...authorizer,
  ...withProtocol('SASL_PLAINTEXT'),
  'rest.proxy.listener': 'http://127.0.0.1:0',
  'sasl.enabled.mechanisms': mechanism,
  'connection.failed.authentication.delay.ms': '0',
  'initial.scram.credentials': users
    .map(user => `${mechanism}=[name=${user},password=secret]`)
    .join(';'),
  'initial.acls': [
    ...['writer', 'greedy', 'rotated', 'deleted', 'hasty'].map(
      user => `ALLOW User:${user} WRITE Topic:open`,
    ),
    'ALLOW User:greedy ALL Topic:unborn',
    'ALLOW User:viewer DESCRIBE Topic:open',
    'ALLOW User:viewer WRITE Topic:other',
  ].join(';'),
  'super.users': 'User:admin',
}
// Node 2 creates no topics, and has the least memory for request bodies.
const small = { 'auto.create.topics.enable': 'false', 'memory.limit.bytes': String(256 << 20) }
const hosts = await Promise.all(
  [{}, small].map((own, at) => openHost({ ...settings, ...own, 'node.id': String(at + 1) })),
)
await start(...hosts)
const admin = new ClusterClient({
  bootstrapServers: `127.0.0.1:${hosts[0].endpoints[0].port}`,
  security: { sasl: { mechanism, username: 'admin', password: 'secret' } },
})
afterAll(() => Promise.all([admin.close(), ...hosts.map(each => each.kill())]))

async function createTopic(name: string, numPartitions = 1, values = {}) {
  const configs = Object.entries(values).map(([key, value]) => ({ name: key, value }))
  const topics = [{ name, numPartitions, replicationFactor: 2, assignments: [], configs }]
  await admin.request(apis.createTopics, { topics, timeoutMs: 10_000, validateOnly: false })
  await Promise.all(hosts.map(({ node }) => node.whenImage(image => image.topicsByName.has(name))))
}
// The brokers have this quota once they have the topic.
await alterQuotas(admin, { user: 'hasty' }, [['producer_byte_rate', 10_000]])
await createTopic('open', 2)

/** Sends a GET request, or with a body, a POST request. */
async function send(path: string, body?: object | string, options = {}) {
  const { user = 'admin', password = 'secret', format = 'json', host = hosts[0], ...rest } = options
  const request = (rest.ca ? https : http).request({
    ...rest,
    host: '127.0.0.1',
    port: host.proxy.port,
    path,
    method: body === undefined ? 'GET' : 'POST',
    auth: user && `${user}:${password}`,
    headers: { 'content-type': `application/vnd.kafka.${format}.v2+json`, ...rest.headers },
  })
  request.end(typeof body === 'object' ? JSON.stringify(body) : body)
  const [response] = await once(request, 'response')
  const json = await readJson(response)
  const { statusCode: status, headers } = response
  return { status, headers, json, code: json.error_code ?? status }
}
const codeOf = async (...args: Parameters<typeof send>) => (await send(...args)).code
const values = (...list: unknown[]) => ({ records: list.map(value => ({ value })) })

async function stored(topic: string, partition = 0) {
  const reader = new PartitionReader(admin, { readCommitted: false, maxWaitMs: 10 })
  const position = { topic, partition, nextOffset: 0, highWatermark: -1 }
  reader.assign([position])
  const records = []
  while (position.nextOffset !== position.highWatermark) records.push(...(await reader.poll()))
  return records
}
const storedValues = async (topic: string, partition = 0, encoding = 'utf8') =>
  (await stored(topic, partition)).map(
    ({ value }) => value && Buffer.from(value).toString(encoding),
  )

describe('producing', () => {
  test('JSON is stored compactly with all its digits, in a topic that is created', async () => {
    const body = '{"records": [{"value": {"id": 9007199254740993}}, {"key": "k", "value": null}]}'
    const { headers, json } = await send('/topics/created', body)
    expect(headers['content-type']).toBe('application/vnd.kafka.v2+json')
    expect(json).toEqual({
      offsets: [0, 1].map(offset => ({ partition: 0, offset, error_code: null, error: null })),
      key_schema_id: null,
      value_schema_id: null,
    })
    expect(await storedValues('created')).toEqual(['{"id":9007199254740993}', null])
  })

  test('each offset identifies its record, on any leader and with concurrent requests', async () => {
    await createTopic('keyed', 4)
    const requests = Array.from({ length: 40 }, (_, request) =>
      Array.from({ length: 10 }, (__, key) => ({ key: `k${key}`, value: request * 10 + key })),
    )
    const responses = await Promise.all(requests.map(records => send('/topics/keyed', { records })))
    const logs = await Promise.all([0, 1, 2, 3].map(each => storedValues('keyed', each)))
    const offsets = responses.flatMap(({ json }) => json.offsets)
    expect(logs.flat()).toHaveLength(400)
    requests.flat().forEach(({ key, value }, index) => {
      const { partition, offset } = offsets[index]
      expect(partition).toBe(partitionForKey(Buffer.from(`"${key}"`), 4))
      expect(logs[partition][offset]).toBe(String(value))
    })
    const leader = await admin.broker((await admin.topic('keyed')).partitions[0].leaderId)
    const { topics } = await leader.request(apis.describeProducers, {
      topics: [{ name: 'keyed', partitionIndexes: [0] }],
    })
    expect(topics[0].partitions[0].activeProducers.length).toBeOneOf([...Array(17).keys()].slice(1))
  })

  test('binary records go to the partition of the path or of the record', async () => {
    await createTopic('bytes', 2)
    const records = [{ value: 'AP8=' }, { value: 'AQ', partition: 0 }]
    expect(await codeOf('/topics/bytes/partitions/1', { records }, { format: 'binary' })).toBe(200)
    expect(await storedValues('bytes', 1, 'hex')).toEqual(['00ff'])
    expect(await storedValues('bytes', 0, 'hex')).toEqual(['01'])
  })

  test.for([
    [
      'avro',
      '{"type":"record","name":"A","fields":[{"name":"n","type":"long"}]}',
      '8280808080808020',
    ],
    ['protobuf', 'syntax = "proto3"; message A { int64 n = 1; }', '00088180808080808010'],
    [
      'jsonschema',
      '{"properties":{"n":{"type":"integer"}}}',
      Buffer.from('{"n":9007199254740993}').toString('hex'),
    ],
  ])('%s records are encoded by schema text and by ID', async ([format, schema, payload]) => {
    await createTopic(format)
    const post = (field: string, last = '9007199254740993') =>
      send(`/topics/${format}`, `{${field},"records":[{"value":{"n":${last}}}]}`, { format })
    const text = `"value_schema":${JSON.stringify(schema)}`
    const versions = () =>
      call(hosts[0], `GET /subjects/${format}-value/versions`, { auth: 'admin:secret' })
    expect((await post(text, 'true')).json).toEqual({
      error_code: 42_203,
      message: expect.stringContaining('records[0].value does not match its schema'),
    })
    expect((await versions()).status).toBe(404)
    const { value_schema_id: id } = (await post(text)).json
    expect((await versions()).json).toEqual([1])
    expect((await post(`"value_schema_id":${id}`)).json.value_schema_id).toBe(id)
    const expected = id.toString(16).padStart(10, '0') + payload
    expect(await storedValues(format, 0, 'hex')).toEqual([expected, expected])
  })

  // The expected bytes follow from the JSON and binary encodings in Avro's specification.
  test("Avro values have Avro's JSON encoding", async () => {
    const decimal = { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 }
    const uuid = { type: 'fixed', name: 'U', size: 16, logicalType: 'uuid' }
    const cases = [
      ['bytes', 'test', '0874657374'],
      ['bytes', '\u00ff', '02ff'],
      [{ type: 'fixed', name: 'F', size: 2 }, '\u0000\u00fe', '00fe'],
      [decimal, '12', '043132'],
      [decimal, 12.34, '0404d2'],
      [uuid, 'a'.repeat(16), '61'.repeat(16)],
      [{ type: 'long', logicalType: 'timestamp-millis' }, 1, '02'],
      [['null', 'bytes'], { bytes: 'test' }, '020874657374'],
      [['string', { type: 'map', values: 'string' }], { string: 'a' }, '000261'],
    ]
    const fields = cases.map(([type], at) => ({ name: `f${at}`, type }))
    const value = Object.fromEntries(cases.map(([, json], at) => [`f${at}`, json]))
    const schema = { value_schema: JSON.stringify({ type: 'record', name: 'R', fields }) }
    const post = (own = {}) =>
      send('/topics/encoded', { ...schema, ...values({ ...value, ...own }) }, { format: 'avro' })
    expect((await post()).status).toBe(200)
    const [hex] = await storedValues('encoded', 0, 'hex')
    expect(hex.slice(10)).toBe(cases.map(each => each[2]).join(''))
    expect((await post({ f0: '\u0100' })).json.message).toContain('one character per byte')
  })

  test('a rejected request creates no topic and registers no schema', async () => {
    const avro = { format: 'avro' }
    expect(await codeOf('/topics/absent/partitions/99', values(1))).toBe(40_401)
    await call(hosts[0], 'POST /subjects/absent-value/versions', {
      auth: 'admin:secret',
      body: { schema: '"string"' },
    })
    const body = { key_schema: '"int"', value_schema: '"int"', records: [{ key: 1, value: 1 }] }
    expect((await send('/topics/absent', body, avro)).json).toEqual({
      error_code: 42_205,
      message: expect.stringMatching(/value_schema.*incompatible/),
    })
    const subjects = await call(hosts[0], 'GET /subjects', { auth: 'admin:secret' })
    expect(subjects.json).not.toContain('absent-key')
    expect(await codeOf('/topics/absent')).toBe(40_401)
  })

  test("schemas and their records are limited by the proxy's share of the memory", async () => {
    const post = (schema: object, value: unknown, host, user = 'admin') =>
      send('/topics/limited', { ...schema, ...values(value) }, { format: 'avro', host, user })
    await createTopic('limited')
    const long = { value_schema: JSON.stringify({ type: 'string', note: 'x'.repeat(30_000) }) }
    const short = { value_schema: '"string"' }
    const { value_schema_id: id } = (await post(long, 'a', hosts[0])).json
    for (const schema of [long, { value_schema_id: id }])
      expect((await post(schema, 'a', hosts[1])).code).toBe(413)
    expect((await post(short, 'x'.repeat(100_000), hosts[0])).code).toBe(200)
    expect((await post(short, 'x'.repeat(100_000), hosts[1])).json).toEqual({
      error_code: 413,
      message: expect.stringMatching(/records\[0\]\.value.*memory\.limit\.bytes/),
    })
    // The ACLs are checked before the schema is parsed.
    expect((await post({ value_schema: '{' }, 'a', hosts[0], 'writer')).code).toBe(40_301)
  })

  test('a record that is too large fails alone, and a request with no success is an error', async () => {
    await createTopic('small', 1, { 'max.message.bytes': '1000' })
    const [fits, large] = ['a'.repeat(600), 'b'.repeat(2000)]
    const { status, json } = await send('/topics/small', values(fits, large, fits, fits))
    expect(status).toBe(200)
    expect(json.offsets.map(({ offset }) => offset)).toEqual([0, null, 1, 2])
    expect(json.offsets[1]).toMatchObject({
      error_code: 50_002,
      error: expect.stringContaining('MESSAGE_TOO_LARGE'),
    })
    expect(await codeOf('/topics/small', values(large))).toBe(422)
    expect(await stored('small')).toHaveLength(3)
  })

  test('the record for which the broker rejects a batch is distinguished from the rest', async () => {
    await createTopic('compacted', 1, { 'cleanup.policy': 'compact' })
    const { json } = await send('/topics/compacted', { records: [{ key: 1 }, { value: 2 }] })
    expect(json.message).toMatch(/^No record was acknowledged\. records\[1\]/)
    expect(json.offsets.map(each => each.error_code)).toEqual([50_003, 50_002])
  })

  test('an invalid request gets its own error, and writes nothing', async () => {
    await createTopic('untouched')
    const avro = { format: 'avro' }
    const outside = { records: [{ value: 1 }, { partition: 1 }] }
    for (const [body, options, code, message] of [
      [values('AA==', 'no base64!'), { format: 'binary' }, 422, 'records[1].value'],
      [outside, {}, 40_402, 'records[1]'],
      [values(1), avro, 42_202, 'records[0].value'],
      [{ value_schema: '"int"', records: [{ key: 1 }] }, avro, 42_201, 'records[0].key'],
      [{ ...values(1), value_schema: '"none"' }, avro, 42_205, 'value_schema'],
      [{ ...values(1), value_schema_id: 999 }, avro, 42_205, 'ID 999'],
      [{ ...values(1), value_schema_id: 1 }, {}, 422, 'uses none'],
      [values('test'), { headers: { 'content-type': 'application/json' } }, 415, 'json.v2+json'],
      [values(1), { headers: { 'content-encoding': 'gzip' } }, 415, 'Content-Encoding'],
      [values(1), { headers: { origin: 'https://example.com' } }, 403, 'Cross-site'],
      [values(1), { headers: { host: 'example.com' } }, 421, 'host name'],
    ])
      expect((await send('/topics/untouched', body, options)).json).toEqual({
        error_code: code,
        message: expect.stringContaining(message),
      })
    expect(await stored('untouched')).toEqual([])
    expect(await codeOf('/topics/never', values('!'), { format: 'binary' })).toBe(422)
    expect(await codeOf('/topics/never', values(1), { host: hosts[1] })).toBe(40_401)
    expect(await codeOf('/topics/a%20b', values(1))).toBe(422)
  })
})

test('listings show what the user may describe, and other APIs get an explanation', async () => {
  const get = async (path: string, user = 'writer') => (await send(path, undefined, { user })).json
  expect(await get('/topics')).toEqual(['open'])
  expect(await get('/brokers')).toEqual({ brokers: [1, 2] })
  const partitions = await get('/topics/open/partitions')
  const { leader } = partitions[1]
  const replicas = expect.arrayContaining([{ broker: leader, leader: true, in_sync: true }])
  expect(await get('/topics/open/partitions/1')).toEqual({ partition: 1, leader, replicas })
  const configs = { 'cleanup.policy': 'delete' }
  expect(await get('/topics/open', 'admin')).toMatchObject({ name: 'open', configs, partitions })
  expect(await get('/topics/open')).toMatchObject({ error_code: 40_301 })
  expect(await get('/topics/open/partitions/2')).toMatchObject({ error_code: 40_402 })
  expect(await get('/topics/missing', 'admin')).toMatchObject({ error_code: 40_401 })
  expect((await send('/consumers/group', {})).json.message).toMatch(/^Consuming over HTTP/)
  expect((await get('/v3/clusters')).message).toMatch(/^The v3 API/)
  expect(await codeOf('/topics', {})).toBe(405)
})

describe('access', () => {
  const produceAs = (user: string, options = {}) =>
    codeOf('/topics/open', values(1), { user, ...options })

  test('the ACLs of the topic and of the registry apply', async () => {
    const anonymous = await send('/topics/open', values(1), { user: '' })
    expect(anonymous.headers['www-authenticate']).toBe('Basic realm="REST Proxy"')
    expect(await produceAs('writer', { password: 'wrong' })).toBe(40_101)
    expect(await produceAs('writer')).toBe(200)
    expect(await produceAs('viewer')).toBe(40_301)
    expect(await codeOf('/topics/hidden', values(1), { user: 'writer' })).toBe(40_301)
    const body = { ...values(1), value_schema: '"int"' }
    expect(await codeOf('/topics/open', body, { format: 'avro' })).toBe(200)
    expect(await codeOf('/topics/open', body, { format: 'avro', user: 'writer' })).toBe(40_301)
  })

  test("ACLs apply to the client's own address", { tags: 'needs-linux' }, async () => {
    const acl = { resourceType: 2, resourceName: 'open', resourcePatternType: 3, operation: 4 }
    await admin.request(apis.createAcls, {
      creations: [{ ...acl, permissionType: 3, principal: 'User:local', host: '127.0.0.2' }],
    })
    await expect.poll(() => produceAs('local', { localAddress: '127.0.0.2' }), eventually).toBe(200)
    expect(await produceAs('local')).toBe(40_301)
  })

  test('a changed password and a deleted user lose their pooled producers', async () => {
    const both = () => Promise.all([produceAs('rotated'), produceAs('deleted')])
    expect(await both()).toEqual([200, 200])
    await setCredential(admin, 'rotated', { mechanism, password: 'new', iterations: 4096 })
    await deleteUser(admin, 'deleted', [mechanism])
    // This is far below the 30 s for which a login is cached.
    await expect.poll(both, { timeout: 5000 }).toEqual([40_101, 40_101])
    expect(await produceAs('rotated', { password: 'new' })).toBe(200)
  })

  test('a user over its quota gets 429, and others do not', async () => {
    await alterQuotas(admin, { user: 'greedy' }, [['producer_byte_rate', 1000]])
    const post = () => send('/topics/open', values('x'.repeat(200_000)), { user: 'greedy' })
    await expect.poll(async () => (await post()).status, eventually).toBe(429)
    expect(Number((await post()).headers['retry-after'])).toBeGreaterThan(100)
    expect(await produceAs('writer')).toBe(200)
    expect(await codeOf('/topics/unborn', values(1), { user: 'greedy' })).toBe(42_901)
    expect(await codeOf('/topics/unborn')).toBe(40_401)
  })

  test('a request quota delays requests that never produce', async () => {
    await alterQuotas(admin, { user: 'busy' }, [['request_percentage', 0.0001]])
    const durationMs = async () => {
      const startMs = performance.now()
      expect(await produceAs('busy')).toBe(40_301)
      return performance.now() - startMs
    }
    await durationMs()
    await expect.poll(durationMs, { timeout: 5000 }).toBeGreaterThan(500)
  })

  test('a waiting request is dropped when its client disconnects', async () => {
    const path = '/topics/open/partitions/1'
    const post = (value: string, own = {}) => send(path, values(value), { user: 'hasty', ...own })
    // This exceeds the quota's window of 10 s by 3 s, for which the next requests wait.
    await post('x'.repeat(130_000))
    await expect(post('abandoned', { signal: AbortSignal.timeout(1500) })).rejects.toThrow(
      'aborted',
    )
    expect((await post('retried')).status).toBe(200)
    expect((await post('last')).status).toBe(200)
    expect(await storedValues('open', 1)).not.toContain('"abandoned"')
  })

  test('a client certificate gives the principal, and schemas need a registry', async () => {
    const host = await openHost({
      ...mutualTls,
      ...authorizer,
      'schema.registry.listener': '',
      'rest.proxy.listener': 'https://127.0.0.1:0',
      'super.users': 'User:CN=alice',
    })
    onTestFinished(() => host.kill())
    await start(host)
    const as = (subject: string, format = 'json') => {
      const { key, certificate: cert } = issueCertificate(authority, { subject })
      return { host, ca: authority.certificate, key, cert, format }
    }
    expect(await codeOf('/topics/a', values(1), as('alice'))).toBe(200)
    expect(await codeOf('/topics/a', values(1), as('bob'))).toBe(40_301)
    const { json } = await send(
      '/topics/a',
      { ...values(1), value_schema_id: 1 },
      as('alice', 'avro'),
    )
    expect(json.message).toContain('Set schema.registry.listener')
  })
})

test('large bodies are rejected, and one user cannot take all the memory for them', async () => {
  const host = hosts[1]
  expect(await codeOf('/topics/open', values('x'.repeat(4 << 20)), { host })).toBe(413)
  const headers = { 'content-length': 4 << 20 }
  const target = { host: '127.0.0.1', port: host.proxy.port, path: '/topics/open', headers }
  const upload = http.request({ ...target, method: 'POST', auth: 'writer:secret' })
  upload.on('error', () => {}).flushHeaders()
  const post = (user: string) => send('/topics/open', values(1), { host, user })
  await expect
    .poll(() => post('writer'), eventually)
    .toMatchObject({
      code: 50_301,
      headers: { 'retry-after': '1' },
    })
  expect((await post('admin')).status).toBe(200)
  upload.destroy()
  await expect.poll(() => post('writer'), eventually).toMatchObject({ status: 200 })
})

test('the proxy is off by default, and does not take the passwords of a TLS listener in plaintext', async () => {
  expect(configOf().proxyListener).toBeNull()
  const environment = { KAFKA_REST_PROXY_LISTENER: 'http://:8082' }
  expect(loadConfig({ environment }).proxyListener).toMatchObject({ port: 8082 })
  const exposed = {
    ...mutualTls,
    ...settings,
    ...withProtocol('SASL_SSL'),
    'listener.name.client.ssl.client.auth': 'none',
    'rest.proxy.listener': 'http://0.0.0.0:8082',
  }
  const findings = async (own = {}) =>
    (await checkExposure(configOf({ ...exposed, ...own }))).findings.map(({ id }) => id)
  expect(await findings()).toContain('proxy-plaintext-passwords')
  const consent = { 'rest.proxy.allow.plaintext': 'true' }
  expect(await findings(consent)).not.toContain('proxy-plaintext-passwords')
})

test('a record is not acknowledged while too few replicas are in sync', async () => {
  await createTopic('durable', 2, { 'min.insync.replicas': '2' })
  const { partitions } = await admin.topic('durable')
  const { partitionIndex } = partitions.find(({ leaderId }) => leaderId === 1)
  const post = () => send(`/topics/durable/partitions/${partitionIndex}`, values(1))
  expect((await post()).status).toBe(200)
  await hosts[1].kill()
  expect(await post()).toMatchObject({
    status: 500,
    json: { offsets: [{ offset: null, error_code: 50_003 }] },
  })
})
