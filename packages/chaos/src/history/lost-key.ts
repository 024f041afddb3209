/**
 * Checks a history (the recorded client operations of a test run) for keys that a compacted
 * partition has lost. The final read is the read of all partitions at the end of the run. Invariant
 * IDs refer to docs/internals/invariants.md.
 */
import type { Anomaly } from './anomaly.ts'
import { type SeenLog, seenLogs } from './seen-log.ts'
import type { History, PartitionName } from './history.ts'
import type { KeyedLog, KeyedWrite } from './keyed-log.ts'
import type { LostWriteOptions } from './lost-write.ts'

export interface KeyOutcome {
  readonly partition: PartitionName
  readonly key: string
  /** The last acknowledged write of the key. */
  readonly lastAcked: KeyedWrite
  /** The last write of the key that was found when the partition was read to its end. */
  readonly lastRead: KeyedWrite | undefined
  /** True if the key must still have a record, either `lastAcked` or a later one. */
  readonly mustExist: boolean
  /** The number of earlier acknowledged writes that compaction removed. */
  readonly compactedCount: number
}

/** Yields the outcome of the final read for every key with an acknowledged write. */
export function* keyOutcomes(
  history: History,
  logs: ReadonlyMap<PartitionName, SeenLog>,
  { countLeaderAcks }: LostWriteOptions,
): Generator<KeyOutcome> {
  const isGuaranteed = ({ status, acks }: KeyedWrite): boolean =>
    status === 'acked' && (acks === -1 || (acks === 1 && countLeaderAcks))
  const readAt = lastOperationTime(history)
  for (const [partition, log] of logs) {
    if (log.keyed === null) continue
    if (history.deleted.has(partition) || !history.finallyRead.has(partition)) continue
    for (const [key, writes] of log.keyed.writesByKey) {
      const guaranteed = writes.filter(isGuaranteed)
      const lastAcked = guaranteed.findLast(({ offset }) => offset < Infinity) ?? guaranteed.at(-1)
      if (lastAcked === undefined) continue
      yield {
        partition,
        key,
        lastAcked,
        lastRead: writes.findLast(({ value }) => log.polled.has(value)),
        mustExist: !mayBeDeleted(writes, lastAcked, log, log.keyed, readAt),
        compactedCount: guaranteed.filter(
          write => write !== lastAcked && !log.polled.has(write.value),
        ).length,
      }
    }
  }
}

/** A write may legitimately be missing because of a tombstone, retention or DeleteRecords. */
function mayBeDeleted(
  writes: readonly KeyedWrite[],
  lastAcked: KeyedWrite,
  log: SeenLog,
  keyed: KeyedLog,
  readAt: number,
): boolean {
  return (
    lastAcked.offset < log.deletedBelow ||
    keyed.expiresAt(lastAcked) <= readAt ||
    writes.some(write => write.isTombstone && isSameOrLater(write, lastAcked))
  )
}

/**
 * Returns the time of the last operation, which is no earlier than the last read of any partition.
 */
function lastOperationTime({ polls, sends }: History): number {
  let latestTime = 0
  for (const { endedAt } of polls) latestTime = Math.max(latestTime, endedAt)
  for (const { endedAt } of sends)
    if (endedAt < Infinity) latestTime = Math.max(latestTime, endedAt)
  return latestTime
}

/**
 * Invariant P1: the final read of a compacted partition returns the last acknowledged value of
 * every key, or a later one. `lost-key`: the key has no value, although nothing deleted it.
 * `stale-key`: the key has an older or deleted value.
 */
export function* lostKeys(
  history: History,
  logs = seenLogs(history),
  options: LostWriteOptions = { countLeaderAcks: false },
): Generator<Anomaly> {
  for (const outcome of keyOutcomes(history, logs, options)) {
    const { partition, key, lastAcked, lastRead, mustExist } = outcome
    if (lastRead === undefined ? !mustExist : isSameOrLater(lastRead, lastAcked)) continue
    const description = lastAcked.isTombstone
      ? `the tombstone ${lastAcked.value}`
      : `the value ${lastAcked.value}`
    const location = lastAcked.offset < Infinity ? `${partition}@${lastAcked.offset}` : partition
    yield {
      id: 'P1',
      name: lastRead === undefined ? 'lost-key' : 'stale-key',
      what:
        `${lastRead === undefined ? 'lost key' : 'stale key'}: ${description} of ${key}, acked at ${location}, is missing; ` +
        (lastRead === undefined
          ? 'the key has no record'
          : `found ${lastRead.value} at ${lastRead.offset} instead`),
      partition,
      values: lastRead === undefined ? [lastAcked.value] : [lastRead.value, lastAcked.value],
      offsets: [lastRead, lastAcked].flatMap(write =>
        write === undefined || write.offset === Infinity ? [] : [write.offset],
      ),
    }
  }
}

/**
 * Returns true if the write is `lastAcked` or may follow it. If the offset of `lastAcked` is
 * unknown, any write may.
 */
const isSameOrLater = (write: KeyedWrite, lastAcked: KeyedWrite): boolean =>
  lastAcked.offset === Infinity || write.offset >= lastAcked.offset
