import { expect, test } from 'vitest'
import { findAnomalies } from '../src/history/checks.ts'
import { historyOf, ok, partition, poll, send } from '@trimaran/test-support/chaos/history-lines'

const anomalies = (lines: readonly object[]): string[] =>
  [...findAnomalies(historyOf(lines))].map(({ name, offsets }) => `${name} ${offsets.join(' ')}`)

const written = (op: number, value: number, offset: number | undefined): object[] => [
  send(op, [value], op),
  ok(op, offset, op + 0.5),
]
const deletion = (op: number, offset: number, outcome: object | null): object[] => [
  { f: 'delete-records', type: 'invoke', op, time: op, process: 'admin', partition, offset },
  ...(outcome ? [{ f: 'delete-records', op, time: op + 0.5, ...outcome }] : []),
]
const began = (time: number, leaderEpoch: number, offset: number): object => ({
  f: 'log-start',
  time,
  invoked: time,
  process: 'reader',
  partition,
  leaderEpoch,
  offset,
})
const readToEnd = { f: 'read-to-end', partition, stream: 'reader' }
const three = [...written(1, 11, 0), ...written(2, 12, 1), ...written(3, 13, 2)]

test('a missing record is lost only at or above the offset of a deletion', () => {
  const acked = deletion(4, 2, { type: 'ok', lowWatermark: 2 })
  expect(anomalies([...three, ...acked, poll(6, [2, 13]), readToEnd])).toEqual([])
  const less = deletion(4, 1, { type: 'ok', lowWatermark: 1 })
  expect(anomalies([...three, ...less, poll(6, [2, 13]), readToEnd])).toEqual(['lost-write 1'])
})

test('a deletion of all records extends to the offset in its response, or to any offset without a response', () => {
  const acked = deletion(4, -1, { type: 'ok', lowWatermark: 1 })
  expect(anomalies([...three, ...acked, poll(6, [2, 13]), readToEnd])).toEqual(['lost-write 1'])
  const withoutResponse = deletion(4, -1, null)
  expect(anomalies([...three, ...withoutResponse, poll(6, [2, 13]), readToEnd])).toEqual([])
})

test('a rejected deletion deletes nothing, but one without a response may have', () => {
  const rejected = deletion(4, 2, { type: 'fail' })
  expect(anomalies([...three, ...rejected, poll(6, [2, 13]), readToEnd])).toHaveLength(2)
  const unknown = deletion(4, 2, { type: 'info' })
  expect(anomalies([...three, ...unknown, poll(6, [2, 13]), readToEnd])).toEqual([])
})

test('records below the log start that a leader reports are not lost', () => {
  expect(anomalies([...three, began(4, 1, 2), poll(6, [2, 13]), readToEnd])).toEqual([])
  expect(anomalies([...three, began(4, 1, 1), poll(6, [2, 13]), readToEnd])).toHaveLength(1)
})

test('a missing record of unknown offset is lost only if there was no deletion', () => {
  const unreported = [...written(1, 11, undefined), ...written(2, 12, 1)]
  expect(anomalies([...unreported, poll(6, [1, 12]), readToEnd])).toHaveLength(1)
  expect(anomalies([...unreported, began(4, 1, 1), poll(6, [1, 12]), readToEnd])).toEqual([])
})

test('a consumer may skip deleted records, but no others', () => {
  const read = [poll(5, [0, 11]), poll(6, [2, 13])]
  expect(anomalies([...three, began(4, 1, 2), ...read])).toEqual([])
  expect(anomalies([...three, began(4, 1, 1), ...read])).toEqual(['poll-skip 0 2'])
})

test('the log start offset must not decrease within a leader epoch, but may in the next', () => {
  expect(anomalies([began(1, 4, 7), began(2, 4, 6)])).toEqual(['start-goes-back 7 6'])
  expect(anomalies([began(1, 4, 7), began(2, 5, 6)])).toEqual([])
})

test('the completion of a deletion that was never invoked is rejected', () => {
  expect(() =>
    anomalies([...written(1, 1, 0), { f: 'delete-records', type: 'ok', op: 9, time: 3 }]),
  ).toThrow('operation 9 completes but was never invoked')
  expect(() =>
    anomalies([...deletion(1, 1, null), { f: 'delete-records', type: 'ok', op: 1, time: 3 }]),
  ).toThrow('"lowWatermark" must be an integer')
})
