import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { apis } from '@trimaran/protocol'
import { beforeEach, expect, test } from 'vitest'
import { RequestBurst } from '../src/flow-control/request-burst.ts'
import { FetchReservation, ResponseBudget } from '../src/flow-control/response-budget.ts'

const mib = 1024 * 1024
let budget
beforeEach(() => void (budget = new ResponseBudget(16 * mib)))

const request = (api = apis.metadata) => ({ apiKey: api.key, isCancelled: () => false })
const isResolved = promise =>
  Promise.race([promise.then(() => true), flushMicrotasks().then(() => false)])

test('200 large responses all complete, within the budget and a slice each', async () => {
  const sliceBytes = 64 * 1024
  let peakBytes = 0
  const build = async each => {
    for (let sizeBytes = sliceBytes; sizeBytes <= 3 * mib; sizeBytes += sliceBytes) {
      await budget.partial.hold(each, sizeBytes)
      peakBytes = Math.max(peakBytes, budget.usedBytes)
    }
    budget.partial.release(each)
  }
  await Promise.all(Array.from({ length: 200 }, () => build(request())))
  expect(peakBytes).toBeLessThanOrEqual(4 * mib + 3 * mib + 200 * sliceBytes)
  expect(budget.usedBytes).toBe(0)
})

test('unread responses delay a large listing, but no small request and no wide write', async () => {
  const listing = request()
  expect(budget.partial.hold(listing, 8 * mib)).toBeUndefined()
  budget.adjustUsedBytes(16 * mib)
  const delay = budget.partial.hold(listing, 9 * mib)
  const write = request(apis.produce)
  expect(budget.partial.hold(write, mib)).toBeUndefined()
  expect(budget.partial.hold(request(), 1000)).toBeUndefined()
  budget.partial.release(write)
  expect(await isResolved(delay)).toBe(false)
  budget.adjustUsedBytes(-16 * mib)
  expect(await isResolved(delay)).toBe(true)
})

test.each([
  ['listOffsets', true],
  // These wait for the budget before they start, which bounds their number.
  ['metadata', false],
])('many delayed %s requests leave memory for fetches; for listings: %s', (api, hasCapacity) => {
  const requests = Array.from({ length: 100 }, () => request(apis[api]))
  for (const each of requests) void budget.partial.hold(each, mib / 4)
  const fetch = new FetchReservation(budget)
  expect(fetch.reserve(mib, 0, () => {})).toBe(mib)
  expect(budget.hasCapacity).toBe(hasCapacity)
  for (const each of requests) budget.partial.release(each)
  budget.adjustUsedBytes(15 * mib)
  expect([budget.hasCapacity, budget.hasCapacityForRecords]).toEqual([false, false])
})

test('a delayed request is resumed when its client has left', async () => {
  budget.adjustUsedBytes(16 * mib)
  const listing = request()
  const delay = budget.partial.hold(listing, mib)
  listing.isCancelled = () => true
  budget.partial.resume()
  expect(await isResolved(delay)).toBe(true)
})

test('a burst of requests is interrupted once per time slice, unless it is short', () => {
  const interruptions = (count, requestMs) => {
    const burst = new RequestBurst()
    return Array.from({ length: count }, (_, at) => burst.isSliceOver(at * requestMs)).filter(
      Boolean,
    ).length
  }
  expect(interruptions(600, 0.0625)).toBe(100)
  expect(interruptions(3, 500)).toBe(0)
})
