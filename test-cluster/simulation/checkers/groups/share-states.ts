import type { Offset, TopicId } from '@trimaran/common'
import type { RequestedDeletion, CommittedLog } from '../committed-log.ts'
import { violated } from '../violation.ts'
import {
  partitionName,
  type PartitionName,
  type ShareState,
  type ShareStateRecord,
} from './records.ts'

/** The committed state of a share partition, from initialization until it is reset or deleted. */
export class StoredShare {
  readonly name: PartitionName
  readonly stateEpoch: number
  leaderEpoch = -1
  /** -1 until a leader writes it, in which case simulated groups start at the earliest offset. */
  startOffset: Offset
  /** The stored record states, at or above the start offset. */
  readonly records = new Map<Offset, { readonly isDone: boolean; readonly count: number }>()
  /** The offset of its last snapshot in `__share_group_state`. */
  snapshotAt: Offset = -1

  constructor(name: PartitionName, stateEpoch: number, startOffset: Offset) {
    this.name = name
    this.stateEpoch = stateEpoch
    this.startOffset = startOffset
  }

  isDone(offset: Offset): boolean {
    return offset < this.startOffset || this.records.get(offset)?.isDone === true
  }
}

export interface ShareWatch {
  /** Called when a record is stored as completed (`done`) or as available again (`undone`). */
  done(share: StoredShare, offset: Offset): void
  undone(share: StoredShare, offset: Offset): void
  archiving(share: StoredShare, offset: Offset): void
  isDeleted(topicId: TopicId): boolean
}

/**
 * Replays the committed records of `__share_group_state` for the simulation's only share group.
 *
 * - Q4: epochs and the start offset never decrease, and only an administrator can undo progress.
 *   State batches are ordered, disjoint and within the delivery limit.
 * - P14: the topic retains the latest snapshot of each share partition.
 */
export class ShareStates {
  /** True once an administrator has requested to alter or delete offsets. */
  mayBeReset = false
  readonly #shares = new Map<PartitionName, StoredShare>()
  /**
   * For each state topic partition: its live share partitions, and the offset it may be pruned to.
   */
  readonly #logs = new Map<
    CommittedLog,
    { shares: Set<StoredShare>; needless: RequestedDeletion }
  >()
  readonly #deliveryLimit: number
  readonly #watch: ShareWatch

  constructor(deliveryLimit: number, watch: ShareWatch) {
    this.#deliveryLimit = deliveryLimit
    this.#watch = watch
  }

  get(name: PartitionName): StoredShare | undefined {
    return this.#shares.get(name)
  }

  commit(log: CommittedLog, offset: Offset, record: ShareStateRecord): void {
    const { shares, needless } = this.#logs.get(log) ?? this.#watchPruning(log)
    const name = partitionName(record)
    const before = this.#shares.get(name)
    const share = this.#shareAfter(before, record)
    if (before !== undefined) shares.delete(before)
    if (share === null || record.value === null) this.#shares.delete(name)
    else {
      this.#shares.set(name, share)
      shares.add(share)
      if (record.value.stateEpoch !== null) share.snapshotAt = offset
      this.#apply(share, record.value)
    }
    needless.below = Math.min(offset + 1, ...[...shares].map(({ snapshotAt }) => snapshotAt))
  }

  /**
   * For P14, pruning records that no share partition needs is treated as a DeleteRecords request.
   */
  #watchPruning(log: CommittedLog) {
    const watched = { shares: new Set<StoredShare>(), needless: { below: 0 } }
    log.requestedDeletions.add(watched.needless)
    this.#logs.set(log, watched)
    return watched
  }

  #shareAfter(before: StoredShare | undefined, record: ShareStateRecord): StoredShare | null {
    const name = partitionName(record)
    const { value } = record
    if (value?.stateEpoch === null) return before ?? violated('Q4', `${name} has no snapshot`)
    if (before !== undefined && value?.stateEpoch === before.stateEpoch) return before
    if (before !== undefined && value !== null && value.stateEpoch < before.stateEpoch)
      violated('Q4', `the state epoch of ${name} decreased to ${value.stateEpoch}`)
    const hasProgress = before !== undefined && (before.startOffset > 0 || before.records.size > 0)
    if (hasProgress && !this.mayBeReset && !this.#watch.isDeleted(record.topicId))
      violated('Q4', `${name} lost its state without an administrator's request`)
    return (
      value && new StoredShare(name, value.stateEpoch, this.mayBeReset ? value.startOffset : -1)
    )
  }

  #apply(share: StoredShare, { stateEpoch, leaderEpoch, startOffset, runs }: ShareState): void {
    const { name, records } = share
    const isSnapshot = stateEpoch !== null
    const falls = (now: number, was: number): boolean => now < was && (now >= 0 || isSnapshot)
    if (falls(leaderEpoch, share.leaderEpoch))
      violated(
        'Q4',
        `the leader epoch of ${name} decreased from ${share.leaderEpoch} to ${leaderEpoch}`,
      )
    if (falls(startOffset, share.startOffset))
      violated(
        'Q4',
        `the start offset of ${name} decreased from ${share.startOffset} to ${startOffset}`,
      )
    share.leaderEpoch = Math.max(share.leaderEpoch, leaderEpoch)
    for (let offset = Math.max(0, share.startOffset); offset < startOffset; offset++) {
      this.#watch.done(share, offset)
      records.delete(offset)
    }
    share.startOffset = Math.max(share.startOffset, startOffset)
    const former = isSnapshot ? [...records.keys()] : []
    if (isSnapshot) records.clear()
    let end = isSnapshot ? share.startOffset : 0
    for (const { first, last, isDone, isArchiving, count } of runs) {
      if (first < end || last < first || count > this.#deliveryLimit)
        violated(
          'Q4',
          `${name} has an invalid state batch ${first}–${last} with delivery count ${count} after offset ${end - 1}`,
        )
      if (isSnapshot) end = last + 1
      for (let offset = Math.max(first, share.startOffset); offset <= last; offset++) {
        records.set(offset, { isDone, count })
        if (isDone) this.#watch.done(share, offset)
        else if (isArchiving) this.#watch.archiving(share, offset)
        else this.#watch.undone(share, offset)
      }
    }
    for (const offset of former) if (!records.has(offset)) this.#watch.undone(share, offset)
  }
}
