import type { NodeId, Prng } from '@trimaran/common'
import type { SimNode } from '../node-host.ts'
import type { FaultKind, StoreFaultKind, Swarm } from '../swarm.ts'
import { requestFaults, type SimObjectStore } from './object-store.ts'

interface StoreFaultOptions {
  readonly swarm: Swarm
  readonly trace: (what: string) => void
  readonly after: (delayMs: number, run: () => void) => void
  readonly strike: (kind: FaultKind, victim: SimNode, random: Prng) => boolean
}

const effects = {
  'fail-store': { kinds: ['rejected'], oneIn: 1 },
  'hang-store': { kinds: ['late'], oneIn: 1 },
  'degrade-store': { kinds: requestFaults, oneIn: 3 },
} as const

/** A node that is paused or isolated continues its upload as a deposed leader. */
const uploadFaults: readonly FaultKind[] = [
  'kill',
  'cut-power',
  'stop',
  'pause',
  'cut',
  'break-link',
]

/** Store faults lose no stored object, so they do not count against the fault budget. */
export class StoreFaults {
  readonly #store: SimObjectStore
  readonly #options: StoreFaultOptions
  readonly #pendingStrikes = new Map<NodeId, () => void>()

  constructor(store: SimObjectStore, options: StoreFaultOptions) {
    this.#store = store
    this.#options = options
    store.watches.push({
      writing: (nodeId, key) => {
        // A packed segment has no index.
        if (!key.endsWith('.index') && !key.includes('/manifests/')) return
        this.#pendingStrikes.get(nodeId)?.()
        this.#pendingStrikes.delete(nodeId)
      },
    })
    const oneIn = options.swarm.tiering?.failureOneIn ?? 0
    if (oneIn > 0) store.faults.add({ nodeId: null, kinds: requestFaults, oneIn })
  }

  strike(kind: StoreFaultKind, victim: SimNode, random: Prng): boolean {
    const { after, strike, trace, swarm } = this.#options
    if (kind === 'strike-uploading') {
      if (swarm.logDirs?.checksIsolation === true) return false
      const inject = (): boolean => strike(random.pick(uploadFaults), victim, random)
      this.#pendingStrikes.set(victim.id, () => after(random.pick([0, 2, 5, 20]), inject))
      return true
    }
    const fault = { ...effects[kind], nodeId: random.chance(1, 2) ? victim.id : null }
    const forMs = random.between(50, random.pick([400, 2_000]))
    trace(`${kind} of ${fault.nodeId ?? 'all nodes'} for ${forMs} ms`)
    this.#store.faults.add(fault)
    after(forMs, () => this.#store.faults.delete(fault))
    return true
  }

  heal(): void {
    this.#store.faults.clear()
  }
}
