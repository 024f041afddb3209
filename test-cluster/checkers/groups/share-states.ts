import type { Offset, TopicId } from '@trimaran/common'
import type { Asked, CommittedLog } from '../committed-log.ts'
import { violated } from '../violation.ts'
import {
  partitionName,
  type PartitionName,
  type ShareState,
  type ShareStateRecord,
} from './records.ts'

/** One share partition in the committed log, from its initialisation until an administrator resets or deletes it. */
export class StoredShare {
  readonly name: PartitionName
  readonly stateEpoch: number
  leaderEpoch = -1
  /** This is -1 until a leader has written. The groups of a simulation then begin at the earliest offset. */
  startOffset: Offset
  /** The records that have a state, from the start offset on. */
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
  /** The log now says that the record needs no further delivery, or that it does after all. */
  done(share: StoredShare, offset: Offset): void
  undone(share: StoredShare, offset: Offset): void
  isDeleted(topicId: TopicId): boolean
}

/**
 * Folds the committed records of `__share_group_state`, for the one share group of a simulation.
 *
 * Q4: epochs and the start offset never fall, and only an administrator takes progress back. Runs are in order, apart,
 * and within the delivery limit. P14: the topic keeps the last snapshot of each share partition.
 */
export class ShareStates {
  /** True once an administrator has asked to change or delete offsets. */
  mayBeReset = false
  readonly #shares = new Map<PartitionName, StoredShare>()
  /** The living share partitions of each partition of the topic, and the offset below which its records may go. */
  readonly #logs = new Map<CommittedLog, { shares: Set<StoredShare>; needless: Asked }>()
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

  /** To P14, what no share partition needs is as good as asked for by DeleteRecords. */
  #watchPruning(log: CommittedLog) {
    const watched = { shares: new Set<StoredShare>(), needless: { below: 0 } }
    log.asked.add(watched.needless)
    this.#logs.set(log, watched)
    return watched
  }

  #shareAfter(before: StoredShare | undefined, record: ShareStateRecord): StoredShare | null {
    const name = partitionName(record)
    const { value } = record
    if (value?.stateEpoch === null) return before ?? violated('Q4', `${name} has no snapshot`)
    if (before !== undefined && value?.stateEpoch === before.stateEpoch) return before
    if (before !== undefined && value !== null && value.stateEpoch < before.stateEpoch)
      violated('Q4', `the state epoch of ${name} falls to ${value.stateEpoch}`)
    const hasProgress = before !== undefined && (before.startOffset > 0 || before.records.size > 0)
    if (hasProgress && !this.mayBeReset && !this.#watch.isDeleted(record.topicId))
      violated('Q4', `${name} loses its state, and no administrator has asked for that`)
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
        `the leader epoch of ${name} falls from ${share.leaderEpoch} to ${leaderEpoch}`,
      )
    if (falls(startOffset, share.startOffset))
      violated('Q4', `the start of ${name} falls from ${share.startOffset} to ${startOffset}`)
    share.leaderEpoch = Math.max(share.leaderEpoch, leaderEpoch)
    for (let offset = Math.max(0, share.startOffset); offset < startOffset; offset++) {
      this.#watch.done(share, offset)
      records.delete(offset)
    }
    share.startOffset = Math.max(share.startOffset, startOffset)
    const former = isSnapshot ? [...records.keys()] : []
    if (isSnapshot) records.clear()
    let end = isSnapshot ? share.startOffset : 0
    for (const { first, last, isDone, count } of runs) {
      if (first < end || last < first || count > this.#deliveryLimit)
        violated(
          'Q4',
          `${name} has the run ${first}–${last}, delivered ${count} times, after ${end - 1}`,
        )
      if (isSnapshot) end = last + 1
      for (let offset = Math.max(first, share.startOffset); offset <= last; offset++) {
        records.set(offset, { isDone, count })
        if (isDone) this.#watch.done(share, offset)
        else this.#watch.undone(share, offset)
      }
    }
    for (const offset of former) if (!records.has(offset)) this.#watch.undone(share, offset)
  }
}
