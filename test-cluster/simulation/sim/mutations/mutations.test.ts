import { readFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { expect, test } from 'vitest'
import { mutated, mutatedSources, packagesUrl } from './mutation.ts'
import { bugNames, isRaftBug, mutations } from './mutations.ts'

/** The minimum number of real bugs from other systems that the mutations must cover. */
const rowsMin = 40

test.for(bugNames)('%s applies to the sources and produces valid syntax', bug => {
  for (const source of mutatedSources(mutations[bug]))
    expect(() => stripTypeScriptTypes(source)).not.toThrow()
})

test('the tests that mutations name exist', () => {
  const named = bugNames.flatMap(bug => mutations[bug].test ?? [])
  const missing = named.filter(
    ({ file, title }) => !readFileSync(new URL(file, packagesUrl), 'utf8').includes(title),
  )
  expect(named.length).toBeGreaterThan(0)
  expect(missing).toEqual([])
})

test('each mutation that no seed detects has another check', () => {
  const unwatched = bugNames.filter(
    bug => mutations[bug].isBeyondSeeds && !mutations[bug].test && !isRaftBug(bug),
  )
  expect(unwatched).toEqual([])
})

test('the mutations cover enough real bugs', () => {
  expect(new Set(bugNames.flatMap(bug => mutations[bug].row ?? [])).size).toBeGreaterThan(rowsMin)
})

test('an edit must find its text exactly once', () => {
  const edit = { file: 'a.ts', find: 'one', replace: '$&' }
  expect(mutated('one two', edit)).toBe('$& two')
  expect(() => mutated('two', edit)).toThrow('packages/a.ts does not contain: one')
  expect(() => mutated('one one', edit)).toThrow('more than once')
})
