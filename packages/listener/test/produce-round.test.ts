import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { ProduceRound } from '../src/produce-round.ts'

test('one producer never waits, and neither do several that send rarely', () => {
  const round = new ProduceRound()
  const [first, second] = [() => {}, () => {}]
  expect([0, 0, 0].map(nowMs => round.join(first, nowMs))).toEqual([false, false, false])
  expect([round.join(second, 1), round.join(first, 2)]).toEqual([false, false])
})

test('simultaneous requests are handled together and in order, until one comes alone', async () => {
  const round = new ProduceRound()
  const handled = []
  const [a, b, c] = ['a', 'b', 'c'].map(name => () => handled.push(name))
  expect([a, b, c].map(handle => round.join(handle, 0))).toEqual([false, true, true])
  expect(handled).toEqual([])
  await setImmediate()
  expect(handled).toEqual(['b', 'c'])
  expect(round.join(a, 10)).toBe(true)
  await setImmediate()
  expect(round.join(a, 20)).toBe(false)
})
