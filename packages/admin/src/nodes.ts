/** Reads the state of Trimaran nodes through the private DescribeNode API. */
import type { ClusterClient, KafkaConnection } from '@trimaran/client'
import { awaitListing, busyTimeoutMs } from '@trimaran/client/busy-broker'
import type { NodeId } from '@trimaran/common'
import { privateApis, type IncomingResponseOf } from '@trimaran/protocol'
import { requireSuccess } from './client.ts'
import {
  queryAllNodes,
  registeredBrokers,
  nodeTimeoutMs,
  type RegisteredBroker,
} from './query-all-nodes.ts'

type Page = IncomingResponseOf<typeof privateApis.describeNode>
/** The fields are described in `protocol/src/apis/32001-describe-node.ts`. */
export type NodeDescription = Omit<Page, 'throttleTimeMs' | 'errorCode' | 'nextCursor'>
export type NodeInfo = NonNullable<Page['node']>
export type Traffic = NonNullable<Page['traffic']>
export type NodeTopic = Page['topics'][number]
export type NodeReplica = NodeTopic['replicas'][number]
export type NodeClient = Page['clients'][number]

export interface NodeQuery {
  /** Null requests all topics. The default is none. */
  readonly topics?: readonly string[] | null
  /** Restricts each topic to this range of partitions. */
  readonly range?: { readonly first: number; readonly count: number } | null
  /** Includes the state of each replica. Otherwise only per-topic totals are returned. */
  readonly includeReplicas?: boolean
  readonly includeRates?: boolean
  readonly includeClients?: boolean
  /** Lets warnings name partitions. The result must then not be shown to other users. */
  readonly includeWarningPartitions?: boolean
}

export interface NodeDescriptions {
  readonly brokers: readonly RegisteredBroker[]
  readonly nodes: ReadonlyMap<NodeId, NodeDescription>
  /** Brokers that were unreachable or responded to nothing for a second. */
  readonly unresponsive: readonly NodeId[]
  /** Brokers that respond but do not support the API: Kafka and older Trimaran releases. */
  readonly unsupported: readonly NodeId[]
}

/** Fetches all pages from one node. Returns null if it does not support the API. */
export function describeNode(
  connection: KafkaConnection,
  query?: NodeQuery,
): Promise<NodeDescription | null> {
  const pages = requestNodePages(connection, query)
  return awaitListing(connection, privateApis.describeNode, pages, 5 * nodeTimeoutMs)
}

/** Like `describeNode`, for a caller that probes the node itself, such as `queryAllNodes`. */
export async function requestNodePages(
  connection: KafkaConnection,
  {
    topics = [],
    range = null,
    includeReplicas = false,
    includeRates = false,
    includeClients = false,
    includeWarningPartitions = false,
  }: NodeQuery = {},
): Promise<NodeDescription | null> {
  if (connection.versionOf(privateApis.describeNode) === null) return null
  const fetchPage = async (cursor: Page['nextCursor']): Promise<Page> => {
    const includes = { includeReplicas, includeRates, includeClients, includeWarningPartitions }
    const request = { topics, range, ...includes, cursor }
    const page = await connection.request(privateApis.describeNode, request, busyTimeoutMs)
    requireSuccess(page)
    return page
  }
  const merged = await fetchPage(null)
  for (let cursor = merged.nextCursor; cursor !== null;) {
    const page = await fetchPage(cursor)
    for (const topic of page.topics) append(merged.topics, topic)
    cursor = page.nextCursor
  }
  return merged
}

/** Merges the parts of a topic that spans two pages. */
function append(topics: NodeTopic[], next: NodeTopic): void {
  const last = topics.at(-1)
  if (last?.topicId !== next.topicId) return void topics.push(next)
  const sum = (key: 'sizeBytes' | 'leaderBytes' | 'leaderRecords' | 'remoteBytes'): number =>
    last[key] < 0 || next[key] < 0 ? -1 : last[key] + next[key]
  topics[topics.length - 1] = {
    ...last,
    minInSyncReplicas: Math.max(last.minInSyncReplicas, next.minInSyncReplicas),
    underMinIsr: [...last.underMinIsr, ...next.underMinIsr],
    electionBlockers: [...last.electionBlockers, ...next.electionBlockers],
    addingReplicas: [...last.addingReplicas, ...next.addingReplicas],
    sizeBytes: sum('sizeBytes'),
    leaderBytes: sum('leaderBytes'),
    leaderRecords: sum('leaderRecords'),
    remoteBytes: sum('remoteBytes'),
    replicas: [...last.replicas, ...next.replicas],
  }
}

/**
 * Queries all brokers, including fenced ones. Dedicated controllers appear only in the responses'
 * `quorum` field.
 */
export async function describeNodes(
  client: ClusterClient,
  query: NodeQuery = {},
): Promise<NodeDescriptions> {
  const brokers = await registeredBrokers(client)
  const describe = (connection: KafkaConnection) => requestNodePages(connection, query)
  const options = { nodes: brokers, isListing: true }
  const { responses, unresponsive } = await queryAllNodes(client, describe, options)
  const nodes = new Map<NodeId, NodeDescription>()
  for (const [nodeId, response] of responses) if (response !== null) nodes.set(nodeId, response)
  return {
    brokers,
    nodes,
    unresponsive,
    unsupported: [...responses.keys()].filter(nodeId => !nodes.has(nodeId)),
  }
}
