/** Counts property reads instead of measuring time, which depends on the machine. */
import { expect, test } from 'vitest'
import { attributeFaults } from '../src/history/fault-attribution.ts'
import { findLinkFaultEvents } from '../src/history/link-faults.ts'
import { collectDrafts, isPeerEvent } from '../src/history/outage-drafts.ts'
import { fencing, journal, second } from './support/events.ts'

const emit = journal()
const flap = (from, peer, time) => [
  emit(from, time, 'peer.gone', peer, { isRefused: true }),
  emit(from, time + 500, 'peer.back', peer, { awayMs: 500, isSameProcess: true }),
]
const repeat = (count, periodMs, eventsAt) =>
  Array.from({ length: count }, (_, index) => eventsAt(index * periodMs)).flat()

function countReads(reported) {
  let reads = 0
  const counted = target => new Proxy(target, { get: (_, key) => (reads++, target[key]) })
  const events = reported.toSorted((a, b) => a.time - b.time).map(counted)
  const withoutLosses = events.filter(each => !isPeerEvent(each) || each.kind === 'peer.back')
  const confirmed = collectDrafts(withoutLosses, Infinity).map(counted)
  const { reporter } = attributeFaults(events, confirmed, findLinkFaultEvents(events, confirmed))
  collectDrafts(events, Infinity, reporter)
  return reads
}

test.for([
  [
    'outages alternate with link faults',
    count =>
      repeat(count, 200 * second, time => [
        ...fencing(emit, 2, time),
        ...flap(1, 2, time),
        emit('m', time + second, 'broker.unfenced', 2, { awayMs: 1 }),
        emit(3, time + 90 * second, 'peer.unreachable', 2, { reason: '', isUnfenced: true }),
        emit(3, time + 99 * second, 'peer.back', 2, { awayMs: 1 }),
        ...flap(2, 1, time + 100 * second),
      ]),
  ],
  [
    'the links of a fenced node flap',
    count => [
      ...fencing(emit, 2, 0),
      ...repeat(count, 10 * second, time => [...flap(1, 2, time), ...flap(2, 3, time)]),
    ],
  ],
])('the work grows linearly with the events if %s', ([, eventsOf]) => {
  expect(countReads(eventsOf(400)) / countReads(eventsOf(100))).toBeLessThan(5)
})
