import { ClusterError } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import { errorCodes, forEachBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import type { FetchResult } from '../src/types.ts'
import {
  type Cluster,
  startedCluster,
  topicId,
  watch,
} from '@trimaran/test-support/replication/replica-cluster'

/**
 * Evicts the records below an offset from memory. The test controls when each file read completes.
 */
function moveToFile(log: PartitionLog, below: number, ends: (() => void)[] = []): (() => void)[] {
  const fetchAsync = log.fetchAsync.bind(log)
  log.isInMemory = offset => offset >= below
  log.fetchAsync = async (offset, limits) => {
    const fetched = await fetchAsync(offset, limits)
    await new Promise<void>(resolve => ends.push(resolve))
    return fetched
  }
  return ends
}

async function endAll(cluster: Cluster, ends: (() => void)[]): Promise<void> {
  await cluster.clock.run(0)
  while (ends.length > 0) {
    for (const end of ends.splice(0)) end()
    await cluster.clock.run(0)
  }
}

async function withRecords(count: number, partitionCount = 1): Promise<Cluster> {
  const cluster = await startedCluster(undefined, partitionCount)
  for (let partition = 0; partition < partitionCount; partition++)
    for (let at = 0; at < count; at++) void cluster.append(1, { partition })
  await cluster.clock.run(100)
  return cluster
}

function offsetsOf(result: FetchResult | undefined): number[] {
  const offsets: number[] = []
  if (result) forEachBatch(result.records, ({ baseOffset }) => offsets.push(baseOffset))
  return offsets
}

test('two fetches from far behind read at a time, while others are served', async () => {
  const cluster = await withRecords(10)
  const ends = moveToFile(cluster.log(1), 5)
  cluster.log(1).isCold = offset => offset < 3
  const behind = [0, 1, 2, 3].map(offset => watch(cluster.read(1, offset)))
  const atEnd = watch(cluster.read(1, 7))
  await cluster.clock.run(0)
  expect(offsetsOf(atEnd.value)).toEqual([7, 8, 9])
  expect(behind.filter(({ value }) => value !== undefined)).toEqual([])
  expect(ends, 'two cold reads, and the one that is not cold').toHaveLength(3)
  await endAll(cluster, ends)
  expect(behind.map(({ value }) => offsetsOf(value)[0])).toEqual([0, 1, 2, 3])
})

test('a read that fails responds with a storage error', async () => {
  const cluster = await withRecords(1)
  moveToFile(cluster.log(1), 5)
  cluster.log(1).fetchAsync = () => Promise.reject(new ClusterError('DISK_FAILED', 'for once'))
  const read = watch(cluster.read(1, 0))
  await cluster.clock.run(0)
  expect(read.value?.errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
})

test('a fetch of many partitions reads only as many as fit into its response', async () => {
  const cluster = await withRecords(2, 10)
  const ends: (() => void)[] = []
  for (let partition = 0; partition < 10; partition++)
    moveToFile(cluster.log(1, partition), 5, ends)
  const { sizeBytes } = cluster.log(1)
  const part = { topicId, fetchOffset: 0, currentLeaderEpoch: -1, lastFetchedEpoch: -1 }
  const partitions = Array.from({ length: 10 }, (_, partition) => ({
    ...part,
    partition,
    maxBytes: sizeBytes,
  }))
  const read = watch(cluster.read(1, 0, { partitions, maxBytes: 3 * sizeBytes }))
  let readCount = 0
  for (await cluster.clock.run(0); ends.length > 0; await cluster.clock.run(0)) {
    readCount++
    ends.shift()?.()
  }
  expect(offsetsOf(read.value)).toEqual([0, 1])
  expect(readCount).toBe(3)
})

test.each([
  ['gives records', 256, { records: 1, maxBytes: 1e6, fails: false }],
  ['fails', 256, { records: 1, maxBytes: 1e6, fails: true }],
  ['nearly fills the response', 2, { records: 10_000, maxBytes: 400_000, fails: false }],
])(
  'a fetch that names a partition 5,000 times, which %s, reads %i times',
  async (_, count, how) => {
    const cluster = await startedCluster()
    await cluster.appendWithin(10, 1, { records: how.records })
    const log = cluster.log(1)
    const fetchAsync = log.fetchAsync.bind(log)
    let readCount = 0
    log.isInMemory = () => false
    log.fetchAsync = (...args) => {
      readCount++
      return how.fails
        ? Promise.reject(new ClusterError('CORRUPT', 'corrupt'))
        : fetchAsync(...args)
    }
    const part = { topicId, partition: 0, currentLeaderEpoch: -1, lastFetchedEpoch: -1 }
    const partitions = Array.from({ length: 5000 }, () => ({
      ...part,
      fetchOffset: 0,
      maxBytes: 1e9,
    }))
    const { errorCode } = await cluster.read(1, 0, { partitions, maxBytes: how.maxBytes })
    expect(errorCode).toBe(how.fails ? errorCodes.KAFKA_STORAGE_ERROR : errorCodes.NONE)
    expect(readCount).toBe(count)
  },
)

test('a fetch that waits for more bytes does not miss those that come while it reads', async () => {
  const cluster = await withRecords(1)
  const ends = moveToFile(cluster.log(1), 1)
  const minBytes = 2 * cluster.log(1).sizeBytes
  const read = watch(cluster.read(1, 0, { minBytes, maxWaitMs: 10_000 }))
  await cluster.appendWithin(10, 1)
  await endAll(cluster, ends)
  expect(offsetsOf(read.value)).toEqual([0, 1])
})

test('a follower gets records from a file once they are read, and its fetch does not wait for that', async () => {
  const cluster = await startedCluster()
  const ends = moveToFile(cluster.log(1), 1)
  void cluster.append(1)
  await cluster.clock.run(600)
  expect(ends).toHaveLength(2)
  expect(cluster.replica(2)?.logEndOffset).toBe(0)
  const responded = cluster.fetches.filter(({ response }) => response !== null)
  expect(responded.length, 'the fetch of each follower has ended at its deadline').toBe(2)
  await endAll(cluster, ends)
  for (const nodeId of [2, 3]) expect(cluster.replica(nodeId)?.logEndOffset).toBe(1)
})

test('a follower that is behind in many partitions has eight of them read at a time', async () => {
  const cluster = await startedCluster(undefined, 30)
  const ends: (() => void)[] = []
  for (let partition = 0; partition < 30; partition++) {
    moveToFile(cluster.log(1, partition), 1, ends)
    void cluster.append(1, { partition })
  }
  await cluster.clock.run(100)
  expect(ends, 'for each of two followers').toHaveLength(16)
  await endAll(cluster, ends)
  for (let partition = 0; partition < 30; partition++)
    expect(cluster.replica(2, partition)?.logEndOffset).toBe(1)
})

test('a partition waiting for a read slot is not rechecked for each response', async () => {
  const count = 120
  const cluster = await startedCluster(undefined, count)
  const ends: (() => void)[] = []
  let lookCount = 0
  for (let partition = 0; partition < count; partition++) {
    moveToFile(cluster.log(1, partition), 1, ends)
    cluster.log(1, partition).isInMemory = () => ++lookCount < 0
    void cluster.append(1, { partition })
  }
  await cluster.clock.run(100)
  await endAll(cluster, ends)
  expect(cluster.replica(2, count - 1)?.logEndOffset).toBe(1)
  expect(
    lookCount / count / 2,
    'when it is queued, when its read begins, and after it',
  ).toBeLessThan(4)
})

test('reads for partitions that a follower dropped free their slots', async () => {
  const cluster = await startedCluster(undefined, 9)
  for (let partition = 0; partition < 8; partition++) {
    moveToFile(cluster.log(1, partition), 1)
    void cluster.append(1, { partition })
  }
  await cluster.clock.run(100)
  const ends = moveToFile(cluster.log(1, 8), 1)
  void cluster.append(1, { partition: 8 })
  await cluster.clock.run(100)
  expect(ends).toHaveLength(0)
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, replicas: [1, 2], isr: [1, 2] })
  await cluster.clock.run(1200)
  expect(ends).toHaveLength(1)
})

test('a timestamp lookup fails if the broker lost leadership during the read', async () => {
  const cluster = await withRecords(3)
  const { promise: reading, resolve: end } = Promise.withResolvers<null>()
  cluster.log(1).offsetForTimestampAsync = () => reading
  const request = { topicId, partition: 0, currentLeaderEpoch: 0, timestamp: 1 }
  const { reads } = cluster.node(1).manager
  const found = reads.listOffsetAsync({ ...request, isolation: 'readUncommitted' })
  cluster.elect(2)
  await cluster.clock.run(10)
  cluster.elect(1)
  await cluster.clock.run(10)
  end(null)
  expect((await found).errorCode).toBe(errorCodes.FENCED_LEADER_EPOCH)
})

/**
 * Broker 1 has a record that nobody else has, and then follows broker 2. `prepared` stands for its
 * first reads.
 */
async function diverged(prepared: Promise<void>): Promise<Cluster> {
  const cluster = await withRecords(1)
  await cluster.cutOff(1)
  await cluster.appendWithin(10, 1, { acks: 1 })
  const log = cluster.log(1)
  log.prepareTruncation = () => {
    log.prepareTruncation = () => null
    return prepared
  }
  cluster.node(1).isCutOff = false
  cluster.elect(2)
  await cluster.clock.run(100)
  return cluster
}

test('a follower truncates when the reads for it are done', async () => {
  const { promise, resolve } = Promise.withResolvers<void>()
  const cluster = await diverged(promise)
  expect(cluster.log(1).logEndOffset).toBe(2)
  resolve()
  await cluster.clock.run(600)
  expect(cluster.log(1).logEndOffset).toBe(1)
})

test('a follower whose reads for a truncation fail goes offline with its log as it was', async () => {
  const { promise, reject } = Promise.withResolvers<void>()
  const cluster = await diverged(promise)
  const log = cluster.log(1)
  reject(new ClusterError('DISK_FAILED', 'for once'))
  await cluster.clock.run(600)
  expect(cluster.replica(1)?.role).toBe('offline')
  expect(log.logEndOffset).toBe(2)
})
