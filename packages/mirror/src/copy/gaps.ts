/**
 * Decides whether the copy may skip offsets that the source deleted before they were copied.
 *
 * Deletion is normal: retention removes old records, and Kafka Streams purges those that it has
 * committed. It stops a partition only if a group had not consumed the deleted offsets.
 */
import { describeAllGroups } from '@trimaran/admin/group-snapshot'
import { RequestRound } from '@trimaran/admin/request-round'
import { hasAllCoordinators } from '@trimaran/admin/transactions'
import { type ClusterClient, type Metadata, RetriableError } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { ClusterLogs, leadershipOf, offsetsTopic } from '../cluster-logs.ts'
import { isSameTopic } from '../plan/decision.ts'
import { brokerTimeoutMs, fetchGroupOffsets, mayDescribeCluster } from '../requests.ts'
import type { Position } from './positions.ts'
import { type GroupPosition, type Stop, stopOf } from './stops.ts'

export const hasGap = ({ offset, source }: Position): boolean => offset < source.start

/** An abandoned group stays behind forever, so it must not stop the copy at every gap. */
const needsGap = ({ checkpoint, source }: Position, groupOffset: number): boolean =>
  groupOffset >= checkpoint.waivedOffset && groupOffset < source.start

/** `isComplete` is false if the source user may not read the offsets of every group. */
async function readGroups(source: ClusterClient) {
  // ListGroups silently omits the groups whose coordinator is missing or moving, and an isolated
  // one has stale offsets. All brokers must therefore agree on the coordinators throughout.
  const readCoordinators = () =>
    new ClusterLogs(source, 'source', []).agreedMetadata([offsetsTopic])
  const before = await readCoordinators()
  const round = new RequestRound(source, brokerTimeoutMs)
  const { groups, loading, topics } = await describeAllGroups(round)
  const isAvailable =
    hasAllCoordinators(before) &&
    leadershipOf(before) === leadershipOf(await readCoordinators()) &&
    round.unresponsive.length + loading.length === 0 &&
    groups.every(each => each.partitions !== null || each.isDenied)
  if (!isAvailable)
    throw new RetriableError(
      'The source has deleted offsets before they were copied, and a group coordinator is ' +
        'unavailable, so it is unknown whether a group needed them.',
      true,
    )
  const isComplete = groups.every(each => !each.isDenied) && (await mayDescribeCluster(source))
  return { groups, topics, isComplete }
}

type Gap = Position & { readonly sourceTopicId: string }

/**
 * The groups' offsets cover only the partitions in this metadata. It is also newer than the log
 * starts, which are read by topic name, and so may be those of a recreated topic.
 */
function requireSameTopics(topics: Metadata['topics'], gaps: readonly Gap[]): void {
  const byName = new Map(topics.map(each => [each.name, each]))
  for (const gap of gaps) {
    const topic = byName.get(gap.source.topic)
    if (topic && gap.source.partition < topic.partitions.length && isSameTopic(gap, topic)) continue
    const message = `The source no longer lists ${toPartitionName(gap.source)} with its topic ID.`
    throw new RetriableError(message, true)
  }
}

type Groups = Awaited<ReturnType<typeof readGroups>>['groups']

/** Returns, for each partition, the group with the lowest offset among those that need its gap. */
async function findGroupsBehind(
  client: ClusterClient,
  groups: Groups,
  gaps: ReadonlyMap<string, Position>,
): Promise<Map<string, GroupPosition>> {
  const candidates = groups.flatMap(({ groupId, type, partitions }) =>
    (partitions ?? []).flatMap(({ offset, shareLag, ...partition }) => {
      const gap = gaps.get(toPartitionName(partition))
      // A share group's stored start offset can precede records that it has acknowledged.
      if (gap === undefined || offset === null || shareLag === 0) return []
      return needsGap(gap, offset) ? { groupId, offset, gap, isShare: type === 'share' } : []
    }),
  )
  const behind = new Map<string, GroupPosition>()
  for (const candidate of candidates.toSorted((a, b) => a.offset - b.offset)) {
    const { groupId, gap } = candidate
    const name = toPartitionName(gap.source)
    if (behind.has(name)) continue
    // Streams purges as soon as its transaction is committed, which can precede the marker that
    // makes its offsets visible. Unlike the listing, this request waits for that marker.
    const [stable] = candidate.isShare
      ? [candidate]
      : await fetchGroupOffsets({ client, side: 'source' }, groupId, [gap.source])
    if (stable !== undefined && needsGap(gap, stable.offset))
      behind.set(name, { groupId, offset: stable.offset })
  }
  return behind
}

function stopFor({ source, target, offset }: Position, group: GroupPosition | null): Stop {
  const gap = [offset, source.start] as const
  const unconsumed = Math.max(group?.offset ?? Infinity, target.logStartOffset)
  if (unconsumed >= target.logEndOffset) return stopOf('overtaken', source, gap, group, null)
  // A group that resets its offset looks like one that has caught up. That must not delete the
  // records that the user was told to save.
  const lastCopy = [unconsumed, target.logEndOffset] as const
  return { ...stopOf('overtaken', source, gap, group, lastCopy), needsConsent: true }
}

/**
 * Returns the stops of the partitions that may not skip their gaps, by name. The positions must
 * have been read first, so that a commit that preceded a deletion is visible.
 */
export async function checkGaps(
  source: ClusterClient,
  positions: readonly Gap[],
): Promise<Map<string, Stop>> {
  const gaps = new Map(positions.map(each => [toPartitionName(each.source), each]))
  const { groups, topics, isComplete } = await readGroups(source)
  requireSameTopics(topics, positions)
  const behind = await findGroupsBehind(source, groups, gaps)
  const stops = new Map<string, Stop>()
  for (const [name, position] of gaps) {
    const group = behind.get(name) ?? null
    if (group !== null || !isComplete) stops.set(name, stopFor(position, group))
  }
  return stops
}
