/**
 * Handles StreamsGroupHeartbeat. A heartbeat that changes nothing writes no records and does not
 * scan the other members.
 */
import { errorCodes } from '@trimaran/protocol'
import type { Decision, ModernGroupContext } from '../modern/group-type.ts'
import {
  joinEpoch,
  mergePartitions,
  type OwnedPartitions,
  type ReportedPartitions,
  staticLeaveEpoch,
} from '../reconciliation/current-assignment.ts'
import { advanceMember, leave, nextHeartbeatIntervalMs } from '../reconciliation/heartbeat-steps.ts'
import { nextTargetInMs, refreshTarget } from '../reconciliation/targets.ts'
import { heartbeatRejection, missingGroupRejection, reportedTasksOf } from './admission.ts'
import { StreamsBuilder } from './decision-builder.ts'
import { endpointInformationOf } from './endpoints.ts'
import { findStreamsGroup, StreamsGroup } from './group.ts'
import {
  initialDelayMs,
  initialize,
  refreshAssignorInput,
  storeOffsets,
  upsertMember,
} from './group-updates.ts'
import type { StreamsMember } from './records.ts'
import {
  type GroupStatus,
  streamsHeartbeatError,
  type StreamsHeartbeatRequest as Request,
  type StreamsHeartbeatResponse as Response,
  streamsStatusCodes,
} from './requests.ts'
import { toTaskLists } from './tasks.ts'
import type { ResolvedTopology } from './topic-resolution.ts'

/** Creating the internal topics takes about this long. */
const topicCreationMs = 500

/**
 * During a rebalance, most responses contain all endpoints. Encoding an entry takes about 2 µs, and
 * as long as twenty partitions. This interval, per member and entry, limits that to 4% of a core.
 */
const intervalMsPerEndpoint = 0.05
const partitionsPerEndpoint = 20

/** Handles a request that has passed `requestRejection`. */
export function heartbeat(context: ModernGroupContext, request: Request): Decision<Response> {
  const { groupId, memberId, memberEpoch } = request
  const group = findStreamsGroup(context, groupId)
  const builder = new StreamsBuilder(context, group ?? new StreamsGroup(groupId))
  const rejection =
    (group === undefined ? missingGroupRejection(context, request) : null) ??
    heartbeatRejection(builder, request)
  if (rejection !== null)
    return { response: streamsHeartbeatError(rejection.errorCode, rejection.message) }
  const accepted = { ...streamsHeartbeatError(errorCodes.NONE), memberId, memberEpoch }
  if (request.isDryRun) return { response: accepted }
  const shutdownRequester = updateShutdownRequest(builder, request)
  if (memberEpoch < joinEpoch) return leave(builder, request, accepted)
  return builder.build(joinOrUpdate(builder, request, shutdownRequester))
}

/**
 * A request to shut down lasts until all members have left, so that it reaches all of them. A
 * static member that left temporarily counts as gone, or an application that restarts promptly
 * would be stopped again. The change does not wait for a commit, because the next join may not
 * either.
 */
function updateShutdownRequest(builder: StreamsBuilder, request: Request): string | null {
  const { group } = builder
  const stored = group.transient.shutdownRequester
  const isPresent = (memberId: string) =>
    group.currentAssignmentOf(memberId).epoch !== staticLeaveEpoch
  const isPending =
    stored !== null &&
    (request.memberEpoch !== joinEpoch || [...group.members.keys()].some(isPresent))
  const requester = isPending ? stored : request.shutdownApplication ? request.memberId : null
  group.transient.shutdownRequester = requester
  if (requester !== null && group.isNonexistent)
    builder.afterAppend(created => (created.group.transient.shutdownRequester = requester))
  if (requester !== null && !isPending)
    builder.log('warn', 'application shutdown requested', { memberId: requester })
  return requester
}

function joinOrUpdate(
  builder: StreamsBuilder,
  request: Request,
  shutdownRequester: string | null,
): Response {
  const { group, topics, settings } = builder
  const { memberId } = request
  const wasEmpty = group.isEmpty
  initialize(builder, request)
  const member = upsertMember(builder, request)
  const resolved = group.resolve(topics)
  storeOffsets(builder, request, resolved)
  refreshAssignorInput(builder, resolved)
  reportProblem(builder, resolved)
  const delayMs = initialDelayMs(builder, wasEmpty)
  if (delayMs === null) refreshTarget(builder)
  const reported = reportedTasksOf(request)
  const wasRevoking = group.currentAssignmentOf(memberId).state === 'unrevoked'
  const step = advanceMember(builder, request, reported)
  const endpoints = endpointInformationOf(group, resolved)
  const endpointCost = endpoints.entries.length + endpoints.partitionCount / partitionsPerEndpoint
  const isCreating = resolved.problem?.kind === 'missingInternalTopics'
  const fastMs = nextHeartbeatIntervalMs(builder, step, {
    minMs: Math.max(
      group.size * endpointCost * intervalMsPerEndpoint,
      isCreating ? topicCreationMs : (delayMs ?? 0),
    ),
    awaitsCoordinator: isCreating || delayMs !== null,
  })
  // After a lost response, a client reports its old tasks again, and must get the new ones. It may
  // also have been about to start a task that the lost response revoked.
  const needsTasks =
    step.needsAssignment ||
    request.memberEpoch === joinEpoch ||
    (reported !== null && (wasRevoking || !reportsExactly(reported, step.current.assigned)))
  return {
    ...streamsHeartbeatError(errorCodes.NONE),
    memberId,
    memberEpoch: step.current.epoch,
    // Kafka Streams waits two of these intervals for a missing source topic before it fails.
    heartbeatIntervalMs:
      resolved.problem === null || isCreating ? fastMs : settings.heartbeatIntervalMs,
    taskOffsetIntervalMs: settings.taskOffsetIntervalMs,
    acceptableRecoveryLag: settings.acceptableRecoveryLag,
    status: statusesOf(builder, request, member, { resolved, delayMs, shutdownRequester }),
    ...(needsTasks && toTaskLists(mergePartitions(step.current.assigned))),
    endpointInformationEpoch: endpoints.epoch,
    partitionsByUserEndpoint:
      endpoints.epoch === request.endpointInformationEpoch ? null : endpoints.entries,
    missingTopics: resolved.missingTopics,
  }
}

const reportsExactly = (reported: ReportedPartitions, assigned: OwnedPartitions<string>): boolean =>
  reported.length === assigned.size &&
  reported.every(([key, partitions]) => {
    const owned = assigned.get(key)
    return owned?.size === partitions.length && partitions.every(partition => owned.has(partition))
  })

/** Missing internal topics are normal at first. The broker reports it if it cannot create them. */
function reportProblem(builder: StreamsBuilder, { problem }: ResolvedTopology): void {
  const { context, group } = builder
  const reported = problem?.kind === 'missingInternalTopics' ? null : problem
  const detail = reported?.detail ?? null
  if (detail === group.transient.reportedProblem) return
  builder.updateTransient(transient => {
    if (transient.reportedProblem === detail) return
    transient.reportedProblem = detail
    if (reported === null) return
    const facts = { reason: reported.kind, detail }
    context.emit({ kind: 'group.notReady', about: { group: group.groupId }, facts })
    context.logEvent('warn', 'streams group not ready', { groupId: group.groupId, ...facts })
  })
}

function statusesOf(
  builder: StreamsBuilder,
  request: Request,
  member: StreamsMember,
  {
    resolved,
    delayMs,
    shutdownRequester,
  }: { resolved: ResolvedTopology; delayMs: number | null; shutdownRequester: string | null },
): GroupStatus[] {
  const { topology, problem } = resolved
  const statuses: GroupStatus[] = []
  const add = (kind: keyof typeof streamsStatusCodes, statusDetail: string) =>
    statuses.push({ statusCode: streamsStatusCodes[kind], statusDetail })
  if (member.topologyEpoch < topology.epoch)
    add(
      'staleTopology',
      `The member's topology epoch ${member.topologyEpoch} is behind the group's topology epoch ${topology.epoch}.`,
    )
  if (delayMs !== null)
    add('assignmentDelayed', 'Assignment delayed due to the configured initial rebalance delay.')
  else if (builder.group.needsTarget && nextTargetInMs(builder) > 0)
    add('assignmentDelayed', 'Assignment delayed due to the configured assignment interval.')
  if (problem !== null) add(problem.kind, problem.detail)
  if (shutdownRequester !== null)
    add(
      'shutdownApplication',
      `Streams group member ${shutdownRequester} encountered a fatal error and requested a shutdown for the entire application.`,
    )
  const missingTags = builder.settings.rackAwareTags.filter(
    name => !member.clientTags.some(({ key }) => key === name),
  )
  if (missingTags.length > 0 && request.knowsMissingTags)
    add(
      'missingClientTags',
      `Missing required client tags for rack-aware standby assignment: [${missingTags.join(', ')}]. Configure them via 'client.tag.<tagKey>' in your Streams config.`,
    )
  return statuses
}
