import type { LeaderEpoch, TopicId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { Shards } from './shard/shards.ts'
import {
  sharePartitionName,
  type SharePartitionKey,
  type ShareProgress,
  shareStateError,
  type ShareStateOperation,
  type ShareStateResult,
} from './share-state/operations.ts'
import type { ShareCoordinatorOptions } from './share-state/ports.ts'
import { ShareStateShard } from './share-groups.lazy.ts'

/**
 * Stores the delivery state of the share partitions whose `__share_group_state` partition this
 * broker leads.
 */
export class ShareCoordinator {
  readonly #shards: Shards<ShareStateShard>

  constructor(options: ShareCoordinatorOptions) {
    this.#shards = new Shards({
      partitionCount: () => options.metadata.statePartitionCount(),
      newShard: shardContext => new ShareStateShard(options, shardContext),
    })
  }

  elected(partition: number, leaderEpoch: LeaderEpoch): void {
    this.#shards.elected(partition, leaderEpoch)
  }

  resigned(partition: number): void {
    this.#shards.resigned(partition)
  }

  stop(): void {
    this.#shards.stop()
  }

  /**
   * Operations on one share partition take effect in call order. Errors are returned in the result.
   */
  serve(operation: ShareStateOperation): Promise<ShareStateResult> {
    const name = sharePartitionName(operation)
    return (
      this.#shards.forKey(name)?.serve(name, operation) ??
      Promise.resolve(shareStateError(errorCodes.NOT_COORDINATOR))
    )
  }

  /**
   * Returns the stored state, including uncommitted changes, or null if it is not coordinated here.
   */
  deliveryStateOf(key: SharePartitionKey): ShareProgress | null {
    const name = sharePartitionName(key)
    const shard = this.#shards.forKey(name)
    if (shard?.availabilityErrorCode !== errorCodes.NONE) return null
    return shard.stored.byName.get(name)?.value ?? { startOffset: -1, stateBatches: [] }
  }

  /** Yields the share partitions with records that wait for the dead-letter queue. */
  *archivingPartitions(): Generator<SharePartitionKey> {
    for (const shard of this.#shards.values())
      if (shard.availabilityErrorCode === errorCodes.NONE) yield* shard.stored.archiving.values()
  }

  topicsDeleted(topicIds: ReadonlySet<TopicId>): void {
    for (const shard of this.#shards.values()) shard.topicsDeleted(topicIds)
  }
}
