import { expect, test } from 'vitest'
import { forward } from '../src/admin/forward.ts'

test.each([
  [120_000, 120_000],
  [3_600_000, 300_000],
])('with a timeout of %d ms, a controller request waits %d ms', async (timeoutMs, expectedMs) => {
  const controller = { request: (_kind, _request, waitMs) => Promise.resolve({ waitMs }) }
  const { response } = await forward(controller, 'unregisterBroker', { brokerId: 1 }, timeoutMs)
  expect(response.waitMs).toBe(expectedMs)
})
