import { expect, test } from 'vitest'
import { Ledger, offsetRegressions, SchemaIds } from './ledger.ts'

const record = (topic, offset, value) => ({ topic, partition: 0, offset, key: 'k', value })
const [event, aborted] = [record('events', 0, 'event'), record('events', 1, 'aborted')]
const [debit, credit] = [record('events', 2, 'debit'), record('events', 3, 'credit')]
const [older, newer] = [record('balances', 0, 'older'), record('balances', 1, 'newer')]

function createLedger() {
  const ledger = new Ledger()
  ledger.writes.push(
    { outcome: 'acknowledged', records: [event] },
    { outcome: 'aborted', records: [aborted] },
    { outcome: 'unknown', records: [debit, credit] },
    { outcome: 'acknowledged', records: [older] },
    { outcome: 'acknowledged', records: [newer] },
  )
  return ledger
}

test.each([
  ['every record', [event, debit, credit, older, newer], []],
  ['neither a superseded record nor an uncertain transaction', [event, newer], []],
  ['a gap', [debit, credit, newer], ['event (events-0, offset 0) is lost']],
  ['an outdated value of a key', [event, older], ['newer (balances-0, offset 1) is lost']],
  [
    'only a later key',
    [event, { ...newer, key: 'next', offset: 2, value: 'v' }],
    ['older', 'newer'],
  ],
  ['a record at another offset', [{ ...event, offset: 5 }, newer], ['has moved']],
  ['a duplicate', [{ ...event, offset: 5 }, event, newer], ['is a duplicate']],
  ['an aborted record', [event, aborted, newer], ['is aborted but readable']],
  ['half of a transaction', [event, debit, newer], ['is partly committed']],
])('a log with %s', (_, log, violations) => {
  expect(createLedger().checkLog(log, 5, 'balances').violations).toEqual(
    violations.map(text => expect.stringContaining(text)),
  )
})

test('a group must read the acknowledged records of its topics, and no aborted one', () => {
  const ledger = createLedger()
  expect(ledger.unread('group', ['events'], 5)).toEqual(['event (events-0, offset 0)'])
  ledger.addRead('group', ['event', 'debit'])
  expect([ledger.unread('group', ['events'], 5), ledger.abortedReads()]).toEqual([[], []])
  ledger.addRead('group', ['aborted'])
  expect(ledger.abortedReads()).toEqual([expect.stringContaining('read the aborted record')])
})

test.each([
  [1, 'a', []],
  [2, 'b', []],
  [1, 'b', ['ID 1 was a, then b']],
  [2, 'a', ['a had ID 1, then 2']],
])('after schema a got ID 1, ID %d for schema %s reports %j', (id, schema, violations) => {
  const ids = new SchemaIds()
  ids.observe(1, 'a')
  ids.observe(id, schema)
  expect(ids.violations).toEqual(violations)
})

test('a committed offset may stay or advance, but not decrease or disappear', () => {
  const before = new Map(Object.entries({ same: 5, ahead: 5, behind: 5, gone: 0 }))
  const after = new Map(Object.entries({ same: 5, ahead: 6, behind: 4, added: 1 }))
  expect(offsetRegressions(before, after)).toEqual([
    'behind went from 5 to 4',
    'gone went from 0 to none',
  ])
})
