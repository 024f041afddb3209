import { expect, test } from 'vitest'
import {
  formatSize,
  formatTime,
  formatNumber,
  formatDuration,
  formatPercent,
  formatRate,
  formatCoarseDuration,
} from '../src/format.ts'
import { linePath } from '../src/kit/charts.tsx'
import { escapeInvisible } from '../src/kit/text.tsx'

test('a number of 64 bits keeps its digits', () => {
  expect(formatNumber('7314510714175488123')).toBe('7,314,510,714,175,488,123')
  expect(formatNumber(-9_223_372_036_854_775_808n)).toBe('-9,223,372,036,854,775,808')
})

test('rounding carries into the next unit', () => {
  expect([999, 999_600, 99_960_000, 14.6e9].map(formatSize)).toEqual([
    '999 B',
    '1 MB',
    '100 MB',
    '14.6 GB',
  ])
  expect([999.6, 59_600, 191_000, 3_599_900].map(formatDuration)).toEqual([
    '1 s',
    '1 min',
    '3 min 11 s',
    '1 h',
  ])
  expect([-5, 191_000].map(formatCoarseDuration)).toEqual(['0 s', '3 min'])
})

test('a tiny rate and an unknown value are not shown as zero', () => {
  expect([0, 0.01, 0.25, 7940, null].map(formatRate)).toEqual(['0', '< 0.1', '0.3', '7,940', '–'])
  expect(formatPercent(0 / 0)).toBe('–')
})

test("a time has its day unless that is today, and a record's impossible timestamp stays a number", () => {
  expect(formatTime(Date.now())).toMatch(/^\d\d:\d\d:\d\d$/)
  expect(formatTime(new Date(2001, 1, 3, 4, 5, 6, 7).getTime(), 'ms')).toBe(
    '2001-02-03 04:05:06.007',
  )
  expect(formatTime(9e15)).toBe('9000000000000000')
})

test('control characters and bidirectional overrides are shown as code points', () => {
  expect(escapeInvisible('<b>\x1b[31m\u202e\u200bå👩‍👧')).toBe('<b>U+001B[31mU+202EU+200Bå👩‍👧')
})

test('a curve restarts after a gap, and a constant zero is drawn at the bottom', () => {
  expect(linePath([0, 2, null, 1], 30, 10)).toBe('M0.0 10.0h0L10.0 0.0M30.0 5.0h0')
  expect(linePath([0, 0], 30, 10)).toBe('M0.0 10.0h0L30.0 10.0')
})
