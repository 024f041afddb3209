import type { NodeId, TopicId } from '@trimaran/common'
import type { Image, PartitionImage } from '@trimaran/metadata'
import { decodeVoters } from '@trimaran/raft'
import type { SimNode } from './node-host.ts'
import type { Rot } from './rot.ts'

/**
 * Restricts faults to those that Trimaran guarantees to survive. Crashes that lose writes affect
 * one broker at a time, and only while others have every committed record (KIP-966). Other faults
 * may occur at any time.
 */
export class FaultBudget {
  readonly #nodes: readonly SimNode[]
  readonly #image: () => Image
  readonly #rot: Rot
  readonly #fsyncs: boolean
  readonly #areVotersChanging: () => boolean

  constructor(options: {
    readonly nodes: readonly SimNode[]
    readonly image: () => Image
    readonly rot: Rot
    readonly fsyncs: boolean
    readonly areVotersChanging: () => boolean
  }) {
    this.#nodes = options.nodes
    this.#image = options.image
    this.#rot = options.rot
    this.#fsyncs = options.fsyncs
    this.#areVotersChanging = options.areVotersChanging
  }

  /**
   * A killed process loses nothing, but it leaves ISR and ELR, so no partition may depend on it.
   */
  mayKill(victim: SimNode): boolean {
    return !this.isLossPending() && this.#rot.leavesGoodCopies(victim.id)
  }

  /** True if a node has lost writes and the controller may not know yet. */
  isLossPending(): boolean {
    if (this.#isSomeWiped()) return true
    if (this.#fsyncs) return false
    return this.#nodes.some(node => node.hasFailingDisk || (node.lostWrites && node.diedUncleanly))
  }

  /** True if a node has lost synced writes and the controller may not know yet. */
  #isSomeWiped(): boolean {
    return this.#nodes.some(node => node.isWiped && node.diedUncleanly)
  }

  /**
   * True if the victim may lose writes. The controller must know the state of all other nodes, and
   * each of the victim's partitions needs another ISR or ELR member, which has every committed
   * record.
   */
  mayLoseWrites(victim: SimNode): boolean {
    if (!this.#rot.leavesGoodCopies(victim.id)) return false
    const losesNothing = this.#fsyncs && !this.#isSomeWiped()
    return losesNothing || this.mayLoseLogs(victim)
  }

  mayLoseLogs(victim: SimNode): boolean {
    if (this.#nodes.some(node => node !== victim && !node.isSound)) return false
    return this.#isAllHeldElsewhere(victim)
  }

  /**
   * True if a stopped node's files may be corrupted, subject to `isHeldElsewhere` for each
   * partition. Other nodes may also be down.
   */
  mayHarm(victim: SimNode): boolean {
    const mayHaveLost = (node: SimNode): boolean =>
      node.hasFailingDisk ||
      node.disks.hasOfflineDirectory ||
      (node.diedUncleanly && (node.lostWrites || node.isWiped))
    if (this.#nodes.some(node => node !== victim && mayHaveLost(node))) return false
    return this.#rot.leavesGoodCopies(victim.id)
  }

  mayLoseLogsOfStopped(victim: SimNode): boolean {
    return this.mayHarm(victim) && this.#isAllHeldElsewhere(victim)
  }

  #isAllHeldElsewhere(victim: SimNode): boolean {
    return [...this.#image().topicsById.values()].every(({ id, partitions }) =>
      partitions.every(
        one => !one.replicas.includes(victim.id) || this.isHeldElsewhere(victim, id, one),
      ),
    )
  }

  /** True if another replica has every committed record and stays electable without the victim. */
  isHeldElsewhere(victim: SimNode, topicId: TopicId, image: PartitionImage): boolean {
    const { partition, replicas, addingReplicas, isr, elr = [], lastKnownElr = [] } = image
    // If the reassignment is cancelled, the victim is the only replica again.
    if (replicas.every(id => id === victim.id || addingReplicas.includes(id))) return false
    const isGood = (id: NodeId): boolean => this.#rot.isGood(topicId, partition, id)
    // A pending change may add the victim to the ISR and empty the ELR, leaving only a corrupt
    // replica.
    const holders = isr.every(isGood) ? [...isr, ...elr] : isr
    // The last ISR member stays in the ISR even when it is in doubt and may have lost everything.
    return holders.some(id => id !== victim.id && isGood(id) && !lastKnownElr.includes(id))
  }

  /**
   * True if the victim may lose its quorum store. The quorum must have recovered from the last
   * loss.
   */
  mayLoseStore(victim: SimNode): boolean {
    if (!victim.spec.roles.controller) return true
    const voters = this.#areVotersChanging() ? null : agreedVoters(this.#nodes)
    return voters !== null && (voters.length >= votersMin || !voters.includes(victim))
  }
}

/** With fewer voters the quorum does not survive the loss of one. */
const votersMin = 3

/**
 * Returns the voters if all nodes agree on them, on disk and in memory, and each voter's directory
 * ID matches its store. Otherwise returns null.
 */
export function agreedVoters(nodes: readonly SimNode[]): SimNode[] | null {
  const sets = nodes.flatMap(node => {
    const { entries, snapshot } = node.disks.quorum.durable
    const bytes = entries.findLast(({ kind }) => kind === 'voters')?.payload ?? snapshot?.voters
    const inMemory = node.node?.raft.core.state.voters.currentSet
    return [...(bytes === undefined ? [] : [decodeVoters(bytes)]), ...(inMemory ? [inMemory] : [])]
  })
  const [first] = sets.filter(({ voters }) => voters.length > 0)
  if (first === undefined || first.lost.length > 0) return null
  const text = JSON.stringify(first)
  if (sets.some(set => set.voters.length > 0 && JSON.stringify(set) !== text)) return null
  const voters = nodes.filter(({ id, voterId }) =>
    first.voters.some(({ nodeId, directoryId }) => nodeId === id && directoryId === voterId),
  )
  return voters.length === first.voters.length ? voters : null
}
