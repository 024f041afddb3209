import type { BrokerId, Offset } from '@trimaran/common'
import type { ReplicaFetchRequest } from '../channels.ts'
import type { IsrState } from '../isr.ts'
import type { Partition } from '../partition.ts'
import type { Services } from '../services.ts'
import type { AppendRequest } from '../types.ts'
import type { LeaderState } from './leader-state.ts'

export type SyncPolicyServices = Services<
  'brokerId' | 'config' | 'machineId' | 'syncMarker' | 'table'
>

type Header = AppendRequest['partitions'][number]['header']

/**
 * Decides which records must be synced before they are committed, so that an acks=all write
 * survives a power loss on any one machine. An in-sync replica on another machine provides that
 * without a sync.
 *
 * Otherwise every in-sync replica syncs, and not only the leader. Nodes return from a power loss
 * one at a time, and the controller may then elect any ISR member without waiting for the others.
 * The same holds after a failover or a reassignment that removes the leader.
 */
export class SyncPolicy {
  readonly #context: SyncPolicyServices
  /** The machine of this broker, and of each broker that has fetched from it. */
  readonly #machines = new Map<BrokerId, string | null>()

  constructor(context: SyncPolicyServices) {
    this.#context = context
    this.#machines.set(context.brokerId, context.machineId)
  }

  /** An unknown machine counts as this one, because a needless sync is the cheaper mistake. */
  onFetch({ replicaId, sessionEpoch, machineId }: ReplicaFetchRequest): void {
    if (sessionEpoch !== 0) return
    const own = this.#context.machineId
    this.#machines.set(replicaId, own === null ? null : (machineId ?? own))
  }

  /** Must be called after an acks=all append, before any follower is sent the batch. */
  onAcksAll(partition: Partition, { isrState }: LeaderState, header: Header): void {
    const { logEndOffset, config } = partition
    partition.acksAllEndOffset = logEndOffset
    if (
      (config.syncsOnOneMachine === true && this.#spread(partition, isrState) !== 'several') ||
      this.#context.config.isSyncedTransactionWrite?.(
        this.#context.table.image,
        partition.topicName,
        header,
      ) === true ||
      !this.#revokeMarker(partition)
    )
      partition.syncEndOffset = logEndOffset
  }

  /**
   * Returns the offset below which the replicas must sync. It rises without an append when the ISR
   * loses its last member on another machine. A new leader does not sync merely because a follower
   * has yet to fetch, since nothing is committed until then.
   */
  syncEndOffset(partition: Partition, isrState: IsrState): Offset {
    const { acksAllEndOffset, syncEndOffset, config } = partition
    if (config.syncsOnOneMachine !== true) {
      // A new leader gets here before its first write, which would have to sync beside the marker.
      this.#revokeMarker(partition)
      return syncEndOffset
    }
    if (acksAllEndOffset <= syncEndOffset) return syncEndOffset
    const spread = this.#spread(partition, isrState)
    if (spread === 'one') return acksAllEndOffset
    // Inherited records may be unsynced, so the marker would be wrong for this partition too.
    if (spread === 'several') this.#revokeMarker(partition)
    return syncEndOffset
  }

  /** Returns true once the partition may commit acks=all writes without a sync by this policy. */
  #revokeMarker({ config }: Partition): boolean {
    const { syncMarker } = this.#context
    if (syncMarker === undefined || config.log.flushMessages === 1) return true
    syncMarker.revoke()
    return !syncMarker.mayExist
  }

  /**
   * Returns how many machines the ISR is on. Members that a pending ISR change or a reassignment
   * may remove do not count, because they can go at any moment.
   */
  #spread({ image }: Partition, isrState: IsrState): 'one' | 'several' | 'undecided' {
    const { addingReplicas, removingReplicas } = image
    let first: string | null | undefined
    let isUndecided = false
    for (const brokerId of isrState.isr) {
      if (isrState.kind === 'pendingShrink' && isrState.removing.has(brokerId)) continue
      if (addingReplicas.includes(brokerId) || removingReplicas.includes(brokerId)) continue
      const machine = this.#machines.get(brokerId)
      if (machine === undefined) isUndecided = true
      else if (first === undefined) first = machine
      else if (machine !== first) return 'several'
    }
    return isUndecided ? 'undecided' : 'one'
  }
}
