import { expect, test } from 'vitest'
import {
  descendsFrom,
  hasEntriesDroppedByRecovery,
  takesPrecedence,
  historyIdAfterRecovery,
  legacyHistoryId,
} from '../src/history-id.ts'

const first = '20260301T090000000Z_zzzzzzzz'
const second = '20260302T090000000Z_aaaaaaaa'
const recovered = historyIdAfterRecovery(first, '20260401T000000000Z_b', {
  lastEpoch: 7,
  endOffset: 100,
})
const recoveredLater = historyIdAfterRecovery(first, '20260402T000000000Z_a', {
  lastEpoch: 7,
  endOffset: 120,
})

test.each([
  ['the first bootstrap over the second', first, second],
  ['a bootstrap of format 1 over any other', legacyHistoryId, first],
  ['a recovery over a later bootstrap', recovered, second],
  ['the later of two recoveries', recoveredLater, recovered],
])('prevails: %s', (_, winner, loser) => {
  expect([takesPrecedence(winner, loser), takesPrecedence(loser, winner)]).toEqual([true, false])
})

test('a recovery continues what it came from, and nothing else', () => {
  expect(descendsFrom(recovered, first)).toBe(true)
  for (const [name, former] of [
    [first, recovered],
    [first, first],
    [recoveredLater, recovered],
  ]) {
    expect(descendsFrom(name, former)).toBe(false)
  }
})

test('a log is left behind if any recovery on the way had a shorter one', () => {
  const twice = historyIdAfterRecovery(recovered, '20260501T000000000Z_c', {
    lastEpoch: 7,
    endOffset: 90,
  })
  expect(hasEntriesDroppedByRecovery(recovered, first, { lastEpoch: 7, endOffset: 100 })).toBe(
    false,
  )
  expect(hasEntriesDroppedByRecovery(recovered, first, { lastEpoch: 6, endOffset: 500 })).toBe(
    false,
  )
  expect(hasEntriesDroppedByRecovery(recovered, first, { lastEpoch: 7, endOffset: 101 })).toBe(true)
  expect(hasEntriesDroppedByRecovery(twice, first, { lastEpoch: 7, endOffset: 95 })).toBe(true)
})
