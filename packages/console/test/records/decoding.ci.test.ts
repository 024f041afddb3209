import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { create, toBinary } from '@bufbuild/protobuf'
import { BinaryWriter } from '@bufbuild/protobuf/wire'
import { FileDescriptorProtoSchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt'
import {
  consumerGroupMetadataRecord,
  encodeOffsetCommitKey,
  shareUpdateRecord,
  streamsGroupRecordSchemas,
} from '@trimaran/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { RecordDecoder } from '../../src/records/decoding.ts'
import { Matcher } from '../../src/records/rows.ts'
import { Schemas } from '../../src/records/schema-sources.ts'

const field = (name: string, number: number, type: number, more = {}) => ({
  name,
  number,
  type,
  label: 1,
  jsonName: name,
  ...more,
})
const moneyFile = {
  name: 'money.proto',
  syntax: 'proto3',
  package: 'shop',
  messageType: [{ name: 'Money', field: [field('cents', 1, 3)] }],
}
const orderFile = {
  name: 'order.proto',
  syntax: 'proto3',
  package: 'shop',
  dependency: ['money.proto', 'google/protobuf/timestamp.proto', 'confluent/meta.proto'],
  messageType: [
    {
      name: 'Order',
      field: [
        field('order_id', 1, 3),
        field('total', 2, 11, { typeName: '.shop.Money' }),
        field('at', 3, 11, { typeName: '.google.protobuf.Timestamp' }),
        field('parts', 4, 11, { typeName: '.shop.Order', label: 3 }),
      ],
      nestedType: [
        {
          name: 'TagsEntry',
          options: { mapEntry: true },
          field: [field('key', 1, 9), field('value', 2, 9)],
        },
        { name: 'Note', field: [field('text', 1, 9)] },
      ],
    },
  ],
}
const orderText = `syntax = "proto3";
  package shop;
  import "money.proto";
  import "google/protobuf/timestamp.proto";
  message Order {
    int64 order_id = 1;
    Money total = 2;
    google.protobuf.Timestamp at = 3;
    repeated Order parts = 4;
    message Note { string text = 1; }
  }`
const descriptor = (file: object) =>
  Buffer.from(
    toBinary(FileDescriptorProtoSchema, create(FileDescriptorProtoSchema, file)),
  ).toString('base64')
const descriptorSet = toBinary(
  FileDescriptorSetSchema,
  create(FileDescriptorSetSchema, { file: [moneyFile, orderFile] }),
)
const order = new BinaryWriter()
  .tag(1, 0)
  .int64(7314510714175488123n)
  .tag(2, 2)
  .bytes(Uint8Array.of(8, 5))
  .finish()
const orderJson = '{"order_id":"7314510714175488123","total":{"cents":"5"},"parts":[]}'
const note = Buffer.of(10, 2, 104, 105)
const framed = (id: number, ...parts: Uint8Array[]) =>
  Buffer.concat([Buffer.of(0, 0, 0, 0, id), ...parts])

async function decoded(settings: object, value: Buffer, { topic = 'orders', headers = [] } = {}) {
  const decoding = await RecordDecoder.open(new Schemas(settings), topic)
  const subject = await decoding.toFilterRecord(0, {
    offset: 0,
    timestampMs: 0,
    key: null,
    value,
    headers,
  })
  return subject.value.decoded
}

async function registryOf(responses: Record<string, object | ((response) => void)>) {
  const requests = []
  const server = createServer(({ url, headers }, response) => {
    requests.push([url, headers.authorization])
    const reply = responses[url]
    if (typeof reply === 'function') reply(response)
    else if (reply === undefined) response.writeHead(404).end('{"error_code":40403}')
    else response.end(JSON.stringify(reply))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  return {
    requests,
    server,
    schemaRegistryUrl: `http://ann:s%40cret@127.0.0.1:${server.address().port}/r`,
  }
}

test('loads Avro, Protobuf and JSON schemas with references from a registry, by ID and by GUID', async () => {
  const guid = '00010203-0405-0607-0809-0a0b0c0d0e0f'
  const references = [{ name: 'money.proto', subject: 'a/b', version: 2 }]
  const protobuf = { schemaType: 'PROTOBUF', schema: descriptor(orderFile), references }
  const registry = await registryOf({
    '/r/schemas/ids/1': {
      schema: '["null","Colour"]',
      references: [{ name: 'Colour', subject: 'colour', version: 1 }],
    },
    '/r/subjects/colour/versions/1?deleted=true': {
      schema: '{"type":"enum","name":"Colour","symbols":["RED"]}',
    },
    '/r/schemas/ids/2': { ...protobuf, schema: orderText },
    [`/r/schemas/guids/${guid}`]: protobuf,
    '/r/subjects/a%2Fb/versions/2?deleted=true': {
      schema: descriptor(moneyFile),
    },
    '/r/schemas/ids/3': { schemaType: 'JSON', schema: '{}' },
  })
  expect(await decoded(registry, framed(1, Buffer.of(2, 0)))).toMatchObject({
    format: 'avro',
    json: '"RED"',
  })
  expect(await decoded(registry, framed(2, Buffer.of(0), order))).toEqual({
    format: 'protobuf',
    json: orderJson,
    schema: 'schema 2, shop.Order',
    problem: null,
  })
  expect(await decoded(registry, framed(3, Buffer.from('{"a":1.0}')))).toMatchObject({
    json: '{"a":1.0}',
  })
  const value = Buffer.from(`01${guid.replaceAll('-', '')}040002`, 'hex')
  expect(
    await decoded(registry, note, { headers: [{ key: '__value_schema_id', value }] }),
  ).toMatchObject({ json: '{"text":"hi"}', schema: `schema GUID ${guid}, shop.Order.Note` })
  expect(registry.requests[0][1]).toBe(`Basic ${btoa('ann:s@cret')}`)
  const swarm = framed(2, Buffer.of(0), Buffer.alloc(200_000, Buffer.of(34, 0)))
  expect((await decoded(registry, swarm)).problem).toMatch(/more than 200000 fields/)
})

test('top-level Avro bytes with a schema id have no length prefix', async () => {
  const registry = await registryOf({
    '/r/schemas/ids/1': { schema: '"bytes"' },
    '/r/schemas/ids/2': { schema: '{"type":"bytes","logicalType":"decimal","scale":2}' },
    '/r/schemas/ids/3': { schema: '["null","bytes"]' },
  })
  const jsonOf = async (id, ...bytes) =>
    (await decoded(registry, framed(id, Buffer.from(bytes)))).json
  expect(await jsonOf(1, 2, 255)).toBe('"Av8="')
  expect(await jsonOf(1)).toBe('""')
  expect(await jsonOf(2, 123)).toBe('1.23')
  expect(await jsonOf(3, 2, 2, 255)).toBe('"/w=="')
})

test('registry errors never reveal the password, and redirects are not followed', async () => {
  const registry = await registryOf({
    '/r/schemas/ids/1': response => response.writeHead(302, { location: '/elsewhere' }).end(),
    '/r/schemas/ids/2': { schema: '{"type":"record","name":"A"}' },
    '/r/schemas/ids/3': response => response.end('<html>'),
    '/r/schemas/ids/4': { schema: ' '.repeat(1_100_000) },
    '/r/schemas/ids/5': { schema: '"string"' },
    '/r/schemas/ids/6': { schemaType: 'PROTOBUF', schema: 'message {' },
  })
  const problems = []
  for (const id of [1, 2, 3, 4, 5, 6, 7])
    problems.push((await decoded(registry, framed(id, Buffer.of(99)))).problem)
  expect(problems).toEqual([
    'The schema 1 cannot be used: the registry responded with status 302, and redirects are not followed.',
    'The schema 2 cannot be used: record A needs "fields", an array of objects.',
    "The schema 3 cannot be used: the registry's response is not JSON. Check that console.schema.registry.url is the address of a schema registry.",
    "The schema 4 cannot be used: the registry's response is larger than 1 MB.",
    'The data does not match schema 5: it ends in the middle of a field.',
    expect.stringMatching(/^The schema 6 cannot be used: .*line 1/),
    'The schema 7 is not in the registry.',
  ])
  expect(registry.requests.map(([url]) => url)).not.toContain('/elsewhere')
  registry.server.close().closeAllConnections()
  expect((await decoded(registry, framed(1))).problem).toMatch(
    /^The schema 1 cannot be used: the schema registry at console.schema.registry.url is unreachable \(\w+\)\. Check that the registry is running and healthy\.$/,
  )
})

test('a server that is no registry is not taken for one that lacks the schema', async () => {
  const registry = await registryOf({
    '/r/schemas/ids/1': response => response.writeHead(404).end('<html>'),
  })
  expect((await decoded(registry, framed(1))).problem).toMatch(
    /status 404.* Check that console.schema.registry.url is the address of a schema registry/,
  )
})

test('a schema has at most 50 references', async () => {
  const references = Array.from({ length: 51 }, (_, version) => ({
    name: 'n',
    subject: 's',
    version,
  }))
  const referred = references.map(({ version }) => [
    `/r/subjects/s/versions/${version}?deleted=true`,
    { schema: '"int"' },
  ])
  const registry = await registryOf({
    '/r/schemas/ids/1': { schema: '"int"', references },
    ...Object.fromEntries(referred),
  })
  expect((await decoded(registry, framed(1))).problem).toMatch(/more than 50 references/)
})

test('records that each appear to reference a different schema cause at most 50 lookups', async () => {
  const registry = await registryOf({})
  const decoding = await RecordDecoder.open(new Schemas(registry), 'orders')
  for (let id = 1; id < 120; id++)
    await decoding.toFilterRecord(0, { key: null, value: framed(id % 60), headers: [] })
  expect(registry.requests).toHaveLength(50)
})

test('an external schema is cached once it exists, but its absence is not', async () => {
  const responses = {}
  const registry = await registryOf(responses)
  const schemas = new Schemas(registry)
  const format = async () => (await schemas.get({ by: 'id', name: '1' }, null)).format
  expect(await format()).toBe('none')
  responses['/r/schemas/ids/1'] = { schema: '"int"' }
  expect([await format(), await format()]).toEqual(['avro', 'avro'])
  expect(registry.requests).toHaveLength(2)
})

function directoryOf(files: Record<string, string | Uint8Array>): string {
  const directory = mkdtempSync(join(tmpdir(), 'schemas-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true })
    writeFileSync(join(directory, name), content)
  }
  return directory
}

test('loads schemas from a directory by ID and by topic', async () => {
  const schemaDir = directoryOf({
    '7.avsc': '"int"',
    '8.desc': 'broken',
    'blobs-value.avsc': '"bytes"',
    'orders-value.proto': 'ignored',
    'orders-value.desc': descriptorSet,
    'notes-value@shop.Order.Note.desc': descriptorSet,
  })
  expect((await decoded({ schemaDir }, framed(7, Buffer.of(6)))).json).toBe('3')
  expect((await decoded({ schemaDir }, Buffer.from(order))).json).toBe(orderJson)
  expect((await decoded({ schemaDir }, note, { topic: 'notes' })).json).toBe('{"text":"hi"}')
  expect((await decoded({ schemaDir }, framed(8), { topic: 'a' })).problem).toMatch(
    /^The schema 8 cannot be used/,
  )
  expect((await decoded({ schemaDir }, Buffer.of(2, 255), { topic: 'blobs' })).json).toBe('"/w=="')
})

test('loads .proto files and their imports from a directory', async () => {
  const schemaDir = directoryOf({
    'orders-value.proto': `\ufeff${orderText.replaceAll('\n', ' // comment\r\n')}`,
    'notes-value@shop.Order.Note.proto': orderText,
    'money.proto': 'import public "shop/types.proto";',
    'shop/types.proto': 'syntax = "proto3"; package shop; message Money { int64 cents = 1; }',
  })
  expect((await decoded({ schemaDir }, Buffer.from(order))).json).toBe(orderJson)
  expect((await decoded({ schemaDir }, note, { topic: 'notes' })).json).toBe('{"text":"hi"}')
})

const importChain = Array.from({ length: 51 }, (_, at) => [
  `${at + 2}.proto`,
  `import "${at + 3}.proto";`,
])

test.each([
  [
    /add b.proto to console.schema.dir/,
    { '2.proto': 'import "b.proto"; message A { optional B b = 1; }' },
  ],
  [/"B"; define it in 1.avsc/, { '1.avsc': '["null", "B"]' }],
  [/2.proto is invalid: .*line 1/, { '2.proto': 'message {' }],
  [/2.proto has an import with "\.\."/, { '2.proto': 'import "shop/../3.proto";' }],
  [/2.proto is larger than 1 MB/, { '2.proto': ' '.repeat(1_000_001) }],
  [/1.proto has more than 50 imports/, Object.fromEntries(importChain)],
  [/is undefined.*2.proto/, {}],
  [/is undefined/, { '2.proto': 'import "2.proto";' }],
])('reports an unusable import: %s', async (problem, files) => {
  const main = 'import "2.proto"; message A { optional B b = 1; }'
  const schemaDir = directoryOf({ '1.proto': main, ...files })
  expect((await decoded({ schemaDir }, framed(1))).problem).toMatch(problem)
})

test('a missing schema shows its ID and the raw fields, and a long is not taken for a schema ID', async () => {
  expect(await decoded({}, framed(7, Buffer.of(0), order))).toEqual({
    format: 'protobuf',
    json: '{"1":7314510714175488123,"2":{"1":5}}',
    schema: 'schema 7',
    problem: 'The schema 7 is unknown: set console.schema.registry.url or console.schema.dir.',
  })
  expect(await decoded({}, Buffer.from('0000019300000000', 'hex'))).toBeNull()
})

test('eight bytes are decoded only with a schema that can belong to the topic', async () => {
  const text = { schema: '"string"' }
  const registry = await registryOf({
    '/r/schemas/ids/1': text,
    '/r/schemas/ids/1/subjects': ['orders-value'],
    '/r/schemas/ids/2': text,
    '/r/schemas/ids/2/subjects': ['shop.Name'],
  })
  const hi = Buffer.of(4, 104, 105)
  expect((await decoded(registry, framed(1, hi))).json).toBe('"hi"')
  expect((await decoded(registry, framed(1, hi), { topic: 'counts' })).json).toBeNull()
  expect((await decoded(registry, framed(2, hi), { topic: 'counts' })).json).toBe('"hi"')
  expect(await decoded(registry, framed(2, Buffer.of(100, 0, 0)), { topic: 'counts' })).toBeNull()
})

/** The Avro long 123456, which takes eight bytes with its schema ID. */
const longKey = framed(1, Buffer.of(0x80, 0x89, 0x0f))

async function searchKey(schemas: Schemas, topic: string, filter = 'key = 123456', key = longKey) {
  const matcher = new Matcher({ filter })
  const select = matcher.selectRows(await RecordDecoder.open(schemas, topic), () => true)
  const record = { offset: 0, timestampMs: 0, key, value: null, headers: [] }
  const isFound = (await select({ partition: 0, record })) !== null
  return { isFound, notice: matcher.takeNotices().join() }
}

test.each(['key = 123456', 'key contains 123456', '123456'])(
  'the search for %s reports an 8-byte key whose schema belongs to another topic',
  async filter => {
    const schemas = new Schemas(
      await registryOf({
        '/r/schemas/ids/1': { schema: '"long"' },
        '/r/schemas/ids/1/subjects': ['orders-key'],
      }),
    )
    expect(await searchKey(schemas, 'orders', filter)).toEqual({ isFound: true, notice: '' })
    expect(await searchKey(schemas, 'orders-dlq', filter)).toEqual({
      isFound: false,
      notice: expect.stringMatching(/1 record .* register the schema under orders-dlq-key/),
    })
    for (const plainLong of [framed(1, Buffer.of(0, 0, 7)), framed(9, Buffer.of(0, 0, 7))])
      expect((await searchKey(schemas, 'orders-dlq', filter, plainLong)).notice).toBe('')
  },
)

test.each([
  [200, true, /^$/],
  [404, true, /^$/],
  [500, false, /did not list the schema's subjects/],
])('status %i for the subjects of a schema is cached', async (status, isFound, notice) => {
  const registry = await registryOf({
    '/r/schemas/ids/1': { schema: '"long"' },
    '/r/schemas/ids/1/subjects': response => response.writeHead(status).end('["orders-key"]'),
  })
  const schemas = new Schemas(registry)
  for (let poll = 0; poll < 3; poll++)
    expect(await searchKey(schemas, 'orders')).toEqual({
      isFound,
      notice: expect.stringMatching(notice),
    })
  expect(registry.requests).toHaveLength(2)
})

test('a search reports an 8-byte key whose schema cannot be loaded', async () => {
  const registry = await registryOf({
    '/r/schemas/ids/1': response => response.writeHead(500).end(),
  })
  expect((await searchKey(new Schemas(registry), 'orders')).notice).toMatch(/1 cannot be used/)
})

test('the records of the offsets topic show their fields', async () => {
  const decoding = await RecordDecoder.open(new Schemas({}), '__consumer_offsets')
  const key = Buffer.from(encodeOffsetCommitKey('billing', 'orders', 3))
  const subject = await decoding.toFilterRecord(0, { key, value: Buffer.of(0), headers: [] })
  expect(subject.key.tree(false)).toMatchObject({ group: 'billing', partition: 3 })
  expect(subject.value.decoded.problem).toMatch(/^The record cannot be decoded/)
})

test.each([
  [
    '__consumer_offsets',
    consumerGroupMetadataRecord,
    { groupId: 'billing' },
    { epoch: 7, metadataHash: 1 },
  ],
  [
    '__consumer_offsets',
    streamsGroupRecordSchemas[0],
    { groupId: 'counter' },
    { epoch: 7, metadataHash: 1 },
  ],
  [
    '__share_group_state',
    shareUpdateRecord,
    { groupId: 'jobs', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 2 },
    { snapshotEpoch: 1, leaderEpoch: 4, startOffset: 9, stateBatches: [] },
  ],
])('the records of the new groups in %s show their fields', async (topic, schema, key, value) => {
  const decoding = await RecordDecoder.open(new Schemas({}), topic)
  const subject = await decoding.toFilterRecord(0, {
    key: Buffer.from(schema.encodeKey(key)),
    value: Buffer.from(schema.encodeValue(value)),
    headers: [],
  })
  expect(subject.key.tree(false)).toEqual({ kind: schema.name, ...key })
  expect(subject.value.tree(false)).toMatchObject(value)
})
