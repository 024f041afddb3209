/**
 * Decides which writes a cluster rejects after it has lost its lease.
 *
 * If its disks were rolled back, the bucket has the later history, and `quorum recover` adopts that
 * in place of any new records. If instead a clone runs beside it, this may be the production
 * cluster, which must keep serving. A fork or takeover then keeps its records.
 */
import { partitionKey, type TopicId } from '@trimaran/common'
import type { Tier } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { isDisplaced, markDisplaced } from './lease.ts'
import { findNewerLogs } from './newer-logs.ts'

interface Conflict {
  readonly tierId: string
  /** The other cluster's token when the conflict was detected. */
  readonly firstToken: string
  readonly outdatedPartitions: Set<string>
  state: 'new' | 'rolledBack' | 'displaced'
}

export class RollbackGuard {
  readonly #context: TierContext
  #heldTierId: string | null = null
  #conflict: Conflict | null = null

  constructor(context: TierContext) {
    this.#context = context
  }

  /** The number of partitions that reject writes. */
  get outdatedCount(): number {
    return this.#conflict?.outdatedPartitions.size ?? 0
  }

  /** True while another history holds the lease, and nothing shows that it is a running clone. */
  get isRolledBack(): boolean {
    const conflict = this.#conflict
    return (
      conflict !== null &&
      conflict.tierId === this.#context.image().tier?.id &&
      conflict.state === 'rolledBack'
    )
  }

  rejectsWrites(topicId: TopicId, partition: number): boolean {
    const conflict = this.#conflict
    return (
      conflict !== null &&
      conflict.tierId === this.#context.image().tier?.id &&
      conflict.outdatedPartitions.has(partitionKey(topicId, partition))
    )
  }

  onLeaseHeld(tier: Tier): void {
    this.#heldTierId = tier.id
    this.#conflict = null
  }

  async onLeaseLost(tier: Tier, ownerToken: string): Promise<void> {
    const { image } = this.#context
    if (this.#conflict?.tierId !== tier.id) {
      const outdatedPartitions = new Set<string>()
      this.#conflict = { tierId: tier.id, firstToken: ownerToken, outdatedPartitions, state: 'new' }
    }
    const conflict = this.#conflict
    if (conflict.state === 'displaced') return
    // The history before a rollback has ended, so it cannot write while this broker is running.
    const sawOtherCluster = this.#heldTierId === tier.id || conflict.firstToken !== ownerToken
    if (sawOtherCluster || isDisplaced(tier)) {
      conflict.outdatedPartitions.clear()
      await markDisplaced(this.#context, tier)
      conflict.state = 'displaced'
    }
    if (conflict.state !== 'new') return
    for await (const logs of findNewerLogs(this.#context, [tier.id])) {
      for (const { topicId, partition, endOffset, startOffset } of logs) {
        const key = partitionKey(topicId, partition)
        if (Math.max(startOffset, endOffset) > (image().remoteLogs.get(key)?.endOffset ?? 0))
          conflict.outdatedPartitions.add(key)
      }
    }
    conflict.state = 'rolledBack'
  }
}
