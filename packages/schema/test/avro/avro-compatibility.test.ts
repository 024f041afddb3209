import { expect, test } from 'vitest'
import {
  enumOf,
  field,
  fixed,
  parse,
  record,
  referencing,
  single,
} from '@trimaran/test-support/schema/avro/avro-builders'

const compare = (old: unknown, next: unknown, direction = 'backward') =>
  parse(next).incompatibilities(parse(old), { direction })
const decimal = (scale: number) => ({ type: 'bytes', logicalType: 'decimal', precision: 9, scale })
const list = (type: string) => record([field('next', ['null', 'Order']), field('a', type)])
const inNamespace = (namespace: string, type: string) => ({ ...single(type), namespace })
const empty = record([])
const nullable = ['null', 'int']

test.each([
  ['field added with a default', 'both', empty, single('int', { default: 0 })],
  ['null default (redpanda#4120)', 'both', empty, single(nullable, { default: null })],
  ['nullable without a default (redpanda#16649)', 'forward', empty, single(nullable)],
  ['field alias', 'backward', single('int'), record([field('b', 'int', { aliases: ['a'] })])],
  ['int to long', 'backward', 'int', 'long'],
  ['long to float', 'backward', 'long', 'float'],
  ['float to double', 'backward', 'float', 'double'],
  ['string to bytes', 'both', 'string', 'bytes'],
  ['int to string', 'neither', 'int', 'string'],
  ['type to union', 'backward', 'int', ['null', 'long']],
  ['branch added', 'backward', nullable, ['string', 'int', 'null']],
  ['symbol added', 'backward', enumOf('AB'), enumOf('ABC')],
  ['symbol added after a default', 'both', enumOf('AB', { default: 'A' }), enumOf('ABC')],
  ['record renamed', 'neither', empty, record([], { name: 'B' })],
  ['record alias', 'backward', empty, record([], { name: 'B', aliases: ['Order'] })],
  ['alias in another namespace', 'neither', empty, record([], { name: 'x.B', aliases: ['Order'] })],
  ['null-namespace alias', 'backward', empty, [record([], { name: 'x.B', aliases: ['.Order'] })]],
  ['namespace changed', 'both', inNamespace('x', 'int'), inNamespace('y', 'int')],
  [
    'only the second branch matches',
    'backward',
    single('int'),
    [inNamespace('x', 'null'), inNamespace('y', 'int')],
  ],
  ['fixed size changed', 'neither', fixed(4), fixed(8)],
  [
    'items promoted',
    'backward',
    { type: 'array', items: 'int' },
    { type: 'array', items: 'double' },
  ],
  ['logical type added', 'both', 'long', { type: 'long', logicalType: 'timestamp-millis' }],
  ['decimal scale changed', 'both', decimal(2), decimal(4)],
  ['recursive record', 'backward', list('int'), list('long')],
])('%s: %s', (_change, allowed, old, next) => {
  for (const direction of ['backward', 'forward'])
    expect(compare(old, next, direction).length === 0).toBe([direction, 'both'].includes(allowed))
})

test('names the field, the problem and the fix in each direction', () => {
  const order = (fields: unknown[]) =>
    record([field('buyer', ['null', record(fields, { name: 'Buyer' })])])
  const [old, next] = [order([field('zip', 'int')]), order([field('city', nullable)])]
  expect(compare(old, next)).toEqual([
    {
      path: 'Order.buyer.city',
      problem: 'the new schema adds the field "city" without a default',
      fix: 'add "default": null to the field, or list its old name in "aliases" if it was renamed',
    },
  ])
  expect(compare(old, next, 'forward')).toEqual([
    {
      path: 'Order.buyer.zip',
      problem: 'the new schema removes the field "zip", which has no default in the old schema',
      fix: 'keep the field, or first register a version that gives it a default',
    },
  ])
})

test.each([
  ['keep "B", or give the enum a default', enumOf('AB'), enumOf('A')],
  ['keep the size 4', fixed(4), fixed(8)],
  ['add int to the union', nullable, ['null', 'string']],
  ['keep the name F, or add "F" to the type\'s "aliases"', fixed(1), fixed(1, { name: 'G' })],
  [
    'remove aliases until only one field matches',
    list('int'),
    single('int', { aliases: ['next'] }),
  ],
])('suggests: %s', (fix, old, next) => {
  expect(compare(old, next)).toMatchObject([{ fix }])
})

test('compares referenced types', () => {
  const [old, next] = [1, 2].map(size => parse(single('F'), referencing([fixed(size)])))
  expect(next.incompatibilities(old, { direction: 'backward' })).toMatchObject([
    { path: 'Order.a' },
  ])
})

test('reports each changed field, up to 50', () => {
  const names = Array.from({ length: 60 }, (_, at) => `f${at}`)
  const [old, next] = ['long', 'int'].map(type => record(names.map(name => field(name, type))))
  expect(compare(old, next).map(each => each.path)).toEqual(
    names.slice(0, 50).map(name => `Order.${name}`),
  )
})

test('large unions fit the step budget unless every branch matches every other', () => {
  const distinct = Array.from({ length: 1500 }, (_, at) => fixed(1, { name: `F${at}` }))
  expect(compare(distinct, distinct)).toEqual([])
  const sameName = distinct.map(({ name }) => fixed(1, { namespace: name }))
  expect(() => compare(sameName, sameName)).toThrow('more than 1000000 steps')
})
