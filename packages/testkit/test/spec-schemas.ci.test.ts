import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { partitionForKey } from '@trimaran/client'
import { httpTransport, RegistryClient } from '@trimaran/registry/rest-client'
import { writeFrame } from '@trimaran/schema/wire-format'
import { multiplyInput } from '../src/checker/input/multiply-input.ts'
import { planLargeRecord } from '../src/checker/input/unusual-input.ts'
import { openContext } from '../src/checker/spec/open-context.ts'
import { placeRecords } from '../src/checker/spec/partitioning.ts'
import { readSpec } from '../src/checker/spec/read-spec.ts'
import type { Spec, TopicInput } from '../src/checker/spec/spec-types.ts'
import { type LocalCluster, startCluster } from '../src/local-cluster.ts'

const long = '9223372036854775807'
const avro = (name: string, ...fields: object[]) => JSON.stringify({ type: 'record', name, fields })
const id = { name: 'id', type: 'long' }
const files = {
  'order.avsc': avro('Order', id),
  'payment.avsc': avro(
    'Payment',
    { name: 'at', type: { type: 'long', logicalType: 'timestamp-millis' } },
    { name: 'note', type: ['null', 'string'], default: null },
    { name: 'sum', type: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 } },
  ),
  'key.avsc': '"long"',
  'order.json': '{ "type": "object", "properties": { "id": { "type": "integer" } } }',
  'shop.proto': `syntax = "proto3";
import "google/protobuf/wrappers.proto";
message Other { string text = 1; int32 order_id = 2; }
message Order {
  int64 id = 1;
  repeated Order parts = 2;
  map<string, uint64> sums = 3;
  google.protobuf.Int64Value limit = 4;
}`,
  'shop/v1/sale.proto': `syntax = "proto3";
import "options/absent.proto";
import "shop/v1/line.proto";
import "common/money.proto";
message Sale { Line line = 1; Money total = 2; }`,
  'shop/v1/line.proto': `syntax = "proto3";
import "common/money.proto";
message Line { Money price = 1; }`,
  'common/money.proto': 'syntax = "proto3"; message Money { int32 cents = 1; }',
  'sale.avsc': avro('shop.Sale', { name: 'line', type: 'Line' }, { name: 'total', type: 'Money' }),
  'item.avsc': avro('shop.Line', { name: 'price', type: 'shop.Money' }),
  'bank.avsc': avro('bank.Money', id),
  'cents.avsc': avro('shop.Money', { name: 'cents', type: 'int' }),
  'sale.json': JSON.stringify({
    properties: { line: { $ref: 'common/line.json' }, total: { $ref: 'urn:shop:money' } },
  }),
  'common/line.json': '{ "properties": { "price": { "$ref": "../cents.json#" } } }',
  'cents.json': '{ "$id": "urn:shop:money", "properties": { "cents": { "type": "integer" } } }',
  'lost.proto': 'syntax = "proto3"; import "absent.proto"; message Lost { Absent a = 1; }',
  'lost.avsc': avro('Lost', { name: 'a', type: 'Absent' }),
  'lost.json': '{ "$ref": "https://example.com/absent.json" }',
  'hen.json': '{ "items": { "$ref": "egg.json" } }',
  'egg.json': '{ "items": { "$ref": "hen.json" } }',
}
const directory = mkdtempSync(join(tmpdir(), 'spec-schemas-'))
let cluster: LocalCluster

beforeAll(async () => {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true })
    writeFileSync(join(directory, name), `\ufeff${text.replaceAll('\n', '\r\n')}`)
  }
  cluster = await startCluster({ nodes: 1, registry: true, config: { 'num.partitions': 3 } })
})
afterAll(async () => {
  rmSync(directory, { recursive: true })
  await cluster.stop()
})

const read = (schemas: string, records = '{ count: 3, key: $n, value: { id: $n } }'): Spec =>
  readSpec(
    join(directory, 'spec.yaml'),
    `topics: { orders: { ${schemas} } }
input: { topic: orders, records: ${records} }
expect: { topic: out, guarantee: at-least-once }`,
  )

async function writeInput(spec: Spec) {
  await cluster.reset()
  cluster.waitMs = 20_000
  await openContext(spec, cluster, {
    signal: new AbortController().signal,
    onStep() {},
    defer: step => onTestFinished(async () => void (await step())),
  })
  await cluster.createTopic({ name: 'orders' })
  return cluster.produce('orders', ...placeRecords(spec, spec.inputs[0] as TopicInput))
}

test.each([
  ['order.avsc', `{"id":${long}}`, 'feffffffffffffffff01'],
  ['order.json', `{"id":${long}}`, Buffer.from(`{"id":${long}}`).toString('hex')],
  [
    '{ file: shop.proto, message: Order }',
    `{"id":${long},"parts":[{"id":1,"parts":[],"sums":{}}],"sums":{"a":${long}},"limit":${long}}`,
    '020208ffffffffffffffff7f',
  ],
])('%s encodes the input and decodes the output in every scenario', async (schema, value, hex) => {
  const spec = read(`schema: ${schema}, keySchema: key.avsc`, `{ key: ${long}, value: ${value} }`)
  expect(spec.cluster.registry).toBe(true)
  const [first] = await writeInput(spec)
  const [{ bytes, partition }] = await writeInput(spec)
  expect(bytes).toEqual(first.bytes)
  expect(bytes.value.toString('hex')).toMatch(new RegExp(`^00.{8}${hex}`))
  expect(partition).toBe(partitionForKey(bytes.key, 3))
  await cluster.assert.exactlyOnce('orders', [{ key: long, value }])
  await expect(
    cluster.assert.atLeastOnce('orders', [{ value: { id: BigInt(long) - 1n } }]),
  ).rejects.toThrow(`id: ${long}`)
})

test.each(['shop/v1/sale.proto', 'sale.avsc', 'sale.json'])(
  '%s is registered with the files that it refers to',
  async file => {
    const value = { line: { price: { cents: 2 } }, total: { cents: 3 } }
    const spec = read(`schema: ${file}`, JSON.stringify({ value }))
    const [first] = await writeInput(spec)
    expect((await writeInput(spec))[0].bytes).toEqual(first.bytes)
    await cluster.assert.exactlyOnce('orders', [{ value }])
    expect(() => read(`schema: ${file}`, '{ value: { line: { price: { cents: a } } } }')).toThrow(
      /does not match.*cents/,
    )
  },
)

test("output is decoded with the application's version, and plain JSON does not match", async () => {
  await writeInput(read('schema: order.avsc'))
  const version = await new RegistryClient(httpTransport(cluster.registryUrl)).register(
    'orders-value',
    {
      schemaType: 'AVRO',
      schema: avro('Order', id, { name: 'n', type: 'int', default: 0 }),
      references: [],
    },
  )
  await cluster.produce(
    'orders',
    { value: writeFrame(version.id, Buffer.of(8, 10)) },
    { value: { id: 9 } },
  )
  const options = { allowOthers: true, timeoutMs: 0 }
  await cluster.assert.exactlyOnce('orders', [{ value: { id: 4, n: 5 } }], options)
  await expect(
    cluster.assert.atLeastOnce('orders', [{ value: { id: 9 } }], options),
  ).rejects.toThrow('Missing')
})

test('an undecodable value does not count for its key, and the failure shows why', async () => {
  await writeInput(read('schema: order.avsc', '{ key: a, value: { id: 1 } }'))
  await cluster.produce('orders', { key: 'a', value: 'junk' }, { key: 'b', value: 'junk' })
  await cluster.produce('orders', { key: 'c', value: null })
  const options = { allowOthers: true, timeoutMs: 0 }
  await cluster.assert.exactlyOnce('orders', [{ key: 'a' }, { key: 'c' }], options)
  await expect(cluster.assert.atLeastOnce('orders', [{ key: 'b' }], options)).rejects.toThrow(
    /Missing.*Undecodable.*no schema ID/s,
  )
  await expect(
    cluster.assert.finalValues('orders', [{ key: 'a', value: { id: 1 } }], options),
  ).rejects.toThrow('Wrong final value')
})

test.each([
  ['"2024-01-01T00:00:00Z"', 'match: value'],
  ['1700000000000', 'match: [value.at, value.note, value.sum]'],
  ['1700000000000', 'records: { value: VALUE }'],
])('a copy of the timestamp %s satisfies %s', async (at, fields) => {
  const value = `{ at: ${at}, note: { string: x }, sum: "1.50" }`
  const spec = readSpec(
    join(directory, 'spec.yaml'),
    `topics: { orders: { schema: payment.avsc }, out: { schema: payment.avsc } }
input: { topic: orders, records: { key: a, value: ${value} } }
expect: { topic: out, guarantee: exactly-once, ${fields.replace('VALUE', value)} }`,
  )
  const [{ bytes }] = await writeInput(spec)
  await cluster.createTopic({ name: 'out', records: [{ value: bytes.value }] })
  const expected = spec.expectations[0].items.map(({ item }) => item)
  expect(Object.keys(expected[0].value)).toHaveLength(3)
  await cluster.assert.exactlyOnce('out', expected, { timeoutMs: 0 })
})

test('an expected Protobuf record with a JSON name gains no defaults', () => {
  const { expectations } = readSpec(
    join(directory, 'spec.yaml'),
    `topics: { out: { schema: shop.proto } }
expect: { topic: out, guarantee: at-least-once, records: { value: { orderId: 1 } } }`,
  )
  expect(expectations[0].items[0].item.value).toEqual({ order_id: 1 })
})

test('Protobuf without message indexes is read as the first message', async () => {
  const [{ bytes }] = await writeInput(read('schema: shop.proto', '{ key: a, value: { text: a } }'))
  const value = Buffer.concat([bytes.value.subarray(0, 5), bytes.value.subarray(6)])
  await cluster.produce('orders', { key: 'b', value })
  const expected = ['a', 'b'].map(key => ({ key, value: { text: 'a' } }))
  await expect(cluster.assert.exactlyOnce('orders', expected)).resolves.toBeUndefined()
})

test.each([
  ['schema: order.avsc', '{ value: { id: a } }', /:2:.*value does not match.*64-bit integer/],
  ['schema: order.avsc', '{ value: { id: 9223372036854775808 } }', /:2:.*64-bit integer/],
  ['keySchema: key.avsc', '{ key: a }', /:2:.*key does not match/],
  ['schema: missing.avsc', undefined, /:1:.*cannot use missing.avsc: it cannot be read/],
  ['schema: lost.proto', undefined, /import "absent.proto" is not in the file's folder/],
  ['schema: lost.avsc', undefined, /"Absent"; define it in this file, or in another .avsc file/],
  ['schema: lost.json', undefined, /cannot be resolved; use the relative path of a file/],
  ['schema: hen.json', undefined, /in egg.json, its reference to hen.json forms a cycle/],
  ['schema: order.txt', undefined, /:1:.*not an .avsc, .proto or .json file/],
  ['schema: { file: shop.proto, message: Ordr }', undefined, /:1:.*has no message Ordr/],
  ['schema: { file: order.avsc, message: Order }', undefined, /:1:.*only to Protobuf/],
])('%s with %s is rejected with its position', (schemas, records, message) => {
  expect(() => read(schemas, records)).toThrow(message)
})

test('faults add only what the schema accepts', () => {
  expect(planLargeRecord(read('schema: order.avsc'))).toMatch(/accepts a padding field/)
  expect(planLargeRecord(read('schema: order.json'))).toHaveLength(1)
  expect((multiplyInput(read('schema: order.avsc')) as Spec).inputs[0].records).toHaveLength(5003)
})
