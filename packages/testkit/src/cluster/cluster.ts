import { ClusterError, LogLevels, randomUuid } from '@trimaran/common'
import type { ClusterEvent, LogEvent, NodeId } from '@trimaran/common'
import { storedClusterId } from '@trimaran/config/data-directory'
import type { VoterAddress } from '@trimaran/config/listeners'
import { Settings } from '@trimaran/metadata'
import type { ClusterNode } from '@trimaran/server/node'
import { openLogger } from '@trimaran/runtime/logger'
import { systemRandom } from '@trimaran/runtime/random'
import { type Credentials, buildCredentials } from '@trimaran/local-cluster/secure/credentials'
import { adminUserName } from '@trimaran/local-cluster/secure/users'
import type { KillOptions } from './fault-api.ts'
import type { FailNextOptions } from './requests/fail-next-rule.ts'
import { badConfig } from '../support/arguments.ts'
import { AccessControl } from './access-control.ts'
import { Admin } from './admin.ts'
import { withChecks } from './api/checks.ts'
import { clockControls } from './clock-controls.ts'
import { ClusterClock } from './cluster-clock.ts'
import { SchemaRegistry } from './schema-registry.ts'
import { type EventFilter, EventLog } from './event-log.ts'
import type { ClusterReport } from './explain.ts'
import { explain } from '../diagnostics.lazy.ts'
import { internals } from './internals.ts'
import { requireRunningTimers } from './fake-timers.ts'
import { warnIfNotStopped } from './unstopped-warning.ts'
import { Groups } from './groups.ts'
import { LinkFaults } from './link-faults.ts'
import { logDirControls } from './log-dir-controls.ts'
import { NodeHandle, type NodeContext } from './node-handle.ts'
import { dataDirectoryOf, nodeConfig } from './node-config.ts'
import { NodeHandles } from './node-handles.ts'
import { checkStartOptions } from './start-options.ts'
import type { ConfigValues, NewTopicOptions, OneWayCut, StartClusterOptions } from './options.ts'
import { partitionSides } from './partition-sides.ts'
import { SecurityFailures } from './security-failures.ts'
import { type Failure, RequestFaults } from './request-faults.ts'
import { testkitClientId } from './client-id.ts'
import type { User } from './security.ts'
import { ClusterSecurity } from '../security.lazy.ts'
import { DynamicConfigs } from './dynamic-configs.ts'
import { awaitIdle } from './await-idle.ts'
import { createBucket } from '../tiering.lazy.ts'
import type { RunningNode } from './test-cluster.ts'
import { Topics } from './topics.ts'
import { endTransactions, isTransactionalId, transactionCoordinatorOf } from './transactions.ts'
import { LogMaintenance } from './log-maintenance.ts'
import { addVoter, removeVoter } from './voters.ts'
import { stoppedError, Waits } from './waits.ts'
import { realClock } from '../support/real-clock.ts'

/** An in-process cluster for tests, with fault injection and state inspection. */
export class Cluster implements AsyncDisposable {
  readonly #options: StartClusterOptions
  readonly #logEvent: LogEvent
  readonly #clusterId: string
  readonly #clock = new ClusterClock()
  readonly #linkFaults = new LinkFaults(this.#clock)
  readonly #requestFaults = new RequestFaults(this.#clock, nodeId => void this.#nodes.get(nodeId))
  readonly #context: NodeContext
  readonly #nodes = new NodeHandles(this.#linkFaults)
  readonly #waits = new Waits(() => String(this.explain()))
  readonly #admin = new Admin(this.#nodes, this.#waits)
  readonly #topics = new Topics(this.#admin)
  readonly #groups = new Groups(this.#nodes, this.#waits)
  readonly #registry = new SchemaRegistry(this.#nodes, this.#waits)
  readonly #dynamicConfigs = new DynamicConfigs(this.#admin)
  readonly #security: ClusterSecurity | null
  readonly #accessControl = new AccessControl(this.#admin)
  readonly #securityFailures = new SecurityFailures()
  readonly #events = new EventLog()
  readonly #maintenance = new LogMaintenance(this.#admin, this.#topics)
  /** The initial voters of the quorum. */
  readonly #initialVoterIds: readonly NodeId[]
  #cancelStopWarning: () => void = () => {}
  #starting: Promise<void> | null = null
  #stopping: Promise<void> | null = null

  static {
    withChecks(Cluster.prototype)
  }

  constructor(options: StartClusterOptions) {
    withChecks(this.clock, 'clock.')
    withChecks(this.logDirs, 'logDirs.')
    checkStartOptions(options)
    const { directory, inMemory = true, nodes: count = 3, security = false } = options
    this.#options = options
    const secured =
      security === false ? null : new ClusterSecurity(security === true ? {} : security)
    this.#security = secured
    const random = systemRandom()
    const stored = directory === undefined ? null : storedClusterId(dataDirectoryOf(directory, 1))
    this.#clusterId = stored ?? randomUuid(random)
    const { logEvent } = openLogger({ level: 'trace', base: {}, isLazy: true })
    const logLevel = options.logLevel ?? 'silent'
    this.#logEvent = new LogLevels(logLevel).filter(logEvent)
    internals.set(this, {
      admin: this.#admin,
      groups: this.#groups,
      topics: this.#topics,
      requestFaults: this.#requestFaults,
      dynamicConfigs: this.#dynamicConfigs,
      cancelUnstoppedWarning: () => this.#cancelStopWarning(),
    })
    this.#context = {
      clusterId: this.#clusterId,
      hasConsole: options.console === true,
      objectStore: options.tieredStorage ? createBucket(options) : undefined,
      clock: this.#clock,
      random,
      logLevel,
      openLog: levels => this.#securityFailures.wrapLogger(levels.filter(logEvent)),
      onEvent: this.#events.add,
      links: this.#linkFaults,
      requests: this.#requestFaults,
      onFatalError: (nodeId: NodeId, error: unknown) => this.#onNodeFailed(nodeId, error),
    }
    for (let nodeId = 1; nodeId <= count; nodeId++) {
      const config = nodeConfig(nodeId, { ...options, nodes: count, secured }, this.#logEvent)
      this.#nodes.add(new NodeHandle(nodeId, config, inMemory, this.#context))
    }
    this.#initialVoterIds = this.nodeIds
  }

  get nodeIds(): readonly NodeId[] {
    return this.#nodes.ids
  }

  get clusterId(): string {
    return this.#clusterId
  }

  /** Whether crashes and clients have Kafka's timing. See the option `timing`. */
  get timing(): 'fast' | 'kafka' {
    return this.#options.timing ?? 'fast'
  }

  /** The client ID of the test kit's internal clients, which `failNext` ignores. */
  protected get ownClientId(): string {
    return testkitClientId
  }

  /** Runs at the beginning of `reset` and `stop`, while the nodes still serve clients. */
  protected async closeClients(): Promise<void> {}

  protected get schemasTopic(): string | null {
    return this.#nodes.schemasTopic
  }

  protected throwIfStopped(): void {
    this.#waits.throwIfStopped()
  }

  /** Nodes can restart after `stop`, but not during it, because they would outlive the cluster. */
  #prepareToStart(): void {
    if (this.#stopping !== null) throw stoppedError()
    this.#waits.onRestarted()
  }

  /** The events since the start or the last `reset`. */
  protected findEvents(filter: EventFilter): ClusterEvent[] {
    return this.#events.find(filter)
  }

  /**
   * The client addresses of all nodes, including stopped ones, in the form that kafkajs expects:
   * `['127.0.0.1:9092', …]`.
   */
  get brokers(): string[] {
    return this.#nodes.all.map(({ address }) => address)
  }

  /** The same addresses as a comma-separated string, for `bootstrap.servers`. */
  get bootstrapServers(): string {
    return this.brokers.join(',')
  }

  /** The first running node's console URL, without a trailing slash. Requires `console: true`. */
  get consoleUrl(): string {
    return this.#nodes.consoleOf().url
  }

  /**
   * Returns a URL that logs a browser in to a node's console. With `security`, it opens the login
   * form.
   */
  consoleLink(nodeId?: NodeId): string {
    return this.#nodes.consoleOf(nodeId).link
  }

  /**
   * The schema registry's URL. It forwards each connection to a running node, so it keeps working
   * when a node is killed. Requires `registry: true`.
   */
  get registryUrl(): string {
    return this.#registry.url
  }

  /** The schema registry URLs of all nodes, including stopped ones. Restarts do not change them. */
  get registryUrls(): string[] {
    return this.#registry.urls
  }

  /**
   * Returns a user's credentials (`admin` by default), with ready-made configs for common clients.
   * A cluster without `security` has no users, and its configs are empty.
   */
  credentials(user?: User): Credentials {
    if (this.#security !== null)
      return buildCredentials(
        this.#security.credentialsOf(user ?? adminUserName, this.#clock.wallMs()),
      )
    if (user !== undefined)
      throw badConfig('login', ['this cluster has no users; start it with { security: true }'])
    return buildCredentials({ protocol: 'PLAINTEXT' })
  }

  /**
   * Starts the cluster. All ports are bound first, because each node needs the addresses of the
   * others.
   */
  async start(): Promise<void> {
    this.#prepareToStart()
    if (this.#nodes.all.some(({ node }) => node === null))
      this.#starting ??= this.#start().finally(() => (this.#starting = null))
    await this.#starting
  }

  async #start(): Promise<void> {
    // SCRAM keys are derived on the thread pool while the nodes start.
    const grants = this.#security?.grants()
    await requireRunningTimers()
    this.throwIfStopped()
    const nodes = this.#nodes.all
    const opened = await Promise.allSettled(nodes.map(handle => handle.open()))
    // Wait for all nodes before throwing. One that finished opening after cleanup would leak its
    // ports.
    const failed = opened.find(each => each.status === 'rejected')
    if (failed !== undefined) throw failed.reason
    for (const handle of nodes) handle.start(this.#votersFor(handle.nodeId))
    await this.#admin.awaitAllUnfenced('the cluster did not start')
    await this.#registry.open(this.#logEvent)
    this.#dynamicConfigs.saveInitialState()
    await this.#accessControl.initialize(this.#security?.userNames ?? [], await grants)
    this.#clearEvents()
    this.throwIfStopped()
    this.#cancelStopWarning = warnIfNotStopped(this.brokers)
  }

  /** Returns the running node. Throws if it is down or does not exist. */
  node(nodeId: NodeId): RunningNode {
    return this.#runningNode(nodeId)
  }

  #runningNode(nodeId: NodeId): ClusterNode {
    const { node } = this.#nodes.get(nodeId)
    if (node === null) throw new ClusterError('RPC_UNAVAILABLE', `node ${nodeId} is not running`)
    return node
  }

  // Node lifecycle

  /**
   * Kills a node like `kill -9`: no controlled shutdown and no flush. The other nodes see its
   * connections break, at once or after `detectAfterMs`.
   */
  async kill(nodeId: NodeId, { detectAfterMs }: KillOptions = {}): Promise<void> {
    const handle = this.#nodes.get(nodeId)
    const sessionMs = new Settings(handle.properties).number('broker.session.timeout.ms')
    if (detectAfterMs !== undefined && detectAfterMs > sessionMs)
      throw badConfig('kill', [
        `detectAfterMs must be from 0 to broker.session.timeout.ms (${sessionMs}), got ${detectAfterMs}`,
      ])
    await handle.kill(detectAfterMs ?? (this.timing === 'kafka' ? Infinity : 0))
    await this.#registry.whenDrained()
  }

  /**
   * Restarts a node on the same ports and with its existing data. A running node is shut down
   * gracefully first. Resolves when the node is unfenced. In a network partition or without a
   * quorum, that depends on the caller's next step, so it resolves once the node is running.
   */
  async restart(nodeId: NodeId): Promise<void> {
    const handle = this.#nodes.get(nodeId)
    this.#prepareToStart()
    await handle.restart(() => this.#votersFor(nodeId))
    // A node can be restarted after the whole cluster has stopped.
    if (handle.registry !== null) await this.#registry.open(this.#logEvent)
    if (this.#nodes.canRejoin(nodeId))
      await this.#admin.awaitRejoined(this.#runningNode(nodeId), nodeId)
  }

  /**
   * Adds a node as a broker and quorum observer. It discovers the cluster through the bootstrap
   * nodes listed in `contacts`. Resolves with its ID when it is ready.
   */
  async addNode(contacts: readonly NodeId[] = this.nodeIds): Promise<NodeId> {
    const nodeId = Math.max(...this.nodeIds) + 1
    const bootstrapServers = this.#nodes.formatBootstrapServers(contacts)
    const options = {
      ...this.#options,
      nodes: this.#initialVoterIds.length,
      secured: this.#security,
    }
    const config = nodeConfig(nodeId, options, this.#logEvent, bootstrapServers)
    const isInMemory = this.#options.inMemory ?? true
    this.#nodes.add(new NodeHandle(nodeId, config, isInMemory, this.#context))
    await this.restart(nodeId)
    return nodeId
  }

  /** Adds a node to the quorum's voters (KIP-853). Resolves when the change is committed. */
  async addVoter(nodeId: NodeId): Promise<void> {
    await addVoter(this.#admin, nodeId)
  }

  /**
   * Removes a voter from the quorum, whether or not it is running. A running node becomes an
   * observer.
   */
  async removeVoter(nodeId: NodeId): Promise<void> {
    await removeVoter(this.#admin, nodeId)
  }

  /**
   * Pauses a node like SIGSTOP: its sockets stay open but unresponsive, and its timers do not fire.
   * The clock keeps running.
   */
  pause(nodeId: NodeId): void {
    const handle = this.#nodes.get(nodeId)
    if (handle.node === null) throw new ClusterError('RPC_UNAVAILABLE', `node ${nodeId} is down`)
    handle.pause()
  }

  /** Resumes a node like SIGCONT. It then processes everything sent to it during the pause. */
  resume(nodeId: NodeId): void {
    this.#nodes.get(nodeId).resume()
  }

  /**
   * Stops a node like SIGTERM, with a controlled shutdown that transfers leadership. Without an ID,
   * stops the whole cluster.
   */
  async stop(nodeId?: NodeId): Promise<void> {
    if (nodeId !== undefined) await this.#nodes.get(nodeId).shutdown()
    else await (this.#stopping ??= this.#stopAll().finally(() => (this.#stopping = null)))
    await this.#registry.whenDrained()
  }

  async #stopAll(): Promise<void> {
    this.#cancelStopWarning()
    this.#waits.onStopped()
    await this.closeClients()
    await this.#registry.close()
    this.#requestFaults.cancelAll()
    const isOnDisk = this.#options.inMemory === false
    await Promise.all(
      this.#nodes.all.map(async handle => {
        handle.resume()
        handle.portReservations.close()
        if (isOnDisk) await handle.shutdown({ handOver: false })
        else await handle.kill()
        this.#linkFaults.revealCrash(handle.nodeId)
      }),
    )
  }

  /**
   * Restores the cluster to a clean state for the next test. It heals network partitions, resumes
   * paused nodes and starts stopped ones. It reverts `failNext`, `logDirs.fail`, `clock.jump` and
   * changes to configs, ACLs, users and quotas. It aborts open transactions, and deletes all
   * topics, groups and schemas. On a healthy cluster this takes a few milliseconds.
   */
  async reset(): Promise<void> {
    this.#prepareToStart()
    await this.closeClients()
    this.throwIfStopped()
    this.#requestFaults.cancelAll()
    // A test that resets its cluster has cancelled the faults itself.
    this.#requestFaults.takeUnfired()
    this.#clock.jump(realClock.wallMs())
    this.heal()
    await Promise.all(this.#nodes.all.map(handle => handle.clearFaults()))
    this.throwIfStopped()
    const down = this.#nodes.all.filter(({ node }) => node === null)
    await Promise.all(down.map(({ nodeId }) => this.restart(nodeId)))
    await this.#admin.awaitAllUnfenced('not all nodes rejoined the cluster')
    await this.#dynamicConfigs.restore()
    await this.#accessControl.restore()
    await endTransactions(this.#nodes, this.#waits)
    await this.#groups.deleteAll()
    await this.#topics.deleteAll()
    await this.#registry.clear()
    this.#securityFailures.clear()
    this.#clearEvents()
  }

  #clearEvents(): void {
    this.#events.clear(this.#nodes.image?.endOffset ?? 0)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }

  /** Lists, fails, repairs and replaces the log directories of a node. */
  readonly logDirs = logDirControls(this.#admin, nodeId => this.restart(nodeId))

  // Network faults

  /**
   * Creates a network partition between the given groups of nodes, or between a single group and
   * all other nodes. Traffic across it is silently dropped. Clients can still reach every node.
   * Partitions accumulate until `heal`.
   */
  partition(...groups: readonly (readonly NodeId[])[]): void {
    const sides = partitionSides(this.#nodes, groups)
    for (const from of sides)
      for (const to of sides) if (from !== to) this.partitionOneWay({ from, to })
  }

  /** Drops traffic from the nodes in `from` to those in `to`. The other direction still works. */
  partitionOneWay({ from, to }: OneWayCut): void {
    for (const nodeId of [...from, ...to]) this.#nodes.get(nodeId)
    for (const sender of from) for (const receiver of to) this.#linkFaults.block(sender, receiver)
  }

  /** Removes all network partitions, and ends `cutOff`. Nodes retry lost requests immediately. */
  heal(): void {
    this.#linkFaults.heal()
    this.#requestFaults.interceptor?.heal()
  }

  // Request faults

  /**
   * Fails the next requests of an API with an error, without executing them. The response matches
   * Kafka's, with errors per topic and partition where the API has them. With `after: 'stored'`,
   * the requests are executed and their responses are dropped. With `delayMs`, the responses are
   * delayed.
   */
  failNext(options: FailNextOptions): Failure {
    return this.#requestFaults.enable().failNext(options)
  }

  // Time

  /**
   * The clock shared by all nodes. `advance` moves it in small steps and lets the nodes exchange
   * messages in between, so only the sessions of unresponsive nodes expire.
   */
  readonly clock = clockControls(this.#clock, this.#waits, this.#maintenance, () =>
    awaitIdle(this.#nodes, this.#linkFaults, this.#clock),
  )

  // State inspection

  /**
   * Returns a partition's leader according to the node with the newest metadata, or null if there
   * is no leader or it is down.
   */
  leaderOf(topic: string, partition: number): NodeId | null {
    return this.#nodes.leaderOf(topic, partition)
  }

  /** Returns the active controller, or null. Among several claimants, the newest epoch wins. */
  controller(): NodeId | null {
    return this.#nodes.controller
  }

  /**
   * Describes the cluster: leaders, node states, network partitions, ISRs, open transactions and
   * recent events. Use the result's fields in assertions, or convert it to a string for a readable
   * report.
   */
  explain(): ClusterReport {
    return explain({
      clusterId: this.#clusterId,
      controller: this.controller(),
      nodes: this.#nodes,
      cuts: this.#linkFaults.blockedLinks,
      requests: this.#requestFaults,
      refusals: this.#securityFailures.all,
      events: this.#events.find(),
      clockAheadMs: this.#clock.aheadMs,
    })
  }

  // Topics and groups

  /**
   * Creates a topic. Resolves when the topic has propagated to every node that is connected to the
   * controller.
   */
  async createTopic(options: NewTopicOptions): Promise<void> {
    await this.#topics.create(options)
  }

  /**
   * Deletes a topic. Resolves when the deletion has propagated to every node that is connected to
   * the controller.
   */
  async deleteTopic(name: string): Promise<void> {
    await this.#topics.delete(name)
  }

  /**
   * Compacts every replica of a topic now, including the active segment. Resolves when consumers
   * see only the latest value of each key.
   */
  async compact(topic: string): Promise<void> {
    await this.#maintenance.compact(topic)
  }

  /**
   * Deletes every record outside `retention.ms` and `retention.bytes`, using the cluster's clock.
   * Unlike normal retention, it is not limited to whole segments.
   */
  async expire(topic: string): Promise<void> {
    await this.#maintenance.expire(topic)
  }

  /** Returns the sorted names of all topics except internal ones and the schema registry's. */
  topicNames(): string[] {
    return this.#topics.names
  }

  /** Returns the sorted IDs of all groups that have members or committed offsets. */
  groupIds(): string[] {
    return this.#groups.ids
  }

  /**
   * Returns the coordinator of a group, which need not exist yet. Returns null if that node is
   * down, or before any group exists. Throws for a transactional ID that is not also a group ID.
   */
  coordinatorOf(group: string): NodeId | null {
    if (isTransactionalId(this.#nodes, group) && this.#groups.isUnknown(group))
      throw badConfig('coordinatorOf', [
        `'${group}' is a transactional ID, not a group; use transactionCoordinatorOf`,
      ])
    return this.#groups.coordinatorOf(group)
  }

  /**
   * Returns the coordinator of a transactional ID, which need not exist yet. Returns null if that
   * node is down, or before any transactional producer exists.
   */
  transactionCoordinatorOf(transactionalId: string): NodeId | null {
    return transactionCoordinatorOf(this.#nodes, transactionalId)
  }

  /** Returns the group's member count, as reported by its coordinator. */
  membersOf(group: string): number {
    return this.#groups.membersOf(group)
  }

  /**
   * Returns the number of records that the group has not yet committed or acknowledged, in one
   * topic or in all of its topics. Returns `Infinity` if the lag is unknown: the coordinator or a
   * leader is down, the topic does not exist, or the group has no offsets or subscriptions yet.
   */
  lagOf(group: string, topic?: string): number {
    return this.#groups.lagOf(group, topic)
  }

  /**
   * Sets configs of a consumer group or share group, which need not exist yet. Resolves when they
   * have propagated to the nodes.
   */
  configureGroup(group: string, settings: ConfigValues): Promise<void> {
    return this.#dynamicConfigs.configureGroup(group, settings)
  }

  /** Deletes a group and its offsets, removing its members first. */
  async deleteGroup(group: string): Promise<void> {
    await this.#groups.delete(group)
  }

  /** Returns the static voter list. A node added later has none, and uses bootstrap servers. */
  #votersFor(id: NodeId): VoterAddress[] {
    return this.#initialVoterIds.includes(id)
      ? this.#nodes.voterAddressesOf(this.#initialVoterIds)
      : []
  }

  /** Kills a node that hit a fatal error, and rejects all pending waits. */
  #onNodeFailed(nodeId: NodeId, error: unknown): void {
    this.#logEvent('error', 'node failed', { nodeId, err: error })
    void this.kill(nodeId)
    this.#waits.onNodeCrashed(nodeId, error)
  }
}
