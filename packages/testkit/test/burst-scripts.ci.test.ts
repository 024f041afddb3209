import { expect, onTestFinished, test, vi } from 'vitest'
import { crashInBurst } from '../src/checker/faults/burst-scripts.ts'

const sleep = (ms: number) => new Promise(resolve => void setTimeout(resolve, ms))

function startScript() {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const instance = { isFenced: false }
  const fault = {
    host: { setup: { baseline: { durationMs: 20_000 } }, instances: { all: [instance] } },
    sleep,
    until: async (condition: () => boolean, timeoutMs: number) => {
      for (let ms = 0; ms < timeoutMs && !condition(); ms += 100) await sleep(100)
    },
    restart: vi.fn<() => Promise<void>>(async () => void (instance.isFenced = true)),
    confirm: () => {},
    allowBackoff: vi.fn<() => void>(),
  }
  void crashInBurst(fault)
  const flush = async (requestCount: number) => {
    for (let at = 0; at < requestCount; at++) fault.onProduce?.({ exchange: { hold: () => {} } })
    await vi.advanceTimersByTimeAsync(3000)
  }
  return { fault, flush }
}

test('the first flush completes before a crash, even if it goes to three leaders', async () => {
  const { fault, flush } = startScript()
  await flush(3)
  expect(fault.restart).not.toHaveBeenCalled()
  await flush(3)
  expect(fault.restart).toHaveBeenCalledOnce()
})

test('an application that restarts slowly is crashed again', async () => {
  const { fault, flush } = startScript()
  for (const count of [1, 2]) await flush(count)
  await vi.advanceTimersByTimeAsync(15_000)
  for (const count of [1, 1]) await flush(count)
  expect(fault.restart).toHaveBeenCalledTimes(2)
})

test('the fault ends if an instance is never ready to be crashed', async () => {
  const { fault, flush } = startScript()
  fault.restart.mockReturnValue(new Promise(() => {}))
  for (const count of [1, 2]) await flush(count)
  await vi.advanceTimersByTimeAsync(60_000)
  expect(fault.allowBackoff).toHaveBeenCalled()
})
