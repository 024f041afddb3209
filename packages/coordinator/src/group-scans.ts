/**
 * Scans of all groups, for monitoring. They list a shard's groups in one step, because a live
 * iterator would repeat or miss a group that becomes active or idle while the scan is suspended.
 */
import type { Steps } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { GroupOffsets } from './group-coordinator.ts'
import type { GroupShard } from './groups.lazy.ts'

export function* committedOffsets(
  shards: readonly GroupShard[],
  hiddenGroupId: string | null | undefined,
): Generator<GroupOffsets> {
  for (const shard of shards) {
    if (shard.availabilityErrorCode !== errorCodes.NONE) continue
    for (const { groupId, summary, stored } of Array.from(shard.groups())) {
      if (shard.availabilityErrorCode !== errorCodes.NONE) break
      if (hiddenGroupId && groupId.startsWith(hiddenGroupId)) continue
      let topics: ReturnType<typeof summary.subscribedTopics> | undefined
      yield {
        groupId,
        type: summary.type,
        memberCount: summary.size,
        offsets: stored.offsets,
        isSubscribedTo: topic => (topics ??= summary.subscribedTopics())?.has(topic) ?? false,
      }
    }
  }
}

type GroupCounts = Record<GroupOffsets['type'], Record<string, number>>

export function* countGroups(
  shards: readonly GroupShard[],
): Steps<{ groups: GroupCounts; loadingPartitions: number }> {
  const groups: GroupCounts = { classic: {}, consumer: {}, share: {}, streams: {} }
  let loadingPartitions = 0
  for (const shard of shards) {
    if (shard.availabilityErrorCode === errorCodes.COORDINATOR_LOAD_IN_PROGRESS) loadingPartitions++
    if (shard.availabilityErrorCode !== errorCodes.NONE) continue
    for (const { summary } of shard.groups()) {
      const counts = groups[summary.type]
      counts[summary.state] = (counts[summary.state] ?? 0) + 1
    }
    yield
  }
  return { groups, loadingPartitions }
}
