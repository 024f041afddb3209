import {
  earliest,
  fetchCommittedOffsets,
  latest,
  type AssignedPartition,
  type ClusterClient,
} from '@trimaran/client'
import { nameOf } from '@trimaran/client/partition-name'
import type { DescribedMember } from './group-members.ts'
import { logOffsetsOfLed } from './log-offsets.ts'
import { byPartition } from './partitions.ts'
import { fetchShareOffsets } from './share-offsets.ts'

export interface Lag {
  /** The lag is null if the group has committed no offset, or the partition has no leader. */
  readonly lag: number | null
  /** The lag or, without a committed offset, the number of records in the partition; null without a leader. */
  readonly lagMax: number | null
}

export interface PartitionLag extends AssignedPartition, Lag {
  /** The offset and its epoch are null if the group has committed none. */
  readonly offset: number | null
  readonly leaderEpoch: number | null
  /** The end is null if the partition has no leader. */
  readonly end: number | null
  readonly member: DescribedMember | null
}

/** Looks up every partition that the group has committed to, or that its members have. */
export async function groupLags(
  client: ClusterClient,
  groupId: string,
  { type, members = [] }: { readonly type: string; readonly members?: readonly DescribedMember[] },
): Promise<PartitionLag[]> {
  if (type.toLowerCase() === 'share') return shareGroupLags(client, groupId)
  const committed = await fetchCommittedOffsets(client, groupId, null)
  const commits = new Map(committed.map(each => [nameOf(each), each]))
  const owned = members.flatMap(member => member.assignment.map(each => ({ ...each, member })))
  const names = new Set(owned.map(nameOf))
  const left = committed.filter(each => !names.has(nameOf(each)))
  const places = [...owned, ...left.map(each => ({ ...each, member: null }))]
  const unread = owned.filter(each => !commits.has(nameOf(each)))
  // The starts come first: a start that was looked up after its end could lie behind it.
  const starts = await logOffsetsOfLed(client, unread, earliest)
  const ends = await logOffsetsOfLed(client, places, latest)
  return places.toSorted(byPartition).map(({ topic, partition, member }) => {
    const name = nameOf({ topic, partition })
    const { offset = null, leaderEpoch = -1 } = commits.get(name) ?? {}
    const end = ends.get(name) ?? null
    const lagMax = end === null ? null : end - (offset ?? starts.get(name) ?? 0)
    return {
      topic,
      partition,
      offset,
      leaderEpoch: leaderEpoch < 0 ? null : leaderEpoch,
      end,
      lag: offset === null ? null : lagMax,
      lagMax,
      member,
    }
  })
}

/** A partition of a share group has no single member. Until the group has stored an offset, its lag is unknown. */
async function shareGroupLags(client: ClusterClient, groupId: string): Promise<PartitionLag[]> {
  const offsets = await fetchShareOffsets(client, groupId)
  const unread = offsets.filter(each => each.offset === null)
  const starts = await logOffsetsOfLed(client, unread, earliest)
  const ends = await logOffsetsOfLed(client, offsets, latest)
  return offsets.map(each => {
    const end = ends.get(nameOf(each)) ?? null
    const unknownMax = end === null ? null : end - (each.offset ?? starts.get(nameOf(each)) ?? 0)
    return { ...each, end, lagMax: each.lag ?? unknownMax, member: null }
  })
}

/** Returns the lag of all partitions together. It is known if that of each partition is. */
export function totalLag(lags: readonly Lag[]): Lag {
  if (lags.some(({ lagMax }) => lagMax === null)) return { lag: null, lagMax: null }
  const lagMax = lags.reduce((total, each) => total + Math.max(0, each.lagMax ?? 0), 0)
  return { lag: lags.some(({ lag }) => lag === null) ? null : lagMax, lagMax }
}
