import {
  earliest,
  fetchCommittedOffsets,
  latest,
  type AssignedPartition,
  type ClusterClient,
} from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { consumerLag, type Lag } from '@trimaran/protocol/consumer-lag'
import type { DescribedMember } from './group-members.ts'
import { logOffsetsSkippingOffline } from '../log-offsets.ts'
import { comparePartitions } from '../partitions.ts'
import { fetchShareOffsets } from './share-offsets.ts'

export interface PartitionLag extends AssignedPartition, Lag {
  /** The offset and its epoch are null if the group has committed none. */
  readonly offset: number | null
  readonly leaderEpoch: number | null
  /** The log end offset, or null if the partition has no leader. */
  readonly end: number | null
  readonly member: DescribedMember | null
}

/** Returns the lag of every partition that has a committed offset or is assigned to a member. */
export async function groupLags(
  client: ClusterClient,
  groupId: string,
  { type, members = [] }: { readonly type: string; readonly members?: readonly DescribedMember[] },
): Promise<PartitionLag[]> {
  if (type.toLowerCase() === 'share') return shareGroupLags(client, groupId)
  const committed = await fetchCommittedOffsets(client, groupId, null)
  const commits = new Map(committed.map(each => [toPartitionName(each), each]))
  const owned = members.flatMap(member => member.assignment.map(each => ({ ...each, member })))
  const names = new Set(owned.map(toPartitionName))
  const unassigned = committed.filter(each => !names.has(toPartitionName(each)))
  const partitionsWithOwner = [...owned, ...unassigned.map(each => ({ ...each, member: null }))]
  const rangeOf = await logRanges(client, partitionsWithOwner)
  return partitionsWithOwner.toSorted(comparePartitions).map(({ topic, partition, member }) => {
    const name = toPartitionName({ topic, partition })
    const { offset = null, leaderEpoch = -1 } = commits.get(name) ?? {}
    const { start, end } = rangeOf(name)
    return {
      topic,
      partition,
      offset,
      leaderEpoch: leaderEpoch < 0 ? null : leaderEpoch,
      end,
      ...consumerLag({ offset, start, end }),
      member,
    }
  })
}

/**
 * A partition of a share group has no single owner. Its lag is unknown until the group has stored
 * an offset.
 */
async function shareGroupLags(client: ClusterClient, groupId: string): Promise<PartitionLag[]> {
  const offsets = await fetchShareOffsets(client, groupId)
  const rangeOf = await logRanges(client, offsets)
  return offsets.map(each => {
    const { start, end } = rangeOf(toPartitionName(each))
    const lag = consumerLag({ offset: each.offset, start, end, shareLag: each.lag })
    return { ...each, end, ...lag, member: null }
  })
}

async function logRanges(client: ClusterClient, partitions: readonly AssignedPartition[]) {
  // Fetch start offsets first: one fetched after the end offset could exceed it.
  const starts = await logOffsetsSkippingOffline(client, partitions, earliest)
  const ends = await logOffsetsSkippingOffline(client, partitions, latest)
  return (name: string) => ({ start: starts.get(name) ?? null, end: ends.get(name) ?? null })
}
