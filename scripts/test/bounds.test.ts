import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { listTestFiles, root } from '../tiers/projects.ts'

const tables = [
  ['docs/reference/limits.md', '## Node limits'],
  ['docs/reference/compatibility.md', '## Connection limits'],
]

const textOf = (path: string): string => readFileSync(join(root, path), 'utf8')

/** A row is named by its first cell, up to the first comma. */
const documented = tables.flatMap(([path, heading]) => {
  const [section] = textOf(path).split(`\n${heading}\n`)[1].split('\n## ')
  const rows = [...section.matchAll(/^\| ([^|,]+)/gm)].map(([, name]) => name.trim())
  return rows.slice(1)
})

const tested = new Set(
  listTestFiles({ include: ['packages/*/test/**/*', 'test-cluster/**/*'] }).flatMap(path =>
    [...textOf(path).matchAll(/\(bound: ([^)]+)\)['`]/g)].map(([, name]) => name),
  ),
)

test('every documented bound has a test whose name ends in "(bound: ROW)"', () => {
  expect(documented.length).toBeGreaterThan(15)
  expect(documented.filter(name => !tested.has(name))).toEqual([])
})

test('every bound that a test names is documented', () => {
  expect([...tested].filter(name => !documented.includes(name))).toEqual([])
})
