import type { NodeId } from '@trimaran/common'
import { violated } from './violation.ts'

/** A quorum that is founded anew from a survivor appends to the name of its history. */
const continues = (history: string, former: string): boolean =>
  history === former || history.startsWith(`${former}.`)

/**
 * R18: two histories of the quorum never merge. A store that has committed entries of one history never gets those of
 * another, and the first history never gives way to a later one.
 *
 * This believes the names. If two histories have one name, their entries meet in the checks of R5 and R7.
 */
export class Histories {
  /** True once a second quorum has been founded. */
  hasSecond = false
  /** The history that the cluster began with. */
  #first: string | null = null
  readonly #ofStore = new Map<NodeId, string>()

  /** The node knows entries of this history to be committed. Returns true if that is news. */
  committed(nodeId: NodeId, history: string): boolean {
    if (this.#ofStore.get(nodeId) === history) return false
    this.#first ??= history
    const former = this.#ofStore.get(nodeId) ?? history
    if (!continues(history, former)) {
      violated('R18', `node ${nodeId} goes from the history ${former} to ${history}`)
    }
    this.#ofStore.set(nodeId, history)
    this.hasSecond ||= this.isForeign(nodeId)
    return true
  }

  standsAside(nodeId: NodeId, why: string): void {
    if (!this.#ofStore.has(nodeId) || this.isForeign(nodeId)) return
    violated('R18', `node ${nodeId} has the cluster's own history, and stands aside: ${why}`)
  }

  emptied(nodeId: NodeId): void {
    this.#ofStore.delete(nodeId)
  }

  /** True if the node belongs to a second quorum, which empty voters have founded while they reached no other. */
  isForeign(nodeId: NodeId): boolean {
    const history = this.#ofStore.get(nodeId)
    return history !== undefined && this.#first !== null && !continues(history, this.#first)
  }
}
