/**
 * Samples all nodes on behalf of all users: every second while a page is open, and otherwise every
 * five seconds for the charts. The sample is unfiltered, so routes must read it only through
 * `loadAuthorizedView`.
 *
 * A round waits a second at most, so that a busy node does not delay detecting a failed one. The
 * request to a busy node continues in the following rounds.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import {
  nodeTimeoutMs,
  queryAllNodes,
  registeredBrokers,
  type RegisteredBroker,
} from '@trimaran/admin/query-all-nodes'
import { describeQuorum, type Quorum } from '@trimaran/admin/quorum'
import {
  ConnectionError,
  type ClusterClient,
  type KafkaConnection,
  type Metadata,
} from '@trimaran/client'
import type { NodeId } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { historyFraction } from './history-budget.ts'
import { LeaderWatch, topicsWithLostTraffic } from './leader-reports.ts'
import { TimeSeries, seriesStepMs } from './time-series.ts'
import { sampleBroker, sampleNode, type NodeSample } from './node-sample.ts'
import {
  computeRates,
  hasTraffic,
  rateSpanMs,
  sumRates,
  type NodeRates,
  type Rates,
} from './rates.ts'
import type { Scope } from './route.ts'

const activeIntervalMs = 1000
/** A page is considered open for this long after the last request for a sample. */
const activeWindowMs = 10_000
/**
 * Requests reuse a sample up to this age. A hung node adds a second to every sampling round, and
 * this margin keeps requests from waiting for it, unless the console itself has stalled.
 */
export const sampleAgeMaxMs = 2500
/**
 * Brokers without DescribeNode are sampled less often, since querying sizes and offsets is more
 * expensive.
 */
const brokerIntervalMs = 4500
const quorumTimeoutMs = 400
/**
 * The maximum number of topics with traffic history. At three time series each, this uses 17 MB. A
 * small memory share lowers it.
 */
const topicHistoriesMax = 2000

export interface SampledNode extends NodeSample {
  /** True if the node did not respond. The other fields then hold its last response. */
  readonly isUnresponsive: boolean
  /** When the request was sent. The data of a slow response can be this old. */
  readonly requestedMs: number
  readonly rates: NodeRates
}

export interface Sample {
  readonly timeMs: number
  readonly brokers: readonly RegisteredBroker[]
  /** Omits brokers that have never responded, and busy ones without a response since a failure. */
  readonly nodes: ReadonlyMap<NodeId, SampledNode>
  readonly unresponsive: readonly NodeId[]
  /**
   * Nodes that are alive, but need more than one round to respond. `nodes` has their last response.
   */
  readonly busy: readonly NodeId[]
  /** Nodes that respond, but lack metadata that another node has applied. */
  readonly stale: readonly NodeId[]
  /**
   * The DescribeQuorum response. It is requested only if the quorum leader is not among the nodes
   * that responded to DescribeNode, and is null otherwise.
   */
  readonly quorum: Quorum | null
}

export type RateHistory = Readonly<Record<keyof Rates, TimeSeries>>

export const createSampler = (scope: Scope): Sampler => new Sampler(scope)

export class Sampler {
  /** When sampling started. */
  readonly sinceMs = Date.now()
  /**
   * The history that all topics share until they have traffic: zero, with a gap wherever some
   * traffic may have gone unreported. Tracking that for each idle topic would take too much memory.
   */
  readonly idleSeries = new TimeSeries()
  readonly #scope: Scope
  readonly #leaders: LeaderWatch
  readonly #nodeHistories = new Map<NodeId, RateHistory>()
  readonly #topicHistories = new Map<string, RateHistory>()
  /** The topics whose traffic began when no more histories were allowed. */
  readonly #droppedTopics = new Set<string>()
  readonly #recentSamples = new Map<NodeId, readonly NodeSample[]>()
  /** The last response of each node, even if it arrived between two rounds. */
  readonly #responses = new Map<NodeId, SampledNode>()
  /** The one request in flight to each node. */
  readonly #requests = new Map<NodeId, Promise<SampledNode | null>>()
  #lastSample: Sample | null = null
  #inFlight: Promise<Sample> | null = null
  #startedMs = -Infinity
  #requestedMs = -Infinity
  #isQuorumRequestPending = false
  #lastQuorum: { readonly quorum: Quorum | null; readonly receivedMs: number } | null = null

  constructor(scope: Scope) {
    this.#scope = scope
    this.#leaders = new LeaderWatch(scope.client)
    void this.#run()
  }

  latest(): Promise<Sample> {
    this.#requestedMs = performance.now()
    const last = this.#lastSample
    return last !== null && Date.now() - last.timeMs < sampleAgeMaxMs
      ? Promise.resolve(last)
      : this.#sampleOnce()
  }

  nodeHistory(nodeId: NodeId): RateHistory | undefined {
    return this.#nodeHistories.get(nodeId)
  }

  /** Returns undefined for a topic that has had no traffic. */
  topicHistory(topicId: string, name: string): RateHistory | 'dropped' | undefined {
    const key = `${topicId} ${name}`
    return this.#droppedTopics.has(key) ? 'dropped' : this.#topicHistories.get(key)
  }

  async #run(): Promise<void> {
    const { signal } = this.#scope
    while (!signal.aborted) {
      const isActive = performance.now() - this.#requestedMs < activeWindowMs
      const shouldSample =
        performance.now() - this.#startedMs >= (isActive ? activeIntervalMs : seriesStepMs - 500)
      // An unreachable cluster leaves a gap in the charts. A request that finds no fresh sample
      // reports the error.
      if (shouldSample) await this.#sampleOnce().catch(() => {})
      await sleep(250, undefined, { ref: false })
    }
  }

  #sampleOnce(): Promise<Sample> {
    return (this.#inFlight ??= this.#takeSample().finally(() => (this.#inFlight = null)))
  }

  async #takeSample(): Promise<Sample> {
    const { client } = this.#scope
    this.#startedMs = performance.now()
    const brokers = await registeredBrokers(client)
    const { current, busy, unresponsive } = await this.#queryNodes(brokers)
    const nodes = new Map(current)
    for (const nodeId of [...busy, ...unresponsive]) {
      const earlier = this.#responses.get(nodeId)
      const isUnresponsive = unresponsive.includes(nodeId)
      // A response from before a failure may describe the node's previous process.
      if (earlier === undefined || (earlier.isUnresponsive && !isUnresponsive)) continue
      const node = { ...earlier, isUnresponsive }
      this.#responses.set(nodeId, node)
      nodes.set(nodeId, node)
    }
    const timeMs = Date.now()
    this.#recordRates(timeMs, nodes, brokers)
    const stale = staleNodes(current, this.#lastSample?.nodes ?? current)
    const quorum = await this.#describeQuorumIfNeeded(current, busy)
    const sample = { timeMs, brokers, nodes, unresponsive, busy, stale, quorum }
    preferHealthyNodes(client, sample)
    return (this.#lastSample = sample)
  }

  /** Runs one round. `current` has the responses to the requests that this round has sent. */
  async #queryNodes(brokers: readonly RegisteredBroker[]) {
    const { client } = this.#scope
    let metadata: Promise<Metadata> | undefined
    const loadMetadata = (): Promise<Metadata> => (metadata ??= client.metadata(null))
    const overdue = new Set(this.#requests.keys())
    const query = (connection: KafkaConnection, nodeId: NodeId): Promise<SampledNode | null> => {
      const request =
        this.#requests.get(nodeId) ??
        this.#queryNode(connection, nodeId, loadMetadata).finally(() =>
          this.#requests.delete(nodeId),
        )
      this.#requests.set(nodeId, request)
      return request
    }
    const { responses, busy, unresponsive } = await queryAllNodes(client, query, {
      nodes: brokers,
      isListing: true,
      waitMsMax: nodeTimeoutMs,
      // With --login, the user's requests share this client, and would time out behind a sample.
      purpose: 'sample',
    })
    const current = new Map<NodeId, SampledNode>()
    for (const [nodeId, node] of responses)
      if (node !== null && !overdue.has(nodeId)) current.set(nodeId, node)
    const late = [...responses.keys()].filter(nodeId => !current.has(nodeId))
    return {
      current,
      busy: [...busy, ...late].sort((a, b) => a - b),
      unresponsive: unresponsive.filter(nodeId => !busy.includes(nodeId)),
    }
  }

  /** Resolves with null if the request has timed out, but the node still responds to a probe. */
  async #queryNode(
    connection: KafkaConnection,
    nodeId: NodeId,
    loadMetadata: () => Promise<Metadata>,
  ): Promise<SampledNode | null> {
    const requestedMs = Date.now()
    const earlier = this.#responses.get(nodeId)
    try {
      let now = await sampleNode(connection)
      if (
        now === null &&
        earlier?.isUnresponsive === false &&
        requestedMs - earlier.requestedMs < brokerIntervalMs
      )
        return earlier
      now ??= await sampleBroker(connection, nodeId, (await loadMetadata()).topics)
      const rates = computeRates(now, this.#baselineFor(nodeId, now))
      const node = { ...now, isUnresponsive: false, requestedMs, rates }
      this.#responses.set(nodeId, node)
      return node
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
      // Disconnecting cancels a request that has timed out. The next one would wait behind it.
      await connection.probe().finally(() => connection.close())
      this.#responses.delete(nodeId)
      return null
    }
  }

  /**
   * Returns the baseline sample for computing rates. Producers send in bursts, so one second is too
   * short a window.
   */
  #baselineFor(nodeId: NodeId, now: NodeSample): NodeSample | undefined {
    const recent = this.#recentSamples.get(nodeId) ?? []
    const inWindow = recent.filter(each => now.timeMs - each.timeMs < rateSpanMs)
    this.#recentSamples.set(nodeId, [...inWindow, now])
    return inWindow[0] ?? recent.at(-1)
  }

  /**
   * DescribeQuorum blocks while there is no quorum, so it uses a separate connection and a short
   * wait. An overloaded node responds later than that, so the next rounds use its response.
   */
  async #describeQuorumIfNeeded(
    answers: ReadonlyMap<NodeId, SampledNode>,
    busy: readonly NodeId[],
  ): Promise<Quorum | null> {
    const [nodeId] = [...answers.keys(), ...busy]
    const views = [...answers.values()].flatMap(({ facts }) => facts?.quorum ?? [])
    const isUnnecessary =
      views.some(view => view.role === 'leader') ||
      (views.length > 0 && views.every(view => view.leaderId < 0))
    if (nodeId === undefined || isUnnecessary) return null
    if (!this.#isQuorumRequestPending)
      await Promise.race([
        this.#requestQuorum(nodeId),
        sleep(quorumTimeoutMs, null, { ref: false }),
      ])
    const last = this.#lastQuorum
    return last !== null && Date.now() - last.receivedMs < sampleAgeMaxMs ? last.quorum : null
  }

  async #requestQuorum(nodeId: NodeId): Promise<void> {
    this.#isQuorumRequestPending = true
    // After a failure, the quorum is shown as unknown.
    const quorum = await this.#scope.client
      .broker(nodeId)
      .then(broker =>
        broker.versionOf(apis.describeQuorum) === null ? null : describeQuorum(broker),
      )
      .catch(() => null)
    this.#lastQuorum = { quorum, receivedMs: Date.now() }
    this.#isQuorumRequestPending = false
  }

  #recordRates(timeMs: number, nodes: Sample['nodes'], brokers: readonly RegisteredBroker[]): void {
    const answers = new Map([...nodes].filter(([, node]) => !node.isUnresponsive))
    for (const histories of [this.#nodeHistories, this.#topicHistories])
      for (const history of histories.values())
        for (const series of Object.values(history)) series.advanceTo(timeMs)
    // Until a node is fenced, it may lead partitions.
    const isComplete = brokers.every(({ nodeId, isFenced }) => isFenced || answers.has(nodeId))
    if (isComplete) this.#leaders.dropIfOutdated()
    const reported = isComplete ? null : this.#leaders.reportedTopics(new Set(answers.keys()))
    const lost = topicsWithLostTraffic(nodes.values(), timeMs)
    const byTopic = new Map<string, Rates[]>()
    const unknownTopics = new Set<string>()
    for (const [nodeId, { rates, topics, timeMs: respondedMs }] of answers) {
      // A busy node's outdated rates leave a gap in its charts and in those of its topics.
      const isOutdated = timeMs - respondedMs > rateSpanMs
      if (!isOutdated) appendRates(this.#nodeHistories, nodeId, timeMs, rates.all)
      for (const [name, each] of rates.topics) {
        const key = `${topics.get(name)?.topicId} ${name}`
        byTopic.set(key, [...(byTopic.get(key) ?? []), each])
        if (isOutdated || lost.has(name) || reported?.has(name) === false) unknownTopics.add(key)
      }
    }
    this.idleSeries.add(timeMs, isComplete && unknownTopics.size === 0 ? 0 : Number.NaN)
    if (answers.size === 0) return
    for (const keys of [this.#topicHistories, this.#droppedTopics])
      for (const key of keys.keys()) if (!byTopic.has(key)) keys.delete(key)
    for (const byNode of [this.#nodeHistories, this.#recentSamples, this.#responses])
      for (const id of byNode.keys())
        if (!brokers.some(each => each.nodeId === id)) byNode.delete(id)
    for (const [key, parts] of byTopic) {
      if (unknownTopics.has(key) || this.#droppedTopics.has(key)) continue
      const rates = sumRates(parts)
      if (hasTraffic(rates) && !this.#topicHistories.has(key)) {
        if (this.#topicHistories.size >= topicHistoriesMax * historyFraction(this.#scope)) {
          this.#droppedTopics.add(key)
          continue
        }
        const createSeries = (rate: number | null): TimeSeries =>
          rate === null ? new TimeSeries() : this.idleSeries.copy()
        this.#topicHistories.set(key, {
          records: createSeries(rates.records),
          bytesIn: createSeries(rates.bytesIn),
          bytesOut: createSeries(rates.bytesOut),
        })
      }
      if (this.#topicHistories.has(key)) appendRates(this.#topicHistories, key, timeMs, rates)
    }
  }
}

/**
 * Returns the nodes whose metadata lags behind. Nodes are sampled at slightly different times, so
 * each is compared with the highest metadata offset of the previous sample, not the current one.
 */
function staleNodes(answers: Sample['nodes'], before: Sample['nodes']): NodeId[] {
  const appliedOffset = Math.max(
    ...[...before.values()].map(node =>
      node.isUnresponsive ? 0 : (node.facts?.metadataOffset ?? 0),
    ),
  )
  return [...answers].flatMap(([nodeId, { facts }]) =>
    facts !== null && facts.metadataOffset < appliedOffset ? nodeId : [],
  )
}

/**
 * Steers a client toward responsive, up-to-date nodes. An isolated node responds quickly, but with
 * stale metadata.
 */
export function preferHealthyNodes(
  client: ClusterClient,
  { brokers, unresponsive, stale }: Sample,
): void {
  client.learn(brokers.filter(({ isFenced }) => !isFenced))
  for (const nodeId of [...stale, ...unresponsive]) {
    const broker = brokers.find(each => each.nodeId === nodeId)
    if (broker !== undefined) client.doubt(broker)
  }
}

function appendRates<K>(all: Map<K, RateHistory>, key: K, timeMs: number, rates: Rates): void {
  const history = all.get(key) ?? {
    records: new TimeSeries(),
    bytesIn: new TimeSeries(),
    bytesOut: new TimeSeries(),
  }
  all.set(key, history)
  for (const name of ['records', 'bytesIn', 'bytesOut'] as const) {
    const rate = rates[name]
    if (rate !== null) history[name].add(timeMs, rate)
  }
}
