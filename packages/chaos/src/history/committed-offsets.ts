/**
 * Checks a history (the recorded client operations of a test run) for lost offset commits.
 * Invariant IDs refer to docs/internals/invariants.md.
 */
import type { Anomaly } from './anomaly.ts'
import type { History, OffsetCommit, OffsetFetch } from './history.ts'

/**
 * Invariants G3 and G4: a committed offset is never lost. A later OffsetFetch returns it, or the
 * offset of a commit that may have replaced it. A commit from an older generation cannot replace
 * it, because its member has been fenced.
 */
export function* lostCommits(history: History): Generator<Anomaly> {
  const byGroupPartition = Map.groupBy(history.commits, groupPartitionKey)
  for (const read of history.offsetFetches) {
    if (history.deleted.has(read.partition)) continue
    const commits = byGroupPartition.get(groupPartitionKey(read)) ?? []
    for (const commit of commits) {
      const { group, partition, offset, status, endedAt, generation } = commit
      if (status !== 'acked' || endedAt >= read.invokedAt || read.offset >= offset) continue
      if (commits.some(other => mayReplace(other, commit, read))) continue
      yield {
        id: 'G4',
        name: 'lost-commit',
        what:
          `${group} committed offset ${offset} of ${partition} in generation ${generation}, ` +
          `but a later OffsetFetch returned ${read.offset}`,
        partition,
        values: [],
        offsets: [offset, read.offset],
      }
    }
  }
}

const groupPartitionKey = ({ group, partition }: OffsetCommit | OffsetFetch): string =>
  `${group} ${partition}`

/**
 * Returns true if `other` may have overwritten `commit` with the offset that `read` returned. A
 * commit with an unknown outcome may take effect at any time after it was sent.
 */
const mayReplace = (other: OffsetCommit, commit: OffsetCommit, read: OffsetFetch): boolean =>
  other.offset === read.offset &&
  other.status !== 'failed' &&
  other.generation >= commit.generation &&
  other.invokedAt <= read.endedAt &&
  (other.status !== 'acked' || other.endedAt >= commit.invokedAt)
