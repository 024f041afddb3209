import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterError } from '@trimaran/common'
import type { StartClusterOptions } from '../index.ts'
import type { Lease } from './cluster-provider.ts'
import { ClusterGuard } from './cluster-guard.ts'
import { internals } from '../cluster/internals.ts'
import { consumerErrors, type LocalCluster, startCluster } from '../local-cluster.ts'

/** How long to wait for the brokers to detect closed client connections. */
const disconnectTimeoutMs = 50

interface Slot {
  readonly options: StartClusterOptions
  /** Resolves when the cluster has started, or has been reset after the previous test. */
  ready: Promise<LocalCluster>
  /**
   * The cluster while it is leased, `reserved` while a test waits for it to be ready, and null
   * while it is free.
   */
  leased: LocalCluster | 'reserved' | null
}

/** The state in which a test releases its cluster. */
interface ReleaseState {
  readonly isUnused?: boolean
  readonly hasFailed?: boolean
  /** The test's pending calls. */
  readonly calls?: readonly Promise<unknown>[]
}

/** A pool of reusable clusters. Each test gets exclusive use of a clean one. */
export class ClusterPool {
  readonly #clustersMax: number
  #slots: Slot[] = []
  /** Tests waiting for a free cluster, in FIFO order. */
  #waiting: (() => void)[] = []

  /**
   * Tests queue once `clustersMax` clusters are in use. With 1, all tests take turns on one
   * cluster.
   */
  constructor(clustersMax = Infinity) {
    if (!(clustersMax >= 1))
      throw new ClusterError('BAD_CONFIG', `clusters must be at least 1, got ${clustersMax}`)
    this.#clustersMax = clustersMax
  }

  async acquire(options: StartClusterOptions = {}): Promise<LocalCluster> {
    let slot = this.#claim(options)
    while (slot === null) {
      await new Promise<void>(resolve => this.#waiting.push(resolve))
      slot = this.#claim(options)
    }
    try {
      const cluster = await slot.ready
      slot.leased = cluster
      return cluster
    } catch (error) {
      this.#remove(slot)
      throw error
    }
  }

  /** Leases a cluster to a test in this process. */
  async lease(options: StartClusterOptions): Promise<Lease> {
    const cluster = await this.acquire(options)
    const guard = new ClusterGuard(cluster)
    let isUnused = true
    let hasEnded = false
    return {
      assertions: guard.unawaited,
      takeUnfiredFaults: async () => guard.takeUnfiredFaults(),
      begin: waitMs => {
        if (hasEnded) return guard.cluster
        isUnused = false
        cluster.endWaitsIn(waitMs)
        return guard.cluster
      },
      end: async hasFailed => {
        // The cluster may already belong to another test.
        if (hasEnded) return []
        hasEnded = true
        const unreported = hasFailed
          ? [...(consumerErrors.get(cluster)?.unreported ?? []), ...guard.pendingCallReports]
          : []
        const calls = guard.end()
        await cluster.disconnect()
        this.release(cluster, { isUnused, hasFailed: hasFailed && !isUnused, calls })
        return unreported
      },
    }
  }

  /**
   * Releases a cluster and resets it in the background; the next `acquire` waits for the reset. A
   * cluster that the test may still be using is replaced, because the test has its addresses and
   * may have pending calls.
   */
  release(
    cluster: LocalCluster,
    { isUnused = false, hasFailed = false, calls = [] }: ReleaseState = {},
  ): void {
    const slot = this.#slots.find(({ leased }) => leased === cluster)
    if (slot === undefined) return
    if (hasFailed || calls.length > 0) {
      slot.ready = replace(cluster, slot.options)
      // A call such as `restart` may open a node after the cluster has stopped.
      if (calls.length > 0)
        Promise.allSettled([slot.ready, ...calls])
          .then(() => cluster.stop())
          .catch(() => {})
    } else if (!isUnused) slot.ready = resetOrReplace(cluster, slot.options)
    // The next test that takes the cluster gets the error.
    slot.ready.catch(() => {})
    slot.leased = null
    this.#waiting.shift()?.()
  }

  async stop(): Promise<void> {
    const slots = this.#slots
    this.#slots = []
    await Promise.allSettled(slots.map(async ({ ready }) => (await ready).stop()))
  }

  /** Returns null if all clusters are leased and the pool is full. */
  #claim(options: StartClusterOptions): Slot | null {
    const free = this.#slots.filter(({ leased }) => leased === null)
    const matching = free.find(slot => optionsKey(slot.options) === optionsKey(options))
    if (matching !== undefined) {
      matching.leased = 'reserved'
      return matching
    }
    if (this.#slots.length >= this.#clustersMax) {
      const [other] = free
      if (other === undefined) return null
      this.#remove(other)
      other.ready.then(
        cluster => cluster.stop(),
        () => {},
      )
    }
    const slot: Slot = { options, ready: startPooled(options), leased: 'reserved' }
    this.#slots.push(slot)
    return slot
  }

  #remove(slot: Slot): void {
    this.#slots = this.#slots.filter(other => other !== slot)
    this.#waiting.shift()?.()
  }
}

const optionsKey = (options: StartClusterOptions): string =>
  JSON.stringify(Object.entries(options).toSorted(([a], [b]) => (a < b ? -1 : 1)))

async function resetOrReplace(
  cluster: LocalCluster,
  options: StartClusterOptions,
): Promise<LocalCluster> {
  await cluster.disconnect()
  const deadlineMs = performance.now() + disconnectTimeoutMs
  // `reset` is sufficient only if the cluster has its original nodes and voters, and no connected
  // clients (`isAsStarted`).
  while (!cluster.isAsStarted && performance.now() < deadlineMs)
    await sleep(disconnectTimeoutMs / 10)
  if (cluster.isAsStarted) {
    try {
      await cluster.reset()
      return cluster
    } catch {
      // The previous test left the cluster in a state that cannot be reset, so replace it.
    }
  }
  return replace(cluster, options)
}

async function startPooled(options: StartClusterOptions): Promise<LocalCluster> {
  const cluster = await startCluster(options)
  // The pool stops its clusters, so a test that only waits has not forgotten to.
  internals.get(cluster)?.cancelUnstoppedWarning()
  return cluster
}

async function replace(cluster: LocalCluster, options: StartClusterOptions): Promise<LocalCluster> {
  await cluster.stop()
  const next = await startPooled(options)
  if (options.inMemory !== false) return next
  // The directory still contains the previous test's topics.
  try {
    await next.reset()
    return next
  } catch (error) {
    await next.stop()
    throw error
  }
}
