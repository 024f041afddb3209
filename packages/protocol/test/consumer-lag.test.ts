import { expect, test } from 'vitest'
import { consumerLag, totalLag } from '../src/consumer-lag.ts'

test.each([
  ['a committed offset', { offset: 10, start: 0, end: 100 }, [90, 90, 90]],
  ['deleted records', { offset: 10, start: 90, end: 100 }, [90, 90, 10]],
  ['no committed offset', { offset: null, start: 40, end: 100 }, [null, 60, 60]],
  ['no leader', { offset: 10, end: null }, [null, null, null]],
  ['a truncated log', { offset: 600, start: 0, end: 400 }, [-200, -200, 0]],
  ['a share group', { offset: 10, start: 0, end: 100, shareLag: 7 }, [7, 7, 7]],
])('the lag with %s', (_, position, [lag, lagMax, unread]) => {
  expect(consumerLag(position)).toEqual({ lag, lagMax, unread })
})

test('a total ignores negative lag, and is an upper bound if an offset is missing', () => {
  const lags = [5, 20, null].map(offset => consumerLag({ offset, end: 10 }))
  expect(totalLag(lags.slice(0, 2))).toEqual({ lag: 5, lagMax: 5, unread: 5 })
  expect(totalLag(lags)).toEqual({ lag: null, lagMax: 15, unread: 15 })
})
