import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { href, matchRoute, parseLocation } from '../src/location.ts'

const name = fc.oneof(
  fc.string({ unit: 'binary' }),
  fc.string({ unit: fc.constantFrom('/', '?', '#', '%', '2', 'F', '.', '+', ' ', '&', '=', '\n') }),
)

test('every name round-trips through a URL, even after browser normalization', async () => {
  await fc.assert(
    fc.property(name, name, (group, filter) => {
      const { hash } = new URL(href(['groups', group, 'members'], { filter }), 'http://localhost/')
      const { path, query } = parseLocation(hash)
      expect(matchRoute('groups/:group/:tab?', path)).toEqual({ group, tab: 'members' })
      expect(query.get('filter') ?? '').toBe(filter)
    }),
    { seed: 38, numRuns: 300 },
  )
})

test('a malformed URL still parses', () => {
  expect(parseLocation('#/topics/100%').path).toEqual(['topics', '100%'])
  expect(parseLocation('#code=abc').path).toEqual([])
  expect(href(['groups', '\ud800'])).toBe('#/groups/%EF%BF%BD')
})

test.each([
  ['', [], {}],
  ['', ['why'], null],
  ['topics/:topic/:tab?', ['topics'], null],
  ['topics/:topic/:tab?', ['topics', 'a'], { topic: 'a' }],
  ['topics/:topic/:tab?', ['topics', 'a', 'b', 'c'], null],
  ['nodes/tree/*', ['nodes', 'tree', 'a', 'b'], {}],
])('the pattern "%s" reads %j as %j', (pattern, path, params) => {
  expect(matchRoute(pattern, path)).toEqual(params)
})
