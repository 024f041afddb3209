import { expect, test } from 'vitest'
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
