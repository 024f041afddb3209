import {
  ClusterError,
  programmingErrorFields,
  runToCompletion,
  unexpectedErrorFields,
} from '@trimaran/common'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { allowInternalErrors } from '@trimaran/test-support/internal-errors'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { InternalErrors } from '../src/process/internal-errors.ts'
import { Journal } from '../src/journal/journal.ts'

function tracked() {
  allowInternalErrors(/a bug/)
  const clock = new SimClock()
  const lines = []
  const errors = new InternalErrors(clock, (level, _, fields) => lines.push({ level, ...fields }))
  const journal = new Journal()
  const metrics = new MetricsRegistry()
  return {
    clock,
    lines,
    journal,
    metrics,
    start() {
      journal.begin({ nodeId: 1, clock, logEvent: errors.logEvent })
      errors.attach(1, journal.emit, metrics)
    },
    report: place =>
      errors.logEvent('warn', 'failed', unexpectedErrorFields(place, new TypeError('a bug'))),
  }
}

test('a flood of errors is counted in full, and is logged once a minute', () => {
  const { clock, lines, journal, metrics, start, report } = tracked()
  start()
  expect(metrics.prometheusText()).toContain('\ntrimaran_internal_errors_total 0\n')
  for (let count = 0; count < 1000; count++) report('Fetch responses')
  clock.advance(60_000)
  report('Fetch responses')
  expect(metrics.prometheusText()).toContain('\ntrimaran_internal_errors_total 1001\n')
  expect(lines).toMatchObject([{ level: 'error', internalError: true }, { suppressed: 999 }])
  expect(runToCompletion(journal.eventsInSteps())).toMatchObject([
    { count: 1001, facts: { code: 'TypeError' } },
  ])
})

test('errors in many places fill neither the log nor the journal', () => {
  const { lines, journal, start, report } = tracked()
  start()
  for (let place = 0; place < 500; place++) report(`place ${place}`)
  expect([lines.length, runToCompletion(journal.eventsInSteps()).length]).toEqual([11, 11])
})

test('an error during startup reaches the journal once the node has started', () => {
  const { journal, start, report } = tracked()
  report('the S3 thread')
  start()
  expect(runToCompletion(journal.eventsInSteps())).toMatchObject([
    { facts: { place: 'the S3 thread' } },
  ])
})

test('failures of the environment are not internal errors', () => {
  const aborted = Object.assign(new Error('aborted'), { code: 'ECONNRESET' })
  const errors = [new ClusterError('DISK_FULL', 'full'), aborted, AbortSignal.abort().reason]
  try {
    readFileSync(new URL('missing', import.meta.url))
  } catch (error) {
    errors.push(error)
  }
  expect(errors.map(err => unexpectedErrorFields('here', err))).toEqual(
    errors.map(err => ({ err })),
  )
  expect(programmingErrorFields('here', new Error('denied'))).not.toHaveProperty('internalError')
  expect(programmingErrorFields('here', new TypeError('a bug'))).toHaveProperty('internalError')
})
