import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { limitPolls } from '../src/repair/copy-survey.ts'

test('the polls of thousands of corrupt replicas are limited per peer', async () => {
  const response = Promise.withResolvers()
  const sent = { 2: 0, 3: 0 }
  const peers = limitPolls({
    checkCopy(id) {
      sent[id]++
      return response.promise
    },
  })
  const polls = [...Array(5_000).fill(2), 3].map(id => peers.checkCopy(id, {}))
  await nextTurn()
  expect(sent).toEqual({ 2: 1_024, 3: 1 })
  response.resolve({ status: 'pending', badRanges: [] })
  await Promise.all(polls)
  expect(sent).toEqual({ 2: 5_000, 3: 1 })
})
