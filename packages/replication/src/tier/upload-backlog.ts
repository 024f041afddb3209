import type { Offset } from '@trimaran/common'
import { measureTail } from '@trimaran/log/tiering'
import { deletableOffset } from '@trimaran/metadata'
import type { TierContext } from '@trimaran/tiering/context'
import type { Partition } from '../partition.ts'

/**
 * Tracks how long a replica's records have waited for their upload. Their timestamps cannot show
 * that, because clients set them. Followers track it too, so that a new leader epoch neither
 * postpones the upload of the active segment nor causes an early one.
 */
export class UploadBacklog {
  readonly #context: TierContext
  readonly #partition: Partition
  /** Log end offsets that are not uploaded yet, with the time at which each was first seen. */
  readonly #arrivals: { readonly sinceMs: number; endOffset: Offset }[] = []
  #wasInSync: boolean
  /** The replica did not see the records below this offset arrive. */
  #unknownAgeEndOffset: Offset = 0

  constructor(context: TierContext, partition: Partition) {
    this.#context = context
    this.#partition = partition
    this.#wasInSync = this.#isInSync
    // The age of the existing records is unknown, so they are uploaded immediately.
    this.#track(
      partition.leading?.epochStartOffset ?? partition.logEndOffset,
      this.#uploadThresholdMs,
    )
  }

  /** The first offset that is neither uploaded nor deleted. */
  get startOffset(): Offset {
    const { remoteOrEmpty, logStartOffset } = this.#partition
    return Math.max(deletableOffset(remoteOrEmpty), logStartOffset)
  }

  /** An estimate. */
  get sizeBytes(): number {
    return measureTail(this.#partition.log, this.startOffset).bytes
  }

  /** True after a restart, or if the replica was out of sync when the oldest record arrived. */
  get isAgeUnknown(): boolean {
    return this.startOffset < Math.min(this.#unknownAgeEndOffset, this.#partition.logEndOffset)
  }

  /** The age of the oldest record. If that is unknown, it counts from the upload threshold. */
  get ageMs(): number {
    const { startOffset } = this
    const oldest = this.#arrivals.find(({ endOffset }) => endOffset > startOffset)
    if (oldest === undefined || this.#partition.logEndOffset <= startOffset) return 0
    return this.#context.clock.monotonicMs() - oldest.sinceMs
  }

  /**
   * The age at which records must be uploaded: half of the recovery point objective
   * (`remote.log.recovery.point.ms`). The other half allows for open transactions, the upload
   * itself and retries.
   */
  get #uploadThresholdMs(): number {
    return this.#context.config().recoveryPointMs / 2
  }

  get isUploadRequired(): boolean {
    return this.ageMs >= this.#uploadThresholdMs
  }

  get #isInSync(): boolean {
    const { leading, image } = this.#partition
    return leading !== null || image.isr.includes(this.#context.brokerId)
  }

  /**
   * Notes the arrival time of new records. Those that the replica fetched while it was out of sync
   * may be much older, so they are uploaded immediately.
   */
  trackAppends(): void {
    const areNew = this.#wasInSync && this.#isInSync
    this.#wasInSync = this.#isInSync
    this.#track(this.#partition.logEndOffset, areNew ? 0 : this.#uploadThresholdMs)
  }

  /** Notes that the log ends at `endOffset`, and that all its records have at least this age. */
  #track(endOffset: Offset, ageMinMs: number): void {
    const { clock, config } = this.#context
    const { startOffset } = this
    const sinceMs = clock.monotonicMs() - ageMinMs
    this.#unknownAgeEndOffset = Math.min(
      ageMinMs > 0 ? Infinity : this.#unknownAgeEndOffset,
      endOffset,
    )
    const arrivals = this.#arrivals
    while ((arrivals[0]?.endOffset ?? Infinity) <= startOffset) arrivals.shift()
    while ((arrivals.at(-1)?.sinceMs ?? -Infinity) > sinceMs) arrivals.pop()
    // A follower may have truncated its log.
    for (const each of arrivals) each.endOffset = Math.min(each.endOffset, endOffset)
    const last = arrivals.at(-1)
    if (endOffset <= (last?.endOffset ?? startOffset)) return
    // The spacing grows with the backlog's age, so the list stays short during a long outage.
    const spacingMs = Math.max(config().recoveryPointMs, this.ageMs) / 16
    if (last !== undefined && sinceMs - last.sinceMs < spacingMs) last.endOffset = endOffset
    else arrivals.push({ sinceMs, endOffset })
  }
}
