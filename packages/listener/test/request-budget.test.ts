import { expect, test } from 'vitest'
import { RequestBudget } from '../src/flow-control/request-budget.ts'

test('over the budget no client is read until bytes are released, and the oldest waiter resumes first', () => {
  const budget = new RequestBudget(100)
  const [a, b, c] = [{}, {}, {}]
  const resumed: object[] = []
  budget.acquire(100)
  budget.onFrameComplete(a, 100)
  expect(budget.mayRead(b)).toBe(false)
  budget.wait(b, () => resumed.push(b))
  budget.wait(c, () => resumed.push(c))
  expect(resumed).toEqual([])
  budget.release(50, 50)
  expect(resumed).toEqual([b, c])
})

test('when partial frames fill their half, they complete one at a time, even with a long poll open', () => {
  const budget = new RequestBudget(100)
  const [a, b, polling] = [{}, {}, {}]
  const resumed: object[] = []
  budget.acquire(51)
  budget.onFrameComplete(polling, 1)
  budget.wait(a, () => resumed.push(a))
  budget.wait(b, () => resumed.push(b))
  expect(resumed).toEqual([a])
  expect(budget.mayRead(a)).toBe(true)
  expect(budget.mayRead(b)).toBe(false)
  budget.remove(a)
  expect(resumed).toEqual([a, b])
})

test('any number of waiters is resumed, although each calls back', () => {
  const budget = new RequestBudget(100)
  budget.acquire(100)
  budget.onFrameComplete({}, 100)
  let resumed = 0
  for (let at = 0; at < 20_000; at++) {
    const client = {}
    budget.wait(client, () => {
      resumed++
      budget.remove(client)
    })
  }
  budget.release(100, 100)
  expect(resumed).toBe(20_000)
})

test('endless long polls do not keep partial frames from completing', () => {
  const budget = new RequestBudget(100)
  const producer = {}
  budget.acquire(100)
  budget.onFrameComplete({}, 40)
  budget.wait(producer, () => {})
  expect(budget.mayRead(producer)).toBe(false)
  budget.unblock()
  expect(budget.mayRead(producer)).toBe(true)
})
