import { expect, test } from 'vitest'
import { findAnomalies } from '../src/history/checks.ts'
import { History, type Poll, type Send } from '../src/history/history.ts'
import { HistoryFormatError } from '../src/history/json-lines.ts'
import { checkHistory } from '../src/history/verdict.ts'
import { historyOf } from '@trimaran/test-support/chaos/history-lines'

const partition = 'prices/0'

/** Builds a sequential history of sends and reads on one compacted partition. */
class Story {
  readonly history = new History()
  #time = 0

  constructor(retentionMs = Infinity) {
    this.history.compacted.set(partition, { retentionMs })
  }

  /** Sends one record. An offset below 0 means that its outcome is unknown. */
  send(key: string, value: number, offset: number, more: Partial<Send> = {}): this {
    const invokedAt = ++this.#time
    this.history.sends.push({
      process: 'producer',
      partition,
      values: [value],
      keys: [key],
      acks: -1,
      atMostOnce: true,
      invokedAt,
      endedAt: ++this.#time,
      status: offset < 0 ? 'unknown' : 'acked',
      baseOffset: offset,
      ...more,
    })
    return this
  }

  delete(key: string, value: number, offset: number): this {
    return this.send(key, value, offset, { tombstones: [value] })
  }

  poll(stream: string, records: [number, number][], more: Partial<Poll> = {}): this {
    const invokedAt = ++this.#time
    this.history.polls.push({
      process: stream,
      partition,
      stream,
      invokedAt,
      endedAt: ++this.#time,
      records: records.map(([offset, value]) => ({ offset, value })),
      ...more,
    })
    return this
  }

  /** Adds the final read, which returns these records. */
  end(...records: [number, number][]): this {
    if (records.length > 0) this.poll('final', records)
    this.history.finallyRead.add(partition)
    this.history.finalStreams.set(partition, 'final')
    return this
  }

  wait(ms: number): this {
    this.#time += ms
    return this
  }

  get anomalies(): string[] {
    return [...findAnomalies(this.history)].map(({ name, values }) => `${name} ${values.join(' ')}`)
  }
}

test('a value may be gone once a later one of its key has replaced it', () => {
  const story = new Story().send('a', 1, 0).send('b', 2, 1).send('a', 3, 2).end([1, 2], [2, 3])
  expect(story.anomalies).toEqual([])
  const plain = new Story().send('a', 1, 0).send('b', 2, 1).send('a', 3, 2).end([1, 2], [2, 3])
  plain.history.compacted.clear()
  expect(plain.anomalies).toEqual(['lost-write 1'])
})

test('a key with no remaining value is lost', () => {
  expect(new Story().send('a', 1, 0).send('b', 2, 1).end([1, 2]).anomalies).toEqual(['lost-key 1'])
  expect(new Story().send('a', 1, 0).send('b', 2, 1).end().anomalies).toEqual([
    'lost-key 1',
    'lost-key 2',
  ])
})

test('a key that shows an older value than the last acknowledged one is stale', () => {
  const story = new Story().send('a', 1, 0).send('a', 2, 1).send('b', 3, 2).end([0, 1], [2, 3])
  // The consumer continues past the old value without seeing the newer one, which is also an
  // anomaly.
  expect(story.anomalies).toEqual(['stale-key 1 2', 'int-poll-skip 3'])
})

test('a value of unknown outcome may replace the last one, but need not', () => {
  const sent = (): Story => new Story().send('a', 1, 0).send('a', 2, -1).send('b', 3, 2)
  expect(sent().end([1, 2], [2, 3]).anomalies).toEqual([])
  expect(sent().end([0, 1], [2, 3]).anomalies).toEqual([])
  // Whether or not that value was written, the key has one, so it must not be gone.
  expect(sent().end([2, 3]).anomalies).toEqual(['lost-key 1'])
})

test('a deleted key has nothing, its tombstone, or what came later; no older value', () => {
  const sent = (): Story => new Story().send('a', 1, 0).delete('a', 2, 1).send('b', 3, 2)
  expect(sent().end([2, 3]).anomalies).toEqual([])
  expect(sent().end([1, 2], [2, 3]).anomalies).toEqual([])
  expect(sent().end([0, 1], [2, 3]).anomalies).toEqual(['stale-key 1 2'])
  expect(sent().send('a', 4, 3).end([2, 3]).anomalies).toEqual(['lost-key 4'])
})

test('a tombstone of unknown outcome may have deleted its key, unless it was seen before the last value', () => {
  const sent = (): Story => new Story().delete('a', 1, -1).send('a', 2, 5).send('b', 3, 6)
  expect(sent().end([6, 3]).anomalies).toEqual([])
  expect(
    sent()
      .poll('consumer', [[4, 1]])
      .end([6, 3]).anomalies,
  ).toEqual(['lost-key 2'])
})

test('with compact,delete, a key may be missing once its last value exceeds the retention time', () => {
  const sent = (waitMs: number): Story =>
    new Story(100).send('a', 1, 0).wait(waitMs).send('b', 2, 1).end([1, 2])
  expect(sent(100).anomalies).toEqual([])
  expect(sent(50).anomalies).toEqual(['lost-key 1'])
})

test('records below a deletion are not lost', () => {
  const story = new Story().send('a', 1, 0).send('b', 2, 1)
  const invokedAt = 10
  story.history.deletions.push({
    process: 'admin',
    partition,
    offset: 1,
    invokedAt,
    endedAt: 11,
    status: 'acked',
    lowWatermark: 1,
  })
  expect(story.end([1, 2]).anomalies).toEqual([])
})

test('a reader may skip only records that had been replaced by then', () => {
  const sent = new Story().send('a', 1, 0).send('b', 2, 1).send('c', 3, 2)
  sent.poll('early', [
    [0, 1],
    [2, 3],
  ])
  sent.send('b', 4, 3).poll('late', [
    [0, 1],
    [2, 3],
    [3, 4],
  ])
  expect(sent.end([0, 1], [2, 3], [3, 4]).anomalies).toEqual(['int-poll-skip 3'])
})

test('unsent values, inconsistent offsets and reordering are found in compacted partitions, too', () => {
  const sent = (): Story => new Story().send('a', 1, 0).send('a', 2, 1)
  expect(sent().end([1, 2], [2, -1]).anomalies).toEqual(['aborted-read -1'])
  expect(
    sent()
      .poll('consumer', [[1, 1]])
      .end([1, 2]).anomalies,
  ).toContain('inconsistent-offsets 1 2')
  const back = sent()
    .poll('consumer', [[1, 2]])
    .poll('consumer', [[0, 1]])
  expect(back.end([1, 2]).anomalies).toEqual(['nonmonotonic-poll 1'])
  const sentBack = new Story().send('a', 1, 1).send('a', 2, 0).end([1, 1])
  expect(sentBack.anomalies).toContain('nonmonotonic-send 1 2')
})

test('an unknown offset leaves the order open, and the key must still have a value', () => {
  const sent = (): Story =>
    new Story().send('a', 1, -1, { status: 'acked' }).send('a', 2, -1, { status: 'acked' })
  expect(sent().end([0, 1]).anomalies).toEqual([])
  expect(sent().end().anomalies).toEqual(['lost-key 2'])
})

test('the verdict counts lost keys as lost, and says how much was checked and cleaned', () => {
  const options = { countLeaderAcks: false }
  const { history } = new Story().send('a', 1, 0).send('a', 2, 1).send('b', 3, 2).end([1, 2])
  const verdict = checkHistory(history, options)
  expect(verdict).toMatchObject({
    kept: false,
    lost: 1,
    compaction: { topics: 1, keys: 2, cleaned: 1 },
  })
  const idle = checkHistory(new Story().send('a', 1, 0).end([0, 1]).history, options)
  expect(idle).toMatchObject({ kept: true, compaction: { topics: 1, keys: 1, cleaned: 0 } })
})

test('history lines mark compacted partitions, and sends carry keys', () => {
  const send = { f: 'send', type: 'invoke', op: 1, time: 1, process: 'p', partition, acks: -1 }
  const history = historyOf([
    { f: 'compacted', partition },
    { f: 'compacted', partition: 'prices/1', retentionMs: 5 },
    { ...send, values: [1, 2], keys: ['a', 'b'], tombstones: [2] },
    { ...send, op: 2, values: [3] },
  ])
  expect([...history.compacted]).toEqual([
    [partition, { retentionMs: Infinity }],
    ['prices/1', { retentionMs: 5 }],
  ])
  expect(history.sends).toMatchObject([{ keys: ['a', 'b'], tombstones: [2] }, { values: [3] }])
  expect(history.sends[1]?.keys).toBeUndefined()
  const short = { ...send, op: 3, values: [4, 5], keys: ['a'] }
  expect(() => historyOf([short])).toThrow(HistoryFormatError)
})

test('a retry that stores a record again replaces the earlier copies, but not the last', () => {
  const retried = { acks: 1, atMostOnce: false } as const
  const sent = (): Story =>
    new Story()
      .send('a', 1, 0)
      .send('b', 2, 3, retried)
      .send('c', 3, 4, retried)
      .send('d', 4, 5)
      .poll('consumer', [
        [0, 1],
        [1, 2],
        [2, 3],
        [3, 2],
        [4, 3],
      ])
  expect(sent().end([0, 1], [3, 2], [4, 3], [5, 4]).anomalies).toEqual([])
  expect(sent().end([0, 1], [1, 2], [4, 3], [5, 4]).anomalies).toEqual(['int-poll-skip 3'])
})

test('the last copy of a retried record decides which value of its key is the latest', () => {
  const story = new Story()
    .send('a', 1, 2, { acks: 1, atMostOnce: false })
    .send('a', 2, 1, { process: 'other' })
    .poll('consumer', [
      [0, 1],
      [1, 2],
      [2, 1],
    ])
    .end([2, 1])
  expect(story.anomalies).toEqual([])
})
