import { expect, test } from 'vitest'
import { backoffMs } from '../src/scheduling/backoff.ts'

test('a backoff reaches a limit that is far above its first delay', () => {
  const delays = [0, 1, 11, 20, 5000].map(failures => backoffMs(20, failures, 600_000))
  expect(delays).toEqual([20, 40, 40_960, 600_000, 600_000])
  expect(backoffMs(0, 5000, 600_000)).toBe(0)
})
