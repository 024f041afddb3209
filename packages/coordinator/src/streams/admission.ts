/** Decides whether a streams group accepts a heartbeat. Nothing here changes the group. */
import { errorCodes } from '@trimaran/protocol'
import type { ModernGroupContext } from '../modern/group-type.ts'
import {
  assignmentEpochOf,
  joinEpoch,
  type ReportedPartitions,
} from '../reconciliation/current-assignment.ts'
import { fenced, memberRejection } from '../reconciliation/heartbeat-steps.ts'
import { identityRejection, type MemberRejection } from '../reconciliation/membership.ts'
import type { StreamsBuilder } from './decision-builder.ts'
import type { StreamsHeartbeatRequest as Request } from './requests.ts'
import { entriesOf, roles, taskKey } from './tasks.ts'
import { sameTopology } from './topology.ts'

/** The first sentence is Kafka's. Deleting the group would work too, but loses its offsets. */
const topologyUpdateMessage =
  'Topology updates are not supported yet. To keep the offsets, stop all instances, run the application once with group.protocol=classic, and switch back when the group is empty.'

const invalid = (message: string): MemberRejection => ({
  errorCode: errorCodes.INVALID_REQUEST,
  message,
})

export function reportedTasksOf({
  activeTasks,
  standbyTasks,
  warmupTasks,
}: Request): ReportedPartitions | null {
  if (activeTasks === null || standbyTasks === null || warmupTasks === null) return null
  const entries = entriesOf({ activeTasks, standbyTasks, warmupTasks })
  return entries.map(([key, { partitions }]) => [key, partitions])
}

/** For an ID without a streams group. A join creates one, in place of an empty classic group. */
export function missingGroupRejection(
  context: ModernGroupContext,
  { groupId, memberEpoch }: Request,
): MemberRejection | null {
  const other = context.summaryOf(groupId)
  const isAvailable = other === null || (other.type === 'classic' && other.isEmpty)
  if (memberEpoch === joinEpoch && isAvailable) return null
  const subject = memberEpoch > joinEpoch ? 'Streams group' : 'Group'
  const message =
    other === null ? `${subject} ${groupId} not found.` : `Group ${groupId} is not a streams group.`
  return { errorCode: errorCodes.GROUP_ID_NOT_FOUND, message }
}

export function heartbeatRejection(
  builder: StreamsBuilder,
  request: Request,
): MemberRejection | null {
  const { group } = builder
  const { memberId, memberEpoch, instanceId, topology, processId } = request
  if (memberEpoch < joinEpoch) return identityRejection(group, memberId, instanceId)
  const rejection = memberRejection(builder, request, reportedTasksOf(request))
  if (rejection !== null) return rejection
  const stored = group.topology
  if (topology !== null) {
    const isUpdate =
      stored !== undefined && topology.epoch >= stored.epoch && !sameTopology(stored, topology)
    return isUpdate ? invalid(topologyUpdateMessage) : null
  }
  if (stored === undefined) return fenced('The group has no topology.')
  // The member's tasks could conflict with those that the other process already has.
  if (processId !== null && processId !== group.members.get(memberId)?.processId)
    return fenced('The member has changed its process ID.')
  return unknownTaskRejection(builder, request)
}

function unknownTaskRejection(
  { group, topics }: StreamsBuilder,
  request: Request,
): MemberRejection | null {
  const { problem, taskCounts } = group.resolve(topics)
  if (problem !== null) return null
  // A member may still own tasks of a source topic that was recreated with fewer partitions.
  const current = group.currentAssignmentOf(request.memberId)
  for (const role of roles)
    for (const { subtopologyId, partitions } of request[`${role}Tasks`] ?? []) {
      const count = taskCounts.get(subtopologyId)
      if (count === undefined)
        return invalid(
          `Subtopology ${subtopologyId.slice(0, 1000)} does not exist in the topology.`,
        )
      const unknown = partitions.find(
        partition =>
          partition < 0 ||
          (partition >= count &&
            assignmentEpochOf(current, taskKey(role, subtopologyId), partition) === undefined),
      )
      if (unknown !== undefined)
        return invalid(
          `Task ${unknown} for subtopology ${subtopologyId} is invalid. Number of tasks for this subtopology: ${count}`,
        )
    }
  return null
}
