/**
 * The console samples every node's statistics once for all users (see sampler.ts). This view
 * filters that sample to what one user may see. The authorized operations in the user's own
 * Metadata and DescribeCluster responses determine the permissions.
 */
import { ResponseError } from '@trimaran/admin/client'
import { describeConfigs, topicResource } from '@trimaran/admin/configs'
import type { ClusterClient, TopicMetadata } from '@trimaran/client'
import { awaitListing, busyTimeoutMs } from '@trimaran/client/busy-broker'
import { isAuthorizationErrorCode } from '@trimaran/client/outcome'
import type { NodeId } from '@trimaran/common'
import { redactOverrideWarnings } from '@trimaran/protocol/health-warnings/override-warning'
import { mergeMirrorReports, type MirrorSnapshot } from '@trimaran/diagnostics/health-snapshot'
import { isUnderMinIsr } from '@trimaran/diagnostics/partition-health'
import { aclOperations, apis, errorCodes } from '@trimaran/protocol'
import { seriesStepMs, type Points } from './time-series.ts'
import { sum, type TopicSample } from './node-sample.ts'
import { collectQuorumContacts } from './nodes/quorum.ts'
import { sumRates, unknownRates, type Rates } from './rates.ts'
import { haveLeadersReported, topicsWithLostTraffic } from './leader-reports.ts'
import type { Operation } from './permissions.ts'
import type { RequestContext } from './route.ts'
import {
  createSampler,
  preferHealthyNodes,
  sampleAgeMaxMs,
  type RateHistory,
  type Sample,
  type SampledNode,
  type Sampler,
} from './sampler.ts'

/**
 * A topic's statistics. A value is null if no node reports it, or the user is not authorized to see
 * it.
 */
export interface TopicStats {
  readonly minInSyncReplicas: number | null
  /** The partitions under min ISR, whose leader rejects writes with `acks=all`. */
  readonly underMinIsr: ReadonlySet<number>
  /** The replicas that a reassignment is adding, by partition. */
  readonly addingReplicas: ReadonlyMap<number, readonly number[]>
  /** The total size of all replicas; `leaderBytes` counts only the leaders. */
  readonly sizeBytes: number | null
  readonly leaderBytes: number | null
  /** The size in tiered storage. Also null if the topic is not tiered. */
  readonly remoteBytes: number | null
  readonly mirror: MirrorSnapshot | null
  /**
   * The offsets between log start and high watermark. This overcounts because of compaction and
   * transaction markers.
   */
  readonly records: number | null
  /** False if a report of a current or recent leader is missing. The rates are then unknown. */
  readonly isTrafficKnown: boolean
  readonly rates: Rates
  /** True if a leader reports writes, even if the total is unknown. */
  readonly hasWrites: boolean
  readonly traffic: readonly NonNullable<TopicSample['traffic']>[]
}

/** A node that is alive, but whose statistics are outdated because it responds slowly. */
export interface BusyNode {
  readonly nodeId: NodeId
  /** The time of its statistics, or null if they are missing. */
  readonly sampledMs: number | null
}

type UserMetadata = Awaited<ReturnType<typeof fetchUserMetadata>>

export type RateSeries = Readonly<Record<keyof Rates, Points>>

/** The value that brokers return when authorized operations are not reported (KIP-430). */
const notReported = -2_147_483_648
const allows = (bits: number, operation: Operation): boolean =>
  bits !== notReported && (bits & (1 << aclOperations[operation])) !== 0
const queryTimeoutMs = 3000

const cachedViews = new WeakMap<RequestContext, Promise<AuthorizedView>>()

/**
 * Returns the user's view of the named topics, or of all topics if `names` is null. The view of all
 * topics is cached per request.
 */
export function loadAuthorizedView(
  context: RequestContext,
  names: readonly string[] | null = null,
): Promise<AuthorizedView> {
  if (names !== null) return loadView(context, names)
  const view = cachedViews.get(context) ?? loadView(context, null)
  cachedViews.set(context, view)
  return view
}

async function loadView(
  context: RequestContext,
  names: readonly string[] | null,
): Promise<AuthorizedView> {
  const sampler = context.shared(createSampler)
  preferHealthyNodes(context.client, await sampler.latest())
  const userMetadata = await (names === null
    ? listUserMetadata(context.client)
    : fetchUserMetadata(context.client, names))
  // A listing can take many seconds, after which the first sample is outdated.
  const sample = await sampler.latest()
  const nodesReportMinIsr = [...sample.nodes.values()].some(
    node =>
      !node.isUnresponsive && [...node.topics.values()].some(topic => topic.minInSyncReplicas >= 0),
  )
  const minIsrByTopic = nodesReportMinIsr
    ? new Map()
    : await fetchMinIsrs(context.client, userMetadata.metadata.topics, names !== null)
  return new AuthorizedView(sampler, sample, userMetadata, minIsrByTopic)
}

/**
 * Reads min.insync.replicas with DescribeConfigs, for brokers that do not support Trimaran's
 * DescribeNode request. Unless `includesAllTopics`, it skips fully replicated topics, because a
 * topic list needs the value only to detect partitions under min ISR.
 */
async function fetchMinIsrs(
  client: ClusterClient,
  topics: readonly TopicMetadata[],
  includesAllTopics: boolean,
): Promise<Map<string, number>> {
  const resources = topics
    .filter(topic => allows(topic.topicAuthorizedOperations, 'describeConfigs'))
    .filter(
      ({ partitions }) =>
        includesAllTopics ||
        partitions.some(each => each.isrNodes.length < each.replicaNodes.length),
    )
    .map(({ name }) => topicResource(name ?? ''))
  if (resources.length === 0) return new Map()
  const results = await describeConfigs(client, resources, { keys: ['min.insync.replicas'] })
  return new Map(
    results.flatMap(({ resourceName, configs }) =>
      configs.map(({ value }) => [resourceName, Number(value)]),
    ),
  )
}

/** Each user's latest listing of all topics. `isSent` is false while it waits for the previous. */
const listings = new WeakMap<ClusterClient, { isSent: boolean; result: Promise<UserMetadata> }>()

/**
 * Keeps one listing per user in flight. Callers that arrive meanwhile share the next one, because
 * the current one could lack their latest change.
 */
function listUserMetadata(client: ClusterClient): Promise<UserMetadata> {
  const last = listings.get(client)
  if (last?.isSent === false) return last.result
  const send = async (): Promise<UserMetadata> => {
    await Promise.allSettled([last?.result])
    listing.isSent = true
    try {
      return await fetchUserMetadata(client, null)
    } finally {
      if (listings.get(client) === listing) listings.delete(client)
    }
  }
  const listing = { isSent: false, result: send() }
  listings.set(client, listing)
  return listing.result
}

export async function fetchUserMetadata(client: ClusterClient, names: readonly string[] | null) {
  const [metadata, cluster] = await client.retry(async () => {
    const quickest = await client.quickestBroker()
    const broker = names === null ? await client.nodeAt(quickest, 'listing') : quickest
    const hasClusterBits = broker.versionOf(apis.describeCluster) !== null
    const responses = Promise.all([
      broker.request(
        apis.metadata,
        {
          topics: names?.map(name => ({ name })) ?? null,
          allowAutoTopicCreation: false,
          includeTopicAuthorizedOperations: true,
          includeClusterAuthorizedOperations: !hasClusterBits,
        },
        busyTimeoutMs,
      ),
      hasClusterBits
        ? broker.request(
            apis.describeCluster,
            { includeClusterAuthorizedOperations: true, endpointType: 1 },
            busyTimeoutMs,
          )
        : null,
    ])
    // Even one topic can have thousands of partitions.
    return awaitListing(broker, apis.metadata, responses, queryTimeoutMs)
  })
  return {
    metadata,
    seesCluster: allows((cluster ?? metadata).clusterAuthorizedOperations, 'describe'),
    seesConfigs: allows((cluster ?? metadata).clusterAuthorizedOperations, 'describeConfigs'),
  }
}

export class AuthorizedView {
  /** The topics that the user is authorized to describe. */
  readonly topics: readonly TopicMetadata[]
  /** True if the user has DESCRIBE on the cluster. */
  readonly seesCluster: boolean
  readonly clusterId: string | null
  readonly #canDescribeConfigs: boolean
  readonly #sampler: Sampler
  readonly #reportingNodes: ReadonlySet<NodeId>
  readonly #topicsWithLostTraffic: ReadonlySet<string>
  readonly #sample: Sample
  readonly #requestedTopics: readonly TopicMetadata[]
  readonly #minIsrByTopic: ReadonlyMap<string, number>
  readonly #stats = new Map<TopicMetadata, TopicStats>()

  constructor(
    sampler: Sampler,
    sample: Sample,
    { metadata, seesCluster, seesConfigs }: UserMetadata,
    minIsrByTopic: ReadonlyMap<string, number>,
  ) {
    this.#minIsrByTopic = minIsrByTopic
    this.#sampler = sampler
    this.#sample = sample
    this.#topicsWithLostTraffic = topicsWithLostTraffic(sample.nodes.values(), sample.timeMs)
    this.#reportingNodes = new Set(
      [...sample.nodes].flatMap(([nodeId, node]) => (node.isUnresponsive ? [] : nodeId)),
    )
    this.#requestedTopics = metadata.topics
    this.topics = metadata.topics.filter(({ errorCode }) => errorCode === errorCodes.NONE)
    this.seesCluster = seesCluster
    this.#canDescribeConfigs = seesConfigs
    this.clusterId = metadata.clusterId
  }

  /**
   * Not filtered by ACLs, because any client can list the brokers and find out which of them
   * respond.
   */
  get brokers(): Sample['brokers'] {
    return this.#sample.brokers
  }

  get unresponsiveNodes(): readonly NodeId[] {
    return this.#sample.unresponsive
  }

  /**
   * The unresponsive nodes that are also out of contact with the quorum. The other unresponsive
   * nodes still serve clients; only the console cannot query them, since older versions do not
   * accept requests that another node's console relays.
   */
  get downNodes(): readonly NodeId[] {
    const { nodes, unresponsive: unresponsiveNodes, busy, quorum, timeMs } = this.#sample
    if (unresponsiveNodes.length === 0) return unresponsiveNodes
    // A busy node's report may be from before the failure.
    const facts = [...nodes].flatMap(([nodeId, node]) =>
      node.isUnresponsive || busy.includes(nodeId) ? [] : (node.facts ?? []),
    )
    const quorumContacts = collectQuorumContacts(facts, quorum, timeMs)
    return unresponsiveNodes.filter(nodeId => !quorumContacts.has(nodeId))
  }

  get busyNodes(): BusyNode[] {
    const { busy, nodes, timeMs } = this.#sample
    return busy
      .map(nodeId => ({ nodeId, sampledMs: nodes.get(nodeId)?.requestedMs ?? null }))
      .filter(({ sampledMs }) => sampledMs === null || timeMs - sampledMs > sampleAgeMaxMs)
  }

  /** The nodes that respond, but whose metadata lags behind another node's. */
  get staleNodes(): readonly NodeId[] {
    return this.seesCluster ? this.#sample.stale : []
  }

  get sampledMs(): number {
    return this.#sample.timeMs
  }

  /** When sampling started, which is the earliest time that a rate history can cover. */
  get curvesSinceMs(): number {
    return this.#sampler.sinceMs
  }

  get quorum(): Sample['quorum'] {
    return this.seesCluster ? this.#sample.quorum : null
  }

  /**
   * Returns the replicas of deleted topics that nodes have yet to remove. `client` must act as the
   * user.
   */
  async deletions(client: ClusterClient): Promise<SampledNode['deletions']> {
    const live = [...this.#sample.nodes.values()].filter(node => !node.isUnresponsive)
    const [newest] = live.toSorted(
      (a, b) => (b.facts?.metadataOffset ?? 0) - (a.facts?.metadataOffset ?? 0),
    )
    if (newest === undefined || newest.deletions.length === 0) return []
    // Find out which names the user may see. Metadata returns an authorization error for a topic
    // that the user cannot describe, even if the topic no longer exists.
    const { topics } = await client.metadata([
      ...new Set(newest.deletions.map(each => each.topicName)),
    ])
    const visibleNames = new Set(
      topics.filter(each => !isAuthorizationErrorCode(each.errorCode)).map(each => each.name),
    )
    return newest.deletions.filter(each => visibleNames.has(each.topicName))
  }

  /**
   * @throws ResponseError if the topic does not exist, or the user is not authorized to describe it
   */
  topic(name: string): TopicMetadata {
    const topic = this.#requestedTopics.find(each => each.name === name)
    const errorCode = topic?.errorCode ?? errorCodes.UNKNOWN_TOPIC_OR_PARTITION
    if (topic !== undefined && errorCode === errorCodes.NONE) return topic
    const isMissing = errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION
    throw new ResponseError({
      errorCode,
      name,
      errorMessage: isMissing ? `There is no topic "${name}".` : null,
    })
  }

  node(nodeId: NodeId):
    | (Pick<SampledNode, 'timeMs' | 'isUnresponsive' | 'facts' | 'disk' | 'traffic'> & {
        readonly rates: Rates
      })
    | null {
    const node = this.seesCluster ? this.#sample.nodes.get(nodeId) : undefined
    if (node === undefined) return null
    const { timeMs, isUnresponsive, disk, traffic, rates } = node
    const facts =
      node.facts === null || this.#canDescribeConfigs
        ? node.facts
        : { ...node.facts, warnings: redactOverrideWarnings(node.facts.warnings) }
    return { timeMs, isUnresponsive, facts, disk, traffic, rates: rates.all }
  }

  statsOf(topic: TopicMetadata): TopicStats {
    const stats = this.#stats.get(topic) ?? this.#computeStats(topic)
    this.#stats.set(topic, stats)
    return stats
  }

  #computeStats(topic: TopicMetadata): TopicStats {
    const name = topic.name ?? ''
    const nodeSamples = [...this.#sample.nodes].flatMap(([nodeId, node]) => {
      const topicSample = node.isUnresponsive ? undefined : node.topics.get(name)
      return topicSample?.topicId === topic.topicId
        ? [{ ...topicSample, nodeId, rates: node.rates.topics.get(name) as Rates }]
        : []
    })
    const reporting = new Set(nodeSamples.map(each => each.nodeId))
    // The metadata is newer than the sample. If an unresponsive node was fenced in between, the
    // new leaders were sampled as followers, and no node has counted those partitions.
    const isNewlyFenced = (id: NodeId): boolean =>
      this.unresponsiveNodes.includes(id) &&
      this.brokers.some(({ nodeId, isFenced }) => nodeId === id && !isFenced)
    const total = (key: 'sizeBytes' | 'leaderBytes' | 'leaderRecords'): number | null => {
      // A sum that lacks a whole partition would present that partition as empty.
      const isComplete = topic.partitions.every(({ leaderId, replicaNodes, offlineReplicas }) =>
        key === 'sizeBytes'
          ? replicaNodes.some(id => reporting.has(id))
          : reporting.has(leaderId) && !offlineReplicas.some(isNewlyFenced),
      )
      if (!isComplete) return null
      const known = nodeSamples.map(each => each[key]).filter(value => value >= 0)
      return known.length === 0 ? null : sum(known)
    }
    const configuredMinIsr = Math.min(
      this.#minIsrByTopic.get(name) ?? -1,
      topic.partitions[0]?.replicaNodes.length ?? 0,
    )
    const minimum = Math.max(configuredMinIsr, ...nodeSamples.map(each => each.minInSyncReplicas))
    const isMinIsrVisible =
      minimum >= 0 && allows(topic.topicAuthorizedOperations, 'describeConfigs')
    const addingReplicas = new Map(
      nodeSamples.flatMap(each => each.addingReplicas).map(each => [each.partition, each.nodes]),
    )
    const underMinIsr = new Set<number>()
    for (const { partitionIndex, leaderId, isrNodes, replicaNodes } of topic.partitions) {
      // Trust only the current leader's report, since an isolated node may still act as leader. If
      // the minimum is visible, compare it with the ISR from Metadata instead, which is more recent
      // than the sample.
      const isReportedUnderMinIsr =
        !isMinIsrVisible &&
        nodeSamples.some(
          each => each.nodeId === leaderId && each.underMinIsr.includes(partitionIndex),
        )
      const partition = {
        leader: leaderId,
        isr: isrNodes,
        replicas: replicaNodes,
        addingReplicas: addingReplicas.get(partitionIndex) ?? [],
        isReportedUnderMinIsr,
      }
      if (isUnderMinIsr(partition, isMinIsrVisible ? minimum : null))
        underMinIsr.add(partitionIndex)
    }
    // Every node reports the remote size of the whole topic.
    const remoteBytes = Math.max(-1, ...nodeSamples.map(each => each.remoteBytes))
    const mirrors = nodeSamples.flatMap(each => each.mirror ?? [])
    const isTrafficKnown =
      haveLeadersReported(topic, this.#reportingNodes) && !this.#topicsWithLostTraffic.has(name)
    const reportedRates = sumRates(nodeSamples.map(each => each.rates))
    return {
      minInSyncReplicas: isMinIsrVisible ? minimum : null,
      underMinIsr,
      addingReplicas,
      sizeBytes: this.seesCluster ? total('sizeBytes') : null,
      leaderBytes: this.seesCluster ? total('leaderBytes') : null,
      remoteBytes: this.seesCluster && remoteBytes >= 0 ? remoteBytes : null,
      mirror: mirrors[0] ? mergeMirrorReports(mirrors[0], mirrors) : null,
      records: total('leaderRecords'),
      isTrafficKnown,
      rates: isTrafficKnown ? reportedRates : unknownRates,
      hasWrites: (reportedRates.records ?? 0) > 0,
      traffic: nodeSamples.flatMap(each => each.traffic ?? []),
    }
  }

  /** The sum is unknown if it would lack the traffic of an unresponsive leader. */
  totalRates(topics: readonly TopicMetadata[]): Rates {
    const stats = topics.map(topic => this.statsOf(topic))
    return stats.every(each => each.isTrafficKnown)
      ? sumRates(stats.map(each => each.rates))
      : unknownRates
  }

  /** The bytes of a topic on one node. */
  bytesOn(nodeId: NodeId, topic: TopicMetadata): number | null {
    const topicSample = this.seesCluster
      ? this.#sample.nodes.get(nodeId)?.topics.get(topic.name ?? '')
      : undefined
    return topicSample?.topicId === topic.topicId && topicSample.sizeBytes >= 0
      ? topicSample.sizeBytes
      : null
  }

  /** True if the topic has had traffic, but the limit on charts left it without a history. */
  isHistoryDropped(topic: TopicMetadata): boolean {
    return this.#sampler.topicHistory(topic.topicId, topic.name ?? '') === 'dropped'
  }

  /** The series are empty if there was no traffic, and have only nulls if they were dropped. */
  topicRateSeries(topic: TopicMetadata, spanMs: number, countMax: number): RateSeries {
    const history = this.#sampler.topicHistory(topic.topicId, topic.name ?? '')
    return history === 'dropped' ? unknownSeries : toRateSeries(history, spanMs, countMax)
  }

  /** Returns the records per second of all `topics`, with a gap wherever one of them has a gap. */
  totalRecordSeries(topics: readonly TopicMetadata[], spanMs: number): Points {
    const count = Math.ceil(spanMs / seriesStepMs)
    const series = topics.map(topic => this.topicRateSeries(topic, spanMs, count).records)
    const parts = series.filter(points => points.length > 0)
    if (parts.length < series.length) parts.push(this.#sampler.idleSeries.points(spanMs, count))
    return Array.from({ length: count }, (_, slot) => {
      let total = 0
      for (const points of parts) {
        // The series end at the same time, but may differ in length.
        const value = points.at(slot - count) ?? null
        if (value === null) return null
        total += value
      }
      return total
    })
  }

  nodeRateSeries(nodeId: NodeId, spanMs: number, countMax: number): RateSeries {
    return toRateSeries(
      this.seesCluster ? this.#sampler.nodeHistory(nodeId) : undefined,
      spanMs,
      countMax,
    )
  }
}

const gap: Points = [null, null]
const unknownSeries: RateSeries = { records: gap, bytesIn: gap, bytesOut: gap }

const toRateSeries = (
  curves: RateHistory | undefined,
  spanMs: number,
  countMax: number,
): RateSeries => ({
  records: curves?.records.points(spanMs, countMax) ?? [],
  bytesIn: curves?.bytesIn.points(spanMs, countMax) ?? [],
  bytesOut: curves?.bytesOut.points(spanMs, countMax) ?? [],
})
