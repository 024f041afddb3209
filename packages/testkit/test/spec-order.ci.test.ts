import { expect, test } from 'vitest'
import { Guarantee, itemOrigins } from '../src/checker/assertions/guarantees.ts'
import { encodeRecord, toStored } from '../src/cluster/records/record.ts'
import { originsOf, placeRecords } from '../src/checker/spec/partitioning.ts'
import { readSpec } from '../src/checker/spec/read-spec.ts'
import { planOversizedRecord } from '../src/checker/input/unusual-input.ts'

const effects = 'command: rows, match: { id: value.id }'
const topic = 'topic: out, match: value.id'

/** Each of `entries` describes two records. */
function read(entries: string[], output: string, guarantee = 'ordered-by-key') {
  const records = entries.map(each => `{ count: 2, value: { id: $n }, ${each} }`).join()
  const input = `input: { topic: in, records: [${records}] }`
  return readSpec('spec.yaml', `${input}\nexpect: { guarantee: ${guarantee}, ${output} }`)
}

function problems(spec: ReturnType<typeof read>, output: unknown[]): string {
  const [expectation] = spec.expectations
  const items = expectation.items.map(({ item }) => item)
  const options = { [itemOrigins]: originsOf(spec, expectation) }
  const guarantee = new Guarantee('orderedByKey', items, options, expectation.output === 'out')
  return guarantee.compare(output).problems.join()
}

const rows = (...ids: number[]) => ids.map(id => ({ id }))

test.each([
  ['key: a, partition: 0', 'key: b, partition: 0'],
  ['key: a, partition: 0', 'key: a, partition: 1'],
])('the effects of { %s } and { %s } are ordered separately', (...entries) => {
  const spec = read(entries, effects)
  expect(problems(spec, rows(3, 1, 4, 2))).toBe('')
  expect(problems(spec, rows(1, 2, 4, 3))).toContain('{ id: 3 } came after { id: 4 }')
})

test.each(['', 'key: $n'])('effects of { %s } have no order to check', entry => {
  expect(() => read([entry], effects)).toThrow('needs a key for each effect')
})

test('keyless records among keyed ones may be in several partitions', () => {
  const output = [0, 0, 1, 2].map((partition, offset) =>
    toStored({
      partition,
      offset,
      timestamp: 0,
      bytes: encodeRecord({ value: { id: offset + 1 } }),
    }),
  )
  expect(problems(read(['key: a', ''], topic), output)).toBe('')
})

test('output whose keys are all distinct is an error, because it has no order to check', () => {
  const output = [1, 2].map((id, offset) => {
    const bytes = encodeRecord({ key: `k${id}`, value: { id } })
    return toStored({ partition: 0, offset, timestamp: 0, bytes })
  })
  expect(() => problems(read([''], topic), output)).toThrow('checked no order')
})

test.each(['', 'key: a'])('the output of { %s } must stay in one partition', entry => {
  const storedIn = (...partitions: number[]) =>
    partitions.map((partition, offset) => {
      const bytes = encodeRecord({ value: { id: offset + 1 } })
      return toStored({ partition, offset, timestamp: 0, bytes })
    })
  expect(problems(read([entry], topic), storedIn(1, 1))).toBe('')
  expect(problems(read([entry], topic), storedIn(1, 2))).toContain('is in partitions 1, 2')
})

test.each([
  ['', 'at-least-once', [0, 1, 2, 0]],
  ['', 'ordered-by-key', [0, 0, 0, 0]],
  ['key: $n', 'ordered-by-key', [0, 0, 0, 0]],
])('{ %s } with %s is stored in partitions %j', (entry, guarantee, partitions) => {
  const spec = read([entry, entry], topic, guarantee)
  expect(placeRecords(spec, spec.inputs[0]).map(each => each.partition)).toEqual(partitions)
})

test('an oversized record has another record behind it in its partition', () => {
  const spec = read(['partition: 0', 'partition: 1'], topic, 'at-least-once')
  expect(planOversizedRecord(spec)[0].optional[0].value.id).toBe(1)
})
