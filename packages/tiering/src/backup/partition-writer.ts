/**
 * Writes backups of a compacted or internal partition to the cluster's tier. A tier is one
 * cluster's key prefix in the bucket; an inherited tier is an earlier one that it still reads after
 * a restore, fork or quorum recovery.
 */
import { type LeaderEpoch, type Offset, type ProducerId, schedulerOf } from '@trimaran/common'
import { ObjectStoreError } from '@trimaran/common/object-store'
import { type Fetched, offsetAfter, type PartitionLog } from '@trimaran/log'
import { committedBatches } from '@trimaran/protocol/committed-batches'
import type { Tier } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { encodeChunk } from '../format/chunk.ts'
import { encodeJson } from '../format/document.ts'
import { trackTransactions } from './track-transactions.ts'
import {
  type BackupChunk,
  backupSizeBytes,
  backupSuffix,
  findNewestBackup,
  isGroupStateTopic,
  newBackupName,
  parseBackupKey,
  type PartitionBackup,
  partitionBackupsPrefix,
  readPartitionBackup,
} from './format.ts'

/** Limits how long a changing partition's backup keeps values that compaction has removed. */
const fullCopyIntervalMs = 24 * 3_600_000
/**
 * Each incremental backup adds a small chunk, and this many extra chunks force a full copy. By
 * default, reaching it takes more than a day.
 */
const smallChunksMax = 500

/** A partition that needs backups, during one leader epoch in which this broker leads it. */
export interface BackupSource {
  readonly log: PartitionLog
  readonly leaderEpoch: LeaderEpoch
  isLeader(): boolean
  /** The last stable offset, or null while it may be below the previous leader's. */
  stableOffset(): Offset | null
  highWatermark(): Offset
}

type Position = Pick<PartitionBackup, 'startOffset' | 'nextOffset' | 'lastEpoch' | 'writtenWallMs'>
/** A backup, or the part of one that was uploaded before a failure. */
type BaseBackup = Omit<Position, 'lastEpoch'> &
  Pick<PartitionBackup, 'chunks' | 'fullCopyWallMs' | 'completeFrom'>

type Part = Fetched & { readonly offset: Offset; readonly nextOffset: Offset }
/** Reads a range of the log. It ends with null if the log was compacted or the leadership ended. */
type Read = (from: Offset, to: Offset) => AsyncGenerator<Part | null, void, void>

/** Backs up one partition during one leader epoch, incrementally where that is safe. */
export class PartitionBackupWriter {
  readonly source: BackupSource
  readonly tier: Tier
  readonly #context: TierContext
  readonly #prefix: string
  readonly #onOutdated: () => void
  /** What the next backup may extend. Undefined until the bucket has been listed. */
  #base: BaseBackup | null | undefined
  #written: Position | null = null
  #pruneHold: PartitionBackup['hold'] = null
  #sequence = 0
  #chunkCount = 0
  #writtenKey: string | null = null
  #needsFullCopy = false
  #upToDateAtMs: number

  /** `onOutdated` is called if the log lacks records of its backup in an inherited tier. */
  constructor(context: TierContext, tier: Tier, source: BackupSource, onOutdated: () => void) {
    this.#onOutdated = onOutdated
    this.#context = context
    this.tier = tier
    this.source = source
    this.#prefix = partitionBackupsPrefix(tier.id, source.log.topicId, source.log.partition)
    this.#upToDateAtMs = context.clock.monotonicMs()
  }

  /** The key of the last backup that this writer has completed. */
  get writtenKey(): string | null {
    return this.#writtenKey
  }

  /** Makes a full copy due now, because the bucket has lost a part of the last backup. */
  rewrite(): void {
    this.#needsFullCopy = true
  }

  get hasChanges(): boolean {
    const written = this.#written
    return (
      this.#needsFullCopy ||
      written?.nextOffset !== this.source.stableOffset() ||
      written.startOffset !== this.source.log.logStartOffset
    )
  }

  /** An upper bound on the age of the oldest committed change that is not backed up. */
  pendingAgeMs(): number {
    const nowMs = this.#context.clock.monotonicMs()
    if (!this.hasChanges) this.#upToDateAtMs = nowMs
    return nowMs - this.#upToDateAtMs
  }

  get hasWritten(): boolean {
    return this.#written !== null
  }

  /**
   * True if a backup should start. The first one is due immediately, because a new leader cannot
   * know how old the changes are that its predecessor had not backed up.
   */
  needsBackup(): boolean {
    if (this.source.stableOffset() === null) return false
    return (
      this.#written === null ||
      this.#needsFullCopy ||
      this.pendingAgeMs() >= this.#context.config().recoveryPointMs / 2
    )
  }

  async write(
    verifyOwnership: () => Promise<void>,
    waitForSchemas?: () => Promise<void>,
  ): Promise<void> {
    const { clock, random, store } = this.#context
    const { log, leaderEpoch } = this.source
    if (this.#base === undefined) this.#base = await this.#findBase()
    if (this.#needsFullCopy) {
      this.#base = this.#written = null
      this.#needsFullCopy = false
    }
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
    this.#chunkCount = this.#base?.chunks.length ?? 0
    // However slow the copy is, it must see the tombstone of every value that it has copied.
    const release = log.holdCompaction('tombstones')
    const copied = await this.#copyWithTail(name).finally(release)
    await waitForSchemas?.()
    await verifyOwnership()
    const image = this.#context.image()
    const topic = image.topicsById.get(log.topicId)
    if (copied === null || topic === undefined || this.#position() === null) return
    const completeFrom = this.#completeFromAt(copied.startOffset) ?? {
      leaderEpoch: copied.lastEpoch,
      offset: copied.nextOffset,
    }
    const backup: PartitionBackup = {
      ...copied,
      topicName: topic.name,
      partitionCount: topic.partitions.length,
      metadataOffset: image.endOffset,
      leaderEpoch,
      hold: this.#pruneHold,
      ...(isGroupStateTopic(topic.name) && { hasCheckpoints: true, completeFrom }),
      fullCopyWallMs: this.#base?.fullCopyWallMs ?? copied.writtenWallMs,
    }
    await store.put(name + backupSuffix, [encodeJson('partition-backup', backup)])
    this.#base = backup
    this.#written = backup
    this.#writtenKey = name + backupSuffix
    this.#upToDateAtMs = startedMs
  }

  /** Returns undefined if the next backup begins a generation. */
  #completeFromAt(startOffset: Offset): PartitionBackup['completeFrom'] {
    return this.#base?.startOffset === startOffset ? this.#base.completeFrom : undefined
  }

  async #findBase(): Promise<BaseBackup | null> {
    const { store, logEvent } = this.#context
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
      this.#pruneHold = { key, untilWallMs: Number.MAX_SAFE_INTEGER }
      if (!isOwn) this.#onOutdated()
      const { topicName: topic, partition } = this.source.log
      logEvent(
        'warn',
        'log lacks records of its backup, which is kept until the topic is deleted',
        {
          topic,
          partition,
          key,
        },
      )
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

  /** Returns null if the leadership ends first. */
  async #copyWithTail(
    name: string,
  ): Promise<(Position & Pick<PartitionBackup, 'chunks' | 'tail'>) | null> {
    const { log } = this.source
    // Compaction may remove records whose newer values are beyond the target, so the copy then
    // continues to a new target.
    for (let target = this.#position(); target !== null; target = this.#position()) {
      const { startOffset, nextOffset } = target
      const { version } = log
      const highWatermark = this.source.highWatermark()
      const isValid = (): boolean =>
        this.#position()?.startOffset === startOffset && log.version === version
      const read: Read = (from, to) => this.#read(from, to, isValid)
      const chunks = await this.#copyStable(name, read, target)
      const tail = chunks && (await this.#copyTail(name, read, nextOffset, highWatermark))
      if (chunks && tail) return { ...target, chunks, ...(tail.length > 0 && { tail }) }
    }
    return null
  }

  /** Uploads one chunk at a time, and records its progress so that a retry continues from there. */
  async #copyStable(name: string, read: Read, target: Position): Promise<BackupChunk[] | null> {
    const { startOffset, writtenWallMs: nowWallMs } = target
    const base = this.#base
    const chunks = [...(base?.chunks ?? [])]
    const { writtenWallMs = nowWallMs, fullCopyWallMs = nowWallMs } = base ?? {}
    const completeFrom = this.#completeFromAt(startOffset)
    for await (const part of read(
      Math.max(base?.nextOffset ?? 0, startOffset),
      target.nextOffset,
    )) {
      const uploaded = part && (await this.#upload(name, part))
      if (part === null || uploaded === null) return null
      chunks.push(...uploaded)
      const { nextOffset } = part
      this.#base = { startOffset, nextOffset, chunks, writtenWallMs, fullCopyWallMs, completeFrom }
    }
    return chunks.filter(({ endOffset }) => endOffset > startOffset)
  }

  /**
   * If transactions overlap, the last stable offset can be in the middle of a committed one. This
   * copies the records from there to the last marker, except those of open transactions.
   */
  async #copyTail(
    name: string,
    read: Read,
    from: Offset,
    to: Offset,
  ): Promise<BackupChunk[] | null> {
    const firstOffsets = new Map<ProducerId, Offset>()
    let endOffset = from
    for await (const part of read(from, to)) {
      if (part === null) return null
      const steps = trackTransactions(part.records, firstOffsets)
      endOffset =
        (await schedulerOf(this.#context.clock).run({ name: 'backup' }, steps)) ?? endOffset
    }
    const open = [...firstOffsets].map(([producerId, firstOffset]) => ({ producerId, firstOffset }))
    const tail: BackupChunk[] = []
    for await (const part of read(from, endOffset)) {
      if (part === null) return null
      const abortedTransactions = [...(part.abortedTransactions ?? []), ...open]
      const uploaded = await this.#upload(name, { ...part, abortedTransactions })
      if (uploaded === null) return null
      tail.push(...uploaded)
    }
    return tail
  }

  async *#read(from: Offset, endOffset: Offset, isValid: () => boolean): ReturnType<Read> {
    const maxBytes = this.#context.config().chunkBytes
    const limits = { endOffset, maxBytes, minOneBatch: true, reader: 'readCommitted' } as const
    for (let offset = from; offset < endOffset;) {
      const fetched = isValid() ? await this.source.log.fetchAsync(offset, limits) : null
      if (fetched === null || !isValid()) return yield null
      if (fetched.records.length === 0) return
      const nextOffset = offsetAfter(fetched.records, offset)
      yield { ...fetched, offset, nextOffset }
      offset = nextOffset
    }
  }

  /** Returns no chunk if none of the records are committed, and null if this writer must stop. */
  async #upload(name: string, part: Part): Promise<BackupChunk[] | null> {
    const { clock, store, throttleCopy } = this.#context
    const { offset } = part
    const records = await schedulerOf(clock).run(
      { name: 'backup' },
      committedBatches(part, this.source.log.directory),
    )
    if (records.length === 0) return []
    await throttleCopy(records.length)
    if (this.#position() === null) return null
    const key = `${name}.${this.#chunkCount++}.chunk`
    const { entry, parts } = encodeChunk(
      { records, aborted: [] },
      offset,
      offsetAfter(records, offset),
    )
    await store.put(key, parts)
    return [{ ...entry, key }]
  }
}
