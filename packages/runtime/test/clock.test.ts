import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { repeat, systemClock } from '../src/clock.ts'

test('a timer that is already due runs in the next event loop iteration, not synchronously and not a millisecond later', async () => {
  let isAwake = false
  systemClock.wakeAt(systemClock.monotonicMs() - 1, () => (isAwake = true))
  expect(isAwake).toBe(false)
  await Promise.resolve()
  expect(isAwake).toBe(false)
  await nextTurn()
  expect(isAwake).toBe(true)
})

test('a timer never fires early, and a cancelled one never fires', async () => {
  let cancelledCame = false
  const cancel = systemClock.wakeAt(systemClock.monotonicMs() + 5, () => (cancelledCame = true))
  const cancelDue = systemClock.wakeAt(0, () => (cancelledCame = true))
  cancel()
  cancelDue()
  const deadlineMs = systemClock.monotonicMs() + 20
  await new Promise<void>(settle => systemClock.wakeAt(deadlineMs, settle))
  expect(systemClock.monotonicMs()).toBeGreaterThanOrEqual(deadlineMs)
  expect(cancelledCame).toBe(false)
})

test('periodic jobs run together on whole seconds, regardless of when they started', () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const runs: number[] = []
  vi.advanceTimersByTime(300)
  const stop = repeat(1000, () => runs.push(performance.now()))
  vi.advanceTimersByTime(400)
  repeat(2000, () => runs.push(performance.now()))
  vi.advanceTimersByTime(1400)
  stop()
  vi.advanceTimersByTime(2000)
  expect(runs).toEqual([1000, 2000, 2000, 4000])
})
