import { readBatchHeader } from '@trimaran/protocol'
import { expect, test, vi } from 'vitest'
import {
  decodeProducerSnapshot,
  encodeProducerSnapshot,
} from '../src/producers/producer-snapshot.ts'
import {
  openTransactionCountMax,
  producerCountMax,
  ProducerStates,
} from '../src/producers/producer-state.ts'
import {
  batch,
  Bench,
  forgetProducers,
  marker,
  rejected,
} from '@trimaran/test-support/log/fixtures'

function append(bench: Bench, bytes: Uint8Array): number {
  const result = bench.log.appendAsLeader(bytes, 0)
  if (result.kind !== 'appended') throw new Error(JSON.stringify(result))
  return result.baseOffset
}
const begin = (bench: Bench, producerId: number, baseSequence = 0): number =>
  append(bench, batch({ producerId, producerEpoch: 0, baseSequence, isTransactional: true }))
const end = (bench: Bench, producerId: number, committed: boolean): number =>
  append(bench, marker({ producerId, committed }))

test('the last stable offset stops at the first open transaction', () => {
  const bench = new Bench()
  bench.append()
  begin(bench, 1)
  begin(bench, 2)
  bench.append()
  expect(bench.log.lastStableOffset(4)).toBe(1)
  expect(bench.log.lastStableOffset(1)).toBe(1)
  expect(bench.log.lastStableOffset(0)).toBe(0)
  end(bench, 1, true)
  expect(bench.log.lastStableOffset(5)).toBe(2)
  end(bench, 2, false)
  expect(bench.log.lastStableOffset(6)).toBe(6)
})

test('a decided transaction stays unstable until its marker is replicated', () => {
  const bench = new Bench()
  begin(bench, 1)
  const markerOffset = end(bench, 1, true)
  expect(bench.log.lastStableOffset(markerOffset)).toBe(0)
  expect(bench.log.lastStableOffset(markerOffset + 1)).toBe(markerOffset + 1)
})

test('a truncated marker leaves its transaction open', () => {
  const bench = new Bench()
  begin(bench, 1)
  const markerOffset = end(bench, 1, true)
  bench.log.truncateTo(markerOffset)
  bench.append({}, 1)
  expect(bench.log.lastStableOffset(2)).toBe(0)
  expect(bench.log.lastStableOffset(2)).toBe(0)
})

test('aborted transactions are found wherever they overlap what is read, across segments and restarts', async () => {
  const bench = new Bench({ config: { segmentBytes: 200 } })
  const first = begin(bench, 1)
  begin(bench, 2)
  bench.append()
  const firstMarker = end(bench, 1, false)
  end(bench, 2, true)
  const second = begin(bench, 1, 1)
  const secondMarker = end(bench, 1, false)
  bench.append()
  expect(bench.log.segmentCount).toBeGreaterThan(3)
  const check = () => {
    const { log } = bench
    const stop = log.logEndOffset
    expect(log.abortedTransactions(0, stop)).toEqual([
      { producerId: 1, firstOffset: first },
      { producerId: 1, firstOffset: second },
    ])
    expect(log.abortedTransactions(0, second)).toEqual([{ producerId: 1, firstOffset: first }])
    expect(log.abortedTransactions(firstMarker + 1, stop)).toEqual([
      { producerId: 1, firstOffset: second },
    ])
    expect(log.abortedTransactions(secondMarker + 1, stop)).toEqual([])
  }
  check()
  await bench.restart()
  check()
  bench.kill('process')
  check()
})

test('many decided transactions above the high watermark take bounded memory and never become stable early', () => {
  const bench = new Bench()
  for (let number = 0; number < 1100; number++) {
    begin(bench, number)
    end(bench, number, true)
  }
  expect(bench.log.lastStableOffset(5)).toBeLessThanOrEqual(4)
  expect(bench.log.lastStableOffset(2200)).toBe(2200)
})

test('open transactions survive a clean stop', async () => {
  const bench = new Bench()
  bench.append()
  begin(bench, 1)
  bench.append()
  await bench.restart()
  expect(bench.log.lastStableOffset(3)).toBe(1)
})

test('a coordinator writes for a producer without sequence numbers, and its transaction is still one', () => {
  const bench = new Bench()
  const write = (producerEpoch: number) =>
    bench.log.appendAsLeader(batch({ producerId: 1, producerEpoch, isTransactional: true }), 0)
  expect([write(3).kind, write(3).kind, write(3).kind]).toEqual([
    'appended',
    'appended',
    'appended',
  ])
  expect(bench.log.lastStableOffset(3)).toBe(0)
  expect(write(2)).toMatchObject(rejected('INVALID_PRODUCER_EPOCH'))
})

test('aborted transactions are listed by their first offsets, whatever the order of their markers', () => {
  const bench = new Bench()
  for (const producerId of [1, 2, 3]) begin(bench, producerId)
  for (const producerId of [3, 1, 2]) end(bench, producerId, false)
  expect(bench.log.abortedTransactions(0, 6).map(each => each.firstOffset)).toEqual([0, 1, 2])
})

test('a newer epoch never inherits the records of an open transaction, on a leader or its follower', () => {
  const bench = new Bench()
  begin(bench, 1)
  const newer = { producerId: 1, producerEpoch: 1, isTransactional: true }
  expect(bench.log.appendAsLeader(batch({ ...newer, baseSequence: 4 }), 0).kind).toBe('rejected')
  expect(bench.log.logEndOffset).toBe(1)
  expect(append(bench, batch({ ...newer, baseSequence: 0 }))).toBe(2)
  expect(bench.log.lastStableOffset(3)).toBe(2)
  append(bench, marker({ ...newer, committed: true }))
  const follower = new Bench()
  follower.log.appendAsFollower(bench.readAll())
  for (const { log } of [bench, follower]) {
    expect(log.abortedTransactions(0, 4)).toEqual([{ producerId: 1, firstOffset: 0 }])
    expect(log.abortedTransactions(2, 4)).toEqual([])
  }
})

test('a transaction ends even if segment.bytes has become smaller than a marker', () => {
  const bench = new Bench()
  begin(bench, 1)
  bench.log.config = { ...bench.config, segmentBytes: 70 }
  end(bench, 1, true)
  expect(bench.log.lastStableOffset(2)).toBe(2)
})

test('a marker of version 2 may be repeated, but never ends the next transaction (KAFKA-19999)', () => {
  const bench = new Bench()
  const mark = (producerEpoch: number) =>
    bench.log.appendAsLeader(marker({ producerId: 1, producerEpoch, committed: true }), 0, {
      markerVersion: 2,
    })
  const open = (producerEpoch: number) =>
    bench.append({ producerId: 1, producerEpoch, baseSequence: 0, isTransactional: true })
  open(0)
  expect([mark(1).kind, mark(1).kind]).toEqual(['appended', 'appended'])
  open(1)
  expect(mark(1)).toMatchObject(rejected('INVALID_PRODUCER_EPOCH'))
  expect(mark(2).kind).toBe('appended')
  open(32_767)
  expect(mark(32_767).kind).toBe('appended')
})

test('a guard is invalid once the producer of a later marker has expired', () => {
  const bench = new Bench()
  const guard = { leaderEpoch: 0, logEndOffset: 0, firstSequenceMax: 0 }
  append(bench, marker({ producerId: 1, producerEpoch: 1, committed: false }))
  forgetProducers(bench)
  const late = batch({ producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true })
  expect(bench.log.appendAsLeader(late, 0, { guard })).toMatchObject(
    rejected('NOT_ENOUGH_REPLICAS'),
  )
})

test('a leader limits open transactions, and existing ones can continue and complete (bound: open transactions)', () => {
  const bench = new Bench()
  for (let producerId = 1; producerId <= openTransactionCountMax; producerId++)
    begin(bench, producerId)
  expect(() => begin(bench, 0)).toThrow('has reached the limit')
  begin(bench, 1, 1)
  end(bench, 1, true)
  expect(begin(bench, 0)).toBe(openTransactionCountMax + 2)
})

test('a snapshot is read however many transactions are open in it', () => {
  const states = new ProducerStates()
  const header = readBatchHeader(batch({ producerEpoch: 0, isTransactional: true }), 0)
  for (let at = 0; at <= producerCountMax; at++)
    states.apply({ ...header, producerId: at, baseOffset: at, lastOffset: at }, null)
  const bytes = encodeProducerSnapshot(states, { summary: null, epochsCrc: null })
  expect(decodeProducerSnapshot(bytes)?.entries.length).toBe(producerCountMax + 1)
})

test('a transaction holds the last stable offset while shorter ones within it become stable', () => {
  const bench = new Bench()
  for (const producerId of [1, 2, 3]) begin(bench, producerId)
  for (const producerId of [2, 1, 3]) end(bench, producerId, true)
  expect([3, 4, 5, 6].map(offset => bench.log.lastStableOffset(offset))).toEqual([0, 0, 2, 6])
})

test('the search for aborted transactions loads no index of a segment that cannot have one of them', async () => {
  const bench = new Bench()
  const steps = [
    () => begin(bench, 1),
    () => bench.append(),
    () => end(bench, 1, true),
    () => begin(bench, 2),
    () => end(bench, 2, false),
  ]
  for (const step of steps) {
    step()
    bench.log.roll()
  }
  await bench.restart()
  const readFile = vi.spyOn(bench.disk, 'readFile')
  expect(bench.log.abortedTransactions(0, 1)).toEqual([])
  expect(new Set(readFile.mock.calls.flat())).toEqual(
    new Set([1, 2, 3].map(at => bench.path(at, 'snapshot'))),
  )
  readFile.mockClear()
  bench.log.abortedTransactions(0, 1)
  expect(readFile).not.toHaveBeenCalled()
  expect(bench.log.abortedTransactions(3, 4)).toEqual([{ producerId: 2, firstOffset: 3 }])
})
