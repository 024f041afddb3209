import {
  decodeObservation,
  encodeObservation,
  noObservation,
} from '@trimaran/metadata/mirror-observation'
import { expect, test } from 'vitest'
import { clampGroup, diffGroup } from '../../src/standby/offset-changes.ts'

/** Lists the offsets of the topic `t` by partition. */
const group = (offsets: (number | null)[], isShare = false) => ({
  groupId: 'g',
  isShare,
  offsets: offsets.flatMap((offset, partition) =>
    offset === null ? [] : { topic: 't', partition, offset, metadata: '' },
  ),
})
/** Partition 2 is stopped or unavailable. */
const ends = new Map([
  ['t-0', 10],
  ['t-1', 10],
])

test.for([
  ['a new group', group([1, 2]), undefined, [group([1, 2])]],
  ['no change', group([1, 2]), group([1, 2]), []],
  ['one changed partition', group([1, 3]), group([1, 2]), [group([null, 3])]],
  ['a rewind', group([0, 2]), group([1, 2]), [group([0])]],
  ['an offset beyond the copy', group([99]), group([1]), [group([10])]],
  ['an offset that is still beyond the copy', group([99]), group([10]), []],
  ['a deleted offset', group([2]), group([1, 2]), [group([null, -1]), group([2])]],
  ['a change in a stopped partition', group([1, 2, 9]), group([1, 2, 3]), []],
  ['a deletion in a stopped partition', group([]), group([null, null, 3]), []],
  [
    "a share group's deleted offset",
    group([1], true),
    group([1, 2], true),
    [group([null, -1], true), group([1], true)],
  ],
  ['a new type', group([1], true), group([1]), [group([-1]), group([1], true)]],
])('the commits for %s', ([, source, target, commits]) => {
  expect(diffGroup(source, target, ends)).toEqual(commits)
})

test('a failover keeps every offset of a topic within the copied records (X9)', () => {
  const bounds = (topic: string) =>
    [0, 1, 2, 3, 4].map(partition => ({ topic, partition, logStartOffset: 5, logEndOffset: 9 }))
  const byTopic = new Map(['t', 'unread'].map(topic => [topic, bounds(topic)]))
  const clamped = clampGroup(group([4, 5, 9, 10, null]), byTopic)
  expect(clamped.map(each => [each.partition, each.previousOffset, each.offset])).toEqual([
    [0, 4, 5],
    [3, 10, 9],
    [4, null, 5],
  ])
})

test('an observation keeps its zeros, and anything unreadable is unknown', () => {
  const observation = { ...noObservation, sourceEndOffset: 0, copiedOffset: 0, stop: 'corrupt' }
  expect(decodeObservation(encodeObservation(observation))).toEqual(observation)
  for (const text of [undefined, '', '{', 'null', '7', '{"copiedOffset":"1","stop":2}'])
    expect(decodeObservation(text)).toEqual(noObservation)
})
