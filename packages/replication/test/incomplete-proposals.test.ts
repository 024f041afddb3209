import { ClusterError } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import {
  type Cluster,
  startedCluster,
  watch,
} from '@trimaran/test-support/replication/replica-cluster'
import { expect, test } from 'vitest'

const acksOne = { acks: 1, timeoutMs: 60_000 } as const

/** The follower receives no fetch response until the returned function is called. */
function stall(cluster: Cluster, follower: number): () => void {
  const { promise, resolve } = Promise.withResolvers<void>()
  cluster.tamper = (response, to) => (to === follower ? promise.then(() => response) : response)
  return resolve
}

test('a produce that waits for the disk of the leader gets no follower recorded', async () => {
  const cluster = await startedCluster()
  const { controller, clock } = cluster
  stall(cluster, 3)
  const decide = controller.overrides.alterPartition
  // Without a delay, a leader that records and withdraws in turn would never let time pass.
  controller.overrides.alterPartition = request =>
    new Promise(resolve => clock.wakeAt(clock.monotonicMs() + 10, () => resolve(decide(request))))
  const release = cluster.node(1).disk.hold('writes')
  const appended = watch(cluster.append(1, acksOne))
  await clock.run(1_000)
  expect([appended.value, controller.count('alterPartition')]).toEqual([undefined, 0])
  release()
  await clock.run(500)
  expect([appended.value?.errorCode, controller.count('alterPartition')]).toEqual([
    errorCodes.NONE,
    1,
  ])
})

test('a follower is not skipped while its withdrawal may still commit (P29)', async () => {
  const cluster = await startedCluster()
  const resume = stall(cluster, 3)
  expect(await cluster.appendWithin(500, 1, acksOne)).toBe(errorCodes.NONE)
  cluster.controller.failure = new ClusterError('NOT_CONTROLLER', 'no quorum')
  resume()
  await cluster.clock.run(10)
  stall(cluster, 3)
  expect(await cluster.appendWithin(1_000, 1, acksOne)).toBeUndefined()
})
