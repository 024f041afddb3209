/** Finds the groups that read the selected topics, and copies their offsets. */
import type { DescribedMember } from '@trimaran/admin/group-members'
import { describeGroup, type ListedGroup, listGroups } from '@trimaran/admin/groups'
import { fetchOffsetBounds, partitionsWithLeaders } from '@trimaran/admin/leader-queries'
import { comparePartitions, groupByTopic } from '@trimaran/admin/partitions'
import { RequestRound } from '@trimaran/admin/request-round'
import { fetchShareOffsets } from '@trimaran/admin/share-offsets'
import { sourceTopicsOf } from '@trimaran/admin/streams-groups'
import { hasAllCoordinators } from '@trimaran/admin/transactions'
import { type AssignedPartition, type KafkaConnection, RetriableError } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { sleepFor } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { type BoundsByName, type ClusterLogs, offsetsTopic } from '../cluster-logs.ts'
import { Rejection } from '../rejection.ts'
import {
  byNameVersions,
  checkResponse,
  failureMessage,
  fetchGroupOffsets,
  mayDescribeCluster,
  type Side,
} from '../requests.ts'
import { commitMirrorOffsets } from '../target-state.ts'
import type { Cutover } from './cutover.ts'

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
  /** Empty for a group of an unknown type, whose members cannot be described. */
  readonly members: readonly DescribedMember[]
  /** Only those of the selected topics. */
  readonly offsets: readonly GroupOffset[]
  readonly otherTopics: readonly string[]
}

export interface Snapshot {
  readonly bounds: BoundsByName
  readonly groups: readonly Group[]
}

/** ListGroups silently omits unauthorized groups, and those without a coordinator. */
function listAllGroups({ client, side }: ClusterLogs): Promise<ListedGroup[]> {
  return client.retry(async () => {
    if (!(await mayDescribeCluster(client)))
      throw new Rejection(
        `Finding all groups requires the DESCRIBE permission on the ${side} cluster.`,
      )
    if (!hasAllCoordinators(await client.metadata([offsetsTopic])))
      throw new RetriableError(`A group coordinator of the ${side} is unavailable.`, true)
    return listGroups(client)
  })
}

async function fetchStartOffsets({ client }: ClusterLogs, groupId: string): Promise<GroupOffset[]> {
  return (await fetchShareOffsets(client, groupId)).flatMap(({ topic, partition, offset, lag }) =>
    offset === null ? [] : [{ topic, partition, offset, lag, metadata: '' }],
  )
}

/** Waiting is worthwhile for about as long as querying every partition for every group takes. */
const commitWaitMs = (queriedOffsets: number): number =>
  Math.min(60_000, 200 + queriedOffsets / 100)
const commitPollMs = 100

/**
 * Returns true once the commits that are pending now have ended. They are open transactions in the
 * offsets topic, which the user may not see. It ignores later ones, as a busy cluster has many.
 */
async function awaitPendingCommits(cutover: Cutover, logs: ClusterLogs, partitionCount: number) {
  const { client } = logs
  const { topics } = await client.metadata([offsetsTopic])
  const partitions = [...partitionsWithLeaders(topics).values()]
  const ends = await fetchOffsetBounds(new RequestRound(client), partitions, 'end')
  if (partitions.length === 0 || ends.size < partitions.length) return false
  const { clock } = cutover.context
  for (let deadlineMs: number | undefined; ;) {
    const stable = await fetchOffsetBounds(new RequestRound(client), partitions, 'stable')
    const isStable = (name: string) => (stable.get(name) ?? -1) >= (ends.get(name) ?? Infinity)
    if (partitions.map(toPartitionName).every(isStable)) return true
    if (clock.monotonicMs() >= (deadlineMs ?? Infinity)) return false
    cutover.progress('Waiting for pending offset commits')
    deadlineMs ??=
      commitWaitMs((await listAllGroups(logs)).length * partitionCount) + clock.monotonicMs()
    await sleepFor(clock, commitPollMs)
  }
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
  { awaitsFirstCommits, only }: { awaitsFirstCommits?: boolean; only?: ReadonlySet<string> } = {},
): Promise<Group[]> {
  const isSelected = ({ topic }: AssignedPartition) => logs.topicIds.has(topic)
  const partitions = await logs.partitions()
  const namesPartitions =
    awaitsFirstCommits && !(await awaitPendingCommits(cutover, logs, partitions.length))
  const listed = (await listAllGroups(logs)).filter(each => only?.has(each.groupId) ?? true)
  return cutover.flatMap('Reading groups', listed, async (group): Promise<Group[]> => {
    const { groupId, state } = group
    const isShare = group.type.toLowerCase() === 'share'
    const described = isInactive(state) ? null : await describeGroup(logs.client, groupId)
    const all = await (isShare
      ? fetchStartOffsets(logs, groupId)
      : fetchGroupOffsets(logs, groupId, null, isSelected))
    const own =
      isShare || !namesPartitions ? all : await fetchGroupOffsets(logs, groupId, partitions)
    const offsets = own.filter(isSelected).sort(comparePartitions)
    const isAssigned = described?.members.some(each => each.assignment.some(isSelected))
    // A streams group that is waiting for a topic has members, but no assignment.
    const isSubscribed = sourceTopicsOf(described?.topology ?? null).some(topic =>
      logs.topicIds.has(topic),
    )
    if (offsets.length === 0 && !isAssigned && !isSubscribed) return []
    const others = new Set(all.filter(each => !isSelected(each)).map(each => each.topic))
    const hasMembers = !isInactive(described?.state ?? state)
    const members = described?.members ?? []
    return [{ groupId, isShare, hasMembers, members, offsets, otherTopics: [...others].sort() }]
  })
}

/** Makes one attempt, and returns the statuses in the response. */
async function requestCommit(coordinator: KafkaConnection, { groupId, isShare, offsets }: Group) {
  const topics = groupByTopic(offsets, each => ({
    partitionIndex: each.partition,
    startOffset: each.offset,
    committedOffset: each.offset,
    // The clusters have unrelated leader epochs, and Java consumers would wait for a higher one.
    committedLeaderEpoch: -1,
    committedMetadata: each.metadata,
  })).map(each => ({ ...each, topicName: each.name }))
  if (isShare) {
    const response = await coordinator.request(apis.alterShareGroupOffsets, { groupId, topics })
    return [response, ...response.responses.flatMap(each => each.partitions)]
  }
  const request = { groupId, generationIdOrMemberEpoch: -1, memberId: '', topics }
  const response = await coordinator.requestUpTo(apis.offsetCommit, byNameVersions.offsets, request)
  return response.topics.flatMap(each => each.partitions)
}

export const breakLockAdvice =
  'A delayed commit could rewind a group, so keep the consumers stopped. Once the command has exited, wait until the source has closed its connections (connections.max.idle.ms, 10 minutes by default), and run it again with --break-lock.'

/** Retries only after a response, because a request without one can still take effect later. */
function commitToSource({ client }: ClusterLogs, group: Group): Promise<void> {
  const subject = `The offset commit for the group "${group.groupId}" on the source`
  return client.retry(async () => {
    const coordinator = await client.coordinator(group.groupId)
    const statuses = await requestCommit(coordinator, group).catch((error: unknown) => {
      throw new Rejection(`${subject} got no response: ${failureMessage(error)}`, breakLockAdvice)
    })
    for (const each of statuses) checkResponse(subject, each)
  })
}

/** Share groups must be drained. `bounds` are the same on both clusters. */
export async function copyGroupOffsets(cutover: Cutover, to: Side, { groups, bounds }: Snapshot) {
  const topics = new Map(cutover.topics.map(each => [each.name, each]))
  await cutover.flatMap('Copying group offsets', groups, async group => {
    const { groupId, isShare } = group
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
    if (to === 'target')
      await commitMirrorOffsets(cutover.target.client, groupId, own, { isShareGroup: isShare })
    else {
      await cutover.requireOwnership(own)
      await commitToSource(cutover.source, { ...group, offsets })
    }
    return []
  })
}
