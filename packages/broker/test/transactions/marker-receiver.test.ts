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

/** Each slice has one step. The test calls `serve` with the IDs of the markers. */
function slicedReceiver() {
  const clock = new SimClock()
  clock.stepsPerSlice = 1
  const appended = []
  const receiver = new MarkerReceiver(clock, ({ id }) => {
    appended.push(id)
    return Promise.resolve({ errorCode: errorCodes.NONE })
  })
  let sequence = 0
  const serve = async ids => {
    const writes = ids.map(id => ({ id, topicId: 'a', leaderEpoch: 0 }))
    const call = { brokerId: 1, brokerEpoch: 1, sequence: ++sequence, writes }
    return (await receiver.serve(call)).results.map(({ errorCode }) => errorCode)
  }
  return { clock, receiver, appended, serve }
}
const ids = [...Array(100).keys()]

test('the markers of many calls are appended a few per step, in the order of arrival', async () => {
  const { clock, appended, serve } = slicedReceiver()
  const responses = Promise.all([serve(ids.slice(0, 90)), serve(ids.slice(90))])
  let countMax = appended.length
  for (let before = countMax; clock.runIteration(); before = appended.length)
    countMax = Math.max(countMax, appended.length - before)
  expect(countMax).toBeLessThanOrEqual(4)
  expect(appended).toEqual(ids)
  expect((await responses).flat()).toEqual(ids.map(() => errorCodes.NONE))
})

// Under `transaction.version` 1, a second marker would end the producer's next transaction.
test('the retry of a marker that is still queued does not append it twice', async () => {
  const { clock, appended, serve } = slicedReceiver()
  void serve(ids)
  const retry = serve([99])
  await clock.run(0)
  expect([await retry, appended]).toEqual([[errorCodes.NONE], ids])
})

test('a receiver that stops appends no further marker, and acknowledges none of them', async () => {
  const { clock, receiver, appended, serve } = slicedReceiver()
  const first = serve(ids)
  receiver.stop()
  const late = serve([100])
  await clock.run(1000)
  expect(appended).toEqual(ids.slice(0, 4))
  expect([...(await first).slice(4), ...(await late)]).not.toContain(errorCodes.NONE)
})
