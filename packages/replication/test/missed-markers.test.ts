import { expect, test } from 'vitest'
import { oldOpenTransactions } from '../src/follower/missed-deletions.ts'
import { compactAndLead } from './support/compacted-leader.ts'
import { replicaConfig, startedCluster } from '@trimaran/test-support/replication/replica-cluster'
import { mark, transactionalPart } from './support/transactional-partition.ts'

/** Broker 3 has the records of a transaction but not its marker, as after a power loss. */
async function clusterWithMissedMarker(deleteRetentionMs: number) {
  const cluster = await startedCluster(replicaConfig({ deleteRetentionMs }))
  await cluster.appendWithin(100, 1, transactionalPart())
  await cluster.cutOff(3)
  cluster.controller.fence(3)
  for (const producerEpoch of [1, 2]) await mark(cluster, { producerEpoch })
  await cluster.clock.run(100)
  return cluster
}

test('T11: a follower whose leader has compacted a marker away does not keep the records of its transaction', async () => {
  const cluster = await clusterWithMissedMarker(0)
  const leader = cluster.log(2)
  const writes = [3, 4].map(producerEpoch => async () => {
    await mark(cluster, { producerEpoch })
    await cluster.clock.run(100)
  })
  await compactAndLead(cluster, writes)
  const limits = { maxBytes: 1, endOffset: leader.logEndOffset, minOneBatch: true }
  expect([...cluster.log(3).read(0, limits)]).toEqual([...leader.read(0, limits)])
  expect(cluster.replica(3)?.lastStableOffset).toBe(leader.logEndOffset)
})

test('a transaction is not in doubt if it is younger than delete.retention.ms, or was copied from this leader', async () => {
  const log = (await clusterWithMissedMarker(86_400_000)).log(3)
  const writtenMs = [...log.openTransactions()][0]?.lastTimestampMs ?? 0
  const lateMs = writtenMs + log.config.deleteRetentionMs
  expect(oldOpenTransactions(log, log.logEndOffset, lateMs).size).toBe(1)
  expect(oldOpenTransactions(log, log.logEndOffset, writtenMs + 3_600_000).size).toBe(0)
  expect(oldOpenTransactions(log, 0, lateMs).size).toBe(0)
})
