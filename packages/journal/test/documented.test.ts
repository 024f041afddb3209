import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parseLines } from '../src/file-format.ts'

const read = path => readFileSync(new URL(path, import.meta.url), 'utf8')
const page = read('../../../docs/internals/journal.md')

test('the documented example is a valid event', () => {
  const [, example] = /```json\n([^`]+)```/.exec(page)
  expect(parseLines(example.replaceAll('\n', ''))).toHaveLength(1)
})
