/**
 * A commit can be overtaken while it waits in its connection or is encoded in time slices. Its
 * client may have given up meanwhile, reconnected, and committed newer offsets. The state of the
 * old connection does not reveal that, so commits take effect in the order of their arrival.
 */
import { errorCodes } from '@trimaran/protocol'
import { RecentArrivals } from '../shard/recent-arrivals.ts'
import type { PreparedCommit } from './prepared-commit.ts'
import { encodeGroupRecords, type GroupRecord } from './records.ts'

type OnComplete = (errorCode: number) => void
type Offsets = Pick<PreparedCommit, 'records' | 'batch'>

interface ArrivedCommit {
  readonly groupId: string
  readonly arrivedMs: number
  readonly isTransactional: boolean
}

interface Write {
  readonly commit: ArrivedCommit
  /** Undefined while the write is in flight. */
  errorCode: number | undefined
  waiters: (() => void)[] | undefined
}

/** Each topic has its own entry, so that a deleted one expires while its group goes on. */
const keyOf = (groupId: string, topic: string): string => `${topic} ${groupId}`

export class CommitOrder {
  /** The last write of each partition. */
  readonly #recent = new RecentArrivals<Map<number, Write>>()

  /**
   * Passes `append` the offsets that no later commit has written. The others count as committed and
   * then replaced, if those later commits succeed. Otherwise the client gets a retriable error.
   */
  write(
    commit: ArrivedCommit,
    offsets: Offsets,
    append: (offsets: Offsets, onComplete: OnComplete) => void,
    onComplete: OnComplete,
  ): void {
    const { groupId, arrivedMs } = commit
    if (this.#recent.hasForgottenAfter(arrivedMs))
      return onComplete(errorCodes.COORDINATOR_NOT_AVAILABLE)
    const appendAndRecord = (written: Offsets, onAppended: OnComplete): void => {
      const write: Write = { commit, errorCode: undefined, waiters: undefined }
      this.#setLastWrite(written.records, write)
      append(written, errorCode => {
        write.errorCode ??= errorCode
        onAppended(errorCode)
        if (write.waiters !== undefined) for (const waiter of write.waiters.splice(0)) waiter()
      })
    }
    if (!this.#recent.hasAnyAfter(arrivedMs)) return appendAndRecord(offsets, onComplete)

    const later = new Set<Write>()
    const records = offsets.records.filter(record => {
      const last =
        record.kind === 'offset' &&
        this.#recent.get(keyOf(groupId, record.topic))?.get(record.partition)
      if (!last || last.commit.arrivedMs <= arrivedMs) return true
      later.add(last)
      return false
    })
    if (later.size === 0) return appendAndRecord(offsets, onComplete)
    // Either transaction may abort, so neither commit can stand for the other.
    if (commit.isTransactional || [...later].some(each => each.commit.isTransactional))
      return onComplete(errorCodes.COORDINATOR_NOT_AVAILABLE)
    const onAppended = (errorCode: number): void =>
      errorCode === errorCodes.NONE ? whenWritten([...later], onComplete) : onComplete(errorCode)
    const [first] = records
    if (first?.kind !== 'offset' || first.value === null) return onAppended(errorCodes.NONE)
    const batch = encodeGroupRecords(records, first.value.commitTimestampMs)
    appendAndRecord({ records, batch }, onAppended)
  }

  #setLastWrite(records: readonly GroupRecord[], write: Write): void {
    const { groupId, arrivedMs } = write.commit
    let topic: string | undefined
    let partitions: Map<number, Write> | undefined
    for (const record of records) {
      if (record.kind !== 'offset') continue
      if (partitions === undefined || record.topic !== topic) {
        topic = record.topic
        const key = keyOf(groupId, topic)
        partitions = this.#recent.get(key) ?? new Map<number, Write>()
        this.#recent.set(key, partitions, arrivedMs)
      }
      partitions.set(record.partition, write)
    }
  }
}

function whenWritten(writes: readonly Write[], onComplete: OnComplete): void {
  const pending = writes.findLast(write => write.errorCode === undefined)
  if (pending !== undefined) (pending.waiters ??= []).push(() => whenWritten(writes, onComplete))
  else if (writes.every(write => write.errorCode === errorCodes.NONE)) onComplete(errorCodes.NONE)
  else onComplete(errorCodes.COORDINATOR_NOT_AVAILABLE)
}
