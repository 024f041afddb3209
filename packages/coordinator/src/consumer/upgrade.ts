/**
 * Creates a consumer group: with an unused ID, in place of an empty classic group, or by upgrading
 * a running one.
 */
import { errorCodes } from '@trimaran/protocol'
import type { ClassicGroup } from '../group/group.ts'
import type { Member } from '../group/member.ts'
import { metadataHash } from '../modern/topics.ts'
import {
  initialAssignment,
  mergePartitions,
  OwnedPartitionsBuilder,
} from '../reconciliation/current-assignment.ts'
import { emitConverted } from '../reconciliation/events.ts'
import { armAllDeadlines, type MemberRejection } from '../reconciliation/membership.ts'
import { firstEpoch } from '../reconciliation/reconciling-group.ts'
import { byTopicId, readAssignment, readClassicMember } from './classic-format.ts'
import type { DecisionBuilder } from './decision-builder.ts'
import type { MemberMetadata, TopicPartitions } from './member.ts'

/**
 * Writes the first records of the builder's group. Returns an error if the ID cannot become a
 * consumer group.
 */
export function createGroup(builder: DecisionBuilder): MemberRejection | null {
  const { context } = builder
  const { groupId } = builder.group
  const rejection = (message: string) => ({ errorCode: errorCodes.GROUP_ID_NOT_FOUND, message })
  const classic = context.findClassicGroup(groupId)
  if (classic === undefined && context.summaryOf(groupId) !== null)
    return rejection(`Group ${groupId} is not a consumer group.`)
  const members = classic?.size ?? 0
  if (classic === undefined || members === 0)
    builder.writeEpoch({ epoch: firstEpoch, metadataHash: 0 })
  else {
    const problem = upgradeProblem(builder, classic) ?? upgrade(builder, classic)
    if (problem !== null)
      return rejection(`Classic group ${groupId} cannot become a consumer group: ${problem}.`)
  }
  if (classic !== undefined)
    builder.effects.push(() =>
      emitConverted(context, builder.group, members === 0 ? 'empty' : 'up', members),
    )
  return null
}

function upgradeProblem(
  { settings }: DecisionBuilder,
  { protocolType, size }: ClassicGroup,
): string | null {
  const { migrationPolicy, maxSize } = settings
  if (migrationPolicy !== 'bidirectional' && migrationPolicy !== 'upgrade')
    return `it has members, and group.consumer.migration.policy is ${migrationPolicy}`
  if (protocolType !== 'consumer') return `its protocol type is ${protocolType}, not consumer`
  return size > maxSize
    ? `it has more members than group.consumer.max.size, which is ${maxSize}`
    : null
}

interface ConvertedMember {
  readonly memberId: string
  readonly memberMetadata: MemberMetadata
  readonly assigned: TopicPartitions
  /** The partitions that the member owned when it last joined. */
  readonly reported: TopicPartitions
}

function convertMember({ topics }: DecisionBuilder, member: Member): ConvertedMember | string {
  const { memberId } = member
  const read = readClassicMember(member, topics)
  const assignment = readAssignment(member.assignment)
  if (read === null || assignment === null)
    return `the subscription or assignment of member ${memberId} cannot be read`
  if ((assignment.userData?.length ?? 0) > 0)
    return 'its assignor sends user data to members, which server-side assignors cannot do; switch to an assignor without user data, or stop all members first'
  return { memberId, ...read, assigned: byTopicId(assignment.assignedPartitions, topics) }
}

/**
 * Converts the classic members, which keep their partitions. Their generation becomes their epoch.
 * Returns the reason if that is not possible.
 */
function upgrade(builder: DecisionBuilder, classic: ClassicGroup): string | null {
  const { group, topics } = builder
  const convertedMembers: ConvertedMember[] = []
  for (const member of classic.members()) {
    // A member in its first join owns nothing and may not know its ID, so it is asked to rejoin.
    const converted = member.isNew ? null : convertMember(builder, member)
    if (typeof converted === 'string') return converted
    if (converted !== null) convertedMembers.push(converted)
  }
  const epoch = Math.max(classic.generation, firstEpoch)
  const owned = new OwnedPartitionsBuilder()
  const claim = (listed: TopicPartitions) => {
    const claimed = new OwnedPartitionsBuilder()
    let hasConflict = false
    for (const { topicId, partitions } of listed) {
      for (const partition of new Set(partitions)) {
        if (owned.get(topicId)?.has(partition) === true) hasConflict = true
        else for (const map of [owned, claimed]) map.put(topicId, partition, epoch)
      }
    }
    return { claimed, hasConflict }
  }
  const claims = convertedMembers.map(converted => ({ ...converted, ...claim(converted.assigned) }))
  if (claims.some(({ hasConflict }) => hasConflict))
    return 'its assignor assigns a partition to several members'
  let isReconciled = classic.state === 'Stable'
  for (const { memberId, memberMetadata, reported, claimed: assigned } of claims) {
    // A cooperative member keeps revoked partitions until it rejoins.
    const revoking = claim(reported).claimed
    const state = revoking.size > 0 ? 'unrevoked' : 'stable'
    isReconciled &&= state === 'stable'
    // A large write may be split only between two adjacent target records. In this order none are
    // adjacent, so the upgrade is written atomically in one batch.
    builder.writeMember(memberId, memberMetadata)
    builder.writeTarget(memberId, mergePartitions(assigned))
    builder.write('consumerCurrentAssignment', memberId, {
      ...initialAssignment,
      epoch,
      state,
      assigned,
      revoking,
    })
  }
  // Rebalance if a partition has no owner: the classic group leader may not have noticed a new
  // partition yet.
  for (const name of group.topicNames()) {
    const topic = topics.byName(name)
    isReconciled &&= topic === undefined || owned.get(topic.id)?.size === topic.partitionCount
  }
  builder.writeEpoch({
    epoch,
    metadataHash: metadataHash(group.topicNames(), topics),
  })
  builder.writeTargetEpoch({ epoch, timestampMs: 0 })
  if (!isReconciled) builder.bumpGroupEpoch({ reason: 'converted' })
  armAllDeadlines(builder)
  return null
}
