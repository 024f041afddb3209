import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Progress } from '../src/progress.ts'
import type { Target } from '../src/targets/target.ts'
import { SimulatedTarget } from './simulated-target.ts'

let said: string[]
let shown: string[]
let progress: Progress

beforeEach(() => {
  vi.useFakeTimers()
  said = []
  shown = []
  progress = new Progress({
    printLine: line => said.push(line),
    showStatus: line => shown.push(line),
  })
})
afterEach(() => {
  progress.close()
  vi.useRealTimers()
})

const forever = new Promise<never>(() => {})

async function nextLine(): Promise<string | undefined> {
  shown.length = 0
  await vi.advanceTimersByTimeAsync(1000)
  return shown[0]
}

/** Returns a watched target that has reported its leaders, and whose other calls never resolve. */
async function hangingTarget(partitions: number): Promise<Target> {
  const target: Target = Object.assign(new SimulatedTarget(3, partitions), {
    applyAction: () => forever,
    awaitRecovery: (onWait?: (awaited: string) => void) => {
      onWait?.('node 2 to rejoin ISRs')
      return forever
    },
  })
  const watched = progress.wrapTarget(target)
  await watched.currentLeaders()
  return watched
}

test('the innermost wait is shown every second, and the outer one again after it', async () => {
  const inner = Promise.withResolvers<void>()
  void progress.waitFor('a leader', async () => {
    await progress.waitFor('node 1 to start', () => inner.promise)
    await forever
  })
  expect(await nextLine()).toBe('          waiting for node 1 to start')
  expect(await nextLine()).toBe('          waiting for node 1 to start')
  inner.resolve()
  expect(await nextLine()).toBe('          waiting for a leader')
})

test('faults, remedies and recovery each show what they are waiting for', async () => {
  progress.setSource({
    nowMs: () => 12_340,
    counters: () => ({ acknowledged: 1200, stalled: 0, partitions: 6 }),
  })
  const target = await hangingTarget(6)
  void target.applyAction('start', 2)
  expect(await nextLine()).toBe(
    '  12.3 s  1,200 acked · leaders 1 2 3 1 2 3 · waiting for node 2 to start',
  )
  void target.awaitRecovery()
  expect(await nextLine()).toMatch(/waiting for node 2 to rejoin ISRs$/)
})

test('counters are dropped to fit a line in 80 columns, but the wait is always shown', async () => {
  progress.setSource({
    nowMs: () => 7_200_000,
    counters: () => ({ acknowledged: 1_999_999, stalled: 100, partitions: 100 }),
  })
  void (await hangingTarget(100)).awaitRecovery()
  expect(await nextLine()).toBe('7200.0 s  1,999,999 acked · waiting for node 2 to rejoin ISRs')
})

test('a fault line shows how many partitions its node leads', async () => {
  await hangingTarget(6)
  progress.reportAction('kill', 2)
  progress.reportAction('start', 2)
  expect(said.map(line => line.trim())).toEqual([
    'kill node 2, the leader of 2 of 6 partitions',
    'start node 2',
  ])
})
