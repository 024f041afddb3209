/**
 * Explains why a streams group has no tasks or is still moving them. This is not a health rule,
 * because an application that waits for its topics does not make the cluster unhealthy.
 */
import { describeAllGroups, type GroupsSnapshot } from '@trimaran/admin/group-snapshot'
import type { DescribedMember } from '@trimaran/admin/group-members'
import { RequestRound } from '@trimaran/admin/request-round'
import { missingSourceTopics, pendingTaskChanges, taskName } from '@trimaran/admin/streams-groups'
import type { ClusterClient } from '@trimaran/client'
import { explainNotReady, unresolvedProblems } from '@trimaran/diagnostics/streams-problems'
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
  if (group.state === 'NotReady')
    return explainNotReady(group, unresolvedProblems(own).get(group.groupId), Date.now())
  if (group.state !== 'Reconciling' && group.state !== 'Assigning') return []
  const lastStable = own.findLastIndex(
    event => event.kind === 'group.rebalanced' && event.facts.members > 0,
  )
  const start = own.slice(lastStable + 1).findLast(({ kind }) => kind === 'group.rebalancing')
  const subject = `Streams group ${displayName(group.groupId)}`
  const heading =
    start === undefined
      ? `${subject} is rebalancing.`
      : `${subject} began to rebalance ${timeAgo(start.time)}.`
  return [heading, ...explainReconciliation(group.members ?? [])]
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
): Promise<{ readonly sentences: string[]; readonly isNotReady: boolean }> {
  let snapshot: GroupsSnapshot
  try {
    snapshot = await describeAllGroups(new RequestRound(client), { groupId })
  } catch (error) {
    if (!isUnavailable(error)) throw error
    const sentence = `The current state of the group is unknown: ${printable(error.message)}`
    return { sentences: [sentence], isNotReady: false }
  }
  const { groups, topics } = snapshot
  const [group] = groups
  if (group?.type !== 'streams' || group.members === null)
    return { sentences: [], isNotReady: false }
  const missingTopics = missingSourceTopics(group.topology, topics)
  return {
    sentences: explainStreamsGroup({ ...group, missingTopics }, events),
    isNotReady: group.state === 'NotReady',
  }
}
