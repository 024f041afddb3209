import { ClusterError } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import { QuorumLease } from '../src/quorum-lease.ts'

test('refused connections waive the lease only after a session timeout', async () => {
  const clock = new SimClock()
  const current = [1, 2, 3].map(nodeId => ({ nodeId }))
  const lease = new QuorumLease({
    nodeId: 1,
    clock,
    logEvent: () => {},
    node: { raft: { core: { state: { voters: { current } } } } as never, image: { endOffset: 0 } },
    sessionTimeoutMs: () => 9_000,
    reconnectMs: () => 1_000,
    isFastFencingEnabled: () => true,
    localView: () => ({ leaderId: -1, leaderEpoch: 1, voters: [] }),
    requestView: () => Promise.reject(new ClusterError('NOT_CONTROLLER', 'connection refused')),
  })
  for (const nodeId of [2, 3]) lease.peerDisconnected(nodeId)
  expect(lease.isValid()).toBe(false)
  await clock.run(9_000)
  expect(lease.isValid()).toBe(false)
  await clock.run(1_500)
  expect(lease.isValid()).toBe(true)
})
