import { expect, onTestFinished, test, vi } from 'vitest'
import { UploadWindow } from '../src/s3/upload-window.ts'

const chunkBytes = 4 * 2 ** 20
const stepMs = 100

/** Twenty writers share a link that buffers whole requests, so that no progress is visible. */
function startBacklog() {
  vi.useFakeTimers()
  onTestFinished(() => vi.useRealTimers())
  const window = new UploadWindow({ timeoutMs: 60_000, attemptTimeoutMs: 20_000 })
  const transfers = new Set()
  const send = (_signal, onProgress) =>
    new Promise(resolve =>
      transfers.add({
        resolve,
        onProgress,
        leftBytes: chunkBytes,
        leftMs: window.attemptTimeoutMs,
      }),
    )
  const write = () => void window.run('PUT', send, chunkBytes).then(write, write)
  for (let writer = 0; writer < 20; writer++) write()
  return async (megabits, seconds) => {
    const result = { utilization: 0, timeouts: 0, concurrency: 0 }
    for (let elapsedMs = 0; elapsedMs < seconds * 1000; elapsedMs += stepMs) {
      await vi.advanceTimersByTimeAsync(stepMs)
      result.concurrency = transfers.size
      for (const transfer of transfers) {
        transfer.leftBytes -= (megabits * 125 * stepMs) / result.concurrency
        transfer.leftMs -= stepMs
        if (transfer.leftBytes > 0 && transfer.leftMs > 0) continue
        transfers.delete(transfer)
        if (transfer.leftBytes > 0) {
          result.timeouts++
          transfer.resolve({ reason: 'timeout' })
          continue
        }
        result.utilization += chunkBytes / (megabits * 125_000 * seconds)
        transfer.onProgress()
        transfer.resolve({ result: null })
      }
    }
    return result
  }
}

test.each([
  [20, 0],
  [2, 0],
  [0.5, 2],
])('a backlog fills a link of %d Mbit/s, with %i timeouts', async (megabits, timeouts) => {
  const result = await startBacklog()(megabits, 600)
  expect(result.timeouts).toBe(timeouts)
  expect(result.utilization).toBeGreaterThan(0.75)
})

test('the window follows changes in bandwidth', async () => {
  const run = startBacklog()
  expect((await run(10_000, 1)).concurrency).toBe(20)
  expect((await run(10, 200)).utilization).toBeGreaterThan(0.75)
  expect((await run(10_000, 1)).concurrency).toBe(20)
})
