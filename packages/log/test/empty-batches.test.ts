import { encodeBatch } from '@trimaran/protocol'
import { batch, Bench, headersIn, marker } from '@trimaran/test-support/log/fixtures'
import { expect, test } from 'vitest'

/** One offset per character: a record (r), an empty batch (-), a marker (m); `|` rolls. */
function logOf(layout: string) {
  const { log } = new Bench()
  for (const kind of layout) {
    const baseOffset = log.logEndOffset
    const empty = { records: [], baseOffset, lastOffsetDelta: 0, partitionLeaderEpoch: 0 }
    if (kind === '|') log.roll()
    else if (kind === '-') log.appendAsFollower(encodeBatch(empty))
    else if (kind === 'r') log.appendAsLeader(batch({ count: 1 }), 0)
    else log.appendAsLeader(marker({ producerId: 7, committed: true }), 0)
  }
  return log
}

const offsetsOf = ({ records }) => headersIn(records).map(({ baseOffset }) => baseOffset)

test.each([
  ['--r--r-r', [2, 5, 7]],
  ['r--m--r', [0, 3, 6]],
  ['r--|r', [0]],
  ['--|--|-r', [5]],
  ['r---', [0, 3]],
  ['---', [2]],
  ['--|--', [3]],
])('of the log %s, consumers get the batches %j', async (layout, expected) => {
  const log = logOf(layout)
  const limits = { maxBytes: 10_000, endOffset: log.logEndOffset, minOneBatch: true }
  for (const reader of ['readUncommitted', 'readCommitted']) {
    expect(offsetsOf(log.fetch(0, { ...limits, reader }))).toEqual(expected)
    expect(offsetsOf(await log.fetchAsync(0, { ...limits, reader }))).toEqual(expected)
  }
})

test('a replica gets every empty batch', () => {
  const limits = { maxBytes: 10_000, endOffset: 5, minOneBatch: true, reader: 'replica' }
  expect(offsetsOf(logOf('--r--').fetch(0, limits))).toEqual([0, 1, 2, 3, 4])
})
