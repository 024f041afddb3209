import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { UsageError } from '@trimaran/common/tool'
import { encodeRecord } from '../src/cluster/records/record.ts'
import { stringifyExactJson } from '../src/cluster/records/exact-json.ts'
import { parseEffects } from '../src/checker/spec/effects.ts'
import { readSpec } from '../src/checker/spec/read-spec.ts'
import { addressVariables, withEnv } from '../src/checker/spec/variables.ts'

const read = (text: string) => readSpec('billing.yaml', text)
const input = 'input: { topic: orders, count: 2 }\n'
const expectWith = (more = '') => `expect: { topic: invoices, guarantee: at-least-once, ${more} }\n`
const withRecords = (records: string) =>
  `${expectWith('records: { key: a }')}input:\n  topic: orders\n  records: ${records}`
const stored = (records: string) => read(withRecords(records)).inputs[0].records.map(encodeRecord)
const expected = (text: string) =>
  read(text).expectations.map(({ items }) => items.map(({ item }) => item))

test('a minimal spec creates its topics and expects the generated keys', () => {
  expect(read(input + expectWith()).topics).toEqual([
    { name: 'orders', partitions: 3 },
    { name: 'invoices', partitions: 3 },
  ])
  expect(expected(input + expectWith())).toEqual([[{ key: 'key-1' }, { key: 'key-2' }]])
})

test.each([
  ['007', '"007"'],
  ['0x1F', '"0x1F"'],
  ['+49', '"+49"'],
  ['no', '"no"'],
  ['.inf', '".inf"'],
  ['12:30', '"12:30"'],
  ['2024-01-02', '"2024-01-02"'],
  ['$n', '"$n"'],
  ['True', 'true'],
  ['1e3', '1e3'],
  ['1e999', '1e999'],
  ['1.10', '1.10'],
  ['-0', '-0'],
  ['9223372036854775807', '9223372036854775807'],
])('the scalar %s is stored as written', (text, json) => {
  const [record] = stored(`{ key: ${text}, value: { v: ${text} }, headers: { h: ${text} } }`)
  expect([record.key, record.value, record.headers[0].value].map(String)).toEqual([
    text,
    `{"v":${json}}`,
    text,
  ])
})

test('any JSON value is stored unchanged', async () => {
  const property = fc.property(fc.jsonValue({ stringUnit: 'binary' }), fc.bigInt(), (json, id) => {
    const text = stringifyExactJson({ json, id })
    expect(String(stored(`{"value":${text}}`)[0].value)).toBe(text)
  })
  await fc.assert(property, { seed: 1, numRuns: 100 })
})

test('$n is the position in the list, also through aliases and merge keys', () => {
  const records = stored(
    '[&a { count: 2, key: $n, value: [$n, "${n}", $name] }, { count: 1, <<: *a }]',
  )
  expect(records.map(({ key, value }) => `${key} ${value}`)).toEqual(
    [1, 2, 3].map(n => `${n} [${n},"${n}","$name"]`),
  )
})

const routed = `input:
  topic: orders
  records:
    - { count: 2, key: a, value: { id: $n, valid: true } }
    - { key: b, value: '{"id": 9007199254740993, "valid": false}' }
expect:
  - { topic: invoices, guarantee: ordered-by-key, where: { value.valid: true } }
  - { topic: dlq, guarantee: at-least-once, where: { key: [b] }, match: { headers.a.b: value.id } }
  - { command: rows, guarantee: exactly-once, where: { key: a }, match: { order.id: value.id } }
  - { command: rows, guarantee: exactly-once, where: { key: a }, match: { line: value.id } }
  - { command: rows, guarantee: exactly-once, items: [{ word: a, count: 1 }, { count: 1, id: $n }] }
`

test.each(['\n', '\r\n', '\r'])('where and match derive each output (line end %j)', end => {
  expect(expected(routed.replaceAll('\n', end))).toEqual([
    [{ value: { id: 1, valid: true } }, { value: { id: 2, valid: true } }],
    [{ headers: { 'a.b': '9007199254740993' } }],
    [{ order: { id: 1 } }, { order: { id: 2 } }],
    [{ line: '1' }, { line: '2' }],
    [{ word: 'a', count: 1 }, { id: 2 }],
  ])
})

const valid = input + expectWith()
test.each([
  [1, 'must be a mapping with keys from name, input', ''],
  [1, 'non-breaking space', `name:\u00a0a\n${valid}`],
  [1, 'Markdown code fence', `\`\`\`yaml\n${valid}`],
  [1, 'Comments start with #', `// billing\n${valid}`],
  [1, 'needs expect', input],
  [1, 'needs input', expectWith()],
  [3, 'Did you mean "topics"? Valid choices: name, input', `${valid}topcs: []`],
  [3, 'must be unique', valid + input],
  [2, 'at-least-once, exactly-once, ordered-by-key', valid.replace('at-least-once', 'once')],
  [2, 'would check no order', valid.replace('at-least-once', 'ordered-by-key')],
  [2, 'would pass without the application', valid.replace('invoices', 'orders')],
  [2, 'invalid topic name', valid.replace('invoices', 'a b')],
  [1, 'count must be a whole number', valid.replace('2', '1e9')],
  [1, 'not a URL', valid.replace('topic: orders', 'url: http://localhost:$PROT')],
  [1, 'method cannot be used with topic', valid.replace('count', 'method: PUT, count')],
  [2, 'Valid choices: key, value, value.id', input + expectWith('match: value.ID')],
  [2, 'a record has no "id"', input + expectWith('match: { id: key }')],
  [2, 'does not identify one item', input + expectWith('match: { key: topic }')],
  [2, 'nothing would be checked', input + expectWith('where: { key: other }')],
  [5, 'Did you mean "eviction"?', `${valid}except:\n  - redelivery\n  - evicton`],
  [3, 'no fault is selected', `${valid}faults: []`],
  [3, 'true or false', `${valid}registry: no`],
  [5, 'retention.ms', `${valid}topics:\n  orders:\n    configs: { retention.mss: 1 }`],
  [4, 'Put a space after ":"', withRecords('{ value: {id:1} }')],
  [4, 'Quote text that contains ${', withRecords('{ key: a-${n} }')],
  [4, 'orders has no partition 3', withRecords('{ key: a, partition: 3 }')],
  [4, 'must be Base64', withRecords('{ valueBase64: "?" }')],
  [4, 'Unresolved tag', withRecords('{ value: !!binary AA== }')],
  [4, 'has no anchor', withRecords('{ value: *a }')],
  [4, 'nested more than', withRecords('{ value: &a [*a] }')],
])('a mistake in line %i is reported: %s', (line, message, text) => {
  expect(() => read(text)).toThrow(`billing.yaml:${line}:`)
  expect(() => read(text)).toThrow(message)
})

test('an edited spec either loads or is rejected with a position', async () => {
  const token = fc.constantFrom('', '[]', '{}', '~', '0', '*a', '"', '__proto__', 'key', 'count')
  const words = routed.split(/(\{[^{}]*\}|[\w.$-]+)/)
  const property = fc.property(fc.nat(words.length - 1), token, (at, replacement) => {
    try {
      read(words.with(at, replacement).join(''))
    } catch (error) {
      if (!(error instanceof UsageError && /^billing.yaml:\d+:\d+: /.test(error.message)))
        throw error
    }
  })
  await expect(fc.assert(property, { seed: 1, numRuns: 150 })).resolves.toBeUndefined()
})

test('env expands only known variables', () => {
  const env = { A: '${PORT}0 $KAFKA_BROKERS', B: '$A $PORTS $1 $toString' }
  expect(withEnv({ PORT: '8' }, env)['B']).toBe('80 {brokers} $PORTS $1 $toString')
})

test.each([
  ['json', '\ufeff{"id":9007199254740993}\r\n\r\n{"id":2}', '[{"id":9007199254740993},{"id":2}]'],
  ['json', '[\n{"id":1}\n]', '[{"id":1}]'],
  ['json', 'null\n', '[]'],
  ['json', '', '[]'],
  ['lines', ' 007\r\n[a] b\n', '[{"line":"007"},{"line":"[a] b"}]'],
  ['lines', '[1, "a"]', '[{"line":"1"},{"line":"a"}]'],
] as const)('effects are parsed as %s from %j', (format, stdout, json) => {
  expect(stringifyExactJson(parseEffects(stdout, { command: 'rows', format }))).toBe(json)
})

test('effects that are not JSON are an error of the command', () => {
  expect(() => parseEffects('1|a', { command: 'rows', format: 'json' })).toThrow('printed "1|a"')
})

test('a dependency defines variables for its address', () => {
  const declare = (entry: string) => read(`${input}${expectWith()}dependencies: { ${entry} }`)
  expect(addressVariables(declare('DB: localhost:5432').dependencies)).toEqual({
    DB: 'localhost:5432',
    DB_HOST: 'localhost',
    DB_PORT: '5432',
  })
  expect(() => declare('DB: postgres://localhost:5432')).toThrow('DB must be host:port')
  expect(() => declare('PORT: localhost:5432')).toThrow('cannot name a dependency')
})
