import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  fileNameOf,
  latestEventVersions,
  serializeEvent,
  parseFileName,
  parseLines,
  journalStreamOf,
} from '../src/file-format.ts'

const seeded = { seed: 38, numRuns: 100 }
const text = fc.string({
  unit: fc.constantFrom('a', '\n', '\r', '"', '\\', '\u2028', '\u001b', '\ud800', '{', 'ä'),
})
const base = {
  v: 1,
  id: '2.my52lgcf.7',
  time: 1000,
  node: 2,
  kind: 'group.moved',
  about: {},
  cause: null,
  certainty: 'known',
  by: null,
  facts: {},
  cost: {},
}
const events = fc.array(
  fc.tuple(text, text).map(([group, reason]) => ({ ...base, about: { group }, facts: { reason } })),
)

test('parses the stable format, including unknown kinds and facts', () => {
  const line =
    '{"v":1,"id":"m48211.1","time":1798339856465,"node":3,"kind":"of.tomorrow","about":{"topics":[{"name":"a","partitions":[[0,7]]}]},' +
    '"cause":"m48211.0","certainty":"known","by":null,"facts":{"new":true},"cost":{"pauseMs":52}}\n'
  expect(parseLines(line).map(serializeEvent)).toEqual([line])
})

test('no text in an event can break its line or forge another', async () => {
  await fc.assert(
    fc.property(events, all => {
      expect(parseLines(Buffer.from(all.map(serializeEvent).join('')).toString())).toEqual(all)
    }),
    seeded,
  )
})

test('a hole in a file costs only the lines that it touches', async () => {
  await fc.assert(
    fc.property(events, fc.nat(), fc.nat(300), (all, at, length) => {
      const lines = all.map(serializeEvent)
      const whole = lines.join('')
      const from = at % (whole.length + 1)
      const corrupted = `${whole.slice(0, from)}${'\0'.repeat(length)}${whole.slice(from + length)}`
      const intact = corrupted.split('\n').filter(line => lines.includes(`${line}\n`))
      expect(parseLines(corrupted)).toEqual(intact.map(line => JSON.parse(line)))
    }),
    seeded,
  )
})

test.each([
  { v: 2 },
  { id: 7 },
  { time: 1e300 },
  { time: '12' },
  { lastTime: null },
  { node: 1.5 },
  { cause: 3 },
  { about: null },
  { about: { topics: [{ name: 'a', partitions: [[1]] }] } },
  { about: { nodes: ['1'] } },
  { facts: [] },
  { cost: 'high' },
])('a line with %j is no event', change => {
  expect(parseLines(JSON.stringify({ ...base, ...change }))).toEqual([])
})

test('the latest version of an event wins, and a reused offset is a separate event', () => {
  const later = { ...base, lastTime: 2000 }
  const again = { ...base, time: 5000 }
  expect(latestEventVersions([base, later, base, again])).toEqual([later, again])
})

test('events and files belong to streams', () => {
  const of = [{ id: 'm7.0' }, {}, { about: { group: '' } }, { about: { transactionalId: 't' } }]
  expect(of.map(each => journalStreamOf({ ...base, ...each }))).toEqual([
    'metadata',
    'node',
    'clients',
    'clients',
  ])
  expect(parseFileName(fileNameOf('node', 1_234_567))).toEqual({
    stream: 'node',
    number: 1_234_567,
  })
  expect(['reserve.jsonl', 'other.000001.jsonl'].map(parseFileName)).toEqual([null, null])
})
