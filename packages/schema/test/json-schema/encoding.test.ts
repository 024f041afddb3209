import { expect, test } from 'vitest'
import {
  chain,
  closed,
  draft2019,
  draft2020,
  draft4,
  integer,
  open,
  parse,
  string,
} from './support.ts'

const variant = (kind: string, size: object) => open({ kind: { const: kind }, size })

test.each<[schema: unknown, valid: string, invalid: string, message: string]>([
  [integer, '1.0', '1.5', 'the value must be of type integer, but is 1.5'],
  [open({ a: { items: string } }), '{"a":[""]}', '{"a":["",1]}', '$.a[1] must be of type string'],
  [{ required: ['a b'] }, '{"a b":1}', '{}', '$["a b"] is required'],
  [closed({}, { patternProperties: { x: {} } }), '{"ax":1}', '{"a":1}', '$.a is not allowed'],
  ['{"maximum":9007199254740992}', '9007199254740992', '9007199254740993', 'violates "maximum"'],
  [{ ...draft4, minimum: -1, exclusiveMinimum: true }, '-0.9', '-1', 'violates "minimum"'],
  [{ multipleOf: 0.01 }, '19.99', '19.999', 'a multiple of 0.01'],
  [{ multipleOf: 3 }, '3e999999999', '1e999999999', 'a multiple of 3'],
  [{ maxLength: 1, format: 'email' }, '"😀"', '"ab"', 'has a size of 2'],
  [{ pattern: '^(a+)+$' }, '"aa"', `"${'a'.repeat(60)}b"`, 'must match the pattern'],
  [{ enum: [{ a: 1, b: 2 }] }, '{"b":2.0,"a":1}', '{}', 'must be one of'],
  [{ uniqueItems: true }, '[1,"1"]', '[1,1.0]', 'duplicate items'],
  [{ items: [string], additionalItems: false }, '[""]', '["",1]', '$[1] is not allowed'],
  [{ ...draft2020, prefixItems: [string], items: integer }, '["",1]', '["",""]', '$[1] must be'],
  [{ ...draft2019, contains: string, maxContains: 1 }, '[1,""]', '["",""]', 'at most 1'],
  [{ propertyNames: { maxLength: 1 } }, '{"a":1}', '{"ab":1}', '$.ab has a name that'],
  [{ dependencies: { a: ['b'] } }, '{}', '{"a":1}', '$.b is required'],
  [{ dependencies: { a: { minProperties: 2 } } }, '{}', '{"a":1}', '"minProperties": 2'],
  [{ if: string, else: integer }, '""', 'null', 'of type integer'],
  [{ not: string }, '1', '""', 'must not match'],
  [{ oneOf: [integer, { minimum: 0 }] }, '-1', '1', 'but matches 2'],
  [{ anyOf: [{ type: 'null' }, open({ a: string })] }, 'null', '{"a":1}', '$.a must be'],
  [
    { oneOf: [variant('a', string), variant('b', integer)] },
    '{"kind":"b","size":1}',
    '{"kind":"b","size":""}',
    '$.size must be of type integer',
  ],
  [{ $ref: '#/a', a: integer, minimum: 5 }, '1', '""', 'of type integer'],
  [{ ...draft2019, $ref: '#/a', a: integer, minimum: 5 }, '5', '1', '"minimum": 5'],
  [
    { ...draft2019, allOf: [open({ a: {} })], unevaluatedProperties: false },
    '{"a":1}',
    '{"b":1}',
    '$.b is not allowed',
  ],
  [{ ...draft2020, contains: string, unevaluatedItems: false }, '[""]', '["",1]', '$[1] is not'],
  [closed({ a: { $ref: '#' } }), '{"a":{"a":{}}}', '{"a":{"a":1}}', '$.a.a must be'],
])('%j accepts %s and rejects %s', (source, valid, invalid, message) => {
  const schema = parse(source)
  expect(schema.decode(Buffer.from(schema.encode(valid)))).toBe(valid)
  expect(() => schema.encode(invalid)).toThrow(message)
})

test.each([
  [{ ...draft2019, $recursiveAnchor: true }, { $recursiveRef: '#' }],
  [{ ...draft2020, $dynamicAnchor: 'list' }, { $dynamicRef: '#list' }],
])('a dynamic reference resolves to the outermost anchor in %j', (anchor, items) => {
  const schema = parse({ ...anchor, $ref: 'list', maxItems: 1 }, { list: { ...anchor, items } })
  expect(() => schema.encode('[[1,2]]')).toThrow('$[0] has a size of 2')
})

test('reports what it cannot evaluate', () => {
  expect(() => parse({ pattern: '(a)\\1' }).encode('"aa"')).toThrow('cannot be evaluated')
  expect(() => parse({ allOf: [{ $ref: '#' }] }).encode('1')).toThrow('500 nested subschemas')
  expect(() => parse({}).encode('1', 'Order')).toThrow('only to Protobuf')
})

test('stops an exponential validation', () => {
  const text = 'a'.repeat(10_000)
  const schema = parse(chain(50, { const: text }, next => ({ allOf: [next, next] })))
  expect(() => schema.encode(`"${text}"`)).toThrow('more than 30000000 steps')
})

test('decoding requires JSON, but not a valid value', () => {
  const schema = parse(string)
  expect(schema.decode(Buffer.from('[\n 1\n]'))).toBe('[1]')
  expect(() => schema.decode(Buffer.from('{'))).toThrow('invalid JSON')
  expect(() => schema.decode(Buffer.of(0x22, 0xff, 0x22))).toThrow('not valid UTF-8')
})

test('a reference whose text is a boolean does not resolve to the referring schema', () => {
  const root = { type: 'object', properties: { a: { $ref: 'any.json' }, b: true } }
  const schema = parse(root, { 'any.json': true })
  expect(Buffer.from(schema.encode('{"a":1}')).toString()).toBe('{"a":1}')
})
