import { expect, test } from 'vitest'
import { parseRatioOptions } from '../ratios/main.ts'
import { isLinear, ratiosMarkdown } from '../ratios/table.ts'

const row = (cpuTimeMs: number, megabytes: number) => ({
  title: 'a job',
  size: 3000,
  base: { cpuTimeMs: 1000, megabytes: 2 },
  tenfold: { cpuTimeMs, megabytes },
})

test('a ratio above 13 is a defect, of time or of memory, and noise makes none', () => {
  expect([row(13_000, 208), row(13_100, 20), row(9_000, 210)].map(isLinear)).toEqual([
    true,
    false,
    false,
  ])
  expect(ratiosMarkdown([row(13_100, 32)])).toContain(
    '| a job | 3,000 | 1.00 → 13.10 | **13.1** ✗ | 2 → 32 | **2.0** |',
  )
})

test.each([
  [['--only', 'keys,typo'], 'Unknown job "typo"'],
  [['--scale', '0'], '--scale must be a positive number'],
  [['--readme', '--scale', '0.1'], '--readme requires a full run'],
])('the ratios reject %j', (args, message) => {
  expect(() => parseRatioOptions(['--ratios', ...args])).toThrow(message)
})
