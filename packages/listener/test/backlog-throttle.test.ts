import { expect, test } from 'vitest'
import { BacklogThrottle } from '../src/flow-control/backlog-throttle.ts'

function pacing() {
  const state = { nowMs: 0, share: 0, requested: 0 }
  const pace = new BacklogThrottle(
    () => state.nowMs,
    () => {
      state.requested++
      return state.share
    },
  )
  const after = (ms: number): number => {
    state.nowMs += ms
    return pace.nextDelayMs()
  }
  return { state, pace, after }
}

test('no client is delayed while the event loop has capacity', () => {
  const { state, after } = pacing()
  state.share = 0.5
  for (let at = 0; at < 10; at++) expect(after(20)).toBe(0)
})

test('the delay grows to a limit while the event loop is busy, and ends soon afterwards', () => {
  const { state, after } = pacing()
  state.share = 0.9
  const grown = Array.from({ length: 12 }, () => after(20))
  expect(grown.slice(0, 4)).toEqual([1, 1.5, 2.25, 3.375])
  expect(grown.at(-1)).toBe(20)
  state.share = 0.1
  const shrunk = Array.from({ length: 16 }, () => after(20))
  expect(shrunk[0]).toBe(16)
  expect(shrunk.at(-1)).toBe(0)
})

test('backlogged clients are delayed sooner and longer while other clients are active', () => {
  const { state, pace, after } = pacing()
  state.share = 0.3
  expect(after(20)).toBe(0)
  for (let at = 0; at < 12; at++) {
    pace.recordOtherClientRequest(state.nowMs)
    after(20)
  }
  expect(pace.currentDelayMs).toBe(50)
  // The other clients have been idle long enough to count as inactive.
  state.nowMs += 251
  state.share = 0.5
  expect(after(0)).toBe(0)
})

test('a delay that no client has queried recently is reported as 0', () => {
  const { state, pace, after } = pacing()
  state.share = 0.9
  for (let at = 0; at < 12; at++) after(20)
  expect(pace.currentDelayMs).toBe(20)
  state.nowMs += 251
  expect(pace.currentDelayMs).toBe(0)
  state.share = 0.1
  expect(after(0)).toBe(0)
})

test('many concurrent queries adjust the delay only once', () => {
  const { state, after } = pacing()
  state.share = 1
  expect(after(20)).toBe(1)
  for (let at = 0; at < 100; at++) expect(after(0)).toBe(1)
  expect(after(19)).toBe(1)
  expect(state.requested).toBe(1)
})
