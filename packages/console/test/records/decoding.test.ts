import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { create, toBinary } from '@bufbuild/protobuf'
import { BinaryWriter } from '@bufbuild/protobuf/wire'
import { FileDescriptorProtoSchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt'
import {
  consumerGroupMetadataRecord,
  encodeOffsetCommitKey,
  shareUpdateRecord,
} from '@trimaran/protocol'
import avsc from 'avsc'
import fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { parseAvroSchema } from '../../src/records/avro-schema.ts'
import { avroToJson } from '../../src/records/avro.ts'
import { DecodeError } from '../../src/records/content.ts'
import { RecordDecoder } from '../../src/records/decoding.ts'
import { rawFields } from '../../src/records/protobuf.ts'
import { Schemas } from '../../src/records/schema-sources.ts'

const seeded = { seed: 38, numRuns: 120 }
const avro = (schema: unknown, bytes: Uint8Array) =>
  avroToJson(parseAvroSchema(JSON.stringify(schema)), Buffer.from(bytes))
const long = (value: bigint) => Buffer.from(new BinaryWriter().sint64(value).finish())

/** Generates a schema with an arbitrary for its values. Named types are named afterwards. */
const { typed } = fc.letrec(tie => ({
  leaf: fc.constantFrom(
    ['boolean', fc.boolean()],
    ['int', fc.integer()],
    ['long', fc.integer({ min: -(2 ** 51), max: 2 ** 51 })],
    ['double', fc.double({ noNaN: true, noDefaultInfinity: true })],
    ['string', fc.string({ unit: 'grapheme' })],
    ['bytes', fc.uint8Array().map(bytes => Buffer.from(bytes))],
    [{ type: 'enum', name: '?', symbols: ['A', 'B'] }, fc.constantFrom('A', 'B')],
    [{ type: 'fixed', name: '?', size: 2 }, fc.constant(Buffer.of(1, 255))],
  ),
  record: fc.array(tie('typed'), { maxLength: 3 }).map(fields => [
    { type: 'record', name: '?', fields: fields.map(([type], at) => ({ name: `f${at}`, type })) },
    fc.record(Object.fromEntries(fields.map(([, values], at) => [`f${at}`, values])), {
      noNullPrototype: true,
    }),
  ]),
  typed: fc.oneof(
    { maxDepth: 3 },
    tie('leaf'),
    tie('record'),
    tie('typed').map(([items, values]) => [
      { type: 'array', items },
      fc.array(values, { maxLength: 3 }),
    ]),
    tie('typed').map(([type, values]) => [
      { type: 'map', values: type },
      values.map(value => ({ 'a"': value, b: value })),
    ]),
    fc
      .oneof(tie('leaf'), tie('record'))
      .map(([type, values]) => [['null', type], fc.option(values)]),
  ),
}))
const sample = typed.chain(([schema, values]) => {
  let names = 0
  return fc.tuple(
    fc.constant(JSON.parse(JSON.stringify(schema).replaceAll('?', () => `n.T${names++}`))),
    values,
  )
})
const plain = value =>
  Buffer.isBuffer(value)
    ? value.toString('base64')
    : Array.isArray(value)
      ? value.map(plain)
      : typeof value === 'object' && value !== null
        ? Object.fromEntries(Object.entries(value).map(([key, each]) => [key, plain(each)]))
        : value

test('decodes Avro written by avsc', () => {
  fc.assert(
    fc.property(sample, ([schema, value]) => {
      expect(JSON.parse(avro(schema, avsc.Type.forSchema(schema).toBuffer(value)))).toEqual(
        plain(value),
      )
    }),
    seeded,
  )
})

test('any schema with any bytes gives JSON or a DecodeError', () => {
  const broken = fc.record({
    type: fc.constantFrom('record', 'enum', 'fixed', 'map', 'bytes', 'long'),
    name: fc.jsonValue(),
    fields: fc.jsonValue(),
    size: fc.jsonValue(),
    scale: fc.jsonValue(),
    logicalType: fc.constantFrom('decimal', 'date', 'timestamp-nanos'),
  })
  const isSound = (schema: unknown, bytes: Uint8Array) => {
    try {
      return JSON.parse(avro(schema, bytes)) !== undefined
    } catch (error) {
      return error instanceof DecodeError
    }
  }
  fc.assert(
    fc.property(
      fc.oneof(
        sample.map(([schema]) => schema),
        broken,
        fc.jsonValue(),
      ),
      fc.uint8Array(),
      (schema, bytes) => {
        expect(isSound(schema, bytes)).toBe(true)
        expect(() => JSON.parse(rawFields(bytes))).not.toThrow()
      },
    ),
    { ...seeded, numRuns: 300 },
  )
})

test.each([
  ['long', long(7314510714175488123n), '7314510714175488123'],
  ['long', long(-(2n ** 63n)), '-9223372036854775808'],
  ['float', Buffer.from('cdcccc3d', 'hex'), '0.1'],
  ['double', Buffer.from('000000000000f87f', 'hex'), '"NaN"'],
  [{ type: 'bytes', logicalType: 'decimal', scale: 2 }, Buffer.of(6, 0x01, 0xe7, 0xe4), '1249.00'],
  [{ type: 'bytes', logicalType: 'decimal', scale: 3 }, Buffer.of(2, 0xfb), '-0.005'],
  [{ type: 'int', logicalType: 'date' }, long(20_000n), '"2024-10-04"'],
  [{ type: 'long', logicalType: 'timestamp-micros' }, long(-1n), '"1969-12-31T23:59:59.999999Z"'],
  [{ type: 'long', logicalType: 'timestamp-millis' }, long(2n ** 62n), '4611686018427387904'],
  [{ type: 'array', items: 'int' }, Buffer.of(3, 4, 2, 4, 2, 6, 0), '[1,2,3]'],
])('Avro decoding preserves precision and supports logical types (%#)', (schema, bytes, json) => {
  expect(avro(schema, bytes)).toBe(json)
})

test('unbounded Avro data is rejected, and names in a schema are never evaluated', () => {
  expect(() => avro({ type: 'array', items: 'null' }, long(2n ** 60n))).toThrow(/more than 2 MB/)
  const loop = { type: 'record', name: 'L', namespace: 'n', fields: [{ name: 'next', type: 'L' }] }
  expect(() => avro(loop, Buffer.of())).toThrow(/nested more than 200 deep/)
  const name = '");throw 1;//'
  expect(
    JSON.parse(avro({ type: 'record', name, fields: [{ name, type: 'null' }] }, Buffer.of())),
  ).toEqual({ [name]: null })
})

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

async function registryOf(answers: Record<string, object | ((response) => void)>) {
  const asked = []
  const server = createServer(({ url, headers }, response) => {
    asked.push([url, headers.authorization])
    const answer = answers[url]
    if (typeof answer === 'function') answer(response)
    else response.writeHead(answer === undefined ? 404 : 200).end(JSON.stringify(answer))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  return {
    asked,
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
    '/r/subjects/colour/versions/1?deleted=true&': {
      schema: '{"type":"enum","name":"Colour","symbols":["RED"]}',
    },
    '/r/schemas/ids/2': { ...protobuf, schema: 'syntax = "proto3";' },
    '/r/schemas/ids/2?format=serialized': protobuf,
    [`/r/schemas/guids/${guid}`]: protobuf,
    '/r/subjects/a%2Fb/versions/2?deleted=true&format=serialized': {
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
  expect(registry.asked[0][1]).toBe(`Basic ${btoa('ann:s@cret')}`)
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
    '/r/schemas/ids/6': { schemaType: 'PROTOBUF', schema: 'syntax = "proto3";' },
  })
  const problems = []
  for (const id of [1, 2, 3, 4, 5, 6, 7])
    problems.push((await decoded(registry, framed(id, Buffer.of(99)))).problem)
  expect(problems).toEqual([
    'The schema 1 cannot be used: the registry responded with status 302, and redirects are not followed.',
    'The schema 2 cannot be used: "A" has no list of fields.',
    "The schema 3 cannot be used: the registry's response is not JSON.",
    'The schema 4 cannot be used: it is larger than 1 MB.',
    'The data does not match schema 5: it ends in the middle of a field.',
    expect.stringContaining('the registry does not return descriptors'),
    'The schema 7 is not in the registry.',
  ])
  expect(registry.asked.map(([url]) => url)).not.toContain('/elsewhere')
  registry.server.close().closeAllConnections()
  expect((await decoded(registry, framed(1))).problem).toMatch(
    /^The schema 1 cannot be used: the schema registry at console.schema.registry.url is unreachable \(\w+\)\.$/,
  )
})

test('a schema has at most 50 references', async () => {
  const references = Array.from({ length: 51 }, (_, version) => ({
    name: 'n',
    subject: 's',
    version,
  }))
  const referred = references.map(({ version }) => [
    `/r/subjects/s/versions/${version}?deleted=true&`,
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
  expect(registry.asked).toHaveLength(50)
})

test('loads schemas from a directory by ID and by topic', async () => {
  const schemaDir = mkdtempSync(join(tmpdir(), 'schemas-'))
  onTestFinished(() => rmSync(schemaDir, { recursive: true }))
  const files = {
    '7.avsc': '"int"',
    '8.desc': 'broken',
    '9.proto': '',
    'orders-value.desc': descriptorSet,
    'notes-value@shop.Order.Note.desc': descriptorSet,
  }
  for (const [name, content] of Object.entries(files)) writeFileSync(join(schemaDir, name), content)
  expect((await decoded({ schemaDir }, framed(7, Buffer.of(6)))).json).toBe('3')
  expect((await decoded({ schemaDir }, Buffer.from(order))).json).toBe(orderJson)
  expect((await decoded({ schemaDir }, note, { topic: 'notes' })).json).toBe('{"text":"hi"}')
  expect((await decoded({ schemaDir }, framed(8), { topic: 'a' })).problem).toMatch(
    /^The schema 8 cannot be used/,
  )
  expect((await decoded({ schemaDir }, framed(9), { topic: 'a' })).problem).toMatch(
    /compile it with protoc/,
  )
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
