/** Session timeouts and removal of share group members. */
import {
  type Deadline,
  type Decision,
  type ModernGroupContext,
  noDecision,
} from '../modern/group-type.ts'
import { metadataHash } from '../modern/topics.ts'
import { createChangeEmitter } from './events.ts'
import { type ShareGroup, findShareGroup } from './share-group.ts'

const sessionDeadlineName = (memberId: string): string => `session ${memberId}`

export function sessionDeadline(
  context: ModernGroupContext,
  groupId: string,
  memberId: string,
): Deadline {
  return {
    name: sessionDeadlineName(memberId),
    afterMs: context.config.settingsOf(groupId).share.sessionTimeoutMs,
    expired: () => {
      const group = findShareGroup(context, groupId)
      return group === undefined
        ? noDecision
        : removeMember(context, group, memberId, 'sessionExpired')
    },
  }
}

/** Removes a member. The next heartbeat from another member computes the new target. */
export function removeMember(
  context: ModernGroupContext,
  group: ShareGroup,
  memberId: string,
  reason: 'left' | 'sessionExpired',
): Decision<void> {
  const { groupId } = group
  const member = group.members.get(memberId)
  if (member === undefined) return noDecision
  const hash = metadataHash(group.subscribedTopicsWith(memberId, []), context.topics())
  const change = createChangeEmitter(context, group, { reason, member: { ...member, memberId } })
  return {
    response: undefined,
    records: [...group.memberTombstones(memberId), group.epochBumpRecord(hash)],
    deadlines: [{ name: sessionDeadlineName(memberId), afterMs: null }],
    effects: () => {
      if (reason === 'sessionExpired')
        context.logEvent('info', 'member fenced', { groupId, memberId, reason: 'session' })
      change()
    },
  }
}
