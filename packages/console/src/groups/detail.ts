import type { SurveyedGroup } from '@trimaran/admin/group-survey'
import { nodes as nodesText } from '@trimaran/journal/words'
import { aclOperations, apis } from '@trimaran/protocol'
import { pageOf } from '../input.ts'
import { Refusal, denied } from '../refusal.ts'
import type { Visit } from '../route.ts'
import { historyMs, lagMaxOf, sumOf } from './lag-history.ts'
import { GroupReading, topicsOf, withinTopic } from './rows.ts'
import { watchGroups, type Look } from './watch.ts'

const membersShownMax = 500
const curveSteps = 120

/** Looks at one group with the visitor's client, and refuses if it cannot be seen in full. */
export async function lookAtGroup(visit: Visit, id: string): Promise<[SurveyedGroup, Look]> {
  const look = await visit.shared(watchGroups).look(visit.client, id)
  const [group] = look.groups
  if (group?.isDenied === true) throw denied(['describe', 'group', id])
  if (group !== undefined && group.partitions !== null) return [group, look]
  const missing =
    group === undefined ? [...look.round.silent, ...look.loading] : [group.coordinatorId]
  if (missing.length > 0)
    throw new Refusal(503, `The group ${id} may be on ${nodesText(missing)}, which gave no answer.`)
  throw new Refusal(404, `There is no group ${id}, or you may not describe it.`)
}

/** Says why the visitor may not reset the group, and why not delete it. */
async function whyNotChange(visit: Visit, { round }: Look, group: SurveyedGroup) {
  const request = { groups: [group.groupId], includeAuthorizedOperations: true }
  const told = await round.ask(group.coordinatorId, node =>
    node.request(apis.describeGroups, request),
  )
  // Where the operations are not told, the number is negative.
  const bits = told?.groups[0]?.authorizedOperations ?? -1
  return Promise.all(
    (['read', 'delete'] as const).map(async operation => {
      const need = [operation, 'group', group.groupId] as const
      const isDenied = bits >= 0 && (bits & (1 << aclOperations[operation])) === 0
      return (await visit.whyNot([need])) ?? (isDenied ? denied(need).message : null)
    }),
  )
}

export async function groupDetail(
  visit: Visit,
  { id, ...page }: { readonly id: string; readonly offset: number; readonly limit: number },
) {
  const [group, look] = await lookAtGroup(visit, id)
  const reading = new GroupReading(visit.client, visit.shared(watchGroups), look)
  const places = group.partitions ?? []
  await reading.lookUpAges([group], 500)
  const [whyNotReset = null, whyNotDelete = null] = await whyNotChange(visit, look, group)
  const byMember = Map.groupBy(places, each => each.member)
  const shown = pageOf(places, page)
  return {
    atMs: look.atMs,
    silent: look.round.silent,
    group: reading.rowOf(group),
    assignor: group.assignor,
    whyNotReset,
    whyNotDelete,
    curve: reading.curveOf(group, historyMs, curveSteps),
    topics: topicsOf(group).flatMap(topic =>
      withinTopic(group, topic).map(own => {
        const { lag, lagMax, behindMs, partitions, owned, outlook } = reading.rowOf(own)
        return { topic, lag, lagMax, behindMs, partitions, owned, outlook }
      }),
    ),
    members: (group.members ?? []).slice(0, membersShownMax).map(member => {
      const own = byMember.get(member) ?? []
      const { memberId, instanceId, clientId, host } = member
      const lag = sumOf(own.map(lagMaxOf))
      return { memberId, instanceId, clientId, host: plainHost(host), partitions: own.length, lag }
    }),
    partitions: {
      ...shown,
      rows: shown.rows.map(place => ({
        ...reading.standingOf(id, place),
        offset: place.offset,
        end: place.end,
        member: place.member && {
          clientId: place.member.clientId,
          host: plainHost(place.member.host),
        },
      })),
    },
  }
}

/** Coordinators write an address as Java does, after a slash. */
const plainHost = (host: string): string => host.replace(/^\//, '')
