import { SimClock } from '@trimaran/common/testing/sim-clock'
import { handoverTimeouts } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { HandoverReports } from '../src/partitions/handover-reports.ts'
import { OperationQueue } from '../src/operation-queue.ts'

// The leaders would otherwise acknowledge records that their successors lack.
test('P29: other work cannot delay a leader change until its reports are outdated', () => {
  const clock = new SimClock()
  clock.stepsPerSlice = 1
  const queue = new OperationQueue(clock, () => 0)
  const stepTimesMs = []
  function* operate() {
    while (stepTimesMs.push(clock.nowMs) < 1000) yield
  }
  queue.run(queue.withReports(new HandoverReports(), clock.nowMs, operate))
  do clock.nowMs += 100
  while (clock.runIteration())
  expect(stepTimesMs).toHaveLength(1000)
  expect(stepTimesMs.at(-1)).toBe(handoverTimeouts.requestTimeoutMs)
})
