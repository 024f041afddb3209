import { type GroupCoordinator, ShareGroups } from '@trimaran/coordinator'
import { realClock } from '../support/real-clock.ts'

export const isShareGroup = (coordinator: GroupCoordinator | null, groupId: string): boolean =>
  coordinator?.summaryOf(groupId)?.type === 'share'

/**
 * LeaveGroup removes members of classic and consumer groups. A share group member can leave only
 * through a heartbeat.
 */
export async function removeMembers(
  coordinator: GroupCoordinator,
  groupId: string,
  reason: string,
  memberIds = [...(coordinator.summaryOf(groupId)?.memberIds() ?? [])],
): Promise<{ readonly errorCode: number }[]> {
  if (isShareGroup(coordinator, groupId)) {
    const groups = new ShareGroups(coordinator, realClock)
    const unchanged = { rackId: null, subscribedTopicNames: null, clientId: '', clientHost: '' }
    return Promise.all(
      memberIds.map(memberId =>
        groups.heartbeat({ ...unchanged, groupId, memberId, memberEpoch: -1 }),
      ),
    )
  }
  const members = memberIds.map(memberId => ({ memberId, groupInstanceId: null, reason }))
  return members.length === 0 ? [] : [await coordinator.leaveGroup({ groupId, members })]
}
