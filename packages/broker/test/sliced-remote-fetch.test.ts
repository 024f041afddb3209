import { apis, errorCodes } from '@trimaran/protocol'
import { tieredPartition } from '@trimaran/test-support/replication/tiered-partition'
import { expect, onTestFinished, test } from 'vitest'
import { partitionsOf } from './support/share-cluster.ts'
import { countReads } from './support/yield-points.ts'

test('the remote reads that one event loop iteration starts do not grow with the partitions', async () => {
  const tiered = await tieredPartition({ replicas: [1], configs: { 'segment.ms': '100' } })
  const { cluster } = tiered
  onTestFinished(() => cluster.stop())
  while (tiered.localStarts[0] === 0) {
    await tiered.append()
    await tiered.run()
  }
  const partitions = Array(2000).fill({ partition: 0, fetchOffset: 0, partitionMaxBytes: 1e6 })
  const topics = [{ topic: 'orders', partitions }]
  const request = { replicaId: -1, maxWaitMs: 500, minBytes: 1, maxBytes: 1000, topics }
  const { total, iterationMax, response } = await countReads(
    cluster,
    [tiered.leader],
    'remote',
    () => cluster.client().call(apis.fetch, 12, request),
  )
  const [first] = partitionsOf(response)
  expect([first.errorCode, first.records.length > 0]).toEqual([errorCodes.NONE, true])
  expect(total).toBeGreaterThan(4 * partitions.length)
  expect(iterationMax).toBeLessThan(1500)
})
