/** Converts a consumer group back to a classic group when only classic members remain. */
import { emptyBytes } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { RebalanceCause } from '../group/group-events.ts'
import type { GroupMetadata } from '../group/records.ts'
import type { Decision } from '../modern/group-type.ts'
import { mergePartitions } from '../reconciliation/current-assignment.ts'
import { memberFactsOf, emitConverted } from '../reconciliation/events.ts'
import { encodeAssignment } from './classic-format.ts'
import type { DecisionBuilder } from './decision-builder.ts'

/**
 * Builds a decision that removed a member, and downgrades the group if only classic members remain.
 * In that case `asClassic` builds the response from the classic group's record.
 */
export function finishOrDowngrade<Response>(
  builder: DecisionBuilder,
  response: Response,
  asClassic: (metadata: GroupMetadata) => Response = () => response,
): Decision<Response> {
  const { context, group } = builder
  const { groupId } = group
  const value = buildClassicMetadata(builder)
  const decision = builder.build(response)
  // The tombstones of a very large group may not fit in one batch. It then stays a consumer group.
  if (
    value === null ||
    context.apply(groupId, [{ kind: 'group', groupId, value }]) !== errorCodes.NONE
  )
    return decision
  const { reason = 'converted', member, clientReason } = builder.causes[0] ?? {}
  const classicRebalance: RebalanceCause = {
    reason,
    member: member && memberFactsOf(member),
    clientReason,
  }
  return {
    response: asClassic(value),
    effects: () => {
      builder.writeLog()
      emitConverted(context, group, 'down', value.members.length)
    },
    ...(value.leader === null && { classicRebalance }),
  }
}

/** Returns null if the group stays a consumer group. */
function buildClassicMetadata(builder: DecisionBuilder): GroupMetadata | null {
  const { context, group, topics } = builder
  const { migrationPolicy } = builder.settings
  if (!builder.hasOnlyClassicMembersLeft || group.size > context.config.maxSize) return null
  if (migrationPolicy !== 'bidirectional' && migrationPolicy !== 'downgrade') return null
  const [first] = group.members
  const protocolName = first?.[1].classic?.protocols.find(({ name }) =>
    group.allClassicMembersSupport(name),
  )?.name
  if (first === undefined || protocolName === undefined) return null
  const isReconciled = group.state === 'Stable' && !builder.isEpochBumped
  return {
    protocolType: 'consumer',
    // If this decision bumped the group epoch, the members still have the previous one, and will
    // send it as their generation.
    generation: builder.isEpochBumped ? group.epoch - 1 : group.epoch,
    protocolName,
    // A null leader makes the group rebalance when it is loaded.
    leader: isReconciled ? first[0] : null,
    currentStateTimestampMs: context.wallMs(),
    members: Array.from(group.members, ([memberId, memberMetadata]) => {
      const {
        instanceId: groupInstanceId,
        clientId,
        clientHost,
        rebalanceTimeoutMs,
        classic,
      } = memberMetadata
      const { assigned, revoking } = group.currentAssignmentOf(memberId)
      return {
        memberId,
        groupInstanceId,
        clientId,
        clientHost,
        rebalanceTimeoutMs,
        sessionTimeoutMs: classic?.sessionTimeoutMs ?? 0,
        subscription:
          classic?.protocols.find(({ name }) => name === protocolName)?.metadata ?? emptyBytes,
        assignment: encodeAssignment(memberMetadata, mergePartitions(assigned, revoking), topics),
      }
    }),
  }
}
