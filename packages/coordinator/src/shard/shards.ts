import type { LeaderEpoch } from '@trimaran/common'
import { partitionFor } from '../partition-for.ts'

/** The parameters that `Shards` passes to a new shard. */
export interface ShardContext {
  readonly partition: number
  readonly leaderEpoch: LeaderEpoch
  /** Leadership was lost during an append, so the state in memory may differ from the log. */
  readonly onUnknownOutcome: () => void
}

interface Loadable {
  readonly leaderEpoch: LeaderEpoch
  load(): Promise<void>
  close(): void
}

interface ShardsOptions<S> {
  readonly partitionCount: () => number
  readonly newShard: (shardContext: ShardContext) => S
}

/** The shards of one coordinator: one for each partition of its topic that this broker leads. */
export class Shards<S extends Loadable> {
  readonly #options: ShardsOptions<S>
  readonly #shards = new Map<number, S>()
  #stopped = false

  constructor(options: ShardsOptions<S>) {
    this.#options = options
  }

  get size(): number {
    return this.#shards.size
  }

  partitionFor(key: string): number {
    return partitionFor(key, this.#options.partitionCount())
  }

  /** Returns undefined if this broker does not lead the key's partition. */
  forKey(key: string): S | undefined {
    return this.forPartition(this.partitionFor(key))
  }

  forPartition(partition: number): S | undefined {
    return this.#shards.get(partition)
  }

  values(): Iterable<S> {
    return this.#shards.values()
  }

  /**
   * Called when this broker becomes the partition's leader. Starts loading it, unless the leader
   * epoch is not newer than the current shard's.
   */
  elected(partition: number, leaderEpoch: LeaderEpoch): void {
    if (this.#stopped) return
    const current = this.#shards.get(partition)
    if (current !== undefined && current.leaderEpoch >= leaderEpoch) return
    // Another broker may have led in between, so discard the old state.
    current?.close()
    this.#start(partition, leaderEpoch)
  }

  /**
   * Called when this broker stops leading the partition. Waiting requests fail with
   * NOT_COORDINATOR.
   */
  resigned(partition: number): void {
    const shard = this.#shards.get(partition)
    this.#shards.delete(partition)
    shard?.close()
  }

  stop(): void {
    this.#stopped = true
    for (const partition of this.#shards.keys()) this.resigned(partition)
  }

  #start(partition: number, leaderEpoch: LeaderEpoch): void {
    const shard: S = this.#options.newShard({
      partition,
      leaderEpoch,
      onUnknownOutcome: () => {
        // Reload from the log. If leadership has moved, `resigned` will close the new shard.
        // Otherwise this broker still leads in the same epoch, and no `elected` call would trigger
        // the load.
        if (this.#shards.get(partition) === shard && !this.#stopped)
          this.#start(partition, leaderEpoch)
      },
    })
    this.#shards.set(partition, shard)
    void shard.load()
  }
}
