import { startedCluster } from '@trimaran/test-support/replication/replica-cluster'
import { expect, test, vi } from 'vitest'
import { comparisonPartitionEpoch } from '../src/isr.ts'

test('a follower that fetches an old batch to compare it stays in the ISR (P30)', async () => {
  const cluster = await startedCluster()
  for (let count = 0; count < 3; count++) void cluster.append(1, { acks: -1 })
  await cluster.clock.run(50)
  const sample = { fetchOffset: 1, partitionEpoch: comparisonPartitionEpoch, maxBytes: 1 }
  const onResponse = vi.fn<(requested: unknown) => string>(() => 'backOff')
  cluster.replica(2).following.comparison = { isDone: false, nextFetch: () => sample, onResponse }
  void cluster.append(1, { acks: 0 })
  await cluster.clock.run(2000)

  expect(onResponse.mock.lastCall[0]).toMatchObject(sample)
  expect([...cluster.replica(1).isr]).toEqual([1, 2, 3])
})
