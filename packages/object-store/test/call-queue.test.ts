import { expect, test } from 'vitest'
import { CallQueue } from '../src/call-queue.ts'

test('a hung call times out but keeps its slot, and a call that expired waiting never starts', async () => {
  const queue = new CallQueue(1, 20)
  const hung = Promise.withResolvers()
  const started = []
  const run = name =>
    queue.run(name, () => {
      started.push(name)
      return hung.promise
    })
  for (const name of ['first', 'second'])
    await expect(run(name)).rejects.toMatchObject({ reason: 'timeout' })
  const third = run('third')
  hung.resolve('done')
  expect(await third).toBe('done')
  expect(started).toEqual(['first', 'third'])
})
