import {
  fetchCommitted,
  partitionName,
  earliest,
  latest,
  listOffsets,
  type ClusterClient,
} from '@trimaran/client'
import { byPartition, partitionOf } from '@trimaran/admin/partitions'

export interface Lag {
  /** The lag is null if the group has committed no offset. */
  readonly lag: number | null
  /** The lag or, without a committed offset, the number of records in the partition. */
  readonly lagMax: number
}

export interface GroupOffset extends Lag {
  readonly topic: string
  readonly partition: number
  /** The offset is null if the group has committed none. */
  readonly offset: number | null
  readonly end: number
}

/** Looks up every partition that the group has committed to, or that its members have. */
export async function groupOffsets(
  client: ClusterClient,
  groupId: string,
  assigned: Iterable<string> = [],
): Promise<readonly GroupOffset[]> {
  const committed = await fetchCommitted(client, groupId, null)
  const places = [...new Set([...committed.keys(), ...assigned])].map(partitionOf)
  const offsets: GroupOffset[] = []
  for (const [topic, group] of Map.groupBy(places, each => each.topic)) {
    const partitions = group.map(({ partition }) => partition)
    const ends = await listOffsets(client, topic, partitions, latest)
    const starts = await listOffsets(client, topic, partitions, earliest)
    for (const partition of partitions) {
      const offset = committed.get(partitionName(topic, partition)) ?? null
      const end = ends.get(partition) ?? -1
      const lag = offset === null ? null : end - offset
      const lagMax = lag ?? end - (starts.get(partition) ?? 0)
      offsets.push({ topic, partition, offset, end, lag, lagMax })
    }
  }
  return offsets.toSorted(byPartition)
}

/** Returns `120`, or `≤50` where the group has committed nothing. */
export const lagText = ({ lag, lagMax }: Lag): string | number => lag ?? `≤${lagMax}`

/** Returns the lag of all partitions together. It is known if that of each partition is. */
export function sumOf(lags: readonly Lag[]): Lag {
  const lagMax = lags.reduce((total, each) => total + Math.max(0, each.lagMax), 0)
  return { lag: lags.some(({ lag }) => lag === null) ? null : lagMax, lagMax }
}
