import { expect, test } from 'vitest'
import { TimeSeries } from '../src/time-series.ts'
import { summarizeQuorum } from '../src/nodes/quorum.ts'
import { computeRates } from '../src/rates.ts'
import { dataLossWarning } from '../src/settings/warnings.ts'
import { computeBalance } from '../src/topics/rows.ts'

const hourMs = 3_600_000

test('a curve averages each step, shows gaps, and forgets what is older than an hour', () => {
  const curve = new TimeSeries()
  for (const [timeMs, value] of [
    [0, 1],
    [1000, 3],
    [15_000, 8],
  ])
    curve.add(timeMs, value)
  expect(curve.points(hourMs, 100)).toEqual([2, null, null, 8])
  expect(curve.points(hourMs, 1)).toEqual([5])
  curve.add(hourMs + 5000, 4)
  expect(curve.points(2 * hourMs, 1000).filter(value => value !== null)).toEqual([8, 4])
  curve.add(1000 * hourMs, 7)
  expect(curve.points(hourMs, 2)).toEqual([null, 7])
})

test('a curve that gets no more values ends with a gap, and continues after it', () => {
  const curve = new TimeSeries()
  curve.advanceTo(5000)
  expect(curve.points(hourMs, 100)).toEqual([])
  curve.add(10_000, 3)
  curve.advanceTo(20_000)
  expect(curve.points(hourMs, 100)).toEqual([3, null, null])
  curve.add(21_000, 5)
  expect(curve.points(hourMs, 100)).toEqual([3, null, 5])
  curve.advanceTo(2 * hourMs)
  expect(curve.points(hourMs, 100)).toEqual([])
})

test("a restarted node's rates do not use the counters of its previous process", () => {
  const sample = (timeMs: number, uptimeMs: number, count: number) => {
    const meter = { count, rates: [] }
    const traffic = { messagesIn: meter, bytesIn: meter, bytesOut: meter }
    return { timeMs, facts: { uptimeMs }, traffic, topics: new Map() }
  }
  expect(computeRates(sample(2000, 9000, 30), sample(0, 7000, 10)).all.records).toBe(10)
  expect(computeRates(sample(2000, 500, 30), sample(0, 7000, 10)).all.records).toBeNull()
})

test('the leader of an old epoch is not shown as the quorum leader', () => {
  const voters = [1, 2, 3].map(nodeId => ({ nodeId }))
  const facts = (role: string, epoch: number, leaderId: number, followers = []) => ({
    unreachable: [],
    quorum: { role, epoch, leaderId, followers, voters, highWatermark: 9, logEndOffset: 9 },
  })
  const fetched = nodeId => [{ nodeId, logEndOffset: 9, fetchedAgoMs: 100 }]
  const reported = new Map([
    [1, facts('leader', 1, 1, fetched(3))],
    [2, facts('leader', 2, 2, fetched(3))],
  ])
  expect(summarizeQuorum(reported, null, 0)).toMatchObject({
    leaderId: 2,
    voters: [
      { role: 'leader', isWithLeader: false },
      { isWithLeader: true },
      { role: 'follower', isWithLeader: true },
    ],
  })
})

test("a topic's balance is measured as in CMAK", () => {
  const partitions = [
    [1, 1, 2],
    [1, 2, 1],
    [1, 1, 3],
    [1, 1, 3],
  ].map(([leaderId, ...replicaNodes]) => ({
    leaderId,
    replicaNodes,
    isrNodes: replicaNodes.filter(id => id !== 3),
  }))
  expect(computeBalance(partitions, 4)).toEqual({
    spread: 0.75,
    skew: 1 / 3,
    leaderSkew: 1 / 3,
    preferred: 0.75,
    underReplicated: 0.5,
  })
})

test.for([
  ['retention.ms', '1000', '-1', false],
  ['retention.ms', '-1', '1000', true],
  ['log.retention.bytes', null, '1000', true],
  ['cleanup.policy', 'compact,delete', 'compact', false],
  ['cleanup.policy', 'compact', 'compact, delete', true],
  ['cleanup.policy', 'delete', 'compact', true],
])('%s from %s to %s deletes records: %s', ([key, from, to, deletes]) => {
  expect(dataLossWarning(key, from, to) !== null).toBe(deletes)
})
