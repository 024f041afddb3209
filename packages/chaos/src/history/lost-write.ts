import type { Anomaly } from './anomaly.ts'
import { type SeenLog, seenLogs, statusIn, transactionsById } from './seen-log.ts'
import type { History } from './history.ts'

export interface LostWriteOptions {
  /** Records that only a leader has acknowledged may be lost without breaking a promise. They count only on request. */
  readonly countLeaderAcks: boolean
}

/**
 * P1: a record that was acknowledged with acks=all is given to the stream that reads the partition to its end.
 * `lost-write`: later records were read; `unseen`: none were, so the end of the log is gone. Records that may have been
 * deleted are not lost. Where any were deleted, that includes records of unknown offset.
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
    // A compacted partition owes the last record of each key, which `lostKeys` looks for.
    if (log !== undefined && log.keyed !== null) continue
    const polled = log?.polled
    for (const [at, value] of values.entries()) {
      if (polled?.has(value) === true) continue
      const offset = baseOffset < 0 ? baseOffset : baseOffset + at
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
  const known = offset < 0 ? log.offsetOf(value) : offset
  return known === undefined || known < log.deletedBelow
}
