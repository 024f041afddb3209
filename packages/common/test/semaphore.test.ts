import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { Semaphore } from '../src/scheduling/semaphore.ts'

test('waiters start in order, within a limit that falls and rises', async () => {
  let limit = 2
  const semaphore = new Semaphore(() => limit)
  const started = []
  for (const id of [1, 2, 3, 4, 5, 6])
    void Promise.resolve(semaphore.acquire()).then(() => started.push(id))
  async function releaseWith(newLimit: number) {
    limit = newLimit
    semaphore.release()
    await setImmediate()
    return started
  }
  expect(await releaseWith(1)).toEqual([1, 2])
  expect(await releaseWith(1)).toEqual([1, 2, 3])
  expect(await releaseWith(2)).toEqual([1, 2, 3, 4, 5])
})
