import { performance } from 'node:perf_hooks'
import { ClusterError, must, type NodeId } from '@trimaran/common'
import { formatCount } from '@trimaran/common/tool'
import { Cluster, type Failure, type StartClusterOptions } from './index.ts'
import { isObject } from './support/arguments.ts'
import { checkArguments, withChecks } from './cluster/api/checks.ts'
import { parseEventFilter } from './cluster/event-log.ts'
import { listNames } from './support/warnings.ts'
import { Clients, type Connect } from './cluster/clients/clients.ts'
import type { ConsumerErrors } from './cluster/clients/consumer-errors.ts'
import {
  encodeRecord,
  type NewRecord,
  type StoredRecord,
  toStored,
} from './cluster/records/record.ts'
import type {
  Events,
  RecordsOptions,
  RunningNode,
  TestCluster,
  TopicOptions,
  Until,
} from './cluster/test-cluster.ts'
import { TopicClient } from './cluster/clients/topic-client.ts'
import { ClusterWaits } from './cluster/clients/until.ts'
import { createAssertions } from './assertions.lazy.ts'
import { evict, moveLeader, NamedFaults } from './faults.lazy.ts'
import type {
  ClusterAssertions,
  CutOffOptions,
  EvictOptions,
  Faults,
  Hold,
  HoldOptions,
  Requests,
} from './cluster/fault-api.ts'
import { instanceBrokers } from './cluster/clients/instance-context.ts'
import { startOrStop } from './cluster/start-cluster.ts'
import { collectTransactions } from './cluster/transactions.ts'
import { internals } from './cluster/internals.ts'

/**
 * Shorter than the usual five-second test timeout, so that a wait fails first, with diagnostics.
 */
const defaultWaitMs = 4000
/** With Kafka's timing, a wait must outlast a failover and a consumer's session. */
const kafkaWaitMs = 60_000

/**
 * The minimum timeout of a wait, so that one that starts just before the test's deadline can still
 * see a condition that already holds.
 */
const waitMsMin = 100

/** Allows short sessions and locks, because a group waits for those of a dead member to expire. */
const testConfig = {
  'group.min.session.timeout.ms': 1000,
  'group.consumer.min.session.timeout.ms': 1000,
  'group.share.min.session.timeout.ms': 1000,
  'group.streams.min.session.timeout.ms': 1000,
  'group.share.min.record.lock.duration.ms': 1000,
}

function withTestConfig(options: StartClusterOptions): StartClusterOptions {
  // Spreading a non-object would hide the mistake from validation.
  const { config = {} } = isObject(options) ? options : {}
  if (!isObject(options) || !isObject(config)) return options
  return { ...options, config: { ...testConfig, ...config } }
}

/**
 * Gives the fixtures access to a cluster's consumer errors without adding them to the public API.
 */
export const consumerErrors = new WeakMap<LocalCluster, ConsumerErrors>()

/**
 * Starts a real cluster in this process, with three nodes by default. Each node has its own
 * sockets, quorum state and logs. Resolves when the cluster accepts writes.
 */
export async function startCluster(options: StartClusterOptions = {}): Promise<LocalCluster> {
  return startOrStop(new LocalCluster(options))
}

/**
 * An in-process cluster with test helpers for connecting clients, producing, reading and waiting.
 */
export class LocalCluster extends Cluster implements TestCluster {
  readonly #clients: Clients = new Clients(this)
  #cachedTopicClient: TopicClient | null = null
  readonly #nodeCount = this.nodeIds.length
  readonly #parts = must(internals.get(this), 'the cluster has no internals')
  #namedFaults: NamedFaults | null = null
  #waitMs: number | null = null
  #waitDeadlineMs = Infinity

  readonly #clusterWaits = new ClusterWaits({
    cluster: this,
    topics: () => this.#topicClient,
    transactions: () => collectTransactions(this.#parts.admin.nodes),
    unconsumed: (group, topic) =>
      this.#parts.groups.lagOf(group, topic, this.#parts.requestFaults.abandonedCommits(group)),
    waitMs: () => this.waitMs,
    events: filter => this.findEvents(filter),
    errors: this.#clients.errors,
    throwIfStopped: () => this.throwIfStopped(),
  })
  readonly until: Until = this.#clusterWaits
  readonly events = {
    all: (filter = {}) => this.findEvents(parseEventFilter('events.all', filter)),
    until: (filter, options) => this.#clusterWaits.event(filter, options),
  } as Events
  readonly requests: Requests = {
    record: () => this.#parts.requestFaults.enable().record(),
    all: selector => this.#parts.requestFaults.enable().logged(selector),
  }

  static {
    withChecks(LocalCluster.prototype)
  }

  constructor(options: StartClusterOptions = {}) {
    super(withTestConfig(options))
    withChecks(this.events, 'events.')
    withChecks(this.requests, 'requests.')
    consumerErrors.set(this, this.#clients.errors)
  }

  get waitMs(): number {
    const leftMs = Math.round(this.#waitDeadlineMs - performance.now())
    const waitMs = this.#waitMs ?? (this.timing === 'kafka' ? kafkaWaitMs : defaultWaitMs)
    return Math.min(waitMs, Math.max(leftMs, waitMsMin))
  }

  set waitMs(waitMs: number) {
    checkArguments('setWaitMs', [waitMs])
    this.#waitMs = waitMs
    this.#waitDeadlineMs = Infinity
  }

  /** Sets a shared deadline for all subsequent waits. `testMs` is the test's remaining time. */
  endWaitsIn(testMs: number): void {
    this.#waitMs = testMs
    this.#waitDeadlineMs = performance.now() + testMs
  }

  /** In the `start` function of `run`, these are the addresses of that application instance. */
  override get brokers(): string[] {
    return instanceBrokers(this.clusterId) ?? super.brokers
  }

  /** Returns the running node. Throws if it is down or does not exist. */
  override node(nodeId: NodeId): RunningNode {
    // The base class returns the node itself, whose components only this project's tests may use.
    const node = super.node(nodeId)
    return { status: () => node.status() }
  }

  get connect(): Connect {
    return this.#clients.connect
  }

  override get timing(): 'fast' | 'kafka' {
    return this.#namedFaults?.needsKafkaTiming ? 'kafka' : super.timing
  }

  get faults(): Faults {
    return (this.#namedFaults ??= new NamedFaults(this, this.#parts))
  }

  get assert(): ClusterAssertions {
    return createAssertions(this, this.#clients.errors)
  }

  holdNext(options: HoldOptions): Hold {
    return this.#parts.requestFaults.enable().holdNext(options)
  }

  cutOff(options: CutOffOptions): Failure {
    return this.#parts.requestFaults.enable().cutOff(options)
  }

  evict(group: string, options?: EvictOptions): Promise<string[]> {
    return evict(this.#parts, group, options)
  }

  moveLeader(topic: string, partition: number, to?: NodeId): Promise<NodeId> {
    return moveLeader(this.#parts, topic, partition, to)
  }

  override async createTopic(options: TopicOptions): Promise<void> {
    const { records = [], ...topic } = options
    const encodedRecords = records.map(encodeRecord)
    await super.createTopic(topic)
    if (encodedRecords.length > 0) await this.#produce(topic.name, encodedRecords)
  }

  produce(topic: string, ...records: readonly NewRecord[]): Promise<StoredRecord[]> {
    return this.#checkAndProduce(topic, records, false)
  }

  async produceAborted(topic: string, ...records: readonly NewRecord[]): Promise<StoredRecord[]> {
    const stored = await this.#checkAndProduce(topic, records, true)
    await this.#clusterWaits.markers(topic, this.waitMs)
    return stored
  }

  async produceTwice(topic: string, ...records: readonly NewRecord[]): Promise<StoredRecord[]> {
    const first = await this.produce(topic, ...records)
    const copies = first.map(({ partition, timestamp }, at) => ({
      ...records[at],
      partition,
      timestamp,
    }))
    return [...first, ...(await this.produce(topic, ...copies))]
  }

  async #checkAndProduce(
    topic: string,
    records: readonly NewRecord[],
    isAborted: boolean,
  ): Promise<StoredRecord[]> {
    const encodedRecords = records.map(encodeRecord)
    this.#requireTopic(topic)
    return encodedRecords.length === 0 ? [] : this.#produce(topic, encodedRecords, isAborted)
  }

  async records<Value = unknown>(
    topic: string,
    options: RecordsOptions = {},
  ): Promise<StoredRecord<Value>[]> {
    const { isolation, timeoutMs: explicitTimeoutMs } = options
    this.#requireTopic(topic)
    // Wait for pending transaction markers, so that committed records are visible.
    await this.#clusterWaits.markers(topic, explicitTimeoutMs ?? this.waitMs)
    const timeoutMs = explicitTimeoutMs ?? this.waitMs
    const deadlineMs = performance.now() + timeoutMs
    const reading = this.#topicClient.read(topic, deadlineMs, isolation !== 'read_uncommitted')
    const expected = `the records of topic ${topic}`
    // Await the response until the deadline, and add the cluster's state to any error.
    const found = await this.#clusterWaits.answer(reading, {
      expected,
      timeoutMs,
      deadlineMs,
    })
    return found.map(toStored<Value>)
  }

  /**
   * False if `reset` cannot restore the cluster: the nodes or voters have changed, all nodes are
   * down, or a test's client is still connected and could keep joining groups and creating topics.
   */
  get isAsStarted(): boolean {
    const nodes = this.#parts.admin.nodes.all
    return (
      nodes.every(({ connectionCount }) => connectionCount === 0) &&
      nodes.length === this.#nodeCount &&
      nodes.some(({ node }) => node?.raft.status.voters.length === nodes.length)
    )
  }

  /**
   * Closes the clients from `connect`, which could otherwise keep joining groups and creating
   * topics during a reset.
   */
  protected override async closeClients(): Promise<void> {
    await (this.#namedFaults?.cancel(() => this.disconnect()) ?? this.disconnect())
  }

  /**
   * Stops one node or, without an ID, closes the clients from `connect` and stops the whole
   * cluster.
   */
  override async stop(nodeId?: number): Promise<void> {
    // Stopping the whole cluster cancels the pending `until` calls.
    if (nodeId === undefined) this.#clusterWaits.stopped()
    await super.stop(nodeId)
  }

  /** Closes the clients created by `connect`. The cluster keeps running. */
  async disconnect(): Promise<void> {
    const topics = this.#cachedTopicClient
    this.#cachedTopicClient = null
    await Promise.all([this.#clients.close(), topics?.close()])
  }

  async #produce(
    topic: string,
    encodedRecords: ReturnType<typeof encodeRecord>[],
    isAborted = false,
  ): Promise<StoredRecord[]> {
    if (this.#namedFaults !== null) await this.#namedFaults.beforeInput(topic, encodedRecords)
    const timeoutMs = this.waitMs
    let batches = 0
    const producing = this.#topicClient.produce(topic, encodedRecords, {
      nowMs: this.clock.nowMs(),
      timeoutMs,
      isAborted,
      onStored: () => batches++,
    })
    const stored = await this.#clusterWaits.answer(producing, {
      expected: `topic ${topic} to store ${formatCount(encodedRecords.length, 'record')}`,
      timeoutMs,
      deadlineMs: performance.now() + timeoutMs,
      progress: () => batches,
    })
    return stored.map(toStored)
  }

  get #topicClient(): TopicClient {
    this.throwIfStopped()
    this.#cachedTopicClient ??= new TopicClient({
      bootstrapServers: super.brokers.join(','),
      clientId: this.ownClientId,
      timeoutMs: this.waitMs,
      login: this.credentials(),
      dial: this.#parts.dial,
    })
    return this.#cachedTopicClient
  }

  #requireTopic(topic: string): void {
    const names = this.topicNames()
    // Internal topics are not listed, but can be read.
    if (names.includes(topic) || topic.startsWith('__') || topic === this.schemasTopic) return
    throw new ClusterError('BAD_CONFIG', `there is no topic ${topic}; ${listNames('topic', names)}`)
  }
}
