import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import {
  replicaConfig,
  startedCluster,
  topicId,
  watch,
} from '@trimaran/test-support/replication/replica-cluster'
import { mark, transactionalPart } from './support/transactional-partition.ts'

const committed = { isolation: 'readCommitted', allowFollower: true } as const

test('a fetch lists the aborted transactions of the records that it returns, and no others', async () => {
  const cluster = await startedCluster()
  for (const producerId of [1, 2, 3]) {
    await cluster.appendWithin(10, 1, transactionalPart({ producerId }))
    await mark(cluster, { producerId })
  }
  const one = await cluster.read(1, 2, { ...committed, maxBytes: 1 })
  expect(one.abortedTransactions).toEqual([{ producerId: 2, firstOffset: 2 }])
  expect((await cluster.read(1, 0, committed)).abortedTransactions).toHaveLength(3)
  expect((await cluster.read(1, 6, committed)).abortedTransactions).toEqual([])
  expect((await cluster.read(1, 0)).abortedTransactions).toBe(null)
})

const waiting = { ...committed, maxWaitMs: 20_000 }

test('fetches on leaders and followers wait until the marker is replicated, and no longer', async () => {
  const cluster = await startedCluster()
  const reads = [1, 2].map(id => watch(cluster.read(id, 0, waiting)))
  await cluster.appendWithin(10, 1, transactionalPart())
  await cluster.appendWithin(10, 1)
  await cluster.cutOff(3)
  await mark(cluster)
  await cluster.clock.run(100)
  expect(reads.map(read => read.value)).toEqual([undefined, undefined])
  cluster.controller.fence(3)
  await cluster.clock.run(60)
  const abortedTransactions = [{ producerId: 1, firstOffset: 0 }]
  for (const { value } of reads)
    expect(value).toMatchObject({ lastStableOffset: 3, abortedTransactions })
})

test.each(['DeleteRecords', 'retention'])(
  'when %s deletes part of an open transaction, waiting fetches are woken, and the rest is still aborted',
  async how => {
    const cluster = await startedCluster(replicaConfig({ segmentBytes: 100, retentionBytes: 50 }))
    for (const baseSequence of [0, 1])
      await cluster.appendWithin(100, 1, transactionalPart({ baseSequence }))
    const reads = [1, 2].map(id => watch(cluster.read(id, 0, waiting)))
    const { manager } = cluster.node(1)
    if (how === 'retention') manager.applyRetention()
    else void manager.recordDeletions.delete({ topicId, partition: 0, offset: 1, timeoutMs: 1000 })
    await cluster.clock.run(100)
    for (const { value } of reads) expect(value?.errorCode).toBe(errorCodes.OFFSET_OUT_OF_RANGE)
    expect(cluster.replica(1)?.lastStableOffset).toBe(1)
    await mark(cluster)
    expect((await cluster.read(1, 1, committed)).abortedTransactions).toEqual([
      { producerId: 1, firstOffset: 0 },
    ])
  },
)

test('only the leader reports what retention has deleted, and by which limit', async () => {
  const cluster = await startedCluster(replicaConfig({ segmentBytes: 100, retentionBytes: 50 }))
  for (let count = 0; count < 3; count++) await cluster.appendWithin(100, 1)
  for (const id of [2, 1]) cluster.node(id).manager.applyRetention()
  await cluster.clock.run(100)
  expect([...cluster.node(1).emitted, ...cluster.node(2).emitted]).toMatchObject([
    { kind: 'segments.deleted', facts: { reason: 'size', segments: 2, records: 2 } },
  ])
})

test('offsets are looked up below the last stable offset only', async () => {
  const cluster = await startedCluster()
  await cluster.appendWithin(10, 1)
  await cluster.appendWithin(10, 1, transactionalPart())
  const request = { topicId, partition: 0, currentLeaderEpoch: -1, ...committed }
  const latestLargestAndByTime = () =>
    [-1, -3, 5000].map(
      timestamp => cluster.node(1).manager.reads.listOffset({ ...request, timestamp }).offset,
    )
  expect(latestLargestAndByTime()).toEqual([1, -1, -1])
  await mark(cluster, { isCommit: true })
  expect(latestLargestAndByTime()).toEqual([3, 1, 1])
})
