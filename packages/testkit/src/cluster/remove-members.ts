import { type GroupCoordinator, ShareGroups, streamsHeartbeat } from '@trimaran/coordinator'
import { realClock } from '../support/real-clock.ts'
import { isShareGroup } from './group-type.ts'

const streamsLeave = {
  memberEpoch: -1,
  endpointInformationEpoch: -1,
  instanceId: null,
  rackId: null,
  rebalanceTimeoutMs: -1,
  topology: null,
  activeTasks: null,
  standbyTasks: null,
  warmupTasks: null,
  processId: null,
  userEndpoint: null,
  clientTags: null,
  taskOffsets: null,
  taskEndOffsets: null,
  shutdownApplication: false,
  clientId: '',
  clientHost: '',
  knowsMissingTags: false,
  isDryRun: false,
}

/**
 * LeaveGroup removes members of classic and consumer groups. A member of a share or streams group
 * can leave only through a heartbeat.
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
  if (coordinator.summaryOf(groupId)?.type === 'streams')
    return Promise.all(
      memberIds.map(memberId =>
        streamsHeartbeat(coordinator, { ...streamsLeave, groupId, memberId }),
      ),
    )
  const members = memberIds.map(memberId => ({ memberId, groupInstanceId: null, reason }))
  return members.length === 0 ? [] : [await coordinator.leaveGroup({ groupId, members })]
}
