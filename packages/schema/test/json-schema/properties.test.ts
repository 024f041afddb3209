import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { SchemaError } from '../../src/format.ts'
import { closed, draft2020, open, parse, verdict } from './support.ts'

/** Uses only the keywords for which Confluent's rules are sound. */
const { schema } = fc.letrec<{ schema: object; member: object }>(tie => ({
  member: fc.oneof(tie('schema'), fc.constant({ $ref: '#' })),
  schema: fc.oneof(
    { maxDepth: 2 },
    fc.record(
      {
        type: fc.constantFrom('integer', 'number', 'string', ['string', 'null']),
        maximum: fc.nat(2),
        minLength: fc.nat(2),
      },
      { requiredKeys: ['type'] },
    ),
    fc.record({ enum: fc.subarray([0, 'a', null], { minLength: 1 }) }),
    fc.record({ type: fc.constant('array'), items: tie('member') }),
    fc.record({ anyOf: fc.array(tie('schema'), { minLength: 1, maxLength: 3 }) }),
    fc.record({ allOf: fc.array(tie('schema'), { minLength: 1, maxLength: 2 }) }),
    fc
      .tuple(fc.constantFrom(open, closed), fc.dictionary(fc.constantFrom('a', 'b'), tie('member')))
      .map(([object, properties]) => object(properties)),
  ),
}))

const values = [null, 0, 0.5, 2, 3, '', 'a', 'ab', [], {}]
  .flatMap(value => [value, [value], { a: value }, { b: value }])
  .map(value => JSON.stringify(value))

function succeeds(action: () => unknown): boolean {
  try {
    action()
    return true
  } catch (error) {
    if (error instanceof SchemaError) return false
    throw error
  }
}

test('normalization is stable, and neither it nor a description affects compatibility', async () => {
  const property = fc.property(schema, source => {
    const normalized = parse(source).normalized()
    expect(parse(normalized).normalized()).toBe(normalized)
    expect(parse(normalized).equivalenceKey()).toBe(parse(source).equivalenceKey())
    expect(verdict(normalized, { ...source, description: 'changed' })).toBe('BF')
  })
  await fc.assert(property, { seed: 56, numRuns: 150 })
})

test('a backward compatible schema accepts the values of the old one', async () => {
  const samples = (await fc.sample(schema, { seed: 56, numRuns: 60 })).map(source => {
    const parsed = parse(source)
    return { parsed, accepted: values.filter(value => succeeds(() => parsed.encode(value))) }
  })
  const compatible = samples
    .flatMap(old => samples.map(updated => ({ old, updated })))
    .filter(
      ({ old, updated }) =>
        updated.parsed.incompatibilities(old.parsed, { direction: 'backward' }).length === 0,
    )
  expect(compatible.length).toBeGreaterThan(2 * samples.length)
  for (const { old, updated } of compatible)
    expect(updated.accepted).toEqual(expect.arrayContaining(old.accepted))
})

test('arbitrary keyword values cause only schema errors', async () => {
  const keyword = fc.constantFrom(
    'type',
    '$id',
    '$ref',
    'items',
    'properties',
    'oneOf',
    'not',
    'pattern',
    'multipleOf',
    'enum',
    'dependencies',
  )
  const keywords = fc.dictionary(keyword, fc.oneof(fc.jsonValue({ maxDepth: 2 }), schema), {
    maxKeys: 3,
  })
  const property = fc.property(
    keywords,
    fc.constantFrom({}, draft2020),
    fc.boolean(),
    fc.constantFrom(...values),
    (source, draft, isRegistered, value) => {
      const use = () => {
        const parsed = parse({ ...draft, ...source }, {}, isRegistered)
        expect(parsed.incompatibilities(parsed, { direction: 'forward' })).toEqual([])
        parsed.encode(value)
      }
      expect(() => succeeds(use)).not.toThrow()
    },
  )
  await fc.assert(property, { seed: 56, numRuns: 300 })
})
