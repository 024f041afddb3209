import { expect, test } from 'vitest'
import {
  defaultCostOptions,
  measureMonthlyCost,
} from '../../../performance/bench/tiering/request-cost.ts'

test('1,000 trickling partitions cost under $160 a month', { timeout: 120_000 }, async () => {
  // This retention is long enough for a manifest page.
  const options = { ...defaultCostOptions, retentionHours: 30, measuredHours: 3 }
  const { dollars, millions } = await measureMonthlyCost(options)
  expect(dollars).toBeLessThan(160)
  // The saving must not come from fewer uploads, or from keeping expired objects.
  expect(millions.put).toBeGreaterThan(16)
  expect(millions.delete).toBeGreaterThan(0.9 * millions.put)
})
