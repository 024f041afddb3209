import { expect, test } from 'vitest'
import {
  chain,
  draft2019,
  draft2020,
  draft4,
  draft6,
  integer,
  open,
  parse,
  string,
} from './support.ts'

test('the canonical text drops a BOM and CRLF, and normalization also sorts keys', () => {
  const schema = parse('\uFEFF{\r\n "x": [{"b": 1.0, "a": 2}],\r\n "connect.index": 0\r\n}\r\n')
  expect(schema.canonical()).toBe('{"x":[{"b":1.0,"a":2}],"connect.index":0}')
  expect(schema.normalized()).toBe('{"connect.index":0,"x":[{"a":2,"b":1.0}]}')
  expect(schema.formatted('serialized')).toBeNull()
})

test('the equivalence key ignores only key order and number notation', () => {
  const key = parse('{"title":"a","maximum":1e3}').equivalenceKey()
  expect(parse('{"maximum":1E+3,"title":"a"}').equivalenceKey()).toBe(key)
  expect(parse('{"title":"b","maximum":1e3}').equivalenceKey()).not.toBe(key)
})

test.each([
  true,
  { $schema: 'https://example.com/custom' },
  { pattern: '^\\_(a)\\1$' },
  { pattern: '(?i)a' },
  { default: { $ref: '#/missing' }, properties: { $ref: string, type: string } },
  open({ a: { $id: 'same' }, b: { $id: 'same' } }),
  { $ref: draft4.$schema },
  { ...draft6, if: 1 },
])('accepts %j', schema => {
  expect(parse(schema).canonical()).toBe(JSON.stringify(schema))
})

test.each([
  ['[]', 'must be an object or a boolean'],
  ['{} // comment', 'invalid JSON at line 1, column 4'],
  [open({ a: { type: 'nope' } }), '#/properties/a/type must be one or more of array, boolean'],
  [open({ a: 'string' }), '#/properties must be an object of schemas, but "a" is "string"'],
  [{ required: true }, 'an array of property names'],
  [{ minLength: -1 }, 'a non-negative integer'],
  [{ multipleOf: 0 }, 'a positive number'],
  [{ oneOf: [] }, 'a non-empty array'],
  [{ exclusiveMinimum: true }, 'must be a number'],
  [{ ...draft4, exclusiveMinimum: 1 }, 'must be true or false'],
  [{ ...draft2020, items: [string] }, '#/items must be a schema'],
  [{ patternProperties: { '(': {} } }, 'the pattern "(" at # is invalid'],
  [{ items: { $ref: '#/$defs/a' } }, '$ref "#/$defs/a" at #/items cannot be resolved'],
  [{ $ref: 'buyer.json#/a' }, 'add a reference named "buyer.json", because URLs are never fetched'],
  [{ $ref: '#' }, 'a cycle'],
  [chain(2, { $ref: '#/$defs/1' }), 'a cycle'],
])('rejects %j', (schema, message) => {
  expect(() => parse(schema)).toThrow(message)
})

test.each<[string, object, object?]>([
  ['an escaped pointer', { $ref: '#/$defs/a~1b~0%C3%A9%', $defs: { 'a/b~é%': integer } }],
  ['a pointer into an unknown keyword', { $ref: '#/x/0', x: [{ $ref: '#/y' }], y: integer }],
  ['$defs in definitions', { $ref: '#/$defs/a', definitions: { a: integer } }],
  ['a draft 4 anchor', { ...draft4, $ref: '#a', definitions: { b: { id: '#a', ...integer } } }],
  ['an $anchor', { ...draft2019, $ref: '#a', $defs: { b: { $anchor: 'a', ...integer } } }],
  ['an embedded $id', { $ref: 'urn:a', $defs: { b: { $id: 'urn:a', ...integer } } }],
  ['a reference by name', { $id: 'urn:root', $ref: 'a.json#/b' }, { 'a.json': { b: integer } }],
  ['a reference by $id', { $ref: 'urn:a' }, { other: { $id: 'urn:a', ...integer } }],
  ['a transitive reference', { $ref: './x/a' }, { b: integer, 'x/a': { $ref: '../b' } }],
  ['a chain of 10,000 references', chain(10_000, integer)],
])('resolves %s', (_, schema, references = {}) => {
  expect(() => parse(schema, references).encode('"a"')).toThrow('must be of type integer')
})

test('names a reference that is not JSON', () => {
  expect(() => parse({}, { a: 'message A {}' })).toThrow(
    'the reference "a" cannot be loaded: invalid JSON',
  )
})

test('a registered schema stays usable despite invalid keywords and a dangling $ref', () => {
  const schema = parse(open({ a: { ...string, required: true }, b: { $ref: 'lost' } }), {}, true)
  expect(schema.incompatibilities(schema, { direction: 'backward' })).toEqual([])
  expect(() => schema.encode('{"a":1}')).toThrow('$.a must be of type string')
  expect(() => schema.encode('{"b":1}')).toThrow('"lost" cannot be resolved')
})

test('limits nesting, numbers and the number of subschemas', () => {
  const deep = `${'{"not":'.repeat(100)}{}${'}'.repeat(100)}`
  expect(() => parse(deep)).toThrow('more than 100 levels')
  expect(parse(deep, {}, true).canonical()).toBe(deep)
  expect(() => parse(`{"maximum":${'1'.repeat(1001)}}`)).toThrow('more than 1000 characters')
  expect(() => parse(`{"allOf":[${'{},'.repeat(99_999)}{}]}`)).toThrow('100000 JSON objects')
})
