import type { Offset } from '@trimaran/common'
import { deleteSegmentsBelow } from '@trimaran/log/tiering'
import type { TierContext } from '@trimaran/tiering/context'
import { isRecent, mayDelete } from '@trimaran/tiering/deletion/rule'
import type { Partition } from '../partition.ts'
import type { Confirmations, RemoteCopy } from './confirmations.ts'
import { noteTieredPrefix } from './disabling.ts'

interface Check {
  readonly version: number
  readonly endOffset: Offset
  /** Null while the check is in progress. */
  copy: RemoteCopy | null
}

/** Which records a replica must quarantine when it discards its log. */
export interface DiscardPlan {
  /** The first offset that must be kept. */
  readonly keptFrom: Offset
  /** See `TruncationRequest.uploadedEndOffset`. */
  readonly uploadedEndOffset?: Offset
}

/**
 * Applies the deletion rule to a replica that wants to discard all its uploaded records at once.
 */
export class DiscardedRecords {
  readonly #context: TierContext
  readonly #confirmations: Confirmations
  readonly #resume: (partition: Partition) => void
  readonly #onFailure: (partition: Partition, error: unknown) => void
  readonly #checks = new WeakMap<Partition, Check>()

  constructor(
    context: TierContext,
    confirmations: Confirmations,
    resume: (partition: Partition) => void,
    onFailure: (partition: Partition, error: unknown) => void,
  ) {
    this.#onFailure = onFailure
    this.#context = context
    this.#confirmations = confirmations
    this.#resume = resume
  }

  /**
   * Returns `offset` if the local records below it may be discarded, and otherwise the first offset
   * that must be kept. Returns null until the object store has responded.
   */
  limit(partition: Partition, offset: Offset): Offset | null {
    return this.plan(partition, offset)?.keptFrom ?? null
  }

  /** Like `limit`, but also returns which of the kept offsets are in the bucket. */
  plan(partition: Partition, offset: Offset): DiscardPlan | null {
    const { log, remoteOrEmpty: remote } = partition
    const nowMs = this.#context.clock.monotonicMs()
    const { logStartOffset: baseOffset, version } = log
    const { startOffset } = remote
    const endOffset = Math.min(offset, log.logEndOffset, remote.endOffset)
    const allows = (copy: RemoteCopy | null, end: Offset): boolean =>
      mayDelete(
        { kind: 'records', range: { baseOffset, endOffset: end }, startOffset, copy },
        nowMs,
      )
    if (allows(null, endOffset)) return { keptFrom: offset }
    const check = this.#checks.get(partition)
    if (check?.copy === null) return null
    if (check?.version !== version || check.endOffset < endOffset || !isRecent(check.copy, nowMs)) {
      void this.#confirm(partition, { version, endOffset, copy: null })
      return null
    }
    const { copy } = check
    // A segment that extends beyond the confirmed records could not be quarantined.
    const uniqueFrom =
      copy.unique && copy.unique.endOffset > baseOffset
        ? Math.max(baseOffset, copy.unique.baseOffset)
        : Infinity
    const isConfirmed = allows(copy, endOffset)
    if (!isConfirmed && !allows(copy, copy.endOffset)) return { keptFrom: baseOffset }
    const uploadedEndOffset = isConfirmed ? endOffset : copy.endOffset
    if (uniqueFrom < uploadedEndOffset) return { keptFrom: uniqueFrom, uploadedEndOffset }
    return { keptFrom: Math.min(isConfirmed ? offset : copy.endOffset, uniqueFrom) }
  }

  async #confirm(partition: Partition, check: Check): Promise<void> {
    const range = { baseOffset: partition.log.logStartOffset, endOffset: check.endOffset }
    this.#checks.set(partition, check)
    try {
      const copy = await this.#confirmations.confirmWithRetries(partition, range)
      if (copy.unique !== null) await this.#quarantineUnique(partition, check, copy)
      check.copy = copy
    } catch (error) {
      this.#checks.delete(partition)
      return this.#onFailure(partition, error)
    }
    if (!this.#context.isStopped()) this.#resume(partition)
  }

  /** Keeps these records apart from any that the truncation reports as lost. */
  async #quarantineUnique(partition: Partition, check: Check, copy: RemoteCopy): Promise<void> {
    const { log } = partition
    const endOffset = Math.min(check.endOffset, copy.endOffset)
    const isAllowed = (): boolean => {
      const { startOffset, endOffset: remoteEnd } = partition.remoteOrEmpty
      const range = { baseOffset: log.logStartOffset, endOffset }
      return (
        !this.#context.isStopped() &&
        !partition.failure &&
        log.version === check.version &&
        remoteEnd >= endOffset &&
        mayDelete({ kind: 'records', range, startOffset, copy }, this.#context.clock.monotonicMs())
      )
    }
    if (log.isClosed || !isAllowed()) return
    // Uploaded records are committed, and the log must not start above the high watermark.
    partition.raiseHighWatermark(Math.max(endOffset, partition.highWatermark))
    await deleteSegmentsBelow(log, endOffset, isAllowed, copy.unique)
    noteTieredPrefix(partition)
  }
}
