import type { NodeId } from '@trimaran/common'
import { agreedVoters } from '../fault-budget.ts'
import type { SimNode } from '../node-host.ts'
import type { World } from '../world.ts'

/** A request with an unknown outcome can take effect for this long: see checkers/quorum.ts. */
const inFlightUs = 10_000_000

/**
 * Prevents voter changes from overlapping with disk losses. Removing a voter while another has lost
 * its disk, or adding a voter whose disk is gone, would lose the majority.
 */
export class VoterChanges {
  readonly #world: World
  readonly #nodes: readonly SimNode[]
  readonly #losesDisks: boolean
  #openCount = 0
  #unclearUntilUs = 0

  constructor(world: World, nodes: readonly SimNode[], losesDisks: boolean) {
    this.#world = world
    this.#nodes = nodes
    this.#losesDisks = losesDisks
  }

  get isUnderWay(): boolean {
    return this.#openCount > 0 || this.#world.nowUs < this.#unclearUntilUs
  }

  /** Returns false if the change is not safe now. Otherwise the caller must call `ended`. */
  begin(nodeId: NodeId, directoryId: string): boolean {
    const isSafe = this.#nodes[nodeId - 1]?.voterId === directoryId
    if (this.#losesDisks && !(isSafe && agreedVoters(this.#nodes) !== null)) return false
    this.#openCount++
    return true
  }

  ended(isClear: boolean): void {
    this.#openCount--
    if (!isClear) this.#unclearUntilUs = this.#world.nowUs + inFlightUs
  }
}
