/** The parts of `trimaran groups describe` that only a streams group has: processes and tasks. */
import type { ClusterClient } from '@trimaran/client'
import { totalLag } from '@trimaran/protocol/consumer-lag'
import { table } from '@trimaran/terminal/output'
import type { DescribedMember } from '@trimaran/admin/group-members'
import type { DescribedGroup } from '@trimaran/admin/groups'
import type { PartitionLag } from '@trimaran/admin/lag'
import {
  internalTopicsOf,
  missingSourceTopics,
  pendingTaskChanges,
  sourceTopicsOf,
  taskName,
  taskRoles,
  type StreamsMember,
  type Task,
} from '@trimaran/admin/streams-groups'
import { lagText, memberText, shortId } from './groups-text.ts'

export async function findMissingSourceTopics(
  client: ClusterClient,
  { state, topology = null }: DescribedGroup,
): Promise<string[]> {
  if (state !== 'NotReady') return []
  return missingSourceTopics(topology, (await client.metadata(sourceTopicsOf(topology))).topics)
}

const tasksText = (tasks: readonly Task[] = []): string => tasks.map(taskName).join(',') || '-'

/** One row for each stream thread, with those of a process together. */
export function taskTable(
  { members, state }: DescribedGroup,
  rows: readonly PartitionLag[],
): string {
  const lagsByMember = Map.groupBy(rows, row => row.member)
  const hasWarmups = members.some(({ streams }) => (streams?.tasks.warmup.length ?? 0) > 0)
  const sortKey = ({ streams, memberId }: DescribedMember) => `${streams?.processId} ${memberId}`
  // A group that is not ready has tasks only until its members have revoked them.
  const showsTasks =
    state !== 'NotReady' ||
    members.some(({ streams }) => taskRoles.some(role => streams?.tasks[role].length))
  const taskTitles = [
    'ACTIVE',
    'STANDBY',
    ...(hasWarmups ? ['WARMUP'] : []),
    'REVOKING',
    'PENDING',
    'LAG',
  ]
  return table(
    ['PROCESS', 'MEMBER', 'EPOCH', ...(showsTasks ? taskTitles : [])],
    members
      .toSorted((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1))
      .map(member => {
        const { streams } = member
        const changes = streams && pendingTaskChanges(streams)
        const process = member.instanceId ?? shortId(streams?.processId ?? '')
        const lags = lagsByMember.get(member)
        const identity = [
          streams?.endpoint ? `${process} (${streams.endpoint})` : process,
          memberText(member),
          member.epoch ?? '-',
        ]
        if (!showsTasks) return identity
        return [
          ...identity,
          tasksText(streams?.tasks.active),
          tasksText(streams?.tasks.standby),
          ...(hasWarmups ? [tasksText(streams?.tasks.warmup)] : []),
          tasksText(changes?.givesUp),
          tasksText(changes?.waitsFor),
          lags === undefined ? '-' : lagText(totalLag(lags)),
        ]
      }),
  )
}

export function toStreamsMemberJson(member: StreamsMember) {
  const { processId, endpoint, tasks } = member
  const { givesUp, waitsFor } = pendingTaskChanges(member)
  return {
    processId,
    endpoint,
    tasks: {
      active: tasks.active.map(taskName),
      standby: tasks.standby.map(taskName),
      warmup: tasks.warmup.map(taskName),
      revoking: givesUp.map(taskName),
      pending: waitsFor.map(taskName),
    },
  }
}

export const toTopologyJson = (
  { topology = null }: DescribedGroup,
  missingTopics: readonly string[],
) =>
  topology && {
    epoch: topology.epoch,
    sourceTopics: sourceTopicsOf(topology),
    internalTopics: internalTopicsOf(topology),
    missingSourceTopics: missingTopics,
  }
