import { expect, test } from 'vitest'
import { backlogOf } from '../src/checker/input/backlog.ts'
import { multiplyInput } from '../src/checker/input/multiply-input.ts'
import { readSpec } from '../src/checker/spec/read-spec.ts'

const multiply = (records: string, more = 'match: value.id') =>
  multiplyInput(
    readSpec(
      'spec.yaml',
      `input: { topic: in, records: [${records}] }\nexpect: { topic: out, guarantee: exactly-once, ${more} }`,
    ),
  )
const generated = '{ count: 2, key: k$n, value: { id: $n } }'

test.each([
  [generated, { key: 'k3', value: { id: 3 } }],
  [
    '{ key: a, value: { id: e-9 } }, { key: a, value: { id: e-2 } }',
    { key: 'a', value: { id: 'e-10' } },
  ],
  ['{ value: { id: 1 } }, { value: { id: 7 } }', { value: { id: 8 } }],
])('%s continues with %j', (records, next) => {
  const { inputs, expectations } = multiply(records)
  expect(inputs[0].records[2]).toEqual(next)
  expect(expectations[0].items).toHaveLength(5002)
})

test.each([
  ['has a count', '{ value: { id: 1, version: 1 } }, { value: { id: 2, version: 2 } }'],
  ['has a count', '{ value: { id: 2024-01-11 } }, { value: { id: 2024-01-12 } }'],
  ['would be invalid', `${generated}, { value: { id: 100 } }`],
  ['where selects', generated, 'where: { value.id: [1, 2] }'],
  ['lists its output', generated, 'records: { key: total }'],
])('no records are added: %s, for %s', (reason, ...spec) => {
  expect(multiply(...spec)).toContain(reason)
})

function copy(records: string, more: string) {
  const { inputs, expectations } = multiplyInput(
    readSpec(
      'spec.yaml',
      `input: { topic: in, records: [${records}] }\nexpect: { topic: out, guarantee: final-values, ${more} }`,
    ),
  )
  return { records: inputs[0].records, items: expectations[0].items.map(({ item }) => item) }
}

test('final values get copies of the input with new keys, and a grand total is left out', () => {
  const { records, items } = copy(
    '{ count: 2, key: a, value: { id: $n, owner: a, shopId: 7 } }',
    'records: [{ key: a, value: 2 }, { key: all, value: 2 }]',
  )
  expect(records.slice(2, 4)).toEqual(
    [100_001, 100_002].map(id => ({ key: 'a-1', value: { id, owner: 'a-1', shopId: 7 } })),
  )
  expect(items.slice(0, 3)).toEqual(['a', 'a-1', 'a-2'].map(key => ({ key, value: '2' })))
})

test('a copy keeps numbers and UUIDs valid, and match gives its final values', () => {
  const uuid = '-9c1e-4b6a-8f3d-2a7c5e9b1d40'
  const { records, items } = copy(
    `{ key: 7, value: { eventId: 3f2b8a10${uuid}, n: 1 } }, { count: 1, key: 7, value: { n: $n } }`,
    'match: [key, value.n]',
  )
  expect(records[2]).toEqual({ key: '100007', value: { eventId: `a0018a10${uuid}`, n: 1 } })
  expect(items.slice(0, 2)).toEqual([
    { key: '7', value: { n: 2 } },
    { key: '100007', value: { n: 100_002 } },
  ])
})

test('a backlog cannot apply if all final values are grand totals', () => {
  const text = `input: { topic: in, count: 2 }
expect: { topic: out, guarantee: final-values, records: { key: all, value: 2 } }`
  expect(backlogOf({ spec: readSpec('spec.yaml', text) })).toEqual({
    reason: expect.stringContaining('no expected key is in the input'),
  })
})
