import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { JsonScanner, JsonSyntaxError } from '../src/json-scanner.ts'
import { readProduceBody } from '../src/produce-body.ts'

const options = { seed: 113, numRuns: 500 }

function scan(text: string): string {
  const scanner = new JsonScanner(Buffer.from(text))
  const value = scanner.value()
  scanner.finish()
  return String(value)
}

/** Writes JSON as Python does, with an escape for each character beyond ASCII. */
const escaped = (text: string): string =>
  text.replaceAll(
    /[\u0080-\uFFFF]/g,
    each => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )

test('every way to write a value gives the same bytes', async () => {
  const value = fc.jsonValue({ stringUnit: 'binary' })
  const property = fc.property(value, fc.constantFrom('', ' ', '\t', '\r\n'), (json, indent) => {
    const text = JSON.stringify(json, null, indent)
    const spellings = [text, escaped(text), text.replaceAll('/', '\\/')]
    const body = `\uFEFF{"records": [${spellings.map(each => `{"value": ${each} }`).join()}]}`
    for (const record of readProduceBody(Buffer.from(body)).records)
      expect(String(record.value)).toBe(JSON.stringify(json))
  })
  await fc.assert(property, options)
})

/** Returns the parsed text in an array, or null after an error of the expected class. */
function parseOrNull(read: () => string, expected: new () => Error): unknown[] | null {
  try {
    return [JSON.parse(read())]
  } catch (error) {
    if (error instanceof expected) return null
    throw error
  }
}

test('the scanner accepts exactly the texts that JSON.parse accepts', async () => {
  const insertion = fc.constantFrom('', '\\u', '\\u00e9', ...'{}[]",:\\ \n-+.0e1Eunté\0')
  const property = fc.property(
    fc.json(),
    fc.nat(),
    fc.nat(2),
    insertion,
    (json, at, cut, added) => {
      const index = at % (json.length + 1)
      const text = (json.slice(0, index) + added + json.slice(index + cut)).toWellFormed()
      expect(parseOrNull(() => scan(text), JsonSyntaxError)).toEqual(
        parseOrNull(() => text, SyntaxError),
      )
    },
  )
  await fc.assert(property, { ...options, numRuns: 5000 })
})

test('numbers and the order of fields stay as written', () => {
  const text = '{"b":9007199254740993,"1":1.10,"c":1e400}'
  expect(scan(text.replaceAll(',', ' , '))).toBe(text)
})

test.for([
  ['', 400, 'The body has invalid JSON at byte 0'],
  ['{"records":[{},{"value":[1,]}]}', 400, 'records[1] has invalid JSON at byte 27'],
  [`{"records":[{"value":${'['.repeat(100_000)}`, 400, 'nested more than 1000 levels'],
  ['{"records":[{}]} x', 400, 'expected the end of the body'],
  ['[{"value":1}]', 422, 'The body has no records'],
  ['{"value":1}', 422, 'unknown field "value"'],
  ['{"records":[]}', 422, 'The body has no records'],
  ['{"records":{}}', 422, 'must be an array'],
  ['{"records":[{}],"records":[{}]}', 422, 'twice'],
  ['{"records":[{},1]}', 422, 'records[1] must be an object'],
  ['{"records":[{"headers":[]}]}', 422, 'records[0] has the unknown field "headers"'],
  ['{"records":[{},{"partition":-1}]}', 422, 'records[1].partition must be an integer'],
  ['{"value_schema":{"type":"int"}}', 422, 'value_schema must be a string'],
  ['{"key_schema":"x","key_schema_id":1}', 422, 'only one of key_schema and key_schema_id'],
  [`{"records":[${'{},'.repeat(10_000)}{}]}`, 413, 'at most 10000 records'],
  [Buffer.from([0xff]), 400, 'not UTF-8'],
] as const)('invalid body %# is rejected with its cause', ([body, code, message]) => {
  expect(() => readProduceBody(Buffer.from(body))).toThrow(
    expect.objectContaining({ code, message: expect.stringContaining(message) }),
  )
})
