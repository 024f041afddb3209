/** Adds the current state of streams groups to `trimaran why`, and loads that code on demand. */
import type { ClusterClient } from '@trimaran/client'
import type { EventId } from '@trimaran/common'
import type { HistoryEvent } from '@trimaran/diagnostics/event-history'
import type { ClusterReport } from './diagnosis-source.ts'
import { listStreamsGroups } from './list-streams-groups.ts'
import type { NotReadyGroup } from './not-ready-groups.ts'

export interface GroupStatus {
  /** Blocks of text, with one paragraph per line. */
  readonly texts: readonly string[]
  /** The fields for `--json`. */
  readonly json: {
    readonly groupState?: readonly string[]
    readonly notReadyGroups?: readonly NotReadyGroup[]
  }
  /** The `group.notReady` events to omit, because they are outdated or repeat something. */
  readonly omittedEvents: ReadonlySet<EventId>
}

export const noGroupStatus: GroupStatus = { texts: [], json: {}, omittedEvents: new Set() }

const isNotReadyEvent = ({ kind }: HistoryEvent): boolean => kind === 'group.notReady'

/** `args` is the subject. With `showsHistory`, only the repeats of an event are omitted. */
export async function fetchGroupStatus(
  client: ClusterClient,
  report: ClusterReport,
  [kind, groupId]: readonly string[],
  showsHistory: boolean,
): Promise<GroupStatus> {
  if (kind === undefined) return fetchStatusOfAllGroups(client, report, showsHistory)
  if (kind !== 'group' || groupId === undefined) return noGroupStatus
  const { events } = report.history
  const { fetchStreamsGroupExplanation } = await import('./streams-group.ts')
  const { repeatedProblemIds, unresolvedProblems } =
    await import('@trimaran/diagnostics/streams-problems')
  const { sentences, isNotReady } =
    report.snapshot === null
      ? { sentences: [], isNotReady: false }
      : await fetchStreamsGroupExplanation(client, groupId, events)
  const omittedEvents = repeatedProblemIds(events)
  const explained = isNotReady && !showsHistory && unresolvedProblems(events).get(groupId)
  if (explained) omittedEvents.add(explained.id)
  if (sentences.length === 0) return { ...noGroupStatus, omittedEvents }
  return { texts: [sentences.join('\n')], json: { groupState: sentences }, omittedEvents }
}

async function fetchStatusOfAllGroups(
  client: ClusterClient,
  report: ClusterReport,
  showsHistory: boolean,
): Promise<GroupStatus> {
  const listing =
    report.responses === null
      ? { groups: [], isComplete: false }
      : await listStreamsGroups(client, report.responses)
  const { events } = report.history
  if (!listing.groups.some(({ state }) => state === 'NotReady') && !events.some(isNotReadyEvent))
    return noGroupStatus
  const { explainNotReadyGroups, notReadyTexts, omittedProblemIds } =
    await import('./not-ready-groups.ts')
  const notReadyGroups = await explainNotReadyGroups(client, listing, report)
  return {
    texts: notReadyTexts(notReadyGroups),
    json: notReadyGroups.length === 0 ? {} : { notReadyGroups },
    omittedEvents: omittedProblemIds(listing, events, showsHistory),
  }
}
