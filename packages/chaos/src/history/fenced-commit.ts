import type { Anomaly } from './anomaly.ts'
import type { History } from './history.ts'

/**
 * G3: once a partition has a new owner, the one before commits nothing for it. In a consumer group (KIP-848) the two
 * have different epochs, so that G1 does not show a partition that was handed on before its owner had let go of it.
 */
export function* fencedCommits({ assignments, commits }: History): Generator<Anomaly> {
  const byMember = Map.groupBy(assignments, ({ group, process }) => `${group} ${process}`)
  const byPlace = Map.groupBy(
    assignments.flatMap(each => each.partitions.map(partition => ({ ...each, partition }))),
    ({ group, partition }) => `${group} ${partition}`,
  )
  for (const { process, group, partition, offset, generation, status, invokedAt } of commits) {
    if (status !== 'acked' || generation < 0) continue
    // Kafka lets a member commit a partition that it has never owned, or has given up.
    const own = byMember.get(`${group} ${process}`)?.findLast(({ at }) => at <= invokedAt)
    if (own?.partitions.includes(partition) !== true) continue
    const successor = byPlace
      .get(`${group} ${partition}`)
      ?.find(other => other.at > own.at && other.at < invokedAt && other.generation > generation)
    if (successor === undefined) continue
    yield {
      id: 'G3',
      name: 'fenced-commit',
      what:
        `${process} committed ${offset} of ${partition} in generation ${generation} of ${group}, ` +
        `after ${successor.process} had got it in ${successor.generation}`,
      partition,
      values: [],
      offsets: [],
    }
  }
}
