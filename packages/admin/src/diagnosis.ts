/**
 * Collects cluster health over the Kafka protocol, for `trimaran why`, `trimaran cluster status -b`
 * and the console. It combines a snapshot of the cluster's current state with the event journals,
 * in which each Trimaran node records events such as elections and ISR changes.
 */
import { ClientError, type ClusterClient, type Metadata } from '@trimaran/client'
import { busyTimeoutMs } from '@trimaran/client/busy-broker'
import type { ClusterEvent, NodeId } from '@trimaran/common'
import { latestEventVersions } from '@trimaran/journal/file-format'
import { dataLossEventFilter } from '@trimaran/diagnostics/findings/unchecked'
import { EventHistory } from '@trimaran/diagnostics/event-history'
import {
  evaluateRunningCluster,
  type RemedyContext,
  type HealthVerdict,
} from '@trimaran/diagnostics/verdict'
import {
  knowsQuorumLeader,
  mergeMirrorReports,
  mostCurrentReport,
  type HealthSnapshot,
  type NodeSnapshot,
  type TopicSnapshot,
} from '@trimaran/diagnostics/health-snapshot'
import { sortedUnique } from '@trimaran/diagnostics/format'
import { apis, errorCodes } from '@trimaran/protocol'
import { ResponseError } from './client.ts'
import { describeConfigs, topicResource } from './configs.ts'
import { describeEvents, type DescribedEvents, type EventQuery } from './events.ts'
import {
  queryAllNodes,
  registeredBrokers,
  nodeTimeoutMs,
  type RegisteredBroker,
} from './query-all-nodes.ts'
import { awaitNode } from './node-request.ts'
import { requestNodePages, type NodeDescription } from './nodes.ts'
import { quorumHealth, type QuorumHealth } from './quorum-health.ts'

export interface DiagnosisOptions extends RemedyContext {
  /** The node through which the client bootstraps. */
  readonly via?: NodeId | null | undefined
  /** Nodes whose processes are known to be suspended by a signal. */
  readonly paused?: readonly NodeId[] | undefined
  /** How many recent events to read per stream and node. The cause of a problem may be days old. */
  readonly eventsMax?: number | undefined
  /** Events from other sources, such as the journal files of a node that is down. */
  readonly extraEvents?: readonly ClusterEvent[] | undefined
  /** A previous diagnosis from the same client. Its events are not fetched again. */
  readonly previous?: Diagnosis | undefined
  /** Also fetches the offsets of each replica, for `responses`. */
  readonly includeReplicas?: boolean
  /** How long to wait for a node before treating it as unresponsive. */
  readonly timeoutMs?: number | undefined
}

/**
 * The raw responses from which the health snapshot was built, for callers that display more detail
 * without querying the nodes again.
 */
export interface DiagnosisResponses {
  readonly brokers: readonly RegisteredBroker[]
  readonly descriptions: Descriptions
  readonly metadata: Metadata
  readonly quorum: QuorumHealth | null
}

export interface Diagnosis {
  readonly responses: DiagnosisResponses
  readonly verdict: HealthVerdict
  readonly snapshot: HealthSnapshot
  /** The events as reported by the nodes. `history` is their merged form. */
  readonly events: readonly ClusterEvent[]
  readonly history: EventHistory
  /** The nodes whose journals were read. Other Kafka implementations have no journal. */
  readonly reportingNodes: readonly NodeId[]
  readonly unresponsive: readonly NodeId[]
  /** True if older events were omitted. */
  readonly isTruncated: boolean
  /** The nodes whose journals were not searched for data loss as far back as required. */
  readonly searchGaps: DescribedEvents['searchGaps']
}

/**
 * Takes as long as the slowest node. By default, a node times out when it has responded to nothing
 * for one second.
 */
export async function diagnose(
  client: ClusterClient,
  options: DiagnosisOptions = {},
): Promise<Diagnosis> {
  const { via = null, paused = [], eventsMax: limit = 2000, timeoutMs = nodeTimeoutMs } = options
  const brokers = await registeredBrokers(client)
  const nodeQuery = { nodes: brokers, timeoutMs, isListing: true }
  const query = {
    topics: null,
    includeReplicas: options.includeReplicas === true,
    includeWarningPartitions: true,
  }
  const describing = queryAllNodes(client, node => requestNodePages(node, query), nodeQuery)
  const [{ responses: descriptions, securityErrors }, journals] = await Promise.all([
    describing,
    fetchEvents(
      client,
      // `search` also fetches older events that show data loss, even beyond `limit`.
      {
        ...nodeQuery,
        limit,
        search: dataLossEventFilter(Date.now()),
        concurrentRequests: describing,
      },
      options.previous,
    ),
  ])
  const [metadata, quorum] = await Promise.all([
    fetchMetadata(client, brokers, descriptions),
    fetchQuorumHealth(client, brokers, descriptions),
  ])
  const responses = { brokers, descriptions, metadata, quorum }
  const isTrimaran = [...descriptions.values()].some(each => each !== null)
  const minIsrByTopic = isTrimaran
    ? reportedMinIsr(descriptions)
    : await fetchMinIsr(client, metadata)
  const snapshot = {
    nowMs: Date.now(),
    viaNodeId: via,
    nodes: nodeSnapshots(responses, journals, securityErrors),
    quorum,
    quorumRecoveredAtMs: mostCurrentNode(descriptions)?.quorumRecoveredAtMs ?? -1,
    topics: topicSnapshots(metadata, minIsrByTopic, descriptions),
  }
  const history = new EventHistory([...journals.events, ...(options.extraEvents ?? [])], {
    paused,
    running: journals.reportingNodes,
    nowMs: snapshot.nowMs,
  })
  const { events, reportingNodes, unresponsive, isTruncated, searchGaps } = journals
  const verdict = evaluateRunningCluster(snapshot, history, options)
  return {
    verdict,
    snapshot,
    responses,
    events,
    history,
    reportingNodes,
    unresponsive,
    isTruncated,
    searchGaps,
  }
}

/** On a busy host, the TLS and SASL handshakes of a working node can take several seconds. */
const confirmationTimeoutMs = 5 * nodeTimeoutMs

/**
 * Like `diagnose`, but if the verdict rests on a timeout alone, the nodes are queried again with a
 * longer one. A node that hangs delays the result.
 */
export async function diagnoseAndConfirm(
  client: ClusterClient,
  options: DiagnosisOptions = {},
): Promise<Diagnosis> {
  const first = await diagnose(client, options)
  const { verdict, responses, unresponsive } = first
  const restsOnTimeout =
    verdict.rule === 'unanswered' ||
    responses.descriptions.size === 0 ||
    unresponsive.some(id => responses.descriptions.has(id))
  if (!restsOnTimeout) return first
  return diagnose(client, { ...options, timeoutMs: confirmationTimeoutMs })
}

/**
 * How far before the previous diagnosis to fetch events again. The overlap allows for clock skew,
 * and for events that are backdated to the last contact with a node.
 */
const overlapMs = 300_000
/**
 * Cached events are capped at this multiple of the per-stream limit (three streams on three nodes).
 * Above the cap, all events are fetched again, which drops the oldest.
 */
const eventCacheSizeFactor = 9

async function fetchEvents(
  client: ClusterClient,
  query: EventQuery & Required<Pick<EventQuery, 'limit' | 'search'>>,
  previous: Diagnosis | undefined,
): Promise<DescribedEvents> {
  if (previous === undefined || previous.events.length > eventCacheSizeFactor * query.limit)
    return describeEvents(client, query)
  const recent = await describeEvents(client, {
    ...query,
    sinceMs: previous.snapshot.nowMs - overlapMs,
  })
  // A node that has come back has older events that were never fetched.
  if (recent.reportingNodes.some(id => !previous.reportingNodes.includes(id)))
    return describeEvents(client, query)
  return {
    ...recent,
    events: latestEventVersions([...previous.events, ...recent.events]),
    isTruncated: recent.isTruncated || previous.isTruncated,
    searchGaps: [...previous.searchGaps, ...recent.searchGaps].filter(
      ({ untilMs }) => untilMs >= query.search.sinceMs,
    ),
  }
}

/** The description is null for a node that responds but does not support DescribeNode. */
type Descriptions = ReadonlyMap<NodeId, NodeDescription | null>

const mostCurrentNode = (descriptions: Descriptions) =>
  mostCurrentReport(
    [...descriptions].flatMap(([id, each]) => (each?.node ? [{ id, ...each.node }] : [])),
  )

async function fetchQuorumHealth(
  client: ClusterClient,
  brokers: readonly RegisteredBroker[],
  descriptions: Descriptions,
): Promise<QuorumHealth | null> {
  const newest = mostCurrentNode(descriptions)
  if (newest === undefined) {
    const isUnauthorized = [...descriptions.values()].some(each => each !== null)
    return isUnauthorized ? null : quorumHealth(client)
  }
  const { role, leaderId, epoch } = newest.quorum
  const voters = newest.quorum.voters.map(({ nodeId }) => nodeId)
  // Clients cannot query dedicated controllers, so their state is available only from the quorum
  // leader.
  const hasDedicated = voters.some(id => !brokers.some(({ nodeId }) => nodeId === id))
  const described = knowsQuorumLeader(role) && hasDedicated ? await quorumHealth(client) : null
  if (described?.hasLeader === true) return described
  const hasLeader = described === null && knowsQuorumLeader(role)
  const missing = voters.filter(id => newest.unreachable.some(({ nodeId }) => nodeId === id))
  return { voters, missing, hasLeader, leaderId: hasLeader ? leaderId : -1, epoch }
}

function nodeSnapshots(
  { brokers, descriptions, metadata, quorum }: DiagnosisResponses,
  journals: DescribedEvents,
  securityErrors: ReadonlyMap<NodeId, Error>,
): NodeSnapshot[] {
  const alive = new Set(metadata.brokers.map(({ nodeId }) => nodeId))
  const addresses = mostCurrentNode(descriptions)?.quorum.voters ?? []
  const voters = quorum?.voters ?? []
  const ids = sortedUnique([
    ...voters,
    ...brokers.map(({ nodeId }) => nodeId),
    ...metadata.topics.flatMap(({ partitions }) => partitions.flatMap(each => each.replicaNodes)),
  ])
  return ids.map(id => {
    const description = descriptions.get(id)
    const nodeFacts = description?.node
    const securityError = securityErrors.get(id)
    const broker = brokers.find(({ nodeId }) => nodeId === id)
    return {
      id,
      host: addresses.find(({ nodeId }) => nodeId === id)?.host ?? null,
      rack: broker?.rack ?? null,
      isResponsive: broker === undefined ? null : description !== undefined,
      unchecked: description === undefined ? null : uncheckedReason(description, id, journals),
      hasController: nodeFacts == null || knowsQuorumLeader(nodeFacts.quorum.role),
      isFenced: !alive.has(id) && (broker !== undefined || !voters.includes(id)),
      // `hasRoom` is the disk state of a node that has free space.
      hasFullDisk: nodeFacts != null && nodeFacts.disk.state !== 'hasRoom',
      diskWaitMs: nodeFacts?.disk.waitMs ?? 0,
      warnings: securityError === undefined ? (nodeFacts?.warnings ?? []) : [securityError.message],
      replicaProblems: nodeFacts?.replicaProblems ?? [],
      logDirs: nodeFacts?.logDirs ?? [],
      scrub: nodeFacts?.scrub ?? null,
      tier: nodeFacts?.tier ?? null,
      unreachable: nodeFacts?.unreachable ?? [],
    }
  })
}

/** Returns why the health of a responding node could not be fully checked, or null if it could. */
function uncheckedReason(
  description: NodeDescription | null,
  id: NodeId,
  { reportingNodes, searchGaps }: DescribedEvents,
): NodeSnapshot['unchecked'] {
  if (description === null) return 'unsupported'
  const { node } = description
  if (node === null || node.hasHiddenTopics) return 'unauthorized'
  if (!node.reportsReplicaProblems) return 'unsupported'
  if (!reportingNodes.includes(id)) return 'journalUnavailable'
  if (searchGaps.some(({ nodeId }) => nodeId === id)) return 'journalTruncated'
  return node.hasHiddenStalls ? 'hiddenStalls' : null
}

async function fetchMetadata(
  client: ClusterClient,
  brokers: readonly RegisteredBroker[],
  descriptions: Descriptions,
): Promise<Metadata> {
  const newest = mostCurrentNode(descriptions)
  const broker = brokers.find(({ nodeId }) => nodeId === newest?.id)
  if (broker === undefined) return client.metadata(null)
  const request = { topics: null, allowAutoTopicCreation: false }
  const opening = client.nodeAt(broker)
  const listing = opening.then(node => node.request(apis.metadata, request, busyTimeoutMs))
  const result = await awaitNode(client, broker, listing, 3 * nodeTimeoutMs, opening)
  return result.kind === 'response' ? result.value : client.metadata(null)
}

const reportedMinIsr = (nodes: Descriptions): Map<string, number> =>
  new Map(
    [...nodes.values()]
      .flatMap(each => each?.topics ?? [])
      .filter(({ minInSyncReplicas }) => minInSyncReplicas > 0)
      .map(({ name, minInSyncReplicas }) => [name, minInSyncReplicas]),
  )

/**
 * For other Kafka implementations, queries only the under-replicated topics, because the cluster
 * may have thousands.
 */
async function fetchMinIsr(
  client: ClusterClient,
  { topics }: Metadata,
): Promise<Map<string, number>> {
  const resources = topics
    .filter(({ partitions }) =>
      partitions.some(each => each.isrNodes.length < each.replicaNodes.length),
    )
    .map(({ name }) => topicResource(name ?? ''))
  if (resources.length === 0) return new Map()
  try {
    const results = await describeConfigs(client, resources, { keys: ['min.insync.replicas'] })
    return new Map(
      results.flatMap(({ resourceName, configs }) =>
        configs.map(({ value }) => [resourceName, Number(value)] as const),
      ),
    )
  } catch (error) {
    if (error instanceof ResponseError || error instanceof ClientError) return new Map()
    throw error
  }
}

function mirrorSnapshots(nodes: Descriptions) {
  const newest = nodes.get(mostCurrentNode(nodes)?.id ?? -1) ?? [...nodes.values()].find(Boolean)
  const reports = Map.groupBy(
    [...nodes.values()].flatMap(each => each?.topics.filter(({ mirror }) => mirror) ?? []),
    ({ name }) => name,
  )
  const reportsOf = (name: string) => reports.get(name)?.map(({ mirror }) => mirror) ?? []
  return new Map(
    newest?.topics.flatMap(({ name, mirror }) =>
      mirror ? [[name, mergeMirrorReports(mirror, reportsOf(name))] as const] : [],
    ),
  )
}

function topicSnapshots(
  { topics }: Metadata,
  minIsrByTopic: ReadonlyMap<string, number>,
  nodes: Descriptions,
): TopicSnapshot[] {
  // Without permission to describe configs, only the leaders' reports show which partitions are
  // below min.insync.replicas.
  const underMinIsrKeys = new Set(
    [...nodes].flatMap(([id, each]) =>
      (each?.topics ?? []).flatMap(({ name, underMinIsr }) =>
        underMinIsr.map(partition => `${id} ${partition} ${name}`),
      ),
    ),
  )
  const blockers = Map.groupBy(
    [...nodes.values()]
      .flatMap(each => each?.topics ?? [])
      .flatMap(({ name, electionBlockers }) => electionBlockers.map(each => ({ ...each, name }))),
    ({ name, partition }) => `${partition} ${name}`,
  )
  const adding = new Map(
    [...nodes.values()]
      .flatMap(each => each?.topics ?? [])
      .flatMap(({ name, addingReplicas }) =>
        addingReplicas.map(each => [`${each.partition} ${name}`, each.nodes] as const),
      ),
  )
  const mirrors = mirrorSnapshots(nodes)
  return topics.map(({ name: nullableName, partitions }) => {
    const name = nullableName ?? ''
    const minInSync = minIsrByTopic.get(name) ?? null
    return {
      name,
      minInSync,
      mirror: mirrors.get(name),
      partitions: partitions
        // This error means that there is a leader, but it lacks the listener this client uses.
        .filter(({ errorCode }) => errorCode !== errorCodes.LISTENER_NOT_FOUND)
        .map(
          ({
            partitionIndex: partition,
            leaderId: leader,
            replicaNodes: replicas,
            isrNodes: isr,
            offlineReplicas,
          }) => ({
            partition,
            leader,
            replicas,
            isr,
            offlineReplicas,
            addingReplicas: adding.get(`${partition} ${name}`) ?? [],
            electionBlockers: blockers.get(`${partition} ${name}`) ?? [],
            isReportedUnderMinIsr: underMinIsrKeys.has(`${leader} ${partition} ${name}`),
          }),
        ),
    }
  })
}
