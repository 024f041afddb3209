import { expect, onTestFinished, test, vi } from 'vitest'
import { ClusterClient } from '@trimaran/client'
import { ClusterPool } from '../src/runners/pool.ts'
import {
  addPartitions,
  advanceLogStart,
  rewindGroup,
  withClient,
} from '../src/checker/input/input-admin.ts'

test('changes to an input topic are retried after stale metadata', async () => {
  onTestFinished(() => void vi.restoreAllMocks())
  const pool = new ClusterPool()
  onTestFinished(() => pool.stop())
  const cluster = (await pool.lease({ nodes: 3 })).begin(30_000)
  const target = { cluster, topic: 'orders' }
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  await cluster.produce('orders', { value: 'expired' })
  // A write would consume the stale responses below.
  vi.spyOn(cluster, 'produce').mockResolvedValue([])
  await withClient(cluster, async client => {
    const topic = await client.topic('orders')
    const [partition] = topic.partitions
    const coordinatorId = await client.retry(() => client.findCoordinator('group', 'billing'))
    vi.spyOn(ClusterClient.prototype, 'findCoordinator').mockResolvedValueOnce(
      (coordinatorId % 3) + 1,
    )
    const lookUp = vi.spyOn(ClusterClient.prototype, 'topic')
    for (const leaderId of [-1, (partition.leaderId % 3) + 1])
      lookUp.mockResolvedValueOnce({ ...topic, partitions: [{ ...partition, leaderId }] })
  })
  await advanceLogStart(target, [0])
  expect(await cluster.records('orders')).toEqual([])
  await rewindGroup(target, 'billing')
  expect(cluster.groupIds()).toContain('billing')
  // The second request is what the controller sees if the first response is lost.
  await addPartitions(target, 2)
  await expect(addPartitions(target, 2)).resolves.toBeUndefined()
})
