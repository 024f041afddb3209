import { expect, test } from 'vitest'
import { abortedReads } from '../src/history/aborted-read.ts'
import type { Finder } from '../src/history/anomaly.ts'
import { lostCommits } from '../src/history/committed-offsets.ts'
import { duplicates } from '../src/history/duplicate.ts'
import { endOffsetRegressions } from '../src/history/end-offsets.ts'
import { groupAnomalies } from '../src/history/group-ownership.ts'
import { findAnomalies } from '../src/history/checks.ts'
import type { History, OffsetCommit } from '../src/history/history.ts'
import { inconsistentOffsets } from '../src/history/inconsistent-offsets.ts'
import { lostWrites } from '../src/history/lost-write.ts'
import { pollsOutOfOrder } from '../src/history/nonmonotonic-poll.ts'
import { realtimeInversions } from '../src/history/realtime-inversion.ts'
import { partition } from '@trimaran/test-support/chaos/history-lines'
import { story } from './story.ts'

const found = (finder: Finder, history: History): string[] =>
  [...finder(history)].map(({ id, what }) => `${id} ${what}`)

test('a correct history has no anomalies', () => {
  const history = story()
    .send([1, 2], 0)
    .send([3], -1, { status: 'unknown' })
    .send([4], 3)
    .poll('1@0 2@1')
    .poll('3@2 4@3')
  history.readToEnd()
  expect(found(findAnomalies, history)).toEqual([])
})

test('an acknowledged write that is missing from the final read is lost', () => {
  const history = story().send([1], 0).send([2], 1).poll('1@0')
  expect(found(lostWrites, history)).toEqual([])
  history.readToEnd()
  expect(found(lostWrites, history)[0]).toContain('unseen: 2')
})

test('a write that was read once but is missing from the final read is lost', () => {
  const history = story()
    .send([1], 0)
    .send([2], 1)
    .poll('1@0 2@1')
    .poll('1@0', { stream: 'final' })
    .readToEnd()
  // The history does not yet identify the stream of the final read.
  expect(found(lostWrites, history)).toEqual([])
  history.finalStreams.set(partition, 'final')
  expect(found(lostWrites, history)).toHaveLength(1)
  expect(found(lostWrites, history)[0]).toContain('lost write: 2')
})

test('records sent with acks=1 and records of a deleted topic may be lost', () => {
  const history = story().send([1], 0, { acks: 1 }).readToEnd()
  expect(found(lostWrites, history)).toEqual([])
  history.send([2], 1)
  history.deleted.add(partition)
  expect(found(lostWrites, history)).toEqual([])
})

test('one offset with two values is inconsistent, whichever clients saw them', () => {
  const history = story().poll('1@7', { process: 'one' }).poll('2@7', { process: 'other' })
  expect(found(inconsistentOffsets, history)[0]).toContain('1 and 2 at orders/0@7')
})

test('a consumer must read the value that was acknowledged at that offset', () => {
  const history = story().send([1], 5).poll('2@5')
  expect(found(inconsistentOffsets, history)[0]).toContain('P13')
})

test('a value at two offsets is a duplicate where it was sent once', () => {
  const history = story().send([1], -1, { status: 'unknown' }).poll('1@0 1@1')
  expect(found(duplicates, history)[0]).toContain('duplicate: 1')
})

test('a value stored again after its first copy was deleted is not a duplicate, unless two copies remain', () => {
  const deletedBelow = (offset: number): History => {
    const history = story().send([1], -1, { status: 'unknown' }).poll('1@0 1@2')
    const operation = { process: 'admin', partition, invokedAt: 5, endedAt: 6 }
    history.deletions.push({ ...operation, offset, status: 'acked', lowWatermark: offset })
    return history
  }
  expect(found(duplicates, deletedBelow(1))).toEqual([])
  expect(found(duplicates, deletedBelow(0))[0]).toContain('duplicate: 1')
})

test('a record whose send failed must not be read, nor one that was never sent', () => {
  const history = story().send([1], -1, { status: 'failed' }).poll('1@0')
  expect(found(abortedReads, history)[0]).toContain('had failed')
  const other = story().poll('9@0')
  expect(found(abortedReads, other)[0]).toContain('never sent')
})

test('a stream of polls neither moves backward nor skips records, unless it seeks', () => {
  const back = story().poll('1@1').poll('1@1')
  expect(found(pollsOutOfOrder, back)[0]).toContain('nonmonotonic')
  const skip = story().poll('1@1').poll('3@3')
  expect(found(pollsOutOfOrder, skip)).toEqual([])
  skip.poll('2@2', { stream: 'other' })
  expect(found(pollsOutOfOrder, skip)[0]).toContain('skip')
  const seek = story().poll('1@1').poll('0@0', { stream: 'consumer#1' })
  expect(found(pollsOutOfOrder, seek)).toEqual([])
})

test('a record sent after an acknowledgement is stored after the acknowledged one', () => {
  const history = story().send([1], 5).send([2], 4)
  expect(found(realtimeInversions, history)[0]).toContain('realtime inversion')
})

test('near misses are not reported as anomalies', () => {
  const seenTwice = story()
    .send([1], 7)
    .poll('1@7', { process: 'one' })
    .poll('1@7', { process: 'other', stream: 'other' })
  expect(found(inconsistentOffsets, seenTwice)).toEqual([])
  expect(found(duplicates, seenTwice)).toEqual([])

  const retried = story().send([1], 0, { atMostOnce: false }).poll('1@0 1@1')
  expect(found(duplicates, retried)).toEqual([])

  const leaderOnly = story().send([1], 7, { acks: 1, atMostOnce: false }).poll('2@7')
  expect(found(inconsistentOffsets, leaderOnly)).toEqual([])

  const unknown = story().send([1], -1, { status: 'unknown' }).poll('1@0')
  expect(found(abortedReads, unknown)).toEqual([])
  unknown.finallyRead.add('orders/1')
  unknown.send([2], -1, { status: 'unknown', partition: 'orders/1' })
  expect(found(lostWrites, unknown)).toEqual([])
})

test('concurrent writes may be stored in any order', () => {
  const history = story()
    .send([1], 5, { invokedAt: 1, endedAt: 11 })
    .send([2], 4, { invokedAt: 2, endedAt: 12 })
  expect(found(realtimeInversions, history)).toEqual([])
})

test('only a leader of an older epoch may report an earlier end of a partition', () => {
  const reported = { process: 'admin', partition }
  const history = story()
  history.endOffsets.push(
    { ...reported, leaderEpoch: 3, offset: 9, invokedAt: 1, endedAt: 2 },
    { ...reported, leaderEpoch: 2, offset: 7, invokedAt: 3, endedAt: 4 },
  )
  expect(found(endOffsetRegressions, history)).toEqual([])
  history.endOffsets.push({ ...reported, leaderEpoch: 4, offset: 8, invokedAt: 5, endedAt: 6 })
  expect(found(endOffsetRegressions, history)[0]).toContain('P6')
})

test('a partition has one owner per generation, and generations never decrease', () => {
  const history = story()
  const one = { process: 'a', group: 'g', generation: 2, partitions: [partition], at: 1 }
  history.assignments.push({ ...one, memberId: 'a' }, { ...one, generation: 3, memberId: 'b' })
  expect(found(groupAnomalies, history)).toEqual([])
  history.assignments.push({ ...one, memberId: 'c' })
  expect(found(groupAnomalies, history)[0]).toContain('G1')
  history.assignments.pop()
  history.assignments.push({ ...one, memberId: 'b' })
  expect(found(groupAnomalies, history)[0]).toContain('G2')
})

test('every fetch after an acknowledged commit returns its offset', () => {
  const history = story()
  const of = { process: 'a', group: 'g', partition }
  history.commits.push({
    ...of,
    offset: 5,
    generation: 1,
    invokedAt: 1,
    endedAt: 2,
    status: 'acked',
  })
  history.offsetFetches.push({ ...of, offset: 5, invokedAt: 3, endedAt: 4 })
  expect(found(lostCommits, history)).toEqual([])
  history.offsetFetches.push({ ...of, offset: 4, invokedAt: 5, endedAt: 6 })
  expect(found(lostCommits, history)[0]).toContain('G4')
})

test('a committed offset may be replaced by a later commit, but not of an older generation', () => {
  const of = { process: 'a', group: 'g', partition, status: 'acked' as const }
  const after = (lower: Partial<OffsetCommit>): string[] => {
    const history = story()
    history.commits.push({ ...of, offset: 5, generation: 2, invokedAt: 3, endedAt: 4 })
    history.commits.push({ ...of, offset: 3, generation: 2, invokedAt: 5, endedAt: 6, ...lower })
    history.offsetFetches.push({ ...of, offset: 3, invokedAt: 7, endedAt: 8 })
    return found(lostCommits, history)
  }
  expect(after({})).toEqual([])
  expect(after({ generation: 1 })).toHaveLength(1)
  expect(after({ status: 'failed' })).toHaveLength(1)
  expect(after({ invokedAt: 9, endedAt: 10 })).toHaveLength(1)
  expect(after({ invokedAt: 1, endedAt: 2 })).toHaveLength(1)
  expect(after({ invokedAt: 1, endedAt: 2, status: 'unknown' })).toEqual([])
})
