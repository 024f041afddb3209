/**
 * Looks at thousands of groups in a few requests. It finds coordinators by ListGroups, because FindCoordinator can
 * create the offsets topic, and so would make a reader change the cluster.
 */
import type { Metadata } from '@trimaran/client'
import { isDenial } from '@trimaran/client/outcome'
import { nameOf, partitionName } from '@trimaran/client/partition-name'
import { apis, errorCodes } from '@trimaran/protocol'
import { membersOf, type DescribedMember, type ListedGroup } from './groups.ts'
import { chunksOf, type NodeRound } from './node-round.ts'
import { distinct, ledPartitionsOf, logBounds, type LedPartition } from './partition-survey.ts'
import { byPartition } from './partitions.ts'

export interface GroupPartition extends LedPartition {
  /** The offset is null if the group has committed none. */
  readonly offset: number | null
  readonly member: DescribedMember | null
  /** The high watermark; null if no leader tells it. */
  readonly end: number | null
  /** The log start offset and the last stable offset are looked up only where the group is behind. */
  readonly start: number | null
  readonly stable: number | null
}

export interface SurveyedGroup extends ListedGroup {
  /** DESCRIBE on the cluster lists a group, but only DESCRIBE on the group shows its members and offsets. */
  readonly isDenied: boolean
  readonly assignor: string
  /** The members are null if DescribeGroups does not tell them, as for a group that is not classic. */
  readonly members: readonly DescribedMember[] | null
  /** The partitions that it has committed to or been assigned; null if its coordinator did not tell the offsets. */
  readonly partitions: readonly GroupPartition[] | null
}

export interface GroupSurvey {
  readonly groups: readonly SurveyedGroup[]
  readonly topics: Metadata['topics']
  /** These coordinators are still reading their groups from the log. */
  readonly loading: readonly number[]
}

const groupsPerRequest = 500
const firstVersionWithGroups = 8
/** Later versions of OffsetFetch name topics by their ids. */
const offsetsByNameVersion = 9

interface Told extends Omit<SurveyedGroup, 'partitions'> {
  readonly offsets: ReadonlyMap<string, number> | null
}

/** Looks at all groups, or at the one that is named. */
export async function surveyGroups(round: NodeRound, groupId?: string): Promise<GroupSurvey> {
  const { brokers, topics } = await round.metadata(null)
  const lists = await Promise.all(brokers.map(({ nodeId }) => groupsOf(round, nodeId, groupId)))
  // While a coordinator moves, two nodes may list a group.
  const told = new Map(lists.flatMap(list => list ?? []).map(each => [each.groupId, each]))
  const known = ledPartitionsOf(topics)
  const placed = Array.from(told.values(), group => ({ group, places: placesOf(group, known) }))
  const places = placed.flatMap(each => each.places ?? [])
  const ends = await logBounds(round, distinct(places), 'end')
  const behind = distinct(places.filter(each => (each.offset ?? 0) < (ends.get(nameOf(each)) ?? 0)))
  const [starts, stables] = await Promise.all([
    logBounds(round, behind, 'start'),
    logBounds(round, behind, 'stable'),
  ])
  const groups = placed.map(({ group: { offsets: _, ...group }, places: own }) => ({
    ...group,
    partitions:
      own?.map(place => {
        const name = nameOf(place)
        const [end = null, start = null, stable = null] = [ends, starts, stables].map(bounds =>
          bounds.get(name),
        )
        return { ...place, end, start, stable }
      }) ?? null,
  }))
  const loading = brokers.filter((_, at) => lists[at] === null).map(({ nodeId }) => nodeId)
  return { groups, topics, loading }
}

/** Topics that are gone, or that the user may not describe, are not among the known ones and are left out. */
function placesOf({ offsets, members }: Told, known: ReadonlyMap<string, LedPartition>) {
  if (offsets === null) return null
  const owners = new Map(
    (members ?? []).flatMap(member => member.assignment.map(each => [nameOf(each), member])),
  )
  return [...new Set([...offsets.keys(), ...owners.keys()])]
    .flatMap(name => {
      const place = known.get(name)
      const [offset = null, member = null] = [offsets.get(name), owners.get(name)]
      return place === undefined ? [] : [{ ...place, offset, member }]
    })
    .toSorted(byPartition)
}

/** Resolves with null while the coordinator loads. */
async function groupsOf(round: NodeRound, nodeId: number, only?: string): Promise<Told[] | null> {
  const listed = await round.ask(nodeId, node => node.request(apis.listGroups, {}))
  if (listed === null) return []
  if (listed.errorCode !== errorCodes.NONE) return null
  const wanted = listed.groups.filter(({ groupId }) => only === undefined || groupId === only)
  const told: Told[] = []
  for (const chunk of chunksOf(wanted, groupsPerRequest)) {
    const ids = chunk.map(each => each.groupId)
    const active = chunk.filter(each => each.groupState !== 'Empty').map(each => each.groupId)
    const [described, fetched] = await Promise.all([
      describe(round, nodeId, active),
      fetchOffsets(round, nodeId, ids),
    ])
    for (const { groupId, protocolType, groupState, groupType } of chunk) {
      const [group, committed] = [described.get(groupId), fetched.get(groupId)]
      const isDescribed = group?.errorCode === errorCodes.NONE && group.groupState !== 'Dead'
      const isDenied = isDenial(committed?.errorCode ?? errorCodes.NONE)
      told.push({
        groupId,
        protocolType,
        state: isDescribed ? group.groupState : groupState,
        type: groupType === '' ? 'classic' : groupType.toLowerCase(),
        coordinatorId: nodeId,
        isDenied,
        assignor: isDescribed ? group.protocolData : '',
        members: isDescribed ? membersOf(group) : groupState === 'Empty' ? [] : null,
        offsets: committed?.errorCode === errorCodes.NONE ? committed.offsets : null,
      })
    }
  }
  return told
}

async function describe(round: NodeRound, nodeId: number, groups: readonly string[]) {
  const response =
    groups.length === 0
      ? null
      : await round.ask(nodeId, node => node.request(apis.describeGroups, { groups }))
  return new Map(response?.groups.map(each => [each.groupId, each]))
}

async function fetchOffsets(round: NodeRound, nodeId: number, ids: readonly string[]) {
  const groups = await round.ask(nodeId, async node => {
    const ask = (groupId: string, others: readonly string[]) =>
      node.requestUpTo(apis.offsetFetch, offsetsByNameVersion, {
        groupId,
        topics: null,
        groups: others.map(each => ({ groupId: each, memberId: null, topics: null })),
      })
    if ((node.versionOf(apis.offsetFetch) ?? 0) >= firstVersionWithGroups)
      return (await ask('', ids)).groups
    return Promise.all(ids.map(async groupId => ({ ...(await ask(groupId, [])), groupId })))
  })
  return new Map(
    groups?.map(({ groupId, errorCode, topics }) => {
      const offsets = new Map<string, number>()
      for (const { name, partitions } of topics)
        for (const { partitionIndex, committedOffset } of partitions)
          if (committedOffset >= 0)
            offsets.set(partitionName(name, partitionIndex), committedOffset)
      return [groupId, { errorCode, offsets }]
    }),
  )
}
