import { expect, test } from 'vitest'
import { formatBytes, formatNodes } from '../src/text/format.ts'

test.each([
  [0, '0 B'],
  [999.4, '999 B'],
  [1000, '1 kB'],
  [99_960, '100 kB'],
  [999_600, '1 MB'],
  [14_600_000_000, '14.6 GB'],
  [9.9e15, '9.9 PB'],
])('formats %d bytes as %s', (bytes, expected) => {
  expect(formatBytes(bytes)).toBe(expected)
})

test('formats lists of nodes', () => {
  expect(formatNodes([1])).toBe('node 1')
  expect(formatNodes([3, 1, 2])).toBe('nodes 3, 1 and 2')
  expect(formatNodes([1, 2], 'or')).toBe('node 1 or 2')
  expect(formatNodes([1, 2], null)).toBe('nodes 1, 2')
})
