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
  readonly last: KeyedWrite
  /** The last write of the key that was found when the partition was read to its end. */
  readonly found: KeyedWrite | undefined
  /** True if the key must still have a record, either `last` or a later one. */
  readonly mustExist: boolean
  /** The number of earlier acknowledged writes that compaction removed. */
  readonly cleaned: number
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
      const last = guaranteed.findLast(({ offset }) => offset < Infinity) ?? guaranteed.at(-1)
      if (last === undefined) continue
      yield {
        partition,
        key,
        last,
        found: writes.findLast(({ value }) => log.polled.has(value)),
        mustExist: !mayBeDeleted(writes, last, log, log.keyed, readAt),
        cleaned: guaranteed.filter(write => write !== last && !log.polled.has(write.value)).length,
      }
    }
  }
}

/** A write may legitimately be missing because of a tombstone, retention or DeleteRecords. */
function mayBeDeleted(
  writes: readonly KeyedWrite[],
  last: KeyedWrite,
  log: SeenLog,
  keyed: KeyedLog,
  readAt: number,
): boolean {
  return (
    last.offset < log.deletedBelow ||
    keyed.expiresAt(last) <= readAt ||
    writes.some(write => write.isTombstone && isSameOrLater(write, last))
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
    const { partition, key, last, found, mustExist } = outcome
    if (found === undefined ? !mustExist : isSameOrLater(found, last)) continue
    const description = last.isTombstone ? `the tombstone ${last.value}` : `the value ${last.value}`
    const location = last.offset < Infinity ? `${partition}@${last.offset}` : partition
    yield {
      id: 'P1',
      name: found === undefined ? 'lost-key' : 'stale-key',
      what:
        `${found === undefined ? 'lost key' : 'stale key'}: ${description} of ${key}, acked at ${location}, is missing; ` +
        (found === undefined
          ? 'the key has no record'
          : `found ${found.value} at ${found.offset} instead`),
      partition,
      values: found === undefined ? [last.value] : [found.value, last.value],
      offsets: [found, last].flatMap(write =>
        write === undefined || write.offset === Infinity ? [] : [write.offset],
      ),
    }
  }
}

/**
 * Returns true if the write is `last` or may follow it. If the offset of `last` is unknown, any
 * write may.
 */
const isSameOrLater = (write: KeyedWrite, last: KeyedWrite): boolean =>
  last.offset === Infinity || write.offset >= last.offset
