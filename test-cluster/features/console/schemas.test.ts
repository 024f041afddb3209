/** The console's schema routes and record decoding, with the built-in and an external registry. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { httpTransport, RegistryClient } from '@trimaran/registry/rest-client'
import { writeFrame } from '@trimaran/schema/wire-format'
import { startCluster } from 'trimaran'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { apiOf, testConsole } from '@trimaran/test-support/console/console-api'

const schemasTopic = 'shop-schemas'
const reads = (topic: string) => ({ allow: ['read'], topic })
const users = {
  reader: { acls: [reads('orders'), reads(schemasTopic)] },
  outsider: { acls: [reads('orders'), { allow: ['describe'], topic: schemasTopic }] },
}
const startSecured = (config = {}) =>
  startCluster({
    nodes: 1,
    console: true,
    registry: true,
    security: { protocol: 'SASL_SSL', users },
    config: { 'schema.registry.topic': schemasTopic, ...config },
  })

async function logIn(cluster, user: string) {
  const { password } = cluster.credentials(user)
  const { token } = await apiOf(cluster.consoleUrl, null).request('login', { user, password })
  return apiOf(cluster.consoleUrl, token)
}

const cluster = await startSecured()
afterAll(() => cluster.stop())
const registry = new RegistryClient(
  httpTransport(cluster.registryUrl, {
    userInfo: `admin:${cluster.credentials().password}`,
    tls: cluster.credentials().kafkajs.ssl,
  }),
)
const [admin, reader, outsider] = await Promise.all(
  ['admin', 'reader', 'outsider'].map(user => logIn(cluster, user)),
)
const register = (subject: string, schema: string, more = {}) =>
  registry.register(subject, { schemaType: 'AVRO', schema, references: [], ...more })
const valueAt = async (api, offset: number) =>
  (await api.request('record', { topic: 'orders', partition: 0, offset })).value
const denied = { status: 403, missing: `READ on topic ${schemasTopic}` }

const references = [{ name: 'Color', subject: 'shop/color', version: 1 }]
await register('shop/color', '{"type":"enum","name":"Color","symbols":["CRIMSON"]}')
await register('orders-value', '["null","Color"]', { references })
await register('orders-value', '["null","Color","int"]', { references })
for (const subject of ['orders-shop.Refund', 'orders-eu-value']) await register(subject, '"int"')
await cluster.createTopic({
  name: 'orders',
  partitions: 1,
  records: [
    { value: writeFrame(2, Buffer.of(2, 0)) },
    { value: writeFrame(5, Buffer.of(0, 8, 128, 1)) },
  ],
})

test('lists the subjects of a topic with their latest versions', async () => {
  expect(await reader.request('schemas', { topic: 'orders' })).toMatchObject({
    registry: 'built-in',
    rows: [
      { subject: 'orders-shop.Refund' },
      { subject: 'orders-value', latest: { version: 2, id: 3, type: 'AVRO', referenceCount: 1 } },
    ],
  })
})

test('describes two versions of a subject and its effective compatibility level', async () => {
  const request = (input: object) =>
    reader.request('schemas/subject', { subject: 'orders-value', ...input })
  expect(await request({ compare: 1 })).toMatchObject({
    versions: [1, 2],
    level: 'BACKWARD',
    isLevelGlobal: true,
    selected: { version: 2, id: 3 },
    compared: { version: 1, id: 2, type: 'AVRO', schema: '["null","Color"]', references },
  })
  await registry.setSetting('compatibility', 'shop/color', 'FULL')
  expect(await request({ subject: 'shop/color' })).toMatchObject({
    level: 'FULL',
    isLevelGlobal: false,
  })
  expect(await request({ version: 9 })).toEqual({
    status: 404,
    error: 'Subject orders-value has no version 9.',
  })
  expect(await request({ subject: 'a' })).toEqual({
    status: 404,
    error: 'Subject a does not exist.',
  })
})

test('a record is decoded as soon as its schema is registered', async () => {
  expect((await valueAt(reader, 1)).problem).toBe('The schema 5 is not in the registry.')
  await register('boxes', 'syntax = "proto3"; message Box { int32 size = 1; }', {
    schemaType: 'PROTOBUF',
  })
  expect(await valueAt(reader, 1)).toMatchObject({ text: '{"size":128}', schema: 'schema 5, Box' })
})

test('schemas require READ on the schemas topic, even after they have been cached', async () => {
  expect((await valueAt(reader, 0)).text).toBe('"CRIMSON"')
  expect(await outsider.request('schemas')).toMatchObject(denied)
  expect(await outsider.request('schemas/subject?subject=orders-value')).toMatchObject(denied)
  expect(await valueAt(outsider, 0)).toMatchObject({
    format: 'binary',
    problem: expect.stringContaining(denied.missing),
  })
  expect((await apiOf(cluster.consoleUrl, null).request('schemas')).status).toBe(401)

  const acl = {
    principal: 'User:outsider',
    permission: 'allow',
    resourceType: 'topic',
    resourceName: schemasTopic,
  }
  await admin.run('create-acl', { ...acl, operations: ['read'] })
  await expect.poll(async () => (await valueAt(outsider, 0)).format).toBe('avro')
  await admin.run('delete-acl', { ...acl, operation: 'read' })
  await expect.poll(() => outsider.request('schemas')).toMatchObject(denied)
  expect((await valueAt(outsider, 0)).format).toBe('binary')
})

/** Has 5,000 subjects, one of which cannot be read. */
async function externalRegistry() {
  const subjects = Array.from({ length: 5000 }, (_, index) => `subject-${5999 - index}`)
  const requests = []
  const server = createServer(({ url }, response) => {
    requests.push(url)
    const body = url === '/subjects' ? subjects : { version: 1, id: 1, schema: '"int"' }
    response.writeHead(url.includes('subject-1001') ? 500 : 200).end(JSON.stringify(body))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const close = () => void server.close().closeAllConnections()
  onTestFinished(close)
  return { url: `http://user:secret@127.0.0.1:${server.address().port}`, requests, close }
}

test('an external registry takes precedence, and its subjects require READ too', async () => {
  const { url, requests } = await externalRegistry()
  await using other = await startSecured({ 'console.schema.registry.url': url })
  await other.createTopic({
    name: 'orders',
    partitions: 1,
    records: [{ value: writeFrame(1, Buffer.of(6)) }],
  })
  const api = await logIn(other, 'outsider')
  expect(await api.request('schemas')).toMatchObject(denied)
  expect(requests).toEqual([])
  expect((await valueAt(api, 0)).text).toBe('3')
  const allowed = await logIn(other, 'reader')
  expect(await allowed.request('schemas?limit=1')).toMatchObject({
    registry: 'external',
    total: 5000,
  })
  await other.createTopic({ name: schemasTopic })
  expect(await allowed.request('schemas?limit=1')).toMatchObject({ total: 5000 })
  expect(await api.request('schemas')).toMatchObject(denied)
})

test('searches 5,000 subjects, loads only one page, and reports registry failures', async () => {
  const { url, requests, close } = await externalRegistry()
  await using plain = await startCluster({ nodes: 1 })
  const { api } = await testConsole({
    bootstrapServers: plain.bootstrapServers,
    settings: { schemaRegistryUrl: url },
  })
  const page = await api.request('schemas', { search: 'SUBJECT-4', offset: 975, limit: 30 })
  expect([page.total, page.rows.length, page.rows[0].subject]).toEqual([1000, 25, 'subject-4975'])
  expect(requests).toHaveLength(26)
  expect((await api.request('schemas?limit=2')).rows).toMatchObject([
    { latest: { id: 1 } },
    { latest: null, problem: 'the registry responded with status 500' },
  ])
  close()
  const failure = await api.request('schemas')
  expect(failure).toMatchObject({ status: 503, error: expect.stringContaining('is unreachable') })
  expect(failure.error).not.toMatch(/secret|127/)
})

test('on an unsecured cluster, local guests can browse schemas and remote guests cannot', async () => {
  await using plain = await startCluster({ nodes: 1, console: true, registry: true })
  const guest = apiOf(plain.consoleUrl, null)
  expect(await guest.request('schemas')).toMatchObject({ registry: 'built-in', rows: [] })
  const proxied = { headers: { 'x-forwarded-for': '192.0.2.1' } }
  for (const path of ['schemas', 'schemas/subject?subject=a'])
    expect(await guest.request(path, undefined, proxied)).toMatchObject({
      status: 403,
      missing: 'READ on topics',
    })
})
