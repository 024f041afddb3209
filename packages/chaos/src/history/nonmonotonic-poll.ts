/**
 * Checks a history (the recorded client operations of a test run) for consumers that skip or reread
 * offsets. Invariant IDs refer to docs/internals/invariants.md.
 */
import type { Anomaly, AnomalyName } from './anomaly.ts'
import { type SeenLog, seenLogs, transactionsById } from './seen-log.ts'
import type { History } from './history.ts'

/** The progress of one stream (a consumer's polls between two seeks) in one partition. */
interface Position {
  /** The offset of the last record read. */
  readonly last: number | undefined
  /**
   * The transaction of the last poll. `before` is the stream's position when that transaction
   * started.
   */
  readonly transaction: number | undefined
  readonly before: number | undefined
}

/**
 * Invariant P13 (`nonmonotonic-poll`, `poll-skip`): a stream never moves backward, repeats an
 * offset or skips a record that is known to exist. `int-nonmonotonic-poll`, `int-poll-skip`: the
 * same within one poll. An aborted transaction does not advance the stream, and after a transaction
 * with an unknown outcome the position is unknown.
 */
export function* pollsOutOfOrder(history: History, logs = seenLogs(history)): Generator<Anomaly> {
  const transactions = transactionsById(history)
  const positions = new Map<string, Position>()
  const startPosition = (
    position: Position | undefined,
    currentTransaction: number | undefined,
  ) => {
    const { transaction, last, before } = position ?? {}
    if (transaction === undefined || transaction === currentTransaction) return last
    const status = transactions.get(transaction)?.status
    return status === 'acked' ? last : status === 'failed' ? before : undefined
  }
  for (const { partition, stream, records, transaction, endedAt } of history.polls) {
    const key = `${stream} ${partition}`
    const log = logs.get(partition)
    const position = positions.get(key)
    const start = startPosition(position, transaction)
    let last = start
    for (const [index, { offset, value }] of records.entries()) {
      const previous = last
      last = offset
      if (previous === undefined || offset === previous + 1) continue
      const isBackward = offset <= previous
      // Control records and deleted records leave gaps that are not losses.
      const from = Math.max(previous, (log?.deletedBelow ?? 0) - 1)
      if (!isBackward && !skipsRecord(log, from, offset, endedAt)) continue
      yield {
        id: 'P13',
        name: anomalyName(isBackward, index > 0),
        what: `${isBackward ? 'nonmonotonic poll' : 'poll skip'}: ${key} reads ${offset} after ${previous}`,
        partition,
        values: [value],
        offsets: [previous, offset],
      }
    }
    const isSameTransaction = transaction !== undefined && position?.transaction === transaction
    positions.set(key, { last, transaction, before: isSameTransaction ? position.before : start })
  }
}

/** Returns true if a known record between the two offsets must have existed at that time. */
function skipsRecord(log: SeenLog | undefined, from: number, to: number, time: number): boolean {
  if (log === undefined) return false
  const { keyed } = log
  if (keyed === null) return log.knowsBetween(from, to)
  for (const { offset, value } of log.between(from, to)) {
    // A later copy of a retried record has the same key, so compaction may remove this one.
    if (offset === log.lastOffsetOf(value) && !keyed.mayBeRemoved(value, time)) return true
  }
  return false
}

function anomalyName(isBackward: boolean, isInternal: boolean): AnomalyName {
  if (isBackward) return isInternal ? 'int-nonmonotonic-poll' : 'nonmonotonic-poll'
  return isInternal ? 'int-poll-skip' : 'poll-skip'
}
