/** Session timeouts and removal of share group members. */
import { type Deadline, type Decision, type ModernHost, noDecision } from '../modern/group-type.ts'
import { metadataHash } from '../modern/topics.ts'
import { changeEmitter } from './events.ts'
import { type ShareGroup, shareGroupOf } from './share-group.ts'

const sessionName = (memberId: string): string => `session ${memberId}`

export function sessionDeadline(host: ModernHost, groupId: string, memberId: string): Deadline {
  return {
    name: sessionName(memberId),
    afterMs: host.config.settingsOf(groupId).share.sessionTimeoutMs,
    expired: () => {
      const group = shareGroupOf(host, groupId)
      return group === undefined
        ? noDecision
        : removeMember(host, group, memberId, 'sessionExpired')
    },
  }
}

/** Removes a member. The next heartbeat from another member computes the new target. */
export function removeMember(
  host: ModernHost,
  group: ShareGroup,
  memberId: string,
  reason: 'left' | 'sessionExpired',
): Decision<void> {
  const { groupId } = group
  const member = group.members.get(memberId)
  if (member === undefined) return noDecision
  const hash = metadataHash(group.subscribedWith(memberId, []), host.topics())
  const change = changeEmitter(host, group, { reason, member: { ...member, memberId } })
  return {
    response: undefined,
    records: [...group.memberTombstones(memberId), group.epochBumpRecord(hash)],
    deadlines: [{ name: sessionName(memberId), afterMs: null }],
    effects: () => {
      if (reason === 'sessionExpired')
        host.logEvent('info', 'member fenced', { groupId, memberId, reason: 'session' })
      change()
    },
  }
}
