/**
 * Routes for the Overview screen, the status in the navigation bar, and the Ctrl-K search. The
 * verdict is the result of the cluster health check, and an incident is a root cause with its
 * effects.
 */
import { RequestRound } from '@trimaran/admin/request-round'
import { buildIncidents } from '@trimaran/diagnostics/incidents'
import { apis } from '@trimaran/protocol'
import { equivalentCommand } from '../equivalent-command.ts'
import { listGroups } from '../groups/rows.ts'
import { optional, text } from '../input.ts'
import { getAuthorizedQuorum } from '../nodes/quorum.ts'
import { buildNodeRows } from '../nodes/rows.ts'
import { toHttpError } from '../http-error.ts'
import { get, type RequestContext } from '../route.ts'
import { loadAuthorizedView, type AuthorizedView } from '../authorized-view.ts'
import {
  buildTopicRow,
  byHealth,
  summarizeTopic,
  worstFirst,
  type TopicSummary,
} from '../topics/rows.ts'
import { loadDiagnosis, omitSteps } from './why.ts'

const overviewRowsMax = 5
const recentIncidentsMax = 4
const namesMax = 30

/**
 * Converts an expected error into a message, so that one failing part does not hide the cluster
 * status.
 */
async function catchExpectedError<T>(part: Promise<T>): Promise<T | { readonly failure: string }> {
  try {
    return await part
  } catch (error) {
    const rejection = toHttpError(error)
    if (rejection === null) throw error
    return { failure: rejection.message }
  }
}

const worstThenBusiest = (a: TopicSummary, b: TopicSummary): number =>
  byHealth(a, b) || (b.rates.records ?? 0) - (a.rates.records ?? 0) || worstFirst(a, b)

function worstTopics(context: RequestContext, view: AuthorizedView) {
  const all = view.topics
    .map(topic => ({ topic, summary: summarizeTopic(view, topic) }))
    // Internal topics are shown only while they have a problem that affects clients.
    .filter(({ summary }) => !summary.isInternal || summary.state.tone === 'bad')
    .sort((a, b) => worstThenBusiest(a.summary, b.summary))
  return {
    rows: all.slice(0, overviewRowsMax).map(({ topic }) => buildTopicRow(view, topic)),
    total: all.filter(({ summary }) => !summary.isInternal).length,
    createCommand: equivalentCommand(context, 'topics create', ['orders']),
  }
}

/** The health check waits for every node's listing, which takes up to 30 s under overload. */
async function describeHealth(context: RequestContext) {
  const { verdict, history, unresponsive } = await loadDiagnosis(context)
  const incidents = buildIncidents(history)
  return {
    verdict,
    /** The number of events in the incident that explains the cluster status. */
    eventCount: incidents.find(({ id }) => id === verdict.incidentId)?.eventCount ?? 0,
    /** The most recent incidents, newest first. */
    lately: incidents.slice(-recentIncidentsMax).map(omitSteps).reverse(),
    /** The nodes whose journal could not be read. */
    silent: unresponsive,
  }
}

async function describeCluster(context: RequestContext) {
  const view = await loadAuthorizedView(context)
  return {
    nodes: buildNodeRows(view),
    busy: view.busyNodes,
    quorum: getAuthorizedQuorum(view),
    seesCluster: view.seesCluster,
    sampledMs: view.sampledMs,
    topics: worstTopics(context, view),
  }
}

/** The page requests the parts separately, so that a slow one does not delay the others. */
async function buildOverview(context: RequestContext) {
  const [health, groups] = await Promise.all([
    describeHealth(context),
    catchExpectedError(listGroups(context, { order: 'lag', limit: overviewRowsMax })),
  ])
  // This part is read last, because it would be outdated by the time that the others arrive.
  const cluster = await catchExpectedError(describeCluster(context))
  const parts =
    'failure' in cluster ? { nodes: [], busy: [], quorum: null, topics: cluster } : cluster
  return { ...health, ...parts, groups }
}

export interface Name {
  readonly kind: 'topic' | 'group' | 'node'
  readonly name: string
}

async function allNames({ client }: RequestContext): Promise<Name[]> {
  const round = new RequestRound(client)
  const { brokers, topics } = await round.metadata(null)
  const lists = await Promise.all(
    brokers.map(({ nodeId }) => round.request(nodeId, node => node.request(apis.listGroups, {}))),
  )
  const toNames = (kind: Name['kind'], names: readonly (string | number)[]): Name[] =>
    Array.from(new Set(names), name => ({ kind, name: String(name) }))
  const replicaHosts = topics.flatMap(({ partitions }) =>
    partitions.flatMap(each => each.replicaNodes),
  )
  return [
    ...toNames(
      'topic',
      topics.flatMap(({ name }) => name ?? []),
    ),
    ...toNames(
      'group',
      lists.flatMap(list => list?.groups.map(({ groupId }) => groupId) ?? []),
    ),
    ...toNames('node', [...brokers.map(({ nodeId }) => nodeId), ...replicaHosts]),
  ]
}

/**
 * Returns the names that contain `search`, with prefix matches first and shorter names before
 * longer ones.
 */
function rankMatches(names: readonly Name[], search: string): Name[] {
  const searchText = search.toLowerCase()
  return names
    .map(each => ({
      each,
      text: `${each.kind === 'node' ? 'node ' : ''}${each.name.toLowerCase()}`,
    }))
    .filter(({ text: label }) => label.includes(searchText))
    .sort(
      (a, b) =>
        Number(b.text.startsWith(searchText)) - Number(a.text.startsWith(searchText)) ||
        a.text.length - b.text.length ||
        (a.text < b.text ? -1 : 1),
    )
    .map(({ each }) => each)
}

export const overviewRoutes = {
  overview: get({ input: {}, handle: buildOverview }),
  'overview/health': get({ input: {}, handle: describeHealth }),
  'overview/cluster': get({ input: {}, handle: describeCluster }),
  verdict: get({ input: {}, handle: async context => (await loadDiagnosis(context)).verdict }),
  /** The other nodes' consoles. The page caches them to offer links if its own node fails. */
  consoles: get({
    input: {},
    async handle(context) {
      const view = await loadAuthorizedView(context, [])
      return view.brokers.flatMap(({ nodeId, host }) => {
        const port = view.node(nodeId)?.facts?.consolePort ?? -1
        return port < 0 ? [] : [{ nodeId, host, port }]
      })
    },
  }),
  names: get({
    input: { search: optional(text({ mayBeEmpty: true }), '') },
    async handle(context, { search }) {
      const found = rankMatches(await allNames(context), search)
      return { search, names: found.slice(0, namesMax), total: found.length }
    },
  }),
}
