import type { NodeId } from '@trimaran/common'
import { violated } from './violation.ts'

/** Quorum recovery from a surviving voter appends a suffix to the history's name. */
const continues = (history: string, former: string): boolean =>
  history === former || history.startsWith(`${former}.`)

/**
 * R18: two quorum histories never merge. A store with committed entries from one history never
 * accepts entries from another, and a later history never replaces the original.
 *
 * This check trusts history names. If two histories share a name, R5 and R7 detect the conflict.
 */
export class Histories {
  /** True once a second quorum has been bootstrapped. */
  hasSecond = false
  /** The cluster's original history. */
  #first: string | null = null
  readonly #ofStore = new Map<NodeId, string>()

  /** Records that the node has committed entries of this history. Returns true the first time. */
  committed(nodeId: NodeId, history: string): boolean {
    if (this.#ofStore.get(nodeId) === history) return false
    this.#first ??= history
    const former = this.#ofStore.get(nodeId) ?? history
    if (!continues(history, former)) {
      violated('R18', `node ${nodeId} switched from history ${former} to ${history}`)
    }
    this.#ofStore.set(nodeId, history)
    this.hasSecond ||= this.isForeign(nodeId)
    return true
  }

  isWithdrawn(nodeId: NodeId, why: string): void {
    if (!this.#ofStore.has(nodeId) || this.isForeign(nodeId)) return
    violated(
      'R18',
      `node ${nodeId} has the cluster's original history but withdrew from service: ${why}`,
    )
  }

  emptied(nodeId: NodeId): void {
    this.#ofStore.delete(nodeId)
  }

  /** True if the node belongs to a second quorum, bootstrapped by isolated empty voters. */
  isForeign(nodeId: NodeId): boolean {
    const history = this.#ofStore.get(nodeId)
    return history !== undefined && this.#first !== null && !continues(history, this.#first)
  }
}
