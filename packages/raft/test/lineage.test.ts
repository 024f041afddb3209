import { expect, test } from 'vitest'
import { extendLineage, lacksCommitted } from '../src/lineage.ts'
import { LogView } from '../src/log-view.ts'
import { decodeVoters, encodeLeaderChange, encodeVoters, snapshotLineage } from '../src/voters.ts'

/** Two entries per epoch. */
const logOf = (epochs: number[]): LogView =>
  new LogView(
    null,
    epochs.flatMap(epoch => [
      {
        epoch,
        kind: 'leaderChange',
        payload: encodeLeaderChange({ leaderId: 1, incarnationId: `process-${epoch}` }),
      },
      { epoch, kind: 'data', payload: new Uint8Array() },
    ]),
  )

const lineage = [
  [2, 2, 'process-2'],
  [4, 4, 'process-4'],
  [5, 6, 'process-5'],
]

test.each([1, 2, 3, 4, 5])('a lineage is the same after an earlier snapshot at %i', endOffset => {
  const log = logOf([2, 4, 5])
  const previous = extendLineage([], log, endOffset)
  log.dropPrefix({ endOffset, epoch: log.epochBefore(endOffset) })
  expect(extendLineage(previous, log, 6)).toEqual(lineage)
})

test('a lineage keeps the last 1,000 epochs', () => {
  const log = logOf(Array.from({ length: 1001 }, (_, index) => index + 2))
  const extended = extendLineage([[1, 0, null]], log, log.endOffset)
  expect([extended.length, extended[0][0], extended.at(-1)[0]]).toEqual([1000, 3, 1002])
})

test('a lineage is stored beside the voters, and is optional', () => {
  const set = { voters: [], lost: [] }
  const voters = encodeVoters(set, null, lineage)
  expect(decodeVoters(voters)).toEqual(set)
  expect(snapshotLineage({ voters })).toEqual(lineage)
  expect(snapshotLineage({ voters: encodeVoters(set) })).toEqual([])
})

test.each([
  ['a prefix', 4, 4, 'process-4', false],
  ['a prefix without an incarnation id', 4, 3, null, false],
  ['entries older than the lineage', 1, 1, 'process-1', false],
  ['entries after the snapshot', 5, 7, 'process-5', false],
  ['a later epoch after the snapshot', 7, 8, 'process-7', false],
  ['a later epoch within the snapshot', 7, 6, 'process-7', true],
  ['an epoch of another leader', 4, 3, 'other', true],
  ['the last epoch with another leader', 5, 5, 'other', true],
  ['an epoch that the snapshot skips', 3, 3, 'process-3', true],
  ['more entries of an epoch', 2, 3, 'process-2', true],
])('a snapshot is compared with %s', (_, epoch, endOffset, incarnationId, isForked) => {
  expect(lacksCommitted(lineage, { epoch, endOffset, incarnationId })).toBe(isForked)
})
