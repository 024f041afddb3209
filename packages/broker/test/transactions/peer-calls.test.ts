import { ClusterError } from '@trimaran/common'
import { expect, test } from 'vitest'
import { inFlightCallsMax, PeerCalls } from '../../src/transactions/peer-calls.ts'

const respond = (): Promise<string> => Promise.resolve('response')

test('calls to an unresponsive broker are limited, without affecting other brokers', async () => {
  const calls = new PeerCalls()
  const noResponse = Promise.withResolvers<string>()
  const open = Array.from({ length: inFlightCallsMax }, () =>
    calls.send(2, () => noResponse.promise),
  )
  expect(await calls.send(2, respond)).toBeNull()
  expect(await calls.send(3, respond)).toBe('response')
  noResponse.reject(new ClusterError('RPC_TIMEOUT', 'no response'))
  expect(new Set(await Promise.all(open))).toEqual(new Set([null]))
  expect(await calls.send(2, respond)).toBe('response')
})
