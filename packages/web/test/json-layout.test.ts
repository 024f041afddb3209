import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { layOutJson } from '../src/records/json-layout.ts'

const textOf = (json: string): string => [...layOutJson(json)].map(piece => piece.text).join('')

test('JSON is indented with its digits, escapes and repeated keys', () => {
  const json = '{"id":7314510714175488123,"id":1.0e1,"a":"\\u00f6{","items":[{"n":1,"m":2}],"e":{}}'
  expect(textOf(json)).toBe(
    '{\n  "id": 7314510714175488123,\n  "id": 1.0e1,\n  "a": "\\u00f6{",\n  "items": [\n    { "n": 1, "m": 2 }\n  ],\n  "e": {}\n}',
  )
})

test('only whitespace between tokens changes, even in truncated JSON', async () => {
  const bare = (text: string): string => text.replaceAll(/\s/g, '')
  await fc.assert(
    fc.property(fc.json(), fc.nat(60), (json, length) => {
      expect(JSON.parse(textOf(json))).toEqual(JSON.parse(json))
      expect(bare(textOf(json.slice(0, length)))).toBe(bare(json.slice(0, length)))
    }),
    { seed: 38 },
  )
})

test('the values at the paths of a filter are marked', () => {
  const pieces = [
    ...layOutJson('{"a":1,"b":[{"a":2,"c":3},{"a":4}],"c":[5,6]}', [
      ['b', null, 'a'],
      ['c', 1],
    ]),
  ]
  expect(pieces.filter(piece => piece.isMarked).map(piece => piece.text)).toEqual(['2', '4', '6'])
})
