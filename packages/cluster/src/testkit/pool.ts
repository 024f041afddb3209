import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterError } from '@trimaran/common'
import type { StartClusterOptions } from '../index.ts'
import { type LocalCluster, startCluster } from './local-cluster.ts'

/** Brokers notice a closed connection only a moment later. */
const disconnectMsMax = 50

interface Slot {
  readonly options: StartClusterOptions
  /** Resolves when the cluster is started, or reset after the test that had it last. */
  ready: Promise<LocalCluster>
  /** The cluster while it is lent; `soon` until it is ready; null while it is free. */
  lent: LocalCluster | 'soon' | null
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

  /** The test that gives a cluster back does not wait for its reset. The next test that takes it does. */
  release(cluster: LocalCluster): void {
    const slot = this.#slots.find(({ lent }) => lent === cluster)
    if (slot === undefined) return
    slot.ready = renew(cluster, slot.options)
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
  await cluster.stop()
  return startCluster(options)
}
