import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { findDivergence } from '../../console/src/topics/divergence.ts'
import { buildCells, buildSpans } from '../src/topics/log-cells.ts'
import { formatReplicaRole, partitionSummaryText } from '../src/topics/log-labels.ts'

/** A log is given as the start of each epoch, and its end. */
const log = (starts: Record<number, number>, logEndOffset: number, more = {}) => ({
  role: 'follower',
  leaderEpoch: Math.max(0, ...Object.keys(starts).map(Number)),
  epochs: Object.entries(starts).map(([epoch, startOffset]) => ({
    epoch: Number(epoch),
    startOffset,
  })),
  logStartOffset: 0,
  lastStableOffset: logEndOffset,
  highWatermark: 0,
  logEndOffset,
  ...more,
})

const pictureOf = (highWatermark: number, ...logs) => ({
  leaderId: 1,
  leaderEpoch: logs[0].leaderEpoch,
  highWatermark,
  state: { health: 'noSpare' },
  copies: logs.map((replica, at) => ({
    nodeId: at + 1,
    isSilent: false,
    replica,
    logEndOffset: replica.logEndOffset,
    divergesAt: findDivergence(replica, logs[0]),
  })),
})

test.for([
  ['is behind', log({ 4: 0 }, 90), null],
  ['was sampled a moment later', log({ 4: 0, 6: 100 }, 125), null],
  ['kept writing in an old epoch', log({ 4: 0 }, 104), 100],
  ['has an epoch that the leader never saw', log({ 4: 0, 5: 95 }, 98), 95],
])('the divergence of a replica that %s', ([, copy, offset]) => {
  expect(findDivergence(copy, log({ 4: 0, 6: 100 }, 120))).toBe(offset)
})

test('an isolated previous leader has records that will be truncated', () => {
  const deaf = log({ 4: 0 }, 4111, { role: 'leader', highWatermark: 4107 })
  const picture = pictureOf(4116, log({ 4: 0, 5: 4107 }, 4119), log({ 4: 0, 5: 4107 }, 4116), deaf)
  const spans = buildSpans(picture, 19)
  const rows = picture.copies.map(copy =>
    buildCells(picture, copy, spans)
      .map(cell => cell?.fillClass[0] ?? ' ')
      .join(''),
  )
  expect(rows).toEqual(['ooooooolllllllllppp', 'ooooooolllllllll   ', 'ooooooodddd        '])
  expect(partitionSummaryText(picture).join(' ')).toBe(
    'Node 1 is the new leader, but node 3 still acts as leader. Node 3 has 4 records that the leader does not have. None was acknowledged with acks=all.',
  )
  deaf.highWatermark = 4110
  expect(partitionSummaryText(picture)[1]).toContain('3 of them were committed, and are lost.')
})

test.for([
  [[1, 2], 'an in-sync replica takes over'],
  [[1], 'No other replica is in sync'],
])('an unresponsive leader with the ISR %j', ([isr, consequence]) => {
  const picture = { ...pictureOf(10, log({ 1: 0 }, 10)), isr, state: { health: 'leaderSilent' } }
  expect(partitionSummaryText(picture)[1]).toContain(consequence)
})

test('a leader that is newer than the metadata is not labeled as stale', () => {
  const leaderIn = (epoch: number) => log({ [epoch]: 0 }, 10, { role: 'leader' })
  const picture = { ...pictureOf(10, leaderIn(5), leaderIn(6), leaderIn(4)), isr: [1, 2] }
  expect(picture.copies.map(copy => formatReplicaRole(picture, copy))).toEqual([
    'leader, epoch 5',
    'leader, epoch 6',
    'stale leader',
  ])
})

test('however far apart the replicas are, the cells are few, contiguous, and aligned with each log end', async () => {
  const offset = fc.oneof(fc.nat(40), fc.nat(1e9), fc.maxSafeNat())
  const property = fc.property(
    fc.array(offset, { minLength: 2, maxLength: 6 }),
    fc.integer({ min: 8, max: 20 }),
    ([highWatermark, ...ends], countMax) => {
      const spans = buildSpans(
        pictureOf(highWatermark, ...ends.map(end => log({ 0: 0 }, end))),
        countMax,
      )
      expect(spans.length).toBeLessThanOrEqual(countMax)
      expect(
        spans.every(({ from, to }, at) => from < to && from === (spans[at - 1]?.to ?? from)),
      ).toBe(true)
      expect([0, ...spans.map(({ to }) => to)]).toEqual(
        expect.arrayContaining([highWatermark, ...ends]),
      )
    },
  )
  await fc.assert(property, { seed: 38, numRuns: 300 })
})
