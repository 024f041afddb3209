import { schedulerOf } from '@trimaran/common'
import { expect, onTestFinished, test, vi } from 'vitest'
import { awaitIdle } from '../src/cluster/await-idle.ts'
import { ClusterClock } from '../src/cluster/cluster-clock.ts'
import { PauseGate } from '../src/cluster/pause-gate.ts'
import { realClock } from '../src/support/real-clock.ts'

/** A timer that expires during `advance` starts a job of 50 slices. */
function startNode(onStep = (_gate, _steps) => {}) {
  // With a constant time, no wait can end by its timeout.
  const now = vi.spyOn(realClock, 'monotonicMs').mockReturnValue(0)
  onTestFinished(() => now.mockRestore())
  const clock = new ClusterClock()
  const gate = new PauseGate()
  const nodeClock = gate.wrapClock(clock)
  const node = {
    steps: 0,
    gate,
    advance: () => clock.advance(50, () => awaitIdle({ all: [] }, { framesInFlight: 0 }, clock)),
  }
  function* task() {
    while (node.steps < 50) yield onStep(gate, ++node.steps)
  }
  const job = { name: 'test', sliceStepsMax: 1 }
  nodeClock.wakeAt(50, () => schedulerOf(nodeClock).start(job, task()))
  return node
}

test('advancing the clock waits for the jobs that its timers start', async () => {
  const node = startNode()
  await node.advance()
  expect(node.steps).toBe(50)
})

test('advancing the clock does not wait for the jobs of a paused node', async () => {
  const node = startNode((gate, steps) => void (steps === 10 && gate.pause()))
  await node.advance()
  expect(node.steps).toBe(10)
  node.gate.resume()
  await node.advance()
  expect(node.steps).toBe(50)
})
