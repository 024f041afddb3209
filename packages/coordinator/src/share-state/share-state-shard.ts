import { Timer, type TopicId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { coordinatorError } from '../shard/coordinator-log.ts'
import { Shard } from '../shard/shard.ts'
import type { ShardContext } from '../shard/shards.ts'
import { decide, buildSnapshotRecord } from './decisions.ts'
import { shareStateError, type ShareStateOperation, type ShareStateResult } from './operations.ts'
import type { ShareCoordinatorOptions } from './ports.ts'
import {
  shareStateCodec,
  type ShareStateRecord,
  type StoredShareState,
  StoredShareStates,
} from './records.ts'

/**
 * The cluster-wide limit on share partitions, divided equally among the `__share_group_state`
 * partitions. A caught-up share partition uses about 500 bytes, or 250 MB in total.
 */
export const sharePartitionsMax = 500_000

/**
 * A busy log is pruned before the interval expires, so that a load replays about this many records
 * (100 ms).
 */
const recordsPerPruningMax = 20_000

/** `#rewriteAll` writes this many records at a time, and waits for them to be committed. */
const recordsPerStep = 500

/** Returns the record that `#rewriteAll` writes for a share partition, or null to skip it. */
type Rewrite = (state: StoredShareState) => ShareStateRecord | null

/**
 * The share partitions of one partition of `__share_group_state`, while this broker leads that
 * partition.
 */
export class ShareStateShard extends Shard<ShareStateRecord, string> {
  readonly stored: StoredShareStates
  readonly #options: ShareCoordinatorOptions
  readonly #maintenanceTimer = new Timer(() => void this.#runMaintenance())
  #isPruning = false
  #writesSincePruning = 0
  #wasFull = false

  constructor(options: ShareCoordinatorOptions, shardContext: ShardContext) {
    const stored = new StoredShareStates()
    const { loadBufferBytes, writeTimeoutMs } = options.config
    super({
      ...options,
      ...shardContext,
      name: 'share coordinator',
      codec: shareStateCodec,
      stored,
      loadBufferBytes,
      writeTimeoutMs,
    })
    this.#options = options
    this.stored = stored
  }

  serve(name: string, operation: ShareStateOperation): Promise<ShareStateResult> {
    return new Promise(resolve => {
      const reject = (errorCode: number) => resolve(shareStateError(errorCode))
      const run = () => {
        const state = this.stored.byName.get(name)
        const errorCode = this.#validate(operation, state)
        if (errorCode !== errorCodes.NONE) return reject(errorCode)
        const { updatesPerSnapshot } = this.#options.config
        const nowMs = this.wallMs()
        const { record, result } = decide(state, operation, { nowMs, updatesPerSnapshot })
        this.#commit(name, record, code =>
          code === errorCodes.NONE ? resolve(result) : reject(code),
        )
        if (record !== null) this.#onWritten(record, operation)
      }
      this.enqueue(name, { run, reject })
    })
  }

  topicsDeleted(topicIds: ReadonlySet<TopicId>): void {
    if (this.availabilityErrorCode === errorCodes.NONE)
      void this.#deleteWhere(topicId => topicIds.has(topicId))
  }

  protected override createKeyState(name: string): string {
    return name
  }

  protected override isEvictable(): boolean {
    return true
  }

  protected override onLoaded(): void {
    this.timers.arm(this.#maintenanceTimer, this.#options.config.pruneIntervalMs)
  }

  protected override onWriteTimeout(): void {
    // No request waits outside the shard's own queues, so there is nothing to fail.
  }

  protected override onClosed(): void {
    // Share partitions have no work outside their operation queues.
  }

  #validate(operation: ShareStateOperation, state: StoredShareState | undefined): number {
    const { kind, groupId, topicId, partition, leaderEpoch } = operation
    const { metadata } = this.#options
    if (kind === 'initialize' || kind === 'reset' || kind === 'delete') {
      // A deposed group coordinator must not delete or reset state that its successor created.
      const coordinatorEpoch = metadata.coordinatorEpochOf(groupId)
      if (leaderEpoch < coordinatorEpoch) return errorCodes.FENCED_LEADER_EPOCH
      if (leaderEpoch > coordinatorEpoch) return errorCodes.COORDINATOR_NOT_AVAILABLE
    }
    if (kind === 'delete' || kind === 'summarize') return errorCodes.NONE
    if (partition < 0 || partition >= metadata.partitionCountOf(topicId))
      return errorCodes.UNKNOWN_TOPIC_OR_PARTITION
    const isNew = state === undefined && (kind === 'initialize' || kind === 'reset')
    return isNew && this.#isFull() ? errorCodes.POLICY_VIOLATION : errorCodes.NONE
  }

  /**
   * Returns true if the shard has reached its limit of share partitions. Logs a warning when that
   * first happens.
   */
  #isFull(): boolean {
    const { size } = this.stored.byName
    const isFull = size >= sharePartitionsMax / this.#options.metadata.statePartitionCount()
    if (isFull && !this.#wasFull) {
      this.logEvent('warn', 'new share partitions are rejected', {
        partition: this.partition,
        sharePartitions: size,
        remedy: 'delete share groups that are no longer used',
      })
    }
    this.#wasFull = isFull
    return isFull
  }

  #onWritten({ kind, key }: ShareStateRecord, operation: ShareStateOperation): void {
    if (kind === 'snapshot' && operation.kind === 'write')
      this.logEvent('debug', 'state snapshot written', { ...key })
    const pruneThreshold = Math.max(recordsPerPruningMax, 4 * this.stored.byName.size)
    if (++this.#writesSincePruning >= pruneThreshold) void this.#prune()
  }

  /**
   * Prunes the log, and deletes the state of topics that were deleted while no shard was loaded.
   * The load does not do that, because at that point a topic may just be newer than this broker's
   * metadata.
   */
  async #runMaintenance(): Promise<void> {
    const { metadata, config } = this.#options
    await this.#deleteWhere(topicId => metadata.partitionCountOf(topicId) === 0)
    await this.#prune()
    this.timers.arm(this.#maintenanceTimer, config.pruneIntervalMs)
  }

  #deleteWhere(isDeleted: (topicId: TopicId) => boolean): Promise<boolean> {
    return this.#rewriteAll(({ key }) =>
      isDeleted(key.topicId) ? { kind: 'snapshot', key, value: null } : null,
    )
  }

  /** Snapshots every share partition, then deletes the log before the first snapshot. */
  async #prune(): Promise<void> {
    const { partition, leaderEpoch } = this
    const { log } = this.#options
    const bounds = log.bounds(partition, leaderEpoch)
    if (this.#isPruning || bounds === null) return
    const offset = bounds.highWatermark
    const { size } = this.stored.byName
    // Prune only if the snapshots are much smaller than the log they replace, so an idle shard
    // writes nothing.
    if (offset - bounds.logStartOffset <= 2 * size) return
    // Pruning normally waits for its snapshots to commit, which also commits all earlier
    // tombstones. With no snapshots to write, wait until the whole log is committed. Otherwise a
    // failover could undo a deletion whose state has already been pruned.
    if (size === 0 && offset < bounds.logEndOffset) return
    this.#isPruning = true
    this.#writesSincePruning = 0
    if (
      await this.#rewriteAll(({ key, value }) => buildSnapshotRecord(key, value, this.wallMs()))
    ) {
      await log.deleteBefore(partition, leaderEpoch, offset)
      this.logEvent('debug', 'share state pruned', { partition, offset, snapshots: size })
    }
    this.#isPruning = false
  }

  /** Resolves with true if all records of the pass are committed. */
  async #rewriteAll(rewrite: Rewrite): Promise<boolean> {
    const { byName } = this.stored
    const names = [...byName.keys()]
    for (let index = 0; index < names.length; index += recordsPerStep) {
      const step = names.slice(index, index + recordsPerStep).flatMap(name => {
        const state = byName.get(name)
        const record = state === undefined ? null : rewrite(state)
        // For a share partition deleted during the pass, wait until its tombstone is committed.
        if (state !== undefined && record === null) return []
        return new Promise<number>(onComplete => this.#commit(name, record, onComplete))
      })
      if ((await Promise.all(step)).some(errorCode => errorCode !== errorCodes.NONE)) return false
    }
    return this.availabilityErrorCode === errorCodes.NONE
  }

  /**
   * Writes the record, if there is one, and calls `onComplete` when the share partition's state is
   * committed.
   */
  #commit(
    name: string,
    record: ShareStateRecord | null,
    onComplete: (errorCode: number) => void,
  ): void {
    const errorCode = record === null ? errorCodes.NONE : this.writePipelined(name, [record])
    if (errorCode !== errorCodes.NONE) onComplete(coordinatorError(errorCode))
    else this.whenCommitted(name, { onComplete, onTimeout: onComplete })
  }
}
