import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterError } from '@trimaran/common'
import type { StartClusterOptions } from './index.ts'
import type { Lease } from './cluster-provider.ts'
import { Loan } from './loan.ts'
import { consumerErrors, type LocalCluster, startCluster } from './local-cluster.ts'

/** Brokers notice a closed connection only a moment later. */
const disconnectMsMax = 50

interface Slot {
  readonly options: StartClusterOptions
  /** Resolves when the cluster is started, or reset after the test that had it last. */
  ready: Promise<LocalCluster>
  /** The cluster while it is lent; `soon` until it is ready; null while it is free. */
  lent: LocalCluster | 'soon' | null
}

/** How a test leaves its cluster. */
interface Return {
  readonly isUnused?: boolean
  readonly hasFailed?: boolean
  /** Calls of the test that are still under way. */
  readonly calls?: readonly Promise<unknown>[]
}

/** Clusters that tests take for a while: each finds one as new, and has it for itself. */
export class ClusterPool {
  readonly #clustersMax: number
  #slots: Slot[] = []
  /** Tests that wait because all clusters are lent, in the order in which they came. */
  #waiting: (() => void)[] = []

  /** With a maximum, tests wait for each other; 1 is one cluster for all. */
  constructor(clustersMax = Infinity) {
    if (!(clustersMax >= 1))
      throw new ClusterError('BAD_CONFIG', `clusters: ${clustersMax} is no number of clusters`)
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
      slot.lent = cluster
      return cluster
    } catch (error) {
      this.#remove(slot)
      throw error
    }
  }

  /** Lends a cluster to a test in this process. */
  async lease(options: StartClusterOptions): Promise<Lease> {
    const cluster = await this.acquire(options)
    const loan = new Loan(cluster)
    let isUnused = true
    let isOver = false
    return {
      begin: waitMs => {
        if (isOver) return loan.cluster
        isUnused = false
        cluster.endWaitsIn(waitMs)
        return loan.cluster
      },
      end: async hasFailed => {
        // By now the cluster may be that of another test.
        if (isOver) return []
        isOver = true
        const untold = hasFailed
          ? [...(consumerErrors.get(cluster)?.untold ?? []), ...loan.unfinished]
          : []
        const calls = loan.end()
        await cluster.disconnect()
        this.release(cluster, { isUnused, hasFailed: hasFailed && !isUnused, calls })
        return untold
      },
    }
  }

  /**
   * The test that gives a cluster back does not wait for its reset; the next one that takes it does. A cluster that the
   * test may still act on is replaced, since its addresses are known and its calls go on.
   */
  release(
    cluster: LocalCluster,
    { isUnused = false, hasFailed = false, calls = [] }: Return = {},
  ): void {
    const slot = this.#slots.find(({ lent }) => lent === cluster)
    if (slot === undefined) return
    if (hasFailed || calls.length > 0) {
      slot.ready = replace(cluster, slot.options)
      // A call such as `restart` may open a node after the cluster has stopped.
      if (calls.length > 0)
        Promise.allSettled([slot.ready, ...calls])
          .then(() => cluster.stop())
          .catch(() => {})
    } else if (!isUnused) slot.ready = renew(cluster, slot.options)
    // The next test that takes the cluster gets the error.
    slot.ready.catch(() => {})
    slot.lent = null
    this.#waiting.shift()?.()
  }

  async stop(): Promise<void> {
    const slots = this.#slots
    this.#slots = []
    await Promise.allSettled(slots.map(async ({ ready }) => (await ready).stop()))
  }

  /** Returns null if all clusters are lent, and there may be no more of them. */
  #claim(options: StartClusterOptions): Slot | null {
    const free = this.#slots.filter(({ lent }) => lent === null)
    const alike = free.find(slot => kindOf(slot.options) === kindOf(options))
    if (alike !== undefined) {
      alike.lent = 'soon'
      return alike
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
    const slot: Slot = { options, ready: startCluster(options), lent: 'soon' }
    this.#slots.push(slot)
    return slot
  }

  #remove(slot: Slot): void {
    this.#slots = this.#slots.filter(other => other !== slot)
    this.#waiting.shift()?.()
  }
}

const kindOf = (options: StartClusterOptions): string =>
  JSON.stringify(Object.entries(options).toSorted(([a], [b]) => (a < b ? -1 : 1)))

async function renew(cluster: LocalCluster, options: StartClusterOptions): Promise<LocalCluster> {
  await cluster.disconnect()
  const untilMs = performance.now() + disconnectMsMax
  while (!cluster.isAsStarted && performance.now() < untilMs) await sleep(disconnectMsMax / 10)
  if (cluster.isAsStarted) {
    try {
      await cluster.reset()
      return cluster
    } catch {
      // The last test has left the cluster in a state that cannot be reset, so the next one gets a new cluster.
    }
  }
  return replace(cluster, options)
}

async function replace(cluster: LocalCluster, options: StartClusterOptions): Promise<LocalCluster> {
  await cluster.stop()
  const next = await startCluster(options)
  if (options.inMemory !== false) return next
  // The directory still has the topics of the last test.
  try {
    await next.reset()
    return next
  } catch (error) {
    await next.stop()
    throw error
  }
}
