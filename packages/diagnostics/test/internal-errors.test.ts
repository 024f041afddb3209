import { expect, test } from 'vitest'
import { evaluateRunningCluster } from '../src/verdict.ts'
import { fencing, hour, journal, second, viewOf } from './support/events.ts'

const minute = 60 * second
const facts = { place: 'Fetch responses', code: 'TypeError', error: 'detached ArrayBuffer' }
const started = { version: '0.6.0', previous: 'died', previousVersion: null, changedSettings: [] }
const verdictAt = (nowMs, events, view = {}) =>
  evaluateRunningCluster(viewOf({ nowMs, ...view }), events, { startedBy: 'cluster up' })

test('a single internal error is a warning for five minutes', () => {
  const events = [journal()(2, hour, 'node.internalError', 2, facts)]
  expect(verdictAt(hour + 4 * minute, events)).toMatchObject({
    status: 'unhealthy',
    rule: 'internalError',
    severity: 'warn',
    sentence: 'Node 2 had 1 internal error.',
    remedies: [{ command: 'trimaran cluster logs 2' }, { command: 'trimaran cluster restart 2' }],
  })
  expect(verdictAt(hour + 5 * minute, events).status).toBe('healthy')
})

test('repeated errors are reported until their node restarts, or for an hour after the last', () => {
  const event = journal()
  const errors = event(2, 0, 'node.internalError', 2, facts, { count: 5000, lastTime: minute })
  const verdict = verdictAt(hour, [errors, event(1, 2 * minute, 'node.started', 1, started)])
  expect(verdict).toMatchObject({ status: 'unhealthy', severity: 'bad' })
  expect(verdict.why).toMatch(/^Node 2 had 5,000 in Fetch responses\..*"TypeError: detached/)
  expect(verdictAt(hour + minute, [errors]).status).toBe('healthy')
  const restart = event(2, 2 * minute, 'node.started', 2, started)
  expect(verdictAt(3 * minute, [errors, restart]).status).toBe('healthy')
})

test('a restart does not hide a crash that a bug caused, and a disk failure is no bug', () => {
  const statusAfter = (died, elapsedMs) => {
    const event = journal()
    const events = [event(2, 0, 'node.died', 2, died), event(2, second, 'node.started', 2, started)]
    return verdictAt(elapsedMs, events).rule
  }
  const bug = { code: 'TypeError', error: 'a bug', internalError: true }
  expect(statusAfter(bug, minute)).toBe('internalError')
  expect(statusAfter(bug, 6 * minute)).toBe('well')
  expect(statusAfter({ code: 'DISK_FAILED', error: 'fsync failed' }, minute)).toBe('well')
})

test('an internal error does not hide that another node is down', () => {
  const event = journal()
  const events = [...fencing(event, 3, 0), event(2, second, 'node.internalError', 2, facts)]
  const { others } = verdictAt(minute, events, { down: [3] })
  expect(others.map(({ rule }) => rule)).toContain('fragile')
})
