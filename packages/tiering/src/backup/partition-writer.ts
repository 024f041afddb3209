/**
 * Writes backups of a compacted or internal partition to the cluster's tier. A tier is one
 * cluster's key prefix in the bucket; an inherited tier is an earlier one that it still reads after
 * a restore, fork or quorum recovery.
 */
import type { LeaderEpoch, Offset } from '@trimaran/common'
import { ObjectStoreError } from '@trimaran/common/object-store'
import { offsetAfter, type PartitionLog } from '@trimaran/log'
import type { Tier } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { encodeChunk } from '../format/chunk.ts'
import { encodeJson } from '../format/document.ts'
import { committedBatches } from './committed-batches.ts'
import {
  backupSizeBytes,
  backupSuffix,
  findNewestBackup,
  newBackupName,
  parseBackupKey,
  type PartitionBackup,
  partitionBackupsPrefix,
  readPartitionBackup,
} from './format.ts'
import { runInSlices } from './steps.ts'

/** Limits how long a changing partition's backup keeps values that compaction has removed. */
const fullCopyIntervalMs = 24 * 3_600_000
/**
 * Each incremental backup adds a small chunk, and this many extra chunks force a full copy. By
 * default, reaching it takes more than a day.
 */
const smallChunksMax = 500
/** How long an operator has to recover records that only an earlier backup still has. */
const pruneHoldMs = 7 * 24 * 3_600_000

/** A partition that needs backups, during one leader epoch in which this broker leads it. */
export interface BackupSource {
  readonly log: PartitionLog
  readonly leaderEpoch: LeaderEpoch
  isLeader(): boolean
  /** The last stable offset, or null while it may be below the previous leader's. */
  stableOffset(): Offset | null
}

type Position = Pick<PartitionBackup, 'startOffset' | 'nextOffset' | 'lastEpoch' | 'writtenWallMs'>
/** A backup, or the part of one that was uploaded before a failure. */
type BaseBackup = Omit<Position, 'lastEpoch'> & Pick<PartitionBackup, 'chunks' | 'fullCopyWallMs'>

/** Backs up one partition during one leader epoch, incrementally where that is safe. */
export class PartitionBackupWriter {
  readonly source: BackupSource
  readonly tier: Tier
  readonly #context: TierContext
  readonly #prefix: string
  /** What the next backup may extend. Undefined until the bucket has been listed. */
  #base: BaseBackup | null | undefined
  #written: Position | null = null
  #pruneHold: PartitionBackup['hold'] = null
  #sequence = 0
  #upToDateAtMs: number

  constructor(context: TierContext, tier: Tier, source: BackupSource) {
    this.#context = context
    this.tier = tier
    this.source = source
    this.#prefix = partitionBackupsPrefix(tier.id, source.log.topicId, source.log.partition)
    this.#upToDateAtMs = context.clock.monotonicMs()
  }

  /** An upper bound on the age of the oldest committed change that is not backed up. */
  pendingAgeMs(): number {
    const nowMs = this.#context.clock.monotonicMs()
    const written = this.#written
    if (
      written?.nextOffset === this.source.stableOffset() &&
      written.startOffset === this.source.log.logStartOffset
    )
      this.#upToDateAtMs = nowMs
    return nowMs - this.#upToDateAtMs
  }

  /**
   * True if a backup should start. The first one is due immediately, because a new leader cannot
   * know how old the changes are that its predecessor had not backed up.
   */
  needsBackup(): boolean {
    if (this.source.stableOffset() === null) return false
    return (
      this.#written === null || this.pendingAgeMs() >= this.#context.config().recoveryPointMs / 2
    )
  }

  async write(verifyOwnership: () => Promise<void>): Promise<void> {
    const { clock, random, store } = this.#context
    const { log, leaderEpoch } = this.source
    if (this.#base === undefined) this.#base = await this.#findBase()
    if (log.logEndOffset === 0 && this.#sequence === 0 && this.tier.inherited.length === 0) {
      this.#written = this.#position()
      return
    }
    await verifyOwnership()
    const startedMs = clock.monotonicMs()
    // Forget the base before starting a full copy. Even if the copy appears to fail, its PUT may
    // complete, and the older chunks are then pruned. A retry must therefore not extend them.
    if (this.#base !== null && !this.#canExtend(this.#base)) this.#base = null
    const name = this.#prefix + newBackupName(leaderEpoch, ++this.#sequence, random)
    const copied = await this.#copy(name, this.#base)
    await verifyOwnership()
    const image = this.#context.image()
    const topic = image.topicsById.get(log.topicId)
    if (copied === null || topic === undefined || this.#position() === null) return
    const backup: PartitionBackup = {
      ...copied,
      topicName: topic.name,
      partitionCount: topic.partitions.length,
      metadataOffset: image.endOffset,
      leaderEpoch,
      hold: this.#pruneHold,
      fullCopyWallMs: this.#base?.fullCopyWallMs ?? copied.writtenWallMs,
    }
    await store.put(name + backupSuffix, [encodeJson('partition-backup', backup)])
    this.#base = backup
    this.#written = backup
    this.#upToDateAtMs = startedMs
  }

  async #findBase(): Promise<BaseBackup | null> {
    const { store, clock, logEvent } = this.#context
    const ownKey = await findNewestBackup(store, this.#prefix)
    const key = ownKey ?? (await this.#findInheritedBackup())
    if (key === null) return null
    const isOwn = ownKey !== null
    if (isOwn) this.#sequence = parseBackupKey(key)?.sequence ?? 0
    try {
      const base = await readPartitionBackup(store, key)
      this.#pruneHold = base.hold
      if (!this.source.isLeader()) return null
      // An inherited backup is never extended, because its owner may prune it.
      if (!this.#hasLostRecordsOf(base, isOwn)) return isOwn ? base : null
      this.#pruneHold = { key, untilWallMs: clock.wallMs() + pruneHoldMs }
      const { topicName: topic, partition } = this.source.log
      logEvent('warn', 'log lacks records of its backup, which is kept for 7 days', {
        topic,
        partition,
        key,
      })
      return null
    } catch (err) {
      if (!(err instanceof ObjectStoreError) || err.reason !== 'corrupt') throw err
      logEvent('warn', 'corrupt backup will be replaced by a full copy', { err })
      return null
    }
  }

  async #findInheritedBackup(): Promise<string | null> {
    const { topicId, partition } = this.source.log
    for (const { id } of this.tier.inherited.toReversed()) {
      const prefix = partitionBackupsPrefix(id, topicId, partition)
      const key = await findNewestBackup(this.#context.store, prefix)
      if (key !== null) return key
    }
    return null
  }

  #hasLostRecordsOf({ nextOffset, lastEpoch, chunks }: PartitionBackup, isOwn: boolean): boolean {
    const { log } = this.source
    // A restored log lacks the markers and aborted batches that followed the last chunk.
    const endOffset = isOwn ? nextOffset : (chunks.at(-1)?.endOffset ?? 0)
    if (endOffset <= log.logStartOffset) return false
    if (endOffset > log.logEndOffset) return true
    const epoch = log.leaderEpochAt(endOffset - 1)
    return isOwn ? epoch !== lastEpoch : epoch > lastEpoch
  }

  #canExtend(base: BaseBackup): boolean {
    const { log } = this.source
    const { nextOffset } = base
    const nowWallMs = this.#context.clock.wallMs()
    const isPrefixOfLog =
      base.startOffset <= log.logStartOffset &&
      nextOffset > log.logStartOffset &&
      nextOffset <= (this.source.stableOffset() ?? -1)
    // Compaction may have removed a tombstone before it was backed up. An incremental backup would
    // then keep the deleted key.
    const mayMissTombstones =
      log.firstDirtyOffset > nextOffset &&
      nowWallMs - base.writtenWallMs >= log.config.deleteRetentionMs / 2
    const fullCopyChunks =
      log.segmentCount + (2 * log.sizeBytes) / this.#context.config().chunkBytes
    const isWasteful =
      backupSizeBytes(base) > 2 * log.sizeBytes ||
      base.chunks.length > fullCopyChunks + smallChunksMax ||
      nowWallMs - base.fullCopyWallMs > fullCopyIntervalMs
    return isPrefixOfLog && !mayMissTombstones && !isWasteful
  }

  /** Returns the log's current range to back up, or null if this writer must stop. */
  #position(): Position | null {
    const context = this.#context
    const { log } = this.source
    const isCurrent =
      !context.isStopped() && context.image().tier?.id === this.tier.id && this.source.isLeader()
    const nextOffset = isCurrent ? this.source.stableOffset() : null
    if (nextOffset === null) return null
    const lastEpoch = log.leaderEpochAt(nextOffset - 1)
    return {
      startOffset: log.logStartOffset,
      nextOffset,
      lastEpoch,
      writtenWallMs: context.clock.wallMs(),
    }
  }

  /**
   * Uploads one chunk at a time, and records its progress so that a retry continues from there.
   * Returns null if the leadership ends first.
   */
  async #copy(
    name: string,
    base: BaseBackup | null,
  ): Promise<(Position & Pick<PartitionBackup, 'chunks'>) | null> {
    const context = this.#context
    const { log } = this.source
    const chunks = [...(base?.chunks ?? [])]
    const nowWallMs = context.clock.wallMs()
    const { writtenWallMs = nowWallMs, fullCopyWallMs = nowWallMs } = base ?? {}
    let target = this.#position()
    let { version } = log
    let offset = Math.max(base?.nextOffset ?? 0, log.logStartOffset)
    while (target !== null && offset < target.nextOffset) {
      const limits = {
        endOffset: target.nextOffset,
        maxBytes: context.config().chunkBytes,
        minOneBatch: true,
      }
      const fetched = await log.fetchAsync(offset, { ...limits, reader: 'readCommitted' })
      if (log.version !== version || log.logStartOffset !== target.startOffset) {
        // Compaction may have removed records whose newer values are beyond the previous target
        // offset, so copy up to the current last stable offset instead.
        target = this.#position()
        version = log.version
        offset = Math.max(offset, log.logStartOffset)
        continue
      }
      if (fetched.records.length === 0) break
      const records = await runInSlices(context.clock, committedBatches(fetched, log.directory))
      if (records.length > 0) await context.throttleCopy(records.length)
      if (this.#position() === null) return null
      if (records.length > 0) {
        const key = `${name}.${chunks.length}.chunk`
        const { entry, parts } = encodeChunk(
          { records, aborted: [] },
          offset,
          offsetAfter(records, offset),
        )
        await context.store.put(key, parts)
        chunks.push({ ...entry, key })
      }
      offset = offsetAfter(fetched.records, offset)
      const { startOffset } = target
      this.#base = { startOffset, nextOffset: offset, chunks, writtenWallMs, fullCopyWallMs }
      if (this.#position() === null) return null
    }
    if (target === null) return null
    const { startOffset } = target
    return { ...target, chunks: chunks.filter(({ endOffset }) => endOffset > startOffset) }
  }
}
