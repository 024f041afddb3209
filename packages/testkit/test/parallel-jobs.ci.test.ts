import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { runInParallel } from '../src/runners/command/parallel-jobs.ts'

test.for([
  [false, 3],
  [true, 1],
])('with overload %s, %i of three jobs run at once', async ([isOverloaded, expected]) => {
  const counts = []
  let running = 0
  await runInParallel([1, 2, 3, 4], 3, { isOverloaded }, async () => {
    counts.push(++running)
    await sleep(1)
    running--
  })
  expect(counts).toHaveLength(4)
  expect(Math.max(...counts)).toBe(expected)
})
