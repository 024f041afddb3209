import type { Offset } from '@trimaran/common'
import { violated } from '../violation.ts'
import type { Side } from './history.ts'

export interface Commit {
  readonly side: Side
  readonly offset: Offset
  /** Identifies the commit. */
  readonly metadata: string
  isAcknowledged: boolean
}

interface StoredOffset {
  readonly committedOffset: Offset
  readonly committedLeaderEpoch: number
  readonly metadata: string | null
}

/** Checks X4 for one group and partition. `commits` are in the order in which they were sent. */
export function checkGroupOffset(
  name: string,
  side: Side,
  commits: readonly Commit[],
  { committedOffset, committedLeaderEpoch, metadata }: StoredOffset,
): void {
  const stored = commits.findIndex(each => each.metadata === metadata)
  const acknowledged = commits.findLastIndex(each => each.isAcknowledged)
  const commit = commits[stored]
  const what = `${name} is at ${committedOffset} (${metadata}) on the ${side}`
  if (committedOffset !== (commit?.offset ?? -1)) violated('X4', `${what}, which nobody committed`)
  // A commit that timed out may take effect after a later one.
  if (
    stored < acknowledged &&
    (commit?.isAcknowledged !== false || commit.side !== commits[acknowledged]?.side)
  )
    violated('X4', `${what}, but has committed ${JSON.stringify(commits[acknowledged])}`)
  if (commit?.side !== side && committedLeaderEpoch !== -1)
    violated('X4', `${what}, with a leader epoch of the other cluster`)
}
