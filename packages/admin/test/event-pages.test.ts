import { setImmediate } from 'node:timers/promises'
import { ConnectionError } from '@trimaran/client'
import { expect, test, vi } from 'vitest'
import { describeEvents } from '../src/events.ts'

test('a later page waits for concurrent requests, and closes its connection if it times out', async () => {
  const connection = {
    versionOf: () => 0,
    request: vi
      .fn<() => Promise<object>>(() => Promise.reject(new ConnectionError('timed out')))
      .mockResolvedValueOnce({ errorCode: 0, events: new Uint8Array(), nextCursor: 'next' }),
    close: vi.fn<() => void>(),
  }
  const concurrent = Promise.withResolvers()
  const described = describeEvents(
    { nodeAt: async () => connection },
    { nodes: [{ nodeId: 1 }], streams: ['node'], concurrentRequests: concurrent.promise },
  )
  await setImmediate()
  expect(connection.request).toHaveBeenCalledOnce()
  concurrent.resolve()
  expect(await described).toMatchObject({ reportingNodes: [1], isTruncated: true })
  expect(connection.request.mock.calls.map(call => call[2])).toEqual([30_000, 5000])
  expect(connection.close).toHaveBeenCalledOnce()
})
