import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { SchemaError } from '../src/format.ts'
import { parseJson, printJson } from '../src/json-text.ts'

test('keeps digits and the order of numeric keys', () => {
  const text = '{"b":9223372036854775807,"2":1.10,"1":-0,"__proto__":1E+400}'
  expect(printJson(parseJson(text))).toBe(text)
})

test('a duplicate key keeps its first position and its last value', () => {
  expect(printJson(parseJson('{"a":1,"b":2,"a":3}'))).toBe('{"a":3,"b":2}')
})

test('accepts comments only on request', () => {
  const text = '\uFEFF// first\r\n["//", /* second */ 1] // third'
  expect(printJson(parseJson(text, { allowsComments: true }))).toBe('["//",1]')
  expect(() => parseJson(text)).toThrow('line 1, column 1')
  expect(() => parseJson('1 /*/', { allowsComments: true })).toThrow('unterminated comment')
})

test.each([
  ['', 'line 1, column 1: expected a value but found the end of the text'],
  ['{\r\n  "a": 1,\r\n}', 'line 3, column 1: expected a key in double quotes'],
  ['"\\d"', 'column 2: unknown escape sequence'],
  ['"a\tb"', 'column 3: a control character'],
  ['01', 'column 2: expected the end of the text'],
])('locates the error in %j', (text, message) => {
  expect(() => parseJson(text)).toThrow(message)
})

test('limits nesting', () => {
  const deepest = '['.repeat(100) + ']'.repeat(100)
  expect(printJson(parseJson(deepest))).toBe(deepest)
  expect(() => parseJson(`[${deepest}]`)).toThrow('more than 100 levels')
  expect(() => parseJson('[[]]', { depthMax: 1 })).toThrow(SchemaError)
})

test('prints random values as JSON.stringify does', async () => {
  const property = fc.property(
    fc.jsonValue({ stringUnit: fc.constantFrom(...'a1"\\\n\0é😀\ud800'), maxDepth: 3 }),
    fc.nat(4),
    (value, indent) => {
      expect(printJson(parseJson(JSON.stringify(value, null, '\t')), { indent })).toBe(
        JSON.stringify(value, null, indent),
      )
    },
  )
  await fc.assert(property, { seed: 56, numRuns: 200 })
})

function parseOrReject(parse: () => unknown, errorClass: new () => Error): unknown {
  try {
    return parse()
  } catch (error) {
    if (error instanceof errorClass) return errorClass
    throw error
  }
}

test('agrees with JSON.parse on corrupted text', async () => {
  const insertion = fc.constantFrom('', ...'{}[]",:\\0-+.eu \n')
  const property = fc.property(
    fc.json(),
    fc.nat(),
    fc.nat(2),
    insertion,
    (json, position, removed, inserted) => {
      const at = position % json.length
      const text = json.slice(0, at) + inserted + json.slice(at + removed)
      const expected = parseOrReject(() => JSON.parse(text), SyntaxError)
      const actual = parseOrReject(() => JSON.parse(printJson(parseJson(text))), SchemaError)
      expect(actual).toEqual(expected === SyntaxError ? SchemaError : expected)
    },
  )
  await fc.assert(property, { seed: 56, numRuns: 500 })
})
