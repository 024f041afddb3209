import { ClusterError } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import {
  type Cluster,
  replicaConfig,
  startedCluster,
  topicId,
  watch,
} from '@trimaran/test-support/replication/replica-cluster'
import { describe, expect, test } from 'vitest'

const { NONE } = errorCodes
const acksOne = { acks: 1, timeoutMs: 60_000 } as const
const change = { kind: 'partitionChange', topicId, partition: 0 } as const

const imageOf = ({ controller }: Cluster) => controller.image.topicsById.get(topicId).partitions[0]
const recorded = (cluster: Cluster) => imageOf(cluster).incompleteReplicas ?? []
const requestCount = (cluster: Cluster) => cluster.controller.count('alterPartition')
const requested = ({ controller }: Cluster) =>
  controller.log.flatMap(({ kind, request }) =>
    kind === 'alterPartition' ? request.partitions : [],
  )
const mayStop = (cluster: Cluster, mayWait = true) =>
  cluster.node(1).manager.lastCopies.prepareShutdown(mayWait)

/** The follower takes `delayMs` for each fetch response, and handles one at a time. */
function slowDown(cluster: Cluster, follower: number, delayMs: number): void {
  const { clock } = cluster
  let busyUntilMs = 0
  cluster.tamper = (response, to) => {
    if (to !== follower) return response
    busyUntilMs = Math.max(busyUntilMs, clock.monotonicMs()) + delayMs
    return new Promise(resolve => clock.wakeAt(busyUntilMs, () => resolve(response)))
  }
}

/** The followers receive no fetch response until the returned function is called. */
function stall(cluster: Cluster, ...followers: number[]): () => void {
  const { promise, resolve } = Promise.withResolvers<void>()
  cluster.tamper = (response, to) =>
    followers.includes(to) ? promise.then(() => response) : response
  return resolve
}

/** Writes a record at each interval, without waiting for the acknowledgements. */
async function trickle(cluster: Cluster, count: number, intervalMs: number): Promise<void> {
  for (let sent = 0; sent < count; sent++) await cluster.appendWithin(intervalMs, 1, acksOne)
}

/** Returns a cluster whose leader has acknowledged a record without the stalled followers. */
async function skipping(...followers: number[]) {
  const cluster = await startedCluster()
  const resume = stall(cluster, ...followers)
  expect(await cluster.appendWithin(500, 1, acksOne)).toBe(NONE)
  expect(recorded(cluster)).toEqual(followers)
  return { cluster, resume }
}

describe('recording a follower as incomplete (P29)', () => {
  test('healthy followers have each acknowledged record, even without a quorum', async () => {
    const cluster = await startedCluster()
    cluster.controller.failure = new ClusterError('NOT_CONTROLLER', 'no quorum')
    expect(await cluster.appendWithin(10, 1, acksOne)).toBe(NONE)
    expect([2, 3].map(id => cluster.log(id).logEndOffset)).toEqual([1, 1])
    expect(requestCount(cluster)).toBe(0)
  })

  test('a stalled follower is skipped only once the metadata of the leader lists it', async () => {
    const cluster = await startedCluster()
    stall(cluster, 3)
    const held = (cluster.node(1).held = [])
    const appended = watch(cluster.append(1, acksOne))
    await cluster.clock.run(3_000)
    expect([recorded(cluster), appended.value, requestCount(cluster)]).toEqual([[3], undefined, 1])
    for (const deliver of held) deliver()
    await cluster.clock.run(1)
    expect(appended.value?.errorCode).toBe(NONE)
    expect(imageOf(cluster).isr).toEqual([1, 2, 3])
  })

  test('without a quorum, a record waits for a stalled follower', async () => {
    const cluster = await startedCluster()
    stall(cluster, 3)
    cluster.controller.failure = new ClusterError('NOT_CONTROLLER', 'no quorum')
    const appended = watch(cluster.append(1, acksOne))
    await cluster.clock.run(5_000)
    expect(appended.value).toBeUndefined()
    cluster.controller.failure = null
    await cluster.clock.run(1_500)
    expect([appended.value?.errorCode, recorded(cluster)]).toEqual([NONE, [3]])
  })

  test('a controller that ignores the list is asked once a second, and nobody is skipped', async () => {
    const cluster = await startedCluster()
    cluster.controller.ignoresIncomplete = true
    const resume = stall(cluster, 3)
    const appended = watch(cluster.append(1, acksOne))
    await trickle(cluster, 100, 50)
    expect(appended.value).toBeUndefined()
    expect(requestCount(cluster)).toBeLessThanOrEqual(5)
    resume()
    await cluster.clock.run(10)
    expect(appended.value?.errorCode).toBe(NONE)
  })

  test('an ELR member is recorded before a record is acknowledged without it', async () => {
    const cluster = await startedCluster()
    await cluster.cutOff(2, 3)
    cluster.controller.fence(2)
    cluster.controller.fence(3)
    cluster.commit({ ...change, elr: [3] })
    cluster.controller.failure = new ClusterError('NOT_CONTROLLER', 'no quorum')
    expect(await cluster.appendWithin(1_000, 1, acksOne)).toBeUndefined()
    cluster.controller.failure = null
    expect(await cluster.appendWithin(1_500, 1, acksOne)).toBe(NONE)
    expect(recorded(cluster)).toEqual([3])
  })

  test('acks.one.wait.for.followers=false acknowledges at once, and records nobody', async () => {
    const cluster = await startedCluster({ ...replicaConfig(), acksOneWaitsForFollowers: false })
    stall(cluster, 2, 3)
    expect(await cluster.appendWithin(1, 1, acksOne)).toBe(NONE)
    await cluster.clock.run(2_000)
    expect(requestCount(cluster)).toBe(0)
  })
})

describe('withdrawing the entry (P29)', () => {
  test('a follower that has caught up is withdrawn, and awaited again', async () => {
    const { cluster, resume } = await skipping(3)
    resume()
    await cluster.clock.run(10)
    expect([recorded(cluster), requestCount(cluster)]).toEqual([[], 2])
    stall(cluster, 3)
    expect(await cluster.appendWithin(100, 1, acksOne)).toBeUndefined()
  })

  test('the follower is awaited from the proposal on, which may commit after a rejection', async () => {
    const { cluster, resume } = await skipping(3)
    const { controller } = cluster
    const decide = controller.overrides.alterPartition
    const attempts = []
    controller.overrides.alterPartition = request => {
      attempts.push(request)
      const errorCode = errorCodes.INELIGIBLE_REPLICA
      const partitions = request.partitions.map(each => ({ ...each, errorCode }))
      return { errorCode: NONE, errorMessage: null, partitions }
    }
    resume()
    await cluster.clock.run(10)
    expect(attempts[0].partitions[0].incomplete).toEqual({ replicas: [] })
    stall(cluster, 3)
    const appended = watch(cluster.append(1, acksOne))
    await cluster.clock.run(3_000)
    expect([recorded(cluster), appended.value]).toEqual([[3], undefined])
    decide(attempts[0])
    await cluster.clock.run(10)
    expect([recorded(cluster), appended.value]).toEqual([[], undefined])
    controller.overrides.alterPartition = decide
    await cluster.clock.run(1_500)
    expect([recorded(cluster), appended.value?.errorCode]).toEqual([[3], NONE])
  })

  test('a slow episode costs one quorum write at its start, and one at its end', async () => {
    const cluster = await startedCluster()
    slowDown(cluster, 3, 80)
    await trickle(cluster, 100, 300)
    expect([recorded(cluster), requestCount(cluster)]).toEqual([[3], 1])
    expect(await cluster.appendWithin(10, 1, acksOne)).toBe(NONE)
    await cluster.clock.run(11_000)
    expect([recorded(cluster), requestCount(cluster)]).toEqual([[], 2])
  })

  test('a reassignment to a slow follower does not wait for the producers to pause', async () => {
    const cluster = await startedCluster()
    const { clock } = cluster
    cluster.tamper = (response, to) =>
      to === 3
        ? new Promise(resolve => clock.wakeAt(clock.monotonicMs() + 80, () => resolve(response)))
        : response
    await trickle(cluster, 100, 30)
    expect(recorded(cluster)).toEqual([3])
    cluster.commit({ ...change, removingReplicas: [1, 2] })
    // The real controller completes the reassignment with the withdrawal, so this one stops there.
    cluster.controller.failure = new ClusterError('NOT_CONTROLLER', 'no quorum')
    await trickle(cluster, 50, 30)
    expect(requested(cluster).at(-1).incomplete).toEqual({ replicas: [] })
  })

  test('a reassignment to a hung follower does not block acks=1', async () => {
    const { cluster } = await skipping(3)
    cluster.commit({ ...change, removingReplicas: [1, 2] })
    await cluster.clock.run(2_000)
    expect(await cluster.appendWithin(10, 1, acksOne)).toBe(NONE)
  })
})

describe('a slow follower that the ISR needs', () => {
  /** Follower 3 receives one batch every 300 ms, and follower 2 is down. */
  async function outrunFollower(isr: number[]): Promise<Cluster> {
    const limits = { replicaFetchMaxBytes: 1, replicaLagTimeMaxMs: 2_000 }
    const cluster = await startedCluster({ ...replicaConfig(), ...limits })
    await cluster.cutOff(2)
    cluster.controller.fence(2)
    const resume = stall(cluster, 3)
    cluster.commit({ ...change, isr })
    await trickle(cluster, 10, 50)
    slowDown(cluster, 3, 300)
    resume()
    return cluster
  }

  test('joins while it is incomplete, so that consumers advance', async () => {
    const cluster = await outrunFollower([1])
    await trickle(cluster, 40, 50)
    expect(imageOf(cluster)).toMatchObject({ isr: [1, 3], incompleteReplicas: [3] })
    expect(cluster.log(3).logEndOffset).toBeLessThan(50)
    expect(cluster.replica(1).highWatermark).toBeGreaterThan(0)
  })

  test('is not removed while it advances, so acks=all is not rejected', async () => {
    const cluster = await outrunFollower([1, 3])
    await trickle(cluster, 160, 50)
    expect(cluster.log(3).logEndOffset).toBeLessThan(100)
    const appended = watch(cluster.append(1, { timeoutMs: 120_000 }))
    await cluster.clock.run(60_000)
    expect(appended.value?.errorCode).toBe(NONE)
    expect(requested(cluster).filter(({ newIsr }) => newIsr.length === 1)).toEqual([])
  })

  test('is removed once it stops advancing', async () => {
    const cluster = await outrunFollower([1, 3])
    await trickle(cluster, 20, 50)
    stall(cluster, 3)
    await trickle(cluster, 60, 1_000)
    expect(requested(cluster).map(({ newIsr }) => newIsr.length)).toContain(1)
  })
})

describe('a stopping leader (P29)', () => {
  test('keeps its last complete follower, and still skips the other one', async () => {
    const { cluster } = await skipping(3)
    expect(mayStop(cluster)).toBe(true)
    expect(await cluster.appendWithin(10, 1, acksOne)).toBe(NONE)
    stall(cluster, 2, 3)
    expect(await cluster.appendWithin(2_000, 1, acksOne)).toBeUndefined()
    expect(recorded(cluster)).toEqual([3])
  })

  test('acknowledges nothing further until a follower has caught up', async () => {
    const { cluster, resume } = await skipping(2, 3)
    expect(mayStop(cluster)).toBe(false)
    expect(await cluster.appendWithin(1_000, 1, acksOne)).toBeUndefined()
    resume()
    await cluster.clock.run(10)
    expect([recorded(cluster), mayStop(cluster)]).toEqual([[], true])
  })

  test('warns if it has to stop with the only complete copy', async () => {
    const { cluster } = await skipping(2, 3)
    expect(mayStop(cluster, false)).toBe(true)
    expect(cluster.node(1).phrases).toContain('stopping with the only complete copy')
  })
})
