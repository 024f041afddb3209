import { must, runToCompletion } from '@trimaran/common'
import { errorCodes, readBatchHeader } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { highWatermarkLingerMs } from '../src/leader/fetch-sessions.ts'
import {
  batchOf,
  Cluster,
  clusterWithRecord,
  replicaConfig,
  startedCluster,
  topicId,
  watch,
} from '@trimaran/test-support/replication/replica-cluster'

const request = {
  topicId,
  partition: 0,
  currentLeaderEpoch: -1,
  isolation: 'readUncommitted',
} as const

test('a consumer sees nothing at or above the high watermark, and gets it as soon as it is committed', async () => {
  const cluster = await startedCluster()
  await cluster.cutOff(2)
  void cluster.append(1)
  const read = watch(cluster.read(1, 0, { maxWaitMs: 10_000 }))
  await cluster.clock.run(100)
  expect(read.value).toBeUndefined()
  cluster.controller.fence(2)
  await cluster.clock.run(1)
  expect(read.value).toMatchObject({ errorCode: errorCodes.NONE, highWatermark: 1 })
  expect(readBatchHeader(read.value!.records, 0).baseOffset).toBe(0)
})

test('a fetch waits for minBytes, but no longer than maxWaitMs', async () => {
  const cluster = await startedCluster()
  const requestedBytes = batchOf(1).length + 1
  const read = watch(cluster.read(1, 0, { maxWaitMs: 300, minBytes: requestedBytes }))
  void cluster.append(1)
  await cluster.clock.run(299)
  expect(read.value).toBeUndefined()
  await cluster.clock.run(1)
  expect(read.value?.records.length).toBe(requestedBytes - 1)
  const second = watch(cluster.read(1, 0, { maxWaitMs: 300, minBytes: requestedBytes }))
  void cluster.append(1)
  await cluster.clock.run(2)
  expect(second.value?.records.length).toBe(2 * (requestedBytes - 1))
})

test('a follower with a backlog does not wait for replica.fetch.min.bytes', async () => {
  const limit = 2.5 * batchOf(1).length
  const cluster = new Cluster({
    ...replicaConfig(),
    replicaFetchMinBytes: limit,
    replicaFetchMaxBytes: limit,
  })
  await cluster.start()
  for (let count = 0; count < 21; count++) void cluster.append(1)
  await cluster.clock.run(100)
  expect(cluster.log(2).logEndOffset).toBe(20)
})

test('a follower that is far behind catches up in responses that each fit one transport message', async () => {
  const cluster = await startedCluster()
  const sizes: number[] = []
  cluster.tamper = (response, to) => {
    for (const { records } of response.partitions)
      if (to === 2 && records.length > 0) sizes.push(records.length)
    return response
  }
  for (let count = 0; count < 30; count++) void cluster.append(1, { acks: 1, records: 3000 })
  await cluster.clock.run(10)
  expect(cluster.replica(2)?.logEndOffset).toBe(90_000)
  expect(sizes.length).toBeGreaterThan(2)
  expect(Math.max(...sizes)).toBeGreaterThan(800 * 1024)
  expect(Math.max(...sizes)).toBeLessThanOrEqual(960 * 1024)
})

test('a fetch whose connection closes is no longer delayed', async () => {
  const cluster = await startedCluster()
  let close = () => {}
  const waiting = {
    closed: false,
    onClose: (listener: () => void) => {
      close = listener
      return () => {}
    },
  }
  const part = { ...request, fetchOffset: 0, lastFetchedEpoch: -1, maxBytes: 1 }
  const limits = { maxWaitMs: 1e6, minBytes: 1, maxBytes: 1, allowFollower: false }
  void cluster
    .node(1)
    .manager.reads.fetch({ ...limits, isolation: 'readUncommitted', partitions: [part] }, waiting)
  expect(runToCompletion(cluster.node(1).manager.statusInSteps()).parkedFetches).toBe(1)
  close()
  expect(runToCompletion(cluster.node(1).manager.statusInSteps()).parkedFetches).toBe(0)
})

test('followers serve consumers that may read from them, up to their own high watermark', async () => {
  const cluster = await startedCluster()
  void cluster.append(1)
  await cluster.clock.run(10 + highWatermarkLingerMs)
  expect(await cluster.read(2, 0)).toMatchObject({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })
  expect((await cluster.read(2, 0, { allowFollower: true })).records.length).toBeGreaterThan(0)
  expect(await cluster.read(2, 5, { allowFollower: true })).toMatchObject({
    errorCode: errorCodes.OFFSET_NOT_AVAILABLE,
  })
  expect(await cluster.read(1, 5)).toMatchObject({ errorCode: errorCodes.OFFSET_OUT_OF_RANGE })
})

test('a follower does not report a divergence caused by its own uncommitted records (P13)', async () => {
  const cluster = await clusterWithRecord()
  await cluster.cutOff(2, 3)
  await cluster.appendWithin(10, 1, { acks: 1 })
  // Broker 3 leads for a moment, and has its own record where broker 1 has one of the epoch before.
  cluster.elect(3)
  await cluster.appendWithin(10, 3, { acks: 1 })
  cluster.elect(1)
  const behindFirst = { allowFollower: true, lastFetchedEpoch: 0 }
  expect(await cluster.read(3, 2, behindFirst)).toMatchObject({
    errorCode: errorCodes.OFFSET_NOT_AVAILABLE,
    diverging: null,
  })
})

test('a request with another leader epoch is fenced or must retry (P9)', async () => {
  const cluster = await startedCluster()
  cluster.elect(1)
  expect(await cluster.read(1, 0, { currentLeaderEpoch: 0 })).toMatchObject({
    errorCode: errorCodes.FENCED_LEADER_EPOCH,
  })
  expect(await cluster.read(1, 0, { currentLeaderEpoch: 2 })).toMatchObject({
    errorCode: errorCodes.UNKNOWN_LEADER_EPOCH,
  })
  const { manager } = cluster.node(1)
  expect(
    manager.reads.listOffset({ ...request, timestamp: -1, currentLeaderEpoch: 0 }).errorCode,
  ).toBe(errorCodes.FENCED_LEADER_EPOCH)
  expect(
    manager.reads.offsetForLeaderEpoch({ ...request, currentLeaderEpoch: 2, leaderEpoch: 0 })
      .errorCode,
  ).toBe(errorCodes.UNKNOWN_LEADER_EPOCH)
})

test('a new leader returns no end offset before its high watermark has reached its epoch (KIP-207)', async () => {
  const cluster = await clusterWithRecord()
  cluster.node(1).isCutOff = true
  void cluster.append(1)
  const { manager } = cluster.node(3)
  const offsetAt = (timestamp: number) => manager.reads.listOffset({ ...request, timestamp })
  cluster.node(1).isCutOff = false
  await cluster.clock.run(1)
  // Broker 3 has the second record, but does not know yet that it is committed.
  expect(manager.partition(topicId, 0)).toMatchObject({ logEndOffset: 2, highWatermark: 1 })
  cluster.elect(3)
  expect(offsetAt(-1)).toMatchObject({ errorCode: errorCodes.OFFSET_NOT_AVAILABLE, offset: -1 })
  await cluster.clock.run(10)
  expect(offsetAt(-1)).toMatchObject({ errorCode: errorCodes.NONE, offset: 2, leaderEpoch: 1 })
  expect(offsetAt(-2)).toMatchObject({ offset: 0, leaderEpoch: 0 })
  expect(offsetAt(-3)).toMatchObject({ offset: 0, timestampMs: 1_000 })
  expect(offsetAt(1_000)).toMatchObject({ offset: 0, timestampMs: 1_000 })
  expect(offsetAt(9_999)).toMatchObject({ errorCode: errorCodes.NONE, offset: -1 })
  expect(offsetAt(-5)).toMatchObject({ errorCode: errorCodes.NONE, offset: -1 })
  expect(offsetAt(-9).errorCode).toBe(errorCodes.UNSUPPORTED_VERSION)
})

test('the end of an epoch is known even when it left no record', async () => {
  const cluster = await clusterWithRecord()
  cluster.elect(1)
  cluster.elect(1)
  const { manager } = cluster.node(1)
  const endOf = (leaderEpoch: number) =>
    manager.reads.offsetForLeaderEpoch({ ...request, leaderEpoch })
  expect(endOf(0)).toEqual({ errorCode: errorCodes.NONE, leaderEpoch: 0, endOffset: 1 })
  expect(endOf(1)).toEqual({ errorCode: errorCodes.NONE, leaderEpoch: 0, endOffset: 1 })
  expect(endOf(2)).toEqual({ errorCode: errorCodes.NONE, leaderEpoch: 2, endOffset: 1 })
  expect(endOf(3)).toEqual({ errorCode: errorCodes.NONE, leaderEpoch: -1, endOffset: -1 })
})

test('a leader whose log was emptied before its election knows where earlier epochs end, as with Kafka', async () => {
  const cluster = await clusterWithRecord()
  cluster.elect(1)
  const { manager, logs } = cluster.node(3)
  // A follower that has lost its disk does this when its leader's log begins after deleted records.
  must(logs.log(topicId, 0), 'node 3 has the log').truncateFullyAndStartAt(1)
  cluster.elect(3)
  const endOf = (leaderEpoch: number) =>
    manager.reads.offsetForLeaderEpoch({ ...request, leaderEpoch })
  expect(endOf(0)).toEqual({ errorCode: errorCodes.NONE, leaderEpoch: 0, endOffset: 1 })
  expect(endOf(1)).toEqual({ errorCode: errorCodes.NONE, leaderEpoch: 1, endOffset: 1 })
  expect(endOf(2)).toEqual({ errorCode: errorCodes.NONE, leaderEpoch: 2, endOffset: 1 })
  expect(endOf(3)).toEqual({ errorCode: errorCodes.NONE, leaderEpoch: -1, endOffset: -1 })
  const earliest = { ...request, timestamp: -2 }
  expect(manager.reads.listOffset(earliest)).toMatchObject({ offset: 1, leaderEpoch: 2 })
  expect(await cluster.read(3, 1, { lastFetchedEpoch: 0 })).toMatchObject({
    errorCode: errorCodes.NONE,
    diverging: null,
  })
  expect(await cluster.read(3, 2, { lastFetchedEpoch: 0 })).toMatchObject({
    diverging: { epoch: 0, endOffset: 1 },
  })
})

test('a follower whose fetches keep failing sends consumers away once they have its records', async () => {
  const cluster = await clusterWithRecord()
  await cluster.clock.run(highWatermarkLingerMs)
  const errorAt = async (offset: number) =>
    (await cluster.read(2, offset, { allowFollower: true })).errorCode
  // Broker 2 misses the election, so the former leader responds, but only with errors.
  cluster.node(2).held = []
  cluster.elect(3)
  await cluster.clock.run(2000)
  expect(await errorAt(1)).toBe(errorCodes.NONE)
  await cluster.clock.run(4000)
  expect([await errorAt(0), await errorAt(1)]).toEqual([
    errorCodes.NONE,
    errorCodes.NOT_LEADER_OR_FOLLOWER,
  ])
})
