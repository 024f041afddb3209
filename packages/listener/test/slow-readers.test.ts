import { expect, test } from 'vitest'
import { ConnectionBackpressure } from '../src/flow-control/backpressure.ts'

test.each([
  [200_000, false],
  [20_000, true],
])('reading a zero-copy response at %i B/s counts as stalled: %s', (rate, isStalled) => {
  let nowMs = 0
  const shared = { requests: {}, responses: { adjustUsedBytes() {}, hasCapacityForRecords: false } }
  // The sender always has one small write pending.
  const backpressure = new ConnectionBackpressure({ writableLength: 16_384 }, shared, () => nowMs)
  const reasons = []
  for (; nowMs < 60_000; nowMs += 1000) {
    backpressure.onRegionsSent((nowMs / 1000) * rate)
    backpressure.updateUnreadBytes()
    reasons.push(backpressure.stallReason(nowMs))
  }
  expect(reasons.some(reason => reason !== null)).toBe(isStalled)
})
