import { expect, test } from 'vitest'
import { moveState } from '../src/balance/plan-executor.ts'

test.each([
  { from: [1], to: [2], now: [2], state: 'done' },
  { from: [1], to: [2], now: [2, 3], state: 'done' },
  { from: [1], to: [2], now: [3, 2], state: 'elsewhere' },
  { from: [1, 2], to: [1], now: [1, 2], state: 'elsewhere' },
])('a move from $from to $to that ends on $now is $state', ({ from, to, now, state }) => {
  expect(moveState({ from, replicas: to }, { replicas: now, isMoving: false })).toBe(state)
})
