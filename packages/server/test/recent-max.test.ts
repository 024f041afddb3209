import { expect, test } from 'vitest'
import { RecentMax } from '../src/metrics/recent-max.ts'

test('a value counts for the whole window, and then the next largest does', () => {
  const recent = new RecentMax(60)
  recent.record(9, 1_900)
  recent.record(2, 1_950)
  recent.record(5, 30_000)
  expect(recent.maxAt(61_900)).toBe(9)
  expect(recent.maxAt(62_000)).toBe(5)
  expect(recent.maxAt(91_000)).toBe(0)
})
