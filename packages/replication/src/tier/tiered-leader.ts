import { backoffMs, ClusterError, type Offset, type Semaphore } from '@trimaran/common'
import { currentProducerSnapshot, isStableBelow, nextSealedEndOffset } from '@trimaran/log/tiering'
import { deletableOffset, hasRemoteRecords } from '@trimaran/metadata'
import type { Backups } from '@trimaran/tiering/backup/backups'
import type { TierContext } from '@trimaran/tiering/context'
import { advanceStartOffset, ManifestUpdate } from '@trimaran/tiering/upload/manifest-update'
import { type Leadership, reportFailure } from '@trimaran/tiering/upload/leadership'
import type { UploadRange } from '@trimaran/tiering/upload/segment-upload'
import type { Services } from '../services.ts'
import type { Partition } from '../partition.ts'
import { CopyLag } from './copy-lag.ts'
import { findDivergence } from './remote-epochs.ts'
import type { LostProducers } from './lost-producers.ts'
import { ReplicaComparison } from './replica-comparison.ts'
import { TotalRetention } from './total-retention.ts'
import type { UploadBacklog } from './upload-backlog.ts'

export type TieredLeaderServices = Services<'stalledDirs' | 'fullDisks' | 'missingPrefixes'> & {
  readonly tiering: {
    readonly backups: Pick<Backups, 'schemas'>
    readonly lostProducers: Pick<LostProducers, 'delaysUploads'>
  } | null
}

const retryFirstMs = 100
const retryMaxMs = 5_000
/**
 * While a replica's disk is full, the active segment is uploaded once its oldest pending record has
 * this age. The delay limits the rate of small uploads.
 */
const fullDiskDelayMs = 5_000

/** What the tiered leaders of one broker share. */
export interface LeaderServices {
  readonly replication: TieredLeaderServices
  readonly context: TierContext
  readonly retentionCommits: Semaphore
}

/**
 * Decides what the leader of one tiered partition uploads, for one leader epoch. It does not keep
 * the manifest (the object that lists the uploaded segments) in memory, so its memory use does not
 * depend on the number of remote segments.
 */
export class TieredLeader {
  readonly leadership: Leadership
  readonly backlog: UploadBacklog
  readonly retention: TotalRetention
  readonly #replication: TieredLeaderServices
  readonly #context: TierContext
  readonly #partition: Partition
  readonly #comparison: ReplicaComparison
  readonly #copyLag: CopyLag
  #update: ManifestUpdate | null = null
  /**
   * True once the controller has accepted `#update`. The next one waits until this broker's
   * metadata has it.
   */
  #isCommitted = false
  /** The start offset of an empty log that the controller accepted, ahead of the metadata. */
  #committedStartOffset: Offset = 0
  #failures = 0
  #retryAtMs = 0
  /**
   * The end offset and producer state of a planned upload of the active segment. The upload waits
   * until the last stable offset reaches that offset.
   */
  #activeSegmentUpload: Omit<UploadRange, 'baseOffset'> | null = null

  constructor(
    { replication, context, retentionCommits }: LeaderServices,
    partition: Partition,
    leadership: Leadership,
    backlog: UploadBacklog,
  ) {
    this.#replication = replication
    this.#context = context
    this.#partition = partition
    this.#comparison = new ReplicaComparison(context, partition, replication.fullDisks)
    this.#copyLag = new CopyLag(context, partition)
    this.leadership = leadership
    this.backlog = backlog
    this.retention = new TotalRetention(context, partition, leadership, retentionCommits)
  }

  /** The time since the oldest pending record reached the copy lag, or null if it has not. */
  get eligibleForMs(): number | null {
    return this.#copyLag.eligibleForMs(this.backlog.startOffset)
  }

  get hasWork(): boolean {
    if (this.#update?.isPending === true && this.#isCommitted) return false
    if (this.#context.clock.monotonicMs() < this.#retryAtMs) return false
    if (this.#copyLag.needsCheck || this.#needsStartOffsetCommit) return true
    return this.#failures > 0 || this.retention.needsRemoteCheck || this.#nextRange() !== null
  }

  /** Performs one retention check and one manifest update, if they are needed. */
  async runPendingWork(): Promise<void> {
    const { monitor, clock, config } = this.#context
    if (this.#update?.isPending === false) this.#update = null
    const needsRewrite =
      this.retention.needsRemoteCheck && (await this.retention.expireRemoteSegments())
    try {
      if (this.#copyLag.needsCheck) await this.#copyLag.check()
      if (this.#needsStartOffsetCommit) await this.#commitStartOffset()
      if (!this.leadership.isCurrent()) return
      const update = (this.#update ??= this.#planUpdate(needsRewrite))
      this.#isCommitted = false
      if (update !== null) await this.#replication.tiering?.backups.schemas.wait()
      this.#isCommitted = (await update?.run()) === true
      if (this.#isCommitted) this.retention.onManifestCommitted(update?.startOffset ?? 0)
      else {
        this.#update = null
        this.#retryAtMs = clock.monotonicMs() + retryFirstMs
      }
      this.#failures = 0
      monitor.clear('upload', this.#partition)
    } catch (error) {
      const delayMaxMs = Math.min(retryMaxMs, config().taskIntervalMs)
      this.#retryAtMs = clock.monotonicMs() + backoffMs(retryFirstMs, this.#failures++, delayMaxMs)
      reportFailure(this.#context, this.leadership, 'upload', error)
    }
  }

  /**
   * True if the log was emptied before it was tiered. The first upload normally commits the start
   * offset, but an idle partition has none. A restore would then lack the offsets below its high
   * watermark, and rewind every group to a time before them.
   */
  get #needsStartOffsetCommit(): boolean {
    const { log, remoteOrEmpty: remote, config } = this.#partition
    return (
      log.logStartOffset === log.logEndOffset &&
      log.logStartOffset > Math.max(deletableOffset(remote), this.#committedStartOffset) &&
      !hasRemoteRecords(remote) &&
      config.tiering?.isCopyDisabled === false &&
      this.#context.image().tier?.state === 'active' &&
      // The commit would delete the older records that another replica may have.
      this.#replication.missingPrefixes.get(log) === null
    )
  }

  async #commitStartOffset(): Promise<void> {
    // After a rollback of the metadata, the bucket may have records below this offset.
    await this.leadership.verifyOwnership()
    if (!this.leadership.isCurrent() || !this.#needsStartOffsetCommit) return
    const { logStartOffset } = this.#partition.log
    await advanceStartOffset(this.#context, this.leadership, logStartOffset)
    this.#committedStartOffset = logStartOffset
  }

  #planUpdate(needsRewrite: boolean): ManifestUpdate | null {
    // The tier is the cluster's key prefix in the bucket. It is not active during a recovery.
    const { tier } = this.#context.image()
    const range = this.#nextRange()
    if (tier?.state !== 'active' || (range === null && !needsRewrite)) return null
    if (range !== null) this.#checkContinuity(range)
    if (range?.compactedEndOffset) {
      const { topicName: topic, partition } = this.#partition
      this.#context.logEvent('info', 'existing records are uploaded as one segment', {
        topic,
        partition,
        baseOffset: range.baseOffset,
        endOffset: range.endOffset,
        reason: 'the topic was compacted, or a replica could not be compared with the leader',
      })
    }
    return new ManifestUpdate(this.#context, this.leadership, {
      tierId: tier.id,
      base: this.#partition.remoteOrEmpty,
      range,
    })
  }

  #checkContinuity({ baseOffset }: UploadRange): void {
    const { log, topicName: topic, partition } = this.#partition
    if (findDivergence(this.#partition.remoteOrEmpty, log) !== null) {
      const message = `${log.directory} differs from the uploaded records, so uploads of this partition are paused. Restart this node or elect another leader; this replica's differing records are then quarantined.`
      throw new ClusterError('CORRUPT', message)
    }
    const missingEnd = this.#replication.missingPrefixes.get(log)?.toOffset ?? 0
    if (missingEnd > this.#partition.remoteOrEmpty.endOffset) {
      const message = `${log.directory} lacks its oldest segments, which another replica may have, so uploads of this partition are paused. Start all replicas so that one with those records can lead, or discard the records permanently with kafka-delete-records.`
      throw new ClusterError('CORRUPT', message)
    }
    if (baseOffset >= log.logStartOffset) return
    this.#context.logEvent('error', 'records were lost before they were uploaded', {
      topic,
      partition,
      firstOffset: baseOffset,
      endOffset: log.logStartOffset,
    })
  }

  #nextRange(): UploadRange | null {
    const { log, lastStableOffset, config } = this.#partition
    if (this.#replication.tiering?.lostProducers.delaysUploads(this.#partition)) return null
    const baseOffset = this.backlog.startOffset
    if (baseOffset < log.logStartOffset) return this.#uploadForLostOffsets(baseOffset)
    if (config.tiering?.isCopyDisabled !== false || baseOffset >= log.logEndOffset) return null
    // Only uploaded segments can be deleted to free disk space, so a shortage overrides the lag.
    if (this.eligibleForMs === null && !log.diskCapacity.isLow && !this.#hasFullReplica) return null
    // One upload covers all offsets at which replicas may differ, so that a failover joins none.
    const compactedEnd = this.#comparison.compactedEndOffset()
    if (compactedEnd === null) return null
    const range = { baseOffset, compactedEndOffset: baseOffset < compactedEnd ? compactedEnd : 0 }
    const endOffsetMin = Math.max(baseOffset + 1, this.#highestFollowerStart(), compactedEnd)
    const sealedEnd = nextSealedEndOffset(log, endOffsetMin - 1)
    if (sealedEnd !== null && sealedEnd <= lastStableOffset)
      return { ...range, endOffset: sealedEnd, producers: null }
    const plannedEnd = this.#activeSegmentUpload?.endOffset ?? Infinity
    if (plannedEnd <= baseOffset || plannedEnd < compactedEnd) this.#activeSegmentUpload = null
    if (this.#shouldUploadActiveSegment || (sealedEnd === null && baseOffset < compactedEnd))
      this.#activeSegmentUpload ??= {
        endOffset: log.logEndOffset,
        producers: currentProducerSnapshot(log),
      }
    const plannedUpload = this.#activeSegmentUpload
    if (plannedUpload === null || plannedUpload.endOffset > lastStableOffset) return null
    return endOffsetMin === Infinity ? null : { ...range, ...plannedUpload }
  }

  /**
   * Returns an empty upload for offsets that were lost before they were uploaded. Consumers cannot
   * get past them until the manifest records them as a gap. Returns null until the transactions
   * that start in the gap have ended, because an upload also records their outcomes.
   */
  #uploadForLostOffsets(baseOffset: Offset): UploadRange | null {
    const { log, highWatermark } = this.#partition
    const endOffset = log.logStartOffset
    if (!isStableBelow(log, endOffset, highWatermark)) return null
    return { baseOffset, endOffset, producers: null }
  }

  get #shouldUploadActiveSegment(): boolean {
    const { isUploadRequired, ageMs } = this.backlog
    if (isUploadRequired) return true
    // Active segments alone can fill a disk. Producers are then rejected, so none would be sealed.
    return ageMs >= fullDiskDelayMs && this.#hasFullReplica
  }

  get #hasFullReplica(): boolean {
    const partition = this.#partition
    return partition.replicas.some(id => this.#replication.fullDisks.isFull(id, partition))
  }

  /**
   * Returns the highest log start offset among the followers if nothing is uploaded yet, or
   * Infinity while that of an in-sync follower is unknown. Before a topic is tiered, each replica
   * applies retention independently. The first upload must reach the start of every follower's log,
   * or a failover would leave a gap between the remote and the local records.
   */
  #highestFollowerStart(): Offset {
    const { leading, remoteOrEmpty } = this.#partition
    if (leading === null || hasRemoteRecords(remoteOrEmpty)) return 0
    let highest = 0
    for (const { brokerId, logStartOffset } of leading.followerProgress) {
      if (logStartOffset < 0 && leading.isrState.isr.has(brokerId)) return Infinity
      highest = Math.max(highest, logStartOffset)
    }
    return highest
  }
}
