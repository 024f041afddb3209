/** The console's routes for the topic list and the page of one topic. */
import type { NodeId } from '@trimaran/common'
import { tableFilter } from '@trimaran/common/table-filter'
import { equivalentCommand } from '../equivalent-command.ts'
import {
  flag,
  integer,
  listOf,
  rowsMax,
  oneOf,
  optional,
  paginate,
  paging,
  text,
} from '../input.ts'
import { sum } from '../node-sample.ts'
import type { Permission } from '../permissions.ts'
import { get, stream } from '../route.ts'
import { loadAuthorizedView } from '../authorized-view.ts'
import { chartPointCount, chartSpanMs, buildTrafficCharts, buildMeterRows } from '../traffic.ts'
import { addPartitions, createTopic, deleteTopic } from './actions.ts'
import { lastChanges } from './changes.ts'
import {
  partitionRows,
  fetchPartitionGroupOffsets,
  streamPartitionSnapshots,
} from './partitions.ts'
import {
  byName,
  stateLabelsOf,
  buildTopicRow,
  topicRows,
  worstFirst,
  type TopicRow,
} from './rows.ts'

const measures = {
  partitions: row => row.partitionCount,
  replicas: row => row.replicationFactor,
  size: row => row.sizeBytes,
  remoteSize: row => row.remoteBytes,
  records: row => row.records,
  recordRate: row => row.rates.records,
  bytesIn: row => row.rates.bytesIn,
  bytesOut: row => row.rates.bytesOut,
  spread: row => row.balance.spread,
  skew: row => row.balance.skew,
  leaderSkew: row => row.balance.leaderSkew,
  preferred: row => row.balance.preferred,
  underReplicated: row => row.balance.underReplicated,
} satisfies Record<string, (row: TopicRow) => number | null>

export type TopicOrder = 'state' | 'name' | keyof typeof measures

function comparatorFor(order: TopicOrder): (a: TopicRow, b: TopicRow) => number {
  if (order === 'state' || order === 'name') return order === 'state' ? worstFirst : byName
  return (a, b) => (measures[order](a) ?? -1) - (measures[order](b) ?? -1)
}

/** A deleted topic whose files are still on some nodes. */
export interface Deletion {
  readonly name: string
  /** The nodes that have yet to delete their replicas. */
  readonly awaited: readonly NodeId[]
}

const describePermissions = ({ topic }: { readonly topic: string }): Permission[] => [
  ['describe', 'topic', topic],
]

const topics = get({
  input: {
    ...paging,
    filter: optional(text({ mayBeEmpty: true }), ''),
    /** Lists only the topics with these names. */
    names: optional(listOf(text(), { max: rowsMax })),
    node: optional(integer()),
    internal: flag(),
    sort: optional(
      oneOf<TopicOrder>('state', 'name', ...(Object.keys(measures) as TopicOrder[])),
      'state',
    ),
    descending: flag(),
  },
  async handle(context, input) {
    const [userView, all] = await Promise.all([loadAuthorizedView(context), topicRows(context)])
    const matches = tableFilter(input.filter)
    const names = input.names && new Set(input.names)
    const isWanted = (name: string, labels?: (string | null)[]): boolean =>
      matches([name], labels) && (names?.has(name) ?? true)
    const matching = all.filter(
      row =>
        isWanted(row.name, stateLabelsOf(row, input.filter)) &&
        (input.node === undefined || row.brokerIds.includes(input.node)),
    )
    // An internal topic is never hidden while it has a problem that affects clients.
    const rows = matching.filter(
      row => input.internal || !row.isInternal || row.state.tone === 'bad',
    )
    const compare = comparatorFor(input.sort)
    rows.sort((a, b) => (input.descending ? -1 : 1) * compare(a, b) || byName(a, b))
    const deleted = Map.groupBy(await userView.deletions(context.client), each => each.topicName)
    const deletions: Deletion[] = [...deleted]
      .filter(([name]) => isWanted(name))
      .map(([name, parts]) => ({
        name,
        awaited: [...new Set(parts.map(each => each.nodeId))].sort((a, b) => a - b),
      }))
    const listed = new Set(rows.map(row => row.name))
    return {
      ...paginate(rows, input),
      hasTieredTopics: all.some(row => row.remoteBytes !== null),
      hiddenCount: matching.length - rows.length,
      partitionCount: sum(rows.map(row => row.partitionCount)),
      rates: userView.totalRates(userView.topics.filter(({ name }) => listed.has(name ?? ''))),
      deletions: deletions.sort(byName).slice(0, input.limit),
      /** The unresponsive nodes. */
      silent: userView.unresponsiveNodes,
      busy: userView.busyNodes,
      sampledMs: userView.sampledMs,
      curvesSinceMs: userView.curvesSinceMs,
      createCommand: equivalentCommand(context, 'topics create', ['orders']),
      whyNotCreate: await context.denialReason([['create', 'topic']]),
    }
  },
})

const topic = get({
  input: { topic: text() },
  permissions: describePermissions,
  async handle(context, { topic: name }) {
    const view = await loadAuthorizedView(context, [name])
    const found = view.topic(name)
    const [write, grow, remove, move] = await Promise.all([
      ...(['write', 'alter', 'delete'] as const).map(operation =>
        context.denialReason([[operation, 'topic', name]]),
      ),
      context.denialReason([['alter', 'cluster']]),
    ])
    const row = buildTopicRow(view, found)
    const { traffic, isTrafficKnown } = view.statsOf(found)
    const summarizeNode = (nodeId: NodeId) => ({
      nodeId,
      replicaCount: found.partitions.filter(each => each.replicaNodes.includes(nodeId)).length,
      leaderCount: found.partitions.filter(each => each.leaderId === nodeId).length,
      sizeBytes: view.unresponsiveNodes.includes(nodeId) ? null : view.bytesOn(nodeId, found),
    })
    return {
      ...row,
      nodes: row.brokerIds.map(summarizeNode),
      meters: (await context.isTrimaran()) ? buildMeterRows(traffic, isTrafficKnown) : [],
      ...buildTrafficCharts(view, view.topicRateSeries(found, chartSpanMs, chartPointCount)),
      silent: view.unresponsiveNodes,
      busy: view.busyNodes,
      /**
       * For each action, the reason why it is disabled, or null. `grow` is adding partitions, and
       * `move` is reassigning them.
       */
      whyNot: {
        write: write ?? null,
        grow: grow ?? null,
        delete: remove ?? null,
        move: move ?? null,
      },
    }
  },
})

export const topicRoutes = {
  topics,
  topic,
  'topic/partitions': get({
    input: { topic: text(), ...paging },
    permissions: describePermissions,
    handle: partitionRows,
  }),
  'topic/changes': get({
    input: { topic: text(), ...paging },
    permissions: describePermissions,
    handle: lastChanges,
  }),
  'topic/readers': get({
    input: { topic: text(), partition: integer() },
    permissions: describePermissions,
    handle: fetchPartitionGroupOffsets,
  }),
  'topic/replicas': stream({
    input: { topic: text(), partition: integer() },
    permissions: describePermissions,
    lines: (context, input) => streamPartitionSnapshots(context, input.topic, input.partition),
  }),
  'actions/create-topic': createTopic,
  'actions/add-partitions': addPartitions,
  'actions/delete-topic': deleteTopic,
}
