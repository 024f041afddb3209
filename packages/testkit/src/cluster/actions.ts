/** Faults that take effect once: evicting members and moving a leader. */
import type { NodeId } from '@trimaran/common'
import { requireSuccess } from './admin.ts'
import { badConfig } from '../support/arguments.ts'
import { removeMembers } from '../evictions.lazy.ts'
import type { Internals } from './internals.ts'
import type { EvictOptions } from './fault-api.ts'

export async function evict(
  parts: Internals,
  group: string,
  options: EvictOptions = {},
): Promise<string[]> {
  const evicted = await evictWhere(
    parts,
    group,
    ({ clientId, memberId }) =>
      (options.clientId ?? clientId) === clientId && (options.memberId ?? memberId) === memberId,
  )
  if (evicted.length > 0) return evicted
  const members = (parts.groups.coordinator(group)?.assignmentsOf(group) ?? []).map(
    ({ memberId, clientId }) => `${memberId} (client ${clientId})`,
  )
  throw badConfig('evict', [
    members.length === 0
      ? `group ${group} has no members; the groups are: ${parts.groups.ids.join(', ') || 'none'}`
      : `no member of group ${group} matches; the members are ${members.join(', ')}`,
  ])
}

export async function evictWhere(
  { admin, groups }: Internals,
  group: string,
  matches: (member: Required<EvictOptions>) => boolean,
): Promise<string[]> {
  if (groups.isUnknown(group)) return []
  const coordinator = await admin.waits.retryUntil(
    () => groups.coordinator(group),
    `group ${group} got no coordinator`,
  )
  const memberIds = coordinator
    .assignmentsOf(group)
    .filter(matches)
    .map(each => each.memberId)
  const removing = removeMembers(coordinator, group, 'evicted by a test', memberIds)
  for (const { errorCode } of await admin.waits.withTimeout(removing, 'no member was evicted'))
    requireSuccess(`evict: group ${group}`, { errorCode, errorMessage: null })
  return memberIds
}

export async function moveLeader(
  { admin, topics }: Internals,
  topic: string,
  partition: number,
  to?: NodeId,
): Promise<NodeId> {
  const { partitions } = topics.requireTopic('moveLeader', topic)
  const state = partitions[partition]
  if (state === undefined)
    throw badConfig('moveLeader', [
      `topic ${topic} has the partitions 0 to ${partitions.length - 1}, got ${partition}`,
    ])
  const name = `${topic}-${partition}`
  const candidates = state.isr.filter(id => admin.nodes.get(id).state === 'running')
  const leader = to ?? candidates.find(id => id !== state.leader)
  if (leader === undefined || !candidates.includes(leader)) {
    const reason = to === undefined ? 'no other node can' : `node ${JSON.stringify(to)} cannot`
    throw badConfig('moveLeader', [
      `${reason} lead ${name}; its running in-sync replicas are: ${candidates.join(', ') || 'none'}`,
    ])
  }
  const replicas = [leader, ...state.replicas.filter(id => id !== leader)]
  const reordered = await admin.request('alterPartitionReassignments', {
    allowReplicationFactorChange: false,
    partitions: [{ topic, partition, replicas }],
    asker: null,
  })
  requireSuccess(`moveLeader: ${name}`, reordered.partitions[0] ?? reordered)
  if (leader === state.leader) return leader
  const elected = await admin.request('electLeaders', {
    kind: 'preferred',
    partitions: [{ topic, partition }],
    asker: null,
  })
  requireSuccess(`moveLeader: ${name}`, elected.partitions[0] ?? elected)
  await admin.awaitPropagation(
    image =>
      (image.topicsByName.get(topic)?.partitions[partition]?.leaderEpoch ?? Infinity) >
      state.leaderEpoch,
    `the new leader of ${name} did not propagate to all nodes`,
  )
  return leader
}
