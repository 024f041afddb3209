/**
 * Plans and executes a reset of a group's offsets, like `kafka-consumer-groups --reset-offsets`.
 */
import {
  commitOffsets,
  earliest,
  fetchCommitted,
  latest,
  type AssignedPartition,
  type ClusterClient,
} from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { parseTimestamp } from '../parse-timestamp.ts'
import { CliError } from '@trimaran/common/tool'
import type { GroupType } from './group-members.ts'
import { logOffsets } from '../log-offsets.ts'
import { comparePartitions, fetchLeaders } from '../partitions.ts'
import { alterShareOffsets, fetchShareOffsets } from './share-offsets.ts'

/** The target of an offset reset. A timestamp may also be `earliest` or `latest`. */
export type ResetTarget =
  | { readonly kind: 'time'; readonly timestampMs: number }
  | { readonly kind: 'offset'; readonly offset: number }
  | { readonly kind: 'shift'; readonly by: number }
  | { readonly kind: 'current' }
  | { readonly kind: 'listed'; readonly offsets: ReadonlyMap<string, number> }

/** Parses `earliest`, `latest`, an offset or a time. Returns null for anything else. */
export function parseResetTarget(to: string): ResetTarget | null {
  if (to === 'earliest') return { kind: 'time', timestampMs: earliest }
  if (to === 'latest') return { kind: 'time', timestampMs: latest }
  const timestampMs = parseTimestamp(to, 'local')
  // ListOffsets reserves negative timestamps for special positions.
  if (timestampMs !== null) return { kind: 'time', timestampMs: Math.max(0, timestampMs) }
  const offset = to.trim() === '' ? Number.NaN : Number(to)
  return Number.isInteger(offset) && offset >= 0 ? { kind: 'offset', offset } : null
}

export interface Reset {
  readonly partitions: readonly AssignedPartition[]
  /** The offsets of the group, by `topic-partition`. */
  readonly committed: ReadonlyMap<string, number>
  readonly target: ResetTarget
}

export interface NewOffset extends AssignedPartition {
  /** The current offset is null if the group has committed none. */
  readonly current: number | null
  readonly offset: number
  /** True if no record is as recent as the target time, so the group is reset to the log end. */
  readonly isAfterLastRecord: boolean
}

/**
 * Computes the new offsets without committing them. As in Kafka's tool, they are clamped to the
 * log's start and end. A shift skips partitions without a committed offset.
 */
export async function planReset(client: ClusterClient, reset: Reset): Promise<NewOffset[]> {
  const { committed, target } = reset
  const partitions = [
    ...new Map(reset.partitions.map(each => [toPartitionName(each), each])).values(),
  ]
  await checkExistence(client, partitions)
  const starts = await logOffsets(client, partitions, earliest)
  const atTime =
    target.kind === 'time' ? await logOffsets(client, partitions, target.timestampMs) : null
  const ends = await logOffsets(client, partitions, latest)
  return partitions.toSorted(comparePartitions).flatMap(({ topic, partition }) => {
    const name = toPartitionName({ topic, partition })
    const current = committed.get(name) ?? null
    const byTime = atTime?.get(name) ?? 0
    const unclamped = unclampedOffset(target, { name, current, byTime })
    if (unclamped === null) return []
    const clamped = Math.min(ends.get(name) ?? 0, Math.max(starts.get(name) ?? 0, unclamped))
    const offset = target.kind === 'current' ? (current ?? clamped) : clamped
    return [{ topic, partition, current, offset, isAfterLastRecord: byTime < 0 }]
  })
}

function unclampedOffset(
  target: ResetTarget,
  { name, current, byTime }: { name: string; current: number | null; byTime: number },
): number | null {
  switch (target.kind) {
    case 'time':
      return byTime < 0 ? Infinity : byTime
    case 'offset':
      return target.offset
    case 'shift':
      return current === null ? null : current + target.by
    case 'current':
      return current ?? Infinity
    case 'listed':
      return target.offsets.get(name) ?? null
  }
}

/**
 * Throws for partitions that do not exist, since the client would otherwise wait for their leaders.
 */
async function checkExistence(
  client: ClusterClient,
  partitions: readonly AssignedPartition[],
): Promise<void> {
  const leaders = await fetchLeaders(client, partitions)
  const absent = partitions.map(toPartitionName).filter(name => !leaders.has(name))
  if (absent.length > 0) throw new CliError(`The partitions "${absent.join(',')}" do not exist`)
}

/**
 * Commits the offsets as a non-member. The coordinator rejects this while the group has members.
 */
export async function executeReset(
  client: ClusterClient,
  groupId: string,
  offsets: readonly NewOffset[],
  type: GroupType = 'classic',
): Promise<void> {
  if (offsets.length === 0) return
  if (type === 'share') await alterShareOffsets(client, groupId, offsets)
  else await commitOffsets(client, groupId, offsets, { memberId: '', generationId: -1 })
}

/**
 * Returns the committed offsets of a group, or the start offsets of a share group, by
 * `topic-partition`.
 */
export async function fetchGroupOffsets(
  client: ClusterClient,
  groupId: string,
  type: GroupType,
): Promise<ReadonlyMap<string, number>> {
  if (type !== 'share') return fetchCommitted(client, groupId, null)
  const offsets = await fetchShareOffsets(client, groupId)
  return new Map(
    offsets.flatMap(each => (each.offset === null ? [] : [[toPartitionName(each), each.offset]])),
  )
}
