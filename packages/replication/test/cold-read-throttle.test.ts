import { expect, test } from 'vitest'
import { ColdReadThrottle } from '../src/consumer/cold-read-throttle.ts'
import { TimerQueue } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'

const readBytes = 3_200_000

/** Returns a `ColdReadThrottle` under a produce load of this many bytes per millisecond. */
async function paceBeside(
  appendedBytesPerMs: number,
): Promise<{ readonly clock: SimClock; readonly pace: ColdReadThrottle }> {
  const clock = new SimClock()
  const startMs = clock.monotonicMs()
  const appendedBytes = (): number => (clock.monotonicMs() - startMs) * appendedBytesPerMs
  const pace = new ColdReadThrottle(clock, new TimerQueue(clock), appendedBytes)
  await clock.run(100)
  return { clock, pace }
}

test('under produce load a node reads old records at 64 MB/s', async () => {
  const { clock, pace } = await paceBeside(50_000)
  let bytes = 0
  let isOver = false
  const reader = (async () => {
    while (!isOver) {
      await pace.acquire(readBytes)
      bytes += readBytes
    }
  })()
  await clock.run(1_000)
  expect(bytes).toBeGreaterThanOrEqual(64e6 - readBytes)
  expect(bytes).toBeLessThanOrEqual(64e6 + 2 * readBytes)
  isOver = true
  await clock.run(1_000)
  await reader
})

test('readers of old records do not wait while there is no other load', async () => {
  for (const appendedBytesPerMs of [0, 3_900]) {
    const { clock, pace } = await paceBeside(appendedBytesPerMs)
    const nowMs = clock.monotonicMs()
    for (let turn = 0; turn < 1_000; turn++) await pace.acquire(readBytes)
    expect(clock.monotonicMs()).toBe(nowMs)
  }
})

test('a burst of produce requests that has ended does not throttle a new reader', async () => {
  const clock = new SimClock()
  let appendedBytes = 0
  const throttle = new ColdReadThrottle(clock, new TimerQueue(clock), () => appendedBytes)
  appendedBytes += 500e6
  await clock.run(60_000)
  let readCount = 0
  for (let read = 0; read < 3; read++) void throttle.acquire(readBytes).then(() => readCount++)
  await clock.run(1)
  expect(readCount).toBe(3)
})
