import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterEach, expect, test, vi } from 'vitest'
import { keepProgramCached } from '../src/program-cache.ts'

const mebibyte = 1024 * 1024
const readBytes = () => Number(/rchar: (\d+)/.exec(readFileSync('/proc/self/io', 'utf8'))[1])

afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

/** Returns a function that reports a total of written bytes, and runs the next check. */
function start(limitBytes: number) {
  vi.useFakeTimers({ toFake: ['setInterval'] })
  const usage = vi.spyOn(process, 'resourceUsage')
  keepProgramCached({ limitBytes })
  return (writtenBytes: number) => {
    usage.mockReturnValue({ fsWrite: writtenBytes / 512 })
    vi.advanceTimersByTime(1000)
  }
}

test('a node reads its program once it writes a lot', { tags: 'needs-linux' }, async () => {
  const check = start(Infinity)
  const before = readBytes()
  check(mebibyte)
  await sleep(50)
  expect(readBytes() - before).toBeLessThan(mebibyte)
  check(100 * mebibyte)
  await expect.poll(() => readBytes() - before).toBeGreaterThan(20 * mebibyte)
})

test('a node with little memory leaves the page cache to the records', () => {
  start(512 * mebibyte)
  expect(vi.getTimerCount()).toBe(0)
})
