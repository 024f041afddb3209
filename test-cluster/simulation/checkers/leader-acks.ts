import type { NodeId } from '@trimaran/common'
import type { PartitionImage } from '@trimaran/metadata'
import type { CommittedLog, Mirror } from './committed-log.ts'
import { completeReplicas } from './metadata.ts'
import type { StoredBatch } from './stored-batch.ts'
import { violated } from './violation.ts'

/** What the injected faults have done to the replicas. The cluster's own opinion does not count. */
export interface ReplicaFaults {
  /** Increases whenever the replica's machine loses power, or its files are removed or replaced. */
  lossCount(nodeId: NodeId, log: CommittedLog): number
  /** True if the replica's records were corrupted or made unreadable, even if nobody noticed. */
  isDamaged(nodeId: NodeId, log: CommittedLog): boolean
  /** True if the replica's files have ever been removed or replaced. */
  hasLostFiles(nodeId: NodeId, log: CommittedLog): boolean
  /** True if the node is not running, or is shutting down. */
  isDown(nodeId: NodeId): boolean
}

/**
 * P29: a batch that was acknowledged with acks=1 is lost only if faults have struck all its copies.
 * Until then, every replica that is recorded as complete has it. This follows a batch until it is
 * committed; from then on, P1, P3 and P17 protect it like one with acks=all.
 */
export class LeaderAcks {
  readonly counts = { uncommittedAcks: 0, acksLostWithAllCopies: 0 }
  readonly #faults: ReplicaFaults
  readonly #uncommitted = new Map<CommittedLog, StoredBatch[]>()
  /** The replicas that have stored each batch, with their `lossCount` at that time. */
  readonly #copies = new Map<StoredBatch, Map<NodeId, number>>()
  /** The replicas that were neither in the ISR nor in an ELR when a partition last had a leader. */
  readonly #outOfSync = new Map<CommittedLog, NodeId[]>()

  constructor(faults: ReplicaFaults) {
    this.#faults = faults
  }

  /** Reading a log again, as after a restart, creates no new copy. */
  stored({ nodeId, log, before }: Mirror, batch: StoredBatch): void {
    if (batch.values === null || log.committedAt(batch.baseOffset) === batch) return
    const copies = this.#copies.get(batch) ?? new Map<NodeId, number>()
    if (before !== null && copies.has(nodeId)) return
    this.#copies.set(batch, copies.set(nodeId, this.#faults.lossCount(nodeId, log)))
  }

  /** Returns true if the batch is not committed yet, so that its partition needs a check. */
  acknowledged(log: CommittedLog, batch: StoredBatch): boolean {
    if (log.committedAt(batch.baseOffset) === batch) return false
    this.counts.uncommittedAcks++
    const batches = this.#uncommitted.get(log)
    if (batches) batches.push(batch)
    else this.#uncommitted.set(log, [batch])
    return true
  }

  /** `electable` has the running ISR and ELR members that are not in the last known ELR. */
  check(log: CommittedLog, known: PartitionImage, electable: readonly Mirror[]): void {
    const batches = this.#uncommitted.get(log)
    if (batches === undefined) return
    const complete = electable.filter(({ nodeId }) => !known.incompleteReplicas?.includes(nodeId))
    const trusted = [...completeReplicas(known), ...proposedAsComplete(log, known)]
    const remaining: StoredBatch[] = []
    let verified: StoredBatch | undefined
    for (const batch of batches.toReversed()) {
      const isDecided = batch.baseOffset < log.end
      // A log that has a batch also has the earlier ones of the same epoch.
      const isImplied =
        batch.leaderEpoch === verified?.leaderEpoch && batch.baseOffset < verified.baseOffset
      const problem =
        isImplied && !isDecided ? null : this.#describeLoss(log, batch, complete, trusted)
      if (problem !== null) this.#requireAllCopiesStruck(log, batch, known, problem)
      else if (!isDecided) {
        remaining.push(batch)
        verified = batch
      }
    }
    if (remaining.length > 0) this.#uncommitted.set(log, remaining.reverse())
    else this.#uncommitted.delete(log)
    const { leader, replicas, isr, elr = [], lastKnownElr = [] } = known
    const candidates = [...isr, ...elr, ...lastKnownElr]
    if (replicas.includes(leader))
      this.#outOfSync.set(
        log,
        replicas.filter(id => !candidates.includes(id)),
      )
  }

  /** A `trusted` replica may be down or have lost records since, so it need only have stored it. */
  #describeLoss(
    log: CommittedLog,
    batch: StoredBatch,
    complete: readonly Mirror[],
    trusted: readonly NodeId[],
  ): string | null {
    const { baseOffset } = batch
    if (baseOffset < log.end)
      return log.committedAt(baseOffset) === batch ? null : 'another batch is committed there'
    const lacking = complete.find(mirror => mirror.at(baseOffset) !== batch)
    if (lacking) return `node ${lacking.nodeId} is recorded as complete and does not have it`
    const id = trusted.find(each => this.#copies.get(batch)?.has(each) !== true)
    return id === undefined
      ? null
      : `node ${id} is recorded or proposed as complete and never had it`
  }

  #requireAllCopiesStruck(
    log: CommittedLog,
    batch: StoredBatch,
    { replicas }: PartitionImage,
    problem: string,
  ): void {
    const copies = [...(this.#copies.get(batch) ?? [])]
    const spared = copies
      .filter(([id, count]) => this.#faults.lossCount(id, log) === count)
      .map(([id]) => id)
      .filter(id => !this.#faults.isDamaged(id, log))
    const isOnlyPowerLoss = copies.every(
      ([id]) =>
        spared.includes(id) ||
        !(this.#faults.isDamaged(id, log) || this.#faults.hasLostFiles(id, log)),
    )
    // A reassignment deletes copies. After a mere power loss, no election waits for an out-of-sync
    // replica that is down. Such a copy cannot help, but that alone excuses no loss.
    const canHelp = (id: NodeId): boolean =>
      replicas.includes(id) &&
      !(isOnlyPowerLoss && this.#outOfSync.get(log)?.includes(id) && this.#faults.isDown(id))
    if (spared.length === copies.length || spared.some(canHelp)) {
      violated(
        'P29',
        `${log.name}@${batch.baseOffset} (epoch ${batch.leaderEpoch}) was acknowledged with ` +
          `acks=1, and no fault has struck its copies on ${spared.join(' ')}, but ${problem}`,
      )
    }
    this.counts.acksLostWithAllCopies++
  }
}

/** A leader's proposal may commit at any time, so it must be true from the moment it is made. */
function proposedAsComplete({ mirrors }: CommittedLog, known: PartitionImage): NodeId[] {
  const leading = mirrors.get(known.leader)?.leading
  if (leading?.partitionEpoch !== known.partitionEpoch) return []
  const { isrState } = leading
  if (isrState.kind === 'pendingIncomplete')
    return completeReplicas({ ...known, incompleteReplicas: isrState.incomplete })
  return isrState.kind === 'pendingExpand'
    ? completeReplicas({ ...known, isr: [isrState.adding] })
    : []
}
