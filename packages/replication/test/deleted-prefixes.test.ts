import { ClusterError } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import {
  type Cluster,
  replicaConfig,
  startedCluster,
  topicId,
} from '@trimaran/test-support/replication/replica-cluster'

const startsOf = (cluster: Cluster) => cluster.nodes.map(({ id }) => cluster.log(id).logStartOffset)
const straysOf = (cluster: Cluster) =>
  cluster.nodes.flatMap(({ logs }) => [...logs.strayDirectories()])
const warningsOf = (cluster: Cluster) => cluster.nodes.flatMap(({ manager }) => manager.warnings())

async function append(cluster: Cluster, count: number): Promise<Cluster> {
  for (let at = 0; at < count; at++) await cluster.appendWithin(600, 1)
  return cluster
}

/** Fails the broker's fetches, until the returned function is called. */
async function disconnect(cluster: Cluster, id: number): Promise<() => void> {
  const fetch = cluster.fetch.bind(cluster)
  cluster.fetch = (from, ...rest) =>
    from.id === id
      ? Promise.reject(new ClusterError('RPC_UNAVAILABLE', 'no link'))
      : fetch(from, ...rest)
  await cluster.clock.run(600)
  return () => void (cluster.fetch = fetch)
}

/** Puts the logs in the state of a startup that found segments missing, and elects broker 1. */
function erase(cluster: Cluster, starts: number[], isr = [1, 2, 3]): void {
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, leader: -1, isr })
  for (const { id, logs } of cluster.nodes) {
    cluster.log(id).incrementLogStartOffset(starts[id - 1])
    logs.missingPrefixes.setIntentionallyDeletedBelow(cluster.log(id), 0)
  }
  cluster.elect(1)
}

test('a leader without its prefix serves no client, and transfers leadership to a replica with it', async () => {
  const cluster = await append(await startedCluster(), 4)
  const elected = []
  cluster.node(1).manager.onLeadership({ onElected: topic => elected.push(topic), onResigned() {} })
  erase(cluster, [2, 0, 0])
  for (const result of await Promise.all([cluster.read(1, 0), cluster.append(1, { acks: 1 })]))
    expect(result.errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
  await cluster.clock.run(2_000)
  expect(cluster.replica(2)).toMatchObject({ role: 'leader', isr: { length: 3 } })
  expect([startsOf(cluster), straysOf(cluster), elected]).toEqual([[2, 0, 0], [], []])
  expect(warningsOf(cluster)).toEqual([expect.stringContaining('lacks the oldest records of 1 of')])
  expect(warningsOf(cluster)[0]).not.toContain('orders')
  void cluster
    .node(2)
    .manager.recordDeletions.delete({ topicId, partition: 0, offset: 2, timeoutMs: 1_000 })
  await cluster.clock.run(2_000)
  expect([startsOf(cluster), warningsOf(cluster)]).toEqual([[2, 2, 2], []])
})

test.each([
  ['quarantines the last copy of a prefix', [0, 2, 2], [{ reason: 'moved' }]],
  ['deletes a log whose prefix another replica has', [0, 0, 2], []],
])('a reassignment %s', async (_, starts, strays) => {
  const cluster = await append(await startedCluster(), 4)
  erase(cluster, starts)
  await cluster.clock.run(2_000)
  const replicas = [2, 3]
  cluster.commit({
    kind: 'partitionChange',
    topicId,
    partition: 0,
    leader: 2,
    isr: replicas,
    replicas,
  })
  await cluster.clock.run(2_000)
  expect(straysOf(cluster)).toMatchObject(strays)
})

test.each([
  ['quarantines a prefix that its leader lacks', [2, 2, 0], [{ reason: 'moved' }]],
  ['deletes a log that starts where its leader does', [2, 0, 2], []],
])('without a leadership transfer, a removed follower %s', async (_, starts, strays) => {
  const cluster = await append(await startedCluster(), 4)
  cluster.controller.ignoresSuccessor = true
  erase(cluster, starts)
  await cluster.clock.run(2_000)
  // Broker 1 has stopped transferring leadership, as it also does if the successor's disk is full
  // or hung.
  cluster.elect(1)
  await cluster.clock.run(2_000)
  expect(cluster.replica(3).role).toBe('follower')
  const replicas = [1, 2]
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, isr: replicas, replicas })
  await cluster.clock.run(2_000)
  expect(straysOf(cluster)).toMatchObject(strays)
})

test.each([
  ['learns of its removal after a failed fetch', false],
  ['is removed before its first fetch in a new leader epoch', true],
])('a follower that %s keeps the last copy of a prefix', async (_, changesEpoch) => {
  const cluster = await append(await startedCluster(), 4)
  cluster.controller.ignoresSuccessor = true
  erase(cluster, [2, 2, 0])
  await cluster.clock.run(2_000)
  cluster.elect(1)
  await cluster.clock.run(2_000)
  const held = (cluster.node(3).held = [])
  if (changesEpoch) cluster.elect(1)
  const replicas = [1, 2]
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, isr: replicas, replicas })
  if (!changesEpoch) await cluster.clock.run(2_000)
  for (const deliver of held) deliver()
  await cluster.clock.run(2_000)
  expect(straysOf(cluster)).toMatchObject([{ reason: 'moved' }])
})

test.each([1, 2])(
  'a leader that is removed right after the election of broker %i keeps the last copy of a prefix',
  async leader => {
    const cluster = await append(await startedCluster(), 4)
    erase(cluster, [0, 2, 2])
    await cluster.clock.run(2_000)
    cluster.elect(leader)
    const replicas = [2, 3]
    const change = { leader: 2, isr: replicas, replicas }
    cluster.commit({ kind: 'partitionChange', topicId, partition: 0, ...change })
    await cluster.clock.run(2_000)
    expect(straysOf(cluster)).toMatchObject([{ reason: 'moved' }])
  },
)

test('a prefix that every replica lacks is reported once as lost', async () => {
  const cluster = await append(await startedCluster(), 4)
  erase(cluster, [2, 2, 2])
  await cluster.clock.run(2_000)
  expect(await cluster.appendWithin(600, 1)).toBe(errorCodes.NONE)
  expect(cluster.node(1).emitted).toMatchObject([
    { kind: 'replica.salvaged', cost: { lostRecords: 2 } },
  ])
  expect([straysOf(cluster), warningsOf(cluster)]).toEqual([[], []])
})

test('a replica that returns with the last copy keeps it, and then leads', async () => {
  const cluster = await append(await startedCluster(), 4)
  const reconnect = await disconnect(cluster, 2)
  erase(cluster, [2, 0, 2], [1, 3])
  await cluster.clock.run(1_000)
  expect(await cluster.appendWithin(600, 1)).toBe(errorCodes.NONE)
  reconnect()
  await cluster.clock.run(5_000)
  expect(startsOf(cluster)).toEqual([2, 0, 2])
  expect(cluster.replica(2).role).toBe('leader')
})

test('a replica that ends within the missing prefix quarantines its records', async () => {
  const cluster = await append(await startedCluster(), 1)
  const reconnect = await disconnect(cluster, 2)
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, isr: [1, 3] })
  erase(await append(cluster, 3), [2, 0, 2], [1, 3])
  reconnect()
  await cluster.clock.run(5_000)
  expect(straysOf(cluster)).toMatchObject([{ reason: 'cut', firstOffset: 0, endOffset: 1 }])
  expect(cluster.replica(2).logEndOffset).toBe(4)
})

test('a replica that ends exactly at the end of the missing prefix keeps its records', async () => {
  const cluster = await append(await startedCluster(), 2)
  const reconnect = await disconnect(cluster, 2)
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, isr: [1, 3] })
  // The remaining records are in a later epoch, so they say nothing about broker 2's log.
  cluster.elect(1)
  await append(cluster, 2)
  for (const id of [1, 3])
    cluster.node(id).logs.missingPrefixes.dropManuallyDeleted(cluster.log(id), 2)
  reconnect()
  await cluster.clock.run(5_000)
  expect([startsOf(cluster), straysOf(cluster)]).toEqual([[2, 0, 2], []])
  expect(cluster.replica(2)).toMatchObject({ role: 'leader', logEndOffset: 4 })
})

test('a diverged replica that ends at the end of the missing prefix resets its log', async () => {
  const cluster = await append(await startedCluster(), 1)
  const reconnectOthers = [await disconnect(cluster, 2), await disconnect(cluster, 3)]
  void cluster.append(1, { acks: 1 })
  await cluster.clock.run(100)
  expect(cluster.nodes.map(({ id }) => cluster.log(id).logEndOffset)).toEqual([2, 1, 1])
  for (const reconnect of reconnectOthers.reverse()) reconnect()
  const disconnecting = disconnect(cluster, 1)
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, leader: 2, isr: [2, 3] })
  const reconnect = await disconnecting
  await cluster.appendWithin(2_000, 2)
  cluster.elect(2)
  await cluster.appendWithin(2_000, 2)
  for (const id of [2, 3])
    cluster.node(id).logs.missingPrefixes.dropManuallyDeleted(cluster.log(id), 2)
  reconnect()
  await cluster.clock.run(5_000)
  expect(cluster.replica(1)).toMatchObject({ logStartOffset: 2, logEndOffset: 3 })
  expect(straysOf(cluster)).toContainEqual(expect.objectContaining({ firstOffset: 0 }))
})

test('a consumer is not sent to the end of an epoch inside the missing prefix', async () => {
  const cluster = await append(await startedCluster(), 1)
  cluster.elect(1)
  await append(cluster, 3)
  for (const { id, logs } of cluster.nodes)
    logs.missingPrefixes.dropManuallyDeleted(cluster.log(id), 2)
  await cluster.clock.run(2_000)
  const { leader } = cluster.replica(1)
  const request = { topicId, partition: 0, currentLeaderEpoch: -1, leaderEpoch: 0 }
  expect(cluster.node(leader).manager.reads.offsetForLeaderEpoch(request).endOffset).toBe(2)
  const readAt = offset => cluster.read(leader, offset, { lastFetchedEpoch: 0 })
  expect(await readAt(2)).toMatchObject({ errorCode: errorCodes.NONE, diverging: null })
  expect((await readAt(3)).diverging).toEqual({ epoch: 0, endOffset: 2 })
})

test('an unreachable ISR member delays the leader only until it leaves the ISR', async () => {
  const cluster = await append(await startedCluster(), 4)
  await cluster.cutOff(2)
  erase(cluster, [2, 0, 2])
  await cluster.clock.run(1_000)
  expect((await cluster.read(1, 2)).errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
  cluster.controller.fence(2)
  expect(await cluster.appendWithin(600, 1)).toBe(errorCodes.NONE)
})

test('under a controller that ignores the successor, the partition still gets a stable leader', async () => {
  const cluster = await append(await startedCluster(), 4)
  cluster.controller.ignoresSuccessor = true
  erase(cluster, [2, 2, 0])
  await cluster.clock.run(5_000)
  const { leader, leaderEpoch } = cluster.replica(1)
  expect(await cluster.appendWithin(5_000, leader)).toBe(errorCodes.NONE)
  expect([cluster.replica(1).leaderEpoch, startsOf(cluster)]).toEqual([leaderEpoch, [2, 2, 0]])
})

test('a compacted log is replicated again from a replica with more', async () => {
  const cluster = await append(await startedCluster(replicaConfig({ cleanupCompact: true })), 4)
  erase(cluster, [2, 0, 0])
  await cluster.clock.run(5_000)
  expect(cluster.replica(1)).toMatchObject({ logStartOffset: 0, logEndOffset: 4 })
  expect([straysOf(cluster), warningsOf(cluster)]).toMatchObject([[{ reason: 'outdated' }], []])
})

test('a leader names no successor that it has just had recorded as incomplete (P29)', async () => {
  const cluster = await append(await startedCluster(), 4)
  await disconnect(cluster, 2)
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, isr: [1, 3] })
  cluster.tamper = () => new Promise(() => {})
  // The leader has the controller's response, but not yet the metadata that lists follower 3.
  cluster.node(1).held = []
  await cluster.appendWithin(500, 1, { acks: 1, timeoutMs: 10_000 })
  cluster.log(1).incrementLogStartOffset(2)
  cluster.node(1).logs.missingPrefixes.setIntentionallyDeletedBelow(cluster.log(1), 0)
  await cluster.appendWithin(500, 1, { acks: 1, timeoutMs: 10_000 })
  const [partition] = cluster.controller.image.topicsById.get(topicId).partitions
  expect(partition).toMatchObject({ leader: 1, incompleteReplicas: [3] })
})
