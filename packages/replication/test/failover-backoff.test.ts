import { expect, test } from 'vitest'
import { FailoverBackoff } from '../src/repair/failover-backoff.ts'

const failovers = (backoff: FailoverBackoff, count: number, intervalSeconds: number) =>
  Array.from({ length: count }, (_, at) => at * intervalSeconds).filter(second =>
    backoff.tryFailover('a', second * 1000),
  )

test('failovers that do not help become rare, but only for that file', () => {
  const backoff = new FailoverBackoff()
  expect(failovers(backoff, 12_000, 1)).toEqual([0, 2, 6, 14, 30, 62, 3_662, 10_862])
  expect(backoff.tryFailover('b', 12_000_000)).toBe(true)
})

test('a replica fails over after every leader rebalance', () => {
  expect(failovers(new FailoverBackoff(), 20, 300)).toHaveLength(20)
})
