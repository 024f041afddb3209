import { expect, test } from 'vitest'
import { compare, healthViolations } from './comparison.ts'

const serving = (lost = 0) => ({ version: '', notes: [], acknowledged: 1000, lost, outage: null })
const offline = { ...serving(), lost: null, outage: 'no leader' }
const responding = move => ({ ...serving(), responses: { move } })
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
  ['responds differently', responding('A'), responding('B'), /"move" with A, not B/],
  ['is offline without advice', offline, serving(5), /names no command/],
  ['recommends an ineffective command', offlineUntil(offline), serving(5), /does not end/],
  ['is offline with every record', offlineUntil(serving()), serving(5), /loses nothing/],
  ['loses more after the command', offlineUntil(serving(6)), serving(5), /loses more/],
])('Trimaran is worse if it %s', (_, trimaran, kafka, violation) => {
  const violations = [expect.stringMatching(violation)]
  expect(compare(trimaran, kafka)).toEqual({ verdict: 'worse', violations })
})

const healthy = { exitCode: 0, status: 'healthy', rule: 'well' }
const unknown = { ...healthy, status: 'unknown' }
const alarm = { exitCode: 4, status: 'unhealthy', rule: 'offline' }
const reporting = (result, why, clusterStatus = why) => ({
  ...result,
  health: { why, clusterStatus },
})

test.each([
  ['a healthy cluster', reporting(serving(), healthy), true],
  ['an alarm while the fault lasts', reporting(serving(), alarm), false],
  ['an alarm after data loss', reporting(serving(1), alarm), true],
  ['an alarm during an outage', reporting(offline, alarm), true],
])('the health rule accepts %s', (_, result, endsHealthy) => {
  expect(healthViolations(result, endsHealthy)).toEqual([])
})

test.each([
  ['different exit codes', reporting(offline, alarm, { ...alarm, exitCode: 0 }), /disagree/],
  ['different statuses', reporting(serving(), healthy, unknown), /disagree/],
  ['unreported data loss', reporting(serving(1), healthy), /data loss/],
  ['an unreported outage', reporting(offline, unknown), /outage/],
  ['a false alarm', reporting(serving(), alarm), /recovered/],
  ['an unknown status after recovery', reporting(serving(), unknown), /recovered/],
])('the health rule rejects %s', (_, result, violation) => {
  expect(healthViolations(result, true)).toEqual([expect.stringMatching(violation)])
})
