import { SimClock } from '@trimaran/common/testing/sim-clock'
import { errorCodes } from '@trimaran/protocol'
import { expect, test, vi } from 'vitest'
import { MarkerReceiver } from '../../src/transactions/marker-receiver.ts'

test.for([
  ['reuses a success', errorCodes.NONE, 10, 1],
  ['repeats a failure', errorCodes.NOT_ENOUGH_REPLICAS, 10, 2],
  ['repeats an expired success', errorCodes.NONE, 60_000, 2],
])('a retry %s that followed the response', async ([, errorCode, delayMs, appendCount]) => {
  const clock = new SimClock()
  const { promise, resolve } = Promise.withResolvers()
  const append = vi.fn<() => Promise<unknown>>(() => promise)
  const receiver = new MarkerReceiver(clock, append)
  const writes = [{ id: 1, topicId: 'a', leaderEpoch: 0 }]
  const serve = sequence => receiver.serve({ brokerId: 1, brokerEpoch: 1, sequence, writes })
  const first = serve(1)
  clock.advance(200)
  expect(await first).toEqual({ results: [{ errorCode: errorCodes.REQUEST_TIMED_OUT }] })
  resolve({ errorCode })
  await promise
  clock.advance(delayMs)
  expect(await serve(2)).toEqual({ results: [{ errorCode }] })
  expect(append).toHaveBeenCalledTimes(appendCount)
})
