import { create, toBinary } from '@bufbuild/protobuf'
import { BinaryWriter } from '@bufbuild/protobuf/wire'
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt'
import { expect, test } from 'vitest'
import { parseDescriptorSet, protobufToJson, rawFields } from '../../src/protobuf/decoder.ts'
import {
  descriptorOf,
  library,
  parse,
  proto2,
  proto3,
} from '@trimaran/test-support/schema/protobuf/schemas'

const schema = parse(
  proto2(`package shop; import "google/protobuf/any.proto"; import "google/protobuf/struct.proto";
    message Order {
      optional int64 order_id = 1; repeated Order parts = 2; map<string, Order> by_name = 3;
      message Note { optional string text = 1; }
      optional google.protobuf.Any any = 4; optional group G = 5 { optional Order order = 1; }
      optional google.protobuf.Struct data = 6; extensions 7;
    }
    message Empty {} extend Order { optional Order other = 7; }`),
)
const nest = (number: number, ...parts: Uint8Array[]) =>
  new BinaryWriter().tag(number, 2).bytes(Buffer.concat(parts)).finish()
const decode = (...parts: Uint8Array[]) => schema.decode(Buffer.concat([Buffer.of(0), ...parts]))

test.each([
  [undefined, '{"order_id":"1","parts":[],"by_name":{}}', '000801'],
  ['shop.Empty', '{"@type":"shop.Empty"}', '0202'],
  ['Order.Note', '{"text":"hi"}', '0400000a026869'],
])('encodes and decodes the message %s with its indexes', (name, json, hex) => {
  expect(Buffer.from(schema.encode(json, name)).toString('hex')).toBe(hex)
  expect(schema.decode(Buffer.from(hex, 'hex'))).toBe(json)
})

test('falls back to indexes that count map entries, and warns if both are possible', () => {
  const events = parse(
    proto3(
      'message E { map<bool, E> m = 1; message A { int32 a = 1; } message B { int32 b = 1; } }',
    ),
  )
  const warnings = []
  for (const hex of ['0400020805', '0400040805'])
    expect(events.decode(Buffer.from(hex, 'hex'), text => warnings.push(text))).toBe('{"b":5}')
  expect(warnings).toEqual([expect.stringContaining('E.B may be E.A')])
})

test('an Any of an unknown type shows its URL and bytes', () => {
  const json = decode(nest(4, nest(1, Buffer.from('a/b.C')), nest(2, Buffer.of(8, 1))))
  expect(JSON.parse(json).any).toEqual({ '@type': 'a/b.C', '@bytes': 'CAE=' })
})

test('a schema that only re-exports a file has the messages of that file', () => {
  const wrapper = parse(proto3('package other; import public "money.proto";'), library)
  expect(wrapper.decode(Buffer.of(0, 8, 7))).toBe('{"cents":"7"}')
  expect([...wrapper.encode('{"cents":7}', 'Money')]).toEqual([0, 8, 7])
  expect(() => parse(library['private.proto'], library).encode('{}')).toThrow('defines no message')
})

test('64-bit integers keep their precision, and numbers in a Struct remain numbers', () => {
  const bytes = schema.encode('{"orderId":7314510714175488123,"data":{"a":[10000000000000000]}}')
  expect(JSON.parse(schema.decode(Buffer.from(bytes)))).toMatchObject({
    order_id: '7314510714175488123',
    data: { a: [1e16] },
  })
})

test.each([
  ['key "nope" is unknown', () => schema.encode('{"nope":1}')],
  ['shop.Order.order_id', () => schema.encode('{"order_id":9223372036854775808}')],
  ['its messages include shop.Order,', () => schema.encode('{}', 'google.protobuf.Any')],
  ['defines no message', () => parse(proto3('')).encode('{}')],
  ['more than 200000 fields', () => schema.encode(`{"parts":[{}${',{}'.repeat(40_000)}]}`)],
  ['no message at the indexes 5', () => schema.decode(Buffer.of(2, 10))],
  ['does not start with message indexes', () => schema.decode(Buffer.of(1))],
  ['descriptor set is empty', () => parseDescriptorSet(Buffer.of())],
])('reports: %s', (problem, work) => {
  expect(work).toThrow(problem)
})

const manyParts = Buffer.alloc(80_000, Buffer.of(18, 0))

test.each([
  ['a list', [manyParts]],
  ['a map', [nest(3, nest(2, manyParts))]],
  ['an Any', [nest(4, nest(1, Buffer.from('a/shop.Order')), nest(2, manyParts))]],
  ['a group', [Buffer.of(43), nest(1, manyParts), Buffer.of(44)]],
  ['an extension', [nest(7, manyParts)]],
])('the field limit applies inside %s', (_, parts) => {
  expect(() => decode(...parts)).toThrow('more than 200000 fields')
})

test('rejects a record that is nested more than 100 deep', () => {
  const bytes = Array.from({ length: 101 }).reduce(inner => nest(2, inner), Buffer.of())
  expect(() => decode(bytes)).toThrow('nested more than 100 deep')
})

test('decodes a named message from a descriptor set, without indexes', () => {
  const set = create(FileDescriptorSetSchema, { file: [descriptorOf(schema)] })
  const files = parseDescriptorSet(toBinary(FileDescriptorSetSchema, set))
  const type = files.registry.getMessage('shop.Order.Note')
  expect(protobufToJson(files, type, Buffer.of(10, 2, 104, 105))).toBe('{"text":"hi"}')
})

test('decodes by field number without a schema', () => {
  const bytes = schema.encode('{"order_id":7314510714175488123,"parts":[{"order_id":5}]}')
  expect(rawFields(bytes.subarray(1))).toBe('{"1":7314510714175488123,"2":{"1":5}}')
  expect(rawFields(Buffer.of(10, 5))).toBeNull()
})
