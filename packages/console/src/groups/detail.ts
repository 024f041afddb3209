/** Builds the response for the page of one consumer group: its members, offsets and lag. */
import {
  assignmentText,
  describeMemberships,
  groupTypes,
  pendingAssignmentChanges,
} from '@trimaran/admin/group-members'
import type { GroupWithOffsets } from '@trimaran/admin/group-snapshot'
import {
  missingSourceTopics,
  pendingTaskChanges,
  taskName,
  type StreamsMember,
  type Task,
} from '@trimaran/admin/streams-groups'
import type { AssignedPartition } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { consumerLag, totalLag } from '@trimaran/protocol/consumer-lag'
import { formatNodeList as nodesText } from '@trimaran/diagnostics/format'
import { aclOperations } from '@trimaran/protocol'
import { paginate } from '../input.ts'
import { HttpError, permissionDenied } from '../http-error.ts'
import type { RequestContext } from '../route.ts'
import { historyMs } from './lag-history.ts'
import { notReadyExplanation } from './not-ready.ts'
import { GroupLagView, topicsOf, restrictToTopic } from './rows.ts'
import { startGroupMonitor, type GroupSnapshot } from './group-monitor.ts'

const membersShownMax = 500
const partitionsShownMax = 12
const curveSteps = 120

/**
 * Describes one group and its offsets with the user's client. Throws if the group does not exist,
 * its coordinator is unavailable, or the user is not authorized to describe it.
 */
export async function requireGroup(
  context: RequestContext,
  id: string,
): Promise<[GroupWithOffsets, GroupSnapshot]> {
  const monitor = context.shared(startGroupMonitor)
  const snapshot = await monitor.takeSnapshot(context.client, { groupId: id })
  const [group] = snapshot.groups
  if (group?.isDenied === true) throw permissionDenied(['describe', 'group', id])
  if (group !== undefined && group.partitions !== null) return [group, snapshot]
  const missing =
    group === undefined
      ? [...snapshot.round.unresponsive, ...snapshot.loading]
      : [group.coordinatorId]
  if (missing.length > 0)
    throw new HttpError(
      503,
      `Group ${id} may be coordinated by ${nodesText(missing)}, which did not respond.`,
    )
  throw new HttpError(404, `There is no group ${id}, or you are not authorized to describe it.`)
}

/** Returns the reasons, if any, why the user cannot reset the group and cannot delete it. */
async function denialReasons(
  context: RequestContext,
  { round }: GroupSnapshot,
  group: GroupWithOffsets,
) {
  const type = groupTypes.find(each => each === group.type) ?? 'classic'
  const reported = await round.request(group.coordinatorId, node =>
    describeMemberships(node, type, [group.groupId], true),
  )
  // The value is negative if the broker did not report authorized operations.
  const bits = reported?.[0]?.authorizedOperations ?? -1
  return Promise.all(
    (['read', 'delete'] as const).map(async operation => {
      const permission = [operation, 'group', group.groupId] as const
      const isDenied = bits >= 0 && (bits & (1 << aclOperations[operation])) === 0
      return (
        (await context.denialReason([permission])) ??
        (isDenied ? permissionDenied(permission).message : null)
      )
    }),
  )
}

export async function groupDetail(
  context: RequestContext,
  { id, ...page }: { readonly id: string; readonly offset: number; readonly limit: number },
) {
  const [group, groupSnapshot] = await requireGroup(context, id)
  const lagView = new GroupLagView(context.client, context.shared(startGroupMonitor), groupSnapshot)
  const groupPartitions = group.partitions ?? []
  await lagView.fetchTimeLags([group], 500)
  const [whyNotReset = null, whyNotDelete = null] = await denialReasons(
    context,
    groupSnapshot,
    group,
  )
  const byName = new Map(groupPartitions.map(each => [toPartitionName(each), each]))
  // A classic group's assignment may include topics that the user is not authorized to describe.
  const visiblePartitions = (partitions: readonly AssignedPartition[]) =>
    partitions.flatMap(each => byName.get(toPartitionName(each)) ?? [])
  const missingTopics = missingSourceTopics(group.topology, groupSnapshot.topics)
  const partitionPage = paginate(groupPartitions, page)
  return {
    atMs: groupSnapshot.atMs,
    silent: groupSnapshot.round.unresponsive,
    group: lagView.buildRow(group),
    assignor: group.assignor,
    /** The source topics that a streams group is waiting for. */
    missingTopics,
    /** Why a streams group is `NotReady`, and what to do. Empty in any other state. */
    notReadyExplanation: await notReadyExplanation(context.client, group, missingTopics),
    whyNotReset,
    whyNotDelete,
    curve: lagView.buildLagCurve(group, historyMs, curveSteps),
    topics: topicsOf(group).flatMap(topic =>
      restrictToTopic(group, topic).map(subset => {
        const { lag, lagMax, behindMs, partitions, owned, outlook } = lagView.buildRow(subset)
        return { topic, lag, lagMax, behindMs, partitions, owned, outlook }
      }),
    ),
    members: (group.members ?? []).slice(0, membersShownMax).map(member => {
      const subset = visiblePartitions(member.assignment)
      const { memberId, instanceId, clientId, host, epoch, isMigrating } = member
      const { givesUp, waitsFor } = pendingAssignmentChanges(member)
      return {
        memberId,
        instanceId,
        clientId,
        host: plainHost(host),
        epoch,
        isMigrating,
        partitions: subset.length,
        ...totalLag(subset.map(consumerLag)),
        /**
         * `owns` is the current assignment, `givesUp` the partitions being revoked, and `waitsFor`
         * the partitions that the member has yet to receive.
         */
        owns: abbreviatedAssignment(subset),
        givesUp: abbreviatedAssignment(visiblePartitions(givesUp)),
        waitsFor: abbreviatedAssignment(visiblePartitions(waitsFor)),
        streams: member.streams === undefined ? null : summarizeTasks(member.streams),
      }
    }),
    partitions: {
      ...partitionPage,
      rows: partitionPage.rows.map(groupPartition => ({
        ...lagView.computePartitionLag(id, groupPartition),
        offset: groupPartition.offset,
        end: groupPartition.end,
        member: groupPartition.member && {
          clientId: groupPartition.member.clientId,
          host: plainHost(groupPartition.member.host),
        },
      })),
    },
  }
}

function abbreviate<T>(items: readonly T[], format: (shown: readonly T[]) => string): string {
  const more = items.length - partitionsShownMax
  return format(items.slice(0, partitionsShownMax)) + (more > 0 ? ` and ${more} more` : '')
}

const abbreviatedAssignment = (partitions: readonly AssignedPartition[]): string =>
  abbreviate(partitions, assignmentText)

function summarizeTasks(member: StreamsMember) {
  const text = (tasks: readonly Task[]) => abbreviate(tasks, all => all.map(taskName).join(', '))
  const { givesUp, waitsFor } = pendingTaskChanges(member)
  return {
    processId: member.processId,
    endpoint: member.endpoint,
    active: text(member.tasks.active),
    standby: text(member.tasks.standby),
    warmup: text(member.tasks.warmup),
    revoking: text(givesUp),
    pending: text(waitsFor),
  }
}

/** Coordinators format addresses as Java does, with a leading slash. */
const plainHost = (host: string): string => host.replace(/^\//, '')
