/** `consume` followed by `produce` preserves records. Their bytes are generated independently. */
import { BinaryWriter } from '@bufbuild/protobuf/wire'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseSchema } from '../src/parse.ts'

const options = { seed: 70, numRuns: 1000 }
const parse = (type, text) => parseSchema(type, { text, references: [] })
const wire = (method, value) => Buffer.from(new BinaryWriter()[method](value).finish())
const int64 = fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n)
const doubles = fc.oneof(fc.double(), fc.constantFrom(2, -0, Infinity))
const texts = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 4 }),
  fc.constantFrom('', 'AAAA', 'NaN', '12', '2024-10-04', 'a', 'string', '@string', '@map'),
)

const copy = (schema, bytes: Buffer) => Buffer.from(schema.encode(schema.decode(bytes)))

const long = value => wire('sint64', value)
const sized = value => Buffer.concat([long(Buffer.from(value).length), Buffer.from(value)])
const block = items =>
  Buffer.concat([...(items.length > 0 ? [long(items.length)] : []), ...items, long(0)])

/** Pairs of a type and its encoded values. Each `#` becomes a unique name. */
const avroScalars = fc.constantFrom(
  [{ type: 'null' }, fc.constant(Buffer.of())],
  [{ type: 'boolean' }, fc.boolean().map(value => wire('bool', value))],
  [{ type: 'int' }, fc.integer().map(long)],
  [{ type: 'int', logicalType: 'date' }, fc.integer().map(long)],
  [{ type: 'long' }, int64.map(long)],
  [{ type: 'long', logicalType: 'timestamp-micros' }, int64.map(long)],
  [{ type: 'float' }, fc.float().map(value => wire('float', value))],
  [{ type: 'double' }, doubles.map(value => wire('double', value))],
  [{ type: 'string' }, texts.map(sized)],
  [{ type: 'bytes' }, fc.uint8Array().map(sized)],
  [{ type: 'bytes', logicalType: 'decimal', precision: 3 }, fc.nat(255).map(byte => sized([byte]))],
  [{ type: 'fixed', name: '#', size: 3 }, fc.nat(1).map(byte => Buffer.alloc(3, byte))],
  [{ type: 'enum', name: '#', symbols: ['AAAA', 'NaN'] }, fc.nat(1).map(long)],
)

function avroUnions(depth: number) {
  const containers = ([type, values]) => [
    ...['a', 'string'].map(name => [
      { type: 'record', name: '#', fields: [{ name, type }] },
      values,
    ]),
    [{ type: 'array', items: type }, fc.array(values, { maxLength: 2 }).map(block)],
    [
      { type: 'map', values: type },
      fc
        .uniqueArray(fc.tuple(texts, values), { selector: ([key]) => key, maxLength: 2 })
        .map(entries => block(entries.map(([key, value]) => Buffer.concat([sized(key), value])))),
    ],
  ]
  const branch =
    depth === 0
      ? avroScalars
      : fc.oneof(
          avroScalars,
          avroUnions(depth - 1).chain(each => fc.constantFrom(...containers(each))),
        )
  return fc
    .uniqueArray(branch, {
      selector: ([{ type, name }]) => (name ? {} : type),
      minLength: 1,
      maxLength: 5,
    })
    .map(branches => [
      branches.map(([type]) => type),
      fc.oneof(
        ...branches.map(([, values], at) => values.map(bytes => Buffer.concat([long(at), bytes]))),
      ),
    ])
}

test('Avro values keep their union branches', async () => {
  const cases = avroUnions(2).chain(([type, values]) =>
    fc.tuple(fc.constant(type), fc.array(values)),
  )
  await fc.assert(
    fc.property(cases, ([type, records]) => {
      let count = 0
      const schema = parse(
        'AVRO',
        JSON.stringify(type).replaceAll('#', () => `N${++count}`),
      )
      for (const bytes of records) expect(copy(schema, bytes)).toEqual(bytes)
    }),
    options,
  )
})

const fields = `optional int64 a = 1; optional double b = 2; optional float c = 3;
  oneof choice { string d = 4; bytes e = 5; Event f = 6; } map<string, Event> g = 7;
  repeated google.protobuf.Any h = 8; optional Kind i = 9; double j = 10;`
const events = `syntax = "proto3"; import "google/protobuf/any.proto"; enum Kind { NONE = 0; }
  message Event { ${fields} message Paid { ${fields} } message Refunded { ${fields} } }`

const wireTypes = { int64: 0, double: 1, string: 2, bytes: 2, float: 5 }
const field = (number, method, values) =>
  values.map(value =>
    Buffer.concat([wire('uint32', number * 8 + wireTypes[method]), wire(method, value)]),
  )
const joined = (...parts) => fc.tuple(...parts).map(each => Buffer.concat(each))

function protobufMessages(depth: number) {
  const id = field(1, 'int64', int64)
  if (depth === 0) return id
  const inner = protobufMessages(depth - 1)
  const urls = fc.constantFrom('type.googleapis.com/Event', 'example.com/Event.Paid', 'a/Unknown')
  const optional = [
    field(2, 'double', doubles),
    field(3, 'float', fc.float()),
    fc.oneof(
      field(4, 'string', texts),
      field(5, 'bytes', fc.uint8Array()),
      field(6, 'bytes', inner),
    ),
    field(7, 'bytes', joined(field(1, 'string', texts), field(2, 'bytes', inner))),
    field(8, 'bytes', joined(field(1, 'string', urls), field(2, 'bytes', inner))),
    field(9, 'int64', fc.nat(2)),
    field(
      10,
      'double',
      doubles.filter(value => !Object.is(value, 0)),
    ),
  ]
  return joined(id, ...optional.map(each => fc.oneof(fc.constant(Buffer.of()), each)))
}

test('Protobuf values keep their message type, oneof branch and Any content', async () => {
  const schema = parse('PROTOBUF', events)
  const indexes = fc.constantFrom(Buffer.of(0), Buffer.of(4, 0, 0), Buffer.of(4, 0, 2))
  await fc.assert(
    fc.property(joined(indexes, protobufMessages(3)), bytes => {
      expect(copy(schema, bytes)).toEqual(bytes)
    }),
    options,
  )
})

test('JSON values keep their numbers and key order', async () => {
  const schema = parse('JSON', '{"type":"object"}')
  const numbers = fc.oneof(
    fc.bigInt(),
    fc.constantFrom('-0', '2.0', '1e400', '0.10000000000000000001'),
  )
  await fc.assert(
    fc.property(fc.json(), numbers, (json, number) => {
      const bytes = Buffer.from(`{"2":${json},"1":${number}}`)
      expect(copy(schema, bytes)).toEqual(bytes)
    }),
    options,
  )
})
