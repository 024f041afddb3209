/**
 * Checks a history (the recorded client operations of a test run) for offset commits by fenced
 * group members. Invariant IDs refer to docs/internals/invariants.md.
 */
import type { Anomaly } from './anomaly.ts'
import type { History } from './history.ts'

/**
 * Invariant G3: once a partition has a new owner, the previous owner cannot commit offsets for it.
 * This also detects a partition that was assigned before its previous owner had revoked it. The
 * check for two owners in one generation (invariant G1) misses that case in a consumer group
 * (KIP-848), because the two members have different epochs.
 */
export function* fencedCommits({ assignments, commits }: History): Generator<Anomaly> {
  const byMember = Map.groupBy(assignments, ({ group, process }) => `${group} ${process}`)
  const byGroupPartition = Map.groupBy(
    assignments.flatMap(each => each.partitions.map(partition => ({ ...each, partition }))),
    ({ group, partition }) => `${group} ${partition}`,
  )
  for (const { process, group, partition, offset, generation, status, invokedAt } of commits) {
    if (status !== 'acked' || generation < 0) continue
    // Kafka lets a member commit offsets for a partition that it never owned or has revoked.
    // `at` is the time at which the member received the assignment.
    const memberAssignment = byMember
      .get(`${group} ${process}`)
      ?.findLast(({ at }) => at <= invokedAt)
    if (memberAssignment?.partitions.includes(partition) !== true) continue
    const successor = byGroupPartition
      .get(`${group} ${partition}`)
      ?.find(
        other =>
          other.at > memberAssignment.at && other.at < invokedAt && other.generation > generation,
      )
    if (successor === undefined) continue
    yield {
      id: 'G3',
      name: 'fenced-commit',
      what:
        `${process} committed ${offset} of ${partition} in generation ${generation} of ${group}, ` +
        `after it was assigned to ${successor.process} in generation ${successor.generation}`,
      partition,
      values: [],
      offsets: [],
    }
  }
}
