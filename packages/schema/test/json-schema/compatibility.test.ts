import { expect, test } from 'vitest'
import {
  chain,
  closed,
  draft2020,
  integer,
  number,
  open,
  parse,
  string,
  verdict,
} from './support.ts'

const backward = { direction: 'backward' } as const
const tree = (leaf: object) => closed({ leaf, next: { $ref: '#' } })

test.each<[change: string, before: unknown, after: unknown, verdict: string]>([
  ['property added to an open object', open({ a: string }), open({ a: string, b: string }), 'F'],
  [
    'property added to a closed object',
    closed({ a: string }),
    closed({ a: string, b: string }),
    'B',
  ],
  ['required property added', closed({}), closed({ a: string }, { required: ['a'] }), ''],
  [
    'required property added with a default',
    closed({}),
    closed({ a: { ...string, default: '' } }, { required: ['a'] }),
    'B',
  ],
  [
    'property covered by additionalProperties',
    open({}, { additionalProperties: string }),
    open({ a: string }, { additionalProperties: string }),
    'BF',
  ],
  [
    'property covered by a pattern',
    closed({}, { patternProperties: { '^a': string } }),
    closed({ ab: string }, { patternProperties: { '^a': string } }),
    'BF',
  ],
  ['property made required', open({ a: string }), open({ a: string }, { required: ['a'] }), 'F'],
  ['object opened', closed({ a: string }), open({ a: string }), 'B'],
  ['dependency added', open({}), open({}, { dependencies: { a: ['b'] } }), 'F'],
  ['integer to number', integer, number, 'B'],
  ['string to integer', string, integer, ''],
  ['type made nullable', string, { type: ['string', 'null'] }, 'B'],
  ['maxLength raised', { ...string, maxLength: 5 }, { ...string, maxLength: 9 }, 'B'],
  ['minimum added', number, { ...number, minimum: 0 }, 'F'],
  ['multipleOf to a divisor', { ...integer, multipleOf: 4 }, { ...integer, multipleOf: 2 }, 'B'],
  ['pattern changed', { ...string, pattern: '^a' }, { ...string, pattern: '^b' }, ''],
  ['enum extended', { ...string, enum: ['a'] }, { ...string, enum: ['a', 'b'] }, 'B'],
  [
    'branch added',
    { oneOf: [string, integer] },
    { oneOf: [integer, { type: 'null' }, string] },
    'B',
  ],
  ['part added to allOf', { allOf: [string] }, { allOf: [string, { maxLength: 3 }] }, 'F'],
  ['not narrowed', { not: number }, { not: integer }, 'B'],
  ['items widened', { type: 'array', items: integer }, { type: 'array', items: number }, 'B'],
  ['uniqueItems added', { type: 'array' }, { type: 'array', uniqueItems: true }, 'F'],
  [
    'annotations and format added',
    string,
    { ...string, title: 't', description: 'd', format: 'email' },
    'BF',
  ],
  ['recursive object', tree(integer), tree(number), 'B'],
  ['unconstrained property added', open({}), open({ a: {} }), 'BF'],
  ['constant changed', { const: 1 }, { const: 2 }, ''],
  ['enum removed', { ...string, enum: ['a'] }, string, 'B'],
  ['oneOf to anyOf', { oneOf: [string, integer] }, { anyOf: [string, integer] }, 'B'],
  ['two branches merged', { anyOf: [integer, number] }, { anyOf: [number, string] }, ''],
  [
    'branches that must be reassigned',
    { anyOf: [{ enum: [1] }, { enum: [2] }] },
    { anyOf: [{ enum: [1, 2] }, { enum: [1, 3] }] },
    'B',
  ],
  ['item added to an open tuple', { items: [string] }, { items: [string, string] }, 'F'],
  [
    'item added to a closed tuple in another draft',
    { items: [string], additionalItems: false },
    { ...draft2020, prefixItems: [string, string], items: false },
    'B',
  ],
  ['dependent schema added', open({}), open({}, { dependencies: { a: open({}) } }), 'F'],
  ['type moved to a definition', string, chain(1, string), 'BF'],
  ['64-bit bound raised', '{"maximum":9007199254740992}', '{"maximum":9007199254740993}', 'B'],
  [
    'Connect decimal',
    { ...string, 'connect.type': 'bytes' },
    { ...number, 'connect.type': 'bytes' },
    'BF',
  ],
])('%s', (_, before, after, expected) => {
  expect(verdict(before, after)).toBe(expected)
})

test('schema-registry#1458: the error for an optional property explains open objects', () => {
  const old = parse(open({ buyer: open({}) }))
  expect(parse(open({ buyer: open({ city: string }) })).incompatibilities(old, backward)).toEqual([
    {
      path: '$.buyer.city',
      problem: expect.stringMatching(/open in the old schema.*"additionalProperties": false/),
      fix: expect.stringContaining('LENIENT'),
    },
  ])
})

test('LENIENT allows optional properties, but not required ones or other types', () => {
  expect(verdict(open({}), open({ a: string }), true)).toBe('BF')
  expect(verdict(closed({}), closed({ a: string }), true)).toBe('BF')
  expect(verdict(open({}), closed({}), true)).toBe('BF')
  expect(verdict(open({}), open({ a: string }, { required: ['a'] }), true)).toBe('F')
  expect(verdict(open({ a: string }), open({ a: integer }), true)).toBe('')
})

const expression = (leaf: object) => ({
  oneOf: [closed({ left: { $ref: '#' } }), { items: { $ref: '#' } }, closed({ leaf })],
})

test('schema-registry#3779: recursion through a union does not overflow the stack', () => {
  expect(verdict(expression(integer), expression(integer))).toBe('BF')
  expect(verdict(expression(integer), expression(number))).toBe('B')
  expect(
    parse(expression(string)).incompatibilities(parse(expression(integer)), backward),
  ).toMatchObject([{ path: '$.leaf' }])
})

test('a forward check words the problem and the fix for the new schema', () => {
  const old = parse({ items: { anyOf: [{ type: 'null' }, open({ a: { maxLength: 5 } })] } })
  const updated = parse({ items: { anyOf: [open({ a: { maxLength: 9 } }), { type: 'null' }] } })
  expect(updated.incompatibilities(old, { direction: 'forward' })).toEqual([
    {
      path: '$[*].a',
      problem: '"maxLength" is 9 in the new schema, but 5 in the old schema',
      fix: 'keep "maxLength": 5',
    },
  ])
})

test('compares changed references', () => {
  const [old, updated] = [string, integer].map(city =>
    parse(closed({ buyer: { $ref: 'buyer.json' } }), { 'buyer.json': closed({ city }) }),
  )
  expect(updated.incompatibilities(old, backward)).toMatchObject([{ path: '$.buyer.city' }])
})

test('compares a long chain that has exponentially many paths', () => {
  const [old, updated] = [integer, number].map(last =>
    chain(2000, last, next => closed({ a: next, b: next })),
  )
  expect(verdict(old, updated)).toBe('B')
})

test('compares a large reordered union within the budget', () => {
  const oneOf = Array.from({ length: 1000 }, (_, index) => ({ const: index }))
  expect(verdict({ oneOf }, { oneOf: [string, ...oneOf.toReversed()] })).toBe('B')
})

test('patternProperties do not backtrack', () => {
  const patterns = { patternProperties: { '^(a+)+$': integer } }
  expect(verdict(closed({}, patterns), closed({ [`${'a'.repeat(60)}b`]: string }, patterns))).toBe(
    'B',
  )
})

test('stops a comparison that exceeds the budget', () => {
  const [old, updated] = ['a', 'b'].map(prefix => ({
    oneOf: Array.from({ length: 1000 }, (_, index) => ({ const: prefix + index })),
  }))
  expect(() => verdict(old, updated)).toThrow('comparing the schemas takes more than')
})

test('reports at most 100 incompatibilities', () => {
  const properties = Object.fromEntries(Array.from({ length: 101 }, (_, index) => [index, string]))
  expect(parse(open(properties)).incompatibilities(parse(open({})), backward)).toHaveLength(100)
})

test('wrapping an enum in anyOf is rejected with a fix that works', () => {
  const before = { type: 'string', enum: ['a'] }
  const wrapped = parse({ anyOf: [before, { type: 'null' }] })
  expect(wrapped.incompatibilities(parse(before), { direction: 'backward' })).toMatchObject([
    { fix: expect.stringContaining('adding null to "type" and "enum"') },
  ])
  expect(verdict(before, { type: ['string', 'null'], enum: ['a', null] })).toContain('B')
})
