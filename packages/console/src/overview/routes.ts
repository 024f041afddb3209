/** Routes for the Overview screen, the status in the navigation bar, and the Ctrl-K search. */
import { NodeRound } from '@trimaran/admin/node-round'
import { incidentsOf } from '@trimaran/diagnostics/incidents'
import { apis } from '@trimaran/protocol'
import { equivalentCommand } from '../equivalent-command.ts'
import { groupRows } from '../groups/rows.ts'
import { optional, text } from '../input.ts'
import { quorumOf } from '../nodes/quorum.ts'
import { nodeRowsOf } from '../nodes/rows.ts'
import { httpErrorOf } from '../http-error.ts'
import { get, type RequestContext } from '../route.ts'
import { authorizedViewOf } from '../authorized-view.ts'
import { topicRows, type TopicRow } from '../topics/rows.ts'
import { healths } from '../topics/states.ts'
import { diagnosisOf, summaryOf } from './why.ts'

const rowsShown = 5
const latelyShown = 4
const namesShown = 30

/**
 * Converts an expected error into a message, so that one failing part does not hide the cluster
 * status.
 */
async function orFailure<T>(part: Promise<T>): Promise<T | { readonly failure: string }> {
  try {
    return await part
  } catch (error) {
    const rejection = httpErrorOf(error)
    if (rejection === null) throw error
    return { failure: rejection.message }
  }
}

const worstThenBusiest = (a: TopicRow, b: TopicRow): number =>
  healths.indexOf(a.state.health) - healths.indexOf(b.state.health) ||
  (b.rates.records ?? 0) - (a.rates.records ?? 0)

async function worstTopics(context: RequestContext) {
  // Internal topics are shown only while their state affects clients.
  const all = (await topicRows(context)).filter(row => !row.isInternal || row.state.tone === 'bad')
  return {
    rows: all.sort(worstThenBusiest).slice(0, rowsShown),
    total: all.filter(row => !row.isInternal).length,
    createCommand: equivalentCommand(context, 'topics create', ['orders']),
  }
}

async function overviewOf(context: RequestContext) {
  const [{ verdict, story, silent }, sight, topics, groups] = await Promise.all([
    diagnosisOf(context),
    orFailure(authorizedViewOf(context)),
    orFailure(worstTopics(context)),
    orFailure(groupRows(context, { limit: rowsShown })),
  ])
  const incidents = incidentsOf(story)
  return {
    verdict,
    /** The number of events in the incident that explains the cluster status. */
    eventCount: incidents.find(({ id }) => id === verdict.incidentId)?.eventCount ?? 0,
    /** The most recent incidents, newest first. */
    lately: incidents.slice(-latelyShown).map(summaryOf).reverse(),
    /** The nodes whose journal could not be read. */
    silent,
    nodes: 'failure' in sight ? [] : nodeRowsOf(sight),
    quorum: 'failure' in sight ? null : quorumOf(sight),
    topics,
    groups,
  }
}

export interface Name {
  readonly kind: 'topic' | 'group' | 'node'
  readonly name: string
}

async function allNames({ client }: RequestContext): Promise<Name[]> {
  const round = new NodeRound(client)
  const { brokers, topics } = await round.metadata(null)
  const lists = await Promise.all(
    brokers.map(({ nodeId }) => round.ask(nodeId, node => node.request(apis.listGroups, {}))),
  )
  const named = (kind: Name['kind'], names: readonly (string | number)[]): Name[] =>
    Array.from(new Set(names), name => ({ kind, name: String(name) }))
  const holders = topics.flatMap(({ partitions }) => partitions.flatMap(each => each.replicaNodes))
  return [
    ...named(
      'topic',
      topics.flatMap(({ name }) => name ?? []),
    ),
    ...named(
      'group',
      lists.flatMap(list => list?.groups.map(({ groupId }) => groupId) ?? []),
    ),
    ...named('node', [...brokers.map(({ nodeId }) => nodeId), ...holders]),
  ]
}

/**
 * Returns the names that contain `search`, with prefix matches first and shorter names before
 * longer ones.
 */
function matching(names: readonly Name[], search: string): Name[] {
  const wanted = search.toLowerCase()
  return names
    .map(each => ({
      each,
      text: `${each.kind === 'node' ? 'node ' : ''}${each.name.toLowerCase()}`,
    }))
    .filter(({ text: label }) => label.includes(wanted))
    .sort(
      (a, b) =>
        Number(b.text.startsWith(wanted)) - Number(a.text.startsWith(wanted)) ||
        a.text.length - b.text.length ||
        (a.text < b.text ? -1 : 1),
    )
    .map(({ each }) => each)
}

export const overviewRoutes = {
  overview: get({ input: {}, answer: overviewOf }),
  verdict: get({ input: {}, answer: async context => (await diagnosisOf(context)).verdict }),
  /** The other nodes' consoles. The page caches them to offer links if its own node fails. */
  consoles: get({
    input: {},
    async answer(context) {
      const view = await authorizedViewOf(context)
      return view.brokers.flatMap(({ nodeId, host }) => {
        const port = view.node(nodeId)?.facts?.consolePort ?? -1
        return port < 0 ? [] : [{ nodeId, host, port }]
      })
    },
  }),
  names: get({
    input: { search: optional(text({ mayBeEmpty: true }), '') },
    async answer(context, { search }) {
      const found = matching(await allNames(context), search)
      return { search, names: found.slice(0, namesShown), total: found.length }
    },
  }),
}
