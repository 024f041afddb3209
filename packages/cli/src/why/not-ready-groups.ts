/**
 * Explains all streams groups that are `NotReady`, for `trimaran why` without a subject. The
 * coordinators decide which groups those are, and the journal supplies only the cause.
 */
import { describeEvents } from '@trimaran/admin/events'
import { describeMemberships, type Membership } from '@trimaran/admin/group-members'
import { queryAllNodes } from '@trimaran/admin/query-all-nodes'
import { splitIntoChunks } from '@trimaran/admin/request-round'
import { missingSourceTopics } from '@trimaran/admin/streams-groups'
import type { ClusterClient, KafkaConnection } from '@trimaran/client'
import type { EventId } from '@trimaran/common'
import type { HistoryEvent } from '@trimaran/diagnostics/event-history'
import { abbreviatedList, displayName } from '@trimaran/diagnostics/format'
import {
  causeSearchEventsMax,
  explainNotReady,
  repeatedProblemIds,
  unresolvedProblems,
} from '@trimaran/diagnostics/streams-problems'
import { errorCodes } from '@trimaran/protocol'
import type { ClusterReport } from './diagnosis-source.ts'
import type { StreamsGroupListing } from './list-streams-groups.ts'

export interface NotReadyGroup {
  readonly group: string
  readonly explanation: readonly string[]
}

type ListedGroups = StreamsGroupListing['groups']

const groupsPerRequest = 100
const groupsExplainedMax = 5
const namesShownMax = 10

const coordinatorsOf = (groups: ListedGroups) => [...new Set(groups.map(each => each.coordinator))]

async function describeListedGroups(
  client: ClusterClient,
  groups: ListedGroups,
): Promise<Map<string, Membership>> {
  const describeOwnGroups = async (node: KafkaConnection, nodeId: number) => {
    const ids = groups.flatMap(each => (each.coordinator.nodeId === nodeId ? [each.groupId] : []))
    const described: Membership[] = []
    for (const chunk of splitIntoChunks(ids, groupsPerRequest))
      described.push(...(await describeMemberships(node, 'streams', chunk)))
    return described
  }
  const nodes = coordinatorsOf(groups)
  const { responses } = await queryAllNodes(client, describeOwnGroups, { nodes, isListing: true })
  return new Map([...responses.values()].flat().map(each => [each.groupId, each]))
}

export async function explainNotReadyGroups(
  client: ClusterClient,
  listing: StreamsGroupListing,
  { history, isTruncated, responses }: ClusterReport,
): Promise<NotReadyGroup[]> {
  const listed = listing.groups.filter(({ state }) => state === 'NotReady')
  const described = await describeListedGroups(client, listed)
  // With DESCRIBE on the cluster, ListGroups also returns groups that the user may not describe.
  const visible = listed.filter(
    ({ groupId }) => described.get(groupId)?.errorCode !== errorCodes.GROUP_AUTHORIZATION_FAILED,
  )
  const groups = visible.map(group => {
    const topology = described.get(group.groupId)?.topology
    const topics = responses?.metadata.topics ?? []
    return { ...group, missingTopics: topology ? missingSourceTopics(topology, topics) : null }
  })
  const recent = unresolvedProblems(history.events)
  const unexplained = groups.filter(
    ({ groupId, missingTopics }) => !missingTopics?.length && !recent.has(groupId),
  )
  const query = { streams: ['clients'], limit: causeSearchEventsMax } as const
  const older =
    isTruncated && unexplained.length > 0
      ? (await describeEvents(client, { ...query, nodes: coordinatorsOf(unexplained) })).events
      : []
  const problems = new Map([...unresolvedProblems([...older, ...history.events]), ...recent])
  return groups.map(group => ({
    group: group.groupId,
    explanation: explainNotReady(group, problems.get(group.groupId), Date.now()),
  }))
}

/** Returns one block of text for each cause, whose groups share the advice. */
export function notReadyTexts(groups: readonly NotReadyGroup[]): string[] {
  const explained = groups.slice(0, groupsExplainedMax).map(({ explanation }) => explanation)
  const texts = Array.from(
    Map.groupBy(explained, sentences => sentences.at(-1)),
    ([advice, same]) => [...same.map(each => each.slice(0, -1).join(' ')), advice].join('\n'),
  )
  const others = groups.slice(groupsExplainedMax).map(({ group }) => displayName(group))
  if (others.length === 0) return texts
  const names = abbreviatedList(others, namesShownMax)
  return [...texts, `Also NotReady: ${names}. For the cause, run trimaran why group NAME.`]
}

/**
 * Returns the `group.notReady` events to omit. Unless the user has asked for history, those of a
 * group that is explained, has recovered or was deleted are omitted. An application that has
 * stopped, or could not create its group, leaves no other evidence.
 */
export function omittedProblemIds(
  { groups, isComplete }: StreamsGroupListing,
  events: readonly HistoryEvent[],
  showsHistory: boolean,
): Set<EventId> {
  if (showsHistory) return repeatedProblemIds(events)
  const states = new Map(groups.map(({ groupId, state }) => [groupId, state]))
  const omitted = new Set(events.flatMap(({ kind, id }) => (kind === 'group.notReady' ? [id] : [])))
  for (const [groupId, { id, facts }] of unresolvedProblems(events)) {
    const isOnlyEvidence = states.has(groupId)
      ? states.get(groupId) === 'Empty'
      : !isComplete || facts.reason === 'formatUpgrade'
    if (isOnlyEvidence) omitted.delete(id)
  }
  return omitted
}
