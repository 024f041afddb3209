import { ClusterError } from '@trimaran/common'
import { expect, test } from 'vitest'
import { inFlightCallsMax, PeerCalls } from '../../src/transactions/peer-calls.ts'

const answered = (): Promise<string> => Promise.resolve('answer')

test('calls to an unresponsive broker are limited, without affecting other brokers', async () => {
  const calls = new PeerCalls()
  const silence = Promise.withResolvers<string>()
  const open = Array.from({ length: inFlightCallsMax }, () => calls.send(2, () => silence.promise))
  expect(await calls.send(2, answered)).toBeNull()
  expect(await calls.send(3, answered)).toBe('answer')
  silence.reject(new ClusterError('RPC_TIMEOUT', 'no answer'))
  expect(new Set(await Promise.all(open))).toEqual(new Set([null]))
  expect(await calls.send(2, answered)).toBe('answer')
})
