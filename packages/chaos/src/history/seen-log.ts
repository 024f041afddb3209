/**
 * Reconstructs each partition's log from a history: the recorded client operations of a test run.
 */
import type { Deletion, History, PartitionName, Send, Transaction } from './history.ts'
import { KeyedLog } from './keyed-log.ts'

/**
 * The values observed at each offset of a partition, from acknowledgements and polls. Offsets and
 * values are almost always one-to-one, so sets are allocated only for the exceptions.
 */
export class SeenLog {
  readonly #valueByOffset = new Map<number, number>()
  readonly #offsetByValue = new Map<number, number>()
  #offsets: Float64Array | null = null
  /** Offsets with more than one value. */
  readonly contested = new Map<number, Set<number>>()
  /** Values at more than one offset. */
  readonly repeated = new Map<number, Set<number>>()
  /**
   * The values returned by the partition's final read. If the history does not identify that read,
   * the values returned by any poll.
   */
  readonly polled = new Set<number>()
  /** The offset after the last record that was read. */
  polledEnd = 0
  /**
   * Records below this offset may have been deleted, based on DeleteRecords requests and reported
   * log start offsets.
   */
  deletedBelow = 0
  /** Tracks which records compaction may remove. Null if the partition is not compacted. */
  keyed: KeyedLog | null = null

  add(offset: number, value: number): void {
    recordPair(this.#valueByOffset, this.contested, offset, value)
    recordPair(this.#offsetByValue, this.repeated, value, offset)
    this.#offsets = null
  }

  /** Returns the first offset at which the value was seen. */
  offsetOf(value: number): number | undefined {
    return this.#offsetByValue.get(value)
  }

  /** Returns the highest offset at which the value was seen. A retry can store it repeatedly. */
  lastOffsetOf(value: number): number | undefined {
    const offsets = this.repeated.get(value)
    return offsets === undefined ? this.offsetOf(value) : Math.max(...offsets)
  }

  /** Returns true if any record was seen between the two offsets, both of which are excluded. */
  knowsBetween(from: number, to: number): boolean {
    return this.between(from, to).next().done !== true
  }

  /** Yields the records that were seen between the two offsets, both of which are excluded. */
  *between(from: number, to: number): Generator<{ offset: number; value: number }> {
    const offsets = this.#sorted()
    let low = 0
    let high = offsets.length
    while (low < high) {
      const middle = (low + high) >> 1
      if ((offsets[middle] as number) <= from) low = middle + 1
      else high = middle
    }
    for (let index = low; (offsets[index] ?? to) < to; index++) {
      const offset = offsets[index] as number
      yield { offset, value: this.#valueByOffset.get(offset) as number }
    }
  }

  *inOrder(): Generator<number> {
    for (const offset of this.#sorted()) yield this.#valueByOffset.get(offset) as number
  }

  #sorted(): Float64Array {
    this.#offsets ??= Float64Array.from(this.#valueByOffset.keys()).sort()
    return this.#offsets
  }
}

/** Stores the first value found for a key, and collects any different ones in `conflicts`. */
function recordPair(
  first: Map<number, number>,
  conflicts: Map<number, Set<number>>,
  key: number,
  found: number,
): void {
  const firstValue = first.get(key)
  if (firstValue === undefined) first.set(key, found)
  else if (firstValue !== found)
    conflicts.set(key, (conflicts.get(key) ?? new Set([firstValue])).add(found))
}

/** Returns every value that any consumer has read. */
export function readsByValue({ polls }: History): ReadonlySet<number> {
  const read = new Set<number>()
  for (const { records } of polls) for (const { value } of records) read.add(value)
  return read
}

/**
 * Returns the effective status of a send. An acknowledged send in an aborted transaction counts as
 * failed.
 */
export function statusIn(
  transactions: ReadonlyMap<number, Transaction>,
  { status, transaction }: Send,
): Send['status'] {
  const transactionStatus =
    transaction === undefined ? undefined : transactions.get(transaction)?.status
  return transactionStatus === undefined || status === 'failed'
    ? status
    : transactionStatus === 'acked'
      ? status
      : transactionStatus
}

/** Indexes the transactions of a history by their ids. */
export const transactionsById = ({ transactions }: History): ReadonlyMap<number, Transaction> =>
  new Map(transactions.map(transaction => [transaction.id, transaction]))

/** Combines the observations of all clients into one log per partition. */
export function seenLogs(history: History): Map<PartitionName, SeenLog> {
  const logs = new Map<PartitionName, SeenLog>()
  const getOrCreateLog = (partition: PartitionName): SeenLog => {
    const existingLog = logs.get(partition)
    if (existingLog) return existingLog
    const log = new SeenLog()
    logs.set(partition, log)
    return log
  }
  for (const { partition, stream, records } of history.polls) {
    const log = getOrCreateLog(partition)
    const isFinal = (history.finalStreams.get(partition) ?? stream) === stream
    for (const { offset, value } of records) {
      log.add(offset, value)
      if (isFinal) log.polled.add(value)
      log.polledEnd = Math.max(log.polledEnd, offset + 1)
    }
  }
  const transactions = transactionsById(history)
  for (const send of history.sends) {
    const { partition, values, baseOffset, acks } = send
    // An acks=1 record may be overwritten after a failover, and aborted records are invisible to
    // consumers.
    if (statusIn(transactions, send) !== 'acked' || baseOffset < 0 || acks !== -1) continue
    values.forEach((value, index) => getOrCreateLog(partition).add(baseOffset + index, value))
  }
  for (const deletion of history.deletions)
    markDeleted(getOrCreateLog(deletion.partition), deletionEndOffset(deletion))
  for (const { partition, offset } of history.logStarts)
    markDeleted(getOrCreateLog(partition), offset)
  for (const [partition, compacted] of history.compacted) {
    getOrCreateLog(partition).keyed = new KeyedLog(compacted)
  }
  if (history.compacted.size > 0) recordKeys(history, logs)
  return logs
}

function recordKeys(history: History, logs: ReadonlyMap<PartitionName, SeenLog>): void {
  const transactions = transactionsById(history)
  for (const send of history.sends) {
    const { partition, values, keys, tombstones, process, acks, invokedAt } = send
    const log = logs.get(partition)
    const status = statusIn(transactions, send)
    if (keys === undefined || log === undefined || status === 'failed') continue
    for (const [index, value] of values.entries()) {
      log.keyed?.add(keys[index] as string, {
        value,
        process,
        acks,
        status,
        invokedAt,
        isTombstone: tombstones?.includes(value) === true,
        offset: log.lastOffsetOf(value) ?? Infinity,
      })
    }
  }
  for (const { keyed } of logs.values()) keyed?.finish()
}

function markDeleted(log: SeenLog, below: number): void {
  log.deletedBelow = Math.max(log.deletedBelow, below)
}

/** Returns the offset below which a deletion may have removed records. */
function deletionEndOffset({ offset, status, lowWatermark }: Deletion): number {
  if (status === 'failed') return 0
  if (offset >= 0) return offset
  return status === 'acked' ? lowWatermark : Infinity
}
