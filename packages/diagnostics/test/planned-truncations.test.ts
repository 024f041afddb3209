import { expect, test } from 'vitest'
import { describeEvent } from '../src/describe-event.ts'
import { EventHistory } from '../src/history/event-history.ts'
import { hour, journal, of, second } from './support/events.ts'

const created = [-hour, 'topic.created', {}, { topics: [{ name: 'orders' }] }]
const moved = (time, from, to, reason, about?) => [
  time,
  'partition.leader',
  { from: [from], to: [to], reason, rule: 'isr' },
  about,
]
const left = (time, node) => [time, 'isr.shrunk', { removed: [node], reason: 'fenced' }]
const handover = moved(0, 1, 2, 'preferredElection')

/** Describes a truncation by node 3, whose recorded cause is the last election. */
function describeAfter(changes, facts = {}) {
  const emit = journal()
  const events = changes.map(([time, kind, more, about = of('orders')]) =>
    emit('m', time, kind, about, more),
  )
  const cause = events.findLast(({ kind }) => kind === 'partition.leader').id
  const allFacts = { reason: 'diverged', leader: 2, records: 5, to: 10, ...facts }
  const truncation = emit(3, second, 'log.truncated', of('orders'), allFacts, { cause })
  return describeEvent(new EventHistory([...events, truncation]).find(truncation.id))
}

test.each([
  ['it handed over in a shutdown', [moved(0, 3, 2, 'controlledShutdown'), left(0, 3)]],
  ['it handed over after a failover', [moved(-5, 1, 3, 'fenced'), moved(0, 3, 2, 'rebalance')]],
  ['it followed in sync', [created, handover]],
  [
    'it stayed in sync long after a failover',
    [created, moved(-hour / 2, 4, 1, 'fenced'), handover],
  ],
  [
    'another partition failed over',
    [created, moved(-5, 4, 1, 'fenced', of('orders', 1)), handover],
  ],
])('a node truncates nothing acknowledged if %s', (_, changes) => {
  expect(describeAfter(changes)).toMatchObject({
    detail: 'unacknowledged, after a planned leader change',
    loss: expect.stringMatching(/^Nothing acknowledged/),
  })
})

test.each([
  ['it failed', [moved(0, 3, 2, 'fenced')]],
  ['it failed before a handover', [created, moved(-hour / 2, 3, 1, 'fenced'), handover]],
  ['it missed a failover', [left(-hour, 3), moved(-hour / 2, 4, 1, 'fenced'), handover]],
  ['a failover just preceded the handover', [created, moved(-5, 4, 1, 'fenced'), handover]],
  ['its past is unknown', [handover]],
])('a node may truncate acknowledged records if %s', (_, changes) => {
  expect(describeAfter(changes).loss).toContain('may have been acknowledged')
})

test('acknowledgements that the node recorded are reported after a handover too', () => {
  const { loss } = describeAfter([moved(0, 3, 2, 'rebalance')], { acknowledgedRecords: 2 })
  expect(loss).toBe('Up to 2 records acknowledged with acks=1.')
})
