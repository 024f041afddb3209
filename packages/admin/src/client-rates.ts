/** Collects the clients' current rates from all brokers, with DescribeClientRates. */
import type { ClusterClient, KafkaConnection } from '@trimaran/client'
import { busyTimeoutMs } from '@trimaran/client/busy-broker'
import type { NodeId } from '@trimaran/common'
import { capitalize, formatNodes } from '@trimaran/common/format'
import { CliError } from '@trimaran/common/tool'
import { type IncomingResponseOf, privateApis } from '@trimaran/protocol'
import { requireSuccess } from './client.ts'
import { queryAllNodes } from './query-all-nodes.ts'

type Response = IncomingResponseOf<typeof privateApis.describeClientRates>
type NameField = 'clientId' | 'principal' | 'address' | 'topic'

const rateFields = [
  'produceBytesPerSecond',
  'produceRecordsPerSecond',
  'produceRequestsPerSecond',
  'fetchBytesPerSecond',
  'fetchRequestsPerSecond',
] as const

/** A name is null if the row is a sum over it. The fields are described with the API's schema. */
export type ClientRate = Record<NameField, string | null> &
  Record<(typeof rateFields)[number], number> & {
    /** Null if no bytes were transferred, or if the row is a sum. */
    busiestPartition: { readonly partition: number; readonly bytesPerSecond: number } | null
    nodes: NodeId[]
  }

export interface ClientRatesQuery {
  readonly topic?: string | undefined
  /** Requires `topic`. */
  readonly partition?: number | undefined
  /** Adds up the rows that agree in this field. By default, a row is one client and one topic. */
  readonly groupBy?: NameField | undefined
  readonly order: keyof typeof comparators
}

export interface ClientRatesReport {
  /** The busiest comes first. */
  readonly clients: readonly ClientRate[]
  readonly unresponsiveNodes: readonly NodeId[]
  /** Nodes that run a release before 0.8.0. */
  readonly unsupportedNodes: readonly NodeId[]
  /** Nodes that have discarded the counts of light clients or partitions. */
  readonly overflowedNodes: readonly NodeId[]
  readonly hasHiddenTopics: boolean
}

const bytesOf = (row: ClientRate): number => row.produceBytesPerSecond + row.fetchBytesPerSecond
const requestsOf = (row: ClientRate): number =>
  row.produceRequestsPerSecond + row.fetchRequestsPerSecond

const comparators = {
  bytes: (a, b) => bytesOf(b) - bytesOf(a) || requestsOf(b) - requestsOf(a),
  requests: (a, b) => requestsOf(b) - requestsOf(a) || bytesOf(b) - bytesOf(a),
} satisfies Record<string, (a: ClientRate, b: ClientRate) => number>

export class NoClientRatesError extends CliError {
  /** False if every node responded, but none supports the request. */
  readonly isOutage: boolean

  constructor(report: ClientRatesReport) {
    super(['No client rates are available.', ...describeGaps(report)].join(' '))
    this.isOutage = report.unresponsiveNodes.length > 0
  }
}

/** Throws if no node reports rates, because an empty list would suggest an idle cluster. */
export async function describeClientRates(
  client: ClusterClient,
  { topic, partition, groupBy, order }: ClientRatesQuery,
): Promise<ClientRatesReport> {
  const describe = async (connection: KafkaConnection): Promise<Response | null> => {
    const api = privateApis.describeClientRates
    if (connection.versionOf(api) === null) return null
    const request = { topic: topic ?? null, partition: partition ?? -1 }
    const response = await connection.request(api, request, busyTimeoutMs)
    requireSuccess({ errorCode: response.errorCode, name: request.topic })
    return response
  }
  const { responses, unresponsive } = await queryAllNodes(client, describe, { isListing: true })
  const nodesWhere = (matches: (response: Response | null) => boolean): NodeId[] =>
    [...responses].flatMap(([nodeId, response]) => (matches(response) ? nodeId : []))
  const report = {
    clients: mergeRates(responses, { topic, groupBy }).sort(comparators[order]),
    unresponsiveNodes: unresponsive,
    unsupportedNodes: nodesWhere(response => response === null),
    overflowedNodes: nodesWhere(response => response?.hasEvicted === true),
    hasHiddenTopics: responses.values().some(response => response?.hasHiddenTopics),
  }
  if (report.unsupportedNodes.length < responses.size) return report
  throw new NoClientRatesError(report)
}

function mergeRates(
  responses: ReadonlyMap<NodeId, Response | null>,
  { topic, groupBy }: Pick<ClientRatesQuery, 'topic' | 'groupBy'>,
): ClientRate[] {
  const addsTopics = topic === undefined && groupBy !== undefined && groupBy !== 'topic'
  const rows = new Map<string, ClientRate>()
  for (const [nodeId, response] of responses) {
    for (const entry of response?.clients ?? []) {
      const nameOf = (field: NameField) => ((groupBy ?? field) === field ? entry[field] : null)
      const names = {
        clientId: nameOf('clientId'),
        principal: nameOf('principal'),
        address: nameOf('address'),
        topic: nameOf('topic'),
      }
      const key = JSON.stringify(names)
      const row = rows.get(key) ?? { ...names, ...noRates, busiestPartition: null, nodes: [] }
      rows.set(key, row)
      const rates = addsTopics ? withUniqueRequests(entry) : entry
      for (const field of rateFields) row[field] += rates[field]
      if (!row.nodes.includes(nodeId)) row.nodes.push(nodeId)
      const { busiestPartition: partition, busiestPartitionBytesPerSecond: bytesPerSecond } = entry
      if (groupBy === undefined && bytesPerSecond > (row.busiestPartition?.bytesPerSecond ?? 0))
        row.busiestPartition = { partition, bytesPerSecond }
    }
  }
  return [...rows.values()]
}

/** A request counts for each of its topics, but it must count once in a sum over topics. */
const withUniqueRequests = (entry: Response['clients'][number]) => ({
  ...entry,
  produceRequestsPerSecond: entry.uniqueProduceRequestsPerSecond,
  fetchRequestsPerSecond: entry.uniqueFetchRequestsPerSecond,
})

const noRates = {
  produceBytesPerSecond: 0,
  produceRecordsPerSecond: 0,
  produceRequestsPerSecond: 0,
  fetchBytesPerSecond: 0,
  fetchRequestsPerSecond: 0,
}

/** Returns a sentence for each reason why the report is incomplete. */
export function describeGaps(report: ClientRatesReport): string[] {
  const about = (nodes: readonly NodeId[], text: string): string[] =>
    nodes.length === 0 ? [] : [`${capitalize(formatNodes(nodes))} ${text}`]
  return [
    ...about(report.unresponsiveNodes, 'did not respond, so the traffic there is unknown.'),
    ...about(
      report.unsupportedNodes,
      'cannot report client rates. That requires Trimaran 0.8.0 or later, and is not supported by Apache Kafka.',
    ),
    ...about(
      report.overflowedNodes,
      'had too many clients or partitions to track. Light ones may be missing, rates may be too low, and the busiest partition may be wrong.',
    ),
    ...(report.hasHiddenTopics ? ['Topics that you may not describe are omitted.'] : []),
  ]
}
