/**
 * A commit can be overtaken while it waits in its connection or is encoded in time slices. Its
 * client may have given up meanwhile, reconnected, and committed newer offsets. The state of the
 * old connection does not reveal that, so commits take effect in the order of their arrival.
 */
import { errorCodes } from '@trimaran/protocol'
import { RecentArrivals } from '../shard/recent-arrivals.ts'
import type { OffsetRecord } from './records.ts'

export interface OrderedCommit {
  readonly groupId: string
  readonly transaction: object | undefined
  readonly records: readonly OffsetRecord[]
  /** Drops each record whose index has `false`. */
  retainRecords(isRetained: readonly boolean[]): void
  /** Appends the records, and later passes the outcome to `write.complete`. */
  append(write: OrderedWrite): void
  onWritten(errorCode: number): void
}

/** What later commits need to know about a commit. It outlives the commit, so it is kept small. */
export class OrderedWrite {
  readonly arrivedMs: number
  readonly isTransactional: boolean
  /** Undefined while the write is in flight. */
  #errorCode: number | undefined
  #waiters: (() => void)[] | undefined
  /** The writes that have replaced some of this commit's offsets. */
  #later: readonly OrderedWrite[] | undefined

  constructor(arrivedMs: number, isTransactional: boolean, later?: readonly OrderedWrite[]) {
    this.arrivedMs = arrivedMs
    this.isTransactional = isTransactional
    this.#later = later
  }

  complete(commit: OrderedCommit, errorCode: number): void {
    if (this.#errorCode !== undefined) return
    this.#errorCode = errorCode
    const later = this.#later
    this.#later = undefined
    if (errorCode === errorCodes.NONE && later !== undefined) OrderedWrite.#await(later, commit)
    else commit.onWritten(errorCode)
    if (this.#waiters !== undefined) for (const waiter of this.#waiters.splice(0)) waiter()
  }

  static #await(writes: readonly OrderedWrite[], commit: OrderedCommit): void {
    const pending = writes.findLast(write => write.#errorCode === undefined)
    if (pending !== undefined)
      (pending.#waiters ??= []).push(() => OrderedWrite.#await(writes, commit))
    else if (writes.every(write => write.#errorCode === errorCodes.NONE))
      commit.onWritten(errorCodes.NONE)
    else commit.onWritten(errorCodes.COORDINATOR_NOT_AVAILABLE)
  }
}

/** Maps topic → partition → last write. */
type GroupWrites = Map<string, Map<number, OrderedWrite>>

const newGroupWrites = (): GroupWrites => new Map()

export class CommitOrder {
  readonly #recent = new RecentArrivals<GroupWrites>()

  /**
   * Appends the offsets that no later commit has written. The others count as committed and then
   * replaced, if those later commits succeed. Otherwise the client gets a retriable error.
   */
  write(commit: OrderedCommit, arrivedMs: number): void {
    const isTransactional = commit.transaction !== undefined
    if (this.#recent.hasForgottenAfter(arrivedMs))
      return commit.onWritten(errorCodes.COORDINATOR_NOT_AVAILABLE)
    const later = this.#recent.hasAnyAfter(arrivedMs)
      ? this.#dropReplaced(commit, arrivedMs)
      : undefined
    // Either transaction may abort, so neither commit can stand for the other.
    if (later !== undefined && (isTransactional || later.some(each => each.isTransactional)))
      return commit.onWritten(errorCodes.COORDINATOR_NOT_AVAILABLE)
    const write = new OrderedWrite(arrivedMs, isTransactional, later)
    if (commit.records.length === 0) return write.complete(commit, errorCodes.NONE)
    this.#setLastWrite(commit, write)
    commit.append(write)
  }

  /** Drops the offsets that later commits have written, and returns those writes, if any. */
  #dropReplaced(commit: OrderedCommit, arrivedMs: number): OrderedWrite[] | undefined {
    const [current, previous] = this.#recent.generationsOf(commit.groupId)
    const later = new Set<OrderedWrite>()
    const isRetained = commit.records.map(({ topic, partition }) => {
      const last = current?.get(topic)?.get(partition) ?? previous?.get(topic)?.get(partition)
      if (last === undefined || last.arrivedMs <= arrivedMs) return true
      later.add(last)
      return false
    })
    if (later.size === 0) return undefined
    commit.retainRecords(isRetained)
    return [...later]
  }

  /** Each generation starts empty, so that a deleted topic expires while its group goes on. */
  #setLastWrite({ groupId, records }: OrderedCommit, write: OrderedWrite): void {
    const topics = this.#recent.currentOf(groupId, write.arrivedMs, newGroupWrites)
    for (const { topic, partition } of records) {
      const partitions = topics.get(topic)
      if (partitions === undefined) topics.set(topic, new Map([[partition, write]]))
      else partitions.set(partition, write)
    }
  }
}
