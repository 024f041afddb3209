import { backoffMs, type Offset } from '@trimaran/common'
import { deleteSegmentsBelow, expiredEndOffset, nextSealedEndOffset } from '@trimaran/log/tiering'
import { deletableOffset } from '@trimaran/metadata'
import { lossError } from '@trimaran/tiering/audit/losses'
import type { TierContext } from '@trimaran/tiering/context'
import { mayDelete } from '@trimaran/tiering/deletion/rule'
import { isOperationalError } from '@trimaran/tiering/operational-error'
import type { Partition } from '../partition.ts'
import type { Confirmations, RemoteCopy } from './confirmations.ts'
import { noteTieredPrefix } from './disabling.ts'
import { findDivergence } from './remote-epochs.ts'

/** A longer confirmation ends after a segment, which frees space early and keeps it recent. */
const confirmationSliceMs = 5_000
const retryFirstMs = 100

interface Attempt {
  failures: number
  /** Infinity while a confirmation is in progress. */
  retryAtMs: number
  /** Checked first by a retry, which then does not read the intact objects before it again. */
  lostOffset: Offset | null
}

/**
 * Deletes the local segments that exceed local retention, as far as the deletion rule allows. If
 * the disk is low on space, all uploaded segments count as exceeding it.
 */
export class LocalRetention {
  readonly #context: TierContext
  readonly #confirmations: Confirmations
  readonly #onDeleted: (partition: Partition) => void
  readonly #attempts = new WeakMap<Partition, Attempt>()

  constructor(
    context: TierContext,
    confirmations: Confirmations,
    onDeleted: (partition: Partition) => void,
  ) {
    this.#context = context
    this.#confirmations = confirmations
    this.#onDeleted = onDeleted
  }

  /** Does not wait for the object store. Uploaded segments are deleted in the background. */
  async apply(partition: Partition): Promise<void> {
    const { log } = partition
    if (!this.#isEligible(partition)) return
    sealCompactedSegments(partition)
    const { version } = log
    const expiredEnd = await findExpiredEnd(partition)
    const { startOffset } = partition.remoteOrEmpty
    const deletedEnd = Math.max(log.logStartOffset, Math.min(expiredEnd, startOffset))
    await this.#deleteBelow(partition, version, deletedEnd, null)
    const attempt = this.#attempts.get(partition) ?? { failures: 0, retryAtMs: 0, lostOffset: null }
    if (expiredEnd <= deletedEnd) this.#context.monitor.clear('confirm', partition)
    else if (this.#context.clock.monotonicMs() >= attempt.retryAtMs)
      void this.#deleteUploaded(partition, attempt)
  }

  #isEligible({ log, remote, config, failure }: Partition): boolean {
    if (this.#context.isStopped() || log.isClosed || !log.isOnDisk || failure) return false
    // A diverged log may be the last copy of its records. Its truncation will quarantine them.
    return remote !== null && config.tiering !== undefined && findDivergence(remote, log) === null
  }

  async #deleteUploaded(partition: Partition, attempt: Attempt): Promise<void> {
    const { clock, config, monitor } = this.#context
    this.#attempts.set(partition, attempt)
    attempt.retryAtMs = Infinity
    try {
      while (this.#isEligible(partition)) if (!(await this.#deleteSlice(partition, attempt))) break
      this.#attempts.delete(partition)
      monitor.clear('confirm', partition)
    } catch (error) {
      const delayMs = backoffMs(retryFirstMs, attempt.failures++, config().taskIntervalMs)
      attempt.retryAtMs = clock.monotonicMs() + delayMs
      if (this.#isEligible(partition) || !isOperationalError(error))
        monitor.fail('confirm', partition, error)
    }
  }

  /** Returns true if it made progress. */
  async #deleteSlice(partition: Partition, attempt: Attempt): Promise<boolean> {
    const { log, config } = partition
    const { version, logStartOffset: baseOffset } = log
    const firstEnd = Math.max(
      nextSealedEndOffset(log, baseOffset) ?? Infinity,
      compactedEndOffset(partition),
    )
    const endOffset = await findExpiredEnd(partition)
    if (endOffset <= baseOffset) return false
    if (attempt.lostOffset !== null && attempt.lostOffset >= baseOffset) {
      const range = { baseOffset: attempt.lostOffset, endOffset: attempt.lostOffset + 1 }
      const { loss } = await this.#confirmations.confirm(partition, range)
      if (loss !== undefined) throw lossError([loss])
    }
    const copy = await this.#confirmations.confirm(
      partition,
      { baseOffset, endOffset },
      (offset, elapsedMs) => offset >= firstEnd && elapsedMs >= confirmationSliceMs,
    )
    // Local retention may have been raised, or tiering disabled and enabled again.
    if (partition.config !== config) return false
    const confirmedEnd = Math.min(endOffset, copy.endOffset)
    if (confirmedEnd >= compactedEndOffset(partition))
      await this.#deleteBelow(partition, version, confirmedEnd, copy)
    attempt.lostOffset = copy.loss === undefined ? null : copy.endOffset
    if (copy.loss !== undefined) throw lossError([copy.loss])
    return log.logStartOffset > baseOffset
  }

  async #deleteBelow(
    partition: Partition,
    version: number,
    endOffset: Offset,
    copy: RemoteCopy | null,
  ): Promise<void> {
    const { log } = partition
    const { logStartOffset } = log
    // Decide again after every wait: the log may have been truncated, or tiering may have been
    // disabled, which discards the remote copy.
    const isAllowed = (): boolean => {
      const remote = partition.remoteOrEmpty
      const deletion = {
        kind: 'records',
        range: { baseOffset: log.logStartOffset, endOffset },
        startOffset: remote.startOffset,
        copy: remote.endOffset >= endOffset ? copy : null,
      } as const
      return log.version === version && mayDelete(deletion, this.#context.clock.monotonicMs())
    }
    if (this.#isEligible(partition))
      await deleteSegmentsBelow(log, endOffset, isAllowed, copy?.unique)
    if (!this.#isEligible(partition)) return
    noteTieredPrefix(partition)
    if (log.logStartOffset > logStartOffset) this.#onDeleted(partition)
  }
}

async function findExpiredEnd(partition: Partition): Promise<Offset> {
  const { log, remoteOrEmpty: remote, config } = partition
  const { localRetentionMs = -1, localRetentionBytes = -1 } = config.tiering ?? {}
  const endOffset = Math.min(deletableOffset(remote), partition.highWatermark)
  const expiredEnd = await expiredEndOffset(log, endOffset, {
    retentionMs: localRetentionMs,
    retentionBytes: log.diskCapacity.isLow ? 0 : localRetentionBytes,
    ignoresFutureTimestamps: true,
  })
  const compactedEnd = compactedEndOffset(partition)
  // Without expired segments, this completes a deletion that a crash has interrupted.
  const wantedEnd = expiredEnd ?? log.logStartOffset
  if (wantedEnd <= remote.startOffset || wantedEnd >= compactedEnd) return wantedEnd
  return compactedEnd <= endOffset ? compactedEnd : Math.max(log.logStartOffset, remote.startOffset)
}

/** The cleaner checkpoint covers uploads by releases that did not record the offset. */
const compactedOffset = ({ log, remote }: Partition): Offset =>
  Math.max(log.firstDirtyOffset, remote?.compactedEndOffset ?? 0)

/**
 * The end of the segments that were compacted before the topic was tiered. They are deleted
 * together, because another replica's upload may have values whose tombstones they no longer have.
 */
function compactedEndOffset(partition: Partition): Offset {
  const { log } = partition
  const offset = compactedOffset(partition)
  if (offset <= log.logStartOffset) return 0
  return nextSealedEndOffset(log, offset - 1) ?? Math.max(offset, log.logEndOffset)
}

/** Uploads never catch up with a busy active segment, which would keep all compacted ones. */
function sealCompactedSegments(partition: Partition): void {
  const { log } = partition
  const offset = compactedOffset(partition)
  const isInLog = log.logStartOffset < offset && offset <= log.logEndOffset
  if (isInLog && nextSealedEndOffset(log, offset - 1) === null) log.roll()
}
