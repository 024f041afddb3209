import { expect, test } from 'vitest'
import { abortedReads } from '../src/history/aborted-read.ts'
import { readCycles, writeCycles } from '../src/history/cycles.ts'
import { History, type Transaction } from '../src/history/history.ts'
import { lostWrites } from '../src/history/lost-write.ts'
import { pollsOutOfOrder } from '../src/history/nonmonotonic-poll.ts'
import { sendsOutOfOrder } from '../src/history/send-order.ts'
import { worstRealtimeLag } from '../src/history/staleness.ts'
import { brokenTransactions } from '../src/history/transactions.ts'
import type { Finder } from '../src/history/anomaly.ts'
import { historyOf, partition } from '@trimaran/test-support/chaos/history-lines'
import { story, type Story } from './story.ts'

/** This file tests each anomaly with a history that has it and one that just misses it. */

const names = (finder: Finder, history: History): string[] =>
  [...finder(history)].map(({ name }) => name)

test('a missing record is a lost-write if a later one was read, and unseen otherwise', () => {
  const lost = story().send([1], 0).send([2], 1).poll('2@1').readToEnd()
  expect(names(lostWrites, lost)).toEqual(['lost-write'])
  const unseen = story().send([1], 0).send([2], 1).poll('1@0').readToEnd()
  expect(names(lostWrites, unseen)).toEqual(['unseen'])
  const notReadYet = story().send([1], 0).send([2], 1).poll('1@0')
  expect(names(lostWrites, notReadYet)).toEqual([])
})

test('poll-skip and int-poll-skip: only the skip of a known record counts', () => {
  const between = story().send([1, 2, 3], 0).poll('1@0').poll('3@2')
  expect(names(pollsOutOfOrder, between)).toEqual(['poll-skip'])
  const within = story().send([1, 2, 3], 0)
  within.poll('1@0 3@2')
  expect(names(pollsOutOfOrder, within)).toEqual(['int-poll-skip'])
  const controlRecord = story().send([1], 0).send([3], 2).poll('1@0').poll('3@2')
  expect(names(pollsOutOfOrder, controlRecord)).toEqual([])
})

test('poll-skip: the records of an aborted transaction may be skipped', () => {
  const history = (status: Transaction['status']): History =>
    story()
      .transaction(1, { status })
      .send([1], 0)
      .send([2, 3], 1, { transaction: 1 })
      .send([4], 4)
      .poll('1@0 4@4')
  expect(names(pollsOutOfOrder, history('failed'))).toEqual([])
  expect(names(pollsOutOfOrder, history('unknown'))).toEqual([])
  expect(names(pollsOutOfOrder, history('acked'))).toEqual(['int-poll-skip'])
})

test('poll-skip: the polls of one transaction are consecutive, whatever its outcome', () => {
  const history = (status: Transaction['status'], then: string): History =>
    story()
      .transaction(1, { status })
      .send([1, 2, 3, 4], 0)
      .poll('1@0')
      .poll('2@1', { transaction: 1 })
      .poll('3@2', { transaction: 1 })
      .poll(then)
  expect(names(pollsOutOfOrder, history('failed', '2@1'))).toEqual([])
  expect(names(pollsOutOfOrder, history('failed', '4@3'))).toEqual(['poll-skip'])
  expect(names(pollsOutOfOrder, history('acked', '4@3'))).toEqual([])
  expect(names(pollsOutOfOrder, history('acked', '2@1'))).toEqual(['nonmonotonic-poll'])
  // It is unknown whether the transaction committed and advanced the stream.
  expect(names(pollsOutOfOrder, history('unknown', '2@1'))).toEqual([])
  expect(names(pollsOutOfOrder, history('unknown', '4@3'))).toEqual([])
  const within = history('failed', '2@1')
  within.polls.splice(2, 1)
  within.polls.splice(2, 0, { ...within.polls[1]!, records: [{ offset: 3, value: 4 }] })
  expect(names(pollsOutOfOrder, within)).toEqual(['poll-skip'])
})

test('nonmonotonic-poll and int-nonmonotonic-poll: a stream goes back or reads a record again', () => {
  const again = story().poll('2@1').poll('2@1')
  expect(names(pollsOutOfOrder, again)).toEqual(['nonmonotonic-poll'])
  const within = story().poll('2@1 1@0')
  expect(names(pollsOutOfOrder, within)).toEqual(['int-nonmonotonic-poll'])
  const other = story().poll('2@1').poll('2@1', { stream: 'other' })
  expect(names(pollsOutOfOrder, other)).toEqual([])
  const rewound = story().transaction(1, { status: 'failed' })
  rewound.poll('1@0').poll('2@1', { transaction: 1 }).poll('2@1')
  expect(names(pollsOutOfOrder, rewound)).toEqual([])
  const kept = story().transaction(1)
  kept.poll('1@0').poll('2@1', { transaction: 1 }).poll('2@1')
  expect(names(pollsOutOfOrder, kept)).toEqual(['nonmonotonic-poll'])
})

test('nonmonotonic-send: only acknowledged sends of one process to one partition count', () => {
  const back = story().send([1], 5).send([2], 4)
  expect(names(sendsOutOfOrder, back)).toEqual(['nonmonotonic-send'])
  const others = story().send([1], 5).send([2], 4, { process: 'other' })
  expect(names(sendsOutOfOrder, others)).toEqual([])
  const elsewhere = story().send([1], 5).send([2], 4, { partition: 'orders/1' })
  expect(names(sendsOutOfOrder, elsewhere)).toEqual([])
  const leaders = story().send([1], 5).send([2], 4, { acks: 1 })
  expect(names(sendsOutOfOrder, leaders)).toEqual([])
})

test('nonmonotonic-send: a retry may be stored again after a later batch that was deleted', () => {
  const retried = (endedAt: number, logStart: number) => {
    const reported = story().send([1], 9, { endedAt }).send([2], 4)
    const seen = { process: 'consumer', leaderEpoch: 0, invokedAt: 5, endedAt: 6 }
    reported.logStarts.push({ ...seen, partition: 'orders/0', offset: logStart })
    return names(sendsOutOfOrder, reported)
  }
  expect(retried(Infinity, 5)).toEqual([])
  expect(retried(Infinity, 4)).toEqual(['nonmonotonic-send'])
  expect(retried(0, 5)).toEqual(['nonmonotonic-send'])
})

test('int-nonmonotonic-send and int-send-skip: a batch is stored in order and contiguously', () => {
  const turned = story().send([1, 2], -1).poll('2@0 1@1')
  expect(names(sendsOutOfOrder, turned)).toEqual(['int-nonmonotonic-send'])
  const split = story().send([1, 2], -1).poll('1@0 9@1 2@2')
  expect(names(sendsOutOfOrder, split)).toEqual(['int-send-skip'])
  const whole = story().send([1, 2], -1).poll('1@0 2@1')
  expect(names(sendsOutOfOrder, whole)).toEqual([])
  const twice = story().send([1, 2], 5).poll('2@1')
  expect(names(sendsOutOfOrder, twice)).toEqual([])
  const unread = story().send([1, 2], -1).poll('1@0')
  expect(names(sendsOutOfOrder, unread)).toEqual([])
})

test('G1a: an abort invalidates the acknowledged sends of its transaction', () => {
  const aborted = story().transaction(1, { status: 'failed' })
  aborted.send([1], 0, { transaction: 1 }).poll('1@0')
  expect(names(abortedReads, aborted)).toEqual(['aborted-read'])
  const unknown = story().transaction(1, { status: 'unknown' })
  unknown.send([1], 0, { transaction: 1 }).poll('1@0')
  expect(names(abortedReads, unknown)).toEqual([])
  const notLost = story().transaction(1, { status: 'failed' })
  notLost.send([1], 0, { transaction: 1 }).readToEnd()
  expect(names(lostWrites, notLost)).toEqual([])
})

test('precommitted-read: a transaction must not read its own writes', () => {
  const own = story().transaction(1).send([1], 0, { transaction: 1 })
  own.poll('1@0', { transaction: 1 })
  expect(names(brokenTransactions, own)).toEqual(['precommitted-read'])
  const others = story().transaction(1).transaction(2).send([1], 0, { transaction: 1 })
  others.poll('1@0', { transaction: 2 })
  expect(names(brokenTransactions, others)).toEqual([])
})

test('torn-transaction: all of it is read by the end, or none', () => {
  const both = (): Story =>
    story()
      .transaction(1, { status: 'unknown' })
      .send([1], 0, { transaction: 1 })
      .send([2], 1, { transaction: 1 })
  expect(names(brokenTransactions, both().poll('1@0').readToEnd())).toEqual(['torn-transaction'])
  expect(names(brokenTransactions, both().poll('1@0'))).toEqual([])
  expect(names(brokenTransactions, both().readToEnd())).toEqual([])
})

test('G1c: two transactions that each read what the other wrote', () => {
  const crossed = story().transaction(1).transaction(2)
  crossed.send([1], 0, { transaction: 1 }).send([2], 1, { transaction: 2 })
  crossed.poll('2@1', { transaction: 1 })
  expect(names(readCycles, crossed)).toEqual([])
  crossed.poll('1@0', { transaction: 2 })
  expect(names(readCycles, crossed)).toEqual(['G1c'])
})

test('G1c-process and G1c-realtime: the reader of a record ended before its writer began', () => {
  const early = { invokedAt: 1, endedAt: 2 }
  const late = { invokedAt: 3, endedAt: 4 }
  const future = (process: string, later: typeof late): History =>
    story()
      .transaction(1, { ...early, process: 'one' })
      .transaction(2, { ...later, process })
      .send([1], 0, { transaction: 2 })
      .poll('1@0', { transaction: 1 })
  expect(names(readCycles, future('one', late))).toEqual(['G1c-process'])
  expect(names(readCycles, future('other', late))).toEqual(['G1c-realtime'])
  expect(names(readCycles, future('other', { invokedAt: 2, endedAt: 4 }))).toEqual([])
})

test('G1c-realtime without transactions: a read that ended before its record was sent', () => {
  const future = story().poll('1@0').send([1], 0)
  expect(names(readCycles, future)).toEqual(['G1c-realtime'])
  const meanwhile = story().send([1], 0, { invokedAt: 1, endedAt: 9 })
  meanwhile.poll('1@0', { invokedAt: 0, endedAt: 1 })
  expect(names(readCycles, meanwhile)).toEqual([])
})

test('G0: interleaved writes of transactions are reported on request, but are not an anomaly', () => {
  const mixed = story().transaction(1).transaction(2)
  mixed.send([1], 0, { transaction: 1 }).send([2], 1, { transaction: 2 })
  expect(names(writeCycles, mixed)).toEqual([])
  mixed.send([3], 2, { transaction: 1 })
  expect(names(writeCycles, mixed)).toEqual(['G0'])
  expect(names(readCycles, mixed)).toEqual([])
})

test('worst-realtime-lag counts from the time when the first unread record was known', () => {
  const history = new History()
  const poll = { process: 'slow', partition, stream: 'slow' }
  history.polls.push(
    { ...poll, process: 'fast', invokedAt: 1, endedAt: 5, records: [{ offset: 1, value: 2 }] },
    { ...poll, invokedAt: 4, endedAt: 6, records: [{ offset: 0, value: 1 }] },
  )
  expect(worstRealtimeLag(history)).toBeNull()
  history.polls.push({ ...poll, invokedAt: 35, endedAt: 36, records: [{ offset: 0, value: 1 }] })
  expect(worstRealtimeLag(history)).toEqual({ lagMs: 30, process: 'slow', partition })
  // The final stream reads everything once more, so it may lag.
  history.finalStreams.set(partition, 'slow')
  expect(worstRealtimeLag(history)).toBeNull()
})

test('a JSON Lines history may contain transactions', () => {
  const history = historyOf([
    { f: 'txn', type: 'invoke', op: 1, time: 1, process: 'p' },
    {
      f: 'send',
      type: 'invoke',
      op: 2,
      time: 2,
      process: 'p',
      partition,
      values: [1],
      acks: -1,
      idempotent: true,
      transaction: 1,
    },
    { f: 'send', type: 'ok', op: 2, time: 3, offset: 0 },
    { f: 'txn', type: 'fail', op: 1, time: 4 },
    { f: 'poll', time: 5, process: 'c', partition, records: [[0, 1]] },
  ])
  expect(history.transactions).toMatchObject([{ id: 1, status: 'failed', endedAt: 4 }])
  expect(names(abortedReads, history)).toEqual(['aborted-read'])
})

test('a failed attempt at the final read is not counted as stale', () => {
  const history = story()
    .send([1], 0)
    .send([2], 1)
    .poll('1@0', { process: 'final', stream: 'final#1', invokedAt: 900, endedAt: 901 })
    .poll('1@0 2@1', { process: 'final', stream: 'final#2', invokedAt: 902, endedAt: 903 })
  history.finalStreams.set(partition, 'final#2')
  expect(worstRealtimeLag(history)).toBeNull()
})
