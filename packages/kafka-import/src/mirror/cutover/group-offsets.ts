/** Finds the groups that read the selected topics, and copies their offsets. */
import { describeGroup, type ListedGroup, listGroups } from '@trimaran/admin/groups'
import { fetchOffsetBounds, partitionsWithLeaders } from '@trimaran/admin/leader-queries'
import { comparePartitions, groupByTopic } from '@trimaran/admin/partitions'
import { RequestRound } from '@trimaran/admin/request-round'
import { alterShareOffsets, fetchShareOffsets } from '@trimaran/admin/share-offsets'
import { hasAllCoordinators } from '@trimaran/admin/transactions'
import { type AssignedPartition, RetriableError } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { aclOperations, apis } from '@trimaran/protocol'
import { commitMirrorOffsets } from '../target-state.ts'
import { type BoundsByName, type ClusterLogs, offsetsTopic } from './cluster-logs.ts'
import type { Cutover } from './cutover.ts'
import { CutoverRefusal } from './refusal.ts'

interface GroupOffset extends AssignedPartition {
  readonly offset: number
  readonly metadata: string
  /** The unacknowledged records of a share group, if the broker reports them. */
  readonly lag?: number | null
}

export interface Group {
  readonly groupId: string
  readonly isShare: boolean
  readonly hasMembers: boolean
  /** Only those of the selected topics. */
  readonly offsets: readonly GroupOffset[]
  readonly otherTopics: readonly string[]
}

/** The last version of OffsetFetch and OffsetCommit that identifies topics by name. */
const byNameVersion = 9

/** A negative bit field means that the broker does not report authorized operations. */
export const isDenied = (operations: number, operation: keyof typeof aclOperations): boolean =>
  operations >= 0 && (operations & (1 << aclOperations[operation])) === 0

/** ListGroups silently omits unauthorized groups, and those without a coordinator. */
function listAllGroups({ client, side }: ClusterLogs): Promise<ListedGroup[]> {
  return client.retry(async () => {
    const broker = await client.anyBroker()
    // Version 11 of Metadata no longer reports the operations on the cluster.
    const metadata = await broker.requestUpTo(apis.metadata, 10, {
      topics: [{ name: offsetsTopic }],
      allowAutoTopicCreation: false,
      includeClusterAuthorizedOperations: true,
    })
    if (isDenied(metadata.clusterAuthorizedOperations, 'describe'))
      throw new CutoverRefusal('notReady', [
        `Finding all groups requires the DESCRIBE permission on the ${side} cluster.`,
      ])
    if (!hasAllCoordinators(metadata))
      throw new RetriableError(`A group coordinator of the ${side} is unavailable.`, true)
    return listGroups(client)
  })
}

/** Waits for pending transactional commits to the selected topics, but not to others. */
function fetchStableOffsets(
  logs: ClusterLogs,
  groupId: string,
  partitions: readonly AssignedPartition[] | null,
): Promise<GroupOffset[]> {
  const topics =
    partitions &&
    groupByTopic(partitions, each => each.partition).map(each => ({
      name: each.name,
      partitionIndexes: each.partitions,
    }))
  const request = { groupId, topics, groups: [{ groupId, topics }], requireStable: true }
  return logs.client.retry(async () => {
    const coordinator = await logs.client.coordinator(groupId)
    const response = await coordinator.requestUpTo(apis.offsetFetch, byNameVersion, request)
    const group = response.groups[0] ?? response
    logs.check(`The group "${groupId}"`, group)
    return group.topics.flatMap(({ name: topic, partitions: results }) =>
      results.flatMap(
        ({ partitionIndex: partition, committedOffset: offset, metadata, errorCode }) => {
          if (logs.topicIds.has(topic))
            logs.check(`The offsets of "${groupId}" for "${topic}"`, { errorCode })
          return offset < 0 ? [] : [{ topic, partition, offset, metadata: metadata ?? '' }]
        },
      ),
    )
  })
}

async function fetchStartOffsets({ client }: ClusterLogs, groupId: string): Promise<GroupOffset[]> {
  return (await fetchShareOffsets(client, groupId)).flatMap(({ topic, partition, offset, lag }) =>
    offset === null ? [] : [{ topic, partition, offset, lag, metadata: '' }],
  )
}

/** A pending commit is an open transaction in the offsets topic, which the user may not see. */
async function mayHavePendingCommits({ client }: ClusterLogs): Promise<boolean> {
  const { topics } = await client.metadata([offsetsTopic])
  const partitions = [...partitionsWithLeaders(topics).values()]
  const round = new RequestRound(client)
  const ends = await fetchOffsetBounds(round, partitions, 'end')
  const stable = await fetchOffsetBounds(round, partitions, 'stable')
  const isStable = (name: string) => (stable.get(name) ?? -1) >= (ends.get(name) ?? Infinity)
  return partitions.length === 0 || !partitions.map(toPartitionName).every(isStable)
}

const isInactive = (state: string): boolean => state === 'Empty' || state === 'Dead'

/**
 * Returns the groups that have offsets or assignments for the selected topics. A group's pending
 * first commit is reported only if the request names its partition. That is expensive with many
 * groups and partitions, so it requires `awaitsFirstCommits`, and a commit that may be pending.
 */
export async function findGroups(
  cutover: Cutover,
  logs: ClusterLogs,
  { awaitsFirstCommits = false } = {},
): Promise<Group[]> {
  const isSelected = ({ topic }: AssignedPartition) => logs.topicIds.has(topic)
  const partitions = await logs.partitions()
  const namesPartitions = awaitsFirstCommits && (await mayHavePendingCommits(logs))
  return cutover.flatMap(
    'Reading groups',
    await listAllGroups(logs),
    async ({ groupId, type, state }) => {
      const isShare = type.toLowerCase() === 'share'
      const described = isInactive(state) ? null : await describeGroup(logs.client, groupId)
      const all = await (isShare
        ? fetchStartOffsets(logs, groupId)
        : fetchStableOffsets(logs, groupId, null))
      const offsets =
        isShare || !namesPartitions
          ? all.filter(isSelected)
          : await fetchStableOffsets(logs, groupId, partitions)
      if (
        offsets.length === 0 &&
        !described?.members.some(each => each.assignment.some(isSelected))
      )
        return []
      const otherTopics = [
        ...new Set(all.filter(each => !isSelected(each)).map(each => each.topic)),
      ].sort()
      const hasMembers = !isInactive(described?.state ?? state)
      return [
        { groupId, isShare, hasMembers, offsets: offsets.sort(comparePartitions), otherTopics },
      ]
    },
  )
}

/** A cancelled promotion leaves offsets on the target, which the source may since have deleted. */
export async function findStaleOffsets(
  cutover: Cutover,
  groups: readonly Group[],
): Promise<string[]> {
  const keysOf = ({ groupId, offsets }: Group) =>
    offsets.map(each => `${toPartitionName(each)} ${groupId}`)
  const current = new Set(groups.flatMap(keysOf))
  return (await findGroups(cutover, cutover.target))
    .filter(group => keysOf(group).some(key => !current.has(key)))
    .map(
      ({ groupId }) =>
        `The group "${groupId}" has offsets on the target that the source lacks. Delete its offsets for these topics on the target.`,
    )
}

function commitToSource(
  source: ClusterLogs,
  groupId: string,
  offsets: readonly GroupOffset[],
): Promise<void> {
  const topics = groupByTopic(offsets, each => ({
    partitionIndex: each.partition,
    committedOffset: each.offset,
    // The clusters have unrelated leader epochs, and Java consumers would wait for a higher one.
    committedLeaderEpoch: -1,
    committedMetadata: each.metadata,
  }))
  const request = { groupId, generationIdOrMemberEpoch: -1, memberId: '', topics }
  return source.client.retry(async () => {
    const coordinator = await source.client.coordinator(groupId)
    const response = await coordinator.requestUpTo(apis.offsetCommit, byNameVersion, request)
    for (const { name, partitions } of response.topics)
      for (const each of partitions)
        source.check(`Committing the offsets of "${groupId}" for "${name}"`, each)
  })
}

/** Share groups must be drained. `bounds` are the same on both clusters. */
export async function copyGroupOffsets(
  cutover: Cutover,
  groups: readonly Group[],
  to: ClusterLogs,
  bounds: BoundsByName,
): Promise<void> {
  const topics = new Map(cutover.topics.map(each => [each.name, each]))
  await cutover.flatMap('Copying group offsets', groups, async ({ groupId, isShare, ...group }) => {
    const offsets = group.offsets.map(each => {
      const name = toPartitionName(each)
      const end = bounds.get(name)?.end ?? 0
      if (each.offset > end)
        cutover.warn(
          `The offset ${each.offset} of the group "${groupId}" is beyond the end of ${name}. It continues at ${end}.`,
        )
      // A share group's stored start offset can precede records that it has acknowledged.
      return { ...each, offset: isShare ? end : Math.min(each.offset, end) }
    })
    const own = groupByTopic(offsets, each => each).map(each => ({
      ...topics.get(each.name)!,
      ...each,
    }))
    if (to.side === 'target')
      await commitMirrorOffsets(to.client, groupId, own, { isShareGroup: isShare })
    else {
      await cutover.requireOwnership(own)
      await (isShare
        ? alterShareOffsets(to.client, groupId, offsets)
        : commitToSource(to, groupId, offsets))
    }
    return []
  })
}
