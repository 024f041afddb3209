import { encodeBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { historyMs, LagHistory } from '../src/groups/lag-history.ts'
import { GroupLagView } from '../src/groups/rows.ts'
import { TimeLagCache } from '../src/groups/time-lag.ts'
import { GroupMonitor } from '../src/groups/group-monitor.ts'

const place = (offset: number, end: number, more = {}) => ({
  topic: 'orders',
  partition: 0,
  leaderId: 1,
  member: null,
  start: 0,
  stable: end,
  offset,
  end,
  ...more,
})
const groupOf = (partitions: object[], more = {}) => ({
  groupId: 'billing',
  protocolType: 'consumer',
  state: 'Stable',
  members: [{ assignment: [] }],
  isDenied: false,
  partitions,
  ...more,
})

/** Samples a group every 3 s, and returns its final row. */
function rowAfter(seconds: number, placesAt: (second: number) => object[], more = {}) {
  const watch = new GroupMonitor()
  for (let second = 0; second <= seconds; second += 3)
    watch.history.record([groupOf(placesAt(second), more)], second * 1000)
  const reading = new GroupLagView({}, watch, { atMs: seconds * 1000, topics: [] })
  return reading.buildRow(groupOf(placesAt(seconds), more))
}

const outlookAfter = (...args: Parameters<typeof rowAfter>) => rowAfter(...args).outlook

test('the outlook follows the lag of the last minute', () => {
  const outlookOf = (read: number, written: number) =>
    outlookAfter(60, second => [place(read * second, 10_000 + written * second)])
  expect(outlookOf(50, 100)).toEqual({ kind: 'fallsBehind' })
  expect(outlookOf(100, 100)).toEqual({ kind: 'staysBehind' })
  const { kind, inMs } = outlookOf(200, 100)
  expect([kind, Math.round(inMs / 10_000)]).toEqual(['catchesUp', 4])
  expect(outlookAfter(6, second => [place(second, 10_000)])).toEqual({ kind: 'behind' })
})

test('a group that commits only every 30 s keeps up at every moment', () => {
  const placesAt = (second: number) => [place(100 * (second - (second % 30)), 100 * second)]
  for (let seconds = 60; seconds <= 150; seconds += 3)
    expect([seconds, outlookAfter(seconds, placesAt).kind]).toEqual([seconds, 'keepsUp'])
})

test('one stalled partition is detected while the others advance', () => {
  const placesAt = (second: number) => [
    place(second * 99, second * 99),
    place(7, 9, { partition: 1 }),
  ]
  expect(outlookAfter(87, placesAt).kind).not.toBe('stuck')
  expect(outlookAfter(90, placesAt)).toMatchObject({
    kind: 'stuck',
    forMs: 90_000,
    partition: 1,
    count: 1,
    of: 2,
  })
})

test('a group is not stuck without members, after an idle period, or at an open transaction', () => {
  expect(outlookAfter(120, () => [place(0, 50)], { members: [], state: 'Empty' }).kind).toBe('idle')
  expect(outlookAfter(300, second => [place(5, second < 297 ? 5 : 50)]).kind).toBe('behind')
  expect(outlookAfter(120, () => [place(5, 50, { stable: 5 })]).kind).toBe('held')
})

test('without members, an offset reset is not consumption, but repeated commits are', () => {
  const empty = { members: [], state: 'Empty' }
  expect(rowAfter(30, second => [place(second < 15 ? 0 : 50, 50)], empty)).toMatchObject({
    outlook: { kind: 'idle' },
    readPerSecond: 0,
  })
  expect(outlookAfter(30, second => [place(second, second)], empty).kind).toBe('keepsUp')
})

/** What a snapshot holds for a partition whose leader does not respond. */
const offline = { partition: 1, start: null, stable: null, end: null }

test('the consume rate is still measured while a partition is offline', () => {
  for (const offset of [7, null]) {
    const placesAt = (second: number) => [
      place(10 * second, 10 * second),
      place(offset, 5000, second < 90 ? { partition: 1, start: 4000 } : offline),
    ]
    for (const seconds of [120, 180]) {
      const row = rowAfter(seconds, placesAt, { members: [], state: 'Empty' })
      expect(row).toMatchObject({ lag: null, outlook: { kind: 'unknown' } })
      expect(row.readPerSecond).toBeCloseTo(10)
    }
  }
})

test('a lag curve has a gap where the lag was unknown, and no trend is based on the gap', () => {
  const placesAt = (second: number) => [
    place(0, 5, { topic: 'refunds' }),
    place(second, 1000 + second, second >= 30 && second < 90 ? offline : { partition: 1 }),
  ]
  const history = new LagHistory()
  const lagsAt = (second: number) =>
    history
      .curve('billing', ['orders', 'refunds'], second * 1000, historyMs, 3)
      .points.map(each => each.lag)
  const record = (from: number, to: number) => {
    for (let second = from; second <= to; second += 3)
      history.record([groupOf(placesAt(second))], second * 1000)
  }
  record(0, 48)
  expect(lagsAt(48)).toEqual([1005, 1005, null])
  record(51, 120)
  expect(lagsAt(120)).toEqual([1005, null, 1005])
  expect(outlookAfter(93, second => placesAt(second).slice(1))).toEqual({ kind: 'behind' })
})

test('the time lag of a group is unknown while one of its partitions is offline', async () => {
  const snapshot = { atMs: 5000, topics: [], round: leaderWith(10, 'none') }
  const view = new GroupLagView({}, new GroupMonitor(), snapshot)
  await view.fetchTimeLags([groupOf([place(0, 2)])], 1)
  expect(view.buildRow(groupOf([place(0, 2)])).behindMs).toBe(4000)
  expect(view.buildRow(groupOf([place(0, 2), place(0, 9, offline)])).behindMs).toBeNull()
})

test('a lag curve includes only the requested topics', () => {
  const history = new LagHistory()
  history.record([groupOf([place(0, 5), place(0, 700, { topic: 'secret' })])], 0)
  expect(history.curve('billing', ['orders'], 0, historyMs, 30).points).toMatchObject([
    { lag: 5 },
    { lag: 5 },
  ])
})

test('the lag history covers an hour and has a bounded size', () => {
  const history = new LagHistory({ pointsMax: 2000, seriesMax: 300 })
  for (let second = 0; second <= 7200; second += 3)
    history.record([groupOf([place(0, second)])], second * 1000)
  const { points } = history.curve('billing', ['orders'], 7_200_000, historyMs, 3)
  expect(points.map(each => each.lag)).toEqual([3600, 5400, 7200])
  expect(history.pointCount).toBeLessThanOrEqual(120)
  for (let round = 1; round <= 9; round++) {
    const groups = Array.from({ length: 310 }, (_, at) =>
      groupOf([place(0, round)], { groupId: `g${at}` }),
    )
    history.record(groups, 7_200_000 + round * 3000)
  }
  expect(history.pointCount).toBeLessThanOrEqual(2000)
})

/**
 * Returns a round whose leader responds to each fetch with one batch of two records, with
 * timestamps 1,000 and 2,000.
 */
function leaderWith(valueBytes: number, compression: string) {
  const value = Buffer.alloc(valueBytes / 2)
  const records = encodeBatch({
    compression,
    records: [1000, 2000].map(timestampMs => ({ key: null, value, headers: [], timestampMs })),
  })
  const round = {
    fetches: 0,
    async request() {
      round.fetches++
      return { responses: [{ partitions: [{ errorCode: 0, records }] }] }
    },
  }
  return round
}

test('with large batches, each request fetches only one to compute time lag', async () => {
  const round = leaderWith(3_000_000, 'none')
  const ages = new TimeLagCache()
  const places = ['a', 'b', 'c'].map(groupId => ({ ...place(0, 2), groupId }))
  const known = () => places.map(each => ages.ageOf(each.groupId, each, 9000))
  await ages.lookUp(round, places, 9000)
  expect([round.fetches, known()]).toEqual([1, [8000, 'unknown', 'unknown']])
  await ages.lookUp(round, places, 9000)
  expect([round.fetches, known()]).toEqual([2, [8000, 8000, 'unknown']])
})

test('a batch over the decompression limit uses the timestamp of its first record', async () => {
  const ageIn = async (valueBytes: number) => {
    const ages = new TimeLagCache()
    await ages.lookUp(leaderWith(valueBytes, 'gzip'), [{ ...place(1, 2), groupId: 'a' }], 9000)
    return ages.ageOf('a', place(1, 2), 9000)
  }
  expect([await ageIn(1000), await ageIn(4_000_000)]).toEqual([7000, 8000])
})

test('offsets in a topic that the members no longer read raise no alarm', () => {
  const placesAt = (second: number) => [
    place(second, second, { member: {} }),
    place(5, 1000 + 100 * second, { topic: 'former', start: 500 }),
  ]
  expect(outlookAfter(120, placesAt).kind).toBe('keepsUp')
})

test('members that have never committed are not reported as keeping up', () => {
  expect(outlookAfter(120, () => [place(null, 50, { member: {} })]).kind).toBe('noCommits')
})

test('a marker removed by retention does not count as a lost record', () => {
  expect(outlookAfter(12, () => [place(9, 10, { start: 10 })]).kind).toBe('keepsUp')
})
