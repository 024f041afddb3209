import { expect, test } from 'vitest'
import { buildIncidents } from '../src/incidents.ts'
import { buildTimelineLanes } from '../src/timeline.ts'
import { journal, of, second, titles } from './support/events.ts'

test('a past request stall is an incident that ends with its last partition', () => {
  const event = journal()
  const stall = { operation: 'fetch', error: 'KAFKA_STORAGE_ERROR', stalledMs: 10 * second }
  const events = [
    event(1, 0, 'requests.stalled', of('orders', 0, 1), stall),
    event(1, second, 'requests.resumed', of('orders', 0), { operation: 'fetch' }),
    event(1, 2 * second, 'requests.resumed', of('orders', 1), { operation: 'fetch' }),
  ]
  expect(buildIncidents(events.slice(0, 2))[0].isOngoing).toBe(true)
  expect(buildTimelineLanes(events, { nodes: [1] })[0].spans).toMatchObject([
    { label: 'requests stalled', endMs: 2 * second },
  ])
  const [incident] = buildIncidents(events, { about: { topic: 'orders', partition: 1 } })
  expect(incident).toMatchObject({
    isOngoing: false,
    steps: [
      { sentence: expect.stringMatching(/^Fetches of .* are stalled on node 1$/) },
      { sentence: 'Fetches of orders-1 are no longer stalled on node 1' },
    ],
  })
})

test('a restart closes a slow disk incident', () => {
  const event = journal()
  const [incident] = buildIncidents([
    event(2, 0, 'disk.slow', 2, { doing: 'append to', waitMs: 1000 }),
    event(2, 30 * second, 'node.started', 2, { previous: 'stopped' }),
  ])
  expect(incident.isOngoing).toBe(false)
  expect(incident.steps[0].detail).toMatch(/until a restart 30 s later$/)
})

test('an automatic preferred election is not said to be requested', () => {
  const election = facts => titles([journal()('m', 0, 'election.requested', {}, facts)])[0]
  expect(election({ type: 'preferred' })).toContain('was requested')
  expect(election({ type: 'preferred', isAutomatic: true })).toContain('The controller ran')
})

test('a leader that restarts its log is not said to rebuild it from the leader', () => {
  const restart = leader =>
    titles([journal()(1, 0, 'log.truncated', of('orders'), { reason: 'behind', leader })])[0]
  expect(restart(1)).toBe('Node 1 is loading its replica of orders-0 from tiered storage')
  expect(restart(2)).toBe('Node 1 is rebuilding its replica of orders-0 from the leader')
})
