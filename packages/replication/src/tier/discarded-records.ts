import type { Offset } from '@trimaran/common'
import type { TierContext } from '@trimaran/tiering/context'
import { isRecent, mayDelete } from '@trimaran/tiering/deletion/rule'
import type { Partition } from '../partition.ts'
import type { Confirmations, RemoteCopy } from './confirmations.ts'

interface Check {
  readonly version: number
  readonly endOffset: Offset
  /** Null while the check is in progress. */
  copy: RemoteCopy | null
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
    if (allows(null, endOffset)) return offset
    const check = this.#checks.get(partition)
    if (check?.copy === null) return null
    if (check?.version !== version || check.endOffset < endOffset || !isRecent(check.copy, nowMs)) {
      void this.#confirm(partition, { version, endOffset, copy: null })
      return null
    }
    if (allows(check.copy, endOffset)) return offset
    return allows(check.copy, check.copy.endOffset) ? check.copy.endOffset : baseOffset
  }

  async #confirm(partition: Partition, check: Check): Promise<void> {
    const range = { baseOffset: partition.log.logStartOffset, endOffset: check.endOffset }
    this.#checks.set(partition, check)
    try {
      check.copy = await this.#confirmations.confirmWithRetries(partition, range)
    } catch (error) {
      this.#checks.delete(partition)
      return this.#onFailure(partition, error)
    }
    if (!this.#context.isStopped()) this.#resume(partition)
  }
}
