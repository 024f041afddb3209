/**
 * A node excludes its pauses from its disk times (storage/test/disk-detectors.test.ts), so a disk
 * that it reports just after a pause is really slow.
 */
import { expect, test } from 'vitest'
import { evaluateRunningCluster } from '../src/verdict.ts'
import { journal, of, second, titles, viewOf } from './support/events.ts'

const pauseEndMs = 20 * second

function pauseAndSlowDisk() {
  const emit = journal()
  const pause = emit(2, pauseEndMs, 'node.paused', 2, {}, { cost: { pauseMs: 1500 } })
  const slow = emit(2, pauseEndMs + second, 'disk.slow', 2, { doing: 'sync', waitMs: 1020 })
  return { emit, slow, events: [pause, slow] }
}

const verdictAfter = events => evaluateRunningCluster(viewOf({ nowMs: events.at(-1).time }), events)
const chainOf = events => verdictAfter(events).chain.map(step => step.event.kind)

test('the disk is reported at once, in its own incident', () => {
  const { events } = pauseAndSlowDisk()
  expect(titles(events)).toEqual(['Node 2 was paused for 1.5 s', 'The disk of node 2 is slow'])
  expect(verdictAfter(events).sentence).toBe('The disk of node 2 is slow.')
})

test('a disk that stays slow is not blamed on the pause', () => {
  const { emit, slow, events } = pauseAndSlowDisk()
  for (const afterMs of [10 * second, 20 * second])
    events.push(emit(2, slow.time + afterMs, 'disk.slow', 2, slow.facts, { cause: slow.id }))
  expect(chainOf(events)).toEqual(['disk.slow'])
})

test('a lag that the controller attributes to the disk is not blamed on the pause', () => {
  const { emit, slow, events } = pauseAndSlowDisk()
  const time = slow.time + 5 * second
  const report = emit('m', time, 'disk.reported', 2, { state: 'slow', waitMs: 2000 })
  const lag = { reason: 'lagging', lagMs: 2000 }
  const failing = emit('m', time, 'replica.failing', 2, lag, { cause: report.id })
  const facts = { removed: [2], reason: 'lagging', inSync: 2 }
  const shrunk = emit('m', time, 'isr.shrunk', of('orders'), facts, { cause: failing.id })
  expect(chainOf([...events, report, failing, shrunk])).toEqual([
    'disk.slow',
    'replica.failing',
    'isr.shrunk',
  ])
})
