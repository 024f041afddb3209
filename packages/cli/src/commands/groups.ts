import type { ClusterClient } from '@trimaran/client'
import { formatCount, CliError } from '@trimaran/common/tool'
import { printable } from '@trimaran/common/printable'
import { describeEvent } from '@trimaran/diagnostics/describe-event'
import { formatDuration } from '@trimaran/diagnostics/format'
import { causeSearchEventsMax } from '@trimaran/diagnostics/streams-problems'
import { dim, printJson, printLine, table } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import { describeEvents } from '@trimaran/admin/events'
import { assignmentText, pendingAssignmentChanges } from '@trimaran/admin/group-members'
import { deleteGroup, describeGroup, listGroups, type DescribedGroup } from '@trimaran/admin/groups'
import { groupLags, type PartitionLag } from '@trimaran/admin/lag'
import type { ClusterEvent } from '@trimaran/common'
import { totalLag, type Lag } from '@trimaran/protocol/consumer-lag'
import type { ClientCommandOptions } from '../program/options.ts'
import { paragraph } from '../why/format.ts'
import { explainStreamsGroup } from '../why/streams-group.ts'
import {
  findMissingSourceTopics,
  taskTable,
  toStreamsMemberJson,
  toTopologyJson,
} from './groups-streams.ts'
import { lagText, memberText } from './groups-text.ts'
import { reportOutcomes } from './outcomes.ts'

/** `--lag` is optional because it costs a few requests per group. */
export async function list(
  options: ClientCommandOptions & { readonly lag?: boolean },
): Promise<void> {
  await withClient(options, async client => {
    const groups = []
    for (const each of await listGroups(client)) {
      const {
        groupId: group,
        protocolType: protocol,
        state,
        type,
        coordinatorId: coordinator,
      } = each
      const lag: Partial<Lag> =
        options.lag === true ? totalLag(await groupLags(client, group, each)) : {}
      groups.push({ group, protocol, state, type, coordinator, ...lag })
    }
    const lagTitle = options.lag === true ? ['LAG'] : []
    if (options.json === true) printJson(groups)
    else
      printLine(
        table(
          ['GROUP', 'PROTOCOL', 'STATE', 'TYPE', 'COORDINATOR', ...lagTitle],
          groups.map(each => [
            each.group,
            each.protocol || '-',
            each.state,
            each.type,
            each.coordinator,
            ...(options.lag === true ? [lagText(each)] : []),
          ]),
        ),
      )
  })
}

export async function describe(groupId: string, options: ClientCommandOptions): Promise<void> {
  await withClient(options, async client => {
    const group = await describeGroup(client, groupId)
    if (group === null) throw new CliError(`There is no group "${groupId}".`)
    const [rows, events, missingTopics] = await Promise.all([
      groupLags(client, groupId, group),
      fetchCoordinatorEvents(client, group),
      findMissingSourceTopics(client, group),
    ])
    const rebalance = findLastRebalance(groupId, events)
    const isStreams = group.type === 'streams'
    if (options.json === true)
      return printJson({
        ...toGroupJson(group, rows, rebalance),
        ...(isStreams && { topology: toTopologyJson(group, missingTopics) }),
      })
    const lagSummary = rows.length === 0 ? '' : `, ${lagText(totalLag(rows))} records behind`
    const type = group.type === 'classic' ? '' : ` (${group.type} group, epoch ${group.epoch})`
    printLine(
      `${printable(groupId)}: ${group.state || 'Empty'}, ${formatCount(group.members.length, 'member')}${lagSummary}${type}`,
    )
    const isWaiting = group.state === 'NotReady'
    if (rows.length > 0 || !isWaiting) printOffsets(group, rows)
    if (group.type !== 'classic' && group.members.length > 0)
      printLine(`\n${isStreams ? taskTable(group, rows) : memberTable(group)}`)
    const status = isStreams ? explainStreamsGroup({ ...group, missingTopics }, events) : []
    if (status.length > 0) printLine(['', ...paragraph(status.join('\n'))].join('\n'))
    if (rebalance !== null && !isWaiting) {
      const ago = formatDuration(Math.max(1, Date.now() - rebalance.timeMs))
      printLine(dim(`${printable(rebalance.sentence)}, ${ago} ago.`))
    }
  })
}

interface Rebalance {
  readonly timeMs: number
  readonly sentence: string
}

/** Returns no events if the broker is not Trimaran. */
async function fetchCoordinatorEvents(
  client: ClusterClient,
  { coordinator, state }: DescribedGroup,
): Promise<readonly ClusterEvent[]> {
  const { brokers } = await client.metadata([])
  const nodes = brokers.filter(({ nodeId }) => nodeId === coordinator.nodeId)
  const depth = state === 'NotReady' ? { limit: causeSearchEventsMax } : {}
  return (await describeEvents(client, { nodes, streams: ['clients'], ...depth })).events
}

function findLastRebalance(groupId: string, events: readonly ClusterEvent[]): Rebalance | null {
  const last = events.findLast(
    ({ kind, about }) => kind.startsWith('group.rebalanc') && about.group === groupId,
  )
  return last === undefined ? null : { timeMs: last.time, sentence: describeEvent(last).sentence }
}

function toGroupJson(
  group: DescribedGroup,
  rows: readonly PartitionLag[],
  rebalance: Rebalance | null,
) {
  return {
    group: group.groupId,
    type: group.type,
    state: group.state,
    protocol: group.assignor,
    epoch: group.epoch,
    members: group.members.map(member => {
      const { memberId, clientId, host, epoch, assignment: owns } = member
      return {
        memberId,
        clientId,
        host,
        epoch,
        owns,
        ...pendingAssignmentChanges(member),
        ...(member.streams && toStreamsMemberJson(member.streams)),
      }
    }),
    offsets: rows.map(({ topic, partition, offset, end, lag, lagMax, unread, member }) => ({
      topic,
      partition,
      offset,
      end,
      lag,
      lagMax,
      unread,
      member: member?.memberId ?? null,
    })),
    lastRebalance: rebalance,
  }
}

function printOffsets({ type }: DescribedGroup, rows: readonly PartitionLag[]): void {
  const isShare = type === 'share'
  printLine(
    table(
      [
        'TOPIC',
        'PARTITION',
        isShare ? 'START' : 'OFFSET',
        'END',
        'LAG',
        ...(isShare ? [] : ['MEMBER']),
      ],
      rows.map(row => [
        row.topic,
        row.partition,
        row.offset ?? '-',
        row.end ?? '?',
        lagText(row),
        ...(isShare ? [] : [memberText(row.member)]),
      ]),
    ),
  )
  if (rows.some(({ offset }) => offset === null))
    printLine(
      dim(
        `≤: nothing has been ${isShare ? 'acknowledged' : 'committed'} for this partition yet, so every record may be unread.`,
      ),
    )
  const { lagMax, unread } = totalLag(rows.filter(({ end }) => end !== null))
  if (unread !== lagMax)
    printLine(
      dim(
        `The lag includes deleted records. Still readable: ${formatCount(unread ?? 0, 'record')}.`,
      ),
    )
  if (rows.some(({ lag }) => (lag ?? 0) < 0))
    printLine(
      dim(
        'A negative lag means that the committed offset is beyond the end of the log. Correct it with trimaran groups reset.',
      ),
    )
  if (rows.some(({ end }) => end === null))
    printLine(dim('?: the partition has no leader. For the reason, run trimaran topics describe.'))
}

function memberTable({ type, members }: DescribedGroup): string {
  const isIncremental = type === 'consumer'
  return table(
    ['MEMBER', 'CLIENT', 'EPOCH', ...(isIncremental ? ['OWNS', 'REVOKING', 'PENDING'] : ['READS'])],
    members.map(member => {
      const { givesUp, waitsFor } = pendingAssignmentChanges(member)
      const lists = isIncremental ? [member.assignment, givesUp, waitsFor] : [member.assignment]
      return [
        memberText(member),
        `${member.instanceId ?? member.clientId}${member.isMigrating ? ' (classic)' : ''}`,
        member.epoch ?? '-',
        ...lists.map(partitions => assignmentText(partitions) || '-'),
      ]
    }),
  )
}

export async function remove(
  names: readonly string[],
  options: ClientCommandOptions,
): Promise<void> {
  await withClient(options, async client => {
    const results = []
    for (const name of names) results.push({ name, errorCode: await deleteGroup(client, name) })
    reportOutcomes(options.json, 'Deleted group', results)
  })
}
