/** Checks invariants F18 and F19 of docs/internals/invariants.md. */
import type { ReplicaReport } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { TestCluster } from '@trimaran/test-support/controller/harness'

const partitions = [{ topic: 'orders', partition: 0 }]
const electUncleanly = async (cluster: TestCluster) =>
  (await cluster.request('electLeaders', { kind: 'unclean', partitions })).partitions[0]?.errorCode

/** A log of 100 offsets with a gap of ten at offset 40. */
const holed = (needsUncleanElection: boolean): Partial<ReplicaReport> => ({
  isCorrupt: true,
  gaps: { firstOffset: 40, offsetCount: 10, needsUncleanElection },
})

/**
 * Broker 1 is the last ISR member and restarts in doubt. Each report represents a broker starting.
 */
async function afterReports(
  count: number,
  ...reports: Partial<ReplicaReport>[]
): Promise<TestCluster> {
  const ids = [1, 2, 3].slice(0, count)
  const cluster = await TestCluster.withOrders(ids)
  cluster.kill(...ids.toReversed())
  for (const at of reports.keys()) await cluster.start(at + 1)
  for (const [at, report] of reports.entries()) await cluster.report(at + 1, report)
  return cluster
}

test('a broker that reports which partitions lost data stays in sync in the others', async () => {
  const cluster = await TestCluster.withOrders([1, 2])
  for (const name of ['payments', 'whole']) await cluster.topic(name, [[1, 2]])
  cluster.kill(2, 1)
  const topicId = cluster.image.topicsByName.get('orders')?.id ?? null
  const lost = [
    { topic: 'orders', topicId, partition: 0 },
    { topic: 'payments', topicId: null, partition: 0 },
    { topic: 'whole', topicId: 'ofAnEarlierTopicAAAAAA', partition: 0 },
  ]
  await cluster.start(1, { losses: { brokerEpoch: cluster.epoch(1), partitions: lost } })
  expect(['orders', 'payments', 'whole'].map(name => cluster.describe(name))).toEqual([
    '-1/1 last 1',
    '-1/1 last 1',
    '1/1',
  ])
})

test('losses reported for an older incarnation leave every partition in doubt', async () => {
  const cluster = await TestCluster.withOrders([1, 2])
  cluster.kill(2, 1)
  await cluster.start(1, { losses: { brokerEpoch: cluster.epoch(1) - 1, partitions: [] } })
  expect(cluster.describe('orders')).toBe('-1/1 last 1')
})

test('if a replica lost records, the election waits for every replica and the longest log leads', async () => {
  const cluster = await afterReports(
    3,
    { logEndOffset: 50, previousEndOffset: 100 },
    { logEndOffset: 40 },
  )
  expect(cluster.describe('orders')).toBe('-1/1 last 1')
  await cluster.start(3)
  await cluster.report(3, { logEndOffset: 90 })
  expect(cluster.describe('orders')).toBe('3/3 last 1')
})

/**
 * Broker 1 was the last in sync, and has 100 offsets of epoch 2. Broker 2 has led in epoch 3, from
 * `startOffset` on.
 */
test.each([
  ['is passed over if it has other records than that one', { startOffset: 90 }, '1/1'],
  ['leads if it goes on from that one', { startOffset: 100 }, '2/2 last 1'],
  ['leads if its own are committed', { startOffset: 90, highWatermark: 95 }, '2/2 last 1'],
  [
    'is passed over if that one lost an unsynced tail',
    { startOffset: 90, previousEndOffset: 120, hasLostSyncedRecords: false },
    '1/1',
  ],
  [
    'needs an operator if that one may be a backup',
    { startOffset: 90, previousEndOffset: 120, hasLostSyncedRecords: true },
    '-1/1 last 1',
  ],
])('a replica with a later epoch than the last ISR member %s', async (_, given, outcome) => {
  const { startOffset, highWatermark = 0, previousEndOffset = 0, hasLostSyncedRecords } = given
  const epochStarts = [
    { epoch: 2, startOffset: 50 },
    { epoch: 3, startOffset },
    { epoch: 4, startOffset: 110 },
  ]
  const cluster = await afterReports(
    2,
    { latestEpoch: 2, previousEndOffset, hasLostSyncedRecords },
    { latestEpoch: 4, logEndOffset: 120, highWatermark, epochStarts },
  )
  expect(cluster.describe('orders')).toBe(outcome)
})

test('the only replica leads even if it lost records', async () => {
  const cluster = await afterReports(1, {
    latestEpoch: -1,
    logEndOffset: 0,
    previousEndOffset: 100,
  })
  expect(cluster.describe('orders')).toBe('1/1')
})

test('an intact replica that is as long as a corrupt one is elected automatically', async () => {
  expect((await afterReports(2, holed(true), {})).describe('orders')).toBe('2/2 last 1')
})

test('a replica with a gap in unsynced data is elected automatically if no other reaches the gap', async () => {
  expect((await afterReports(1, holed(false))).describe('orders')).toBe('1/1')
  expect((await afterReports(2, holed(false))).describe('orders')).toBe('-1/1 last 1')
  expect((await afterReports(2, holed(false), { logEndOffset: 40 })).describe('orders')).toBe('1/1')
  expect((await afterReports(2, holed(false), { logEndOffset: 41 })).describe('orders')).toBe(
    '-1/1 last 1',
  )
})

test('other corruption needs an unclean election, which picks the replica with the most records left', async () => {
  for (const [logEndOffset, leader] of [
    [0, 1],
    [89, 1],
    [90, 2],
  ] as const) {
    const cluster = await afterReports(2, holed(true), { logEndOffset })
    expect(cluster.describe('orders')).toBe('-1/1 last 1')
    await electUncleanly(cluster)
    expect(cluster.describe('orders')).toBe(`${leader}/${leader} recovering`)
  }
})

test('an unclean election starts a new epoch for a corrupt leader that is the only ISR member', async () => {
  const cluster = await TestCluster.withOrders([1])
  expect(await electUncleanly(cluster)).toBe(errorCodes.ELECTION_NOT_NEEDED)
  const { leaderEpoch } = cluster.partition('orders', 0)
  const topicId = cluster.image.topicsByName.get('orders')?.id ?? ''
  const copy = {
    topicId,
    partition: 0,
    leaderEpoch,
    logEndOffset: 100,
    ...holed(true),
  } as ReplicaReport
  await cluster.request('reportReplicas', {
    brokerId: 1,
    brokerEpoch: cluster.epoch(1),
    partitions: [copy],
  })
  await cluster.request('electLeaders', { kind: 'unclean', partitions: null })
  expect(cluster.partition('orders', 0)).toMatchObject({
    leader: 1,
    leaderEpoch: leaderEpoch + 1,
    recovering: true,
  })
  expect(await electUncleanly(cluster)).toBe(errorCodes.ELECTION_NOT_NEEDED)
})

test.each([
  [
    'lacks what another copy knows to be committed does not lead',
    { logEndOffset: 60 },
    '2/2 last 1',
  ],
  ['has what another copy knows to be committed leads', { logEndOffset: 80 }, '1/1'],
  ['has a later epoch than a longer copy leads', { logEndOffset: 60, latestEpoch: 1 }, '1/1'],
])('a replica in sync that %s', async (_, own, expected) => {
  const cluster = await TestCluster.withOrders([1, 2])
  cluster.kill(2, 1)
  await cluster.start(2)
  await cluster.report(2, { highWatermark: 80 })
  await cluster.start(1, { previousBrokerEpoch: cluster.epoch(1) })
  expect(cluster.describe('orders')).toBe('-1/1')
  for (let round = 0; round < 2; round++) await cluster.report(1, own)
  expect(cluster.describe('orders')).toBe(expected)
})

const empty = { latestEpoch: -1, logEndOffset: 0 }
const branch = (epoch: number) => ({ latestEpoch: epoch, epochStarts: [{ epoch, startOffset: 0 }] })

test('a partition that is known to be empty does not wait for a replica that is down', async () => {
  const cluster = await afterReports(3, { ...empty, isKnownEmpty: true }, empty)
  expect(cluster.describe('orders')).toBe('1/1')
})

test('among logs with the same end, the one with the lowest start leads', async () => {
  const cluster = await afterReports(3, ...[60, 20, 40].map(logStartOffset => ({ logStartOffset })))
  expect(cluster.describe('orders')).toBe('2/2 last 1')
})

test('a high watermark from before an unclean election does not outrank the ISR', async () => {
  const stale = { ...branch(0), logEndOffset: 500, highWatermark: 500 }
  for (const report of [stale, { ...stale, latestEpoch: -1, epochStarts: [], logStartOffset: 500 }])
    expect((await afterReports(2, branch(1), report)).describe('orders')).toBe('1/1')
})

test.each([
  ['recordsMayBeMissing', [3], [empty, { ...empty, isKnownEmpty: true }]],
  ['recordsMayBeMissing', [3], [{ ...empty, isKnownEmpty: true }, { highWatermark: 1 }]],
  ['diverged', [3, 2], [empty, branch(1), branch(2)]],
  ['corrupt', [1], [holed(true), empty, empty]],
])(
  'the response names the blocker %s, which an unclean election overrides',
  async (reason, nodes, reports) => {
    const cluster = await afterReports(3, ...reports)
    expect((await cluster.report(1, reports[0])).blockers).toMatchObject([{ reason, nodes }])
    expect(await electUncleanly(cluster)).toBe(errorCodes.NONE)
  },
)
