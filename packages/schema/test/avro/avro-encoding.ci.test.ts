import { BinaryWriter } from '@bufbuild/protobuf/wire'
import avsc from 'avsc'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { SchemaError } from '../../src/format.ts'
import {
  enumOf,
  field,
  fixed,
  parse,
  record,
  single,
} from '@trimaran/test-support/schema/avro/avro-builders'

const seeded = { seed: 38, numRuns: 120 }
const avro = (schema: unknown, bytes: Uint8Array) =>
  parse(schema, { isRegistered: true }).decodeUnframed(Buffer.from(bytes))
const roundTrip = (schema: unknown, json: string) =>
  parse(schema).decode(Buffer.from(parse(schema).encode(json)))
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

test('decodes Avro written by avsc', async () => {
  await fc.assert(
    fc.property(sample, ([schema, value]) => {
      expect(JSON.parse(avro(schema, avsc.Type.forSchema(schema).toBuffer(value)))).toEqual(
        plain(value),
      )
    }),
    seeded,
  )
})

test('any schema with any bytes gives JSON or a SchemaError', async () => {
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
      return error instanceof SchemaError
    }
  }
  await fc.assert(
    fc.property(
      fc.oneof(
        sample.map(([schema]) => schema),
        broken,
        fc.jsonValue(),
      ),
      fc.uint8Array(),
      (schema, bytes) => {
        expect(isSound(schema, bytes)).toBe(true)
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
  expect(roundTrip(schema, json)).toBe(json)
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

test('encodes decoded JSON to the bytes that avsc wrote', async () => {
  await fc.assert(
    fc.property(sample, ([type, a]) => {
      const bytes = avsc.Type.forSchema(single(type)).toBuffer({ a })
      const schema = parse(single(type))
      expect(schema.encode(schema.decode(bytes))).toEqual(bytes)
    }),
    seeded,
  )
})

const logical = (type: string, logicalType: string) => ({ type, logicalType })
const money = { type: 'bytes', logicalType: 'decimal', precision: 6, scale: 2 }
const millis = logical('long', 'timestamp-millis')

test('logical types survive decoding and encoding', async () => {
  const longs = fc
    .tuple(fc.bigInt(), fc.integer({ min: 1, max: 64 }))
    .map(([value, bits]) => long(BigInt.asIntN(bits, value)))
  const bytes = fc.uint8Array({ minLength: 16, maxLength: 16 }).map(each => Buffer.from(each))
  const cases = [
    [millis, longs],
    [logical('long', 'local-timestamp-micros'), longs],
    [logical('long', 'timestamp-nanos'), longs],
    [logical('int', 'date'), fc.integer().map(days => long(BigInt(days)))],
    [fixed(16, { logicalType: 'uuid' }), bytes],
    [fixed(16, { logicalType: 'decimal', precision: 39, scale: 9 }), bytes],
  ]
  for (const [type, payloads] of cases) {
    const schema = parse(type)
    await fc.assert(
      fc.property(payloads, payload => {
        expect(schema.encode(schema.decode(payload))).toEqual(payload)
      }),
      seeded,
    )
  }
})

test.each([
  [money, '1.5e1', '15.00'],
  [money, '"1234"', '1234.00'],
  [money, '1.280', '1.28'],
  [millis, '"2024-10-04T02:00:00+02:00"', '"2024-10-04T00:00:00.000Z"'],
  [millis, '"2024-10-04 02:00:00Z"', '"2024-10-04T02:00:00.000Z"'],
  [millis, '"2024-10-04t02:00:00z"', '"2024-10-04T02:00:00.000Z"'],
  [millis, '"2024-10-04T02:00:00.5+0130"', '"2024-10-04T00:30:00.500Z"'],
  [millis, '"2024-10-04 02:00:00-03"', '"2024-10-04T05:00:00.000Z"'],
  [millis, '1', '"1970-01-01T00:00:00.001Z"'],
  [['double', 'long'], '9007199254740993', '9007199254740993'],
  [['float', 'double'], '0.123456789012', '0.123456789012'],
  [['null', 'string'], '{"string":"x"}', '"x"'],
  [['null', record([], { namespace: 'shop' })], '{"shop.Order":{}}', '{}'],
  [['null', record([], { namespace: 'shop' })], '{"Order":{}}', '{}'],
  [['string', { type: 'map', values: 'string' }], '{"string":"x"}', '{"string":"x"}'],
  [[single('int'), { ...single('string'), name: 'B' }], '{"a":"x"}', '{"B":{"a":"x"}}'],
  [[record([field('a', 'int', { default: 1 })]), record([], { name: 'B' })], '{}', '{}'],
  [single(['int', 'null'], { default: null }), '{}', '{"a":null}'],
  [single(['int', 'null'], { default: 1 }), '{"a":null}', '{"a":null}'],
  [single(money, { default: '\u00ff' }), '{}', '{"a":-0.01}'],
  [single({ ...single('int', { default: 2 }), name: 'B' }, { default: {} }), '{}', '{"a":{"a":2}}'],
])('encodes alternative spellings, unions and defaults (%#)', (schema, json, decoded) => {
  expect(roundTrip(schema, json)).toBe(decoded)
})

test('a wrapped union selects its branch', () => {
  expect(parse(['int', 'long']).encode('{"long":1}')).toEqual(Buffer.of(2, 2))
})

test('top-level bytes have no length prefix in a framed record', () => {
  expect(parse('bytes').encode('"AQI="')).toEqual(Buffer.of(1, 2))
  expect(parse('bytes').decode(Buffer.of(1, 2))).toBe('"AQI="')
})

const lines = ['null', { type: 'array', items: record([field('count', 'int')], { name: 'Line' }) }]

test.each([
  ['int', '2147483648', 'field Order.a must be a 32-bit integer, but is 2147483648'],
  ['long', '1.5', 'must be a 64-bit integer'],
  ['float', '1e39', 'must be float'],
  ['bytes', '"a b"', 'must be base64'],
  [fixed(1), '"AQI="', 'base64 of a 1-byte value'],
  [enumOf('AB'), '"C"', 'must be one of "A", "B", but is "C"'],
  [money, '0.001', 'precision 6 and scale 2'],
  [money, '10000', 'precision 6 and scale 2'],
  [logical('int', 'date'), '"2023-02-30"', 'must be a date'],
  [millis, '"2024-10-04T00:00:00"', 'must be a timestamp'],
  [millis, '"2024-10-04 00:00:00"', 'must be a timestamp'],
  [millis, '"2024-10-04 00:00:00+130"', 'must be a timestamp'],
  [millis, '"2024-10-04T00:00:00.0001Z"', 'must be a timestamp'],
  [['null', 'string'], '1', 'the union [null, string], but is 1'],
  [['null', 'string'], '{"string":1}', 'must be string, but is 1'],
  [lines, '[{"count":1},{}]', 'field Order.a[1].count is missing and has no default'],
  [lines, '[{"cuont":1}]', 'field Order.a[0].cuont is not in the schema, which has [count]'],
])('an encoding error names the field and the expected value (%#)', (type, json, message) => {
  expect(() => parse(single(type)).encode(`{"a":${json}}`)).toThrow(message)
})

test('encoding limits depth, output and backtracking', () => {
  const nested = (depth: number) => `${'{"a":'.repeat(depth)}1${'}'.repeat(depth)}`
  expect(roundTrip(single(['int', 'Order']), nested(100))).toBe(nested(100))
  expect(() => parse(single(['int', 'Order'])).encode(nested(101))).toThrow('more than 200 deep')
  const padded = parse({ type: 'array', items: single('string', { default: 'x'.repeat(700_000) }) })
  expect(() => padded.encode('[{},{},{}]')).toThrow('more than 2 MB')
  const ambiguous = single(['Order', { ...single(['Order', 'B']), name: 'B' }])
  expect(() => parse(ambiguous).encode(nested(60))).toThrow('more than 4000000 steps')
})

test('decoding rejects a 10-byte number that overflows, instead of truncating it', () => {
  const bytes = Buffer.from('80808080808080808004', 'hex')
  expect(() => parse('long').decode(bytes)).toThrow('more than 64 bits')
})
