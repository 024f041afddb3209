import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parseLines } from '../src/file-format.ts'

const read = path => readFileSync(new URL(path, import.meta.url), 'utf8')
const page = read('../../../docs/internals/journal.md')

test('the page of the format names every kind', () => {
  const types = ['local', 'replicated'].map(each => read(`../../common/src/${each}-events.ts`))
  const kinds = [...types.join('').matchAll(/^ {2}'(\w+\.\w+)':/gm)].map(([, kind]) => kind)
  expect(kinds.length).toBeGreaterThan(50)
  expect(kinds.filter(kind => !page.includes(`\`${kind}\``))).toEqual([])
})

test('its example is an event', () => {
  const [, example] = /```json\n([^`]+)```/.exec(page)
  expect(parseLines(example.replaceAll('\n', ''))).toHaveLength(1)
})
