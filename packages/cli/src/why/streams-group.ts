/**
 * Explains why a streams group has no tasks or is still moving them. This is not a health rule,
 * because an application that waits for its topics does not make the cluster unhealthy.
 */
import { describeAllGroups, type GroupsSnapshot } from '@trimaran/admin/group-snapshot'
import type { DescribedMember } from '@trimaran/admin/group-members'
import { RequestRound } from '@trimaran/admin/request-round'
import { missingSourceTopics, pendingTaskChanges, taskName } from '@trimaran/admin/streams-groups'
import type { ClusterClient } from '@trimaran/client'
import {
  notReadyAdvice,
  notReadyCause,
  statusLengthMax,
} from '@trimaran/diagnostics/streams-groups'
import type { HistoryEvent } from '@trimaran/diagnostics/event-history'
import { abbreviatedList, displayName, formatDuration } from '@trimaran/diagnostics/format'
import type { ClusterEvent } from '@trimaran/common'
import { printable } from '@trimaran/common/printable'
import { isUnavailable } from './unavailable.ts'

interface StreamsGroupState {
  readonly groupId: string
  readonly state: string
  readonly members: readonly DescribedMember[] | null
  readonly missingTopics: readonly string[]
}

type Events = readonly (ClusterEvent | HistoryEvent)[]

const blockersShownMax = 5
const namesShownMax = 10
/** The epoch of a static member that has left temporarily. */
const staticLeaveEpoch = -2

const timeAgo = (timeMs: number): string =>
  `${formatDuration(Math.max(1, Date.now() - timeMs))} ago`

/** Returns no sentences for a group that is stable or empty. `events` are sorted by time. */
export function explainStreamsGroup(group: StreamsGroupState, events: Events): string[] {
  const own = events.filter(({ about }) => about.group === group.groupId)
  // A problem is reported only once, so its event holds until the group is stable, even if the
  // application restarts meanwhile.
  const lastStable = own.findLastIndex(
    event => event.kind === 'group.rebalanced' && event.facts.members > 0,
  )
  const current = own.slice(lastStable + 1)
  if (group.state === 'NotReady') return explainNotReady(group, current)
  if (group.state !== 'Reconciling' && group.state !== 'Assigning') return []
  const start = current.findLast(({ kind }) => kind === 'group.rebalancing')
  const subject = `Streams group ${displayName(group.groupId)}`
  const heading =
    start === undefined
      ? `${subject} is rebalancing.`
      : `${subject} began to rebalance ${timeAgo(start.time)}.`
  return [heading, ...explainReconciliation(group.members ?? [])]
}

function explainNotReady({ groupId, missingTopics }: StreamsGroupState, events: Events): string[] {
  const heading = `Streams group ${displayName(groupId)} gets no tasks`
  if (missingTopics.length > 0) {
    const names = abbreviatedList(
      missingTopics.map(topic => displayName(topic)),
      namesShownMax,
    )
    return [
      `${heading} until these source topics exist: ${names}.`,
      notReadyAdvice('missingSourceTopics'),
    ]
  }
  const event = events.findLast(({ kind }) => kind === 'group.notReady')
  // The source topics exist now, so an event about them is outdated.
  if (event?.kind !== 'group.notReady' || event.facts.reason === 'missingSourceTopics')
    return [
      `${heading} until its internal topics exist and all partition counts match.`,
      "If this persists, the application's log has the cause.",
    ]
  const { reason, detail } = event.facts
  return [
    `${heading}, because ${notReadyCause(reason)} (reported ${timeAgo(event.time)}).`,
    ...(detail === null ? [] : [displayName(detail, statusLengthMax)]),
    notReadyAdvice(reason),
  ]
}

/** Completes a sentence about a member that delays the rebalance, or returns null. */
function delayOf({ streams, epoch }: DescribedMember): string | null {
  if (streams === undefined) return null
  if (epoch === staticLeaveEpoch)
    return 'has stopped, and keeps its tasks until it returns or its session expires'
  const tasks = pendingTaskChanges(streams).givesUp.map(task => displayName(taskName(task)))
  if (tasks.length > 0)
    return `has yet to revoke ${tasks.length === 1 ? 'task' : 'tasks'} ${abbreviatedList(tasks, namesShownMax)}`
  // Tasks are no longer described once their revocation has begun, so only the epoch shows it.
  return streams.hasTargetEpoch
    ? null
    : 'has yet to acknowledge the new assignment, and may be revoking tasks'
}

function explainReconciliation(members: readonly DescribedMember[]): string[] {
  const blockers = members.flatMap(member => {
    const { instanceId, clientId, host } = member
    const delay = delayOf(member)
    return delay === null
      ? []
      : `Member ${displayName(instanceId ?? clientId)} at ${displayName(host.replace(/^\//, ''))} ${delay}.`
  })
  if (blockers.length === 0)
    return ['No task is being revoked. The members receive their tasks with a later heartbeat.']
  const omitted = blockers.length - blockersShownMax
  return [
    ...blockers.slice(0, blockersShownMax),
    ...(omitted > 0 ? [`Further members that delay the rebalance: ${omitted}.`] : []),
    'A task moves only after its owner has revoked it. A blocked stream thread delays that until max.poll.interval.ms expires, and the member is removed.',
  ]
}

/**
 * Describes the group without FindCoordinator, which could create the offsets topic. An outage must
 * not fail the command, whose diagnosis is needed most then.
 */
export async function fetchStreamsGroupExplanation(
  client: ClusterClient,
  groupId: string,
  events: Events,
): Promise<string[]> {
  let snapshot: GroupsSnapshot
  try {
    snapshot = await describeAllGroups(new RequestRound(client), groupId)
  } catch (error) {
    if (!isUnavailable(error)) throw error
    return [`The current state of the group is unknown: ${printable(error.message)}`]
  }
  const { groups, topics } = snapshot
  const [group] = groups
  if (group?.type !== 'streams' || group.members === null) return []
  const missingTopics = missingSourceTopics(group.topology, topics)
  return explainStreamsGroup({ ...group, missingTopics }, events)
}
