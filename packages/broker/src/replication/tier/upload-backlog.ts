import type { Offset } from '@trimaran/common'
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
  #arrivals: { readonly sinceMs: number; endOffset: Offset }[] = []

  constructor(context: TierContext, partition: Partition) {
    this.#context = context
    this.#partition = partition
    this.#markDue(partition.leading?.epochStartOffset ?? partition.logEndOffset)
  }

  /** The first offset that is neither uploaded nor deleted. */
  get startOffset(): Offset {
    const { remoteOrEmpty, logStartOffset } = this.#partition
    return Math.max(deletableOffset(remoteOrEmpty), logStartOffset)
  }

  /** The age of the oldest record. It is an estimate if the replica was not in sync back then. */
  get ageMs(): number {
    const { startOffset } = this
    const oldest = this.#arrivals.find(({ endOffset }) => endOffset > startOffset)
    if (oldest === undefined || this.#partition.logEndOffset <= startOffset) return 0
    return this.#context.clock.monotonicMs() - oldest.sinceMs
  }

  /** The other half of the recovery point is for open transactions, the upload and retries. */
  get #dueAgeMs(): number {
    return this.#context.config().recoveryPointMs / 2
  }

  get isDue(): boolean {
    return this.ageMs >= this.#dueAgeMs
  }

  trackAppends(): void {
    const { clock, config, brokerId } = this.#context
    const { logEndOffset, leading, image } = this.#partition
    const isTruncated = logEndOffset < (this.#arrivals.at(-1)?.endOffset ?? 0)
    if (isTruncated || (leading === null && !image.isr.includes(brokerId)))
      return this.#markDue(logEndOffset)
    const { startOffset } = this
    while ((this.#arrivals[0]?.endOffset ?? Infinity) <= startOffset) this.#arrivals.shift()
    const last = this.#arrivals.at(-1)
    if (logEndOffset <= (last?.endOffset ?? startOffset)) return
    // The spacing grows with the backlog's age, so the list stays short during a long outage.
    const spacingMs = Math.max(config().recoveryPointMs, this.ageMs) / 16
    if (last !== undefined && clock.monotonicMs() - last.sinceMs < spacingMs)
      last.endOffset = logEndOffset
    else this.#arrivals.push({ sinceMs: clock.monotonicMs(), endOffset: logEndOffset })
  }

  /** Records of unknown age may have waited already, so they are due at once. */
  #markDue(endOffset: Offset): void {
    this.#arrivals = [{ sinceMs: this.#context.clock.monotonicMs() - this.#dueAgeMs, endOffset }]
  }
}
