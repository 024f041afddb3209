import { expect, test } from 'vitest'
import { compare, healthViolations } from './comparison.ts'

const serving = (lost = 0) => ({ version: '', notes: [], acknowledged: 1000, lost, outage: null })
const offline = { ...serving(), lost: null, outage: 'no leader' }
const offlineUntil = afterCommand => ({ ...offline, afterCommand })

test.each([
  ['neither loses a record', 'same', serving(), serving()],
  ['both lose the same number', 'same', serving(5), serving(5)],
  ['both are offline', 'same', offline, offline],
  ['both are offline and the operator accepts a loss', 'same', offlineUntil(serving(5)), offline],
  ['Trimaran loses fewer records', 'better', serving(4), serving(5)],
  ['only Trimaran serves', 'better', serving(), offline],
  ['serving loses records', 'waits for the operator', offlineUntil(serving(5)), serving(5)],
])('if %s, the verdict is "%s"', (_, verdict, trimaran, kafka) => {
  expect(compare(trimaran, kafka)).toEqual({ verdict, violations: [] })
})

test.each([
  ['loses one record more', serving(6), serving(5), /loses more/],
  ['loses records where Kafka stays offline', serving(1), offline, /loses more/],
  ['is offline where Kafka loses nothing', offlineUntil(serving(5)), serving(), /every record/],
  ['is offline without advice', offline, serving(5), /names no command/],
  ['recommends an ineffective command', offlineUntil(offline), serving(5), /does not end/],
  ['is offline with every record', offlineUntil(serving()), serving(5), /loses nothing/],
  ['loses more after the command', offlineUntil(serving(6)), serving(5), /loses more/],
])('Trimaran is worse if it %s', (_, trimaran, kafka, violation) => {
  const violations = [expect.stringMatching(violation)]
  expect(compare(trimaran, kafka)).toEqual({ verdict: 'worse', violations })
})

test.each([
  [0, 0, [], serving()],
  [4, 4, [], serving()],
  [4, 4, [], serving(1)],
  [4, 4, [], offline],
  [4, 0, ['has health checks that disagree'], serving()],
  [0, 0, ['reports healthy after data loss'], serving(1)],
  [0, 0, ['reports healthy during an outage'], offline],
  [4, 0, ['has health checks that disagree', 'reports healthy after data loss'], serving(1)],
  [1, 1, ['fails to run a health check'], offline],
])('exit codes %i and %i violate %j (case %#)', (whyExitCode, statusExitCode, expected, result) => {
  const health = { whyExitCode, statusExitCode, command: null }
  expect(healthViolations({ ...result, health })).toEqual(expected)
})
