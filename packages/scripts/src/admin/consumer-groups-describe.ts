import { fetchCommittedOffsets, partitionName, latest, type ClusterClient } from '@trimaran/client'
import { printLine } from '@trimaran/terminal/output'
import type { ScriptOptions } from '../options.ts'
import { columns, missing, widthsFor } from './columns.ts'
import { describedGroup, type DescribedGroup, type DescribedMember } from './groups.ts'
import { logOffsets } from './log-offsets.ts'
import { byPartition } from '@trimaran/admin/partitions'

type Row = readonly (string | number)[]

/** Prints a table for each group, after an empty line: its partitions, its members or its state. */
export async function describeGroups(
  client: ClusterClient,
  groupIds: readonly string[],
  options: ScriptOptions,
): Promise<void> {
  const groups = await Promise.all([...groupIds].toSorted().map(id => describedGroup(client, id)))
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

function printState({ groupId, state }: DescribedGroup): void {
  if (state === 'Empty')
    process.stderr.write(`\nConsumer group '${groupId}' has no active members.\n`)
  else if (state !== 'Stable')
    process.stderr.write(`\nWarning: Consumer group '${groupId}' is rebalancing.\n`)
}

const table = (least: readonly number[], rows: readonly Row[]): string[] => {
  const widths = widthsFor(least, rows)
  return rows.map(row => columns(widths, row))
}

/** Leaves out the columns `extra`, such as those for --verbose only. */
const without = (rows: readonly Row[], ...extra: readonly number[]): Row[] =>
  rows.map(row => row.filter((_, at) => !extra.includes(at)))

/** The table is empty if the group has neither committed anything nor a member with partitions. */
async function offsetTable(
  client: ClusterClient,
  group: DescribedGroup,
  isVerbose: boolean,
): Promise<string[]> {
  const committed = await fetchCommittedOffsets(client, group.groupId, null)
  const offsets = new Map(committed.map(each => [partitionName(each.topic, each.partition), each]))
  const owned = group.members
    .toSorted((a, b) => b.assignment.length - a.assignment.length)
    .flatMap(member => member.assignment.map(each => ({ ...each, member })))
  const names = new Set(owned.map(({ topic, partition }) => partitionName(topic, partition)))
  const left = committed
    .filter(({ topic, partition }) => !names.has(partitionName(topic, partition)))
    .toSorted(byPartition)
  const places: { topic: string; partition: number; member?: DescribedMember }[] = [
    ...owned,
    ...left.map(({ topic, partition }) => ({ topic, partition })),
  ]
  if (places.length === 0) return []
  const ends = await logOffsets(client, places, latest)
  const rows = places.map(({ topic, partition, member }): Row => {
    const name = partitionName(topic, partition)
    const { offset, leaderEpoch = -1 } = offsets.get(name) ?? {}
    const end = ends.get(name)
    return [
      group.groupId,
      topic,
      partition,
      leaderEpoch < 0 ? missing : leaderEpoch,
      offset ?? missing,
      end ?? missing,
      offset === undefined || end === undefined ? missing : end - offset,
      member?.memberId ?? missing,
      member?.host ?? missing,
      member?.clientId ?? missing,
    ]
  })
  const head =
    'GROUP TOPIC PARTITION LEADER-EPOCH CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID'
  const all = [head.split(' '), ...rows]
  return isVerbose
    ? table([15, 15, 10, 15, 15, 15, 15, 15, 15, 0], all)
    : table([15, 15, 10, 15, 15, 15, 15, 15, 0], without(all, 3))
}

function memberTable({ groupId, members }: DescribedGroup, isVerbose: boolean): string[] {
  const rows = members.map(({ memberId, instanceId, host, clientId, assignment }): Row => [
    groupId,
    memberId,
    instanceId,
    host,
    clientId,
    assignment.length,
    missing,
    assignmentText(assignment) || missing,
    missing,
    missing,
  ])
  const head =
    'GROUP CONSUMER-ID GROUP-INSTANCE-ID HOST CLIENT-ID #PARTITIONS CURRENT-EPOCH CURRENT-ASSIGNMENT TARGET-EPOCH TARGET-ASSIGNMENT'
  const widths = [15, 15, 17, 15, 15, 15, 15, 20, 15, 20]
  const hidden = [
    ...(members.some(({ instanceId }) => instanceId !== '') ? [] : [2]),
    ...(isVerbose ? [] : [6, 7, 8, 9]),
  ]
  const [shown = []] = without([widths], ...hidden)
  const lines = table(shown.map(Number), without([head.split(' '), ...rows], ...hidden))
  return isVerbose ? lines : lines.map(line => `${line} `)
}

/** Writes an assignment as `orders:0,1;payments:3`. */
const assignmentText = (assignment: DescribedMember['assignment']): string =>
  [...Map.groupBy(assignment, ({ topic }) => topic)]
    .map(([topic, group]) => `${topic}:${group.map(({ partition }) => partition).join(',')}`)
    .join(';')

function stateTable(group: DescribedGroup, isVerbose: boolean): string[] {
  const { groupId, state, assignor, coordinator, members } = group
  const place = `${coordinator.address}  (${coordinator.nodeId})`
  const head =
    'GROUP,COORDINATOR (ID),ASSIGNMENT-STRATEGY,STATE,GROUP-EPOCH,TARGET-ASSIGNMENT-EPOCH,#MEMBERS'
  const rows = [
    head.split(','),
    [groupId, place, assignor || missing, state, missing, missing, members.length],
  ]
  return isVerbose
    ? table([15, 25, 20, 20, 15, 25, 0], rows)
    : table([15, 25, 20, 20, 0], without(rows, 4, 5))
}
