import { ClusterError, unlimitedCapacity } from '@trimaran/common'
import type { LogDirectory } from '@trimaran/log'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { Cluster, topicId } from '@trimaran/test-support/replication/replica-cluster'

/**
 * Makes the directory report a log that it could not open. The returned list is empty once that log
 * is quarantined.
 */
function corruptionAtStart(logs: LogDirectory): readonly unknown[] {
  const error = new ClusterError('CORRUPT', 'simulated')
  const readableState = {
    gaps: { needsUncleanElection: true },
    files: [{ baseOffset: 0, sizeBytes: 1000 }],
  }
  const corrupted = [
    { topicId, topicName: 'orders', partition: 0, directory: 'x', error, readableState },
  ]
  logs.corruptLog = (_topicId, partition) => corrupted.find(log => log.partition === partition)
  logs.quarantine = () => void corrupted.pop()
  return corrupted
}

test('a replica that is offline due to corruption serves again after an unclean election', async () => {
  const cluster = new Cluster()
  await cluster.start([[1]])
  await cluster.appendWithin(10, 1)
  cluster.log(1).appendAsLeader = () => {
    throw new ClusterError('CORRUPT', 'simulated')
  }
  await cluster.appendWithin(10, 1)
  expect(cluster.replica(1)?.role).toBe('offline')
  cluster.commit({
    kind: 'partitionChange',
    topicId,
    partition: 0,
    leader: 1,
    isr: [1],
    recovering: true,
  })
  await cluster.clock.run(10)
  expect(await cluster.append(1, { acks: 1 })).toMatchObject({
    errorCode: errorCodes.NONE,
    baseOffset: 1,
  })
})

test('a corrupt replica stays offline while it is in the ISR, and is rebuilt once it is not', async () => {
  const cluster = new Cluster()
  const { logs, manager } = cluster.node(3)
  const corrupted = corruptionAtStart(logs)
  cluster.controller.failure = new ClusterError('NOT_CONTROLLER', 'nobody yet')
  await cluster.start()
  await cluster.clock.run(5_000)
  expect(corrupted).toHaveLength(1)
  expect(await cluster.read(3, 0, { allowFollower: true })).toMatchObject({
    errorCode: errorCodes.KAFKA_STORAGE_ERROR,
  })
  void cluster.append(1, { acks: 1 })
  cluster.controller.failure = null
  // This is well within replica.lag.time.max.ms: the replica does not wait until the leader misses
  // it.
  await cluster.clock.run(10_000)
  expect(corrupted).toEqual([])
  expect(manager.partition(topicId, 0)).toMatchObject({ role: 'follower', logEndOffset: 1 })
  expect(cluster.replica(1)?.isr).toEqual([1, 2, 3])
})

test('a replica that is elected with a corrupt log resigns', async () => {
  const cluster = new Cluster()
  const corrupted = corruptionAtStart(cluster.node(1).logs)
  await cluster.start()
  await cluster.clock.run(1_000)
  expect(cluster.replica(2)).toMatchObject({
    role: 'leader',
    isr: [2, 3, 1],
  })
  expect(corrupted).toEqual([])
})

test('a log that cannot be opened is rebuilt only once a second copy fits', async () => {
  const cluster = new Cluster()
  const { logs, manager } = cluster.node(3)
  const corrupted = corruptionAtStart(logs)
  const diskCapacity = { ...unlimitedCapacity, availableBytesFor: () => 999 }
  Object.assign(logs.context, { diskCapacity })
  await cluster.start()
  await cluster.clock.run(30_000)
  expect(corrupted).toHaveLength(1)
  expect(cluster.replica(1)?.isr).toEqual([1, 2])
  expect(manager.warnings()).toEqual([
    expect.stringMatching(/no space for a second copy.* Affected partitions: orders-0\.$/),
  ])
  diskCapacity.availableBytesFor = () => 1000
  await cluster.clock.run(5_000)
  expect(corrupted).toEqual([])
  expect(cluster.replica(1)?.isr).toEqual([1, 2, 3])
  expect(manager.warnings()).toEqual([])
})
