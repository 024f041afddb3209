/** Applies an accepted heartbeat to the assignor's input, and bumps the epoch if that changes. */
import { must } from '@trimaran/common'
import { type Decision, noDecision } from '../modern/group-type.ts'
import { joinEpoch } from '../reconciliation/current-assignment.ts'
import { emitConverted } from '../reconciliation/events.ts'
import { storeMember } from '../reconciliation/membership.ts'
import { firstEpoch } from '../reconciliation/reconciling-group.ts'
import { refreshTarget } from '../reconciliation/targets.ts'
import type { StreamsBuilder } from './decision-builder.ts'
import type { TaskOffsets } from './group.ts'
import type { StreamsEpoch, StreamsMember } from './records.ts'
import type { StreamsHeartbeatRequest as Request } from './requests.ts'
import type { ResolvedTopology } from './topic-resolution.ts'
import { createTopology } from './topology.ts'

const initialDelayName = 'initial delay'

/** Writes the records that a group lacks before its first member. */
export function initialize(builder: StreamsBuilder, { topology }: Request): void {
  const { context, group } = builder
  if (group.isNonexistent) {
    builder.writeEpoch({ epoch: firstEpoch, metadataHash: 0 })
    if (context.findClassicGroup(group.groupId) !== undefined)
      builder.effects.push(() => emitConverted(context, group, 'empty', 0))
  }
  if (group.topology === undefined)
    builder.write('streamsTopology', '', createTopology(must(topology, 'a join has no topology')))
}

const isSame = (a: unknown, b: unknown): boolean =>
  a === b || JSON.stringify(a) === JSON.stringify(b)
const assignorFields = ['topologyEpoch', 'rackId', 'processId', 'clientTags'] as const
const otherFields = [
  'instanceId',
  'clientId',
  'clientHost',
  'rebalanceTimeoutMs',
  'userEndpoint',
] as const

export function upsertMember(builder: StreamsBuilder, request: Request): StreamsMember {
  const { group } = builder
  const { memberId } = request
  const member = updatedMember(request, group.members.get(memberId))
  const predecessor = group.staticMemberId(member.instanceId) ?? memberId
  const before = group.members.get(predecessor)
  const differs = (field: keyof StreamsMember) => !isSame(before?.[field], member[field])
  const affectsTarget = assignorFields.some(differs)
  if (predecessor === memberId && !affectsTarget && !otherFields.some(differs)) return member
  storeMember(builder, memberId, member)
  // Only a joining member can change its process, and it has closed all its tasks.
  if (predecessor === memberId && before !== undefined && differs('processId'))
    builder.inheritAssignment(memberId, group.currentAssignmentOf(memberId).assigned)
  if (affectsTarget)
    builder.bumpGroupEpoch({
      reason: before === undefined ? 'joined' : 'rejoined',
      member: { memberId, memberMetadata: member },
    })
  return member
}

function updatedMember(request: Request, stored: StreamsMember | undefined): StreamsMember {
  const { clientId, clientHost, rebalanceTimeoutMs } = request
  // A join carries the member's full state, so only the instance ID is kept from before.
  const before = request.memberEpoch === joinEpoch ? undefined : stored
  return {
    instanceId: request.instanceId ?? stored?.instanceId ?? null,
    rackId: request.rackId ?? before?.rackId ?? null,
    clientId,
    clientHost,
    rebalanceTimeoutMs:
      rebalanceTimeoutMs === -1 ? (before?.rebalanceTimeoutMs ?? 0) : rebalanceTimeoutMs,
    topologyEpoch: request.topology?.epoch ?? before?.topologyEpoch ?? 0,
    processId: request.processId ?? before?.processId ?? '',
    userEndpoint: request.userEndpoint ?? before?.userEndpoint ?? null,
    clientTags: request.clientTags ?? before?.clientTags ?? [],
  }
}

/** Keeps one offset for each existing task, for the assignor and for StreamsGroupDescribe. */
export function storeOffsets(
  builder: StreamsBuilder,
  request: Request,
  { taskCounts }: ResolvedTopology,
): void {
  if (request.taskOffsets === null && request.taskEndOffsets === null) return
  const { memberId } = request
  const before = builder.group.transient.offsetsByMember.get(memberId)
  const known = (offsets: TaskOffsets | null) => {
    if (offsets === null) return null
    const byTask = new Map<string, TaskOffsets[number]>()
    for (const each of offsets)
      if (each.partition >= 0 && each.partition < (taskCounts.get(each.subtopologyId) ?? 0))
        byTask.set(`${each.partition} ${each.subtopologyId}`, each)
    return [...byTask.values()]
  }
  const offsets = {
    taskOffsets: known(request.taskOffsets) ?? before?.taskOffsets ?? [],
    taskEndOffsets: known(request.taskEndOffsets) ?? before?.taskEndOffsets ?? [],
  }
  builder.pendingOffsets = new Map([[memberId, offsets]])
  builder.updateTransient(({ offsetsByMember }) => offsetsByMember.set(memberId, offsets))
}

/** Records whether the topics are ready, and the configs that the assignor uses. */
export function refreshAssignorInput(
  builder: StreamsBuilder,
  { problem, topology }: ResolvedTopology,
): void {
  const { group, settings } = builder
  const validatedTopologyEpoch = problem === null ? topology.epoch : -1
  const lastAssignmentConfigs = [
    { key: 'num.standby.replicas', value: `${settings.standbyReplicas}` },
  ]
  if (settings.rackAwareTags.length > 0)
    lastAssignmentConfigs.push({
      key: 'rack.aware.assignment.tags',
      value: settings.rackAwareTags.join(','),
    })
  const stored = group.epochRecord
  const hasNewReadiness = validatedTopologyEpoch !== (stored?.validatedTopologyEpoch ?? -1)
  if (!hasNewReadiness && isSame(stored?.lastAssignmentConfigs, lastAssignmentConfigs)) return
  if (!builder.isEpochBumped)
    builder.bumpGroupEpoch({ reason: hasNewReadiness ? 'topicsChanged' : 'assignorChanged' })
  const { epoch, metadataHash } = group
  const value: StreamsEpoch = { epoch, metadataHash, validatedTopologyEpoch, lastAssignmentConfigs }
  builder.writeEpoch(value)
}

/**
 * Delays the first assignment of an empty group, so that the instances which start together do not
 * restore state only to revoke it. Returns the remaining time, or null if there is no delay.
 */
export function initialDelayMs(builder: StreamsBuilder, wasEmpty: boolean): number | null {
  const { context, group, settings, nextBuilder } = builder
  const deadlineMs = context.deadlineMs(group.groupId, initialDelayName)
  if (deadlineMs !== Infinity) return Math.max(0, deadlineMs - context.monotonicMs())
  const afterMs = settings.initialRebalanceDelayMs
  if (!wasEmpty || afterMs === 0) return null
  builder.deadlines.push({
    name: initialDelayName,
    afterMs,
    expired: () => assignAfterDelay(nextBuilder()),
  })
  return afterMs
}

function assignAfterDelay(builder: StreamsBuilder | undefined): Decision<void> {
  if (builder?.group.topology === undefined || builder.group.isEmpty) return noDecision
  refreshAssignorInput(builder, builder.group.resolve(builder.topics))
  refreshTarget(builder)
  return builder.build(undefined)
}
