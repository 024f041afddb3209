import { count, CliError } from '@trimaran/common/tool'
import { printable } from '@trimaran/common/printable'
import { dim, printJson, printLine, table } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import {
  deleteGroup,
  describeGroup,
  listGroups,
  type DescribedMember,
} from '@trimaran/admin/groups'
import { groupLags, totalLag, type Lag } from '@trimaran/admin/lag'
import type { ClientVerbOptions } from '../program/options.ts'
import { reportOutcomes } from './outcomes.ts'

/** Returns `120`, `≤50` where the group has committed nothing, and `?` where a partition has no leader. */
const lagText = ({ lag = null, lagMax = null }: Partial<Lag>): string | number =>
  lag ?? (lagMax === null ? '?' : `≤${lagMax}`)

/** `lag` also shows how far each group is behind, at the cost of a few requests per group. */
export async function list(options: ClientVerbOptions & { readonly lag?: boolean }): Promise<void> {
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
      const lag: Partial<Lag> = options.lag === true ? totalLag(await groupLags(client, group)) : {}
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

export async function describe(groupId: string, options: ClientVerbOptions): Promise<void> {
  await withClient(options, async client => {
    const group = await describeGroup(client, groupId)
    if (group === null) throw new CliError(`There is no group "${groupId}".`)
    const rows = await groupLags(client, groupId, group.members)
    if (options.json === true) {
      printJson({
        group: groupId,
        state: group.state,
        protocol: group.assignor,
        members: group.members.map(({ memberId, clientId, host }) => ({
          memberId,
          clientId,
          host,
        })),
        offsets: rows.map(({ topic, partition, offset, end, lag, lagMax, member }) => ({
          topic,
          partition,
          offset,
          end,
          lag,
          lagMax,
          member: member?.memberId ?? null,
        })),
      })
      return
    }
    const behind = rows.length === 0 ? '' : `, ${lagText(totalLag(rows))} records behind`
    printLine(
      `${printable(groupId)}: ${group.state || 'Empty'}, ${count(group.members.length, 'member')}${behind}`,
    )
    printLine(
      table(
        ['TOPIC', 'PARTITION', 'OFFSET', 'END', 'LAG', 'MEMBER'],
        rows.map(row => [
          row.topic,
          row.partition,
          row.offset ?? '-',
          row.end ?? '?',
          lagText(row),
          memberText(row.member),
        ]),
      ),
    )
    if (rows.some(({ offset }) => offset === null))
      printLine(dim('≤: nothing was committed there yet; every record that is there may wait.'))
    if (rows.some(({ end }) => end === null))
      printLine(dim('?: the partition has no leader; trimaran topics describe says why.'))
  })
}

/** This much of an id tells members apart; a whole one takes half a line. */
const memberIdLengthMax = 20

function memberText(member: DescribedMember | null): string {
  if (member === null) return '-'
  const { memberId, host } = member
  const end = memberId.slice(-8)
  const short =
    memberId.length <= memberIdLengthMax
      ? memberId
      : `${memberId.slice(0, memberIdLengthMax - end.length - 1)}…${end}`
  return `${short} ${host.replace(/^\//, '')}`.trimEnd()
}

export async function remove(names: readonly string[], options: ClientVerbOptions): Promise<void> {
  await withClient(options, async client => {
    const results = []
    for (const name of names) results.push({ name, errorCode: await deleteGroup(client, name) })
    reportOutcomes(options.json, 'Deleted group', results)
  })
}
