import { expect, test } from 'vitest'
import { findViolations, unread } from './history.ts'

const at = (timestamp: number, member: string, name: string, more = {}) => ({
  timestamp,
  member,
  name,
  success: true,
  partitions: [{ partition: 0, offsets: [1] }],
  ...more,
})

test('two owners are a violation, but a transfer within one millisecond is not', () => {
  const both = [at(1, 'a', 'partitions_assigned'), at(2, 'b', 'partitions_assigned')]
  expect(findViolations([...both, at(2, 'a', 'partitions_revoked')])).toEqual([])
  expect(findViolations([...both, at(3, 'a', 'partitions_revoked')])).toEqual([
    'a and b owned 0 at once',
  ])
})

test('a record may be redelivered only if its commit failed', () => {
  const commit = at(1, 'a', 'offsets_committed', { offsets: [{ partition: 0, offset: 2 }] })
  const again = at(2, 'b', 'records_consumed')
  expect(findViolations([{ ...commit, success: false }, again])).toEqual([])
  expect(findViolations([commit, again])).toEqual(['b got 0@1, which was committed'])
})

test('a record is accepted once', () => {
  const [first, second] = ['a', 'b'].map(member => at(1, member, 'offsets_acknowledged'))
  expect(findViolations([{ ...first, success: false }, second])).toEqual([])
  expect(findViolations([first, second])).toEqual(['0@1 was accepted again, by b'])
})

test('records that nobody has read are named', () => {
  const range = { partitions: [{ partition: 0, minOffset: 1, maxOffset: 2 }] }
  expect(unread([at(1, 'a', 'records_consumed', range)], [4, 1])).toEqual(['0@0', '0@3', '1@0'])
})
