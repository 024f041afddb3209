import { expect, test } from 'vitest'
import {
  chain,
  enumOf,
  field,
  fixed,
  parse,
  parseText,
  record,
  referencing,
  single,
} from '@trimaran/test-support/schema/avro/avro-builders'
import { generateSchema } from '@trimaran/test-support/schema/avro/avro-generator'
import { SchemaError } from '../../src/format.ts'

test('accepts a BOM, CRLF and comments', () => {
  const text = '\uFEFF/* License */\r\n{ // key\r\n"type": "string" }\r\n'
  expect(parseText(text).canonical()).toBe('"string"')
})

test('redundant namespaces do not change the canonical text (redpanda#11912)', () => {
  for (const name of [{ name: 'F' }, { name: 'shop.F' }, { namespace: 'shop' }]) {
    const fields = [field('a', fixed(1, name)), field('b', 'shop.F')]
    expect(parse(record(fields, { name: 'shop.Order' })).canonical()).toBe(
      '{"type":"record","name":"Order","namespace":"shop","fields":[' +
        '{"name":"a","type":{"type":"fixed","name":"F","size":1}},{"name":"b","type":"F"}]}',
    )
  }
})

test('key order does not change the canonical text (redpanda#7609)', () => {
  const a = {
    pii: true,
    aliases: ['b'],
    order: 'ignore',
    default: 1,
    doc: 'd',
    type: 'int',
    name: 'a',
  }
  expect(
    parse({ aliases: ['B'], x: 1, fields: [a], doc: 'd', name: 'A', type: 'record' }).canonical(),
  ).toBe(
    '{"type":"record","name":"A","doc":"d","fields":[{"name":"a","type":"int","doc":"d",' +
      '"default":1,"order":"ignore","aliases":["b"],"pii":true}],"x":1,"aliases":["B"]}',
  )
})

test('prints numbers and control characters as Java does', () => {
  expect(
    parseText('{"type":"int","x":[9223372036854775807,1.50,1e2,1e7,"\\u001f"]}').canonical(),
  ).toBe('{"type":"int","x":[9223372036854775807,1.5,100.0,1.0E7,"\\u001F"]}')
})

test('normalization sorts attributes and aliases, and keeps docs', () => {
  const unsorted = parse(single('int', { aliases: ['c', 'b'], z: { y: 1, x: 2 }, m: 1 }))
  const sorted = parse(single('int', { aliases: ['b', 'c'], m: 1, z: { x: 2, y: 1 } }))
  expect(unsorted.canonical()).not.toBe(sorted.canonical())
  expect(unsorted.normalized()).toBe(sorted.canonical())
  expect(unsorted.equivalenceKey()).toBe(sorted.equivalenceKey())
  expect(parse(fixed(1, { doc: 'd' })).equivalenceKey()).not.toBe(parse(fixed(1)).equivalenceKey())
})

test('references stay names, except in the resolved format and the equivalence key', () => {
  const schema = parse(single('F'), referencing([fixed(1)]))
  const inlined = parse(single(fixed(1)))
  expect(schema.canonical()).toBe(JSON.stringify(single('F')))
  expect(schema.formatted('resolved')).toBe(inlined.canonical())
  expect(schema.formatted('serialized')).toBeNull()
  expect(schema.equivalenceKey()).toBe(inlined.equivalenceKey())
  expect(schema.equivalenceKey()).not.toBe(
    parse(single('F'), referencing([fixed(2)])).equivalenceKey(),
  )
  expect(() => parse('F', referencing([fixed(-1)]))).toThrow('the reference "F" is invalid')
})

test('a definition moves to the first use, unless that changes the meaning', () => {
  expect(parse([single('F'), fixed(1)]).canonical()).toBe(JSON.stringify([single(fixed(1)), 'F']))
  const fields = [field('a', 'x.F'), field('b', 'F'), field('c', fixed(2))]
  expect(() => parse([fixed(1), record(fields, { namespace: 'x' })])).toThrow('rename one of them')
})

test('a definition may be repeated with another doc', () => {
  const inner = { ...single(fixed(1)), name: 'B' }
  const outer = (second: unknown) => record([field('a', inner), field('b', second)])
  expect(parse(outer({ ...inner, doc: 'd' })).canonical()).toBe(JSON.stringify(outer('B')))
  expect(() => parse(outer({ ...single(fixed(2)), name: 'B' }))).toThrow('redefines the type F')
})

test('printed schemas parse to the same schema', () => {
  for (let seed = 0; seed < 150; seed++) {
    const schema = parseText(generateSchema(seed))
    expect(parseText(schema.canonical()).canonical()).toBe(schema.canonical())
    const normalized = parseText(schema.normalized())
    expect(normalized.canonical()).toBe(schema.normalized())
    expect(normalized.equivalenceKey()).toBe(schema.equivalenceKey())
    expect(normalized.incompatibilities(schema, { direction: 'backward' })).toEqual([])
  }
})

test.each([
  ['field Order.a uses the undefined type "Nope"', single('Nope')],
  ['nest the definition', single('array', { items: 'int' })],
  ['field Order.a has no "items"', single({ type: 'array' })],
  ['field Order.a has null as a type', single([null, 'int'])],
  ['field 1 of Order has no "name"', record([{}])],
  ['record Order needs "fields"', record([1])],
  ['enum E needs "symbols"', enumOf('', { symbols: [1] })],
  ['fixed F needs "size"', fixed(1.5)],
  ['a name of more than 512 characters', fixed(1, { namespace: 'x'.repeat(511) })],
])('always rejects: %s', (message, schema) => {
  expect(() => parse(schema)).toThrow(message)
  expect(() => parse(schema, { isRegistered: true })).toThrow(message)
})

test.each([
  ['duplicate field "a"', record([field('a', 'int'), field('a', 'int')])],
  ['duplicate branch int', single(['int', 'int'])],
  ['duplicate symbol "A"', enumOf('AA')],
  ['a union directly inside a union', [['int']]],
  ['invalid name "a-b"', record([field('a-b', 'int')])],
  ['invalid name "1x"', fixed(1, { namespace: 'a.1x' })],
  ['redefines the type Order', single(record([]))],
  ['"C" is not a symbol of enum E', enumOf('AB', { default: 'C' })],
  ['the "order" of field Order.a', single('int', { order: 'up' })],
  ['the "aliases" of field Order.a', single('int', { aliases: 'b' })],
  ['needs a type name', { type: { type: 'int' } }],
])('rejects only in a new schema: %s', (message, schema) => {
  expect(() => parse(schema)).toThrow(message)
  expect(parse(schema, { isRegistered: true }).type).toBe('AVRO')
})

test.each([
  ['field Order.a (null) is not a valid string', single('string', { default: null })],
  ['(2147483648) is not a valid int', single('int', { default: 2 ** 31 })],
  ['is not a valid record Order', single('Order', { default: {} })],
])('rejects a default only on request: %s', (message, schema) => {
  const parsed = parse(schema)
  expect(() => parsed.validateDefaults()).toThrow(message)
  expect(() => parsed.encode('{}')).toThrow(SchemaError)
})

test('limits nesting to 100 types', () => {
  const nested = (depth: number) =>
    depth === 0 ? 'int' : { ...single(nested(depth - 1)), name: `T${depth}` }
  expect(parse(nested(100)).canonical()).toBe(JSON.stringify(nested(100)))
  expect(() => parse(nested(101))).toThrow('nested more than 100 deep')
  expect(() => parse(chain(102, 'int').reverse())).toThrow('nested more than 100 deep')
  expect(() => parseText('['.repeat(100_000))).toThrow('nested more than')
})

test('a long chain of named types does not overflow the stack', () => {
  const [old, next] = ['long', 'int'].map(leaf => parse('T9999', referencing(chain(10_000, leaf))))
  expect(next.equivalenceKey()).toContain('"name":"T0"')
  expect(next.incompatibilities(old, { direction: 'backward' })).toMatchObject([
    { path: `T9999${'.a'.repeat(7)}.…${'.a'.repeat(8)}` },
  ])
  expect(() => next.formatted('resolved')).toThrow('nested more than 100 deep')
})

test('defaults that expand exponentially are validated once', () => {
  const types = [record([], { name: 'T0' })]
  for (let at = 0; at < 60; at++) {
    const fields = ['a', 'b'].map(name => field(name, `T${at}`, { default: {} }))
    types.push(record(fields, { name: `T${at + 1}` }))
  }
  parse(types).validateDefaults()
  expect(parse(types).canonical()).toBe(JSON.stringify(types))
})

test('limits backtracking in defaults', () => {
  const value = JSON.parse(`${'{"a":'.repeat(60)}1${'}'.repeat(60)}`)
  const union = ['Order', { ...single(['Order', 'B']), name: 'B' }]
  const parsed = parse(single(union, { default: value }))
  expect(() => parsed.validateDefaults()).toThrow('more than 2000000 steps')
})

test('a default that overflows a double stays a number', () => {
  const text = JSON.stringify(single(['null', 'double'], { default: 1 })).replace('1', '1e999')
  expect(parseText(text).canonical()).toBe(text)
})
