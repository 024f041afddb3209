/** A leader must not count, acknowledge or forget anything too early. */
import { ClusterError } from '@trimaran/common'
import { unconfiguredMinIsr } from '@trimaran/metadata/min-isr'
import { errorCodes, readBatchHeader } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import {
  batchOf,
  Cluster,
  replicaConfig,
  startedCluster,
  topicId,
  watch,
} from '@trimaran/test-support/replication/replica-cluster'

test('a produce to two partitions gets a response only when both are committed', async () => {
  const cluster = new Cluster()
  await cluster.start([2, 3].map(follower => [1, follower]))
  const endWrites = cluster.node(3).disk.hold('writes')
  const partitions = [0, 1].map(partition => {
    const batch = batchOf(1)
    return { topicId, partition, batch, header: readBatchHeader(batch, 0) }
  })
  const { produces } = cluster.node(1).manager
  const response = watch(produces.append({ acks: -1, timeoutMs: 1_000, partitions }))
  await cluster.clock.run(100)
  expect(cluster.replica(1, 0)?.highWatermark).toBe(1)
  expect(response.value).toBeUndefined()
  endWrites()
  await cluster.clock.run(1)
  expect(response.value?.map(each => each.errorCode)).toEqual([errorCodes.NONE, errorCodes.NONE])
})

test('the fetch offset of a follower whose log diverges commits nothing', async () => {
  const cluster = new Cluster()
  await cluster.start([[1, 2]])
  // Each broker has its own record at offset 0. Broker 1 never receives the divergence.
  cluster.tamper = () => new Promise(() => {})
  void cluster.append(1)
  cluster.node(1).held = []
  cluster.elect(2)
  void cluster.append(2)
  for (const deliver of cluster.node(1).held ?? []) deliver()
  await cluster.clock.run(100)
  expect(cluster.replica(2)).toMatchObject({ logEndOffset: 1, highWatermark: 0 })
})

test('a late first fetch of an earlier incarnation does not replace the session of the present one', async () => {
  const cluster = await startedCluster()
  const { request } = cluster.fetches[0]!
  const late = { ...request, brokerEpoch: request.brokerEpoch - 1 }
  const response = watch(cluster.node(1).manager.replicaFetches.fetch(late))
  await cluster.clock.run(1)
  expect(response.value?.sessionUnknown).toBe(true)
})

test('a rejected ISR change stays pending while an earlier attempt may still succeed', async () => {
  const cluster = await startedCluster()
  const { controller, clock } = cluster
  controller.fence(3)
  controller.failure = new ClusterError('RPC_TIMEOUT', 'simulated')
  controller.unfence(3)
  await clock.run(100)
  controller.fence(3)
  controller.failure = null
  await clock.run(5_000)
  expect(cluster.replica(1)?.isrState).toBe('pendingExpand')
  await clock.run(30_000)
  expect(cluster.replica(1)?.isrState).toBe('committed')
})

// A delta's configs are applied after its roles, so the replica's own config is still the old one.
test.for([
  { name: 'stays', fenced: [2, 3], leader: 1, minIsr: 2 },
  { name: 'changes', fenced: [3, 1], leader: 2, minIsr: 2 },
  { name: 'gets the default', fenced: [2, 3], leader: 1, minIsr: unconfiguredMinIsr },
])('P4: a raised minimum ISR applies to the change in which the leader $name', async each => {
  let minIsr = 1
  const topic = () => replicaConfig({}, minIsr).topic()
  const cluster = new Cluster({ ...replicaConfig(), topic })
  await cluster.start([[1, 2, 3]])
  minIsr = each.minIsr
  for (const id of each.fenced) cluster.controller.fence(id)
  await cluster.clock.run(100)
  const batch = batchOf(1)
  const partitions = [{ topicId, partition: 0, batch, header: readBatchHeader(batch, 0) }]
  const { produces } = cluster.node(each.leader).manager
  const response = watch(produces.append({ acks: -1, timeoutMs: 1_000, partitions }))
  await cluster.clock.run(100)
  expect(response.value).toMatchObject([{ errorCode: errorCodes.NOT_ENOUGH_REPLICAS }])
})

test('P4: a lowered minimum ISR does not apply to the ISR before the same change', async () => {
  let minIsr = 3
  const topic = () => replicaConfig({}, minIsr).topic()
  const cluster = await startedCluster({ ...replicaConfig(), topic })
  await cluster.cutOff(3)
  await cluster.appendWithin(10, 1)
  cluster.controller.fence(3)
  await cluster.clock.run(10)
  // The ISR is below the new minimum too, so the controller keeps broker 3 in the ELR.
  minIsr = 2
  cluster.controller.fence(2)
  await cluster.clock.run(10)
  expect(cluster.log(2).logEndOffset).toBe(1)
  expect(cluster.replica(1)?.highWatermark).toBe(0)
})

test('DeleteRecords times out while an unfenced follower still has the records', async () => {
  const cluster = await startedCluster()
  void cluster.append(1)
  await cluster.clock.run(100)
  await cluster.cutOff(3)
  const request = { topicId, partition: 0, offset: 1, timeoutMs: 500 }
  const response = watch(cluster.node(1).manager.recordDeletions.delete(request))
  await cluster.clock.run(500)
  expect(response.value?.errorCode).toBe(errorCodes.REQUEST_TIMED_OUT)
})

test('a checkpointed high watermark beyond the end of the log is lowered to that end', async () => {
  const cluster = new Cluster()
  cluster.node(1).logs.highWatermark = () => 7
  await cluster.start()
  expect(cluster.replica(1)).toMatchObject({ logEndOffset: 0, highWatermark: 0 })
})

test('a delayed DeleteRecords fails when the leadership ends', async () => {
  const cluster = await startedCluster()
  void cluster.append(1)
  await cluster.clock.run(100)
  const request = { topicId, partition: 0, offset: 1, timeoutMs: 500 }
  const response = watch(cluster.node(1).manager.recordDeletions.delete(request))
  cluster.elect(2)
  await cluster.clock.run(0)
  expect(response.value?.errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
})

test('a fetch that skips a session epoch is rejected, because the lost one may have named positions', async () => {
  const cluster = await startedCluster()
  const { request } = cluster.fetches.at(-1)!
  const skipping = { ...request, sessionEpoch: request.sessionEpoch + 2 }
  const response = watch(cluster.node(1).manager.replicaFetches.fetch(skipping))
  await cluster.clock.run(1)
  expect(response.value?.sessionUnknown).toBe(true)
})

test('a produce with acks=1 that waits for the disk does not fail when the ISR becomes too small', async () => {
  const cluster = await startedCluster()
  const endWrites = cluster.node(1).disk.hold('writes')
  const response = watch(cluster.append(1, { acks: 1 }))
  for (const follower of [2, 3]) cluster.controller.fence(follower)
  endWrites()
  await cluster.clock.run(1)
  expect(response.value?.errorCode).toBe(errorCodes.NONE)
})
