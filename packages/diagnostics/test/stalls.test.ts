import { expect, test } from 'vitest'
import { describeEvent } from '../src/describe-event.ts'
import { EventHistory } from '../src/history/event-history.ts'
import { renderIncidents } from '../src/incident-text.ts'
import { buildIncidents } from '../src/incidents.ts'
import { longestShortStalls } from '../src/short-stalls.ts'
import { evaluateRunningCluster } from '../src/verdict.ts'
import { hour, journal, second, titles, viewOf } from './support/events.ts'

const stall = {
  reason: 'job',
  durationMs: 3000,
  job: 'Metadata',
  client: { id: 'ui', host: '10.0.0.7' },
  cpuMs: 2900,
  cpuWaitMs: 0,
  gcMs: 0,
  majorPageFaults: 0,
}

test.each([
  ['job', 'Node 2 stalled for 3 s, running Metadata from ui at 10.0.0.7'],
  ['garbageCollection', 'Node 2 stalled for 3 s in garbage collection'],
  ['cpuStarvation', 'Node 2 stalled for 3 s, waiting for CPU time'],
  ['notRunning', 'Node 2 was paused for 3 s, suspended or blocked'],
  ['ofANewerRelease', 'Node 2 stalled for 3 s'],
])('a pause and its stall with the reason %s are one incident', (reason, title) => {
  const emit = journal()
  const pause = (node, time) =>
    emit(node, time, 'node.paused', node, {}, { cost: { pauseMs: 2000 } })
  const events = [
    pause(2, 20 * second),
    emit(2, 20 * second + 5, 'node.stalled', 2, { ...stall, reason }),
    pause(3, 20 * second + 9),
    pause(2, 40 * second),
  ]
  expect(titles(events)).toEqual([title, 'Node 3 was paused for 2 s', 'Node 2 was paused for 2 s'])
})

test.each([
  [1706, 'Node 2 was paused for 1.7 s, suspended or blocked', 18_294],
  [1010, 'Node 2 was paused for 1.1 s, suspended or blocked', 18_863],
])('a pause of 1137 ms and a stall of %i ms show the longer one', (durationMs, title, startMs) => {
  const emit = journal()
  const events = [
    emit(2, 20_000, 'node.paused', 2, {}, { cost: { pauseMs: 1137 } }),
    emit(2, 20_090, 'node.stalled', 2, { ...stall, reason: 'notRunning', durationMs }),
  ]
  expect(buildIncidents(events)).toMatchObject([{ title, startMs }])
})

test('short stalls are listed separately, and do not affect health', () => {
  const emit = journal()
  const events = [900, 30, 200, 400].map((durationMs, index) =>
    emit(2, index === 0 ? 0 : 2 * hour, 'node.stalled', 2, { ...stall, durationMs }),
  )
  const listed = filter =>
    longestShortStalls(new EventHistory(events), 2 * hour, filter).map(
      each => each.facts.durationMs,
    )
  expect(titles(events)).toEqual([])
  expect(evaluateRunningCluster(viewOf({ nowMs: 2 * hour }), events).status).toBe('healthy')
  expect(listed({})).toEqual([400, 200])
  expect(listed({ about: { node: 2 } })).toEqual([400, 200, 30])
  expect(listed({ about: { node: 1 } })).toEqual([])
  expect(listed({ sinceMs: 0 })).toEqual([900, 400, 200, 30])
})

test('a client ID cannot control the terminal', () => {
  const client = { id: 'a\u001B[2J\nb', host: 'h' }
  const { sentence } = describeEvent(journal()(2, 0, 'node.stalled', 2, { ...stall, client }))
  expect(sentence).toMatch(/from \P{Cc}*2J\P{Cc}* at h$/u)
})

test('a long stall with all its measurements fits in 80 columns', () => {
  const facts = { ...stall, reason: 'cpuStarvation', cpuWaitMs: 2500, gcMs: 9, majorPageFaults: 7 }
  const text = renderIncidents([journal()(2, 0, 'node.stalled', 2, facts)])
  expect(text.replaceAll(/\s+/g, ' ')).toMatch(/during Metadata from ui .* 7 major page faults/)
  expect(text.split('\n').filter(line => line.length > 80)).toEqual([])
})

test.each([
  [[2], 'Node 2 is paused.', 'trimaran cluster resume 2'],
  [[], 'Node 2 is down or unreachable.', 'trimaran cluster restart 2'],
])('a node is fenced after the journals were read, while %j are paused', (paused, why, command) => {
  const history = new EventHistory([], { paused })
  expect(
    evaluateRunningCluster(viewOf({ down: [2] }), history, { startedBy: 'cluster up' }),
  ).toMatchObject({ why, remedies: [{ command }] })
})
