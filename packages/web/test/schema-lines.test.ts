import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { collapseUnchanged, diffLines, formatSchema } from '../src/schemas/schema-lines.ts'

const numbered = (length: number) => Array.from({ length }, (_, index) => `line ${index}`)

test('JSON is indented without rounding numbers, and Protobuf keeps its lines', () => {
  expect(formatSchema({ type: 'AVRO', schema: '{"default":9223372036854775807}' })).toEqual([
    '{',
    '  "default": 9223372036854775807',
    '}',
  ])
  expect(formatSchema({ type: 'PROTOBUF', schema: 'message A {\r\n}\r\n' })).toEqual([
    'message A {',
    '}',
  ])
})

test('a diff contains both versions with their line numbers', async () => {
  const lines = fc.array(fc.constantFrom('a', 'b', 'c', ''))
  const withNumbers = texts => texts.map((text, index) => [index + 1, text])
  await fc.assert(
    fc.property(lines, lines, (oldLines, newLines) => {
      const side = (omitted, number) =>
        diffLines(oldLines, newLines)
          .filter(line => line.kind !== omitted)
          .map(line => [line[number], line.text])
      expect(side('added', 'oldNumber')).toEqual(withNumbers(oldLines))
      expect(side('removed', 'newNumber')).toEqual(withNumbers(newLines))
    }),
    { seed: 56 },
  )
})

test('the comma before an appended member is not a change', () => {
  expect(diffLines(['a'], ['a,', 'b'])).toMatchObject([
    { kind: 'unchanged', text: 'a,' },
    { kind: 'added', text: 'b' },
  ])
})

test('a diff has at most 2,000 changed lines', () => {
  expect(diffLines([], numbered(2000))).toHaveLength(2000)
  expect(diffLines([], numbered(2001))).toBeNull()
})

test('lines that are far from a change are collapsed', () => {
  const rows = collapseUnchanged(diffLines(numbered(50), numbered(50).toSpliced(20, 1)))
  expect(rows.map(row => row.lineCount ?? row.text)).toEqual([14, ...numbered(27).slice(14), 23])
})
