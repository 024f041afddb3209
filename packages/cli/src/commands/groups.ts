import { apis, errorCodes } from '@trimaran/protocol'
import { printable } from '@trimaran/common/printable'
import { partitionName, type ClusterClient } from '@trimaran/client'
import { count, CliError } from '@trimaran/common/tool'
import { nameOf } from '@trimaran/client/partition-name'
import { dim, printJson, printLine, table } from '@trimaran/terminal/output'
import { groupOffsets, lagText, sumOf, type Lag } from './group-offsets.ts'
import { withClient } from '@trimaran/terminal/with-client'
import { requireSuccess, retryUnlessSuccess } from '@trimaran/admin/client'
import type { ClientVerbOptions } from '../program/options.ts'
import { assignmentOf, deleteGroup } from '@trimaran/admin/groups'
import { reportOutcomes } from './outcomes.ts'

/** `lag` also shows how far each group is behind, at the cost of a few requests per group. */
export async function list(options: ClientVerbOptions & { readonly lag?: boolean }): Promise<void> {
  await withClient(options, async client => {
    const metadata = await client.metadata([])
    const groups: ({
      group: string
      protocol: string
      state: string
      type: string
      coordinator: number
    } & Partial<Lag>)[] = []
    for (const broker of metadata.brokers) {
      const response = await (await client.broker(broker.nodeId)).request(apis.listGroups, {})
      requireSuccess(response)
      for (const group of response.groups) {
        groups.push({
          group: group.groupId,
          protocol: group.protocolType,
          state: group.groupState,
          type: group.groupType,
          coordinator: broker.nodeId,
        })
      }
    }
    groups.sort((a, b) => (a.group < b.group ? -1 : 1))
    if (options.lag === true) {
      for (const group of groups)
        Object.assign(group, sumOf(await groupOffsets(client, group.group)))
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
            ...(each.lagMax === undefined
              ? []
              : [lagText({ lag: null, ...each, lagMax: each.lagMax })]),
          ]),
        ),
      )
  })
}

export async function describe(groupId: string, options: ClientVerbOptions): Promise<void> {
  await withClient(options, async client => {
    const group = await describeGroup(client, groupId)
    // Groups of Connect, Schema Registry and others assign other things than partitions.
    const isOfConsumers = group.protocolType === 'consumer' || group.protocolType === ''
    const owners = isOfConsumers ? ownersOf(group.members) : new Map<string, string>()
    const offsets = await groupOffsets(client, groupId, owners.keys())
    const rows = offsets.map(each => ({
      ...each,
      member: owners.get(partitionName(each.topic, each.partition)) ?? null,
    }))
    if (options.json === true) {
      printJson({
        group: groupId,
        state: group.groupState,
        protocol: group.protocolData,
        members: group.members.map(member => ({
          memberId: member.memberId,
          clientId: member.clientId,
          host: member.clientHost,
        })),
        offsets: rows,
      })
      return
    }
    const members = new Map(group.members.map(member => [member.memberId, member]))
    const behind = rows.length === 0 ? '' : `, ${lagText(sumOf(rows))} records behind`
    printLine(
      `${printable(groupId)}: ${group.groupState || 'Empty'}, ${count(group.members.length, 'member')}${behind}`,
    )
    printLine(
      table(
        ['TOPIC', 'PARTITION', 'OFFSET', 'END', 'LAG', 'MEMBER'],
        rows.map(row => [
          row.topic,
          row.partition,
          row.offset ?? '-',
          row.end,
          lagText(row),
          memberText(members.get(row.member ?? '')),
        ]),
      ),
    )
    if (rows.some(({ offset }) => offset === null))
      printLine(dim('≤: nothing was committed there yet; every record that is there may wait.'))
  })
}

/** This much of an id tells members apart; a whole one takes half a line. */
const memberIdLengthMax = 20

function memberText(member: DescribedGroup['members'][number] | undefined): string {
  if (member === undefined) return '-'
  const { memberId, clientHost } = member
  const end = memberId.slice(-8)
  const short =
    memberId.length <= memberIdLengthMax
      ? memberId
      : `${memberId.slice(0, memberIdLengthMax - end.length - 1)}…${end}`
  return `${short} ${clientHost.replace(/^\//, '')}`.trimEnd()
}

type DescribedGroup = Awaited<ReturnType<typeof describeGroup>>

async function describeGroup(client: ClusterClient, groupId: string) {
  return client.retry(async () => {
    const coordinator = await client.coordinator(groupId)
    const response = await coordinator.request(apis.describeGroups, { groups: [groupId] })
    const group = response.groups[0]
    if (group === undefined)
      throw new CliError(`The coordinator does not know the group "${groupId}".`)
    if (group.errorCode === errorCodes.GROUP_ID_NOT_FOUND || group.groupState === 'Dead')
      throw new CliError(`There is no group "${groupId}".`)
    retryUnlessSuccess(group)
    return group
  })
}

function ownersOf(members: DescribedGroup['members']): Map<string, string> {
  const owners = new Map<string, string>()
  for (const { memberId, memberAssignment } of members)
    for (const partition of assignmentOf(memberAssignment)) owners.set(nameOf(partition), memberId)
  return owners
}

export async function remove(names: readonly string[], options: ClientVerbOptions): Promise<void> {
  await withClient(options, async client => {
    const results = []
    for (const name of names) results.push({ name, errorCode: await deleteGroup(client, name) })
    reportOutcomes(options.json, 'Deleted group', results)
  })
}
