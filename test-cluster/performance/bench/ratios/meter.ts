/** Measures what a job costs the nodes of a cluster. */
import { setTimeout as sleep } from 'node:timers/promises'
import { peakMegabytes, cpuTimeMs, residentMegabytes, resetPeakMemory } from '../processes.ts'

export interface Cost {
  readonly cpuTimeMs: number
  /** The nodes' peak memory above their baseline when empty. */
  readonly megabytes: number
}

const idleMs = 2_000
/** Background work is complete when the nodes use less than this share of a core above idle. */
const quietShare = 0.05
const quietMs = 500
/** Nodes that never become idle are charged for this much time after the job. */
const quietWithinMs = 10_000

interface Nodes {
  readonly nodeIds: readonly number[]
  pid(nodeId: number): number
}

interface Empty {
  readonly idleShare: number
  readonly megabytes: number
}

export class Meter {
  readonly #nodes: Nodes
  readonly #empty: Map<number, Empty>

  private constructor(nodes: Nodes, empty: Map<number, Empty>) {
    this.#nodes = nodes
    this.#empty = empty
  }

  /** Records each node's idle usage. */
  static async of(nodes: Nodes): Promise<Meter> {
    const halves = async (pid: number): Promise<number> => {
      const before = cpuTimeMs(pid)
      await sleep(idleMs / 2)
      return (cpuTimeMs(pid) - before) / (idleMs / 2)
    }
    const empty = nodes.nodeIds.map(async nodeId => {
      const pid = nodes.pid(nodeId)
      // The lower of two readings includes less leftover JIT and GC work.
      const idleShare = Math.min(await halves(pid), await halves(pid))
      return [nodeId, { idleShare, megabytes: residentMegabytes([pid]) }] as const
    })
    return new Meter(nodes, new Map(await Promise.all(empty)))
  }

  /**
   * A node that was killed for the job counts from the start of its next process, or not at all if
   * it stays down.
   */
  async measure(job: () => Promise<void>, down: readonly number[] = []): Promise<Cost> {
    const counted = [...this.#empty].filter(([nodeId]) => !down.includes(nodeId))
    const pidsNow = (): number[] => counted.map(([nodeId]) => this.#nodes.pid(nodeId))
    const before = new Map(pidsNow().map(pid => [pid, cpuTimeMs(pid)]))
    const idleShare = counted.reduce((sum, [, empty]) => sum + empty.idleShare, 0)
    resetPeakMemory(pidsNow())
    const startMs = performance.now()
    await job()
    const pids = pidsNow()
    const usedMs = (): number =>
      pids.reduce((sum, pid) => sum + cpuTimeMs(pid) - (before.get(pid) ?? 0), 0)
    for (let waitedMs = 0; waitedMs < quietWithinMs; waitedMs += quietMs) {
      const soFarMs = usedMs()
      await sleep(quietMs)
      if (usedMs() - soFarMs <= (idleShare + quietShare) * quietMs) break
    }
    return {
      cpuTimeMs: usedMs() - idleShare * (performance.now() - startMs),
      megabytes: counted.reduce((left, [, empty]) => left - empty.megabytes, peakMegabytes(pids)),
    }
  }
}
