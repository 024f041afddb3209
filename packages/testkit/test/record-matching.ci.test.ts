import * as fc from 'fast-check'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Guarantee } from '../src/checker/assertions/guarantees.ts'
import { encodeRecord, toStored } from '../src/cluster/records/record.ts'
import { parseExactJson } from '../src/cluster/records/exact-json.ts'
import { recordFromJson, recordToJson } from '../src/cluster/records/json-record.ts'
import { recordPair } from './support/record-arbitraries.ts'

function store(seed) {
  const { key, value, headers, timestampMs: timestamp = 0 } = encodeRecord(seed)
  return toStored({ partition: 0, offset: 0, timestamp, bytes: { key, value, headers } })
}
const problemsOf = (output, expected, isTopic = true) =>
  new Guarantee('exactlyOnce', expected, {}, isTopic).compare(output).problems
const fromJson = (text: string) => recordFromJson(parseExactJson(text), 'test')
const id = 1234567890123456789n

test('whatever can be produced matches itself, and nothing else', async () => {
  const property = fc.property(recordPair, ([record, other]) => {
    const [stored, otherStored] = [store(record.seed), store(other.seed)]
    const { offset: _, ...returned } = fromJson(JSON.stringify(recordToJson(stored)))
    for (const form of [record.seed, fromJson(record.json), returned]) {
      expect(store(form).bytes).toEqual(record.bytes)
      expect(problemsOf([stored], [form])).toEqual([])
      expect(problemsOf([otherStored], [form])).toHaveLength(2)
      expect(problemsOf([otherStored, stored], [form, other.seed])).toEqual([])
    }
    expect(problemsOf([stored], [stored])).toEqual([])
  })
  await fc.assert(property, { seed: 1, numRuns: 200 })
})

const order = store({
  key: { shop: 1, till: 2 },
  value: `{"id": ${id}, "price": 10.50, "at": "1970-01-01T00:00:00.000Z", "items": [{"a":1,"b":2}]}`,
  headerList: ['1', '2'].map(value => ({ key: 'try', value })),
  timestamp: 5,
})

test.for([
  [{ value: { id } }, true],
  [{ value: { id: Number(id) } }, false],
  [{ value: { id: order.value.id } }, true],
  [{ value: { price: 10.5, at: new Date(0), error: undefined } }, true],
  [{ value: { price: 10.5, id: undefined } }, false],
  [{ value: { items: [{ a: 1 }] } }, false],
  [{ value: { items: { 0: { a: 1 }, length: 1 } } }, true],
  [{ value: JSON.stringify({ items: null, ...order.value }) }, true],
  [{ value: Buffer.from(JSON.stringify(order.value)) }, false],
  [{ value: Uint8Array.from(order.bytes.value).buffer }, true],
  [{ key: { shop: 1 } }, true],
  [{ key: '{"till":2,"shop":1}' }, false],
  [{ headers: { try: '2', error: undefined } }, true],
  [{ headers: { try: '1' } }, false],
  [{ headers: { error: null } }, false],
  [{ headerList: order.bytes.headers.toReversed() }, false],
  [{ partition: 0, offset: 0, timestamp: new Date(5) }, true],
  [{ partition: 1 }, false],
  [{ offset: 1 }, false],
  [{ offset: 0, topic: undefined }, true],
  [{ timestamp: 6 }, false],
  [{ offset: 0, value: undefined }, false],
  [{ bytes: { value: order.bytes.value } }, true],
])('partial expectation %#', ([expected, isMatch]) => {
  expect(problemsOf([order], [expected]).length === 0).toBe(isMatch)
})

test.for([
  [{ id: 1 }, 'expected[0]: unknown record field "id"'],
  ['a', 'a record must be an object'],
  [{ value: 1 }, 'value must be a string, bytes or an object'],
  [{ headerList: [['a', 'b']] }, 'headerList must be an array such as'],
  [{ headers: {}, headerList: [] }, 'set either headers or headerList'],
  [{ key: undefined }, 'does not identify'],
  [{ headers: {} }, 'does not identify'],
  [{ value: { id: undefined } }, 'does not identify'],
])('the expected record %o is rejected', ([expected, message]) => {
  expect(() => problemsOf([], [expected])).toThrow(message)
})

test.for([
  ['{"keyBase64":"AAAAA"}', 'keyBase64 must be Base64'],
  ['{"value":"b","valueBase64":"YQ=="}', 'they differ'],
  ['{"headers":{"a":"b"},"headerList":[]}', 'they differ'],
  ['{"valuebase64":""}', 'valueBase64'],
])('the JSON record %s is rejected', ([text, message]) => {
  expect(() => fromJson(text)).toThrow(message)
})

test('a returned number keeps its digits, and is a plain number if a double can hold it', () => {
  const { value } = store({ value: `[${id}, 10.50, 1e3, 0.30000000000000004]` })
  expect(value.slice(1)).toEqual([10.5, 1000, 0.1 + 0.2])
  expect([String(value[0]), JSON.stringify(value[0])]).toEqual([`${id}`, `${id}`])
  expect(value[0] / 2).toBe(Number(id) / 2)
})

test('a long fraction is returned as a double, which matches it with a warning', () => {
  const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => emitWarning.mockRestore())
  const text = '[1.0, 1e21, 0.10000000000000001, 0.1234567890123456789]'
  const [record, other] = [text, text.replace('89]', '88]')].map(value => store({ value }))
  expect(record.value).toEqual(JSON.parse(text))
  expect(problemsOf([other, record], [record, other])).toEqual([])
  expect(problemsOf([other], [record]).join()).toMatch(/6788 .*6789 /s)
  expect(problemsOf([store({ value: '[0.10000000000000001]' })], [{ value: [0.2] }])).not.toEqual(
    [],
  )
  expect(emitWarning).not.toHaveBeenCalled()
  expect(problemsOf([record], [{ value: record.value }])).toEqual([])
  expect(emitWarning.mock.calls.join()).toContain('rounded')
})

test('a record counts for the item that produced it, although a partial one matches too', () => {
  const seeds = [{ value: { a: 1, b: 2 } }, { value: '{"a":1,"b":2,"c":3}' }]
  expect(problemsOf(seeds.map(store), seeds)).toEqual([])
})

test('binary keys with the same text are ordered separately', () => {
  const seeds = [0xfe, 0xff].map(byte => ({ key: Buffer.of(byte) }))
  const guarantee = new Guarantee('orderedByKey', seeds, {}, true)
  expect(guarantee.compare(seeds.map(store).toReversed()).problems).toEqual([])
})

test.for([
  ['exactlyOnce', 'ab', ''],
  ['exactlyOnce', 'aabccd', ''],
  ['exactlyOnce', 'aaabbcccdd', 'Repeated (4)'],
  ['exactlyOnce', 'bc', 'Missing (1)'],
  ['atLeastOnce', 'abe', 'Unexpected (1)'],
  ['orderedByKey', 'dcab', ''],
])('each uncertain item permits one more copy: %s of %s', ([kind, output, problem]) => {
  const seeds = (values: string) => values.split('').map(value => ({ value }))
  for (const isTopic of [true, false]) {
    const guarantee = new Guarantee(kind, seeds('ab'), { uncertain: seeds('accd') }, isTopic)
    expect(guarantee.compare(seeds(output).map(store)).problems.join().split(':')[0]).toBe(problem)
  }
})

test('effects compare numbers by their exact value', () => {
  const rows = [{ id, count: 1n, note: 'a' }]
  expect(problemsOf(rows, parseExactJson(`[{"id":${id},"count":1.0}]`), false)).toEqual([])
  for (const wrong of [id + 1n, Number(id), String(id)])
    expect(problemsOf(rows, [{ id: wrong }], false)).toHaveLength(2)
})

test('effects can be stored records', () => {
  const seed = { value: '{"id":1}' }
  expect(problemsOf([store(seed)], [seed], false)).toEqual([])
  const tagged = ['a', 'b'].map(topic => Object.assign(store(seed), { topic }))
  expect(problemsOf(tagged, [{ topic: 'a' }], false).join()).toMatch(/^Unexpected \(1\)/)
})

test('matching is linear even if every item has different fields', () => {
  let reads = 0
  const expected = Array.from({ length: 1000 }, (_, at) => ({ kind: 'stock', [`sku${at}`]: 1 }))
  const get = (item, name) => {
    reads++
    return item[name]
  }
  const output = expected.map(item => new Proxy(item, { get }))
  expect(problemsOf(output, expected, false)).toEqual([])
  expect(reads).toBeLessThan(10 * expected.length)
})
