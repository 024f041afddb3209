import type { Offset, QuorumEpoch } from '@trimaran/common'

/**
 * Names a history: one founding of a quorum, and all that was committed since. A name has one part for the founding,
 * such as `20260301T091500250Z_x7Rk2mQa`, and one more after a dot for each recovery from a survivor. That part ends
 * with the last epoch and the end offset of the survivor's log: `…_x7Rk2mQa.20260412T120000000Z_Lp0wE3sD+7+1520`.
 * Parts begin with their time, so they sort by age.
 */
export type HistoryName = string

/** Stands for a history that was founded in format 1, which had no names. It sorts before all others. */
export const unnamedHistory: HistoryName = '0_unnamed'

export interface LogEnd {
  readonly lastEpoch: QuorumEpoch
  readonly endOffset: Offset
}

/** `part` is a new name, and `end` the end of the survivor's log. */
export const recoveredName = (former: HistoryName, part: HistoryName, end: LogEnd): HistoryName =>
  `${former}.${part}+${end.lastEpoch}+${end.endOffset}`

/** True if `name` has come from `former` by one or more recoveries. */
export const continues = (name: HistoryName, former: HistoryName): boolean =>
  name.startsWith(`${former}.`)

export const shareFounding = (a: HistoryName, b: HistoryName): boolean =>
  a.split('.', 1)[0] === b.split('.', 1)[0]

/** Raft §5.4.1: the log with the later last epoch is more up to date, then the longer one. */
export const compareLogs = (a: LogEnd, b: LogEnd): number =>
  a.lastEpoch - b.lastEpoch || a.endOffset - b.endOffset

/** True if a log of `former` that ends at `end` has entries that a recovery on the way to `name` went without. */
export function isLeftBehindBy(name: HistoryName, former: HistoryName, end: LogEnd): boolean {
  return name
    .slice(former.length + 1)
    .split('.')
    .some(part => {
      const [, lastEpoch = 0, endOffset = 0] = part.split('+').map(Number)
      return compareLogs(end, { lastEpoch, endOffset }) > 0
    })
}

/**
 * Decides which of two histories goes on if both have a leader. Of two foundings it is the first, because the second was
 * made by nodes that had lost their disks. Of two recoveries it is the last, because an operator has asked for it.
 */
export function prevails(name: HistoryName, other: HistoryName): boolean {
  const [parts, others] = [name.split('.'), other.split('.')]
  const at = parts.findIndex((part, index) => part !== others[index])
  if (at < 0) return false
  const isLater = (parts[at] ?? '') > (others[at] ?? '')
  return at === 0 ? !isLater : isLater
}
