/** Finds the current problem of each streams group in the journal, and explains it. */
import type { ClusterEvent, EventId } from '@trimaran/common'
import type { HistoryEvent } from './history/event-history.ts'
import { abbreviatedList, displayName, formatDuration } from './format.ts'
import { notReadyAdvice, notReadyCause, notReadyStatus } from './streams-groups.ts'

export type NotReadyEvent = Extract<ClusterEvent, { readonly kind: 'group.notReady' }>

/** Sorted by time. */
type Events = readonly (ClusterEvent | HistoryEvent)[]

/**
 * A wrong partition count is reported only once, so its event may be the oldest in the journal.
 * This exceeds the number of group events that a node keeps.
 */
export const causeSearchEventsMax = 100_000

const topicsShownMax = 10

const isStableEvent = (event: Events[number]): boolean =>
  event.kind === 'group.rebalanced' && event.facts.members > 0

/**
 * Returns the last `group.notReady` event of each group that has not been stable since. A problem
 * may be reported only once, so its event holds even if the application restarts meanwhile.
 */
export function unresolvedProblems(events: Events): Map<string, NotReadyEvent> {
  const problems = new Map<string, NotReadyEvent>()
  for (const event of events) {
    if (event.kind === 'group.notReady') problems.set(event.about.group ?? '', event)
    else if (isStableEvent(event)) problems.delete(event.about.group ?? '')
  }
  return problems
}

/** Returns the `group.notReady` events that a later one repeats, as a broker does every minute. */
export function repeatedProblemIds(events: Events): Set<EventId> {
  const repeated = new Set<EventId>()
  const lastByGroup = new Map<string | undefined, NotReadyEvent>()
  for (const event of events) {
    if (isStableEvent(event)) lastByGroup.delete(event.about.group)
    if (event.kind !== 'group.notReady') continue
    const last = lastByGroup.get(event.about.group)
    if (last?.facts.reason === event.facts.reason && last.facts.detail === event.facts.detail)
      repeated.add(last.id)
    lastByGroup.set(event.about.group, event)
  }
  return repeated
}

/**
 * Explains a group that is `NotReady` now. The last element is the advice. `missingTopics` is null
 * if the topology is unknown. With `nowMs`, the text includes the age of the event.
 */
export function explainNotReady(
  group: { readonly groupId: string; readonly missingTopics: readonly string[] | null },
  problem: NotReadyEvent | undefined,
  nowMs?: number,
): string[] {
  const { groupId, missingTopics } = group
  const heading = `Streams group ${displayName(groupId)} gets no tasks`
  if (missingTopics !== null && missingTopics.length > 0) {
    const names = abbreviatedList(
      missingTopics.map(topic => displayName(topic)),
      topicsShownMax,
    )
    return [
      `${heading} until these source topics exist: ${names}.`,
      notReadyAdvice('missingSourceTopics'),
    ]
  }
  // If the source topics exist now, an event about them is outdated.
  const isOutdated = missingTopics !== null && problem?.facts.reason === 'missingSourceTopics'
  if (problem === undefined || isOutdated)
    return [
      `${heading} until its ${missingTopics === null ? '' : 'internal '}topics exist and all partition counts match.`,
      "If this persists, the application's log has the cause.",
    ]
  const { facts, time } = problem
  const age =
    nowMs === undefined ? '' : ` (reported ${formatDuration(Math.max(1, nowMs - time))} ago)`
  return [
    `${heading}, because ${notReadyCause(facts.reason)}${age}.`,
    ...notReadyStatus(facts),
    notReadyAdvice(facts.reason),
  ]
}
