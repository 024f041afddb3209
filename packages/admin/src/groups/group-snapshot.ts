/**
 * Describes thousands of groups in a few requests. Coordinators are discovered with ListGroups,
 * because FindCoordinator can create the offsets topic and this must be read-only. A `RequestRound`
 * sends the requests of one snapshot, and skips nodes that do not respond.
 */
import type { KafkaConnection, Metadata } from '@trimaran/client'
import { isAuthorizationErrorCode } from '@trimaran/client/outcome'
import { toPartitionName, partitionName } from '@trimaran/client/partition-name'
import { apis, errorCodes } from '@trimaran/protocol'
import { describeMemberships, groupTypes, type DescribedMember } from './group-members.ts'
import { requestGroups, type ListedGroup } from './groups.ts'
import { splitIntoChunks, type RequestRound } from '../request-round.ts'
import {
  partitionsWithLeaders,
  fetchOffsetBounds,
  type PartitionWithLeader,
} from '../leader-queries.ts'
import { comparePartitions } from '../partitions.ts'
import { describeShareOffsets } from './share-offsets.ts'
import type { Topology } from './streams-groups.ts'

export interface GroupPartition extends PartitionWithLeader {
  /** The offset is null if the group has committed none. */
  readonly offset: number | null
  /** In a share group, one of the members that read the partition. */
  readonly member: DescribedMember | null
  /**
   * The lag that the coordinator reports for a share group. It cannot be computed from offsets,
   * because a share group also acknowledges records beyond its start offset.
   */
  readonly shareLag?: number | null | undefined
  /** The high watermark, or null if no leader reported it. */
  readonly end: number | null
  /** The log start offset and last stable offset are fetched only where the group has lag. */
  readonly start: number | null
  readonly stable: number | null
}

export interface GroupWithOffsets extends ListedGroup {
  /**
   * True if the user may list the group but not describe it. DESCRIBE on the cluster lists a group,
   * but only DESCRIBE on the group shows its members and offsets.
   */
  readonly isDenied: boolean
  readonly assignor: string
  /** Null unless this is a streams group with members. */
  readonly topology: Topology | null
  /** Null if the coordinator does not report members, as for a group of an unknown type. */
  readonly members: readonly DescribedMember[] | null
  /**
   * The partitions with a committed offset or an assignment. Null if the offsets could not be
   * fetched.
   */
  readonly partitions: readonly GroupPartition[] | null
}

export interface GroupsSnapshot {
  readonly groups: readonly GroupWithOffsets[]
  readonly topics: Metadata['topics']
  /** Coordinators that are still loading their groups. */
  readonly loading: readonly number[]
}

const groupsPerRequest = 500
const firstBatchedOffsetFetchVersion = 8
/** The last version of OffsetFetch that identifies topics by name instead of by id. */
const offsetsByNameVersion = 9

type Position = Pick<GroupPartition, 'offset' | 'shareLag'>

interface PartitionPosition extends Pick<GroupPartition, 'offset' | 'shareLag' | 'member'> {
  /** All groups that consume the partition share this object. */
  readonly target: PartitionWithLeader
}

interface FetchedOffsets {
  readonly errorCode: number
  readonly offsets: ReadonlyMap<string, Position>
}

interface CoordinatorGroup extends Omit<GroupWithOffsets, 'partitions'> {
  readonly offsets: FetchedOffsets['offsets'] | null
}

export interface GroupSelection {
  readonly groupId?: string | undefined
  /** Limits `topics` and the partitions of every group to this topic. */
  readonly topic?: string | undefined
}

/** Describes all groups, or the selected part of them. */
export async function describeAllGroups(
  round: RequestRound,
  { groupId, topic }: GroupSelection = {},
): Promise<GroupsSnapshot> {
  const { brokers, topics } = await round.metadata(topic === undefined ? null : [topic])
  const lists = await Promise.all(
    brokers.map(({ nodeId }) => describeCoordinatorGroups(round, nodeId, groupId)),
  )
  // During a coordinator failover, two nodes may list the same group.
  const reported = new Map(lists.flatMap(list => list ?? []).map(each => [each.groupId, each]))
  const existingPartitions = partitionsWithLeaders(topics)
  const withPartitions = Array.from(reported.values(), group => ({
    group,
    groupPositions: groupPartitions(group, existingPartitions),
  }))
  const positions = withPartitions.flatMap(each => each.groupPositions ?? [])
  const ends = await fetchBounds(round, positions, 'end')
  const lagging = positions.filter(each => (each.offset ?? 0) < (ends.get(each.target) ?? 0))
  const [starts, stableOffsets] = await Promise.all([
    fetchBounds(round, lagging, 'start'),
    fetchBounds(round, lagging, 'stable'),
  ])
  const groups = withPartitions.map(({ group: { offsets: _, ...group }, groupPositions }) => ({
    ...group,
    // A cluster can have many thousands of these, and spreading objects is several times slower.
    partitions:
      groupPositions?.map(({ target, offset, shareLag, member }) => ({
        topic: target.topic,
        partition: target.partition,
        leaderId: target.leaderId,
        offset,
        shareLag,
        member,
        end: ends.get(target) ?? null,
        start: starts.get(target) ?? null,
        stable: stableOffsets.get(target) ?? null,
      })) ?? null,
  }))
  const loading = brokers.filter((_, index) => lists[index] === null).map(({ nodeId }) => nodeId)
  return { groups, topics, loading }
}

/** Requests each partition once, however many groups consume it. */
async function fetchBounds(
  round: RequestRound,
  positions: readonly PartitionPosition[],
  bound: Parameters<typeof fetchOffsetBounds>[2],
): Promise<Map<PartitionWithLeader, number | undefined>> {
  const targets = [...new Set(positions.map(each => each.target))]
  const offsets = await fetchOffsetBounds(round, targets, bound)
  return new Map(targets.map(target => [target, offsets.get(toPartitionName(target))]))
}

/**
 * Returns the partitions that a group has offsets for or is assigned. Omits topics that were
 * deleted or that the user may not describe, since they are not in `existingPartitions`.
 */
function groupPartitions(
  { offsets, members }: CoordinatorGroup,
  existingPartitions: ReadonlyMap<string, PartitionWithLeader>,
): PartitionPosition[] | null {
  if (offsets === null) return null
  const owners = new Map(
    (members ?? []).flatMap(member =>
      member.assignment.map(each => [toPartitionName(each), member]),
    ),
  )
  const positions: PartitionPosition[] = []
  for (const name of new Set([...offsets.keys(), ...owners.keys()])) {
    const target = existingPartitions.get(name)
    if (target === undefined) continue
    const { offset = null, shareLag } = offsets.get(name) ?? {}
    positions.push({ target, offset, shareLag, member: owners.get(name) ?? null })
  }
  return positions.sort((a, b) => comparePartitions(a.target, b.target))
}

/** Resolves to null while the coordinator is loading. */
async function describeCoordinatorGroups(
  round: RequestRound,
  nodeId: number,
  onlyGroupId?: string,
): Promise<CoordinatorGroup[] | null> {
  const listed = await round.request(nodeId, node => requestGroups(node, nodeId))
  if (listed === null) return []
  if (listed.errorCode !== errorCodes.NONE) return null
  const selectedGroups = listed.groups.filter(
    ({ groupId }) => onlyGroupId === undefined || groupId === onlyGroupId,
  )
  const reported: CoordinatorGroup[] = []
  for (const chunk of splitIntoChunks(selectedGroups, groupsPerRequest)) {
    const byType = Map.groupBy(chunk, ({ type }) => normalizeGroupType(type))
    const toGroupIds = (groups: typeof chunk = []): string[] => groups.map(each => each.groupId)
    const [described, fetched, shared] = await Promise.all([
      describeActiveGroups(round, nodeId, byType),
      fetchOffsets(
        round,
        nodeId,
        toGroupIds(chunk.filter(each => normalizeGroupType(each.type) !== 'share')),
      ),
      fetchShareOffsets(round, nodeId, toGroupIds(byType.get('share'))),
    ])
    for (const { groupId, protocolType, state, type } of chunk) {
      const [group, committed] = [
        described.get(groupId),
        fetched.get(groupId) ?? shared.get(groupId),
      ]
      const isDescribed = group?.errorCode === errorCodes.NONE && group.state !== 'Dead'
      const isDenied = isAuthorizationErrorCode(committed?.errorCode ?? errorCodes.NONE)
      reported.push({
        groupId,
        protocolType,
        state: isDescribed ? group.state : state,
        type: normalizeGroupType(type),
        coordinatorId: nodeId,
        isDenied,
        assignor: isDescribed ? group.assignor : '',
        topology: (isDescribed && group.topology) || null,
        members: isDescribed ? group.members : state === 'Empty' ? [] : null,
        offsets: committed?.errorCode === errorCodes.NONE ? committed.offsets : null,
      })
    }
  }
  return reported
}

/** Brokers before Kafka 3.8 do not report the type. */
const normalizeGroupType = (groupType: string): string => groupType.toLowerCase() || 'classic'

async function describeActiveGroups(
  round: RequestRound,
  nodeId: number,
  byType: ReadonlyMap<string, readonly ListedGroup[]>,
) {
  const lists = groupTypes.map(type => {
    const active = byType.get(type)?.filter(each => each.state !== 'Empty') ?? []
    const ids = active.map(each => each.groupId)
    return ids.length === 0
      ? null
      : round.request(nodeId, node => describeMemberships(node, type, ids))
  })
  const groups = (await Promise.all(lists)).flatMap(list => list ?? [])
  return new Map(groups.map(each => [each.groupId, each]))
}

async function fetchShareOffsets(
  round: RequestRound,
  nodeId: number,
  ids: readonly string[],
): Promise<Map<string, FetchedOffsets>> {
  const groups =
    ids.length === 0 ? null : await round.request(nodeId, node => describeShareOffsets(node, ids))
  return new Map(
    groups?.map(({ groupId, errorCode, offsets }) => {
      const positions = offsets.map(
        each => [toPartitionName(each), { offset: each.offset, shareLag: each.lag }] as const,
      )
      return [groupId, { errorCode, offsets: new Map(positions) }]
    }),
  )
}

/** Requests all offsets of these groups from their coordinator, in one request if it can. */
export async function requestOffsetsOfGroups(node: KafkaConnection, ids: readonly string[]) {
  const requestOffsets = (groupId: string, others: readonly string[]) =>
    node.requestUpTo(apis.offsetFetch, offsetsByNameVersion, {
      groupId,
      topics: null,
      groups: others.map(each => ({ groupId: each, memberId: null, topics: null })),
    })
  if ((node.versionOf(apis.offsetFetch) ?? 0) >= firstBatchedOffsetFetchVersion)
    return (await requestOffsets('', ids)).groups
  return Promise.all(
    ids.map(async groupId => ({ ...(await requestOffsets(groupId, [])), groupId })),
  )
}

async function fetchOffsets(
  round: RequestRound,
  nodeId: number,
  ids: readonly string[],
): Promise<Map<string, FetchedOffsets>> {
  if (ids.length === 0) return new Map()
  const groups = await round.request(nodeId, node => requestOffsetsOfGroups(node, ids))
  return new Map(
    groups?.map(({ groupId, errorCode, topics }) => {
      const offsets = new Map<string, Position>()
      for (const { name, partitions } of topics)
        for (const { partitionIndex, committedOffset } of partitions)
          if (committedOffset >= 0)
            offsets.set(partitionName(name, partitionIndex), { offset: committedOffset })
      return [groupId, { errorCode, offsets }]
    }),
  )
}
