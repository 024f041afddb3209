import { expect, test } from 'vitest'
import { findAnomalies, checkHistory } from '../src/history/index.ts'
import {
  historyOf,
  ok,
  partition,
  poll,
  readToEnd,
  send,
} from '@trimaran/test-support/chaos/history-lines'

/** The values 7 and 8 are at the offsets 0 and 1. */
const log = [send(1, [7, 8], 0), ok(1, 0, 1), poll(2, [0, 7], [1, 8]), readToEnd]
const found = (...lines: (object | object[])[]): string[] =>
  [...findAnomalies(historyOf([...log, ...lines.flat()]))].map(({ id, name }) => `${id} ${name}`)

let nextOp = 2
const operation = (f: string, time: number, type: string, fields: object): object[] => [
  { f, type: 'invoke', op: nextOp, time, group: 'g', partition, ...fields },
  { f, type, op: nextOp++, time: time + 2 },
]
const assign = (process: string, time: number, generation: number, partitions = [partition]) => ({
  f: 'assign',
  group: 'g',
  member: process,
  process,
  time,
  generation,
  partitions,
})
const commit = (process: string, time: number, generation: number, type = 'ok') =>
  operation('commit', time, type, { process, generation, offset: 1 })
const deliver = (process: string, time: number, record: unknown[], type = 'ok', more = {}) =>
  operation('deliver', time, type, {
    process,
    invoked: time - 1,
    lockMs: 30,
    records: [record],
    ...more,
  })
const drained = { f: 'drained', group: 'g', partition }
const queueDrained = { ...drained, deliveryLimit: 3 }

test('an owner commits nothing once its partition has a new owner (G3)', () => {
  const handedOn = [assign('a', 10, 2), assign('b', 20, 3)]
  expect(found(handedOn, commit('a', 30, 2))).toEqual(['G3 fenced-commit'])
  expect(found(handedOn, commit('a', 30, 2, 'info'), commit('a', 19, 2))).toEqual([])
  expect(found(handedOn, assign('a', 25, 2, []), commit('a', 30, 2))).toEqual([])
})

test('a group at the end of a partition has received every record (G14)', () => {
  const first = { ...poll(10, [0, 7]), process: 'a', group: 'g' }
  const second = { ...poll(11, [1, 8]), process: 'b', group: 'g' }
  expect(found(first)).toEqual([])
  expect(found(first, drained)).toEqual(['G14 unconsumed'])
  expect(found(first, second, drained)).toEqual([])
})

test('a record has one holder at a time (Q1)', () => {
  const first = deliver('a', 10, [0, 7, 1, 'accept'])
  expect(found(first, deliver('b', 11, [0, 7, 1, 'accept']))).toEqual(['Q1 two-holders'])
  // The second delivery comes from a deposed leader in a network partition.
  expect(found(first, deliver('b', 11, [0, 7, 1, 'accept'], 'info'))).toEqual([])
  const expired = deliver('a', 50, [0, 7, 1, 'accept'], 'ok', { invoked: 10 })
  expect(found(expired, deliver('b', 51, [0, 7, 1, 'accept']))).toEqual([])
})

test('a record that was accepted or rejected is never delivered again (Q2)', () => {
  const again = deliver('b', 20, [0, 7, 2, 'accept'])
  expect(found(deliver('a', 10, [0, 7, 1, 'accept']), again)).toEqual(['Q2 redelivery'])
  expect(found(deliver('a', 10, [0, 7, 1, 'reject']), again)).toEqual(['Q2 redelivery'])
  expect(found(deliver('a', 10, [0, 7, 1, 'release']), again)).toEqual([])
  expect(found(deliver('a', 10, [0, 7, 1, 'accept'], 'info'), again)).toEqual([])
})

test('a share group finishes each record by acknowledgement or at the delivery limit (Q3)', () => {
  const first = deliver('a', 10, [0, 7, 1, 'accept'])
  const ended = (record: unknown[], type = 'ok') =>
    found(first, deliver('a', 20, record, type), queueDrained)
  expect(found(first, queueDrained)).toEqual(['Q3 unconsumed'])
  expect(ended([1, 8, 2, 'release'])).toEqual(['Q3 unconsumed'])
  expect(ended([1, 8, 1, 'accept'], 'fail')).toEqual(['Q3 unconsumed'])
  expect(ended([1, 8, 3, 'release'])).toEqual([])
  expect(ended([1, 8, 1, 'accept'], 'info')).toEqual([])
})

test('a share group delivers only the record that the log has at that offset', () => {
  expect(found(deliver('a', 10, [0, 8, 1, 'accept']))).toEqual(['G1a aborted-read'])
})

test('the verdict counts share group deliveries, and shows those of an anomaly', () => {
  const twice = [deliver('a', 10, [0, 7, 1, 'accept']), deliver('b', 20, [0, 7, 2, 'accept'])]
  const { groups, evidence } = checkHistory(historyOf([...log, ...twice.flat()]), {
    countLeaderAcks: false,
  })
  expect(groups).toEqual([{ group: 'g', generations: 0, delivered: 2, confirmed: 2 }])
  expect(evidence[0].operations.slice(-2).map(({ what }) => what)).toEqual([
    'accepts 7 at 0 in delivery 1: stored',
    'accepts 7 at 0 in delivery 2: stored',
  ])
  expect(() => found(deliver('a', 10, [0, 7, 1, 'drop']))).toThrow('"records" must be an array of')
})
