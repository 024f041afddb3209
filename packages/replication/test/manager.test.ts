import { ClusterError, runToCompletion } from '@trimaran/common'
import type { MetadataRecord } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { highWatermarkLingerMs } from '../src/leader/fetch-sessions.ts'
import {
  Cluster,
  replicaConfig,
  clusterWithRecord,
  startedCluster,
  topicId,
  watch,
} from '@trimaran/test-support/replication/replica-cluster'
import { deletionRecords } from '@trimaran/test-support/replication/stand-in-controller'

const removalOfTopic = ({ controller }: Cluster): MetadataRecord[] => [
  { kind: 'removeTopic', topicId },
  ...deletionRecords(controller.image.topicsById.get(topicId)!),
]

// Produce

test('acks all waits for the in-sync replicas, even if acks 1 is set not to', async () => {
  const cluster = await startedCluster({ ...replicaConfig(), acksOneWaitsForFollowers: false })
  const all = watch(cluster.append(1))
  const one = watch(cluster.append(1, { acks: 1 }))
  await Promise.resolve()
  await Promise.resolve()
  expect(one.value).toMatchObject({ errorCode: errorCodes.NONE, baseOffset: 1 })
  expect(all.value).toBeUndefined()
  await cluster.clock.run(1)
  expect(all.value).toMatchObject({ errorCode: errorCodes.NONE, baseOffset: 0, lastOffset: 0 })
})

test('appends happen within the call and in its order', async () => {
  const cluster = await startedCluster()
  void cluster.append(1, { records: 2 })
  void cluster.append(1, { records: 3 })
  expect(cluster.replica(1)?.logEndOffset).toBe(5)
})

test('acks all is rejected before the append while the ISR is too small', async () => {
  const cluster = await startedCluster()
  cluster.controller.fence(2)
  cluster.controller.fence(3)
  expect(await cluster.append(1)).toMatchObject({
    errorCode: errorCodes.NOT_ENOUGH_REPLICAS,
    baseOffset: -1,
  })
  expect(cluster.replica(1)?.logEndOffset).toBe(0)
  expect(await cluster.append(1, { acks: 1 })).toMatchObject({
    errorCode: errorCodes.NONE,
    baseOffset: 0,
  })
  expect(cluster.replica(1)?.highWatermark).toBe(0)
})

test('a waiting produce fails as soon as the ISR becomes too small', async () => {
  const cluster = await startedCluster()
  await cluster.cutOff(2, 3)
  const delayed = watch(cluster.append(1, { timeoutMs: 30_000 }))
  await cluster.clock.run(10)
  cluster.controller.fence(2)
  await cluster.clock.run(1)
  expect(delayed.value).toBeUndefined()
  cluster.controller.fence(3)
  await cluster.clock.run(1)
  expect(delayed.value).toMatchObject({
    errorCode: errorCodes.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
    baseOffset: 0,
  })
})

test('at the deadline a delayed produce fails with a timeout', async () => {
  const cluster = await startedCluster()
  await cluster.cutOff(2)
  const delayed = watch(cluster.append(1, { timeoutMs: 700 }))
  await cluster.clock.run(699)
  expect(delayed.value).toBeUndefined()
  await cluster.clock.run(1)
  expect(delayed.value).toMatchObject({ errorCode: errorCodes.REQUEST_TIMED_OUT })
  expect(runToCompletion(cluster.node(1).manager.statusInSteps()).parkedProduces).toBe(0)
})

test('a leader that lost its leadership fails all delayed requests', async () => {
  const cluster = await startedCluster()
  await cluster.cutOff(2)
  const produce = watch(cluster.append(1))
  const fetch = watch(cluster.read(1, 0, { maxWaitMs: 5_000 }))
  await cluster.clock.run(10)
  cluster.elect(3)
  await cluster.clock.run(1)
  const notLeader = {
    errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER,
  }
  expect(produce.value).toMatchObject(notLeader)
  expect(fetch.value).toMatchObject({
    ...notLeader,
    currentLeader: { leaderId: 3, leaderEpoch: 1 },
  })
  expect(await cluster.append(1)).toMatchObject({ ...notLeader, currentLeader: { leaderId: 3 } })
})

test('a leader that is elected again in a newer epoch does not acknowledge what it appended in the old one', async () => {
  const cluster = await startedCluster()
  await cluster.cutOff(2)
  const produce = watch(cluster.append(1))
  await cluster.clock.run(1)
  cluster.elect(1)
  await cluster.clock.run(1)
  expect(produce.value).toMatchObject({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })
})

test('a coordinator that was deposed meanwhile does not append in the next epoch', async () => {
  const cluster = await startedCluster()
  expect(await cluster.appendWithin(10, 1, { leaderEpoch: 0, acks: 1 })).toBe(errorCodes.NONE)
  cluster.elect(1)
  expect(await cluster.append(1, { leaderEpoch: 0 })).toMatchObject({
    errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER,
  })
})

test('partitions and topics that are not here have their own errors', async () => {
  const cluster = await startedCluster()
  expect(await cluster.append(1, { partition: 7 })).toMatchObject({
    errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  })
  expect(await cluster.append(1, { topicId: 'otherAAAAAAAAAAAAAAAAA' })).toMatchObject({
    errorCode: errorCodes.UNKNOWN_TOPIC_ID,
  })
})

test('a log that fails takes only its partition offline', async () => {
  const cluster = await startedCluster(replicaConfig(), 2)
  cluster.log(1).appendAsLeader = () => {
    throw new ClusterError('DISK_FAILED', 'simulated')
  }
  expect(await cluster.append(1)).toMatchObject({ errorCode: errorCodes.KAFKA_STORAGE_ERROR })
  expect(await cluster.append(1)).toMatchObject({ errorCode: errorCodes.KAFKA_STORAGE_ERROR })
  expect(await cluster.read(1, 0)).toMatchObject({ errorCode: errorCodes.KAFKA_STORAGE_ERROR })
  expect(cluster.replica(1)?.role).toBe('offline')
  expect(await cluster.appendWithin(1, 1, { partition: 1 })).toBe(errorCodes.NONE)
  expect(runToCompletion(cluster.node(1).manager.statusInSteps()).offlineReplicaCount).toBe(1)
})

test('a leader whose log failed resigns, however often it has to retry', async () => {
  const cluster = await startedCluster()
  cluster.controller.failure = new ClusterError('RPC_UNAVAILABLE', 'simulated')
  cluster.log(1).appendAsLeader = () => {
    throw new ClusterError('CORRUPT', 'simulated')
  }
  expect(await cluster.append(1)).toMatchObject({ errorCode: errorCodes.KAFKA_STORAGE_ERROR })
  await cluster.clock.run(3_000)
  cluster.controller.failure = null
  await cluster.clock.run(6_000)
  expect(cluster.replica(2)).toMatchObject({
    role: 'leader',
    leaderEpoch: 1,
    isr: [2, 3, 1],
  })
  expect(cluster.node(1).phrases).toContain('rebuilding corrupt replica')
  expect(await cluster.appendWithin(10, 2)).toBe(errorCodes.NONE)
  const requestCount = cluster.controller.log.length
  await cluster.clock.run(20_000)
  expect(cluster.controller.log.length).toBe(requestCount)
})

// Followers

test('appends of one event loop iteration reach a follower in one response', async () => {
  const cluster = await startedCluster(replicaConfig(), 2)
  await cluster.clock.run(20)
  cluster.fetches.length = 0
  const appends = [0, 1, 0, 1, 0].map(partition => watch(cluster.append(1, { partition })))
  await cluster.clock.run(1)
  expect(appends.every(({ value }) => value?.errorCode === errorCodes.NONE)).toBe(true)
  const first = cluster.fetches.find(({ from }) => from === 2)
  expect(first?.request.partitions.map(({ fetchOffset }) => fetchOffset).toSorted()).toEqual([2, 3])
})

test('an idle pair of brokers exchanges one message per longest wait', async () => {
  const cluster = await startedCluster()
  await cluster.clock.run(1_000)
  cluster.fetches.length = 0
  await cluster.clock.run(5_000)
  expect(cluster.fetches.filter(({ from }) => from === 2)).toHaveLength(10)
  expect(cluster.fetches.every(({ request }) => request.partitions.length === 0)).toBe(true)
})

test('a fetch lists only the partitions that changed', async () => {
  const cluster = await startedCluster(replicaConfig(), 50)
  await cluster.clock.run(1_000)
  cluster.fetches.length = 0
  expect(await cluster.appendWithin(1, 1, { partition: 17 })).toBe(errorCodes.NONE)
  for (const { request, response } of cluster.fetches) {
    expect(request.partitions.length).toBeLessThanOrEqual(1)
    expect(response?.partitions.length ?? 0).toBeLessThanOrEqual(1)
  }
})

test('followers receive the high watermark without waiting for records', async () => {
  const cluster = await startedCluster()
  expect(await cluster.appendWithin(10, 1)).toBe(errorCodes.NONE)
  await cluster.clock.run(highWatermarkLingerMs)
  for (const { manager } of cluster.nodes)
    expect(manager.partition(topicId, 0)?.highWatermark).toBe(1)
})

test('a new partition does not wait for the long poll of the others', async () => {
  const cluster = await startedCluster()
  await cluster.clock.run(100)
  cluster.controller.createTopic('secondAAAAAAAAAAAAAAAA', 'second', [[1, 2, 3]])
  expect(await cluster.appendWithin(1, 1, { topicId: 'secondAAAAAAAAAAAAAAAA' })).toBe(
    errorCodes.NONE,
  )
})

test('a follower that knows of an election before its leader is served as soon as the leader knows', async () => {
  const cluster = await startedCluster()
  cluster.node(3).held = []
  cluster.elect(3)
  await cluster.clock.run(30)
  const appendsTo3 = await cluster.append(3)
  expect(appendsTo3).toMatchObject({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })
  for (const deliver of cluster.node(3).held ?? []) deliver()
  cluster.node(3).held = null
  expect(await cluster.appendWithin(1, 3)).toBe(errorCodes.NONE)
})

test('one corrupt partition does not keep a fetcher from the others (B18)', async () => {
  const cluster = await startedCluster(replicaConfig(), 2)
  const log = cluster.log(2)
  const append = log.appendAsFollower.bind(log)
  log.appendAsFollower = () => {
    throw new ClusterError('CORRUPT', 'simulated')
  }
  const corrupted = watch(cluster.append(1, { timeoutMs: 60_000 }))
  expect(await cluster.appendWithin(5, 1, { partition: 1 })).toBe(errorCodes.NONE)
  expect(corrupted.value).toBeUndefined()
  log.appendAsFollower = append
  await cluster.clock.run(3_000)
  expect(corrupted.value).toMatchObject({ errorCode: errorCodes.NONE })
})

test('records that were fetched for an earlier position are not appended again', async () => {
  const cluster = await startedCluster()
  cluster.tamper = response => ({
    ...response,
    partitions: response.partitions.flatMap(result => [result, result]),
  })
  expect(await cluster.appendWithin(10, 1)).toBe(errorCodes.NONE)
  expect(cluster.log(2).logEndOffset).toBe(1)
})

test('a rejection that arrives after the next election does not end the fetching of its partition (B17)', async () => {
  const cluster = await clusterWithRecord()
  await cluster.clock.run(2 * highWatermarkLingerMs)
  // Broker 1 is elected again and rejects the delayed fetch of broker 2, which has the old epoch.
  // That response is delayed.
  const slow = Promise.withResolvers<void>()
  let rejections = 0
  cluster.tamper = async (response, to) => {
    if (to === 2 && response.partitions.some(({ errorCode }) => errorCode !== errorCodes.NONE)) {
      rejections++
      await slow.promise
    }
    return response
  }
  const news: (() => void)[] = []
  cluster.node(2).held = news
  cluster.elect(1)
  await cluster.clock.run(600)
  expect(rejections).toBe(1)
  for (const deliver of news) deliver()
  await cluster.clock.run(10)
  slow.resolve()
  await cluster.clock.run(10)
  expect(await cluster.appendWithin(10, 1)).toBe(errorCodes.NONE)
  expect(cluster.log(2).logEndOffset).toBe(2)
})

test('a follower below the log start of its leader restarts its log there', async () => {
  const cluster = await startedCluster()
  cluster.node(3).isCutOff = true
  cluster.controller.fence(3)
  for (let count = 0; count < 4; count++) void cluster.append(1, { acks: 1 })
  await cluster.clock.run(20)
  cluster.log(1).incrementLogStartOffset(2)
  cluster.node(3).isCutOff = false
  cluster.controller.unfence(3)
  // The fetch in flight was lost with the link. A new leader epoch makes the follower fetch again.
  cluster.elect(1)
  await cluster.clock.run(50 + highWatermarkLingerMs)
  expect(cluster.log(3)).toMatchObject({ logStartOffset: 2, logEndOffset: 4 })
})

test('a follower truncates only what its new leader lacks, and takes no high watermark before that (B01, B05)', async () => {
  const cluster = await startedCluster()
  void cluster.append(1)
  await cluster.clock.run(1)
  // All replicas have offset 0, but only broker 1 knows that it is committed. Its offset 1 reaches
  // no follower.
  cluster.node(1).held = []
  cluster.controller.fence(1)
  expect(cluster.replica(3)).toMatchObject({ logEndOffset: 1, highWatermark: 0 })
  void cluster.append(1)
  void cluster.append(2, { records: 2 })
  await cluster.clock.run(10)
  for (const deliver of cluster.node(1).held ?? []) deliver()
  await cluster.clock.run(100)
  expect(cluster.replica(1)).toMatchObject({ logEndOffset: 3, highWatermark: 3 })
  expect(cluster.log(1).leaderEpochAt(1)).toBe(1)
  expect(cluster.node(1).phrases).toContain('follower truncated its log')
  expect(cluster.node(1).phrases).not.toContain('committed records are lost')
})

test('DeleteRecords waits until the live followers begin there, too', async () => {
  const cluster = await startedCluster()
  const appends = [1, 2, 3].map(() => watch(cluster.append(1)))
  await cluster.clock.run(10)
  expect(appends.every(({ value }) => value?.errorCode === errorCodes.NONE)).toBe(true)
  const deletion = { topicId, partition: 0, timeoutMs: 1_000 }
  const deleted = watch(cluster.node(1).manager.recordDeletions.delete({ ...deletion, offset: 2 }))
  expect(
    await cluster.node(1).manager.recordDeletions.delete({ ...deletion, offset: 4 }),
  ).toMatchObject({
    errorCode: errorCodes.OFFSET_OUT_OF_RANGE,
  })
  await cluster.clock.run(2 * highWatermarkLingerMs)
  expect(deleted.value).toEqual({ errorCode: errorCodes.NONE, lowWatermark: 2 })
  for (const { manager } of cluster.nodes)
    expect(manager.partition(topicId, 0)?.logStartOffset).toBe(2)
  expect(await cluster.read(1, 1)).toMatchObject({ errorCode: errorCodes.OFFSET_OUT_OF_RANGE })
})

// ISR

test('an unfenced replica that catches up joins the ISR through the controller', async () => {
  const cluster = await startedCluster()
  cluster.controller.fence(3)
  void cluster.append(1)
  await cluster.clock.run(10)
  expect(cluster.replica(1)?.isr).toEqual([1, 2])
  expect(runToCompletion(cluster.node(1).manager.statusInSteps()).underReplicatedPartitions).toBe(1)
  cluster.controller.unfence(3)
  await cluster.clock.run(10)
  expect(cluster.replica(1)?.isr).toEqual([1, 2, 3])
  expect(runToCompletion(cluster.node(1).manager.statusInSteps())).toMatchObject({
    underReplicatedPartitions: 0,
    isrExpands: 1,
  })
})

test('an ISR change is retried until a controller responds (B10)', async () => {
  const cluster = await startedCluster()
  cluster.controller.fence(3)
  cluster.controller.failure = new ClusterError('RPC_TIMEOUT', 'simulated')
  cluster.controller.unfence(3)
  await cluster.clock.run(3_000)
  expect(cluster.replica(1)?.isrState).toBe('pendingExpand')
  const { length } = cluster.controller.log
  expect(length).toBeGreaterThan(3)
  expect(length).toBeLessThan(15)
  cluster.controller.failure = null
  await cluster.clock.run(1_200)
  expect(cluster.replica(1)?.isr).toEqual([1, 2, 3])
})

test('the changes of many partitions go to the controller in one request', async () => {
  const cluster = await startedCluster(replicaConfig(), 20)
  cluster.controller.fence(3)
  await cluster.clock.run(10)
  cluster.controller.log.length = 0
  cluster.controller.unfence(3)
  await cluster.clock.run(100)
  expect(cluster.controller.log).toHaveLength(1)
  for (let partition = 0; partition < 20; partition++) {
    expect(cluster.replica(1, partition)?.isr).toEqual([1, 2, 3])
  }
})

test('an unresponsive follower leaves the ISR after the lag time', async () => {
  const cluster = await startedCluster()
  await cluster.cutOff(3)
  void cluster.append(1, { timeoutMs: 100_000 })
  await cluster.clock.run(46_000)
  expect(cluster.replica(1)?.isr).toEqual([1, 2])
  expect(cluster.replica(1)?.highWatermark).toBe(1)
})

// Lifecycle

test('nothing is led before the metadata has this incarnation of the broker', async () => {
  const cluster = new Cluster()
  const [node] = cluster.nodes
  const brokerEpoch = cluster.controller.register(1)
  cluster.controller.createTopic(topicId, 'orders', [[1]])
  await cluster.clock.run(200)
  expect(node!.manager.partition(topicId, 0)).toBeUndefined()
  node!.brokerEpoch = brokerEpoch
  await cluster.clock.run(20)
  expect(node!.manager.partition(topicId, 0)?.role).toBe('leader')
})

test('a broker reports its replica of a leaderless partition immediately, and repeats until there is a leader', async () => {
  const cluster = await startedCluster()
  void cluster.append(1, { records: 3 })
  await cluster.clock.run(10)
  cluster.controller.log.length = 0
  const isReported = (): unknown[] =>
    cluster.controller.log.flatMap(({ kind, request }) =>
      kind === 'reportReplicas' && (request as { brokerId: number }).brokerId === 2
        ? [request]
        : [],
    )
  cluster.elect(-1)
  await cluster.clock.run(1)
  const report = {
    topicId,
    partition: 0,
    leaderEpoch: 1,
    latestEpoch: 0,
    logStartOffset: 0,
    logEndOffset: 3,
  }
  expect(isReported()).toMatchObject([{ partitions: [{ ...report, isCorrupt: false }] }])
  // The report is repeated, because a new controller would not have it.
  await cluster.clock.run(2_100)
  expect(isReported()).toHaveLength(3)
  cluster.elect(3)
  await cluster.clock.run(5_000)
  expect(isReported()).toHaveLength(3)
})

test('a replica report includes the start offsets of its leader epochs', async () => {
  const cluster = await startedCluster()
  for (const leader of [2, 3, 1]) {
    cluster.elect(leader)
    await cluster.clock.run(200)
    if (leader !== 3) void cluster.append(leader, { records: 3 })
    await cluster.clock.run(200)
  }
  cluster.elect(-1)
  await cluster.clock.run(1)
  const { request } = cluster.controller.log.findLast(({ kind }) => kind === 'reportReplicas')
  expect(request.partitions[0].epochStarts).toEqual([
    { epoch: 1, startOffset: 0 },
    { epoch: 3, startOffset: 3 },
  ])
})

test('a deleted topic is removed from the disk, and confirmed even if the controller was unavailable', async () => {
  const cluster = await clusterWithRecord()
  cluster.controller.log.length = 0
  cluster.controller.failure = new ClusterError('NOT_CONTROLLER', 'simulated')
  const delayed = watch(cluster.read(1, 1, { maxWaitMs: 60_000 }))
  cluster.commit(...removalOfTopic(cluster))
  await cluster.clock.run(50)
  expect(delayed.value).toMatchObject({ errorCode: errorCodes.UNKNOWN_TOPIC_ID })
  expect(cluster.replica(1)).toBeUndefined()
  for (const node of cluster.nodes) expect(node.retired('delete')).toBe(1)
  cluster.controller.log.length = 0
  cluster.controller.failure = null
  await cluster.clock.run(1_000)
  expect(cluster.controller.log.filter(({ kind }) => kind === 'replicasDeleted')).toHaveLength(3)
})

test('a deletion is confirmed only when a crash cannot bring the logs back', async () => {
  const cluster = await clusterWithRecord()
  const confirmations = () =>
    cluster.controller.log.filter(({ kind }) => kind === 'replicasDeleted')
  const syncs = Promise.withResolvers<void>()
  for (const { disk } of cluster.nodes) {
    disk.writeBack()
    const sync = disk.syncDirectoryAsync.bind(disk)
    disk.syncDirectoryAsync = directory => syncs.promise.then(() => sync(directory))
  }
  cluster.commit(...removalOfTopic(cluster))
  await cluster.clock.run(1_000)
  expect(confirmations()).toHaveLength(0)
  syncs.resolve()
  await cluster.clock.run(10)
  expect(confirmations()).toHaveLength(3)
  for (const { disk } of cluster.nodes) {
    disk.crash('lose-all')
    expect(disk.list('data')).not.toContain('orders-0')
  }
})

test('a topic that was removed and created again has nothing of the old one (B72)', async () => {
  const cluster = await clusterWithRecord()
  const newId = 'againAAAAAAAAAAAAAAAAA'
  const creation = cluster.controller.topicRecords('orders', [[2, 3, 1]], newId)
  cluster.commit(...removalOfTopic(cluster), ...creation)
  await cluster.clock.run(20)
  expect(await cluster.read(2, 0, { topicId })).toMatchObject({
    errorCode: errorCodes.UNKNOWN_TOPIC_ID,
  })
  const appended = watch(cluster.append(2, { topicId: newId }))
  await cluster.clock.run(10)
  expect(appended.value).toMatchObject({ errorCode: errorCodes.NONE, baseOffset: 0 })
})

test('high watermarks are checkpointed periodically and on shutdown', async () => {
  const cluster = await startedCluster()
  void cluster.append(1)
  await cluster.clock.run(5_000)
  const { logs, manager } = cluster.node(2)
  expect(logs.highWatermark('orders', 0)).toBe(1)
  void cluster.append(1)
  await cluster.clock.run(2 * highWatermarkLingerMs)
  await manager.shutdown()
  expect(logs.highWatermark('orders', 0)).toBe(2)
})

test('a shutdown completes all delayed requests', async () => {
  const cluster = await startedCluster()
  await cluster.cutOff(2)
  const produce = watch(cluster.append(1))
  const fetch = watch(cluster.read(1, 0, { maxWaitMs: 60_000 }))
  await cluster.node(1).manager.shutdown()
  await cluster.clock.run(0)
  expect(produce.value?.errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
  expect(fetch.value?.errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
  expect(await cluster.append(1)).toMatchObject({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })
})

test('listeners are notified of elections, with the epoch, and of resignations', async () => {
  const cluster = new Cluster()
  const heard: string[] = []
  const stop = cluster.node(1).manager.onLeadership({
    onElected: (topic, partition, epoch) => heard.push(`elected ${topic}-${partition} ${epoch}`),
    onResigned: (topic, partition) => heard.push(`resigned ${topic}-${partition}`),
  })
  await cluster.start()
  cluster.elect(2)
  cluster.elect(1)
  stop()
  cluster.elect(3)
  expect(heard).toEqual(['elected orders-0 0', 'resigned orders-0', 'elected orders-0 2'])
})

test('the description of the log directory has every replica', async () => {
  const cluster = await clusterWithRecord()
  const log = cluster.log(2)
  expect(runToCompletion(await cluster.node(2).manager.logDirs().describeInSteps())).toEqual([
    {
      path: 'data',
      isCordoned: false,
      errorCode: errorCodes.NONE,
      replicas: [
        {
          topicId,
          topicName: 'orders',
          partition: 0,
          sizeBytes: log.sizeBytes,
          offsetLag: 0,
          isFuture: false,
        },
      ],
      volume: null,
    },
  ])
})
