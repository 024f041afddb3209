import { expect, test } from 'vitest'
import { until, untilRecovered } from '../src/processes/wait-until.ts'

test('a wait returns the first result, even 0, or reports what it was waiting for', async () => {
  const results = [false, null, undefined, 0]
  expect(await until('there is a leader', () => results.shift())).toBe(0)
  await expect(until('there is a leader', () => null, 10)).rejects.toThrow('there is a leader')
})

test('the wait for recovery continues while there is progress, and times out on a stall', async () => {
  const healing = (offsets: number): (() => Promise<string | null>) => {
    let offset = 0
    return async () => (offset === offsets ? null : `node 1 is at offset ${++offset}`)
  }
  await untilRecovered(healing(10), 200, 60_000)
  const still = async (): Promise<string> => 'node 1 is at offset 7'
  const expectation = /did not recover within \d+ s: node 1 is at offset/
  await expect(untilRecovered(still, 200, 60_000)).rejects.toThrow(expectation)
  await expect(untilRecovered(healing(Infinity), 60_000, 200)).rejects.toThrow(expectation)
  await expect(untilRecovered(healing(10), 200)).rejects.toThrow(expectation)
})
