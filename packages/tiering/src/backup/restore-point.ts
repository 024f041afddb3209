/**
 * Finds the positions to which a restore would rewind the groups now. While one partition's uploads
 * are stuck, those stay in the past, and the pruner must keep what a restore needs for them.
 */
import { must, type Offset, partitionKey, schedulerOf, type Steps } from '@trimaran/common'
import {
  deletableOffset,
  effectiveTopicConfig,
  hasRemoteRecords,
  type RemoteLog,
} from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { readManifest } from '../format/manifest.ts'
import { nullIfLost } from '../operational-error.ts'
import { findPartialTransactions } from '../restore/partial-transactions.ts'
import {
  type Checkpoint,
  checkpointsPrefix,
  encodeCheckpoints,
  newestPositions,
  readCheckpointFiles,
} from './checkpoints.ts'
import { needsBackup, readPartitionBackup } from './format.ts'

/** Keyed by `partitionKey`. */
export type RestorePositions = ReturnType<typeof newestPositions>

export class RestorePoint {
  readonly #context: TierContext
  readonly #verifyOwnership: () => Promise<void>
  /** By the key of a manifest or backup, so that an idle partition costs no request. */
  #stableOffsets = new Map<string, Offset>()

  constructor(context: TierContext, verifyOwnership: () => Promise<void>) {
    this.#context = context
    this.#verifyOwnership = verifyOwnership
  }

  /**
   * Also stores the positions' checkpoints in a separate object, because brokers drop older ones
   * from their own. `backupKeys` has each partition's newest backup, by `partitionKey`.
   */
  async pin(tierId: string, backupKeys: ReadonlyMap<string, string>): Promise<RestorePositions> {
    const { store, clock, logEvent } = this.#context
    const files = await readCheckpointFiles(store, tierId, err =>
      logEvent('warn', 'unreadable group checkpoints may delay the pruning of backups', { err }),
    )
    const offsets = await this.#readStableOffsets(backupKeys)
    const all = [...files.values()].flatMap(file => file.checkpoints)
    const covered = await schedulerOf(clock).run({ name: 'backup' }, this.#covered(all, offsets))
    const positions = newestPositions(covered)
    const key = `${checkpointsPrefix(tierId)}pinned`
    const pinned = files.get(key)?.checkpoints ?? []
    // A lost object can uncover a pinned checkpoint until it is repaired.
    const checkpoints = [
      ...new Set([...positions.values()].map(each => each.checkpoint)),
      ...pinned.filter(each => !covered.includes(each)),
    ]
    if (checkpoints.some(each => !pinned.includes(each))) {
      await this.#verifyOwnership()
      if (this.#context.image().tier?.id === tierId)
        await store.put(key, [encodeCheckpoints({ checkpoints, backedUp: [] })])
    }
    return positions
  }

  /** Like a restore, this ignores the topics that were deleted or are no longer uploaded. */
  *#covered(all: readonly Checkpoint[], offsets: ReadonlyMap<string, Offset>): Steps<Checkpoint[]> {
    const { image, properties } = this.#context
    const lagging = new Set<Checkpoint>()
    for (const { id, name } of image().topicsById.values()) {
      const { remoteStorageEnable, cleanupPolicy } = effectiveTopicConfig(image(), properties, name)
      if (!remoteStorageEnable && !needsBackup(name, cleanupPolicy.includes('compact'))) continue
      const isMissing = (highWatermark: Offset, partition: number): boolean =>
        highWatermark > (offsets.get(partitionKey(id, partition)) ?? 0)
      for (const checkpoint of all) {
        if (checkpoint.highWatermarks[id]?.some(isMissing) === true) lagging.add(checkpoint)
        yield
      }
    }
    return all.filter(each => !lagging.has(each))
  }

  /** Returns, by `partitionKey`, the offset below which a restore has every transaction. */
  async #readStableOffsets(backupKeys: ReadonlyMap<string, string>): Promise<Map<string, Offset>> {
    const { store, image } = this.#context
    const byObject = new Map<string, Offset>()
    const byPartition = new Map<string, Offset>()
    const add = async (partition: string, key: string, read: () => Promise<Offset>) => {
      const offset = this.#stableOffsets.get(key) ?? (await read().catch(nullIfLost))
      if (offset === null) return
      byObject.set(key, offset)
      byPartition.set(partition, offset)
    }
    for (const [partition, key] of backupKeys)
      await add(partition, key, async () => (await readPartitionBackup(store, key)).nextOffset)
    for (const partition of image().remoteLogs.keys()) {
      // An earlier image could name a manifest that has been deleted meanwhile.
      const log = image().remoteLogs.get(partition)
      if (log === undefined) continue
      if (log.manifestKey !== null && hasRemoteRecords(log))
        await add(partition, log.manifestKey, () => this.#readStableOffset(log))
      else if (!byPartition.has(partition)) byPartition.set(partition, deletableOffset(log))
    }
    this.#stableOffsets = byObject
    return byPartition
  }

  async #readStableOffset(log: RemoteLog): Promise<Offset> {
    const { store } = this.#context
    const { segments } = await readManifest(store, must(log.manifestKey, 'the log has a manifest'))
    const last = must(segments.at(-1), 'a manifest with records has a segment')
    const [partial] = await findPartialTransactions(store, log, last)
    return partial?.firstOffset ?? log.endOffset
  }
}
