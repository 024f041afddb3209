import { expect, test } from 'vitest'
import { longestDelayMs } from '../event-loop-stalls.ts'

function metrics(recentSeconds: number, counts: readonly number[]): string {
  const buckets = ['0.032', '0.064', '0.512', '+Inf'].map(
    (edge, at) => `nodejs_eventloop_delay_seconds_bucket{le="${edge}"} ${counts[at]}`,
  )
  return [`nodejs_eventloop_lag_recent_max_seconds ${recentSeconds}`, ...buckets].join('\n')
}

const before = metrics(0.3, [10, 10, 11, 11])

test('a stall during the load is reported exactly', () => {
  expect(longestDelayMs(before, metrics(0.4, [20, 21, 23, 23]))).toBe(400)
})

test('a longer one from before the load does not count', () => {
  expect(longestDelayMs(before, metrics(0.3, [20, 21, 22, 22]))).toBe(64)
})

test('without a first reading every delay counts', () => {
  expect(longestDelayMs('', metrics(0.3, [20, 21, 22, 22]))).toBe(300)
})

test('a node without these metrics reports no stall', () => {
  expect(longestDelayMs('', '')).toBe(null)
})
