/** What Trimaran's nodes tell of themselves, by the private api DescribeNode. */
import type { ClusterClient, KafkaConnection } from '@trimaran/client'
import type { NodeId } from '@trimaran/common'
import { privateApis, type IncomingResponseOf } from '@trimaran/protocol'
import { requireSuccess } from './client.ts'
import { askEveryNode, registeredBrokers, silenceMs, type RegisteredBroker } from './every-node.ts'

type Page = IncomingResponseOf<typeof privateApis.describeNode>
/** The fields are described in `protocol/src/apis/32001-describe-node.ts`. */
export type NodeDescription = Omit<Page, 'throttleTimeMs' | 'errorCode' | 'nextCursor'>
export type NodeFacts = NonNullable<Page['node']>
export type Traffic = NonNullable<Page['traffic']>
export type NodeTopic = Page['topics'][number]
export type NodeReplica = NodeTopic['replicas'][number]
export type NodeClient = Page['clients'][number]

export interface NodeQuestion {
  /** Null asks for all topics. By default there are none. */
  readonly topics?: readonly string[] | null
  /** Asks only about these partitions of each topic. */
  readonly range?: { readonly first: number; readonly count: number } | null
  /** Without this, each topic has only its sums. */
  readonly includeReplicas?: boolean
  readonly includeRates?: boolean
  readonly includeClients?: boolean
}

export interface NodeDescriptions {
  readonly brokers: readonly RegisteredBroker[]
  readonly nodes: ReadonlyMap<NodeId, NodeDescription>
  /** The brokers that could not be reached, or have not answered within a second. */
  readonly silent: readonly NodeId[]
  /** The brokers that answer and do not have the api: Kafka's, and those of earlier releases. */
  readonly unable: readonly NodeId[]
}

/** Asks one node for all pages. Returns null if it does not have the api. */
export async function describeNode(
  connection: KafkaConnection,
  {
    topics = [],
    range = null,
    includeReplicas = false,
    includeRates = false,
    includeClients = false,
  }: NodeQuestion = {},
): Promise<NodeDescription | null> {
  if (connection.versionOf(privateApis.describeNode) === null) return null
  const ask = async (cursor: Page['nextCursor']): Promise<Page> => {
    const request = { topics, range, includeReplicas, includeRates, includeClients, cursor }
    const page = await connection.request(privateApis.describeNode, request, 5 * silenceMs)
    requireSuccess(page)
    return page
  }
  const whole = await ask(null)
  for (let cursor = whole.nextCursor; cursor !== null;) {
    const page = await ask(cursor)
    for (const topic of page.topics) append(whole.topics, topic)
    cursor = page.nextCursor
  }
  return whole
}

/** A topic that a page has cut goes on in the next one. */
function append(topics: NodeTopic[], next: NodeTopic): void {
  const last = topics.at(-1)
  if (last?.topicId !== next.topicId) return void topics.push(next)
  const sum = (key: 'sizeBytes' | 'leaderBytes' | 'leaderRecords'): number =>
    last[key] < 0 || next[key] < 0 ? -1 : last[key] + next[key]
  topics[topics.length - 1] = {
    ...last,
    minInSyncReplicas: Math.max(last.minInSyncReplicas, next.minInSyncReplicas),
    underMinIsr: [...last.underMinIsr, ...next.underMinIsr],
    electionBlockers: [...last.electionBlockers, ...next.electionBlockers],
    sizeBytes: sum('sizeBytes'),
    leaderBytes: sum('leaderBytes'),
    leaderRecords: sum('leaderRecords'),
    replicas: [...last.replicas, ...next.replicas],
  }
}

/** Asks all brokers, also the fenced ones. The other voters show in the `quorum` of their answers. */
export async function describeNodes(
  client: ClusterClient,
  question: NodeQuestion = {},
): Promise<NodeDescriptions> {
  const brokers = await registeredBrokers(client)
  const ask = (connection: KafkaConnection) => describeNode(connection, question)
  const { answers, silent } = await askEveryNode(client, ask, { nodes: brokers })
  const nodes = new Map<NodeId, NodeDescription>()
  for (const [nodeId, answer] of answers) if (answer !== null) nodes.set(nodeId, answer)
  return {
    brokers,
    nodes,
    silent,
    unable: [...answers.keys()].filter(nodeId => !nodes.has(nodeId)),
  }
}
