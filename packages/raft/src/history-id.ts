import type { Offset, QuorumEpoch } from '@trimaran/common'

/**
 * Identifies a quorum history: one bootstrap of a quorum and everything committed since. The ID has
 * one part for the bootstrap, such as `20260301T091500250Z_x7Rk2mQa`, and one more after a dot for
 * each recovery from quorum loss. A recovery part ends with the last epoch and end offset of the
 * surviving log: `…_x7Rk2mQa.20260412T120000000Z_Lp0wE3sD+7+1520`. Parts start with a timestamp, so
 * they sort by age.
 */
export type HistoryName = string

/**
 * The ID of a history bootstrapped with metadata format 1, which had no IDs. It sorts before all
 * others.
 */
export const legacyHistoryId: HistoryName = '0_unnamed'

export interface LogEnd {
  readonly lastEpoch: QuorumEpoch
  readonly endOffset: Offset
}

/**
 * Builds the history ID after a quorum recovery. `part` is a newly generated ID, and `end` is the
 * end of the surviving log.
 */
export const historyIdAfterRecovery = (
  previous: HistoryName,
  part: HistoryName,
  end: LogEnd,
): HistoryName => `${previous}.${part}+${end.lastEpoch}+${end.endOffset}`

/** True if `name` descends from `previous` through one or more quorum recoveries. */
export const descendsFrom = (name: HistoryName, previous: HistoryName): boolean =>
  name.startsWith(`${previous}.`)

export const isRecoveredHistory = (name: HistoryName): boolean => name.includes('.')

export const haveSameBootstrap = (a: HistoryName, b: HistoryName): boolean =>
  a.split('.', 1)[0] === b.split('.', 1)[0]

/** Raft §5.4.1: the log with the later last epoch is more up to date, then the longer one. */
export const compareLogs = (a: LogEnd, b: LogEnd): number =>
  a.lastEpoch - b.lastEpoch || a.endOffset - b.endOffset

/**
 * True if a log of history `previous` that ends at `end` has entries that were dropped by a
 * recovery leading to `name`.
 */
export function hasEntriesDroppedByRecovery(
  name: HistoryName,
  previous: HistoryName,
  end: LogEnd,
): boolean {
  return name
    .slice(previous.length + 1)
    .split('.')
    .some(part => {
      const [, lastEpoch = 0, endOffset = 0] = part.split('+').map(Number)
      return compareLogs(end, { lastEpoch, endOffset }) > 0
    })
}

/**
 * Decides which of two histories wins if both have a leader. Of two bootstraps the earlier wins,
 * because the later one was done by nodes that had lost their disks. Of two recoveries the later
 * wins, because an operator requested it.
 */
export function takesPrecedence(name: HistoryName, other: HistoryName): boolean {
  const [parts, others] = [name.split('.'), other.split('.')]
  const firstDifference = parts.findIndex((part, index) => part !== others[index])
  if (firstDifference < 0) return false
  const isLater = (parts[firstDifference] ?? '') > (others[firstDifference] ?? '')
  return firstDifference === 0 ? !isLater : isLater
}
