import type { NodeId } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import { decodeVoters } from '@trimaran/raft'
import type { SimNode } from './node-host.ts'
import type { Rot } from './rot.ts'

/**
 * Keeps faults within what the product promises to survive. Crashes that lose writes hit one broker at a time, and only
 * while others hold every committed record (KIP-966). Everything else may happen at any time.
 */
export class FaultBudget {
  readonly #nodes: readonly SimNode[]
  readonly #image: () => Image
  readonly #rot: Rot
  readonly #fsyncs: boolean

  constructor(nodes: readonly SimNode[], image: () => Image, rot: Rot, fsyncs: boolean) {
    this.#nodes = nodes
    this.#image = image
    this.#rot = rot
    this.#fsyncs = fsyncs
  }

  /** A killed process loses nothing, but it leaves ISR and ELR, so no partition may depend on it. */
  mayKill(victim: SimNode): boolean {
    return !this.isLossPending() && this.#rot.leavesGoodCopies(victim.id)
  }

  /** True if a node has lost writes and the controller may still count on them. */
  isLossPending(): boolean {
    if (this.#isSomeWiped()) return true
    if (this.#fsyncs) return false
    return this.#nodes.some(node => node.hasFailingDisk || (node.lostWrites && node.diedUncleanly))
  }

  /** True if a node has lost even synced writes and the controller may still count on them. */
  #isSomeWiped(): boolean {
    return this.#nodes.some(node => node.isWiped && node.diedUncleanly)
  }

  /**
   * True if the victim may lose writes. The controller must know the state of all other nodes, and for each
   * partition of the victim one of them must be in the ISR or ELR. That replica has every committed record, and it
   * stays when the victim drops out.
   */
  mayLoseWrites(victim: SimNode): boolean {
    if (!this.#rot.leavesGoodCopies(victim.id)) return false
    const losesNothing = this.#fsyncs && !this.#isSomeWiped()
    return losesNothing || this.mayLoseLogs(victim)
  }

  mayLoseLogs(victim: SimNode): boolean {
    if (this.#nodes.some(node => node !== victim && !node.isSound)) return false
    for (const topic of this.#image().topicsById.values()) {
      for (const { partition, replicas, isr, elr = [] } of topic.partitions) {
        if (!replicas.includes(victim.id)) continue
        const isGood = (id: NodeId): boolean => this.#rot.isGood(topic.id, partition, id)
        // A change under way may add the victim to the ISR, which empties the ELR. A damaged copy would then be the last.
        const holders = isr.every(isGood) ? [...isr, ...elr] : isr
        if (!holders.some(id => id !== victim.id && isGood(id))) return false
      }
    }
    return true
  }
}

/** With fewer voters the quorum does not survive the loss of one. */
const votersMin = 3

/**
 * True if a voter may lose its disk. The quorum must have made up for the last lost disk before, and all
 * voters must agree, on disk and in memory, on the set of voters.
 */
export function isEveryVoterKnown(nodes: readonly SimNode[]): boolean {
  const sets = nodes.flatMap(node => {
    const { entries, snapshot } = node.disks.quorum.durable
    const bytes = entries.findLast(({ kind }) => kind === 'voters')?.payload ?? snapshot?.voters
    const inMemory = node.node?.raft.core.state.voters.currentSet
    return [...(bytes === undefined ? [] : [decodeVoters(bytes)]), ...(inMemory ? [inMemory] : [])]
  })
  const [first] = sets.filter(({ voters }) => voters.length > 0)
  if (first === undefined || first.lost.length > 0 || first.voters.length < votersMin) return false
  const text = JSON.stringify(first)
  const isKnown = sets.every(set => set.voters.length === 0 || JSON.stringify(set) === text)
  return (
    isKnown &&
    first.voters.every(({ nodeId, directoryId }) => nodes[nodeId - 1]?.directoryId === directoryId)
  )
}
