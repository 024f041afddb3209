/** kafka-streams-groups.sh --describe. */
import type { ClusterClient } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { printLine } from '@trimaran/terminal/output'
import type { DescribedGroup } from '@trimaran/admin/groups'
import { groupLags } from '@trimaran/admin/lag'
import { taskRoles, type TasksByRole } from '@trimaran/admin/streams-groups'
import type { ScriptOptions } from '../options.ts'
import { missingValue, paddedTable, withoutColumns, type Row } from './columns.ts'
import { printError, requireStreamsGroup } from './groups.ts'

/** Resolves to the exit code. */
export async function describeStreamsGroups(
  client: ClusterClient,
  groupIds: readonly string[],
  options: ScriptOptions,
): Promise<number> {
  const isVerbose = options.has('verbose')
  for (const groupId of groupIds) {
    const group = await requireStreamsGroup(client, groupId)
    const noMembers = `Streams group '${groupId}' has no active members.`
    if (options.has('topology'))
      printError(`No topology description is stored for streams group '${groupId}'.`)
    else if (options.has('state')) {
      if (group.state === 'Empty') printError(noMembers)
      printLines(stateTable(group, isVerbose))
    } else if (group.members.length === 0) process.stderr.write(`${printable(noMembers)}\n`)
    else if (options.has('members')) printLines(memberTable(group, isVerbose))
    else printLines(await offsetTable(client, group, isVerbose))
  }
  return options.has('topology') && groupIds.length > 0 ? 1 : 0
}

const printLines = (lines: readonly string[]): void => printLine(lines.join('\n'))

/** The first row has the minimum widths. */
function formatTable([widths = [], ...rows]: readonly Row[]): string[] {
  return paddedTable(widths.map(Number), rows)
}

function stateTable(group: DescribedGroup, isVerbose: boolean): string[] {
  const { groupId, coordinator, assignor, state, epoch, assignmentEpoch, members } = group
  const rows = [
    [15, 25, 15, 25, 15, 25, 0],
    'GROUP,COORDINATOR (ID),ASSIGNOR,STATE,GROUP-EPOCH,TARGET-ASSIGNMENT-EPOCH,#MEMBERS'.split(','),
    [
      groupId,
      `${coordinator.address} (${coordinator.nodeId})`,
      assignor,
      state,
      epoch ?? missingValue,
      assignmentEpoch ?? missingValue,
      members.length,
    ],
  ]
  return formatTable(isVerbose ? rows : withoutColumns(rows, 4, 5))
}

/** Formats tasks as `ACTIVE: 0:[0,1]; 1:[0]; STANDBY: 1:[1]; `. */
function tasksText(tasks: TasksByRole | undefined, prefix = ''): string {
  const parts = taskRoles.flatMap(role => {
    const bySubtopology = Map.groupBy(tasks?.[role] ?? [], each => each.subtopologyId)
    const lists = Array.from(
      bySubtopology,
      ([id, each]) => `${id}:[${each.map(({ partition }) => partition).join(',')}]; `,
    )
    return lists.length === 0 ? [] : [`${prefix}${role.toUpperCase()}: `, ...lists]
  })
  return parts.join('')
}

function memberTable(group: DescribedGroup, isVerbose: boolean): string[] {
  const head =
    'GROUP TARGET-ASSIGNMENT-EPOCH TOPOLOGY-EPOCH MEMBER MEMBER-PROTOCOL MEMBER-EPOCH PROCESS CLIENT-ID ASSIGNMENTS'
  const rows = [
    [15, 25, 14, 15, 15, 15, 15, 15, 0],
    head.split(' '),
    ...group.members
      .toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1))
      .map(({ memberId, isMigrating, epoch, clientId, streams }) => [
        group.groupId,
        group.assignmentEpoch ?? missingValue,
        group.topology?.epoch ?? missingValue,
        memberId,
        isMigrating ? 'classic' : 'streams',
        epoch ?? missingValue,
        streams?.processId ?? missingValue,
        clientId,
        tasksText(streams?.tasks) + (isVerbose ? tasksText(streams?.targetTasks, 'TARGET-') : ''),
      ]),
  ]
  return formatTable(isVerbose ? rows : withoutColumns(rows, 1, 2, 4, 5))
}

/** Like Kafka's tool, shows only the partitions of active tasks. */
async function offsetTable(
  client: ClusterClient,
  group: DescribedGroup,
  isVerbose: boolean,
): Promise<string[]> {
  const lags = (await groupLags(client, group.groupId, group)).filter(each => each.member !== null)
  const rows = [
    [15, 15, 10, 15, 15, 15, isVerbose ? 15 : 0],
    'GROUP TOPIC PARTITION CURRENT-OFFSET LEADER-EPOCH LOG-END-OFFSET OFFSET-LAG'.split(' '),
    ...lags.map(({ topic, partition, offset, leaderEpoch, end, lag, lagMax }) =>
      [group.groupId, topic, partition, offset, leaderEpoch, end, lag ?? lagMax].map(
        cell => cell ?? missingValue,
      ),
    ),
  ]
  return formatTable(isVerbose ? rows : withoutColumns(rows, 3, 4, 5))
}
