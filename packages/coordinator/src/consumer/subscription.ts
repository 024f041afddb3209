/** Stores the metadata of a consumer group member, and rebalances if its subscription changed. */
import { equalBytes, type RebalanceReason } from '@trimaran/common'
import { storeMember } from '../reconciliation/membership.ts'
import type { DecisionBuilder } from './decision-builder.ts'
import { type MemberMetadata, sameNames } from './member.ts'

const noSubscription = { topicNames: [], pattern: '' }

/**
 * Stores the metadata of a new or existing member, replacing any other member with its instance ID.
 * Returns true if the subscription changed.
 */
export function upsertMember(
  builder: DecisionBuilder,
  memberId: string,
  memberMetadata: MemberMetadata,
  clientReason: string | null = null,
): boolean {
  const { group, settings } = builder
  const predecessor = group.staticMemberId(memberMetadata.instanceId) ?? memberId
  const before = group.members.get(predecessor)
  if (predecessor === memberId && before !== undefined && sameMetadata(before, memberMetadata))
    return false
  const assignorBefore = group.preferredAssignor(settings.assignors)
  storeMember(builder, memberId, memberMetadata)
  const { topicNames, pattern } = before ?? noSubscription
  builder.releasePattern(pattern)
  const hasNewNames = !sameNames(topicNames, memberMetadata.topicNames)
  const hasNewPattern = pattern !== memberMetadata.pattern
  // If the member had no pattern and its new one is not resolved yet, the group epoch is bumped
  // later, when the pattern is resolved.
  const bumpsForPattern = pattern !== '' || group.resolvedPatterns.has(memberMetadata.pattern)
  const bump = (reason: RebalanceReason) =>
    builder.bumpGroupEpoch({
      reason: before === undefined ? 'joined' : reason,
      member: { memberId, memberMetadata },
      clientReason,
    })
  if (hasNewNames || (hasNewPattern && bumpsForPattern)) bump('subscriptionChanged')
  else if (group.preferredAssignor(settings.assignors) !== assignorBefore) bump('assignorChanged')
  return hasNewNames || hasNewPattern
}

function sameMetadata(a: MemberMetadata, b: MemberMetadata): boolean {
  const fields = [
    'instanceId',
    'rackId',
    'clientId',
    'clientHost',
    'pattern',
    'rebalanceTimeoutMs',
    'assignor',
  ] as const
  const [mine = [], theirs = []] = [a.classic?.protocols, b.classic?.protocols]
  return (
    fields.every(field => a[field] === b[field]) &&
    sameNames(a.topicNames, b.topicNames) &&
    a.classic?.sessionTimeoutMs === b.classic?.sessionTimeoutMs &&
    mine.length === theirs.length &&
    mine.every(
      ({ name, metadata }, index) =>
        name === theirs[index]?.name && equalBytes(metadata, theirs[index].metadata),
    )
  )
}
