/** kafka-consumer-groups.sh --describe. */
import type { ClusterClient } from '@trimaran/client'
import { errorCodes } from '@trimaran/protocol'
import { printable } from '@trimaran/common/printable'
import { printLine } from '@trimaran/terminal/output'
import { assignmentText } from '@trimaran/admin/group-members'
import type { DescribedGroup } from '@trimaran/admin/groups'
import { groupLags } from '@trimaran/admin/lag'
import { KafkaApiError } from '../errors.ts'
import type { ScriptOptions } from '../options.ts'
import { missingValue, paddedTable, withoutColumns, type Row } from './columns.ts'
import { describeConsumerGroup } from './groups.ts'

/** Prints a table for each group, after an empty line: its partitions, its members or its state. */
export async function describeGroups(
  client: ClusterClient,
  groupIds: readonly string[],
  options: ScriptOptions,
): Promise<void> {
  const groups = await Promise.all([...groupIds].toSorted().map(id => requireGroup(client, id)))
  const isVerbose = options.has('verbose')
  for (const group of groups) {
    const rows = options.has('members')
      ? memberTable(group, isVerbose)
      : options.has('state')
        ? stateTable(group, isVerbose)
        : await offsetTable(client, group, isVerbose)
    printState(group)
    if (rows.length > 0) printLine(`\n${rows.join('\n')}`)
  }
}

async function requireGroup(client: ClusterClient, groupId: string): Promise<DescribedGroup> {
  const group = await describeConsumerGroup(client, groupId)
  if (group !== null) return group
  throw new KafkaApiError(errorCodes.GROUP_ID_NOT_FOUND, `Group ${groupId} not found.`)
}

function printState({ groupId: name, state }: DescribedGroup): void {
  const groupId = printable(name)
  if (state === 'Empty')
    process.stderr.write(`\nConsumer group '${groupId}' has no active members.\n`)
  else if (state !== 'Stable')
    process.stderr.write(`\nWarning: Consumer group '${groupId}' is rebalancing.\n`)
}

/** The table is empty if the group has no committed offsets and no assigned partitions. */
async function offsetTable(
  client: ClusterClient,
  group: DescribedGroup,
  isVerbose: boolean,
): Promise<string[]> {
  const lags = await groupLags(client, group.groupId, group)
  if (lags.length === 0) return []
  // The member with the most partitions comes first, and partitions without a member last.
  const members = group.members.toSorted((a, b) => b.assignment.length - a.assignment.length)
  const byMember = Map.groupBy(lags, ({ member }) => member)
  const rows = [...members, null]
    .flatMap(member => byMember.get(member) ?? [])
    .map(({ topic, partition, leaderEpoch, offset, end, lag, member }): Row =>
      [
        group.groupId,
        topic,
        partition,
        leaderEpoch,
        offset,
        end,
        lag,
        member?.memberId,
        member?.host,
        member?.clientId,
      ].map(cell => cell ?? missingValue),
    )
  const head =
    'GROUP TOPIC PARTITION LEADER-EPOCH CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID'
  // LEADER-EPOCH (column 3) is shown only with --verbose.
  const all = [head.split(' '), ...rows]
  return isVerbose
    ? paddedTable([15, 15, 10, 15, 15, 15, 15, 15, 15, 0], all)
    : paddedTable([15, 15, 10, 15, 15, 15, 15, 15, 0], withoutColumns(all, 3))
}

function memberTable(group: DescribedGroup, isVerbose: boolean): string[] {
  const { groupId, members, assignmentEpoch } = group
  const rows = members.map((member): Row => [
    groupId,
    member.memberId,
    member.instanceId ?? '',
    member.host,
    member.clientId,
    member.assignment.length,
    member.epoch ?? missingValue,
    assignmentText(member.assignment) || missingValue,
    assignmentEpoch ?? missingValue,
    assignmentText(member.target ?? []) || missingValue,
    String(!member.isMigrating),
  ])
  const head =
    'GROUP CONSUMER-ID GROUP-INSTANCE-ID HOST CLIENT-ID #PARTITIONS CURRENT-EPOCH CURRENT-ASSIGNMENT TARGET-EPOCH TARGET-ASSIGNMENT UPGRADED'
  const widths = [15, 15, 17, 15, 15, 15, 15, 20, 15, 20, 0]
  const isMixed = new Set(members.map(({ isMigrating }) => isMigrating)).size > 1
  // Column indexes: 2 is GROUP-INSTANCE-ID, 6 to 9 are the epochs and assignments, and 10 is
  // UPGRADED.
  const hidden = [
    ...(members.some(({ instanceId }) => instanceId !== null) ? [] : [2]),
    ...(isVerbose ? [] : [6, 7, 8, 9]),
    ...(isVerbose && isMixed ? [] : [10]),
  ]
  const [shown = []] = withoutColumns([widths], ...hidden)
  const lines = paddedTable(
    shown.map(Number),
    withoutColumns([head.split(' '), ...rows], ...hidden),
  )
  return isVerbose ? lines : lines.map(line => `${line} `)
}

function stateTable(group: DescribedGroup, isVerbose: boolean): string[] {
  const { groupId, state, assignor, coordinator, members, epoch, assignmentEpoch } = group
  const coordinatorText = `${coordinator.address}  (${coordinator.nodeId})`
  const head =
    'GROUP,COORDINATOR (ID),ASSIGNMENT-STRATEGY,STATE,GROUP-EPOCH,TARGET-ASSIGNMENT-EPOCH,#MEMBERS'
  const rows = [
    head.split(','),
    [
      groupId,
      coordinatorText,
      assignor || missingValue,
      state,
      epoch ?? missingValue,
      assignmentEpoch ?? missingValue,
      members.length,
    ],
  ]
  return isVerbose
    ? paddedTable([15, 25, 20, 20, 15, 25, 0], rows)
    : paddedTable([15, 25, 20, 20, 0], withoutColumns(rows, 4, 5))
}
