import type { NodeId } from '@trimaran/common'
import { agreedVoters } from '../fault-budget.ts'
import type { SimNode } from '../node-host.ts'
import type { World } from '../world.ts'

/** A request without a clear answer may be carried out for this long: see checkers/quorum.ts. */
const onItsWayUs = 10_000_000

/**
 * Keeps changes of the voters and losses of disks apart in time. An operator who removes a voter while another has lost
 * its disk, or who adds a disk that is gone, takes the majority away.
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

  /** Returns false if the operator has to leave this change for now. Otherwise `ended` must follow. */
  begin(nodeId: NodeId, directoryId: string): boolean {
    const isSafe = this.#nodes[nodeId - 1]?.voterId === directoryId
    if (this.#losesDisks && !(isSafe && agreedVoters(this.#nodes) !== null)) return false
    this.#openCount++
    return true
  }

  ended(isClear: boolean): void {
    this.#openCount--
    if (!isClear) this.#unclearUntilUs = this.#world.nowUs + onItsWayUs
  }
}
