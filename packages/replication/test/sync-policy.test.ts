import { errorCodes } from '@trimaran/protocol'
import { expect, test, vi } from 'vitest'
import {
  Cluster,
  replicaConfig,
  startedCluster,
  topicId,
  watch,
} from '@trimaran/test-support/replication/replica-cluster'

const defaults = replicaConfig()

function configOn(machines: readonly (string | null)[], syncsOnOneMachine = true) {
  const topic = (...args: Parameters<typeof defaults.topic>) => ({
    ...defaults.topic(...args),
    syncsOnOneMachine,
  })
  return { ...defaults, topic, machines }
}

/** Starts three brokers with the default flush policy. Broker 1 leads. */
const onMachines = (...args: Parameters<typeof configOn>) => startedCluster(configOn(...args))

const syncedEnds = (cluster: Cluster) => [1, 2, 3].map(id => cluster.log(id).syncedEndOffset)

async function write(cluster: Cluster, acks: -1 | 0 | 1 = -1, leader = 1) {
  const result = watch(cluster.append(leader, { acks }))
  await cluster.clock.run(20)
  return result
}

test.each([1, 2, 3])(
  'on one machine, acks=all and the high watermark wait for the fsync of broker %i (P31)',
  async id => {
    const cluster = await onMachines(['a', 'a', 'a'])
    const endSyncs = cluster.node(id).disk.hold('syncs')
    const result = await write(cluster)
    expect(result.value).toBeUndefined()
    expect(cluster.replica(1)?.highWatermark).toBe(0)
    endSyncs()
    await cluster.clock.run(1)
    expect(result.value).toMatchObject({ errorCode: errorCodes.NONE })
    expect(syncedEnds(cluster)).toEqual([1, 1, 1])
  },
)

test.each([
  ['followers that do not name their machine', ['a', null, null]],
  ['a leader that does not know its machine', [null, 'b', 'c']],
])('acks=all is synced with %s', async (_name, machines) => {
  const cluster = await onMachines(machines)
  expect((await write(cluster)).value).toMatchObject({ errorCode: errorCodes.NONE })
  expect(syncedEnds(cluster)).toEqual([1, 1, 1])
})

test.each([
  ['an in-sync replica is on another machine', ['a', 'a', 'b'], true, -1],
  ['the topic has an explicit flush setting', ['a', 'a', 'a'], false, -1],
  ['the producer uses acks=1', ['a', 'a', 'a'], true, 1],
  ['the producer uses acks=0', ['a', 'a', 'a'], true, 0],
] as const)('nothing is synced if %s', async (_name, machines, syncs, acks) => {
  const cluster = await onMachines(machines, syncs)
  expect((await write(cluster, acks)).value).toMatchObject({ errorCode: errorCodes.NONE })
  await cluster.clock.run(5_000)
  expect(cluster.replica(1)?.highWatermark).toBe(1)
  expect(syncedEnds(cluster)).toEqual([0, 0, 0])
})

test('acks=1 does not wait for an fsync once the acks=all writes before it are synced', async () => {
  const cluster = await onMachines(['a', 'a', 'a'])
  await write(cluster)
  for (const id of [1, 2, 3]) cluster.node(id).disk.hold('syncs')
  expect((await write(cluster, 1)).value).toMatchObject({ errorCode: errorCodes.NONE })
  expect(cluster.replica(1)?.highWatermark).toBe(2)
})

test('acks=1 on the only replica waits for its write, and not for the fsync of acks=all', async () => {
  const cluster = new Cluster(configOn(['a', 'a', 'a']))
  await cluster.start([[1]])
  const { disk } = cluster.node(1)
  const endSyncs = disk.hold('syncs')
  const all = await write(cluster)
  const endWrites = disk.hold('writes')
  const one = await write(cluster, 1)
  expect(one.value).toBeUndefined()
  endWrites()
  await cluster.clock.run(1)
  expect(one.value).toMatchObject({ errorCode: errorCodes.NONE })
  expect(all.value).toBeUndefined()
  expect(cluster.replica(1)?.highWatermark).toBe(0)
  endSyncs()
  await cluster.clock.run(1)
  expect(all.value).toMatchObject({ errorCode: errorCodes.NONE })
})

test('acknowledged records are synced as soon as the ISR shrinks to one machine', async () => {
  const cluster = await onMachines(['a', 'a', 'b'])
  await write(cluster)
  cluster.node(3).isCutOff = true
  cluster.controller.fence(3)
  await cluster.clock.run(10)
  expect(syncedEnds(cluster).slice(0, 2)).toEqual([1, 1])
})

test('a waiting write is synced first if the replica on the other machine leaves', async () => {
  const cluster = await onMachines(['a', 'a', 'b'])
  await cluster.clock.run(20)
  cluster.node(3).isCutOff = true
  const endSyncs = cluster.node(1).disk.hold('syncs')
  const result = await write(cluster)
  cluster.controller.fence(3)
  await cluster.clock.run(20)
  expect(cluster.replica(1)?.isr).toEqual([1, 2])
  expect(result.value).toBeUndefined()
  endSyncs()
  await cluster.clock.run(1)
  expect(result.value).toMatchObject({ errorCode: errorCodes.NONE })
})

test.each([
  [
    ['a', 'b', 'b'],
    [0, 1, 1],
  ],
  [
    ['a', 'b', 'c'],
    [0, 0, 0],
  ],
])('after a failover on machines %j, the logs are synced to %j', async (machines, expected) => {
  const cluster = await onMachines(machines)
  await write(cluster)
  cluster.node(1).isCutOff = true
  cluster.controller.fence(1)
  await cluster.clock.run(20)
  expect(syncedEnds(cluster)).toEqual(expected)
})

test('a follower that returns syncs its log before it joins the ISR', async () => {
  const cluster = await onMachines(['a', 'a', 'a'])
  const endSyncs = cluster.node(3).disk.hold('syncs')
  cluster.controller.fence(3)
  await cluster.clock.run(20)
  expect((await write(cluster)).value).toMatchObject({ errorCode: errorCodes.NONE })
  cluster.controller.unfence(3)
  await cluster.clock.run(5_000)
  expect(cluster.log(3).logEndOffset).toBe(1)
  expect(cluster.replica(1)?.isr).toEqual([1, 2])
  endSyncs()
  await cluster.clock.run(100)
  expect(cluster.replica(1)?.isr).toEqual([1, 2, 3])
})

test('a covered transaction write is synced on all replicas, on any machines', async () => {
  const machines = ['a', 'b', 'c']
  const cluster = await startedCluster({
    ...defaults,
    machines,
    isSyncedTransactionWrite: () => true,
  })
  expect((await write(cluster)).value).toMatchObject({ errorCode: errorCodes.NONE })
  expect(syncedEnds(cluster)).toEqual([1, 1, 1])
})

test('a replica on another machine does not count while a reassignment may remove it', async () => {
  const cluster = await onMachines(['a', 'a', 'b'])
  await write(cluster)
  const { topicId } = cluster.log(1)
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, removingReplicas: [3] })
  await write(cluster)
  expect(syncedEnds(cluster)).toEqual([2, 2, 2])
})

test('no unsynced write is committed until the sync marker is gone', async () => {
  const syncMarker = { mayExist: true, create: vi.fn<() => void>(), revoke: vi.fn<() => void>() }
  const cluster = await startedCluster({ ...configOn(['a', 'a', 'b']), syncMarker })
  expect(syncMarker.revoke).not.toHaveBeenCalled()
  await write(cluster)
  expect(syncMarker.revoke).toHaveBeenCalled()
  syncMarker.mayExist = false
  expect((await write(cluster)).value).toMatchObject({ errorCode: errorCodes.NONE })
  expect(syncedEnds(cluster)).toEqual([1, 1, 1])
})

test('a topic that opts out removes the marker early, so that its first write needs no sync', async () => {
  const syncMarker = { mayExist: true, create() {}, revoke: () => (syncMarker.mayExist = false) }
  const cluster = await startedCluster({ ...configOn(['a', 'a', 'a'], false), syncMarker })
  expect(syncMarker.mayExist).toBe(false)
  expect((await write(cluster)).value).toMatchObject({ errorCode: errorCodes.NONE })
  expect(syncedEnds(cluster)).toEqual([0, 0, 0])
})

test('a follower syncs even if the response that asks for it is for an outdated fetch', async () => {
  const cluster = await onMachines(['a', 'a', 'b'])
  await write(cluster)
  await cluster.clock.run(1_000)
  const arrival = Promise.withResolvers<void>()
  cluster.tamper = response => arrival.promise.then(() => response)
  cluster.node(3).isCutOff = true
  cluster.controller.fence(3)
  await cluster.clock.run(1)
  // A config change makes the follower fetch again while the response is in transit.
  cluster.commit({
    kind: 'config',
    resourceType: 'broker',
    resourceName: '',
    key: 'any',
    value: '1',
  })
  await cluster.clock.run(1)
  arrival.resolve()
  await cluster.clock.run(5_000)
  expect(syncedEnds(cluster).slice(0, 2)).toEqual([1, 1])
})

test('after a kill, no consumer takes the checkpoint for the end while the log is synced', async () => {
  const config = configOn(['a', 'a', 'a'])
  const killed = new Cluster(config)
  await killed.start([[1]])
  await write(killed, 1)
  const cluster = new Cluster(config, killed)
  // A log whose topic is not in a broker's first metadata is a stray.
  const publishers = cluster.controller.publishers.splice(0)
  for (const node of cluster.nodes) node.brokerEpoch = cluster.controller.register(node.id)
  cluster.controller.publishers.push(...publishers)
  const endSyncs = cluster.node(1).disk.hold('syncs')
  cluster.controller.createTopic(topicId, 'orders', [[1]])
  await cluster.clock.run(10)

  const brief = watch(cluster.read(1, 0, { maxWaitMs: 10 }))
  const waiting = watch(cluster.read(1, 0, { maxWaitMs: 500 }))
  await cluster.clock.run(100)
  expect(brief.value).toMatchObject({
    errorCode: errorCodes.OFFSET_NOT_AVAILABLE,
    highWatermark: -1,
  })
  expect(waiting.value).toBeUndefined()
  endSyncs()
  await cluster.clock.run(10)
  expect(waiting.value).toMatchObject({ errorCode: errorCodes.NONE, highWatermark: 1 })
})
