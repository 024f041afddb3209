/**
 * Checks a history (the recorded client operations of a test run) for acknowledged records that are
 * missing. The final read is the read of all partitions at the end of the run. Invariant IDs refer
 * to docs/internals/invariants.md.
 */
import type { Anomaly } from './anomaly.ts'
import { type SeenLog, seenLogs, statusIn, transactionsById } from './seen-log.ts'
import type { History } from './history.ts'

export interface LostWriteOptions {
  /**
   * Whether to count the loss of records acknowledged with acks=1. Kafka does not guarantee them,
   * and Trimaran does only with `acks.one.wait.for.followers`.
   */
  readonly countLeaderAcks: boolean
}

/**
 * Invariant P1: the final read of a partition returns every record acknowledged with acks=all.
 * `lost-write`: the record is missing, but later records were read. `unseen`: no later records were
 * read, so the tail of the log is missing. Records that may have been deleted do not count as lost.
 * If any records of the partition were deleted, a missing record with an unknown offset is assumed
 * to be one of them.
 */
export function* lostWrites(
  history: History,
  logs = seenLogs(history),
  options: LostWriteOptions = { countLeaderAcks: false },
): Generator<Anomaly> {
  const transactions = transactionsById(history)
  for (const send of history.sends) {
    const { acks, partition, values, baseOffset, process } = send
    const status = statusIn(transactions, send)
    if (status !== 'acked' || acks === 0 || (acks === 1 && !options.countLeaderAcks)) continue
    if (history.deleted.has(partition) || !history.finallyRead.has(partition)) continue
    const log = logs.get(partition)
    // A compacted partition guarantees only the latest record of each key, which `lostKeys` checks.
    if (log !== undefined && log.keyed !== null) continue
    const polled = log?.polled
    for (const [index, value] of values.entries()) {
      if (polled?.has(value) === true) continue
      const offset = baseOffset < 0 ? baseOffset : baseOffset + index
      if (mayBeDeleted(log, offset, value)) continue
      const isUnseen = (log?.polledEnd ?? 0) <= offset
      yield {
        id: 'P1',
        name: isUnseen ? 'unseen' : 'lost-write',
        what: `${isUnseen ? 'unseen' : 'lost write'}: ${value} of ${process} in ${partition}, acked at ${offset}`,
        partition,
        values: [value],
        offsets: offset < 0 ? [] : [offset],
      }
    }
  }
}

function mayBeDeleted(log: SeenLog | undefined, offset: number, value: number): boolean {
  if (log === undefined || log.deletedBelow === 0) return false
  const observedOffset = offset < 0 ? log.offsetOf(value) : offset
  return observedOffset === undefined || observedOffset < log.deletedBelow
}
