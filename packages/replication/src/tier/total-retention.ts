import type { Offset, Semaphore } from '@trimaran/common'
import { ObjectStoreError } from '@trimaran/common/object-store'
import { expiredEndOffset, measureTail } from '@trimaran/log/tiering'
import { hasRemoteRecords } from '@trimaran/metadata'
import type { TierContext } from '@trimaran/tiering/context'
import { isInTier } from '@trimaran/tiering/format/keys'
import { readManifest, type SegmentEntry } from '@trimaran/tiering/format/manifest'
import { type Leadership, reportFailure } from '@trimaran/tiering/upload/leadership'
import { advanceStartOffset } from '@trimaran/tiering/upload/manifest-update'
import {
  type Expiry,
  findOldestRetained,
  isExpired,
} from '@trimaran/tiering/upload/remote-retention'
import type { Partition } from '../partition.ts'
import { aboutReplica } from '../reporting/replica-events.ts'

/**
 * Applies `retention.ms` and `retention.bytes` to the whole log of a tiered partition, local and
 * remote. The leader does so by asking the controller to advance the log start offset.
 */
export class TotalRetention {
  readonly #context: TierContext
  readonly #partition: Partition
  readonly #leadership: Leadership
  readonly #controllerRequestSlots: Semaphore
  /**
   * The highest offset reported in a `segments.deleted` event. It prevents duplicate events if two
   * checks expire the same records before the metadata shows the first result.
   */
  #reportedOffset: Offset = 0
  #nextRemoteCheckMs = 0
  #isExpiringLocally = false
  /**
   * The log start offset and the oldest retained segment at the last check. Until the offset
   * changes or that segment expires, a check need not read from the object store.
   */
  #lastCheck: { readonly startOffset: Offset; readonly oldest: SegmentEntry | null } | null = null
  /**
   * Set while the manifest still lists expired segments, which the next upload will drop without
   * a request of its own. `excessBytes` still counts those segments.
   */
  #deferredRewrite: { readonly untilMs: number; readonly excessBytes: number } | null = null

  constructor(
    context: TierContext,
    partition: Partition,
    leadership: Leadership,
    controllerRequestSlots: Semaphore,
  ) {
    this.#context = context
    this.#partition = partition
    this.#leadership = leadership
    this.#controllerRequestSlots = controllerRequestSlots
  }

  #expiry(): Expiry {
    const { log, config } = this.#partition
    const { retentionMs = -1, retentionBytes = -1 } = config.tiering ?? {}
    const remote = this.#partition.remoteOrEmpty
    const totalBytes = remote.sizeBytes + measureTail(log, remote.endOffset).bytesMin
    return {
      startOffset: remote.startOffset,
      excessBytes: retentionBytes < 0 ? 0 : totalBytes - retentionBytes,
      cutoffWallMs: retentionMs < 0 ? -Infinity : this.#context.clock.wallMs() - retentionMs,
    }
  }

  /**
   * True if the manifest (the object that lists the uploaded segments) is under a key prefix that
   * this cluster no longer writes to, as after a restore or a fork.
   */
  get #isInherited(): boolean {
    const { manifestKey } = this.#partition.remoteOrEmpty
    const { tier } = this.#context.image()
    return manifestKey !== null && tier !== null && !isInTier(manifestKey, tier.id)
  }

  get needsRemoteCheck(): boolean {
    const { manifestKey, startOffset, segmentCount } = this.#partition.remoteOrEmpty
    if (manifestKey === null || this.#context.clock.monotonicMs() < this.#nextRemoteCheckMs)
      return false
    if (this.#lastCheck?.startOffset !== startOffset || this.#isInherited) return true
    const { oldest } = this.#lastCheck
    if (oldest === null) return segmentCount > 0
    const [expiry, deferred] = [this.#expiry(), this.#deferredRewrite]
    if (deferred === null) return isExpired(oldest, expiry)
    return (
      this.#context.clock.monotonicMs() >= deferred.untilMs ||
      expiry.excessBytes > Math.max(deferred.excessBytes, 0) ||
      isExpired(oldest, { ...expiry, excessBytes: 0 })
    )
  }

  onManifestCommitted(startOffset: Offset): void {
    if (startOffset >= (this.#lastCheck?.startOffset ?? 0)) this.#deferredRewrite = null
  }

  /** Without pending records, no upload will come, and the next check rewrites the manifest. */
  #deferRewriteUntilUpload(oldest: SegmentEntry, { excessBytes }: Expiry): void {
    const { clock, config } = this.#context
    if (this.#partition.logEndOffset <= this.#partition.remoteOrEmpty.endOffset) return
    const delayMs = Math.min(config().recoveryPointMs, config().deleteDelayMs)
    this.#deferredRewrite = { untilMs: clock.monotonicMs() + delayMs, excessBytes }
    this.#lastCheck = { startOffset: oldest.baseOffset, oldest }
  }

  /**
   * Returns true if the manifest must be rewritten: the start offset has advanced, or the manifest
   * is under an inherited key prefix, whose owner may delete it.
   */
  async expireRemoteSegments(): Promise<boolean> {
    const { store, clock, config, monitor } = this.#context
    const remote = this.#partition.remoteOrEmpty
    const { startOffset, manifestKey } = remote
    this.#nextRemoteCheckMs = clock.monotonicMs() + config().taskIntervalMs
    this.#lastCheck = null
    this.#deferredRewrite = null
    // The manifest is not read if all its segments are deleted, because it may be missing.
    if (!hasRemoteRecords(remote) && (remote.segmentCount > 0 || this.#isInherited)) return true
    try {
      const manifest = await readManifest(store, manifestKey as string)
      const { tiering } = this.#partition.config
      const expiry = this.#expiry()
      const { oldest, isForSize } = await findOldestRetained(store, manifest, expiry)
      const isUnchanged =
        this.#partition.remoteOrEmpty.sequence === remote.sequence &&
        this.#partition.config.tiering === tiering
      if (!this.#leadership.isCurrent() || !isUnchanged) return false
      const retainedFrom = oldest?.baseOffset ?? remote.endOffset
      const isOutdated = manifest.log.startOffset < startOffset || this.#isInherited
      if (retainedFrom > startOffset) {
        await this.#advanceTo(retainedFrom, isForSize)
        if (oldest !== null) this.#deferRewriteUntilUpload(oldest, expiry)
      } else if (!isOutdated) this.#lastCheck = { startOffset, oldest }
      monitor.clear('retention', this.#partition)
      return isOutdated
    } catch (error) {
      await this.#reportFailure(error, remote.sequence)
      return false
    }
  }

  /**
   * A missing object is a failure only if the manifest with this sequence number is still current.
   * The ownership check waits for recent metadata, which a paused or isolated leader lacks.
   */
  async #reportFailure(error: unknown, sequence: number): Promise<void> {
    let cause = error
    if (error instanceof ObjectStoreError && error.reason === 'missing') {
      await this.#leadership.verifyOwnership().catch((failure: unknown) => (cause = failure))
      if (cause === error && this.#partition.remoteOrEmpty.sequence !== sequence) return
    }
    reportFailure(this.#context, this.#leadership, 'retention', cause)
  }

  /**
   * Applies total retention as far as it can be decided without the object store, so that expired
   * records do not fill the disk during an outage.
   */
  async expireLocalSegments(): Promise<void> {
    if (this.#isExpiringLocally) return
    this.#isExpiringLocally = true
    await this.#expireLocalSegments().finally(() => (this.#isExpiringLocally = false))
  }

  async #expireLocalSegments(): Promise<void> {
    const { log, config, highWatermark } = this.#partition
    if (config.tiering === undefined) return
    const remote = this.#partition.remoteOrEmpty
    const isRemoteLogExpired =
      !hasRemoteRecords(remote) || remote.retentionTimestampMs < this.#expiry().cutoffWallMs
    const { retentionMs, retentionBytes } = config.tiering
    const limits = { retentionMs: isRemoteLogExpired ? retentionMs : -1, retentionBytes }
    const localEnd = await expiredEndOffset(log, highWatermark, limits)
    const offset = Math.max(localEnd ?? 0, isRemoteLogExpired ? remote.endOffset : 0)
    if (offset <= this.#partition.logStartOffset) return
    const isForSize = retentionBytes >= 0 && measureTail(log, offset).bytesMin >= retentionBytes
    await this.#controllerRequestSlots.run(async () => {
      const isUnchanged = this.#leadership.isCurrent() && this.#partition.config === config
      if (isUnchanged && offset > this.#partition.logStartOffset)
        await this.#advanceTo(offset, isForSize)
    })
  }

  async #advanceTo(offset: Offset, isForSize: boolean): Promise<void> {
    const { brokerId, emit } = this.#context
    const { logStartOffset } = this.#partition
    const reason = isForSize ? 'size' : 'time'
    await advanceStartOffset(this.#context, this.#leadership, offset)
    const records = offset - Math.max(logStartOffset, this.#reportedOffset)
    if (records <= 0) return
    this.#reportedOffset = offset
    const about = aboutReplica(brokerId, this.#partition)
    // No segments or bytes are reported, because a background task (`Sweeper`) deletes the objects
    // later.
    emit({ kind: 'segments.deleted', about, facts: { reason, segments: 0, bytes: null, records } })
  }
}
