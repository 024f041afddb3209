import {
  ClusterError,
  type ClusterEvent,
  type LogEvent,
  type NodeId,
  randomUuid,
} from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import { storedClusterId } from '@trimaran/config/data-directory'
import type { VoterAddress } from '@trimaran/config/listeners'
import type { ClusterNode } from '@trimaran/server/node'
import { systemClock } from '@trimaran/runtime/clock'
import { openLogger } from '@trimaran/runtime/logger'
import { systemRandom } from '@trimaran/runtime/random'
import { type Credentials, credentialsOf } from '@trimaran/local-cluster/secure/credentials'
import { administrator } from '@trimaran/local-cluster/secure/users'
import { warn, warnOfExtraArguments } from '../warnings.ts'
import { Access } from './access.ts'
import { Admin } from './admin.ts'
import { argumentCounts } from './argument-counts.ts'
import { ClusterClock } from './cluster-clock.ts'
import { type EventFilter, EventLog } from './event-log.ts'
import { type ClusterReport, explain } from './explain.ts'
import { failingRule, type FailNextOptions } from './failing-rule.ts'
import { timersMove } from './fake-timers.ts'
import { watchForgotten } from './forgotten.ts'
import { Groups } from './groups.ts'
import { LinkFaults } from './link-faults.ts'
import { Member, type MemberContext } from './member.ts'
import { dataDirectoryOf, loopbackHost, memberConfig } from './member-config.ts'
import { Members } from './members.ts'
import {
  checkContacts,
  checkCut,
  checkDate,
  checkGroupsOfNodes,
  checkLeaderOf,
  checkName,
  checkNewTopic,
  checkStart,
} from './option-rules.ts'
import type { ConfigValues, NewTopicOptions, OneWayCut, StartClusterOptions } from './options.ts'
import { Refusals } from './refusals.ts'
import { type Failure, RequestFaults, testkitClientId } from './request-faults.ts'
import { ClusterSecurity, type User } from './security.ts'
import { Settings } from './settings.ts'
import { Topics } from './topics.ts'
import { endTransactions, isTransactionalId, transactionCoordinatorOf } from './transactions.ts'
import { Maintenance } from './maintenance.ts'
import { addVoter, removeVoter } from './voters.ts'
import { stoppedError, Waits } from './waits.ts'

/** A step of the clock has settled after so many turns of the event loop without a frame or a write under way. */
const quietTurnsMin = 3
/** A step of the clock waits for frames no longer than this, since some never arrive. */
const settleMsMax = 100

/**
 * Starts a real cluster in this process, with sockets, quorum and logs for each node. Resolves when it takes records.
 */
export async function startCluster(options: StartClusterOptions = {}): Promise<Cluster> {
  const cluster = new Cluster(options)
  try {
    await cluster.start()
    return cluster
  } catch (error) {
    await cluster.stop()
    throw error
  }
}

/** A running cluster for tests: it can be used, made to fail, and examined. */
export class Cluster implements AsyncDisposable {
  readonly #options: StartClusterOptions
  readonly #logEvent: LogEvent
  readonly #clusterId: string
  readonly #clock = new ClusterClock()
  readonly #links = new LinkFaults()
  readonly #requests: RequestFaults
  readonly #context: MemberContext
  readonly #members = new Members(this.#links)
  readonly #waits = new Waits(() => String(this.explain()))
  readonly #admin = new Admin(this.#members, this.#waits)
  readonly #topics = new Topics(this.#admin)
  readonly #groups = new Groups(this.#members, this.#waits)
  readonly #settings = new Settings(this.#admin)
  readonly #security: ClusterSecurity | null
  readonly #access = new Access(this.#admin)
  readonly #refusals = new Refusals()
  readonly #events = new EventLog()
  readonly #maintenance = new Maintenance(this.#admin, this.#topics)
  /** The voters that the quorum began with. */
  readonly #founderIds: readonly NodeId[]
  #endWatch: () => void = () => {}
  #starting: Promise<void> | null = null
  #stopping: Promise<void> | null = null

  static {
    warnOfExtraArguments(Cluster.prototype, argumentCounts)
  }

  constructor(options: StartClusterOptions) {
    warnOfExtraArguments(this.clock, { advance: 1, jump: 1, nowMs: 0 }, 'clock.')
    checkStart(options)
    const { directory, inMemory = true, nodes: count = 3, security = false } = options
    this.#options = options
    const secured =
      security === false ? null : new ClusterSecurity(security === true ? {} : security)
    this.#security = secured
    const random = systemRandom()
    const stored = directory === undefined ? null : storedClusterId(dataDirectoryOf(directory, 1))
    this.#clusterId = stored ?? randomUuid(random)
    this.#logEvent = openLogger({ level: options.logLevel ?? 'silent', base: {} }).logEvent
    this.#requests = new RequestFaults(this.#clock)
    this.#context = {
      clusterId: this.#clusterId,
      hasConsole: options.console === true,
      clock: this.#clock,
      random,
      logEvent: this.#refusals.watching(this.#logEvent),
      onEvent: this.#events.add,
      links: this.#links,
      requests: this.#requests,
      failed: (nodeId: NodeId, error: unknown) => this.#failed(nodeId, error),
    }
    for (let nodeId = 1; nodeId <= count; nodeId++) {
      const config = memberConfig(nodeId, { ...options, nodes: count, secured }, this.#logEvent)
      this.#members.add(new Member(nodeId, config, inMemory, this.#context))
    }
    this.#founderIds = this.nodeIds
  }

  get nodeIds(): readonly NodeId[] {
    return this.#members.ids
  }

  get clusterId(): string {
    return this.#clusterId
  }

  /** The client id of the cluster's own clients, whose requests `failNext` lets pass. */
  protected get ownClientId(): string {
    return testkitClientId
  }

  /** Runs at the beginning of `reset` and `stop`, while the nodes still serve clients. */
  protected async closeClients(): Promise<void> {}

  protected throwIfStopped(): void {
    this.#waits.throwIfStopped()
  }

  /** Nodes may start again after `stop`, but not during it: they would outlive the cluster. */
  #prepareToStart(): void {
    if (this.#stopping !== null) throw stoppedError()
    this.#waits.restarted()
  }

  /** The events since the start or the last `reset`. */
  protected findEvents(filter: EventFilter): ClusterEvent[] {
    return this.#events.find(filter)
  }

  /** Client addresses of all nodes, dead ones included, as kafkajs and others want them: `['127.0.0.1:9092', …]`. */
  get brokers(): string[] {
    return this.#members.all.map(({ address }) => address)
  }

  /** The same addresses in one string, as Kafka's own tools want them. */
  get bootstrapServers(): string {
    return this.brokers.join(',')
  }

  /** The address of the console on the first node that runs, without a slash at its end. It needs `console: true`. */
  get consoleUrl(): string {
    return this.#members.consoleOf().url
  }

  /** Returns an address that logs one browser in to a node's console. With `security` it leads to the form. */
  consoleLink(nodeId?: NodeId): string {
    return this.#members.consoleOf(nodeId).link
  }

  /**
   * Returns what a client needs to log in as a user, by default as `admin`, and the same as settings of the usual
   * clients. They are empty for a cluster without `security`.
   */
  credentials(user?: User): Credentials {
    if (this.#security !== null)
      return credentialsOf(this.#security.loginOf(user ?? administrator, this.#clock.wallMs()))
    if (user !== undefined) warn('nobody logs in to this cluster; start it with { security: true }')
    return credentialsOf({ protocol: 'PLAINTEXT' })
  }

  /** Opens the ports of all nodes before it starts them, since each node must know all ports. */
  async start(): Promise<void> {
    this.#prepareToStart()
    if (this.#members.all.some(({ node }) => node === null))
      this.#starting ??= this.#start().finally(() => (this.#starting = null))
    await this.#starting
  }

  async #start(): Promise<void> {
    // Other threads salt the passwords while the nodes start.
    const grants = this.#security?.grants()
    await timersMove()
    this.throwIfStopped()
    const members = this.#members.all
    const opened = await Promise.allSettled(members.map(member => member.open()))
    // Wait for all of them first: a member that opens after the cluster was given up would stay open.
    const failed = opened.find(each => each.status === 'rejected')
    if (failed !== undefined) throw failed.reason
    for (const member of members) member.start(this.#votersFor(member.nodeId))
    await this.#allUnfenced('the cluster did not come up')
    this.#settings.remember()
    await this.#access.begin(this.#security?.userNames ?? [], await grants)
    this.#forgetEvents()
    this.throwIfStopped()
    this.#endWatch = watchForgotten(this.brokers)
  }

  #allUnfenced(what: string): Promise<unknown> {
    const brokerCount = this.nodeIds.length
    const isComplete = (image: Image): boolean => unfencedCount(image) >= brokerCount
    const members = this.#members
    const waits = members.live.map(node => members.of(node).unlessDown(node.whenImage(isComplete)))
    return this.#waits.for(Promise.all(waits), what)
  }

  /** Returns the running node. Throws if it is down or does not exist. */
  node(nodeId: NodeId): ClusterNode {
    const { node } = this.#members.get(nodeId)
    if (node === null) throw new ClusterError('RPC_UNAVAILABLE', `node ${nodeId} is not running`)
    return node
  }

  // The methods below start, stop and pause nodes.

  /** Kills a node as `kill -9` does: it says and flushes nothing, and the others notice their broken connections. */
  async kill(nodeId: NodeId): Promise<void> {
    await this.#members.get(nodeId).kill()
  }

  /**
   * Starts a killed or stopped node again, on the same ports and with what its disk kept. A running node is stopped in
   * order first. Resolves when the cluster has taken the node back. A node with a cut link may not get there, so the
   * wait ends when it runs.
   */
  async restart(nodeId: NodeId): Promise<void> {
    const member = this.#members.get(nodeId)
    this.#prepareToStart()
    await member.restart(() => this.#votersFor(nodeId))
    if (this.#links.cuts.some(({ from, to }) => from === nodeId || to === nodeId)) return
    await this.#waits.for(
      member.unlessDown(
        this.node(nodeId).whenImage(image => image.brokers.get(nodeId)?.fenced === false),
      ),
      `node ${nodeId} did not come back (${this.#members.downText})`,
    )
  }

  /**
   * Adds a node: a broker like the others, and an observer of the quorum. It is given the addresses of `contacts` and
   * finds the rest by itself. Resolves with its id when it serves.
   */
  async addNode(contacts: readonly NodeId[] = this.nodeIds): Promise<NodeId> {
    checkContacts(contacts)
    const nodeId = Math.max(...this.nodeIds) + 1
    const others = contacts
      // A node that a concurrent call is adding has no port yet.
      .filter(id => this.#members.get(id).ports.node !== 0)
      .map(id => `${loopbackHost}:${this.#members.get(id).ports.node}`)
      .join(',')
    const options = { ...this.#options, nodes: this.#founderIds.length, secured: this.#security }
    const config = memberConfig(nodeId, options, this.#logEvent, others)
    const isInMemory = this.#options.inMemory ?? true
    this.#members.add(new Member(nodeId, config, isInMemory, this.#context))
    await this.restart(nodeId)
    return nodeId
  }

  /** Makes a node a voter of the quorum (KIP-853). Resolves when that is committed. */
  async addVoter(nodeId: NodeId): Promise<void> {
    await addVoter(this.#admin, nodeId)
  }

  /** Takes a voter out of the quorum, dead or alive; a running one goes on as an observer. */
  async removeVoter(nodeId: NodeId): Promise<void> {
    await removeVoter(this.#admin, nodeId)
  }

  /** Pauses a node as SIGSTOP does: its sockets stay open and silent, and its timers do not fire. Time goes on. */
  pause(nodeId: NodeId): void {
    const member = this.#members.get(nodeId)
    if (member.node === null) throw new ClusterError('RPC_UNAVAILABLE', `node ${nodeId} is down`)
    member.pause()
  }

  /** Resumes a node as SIGCONT does: it goes on where it was, with everything that was sent to it meanwhile. */
  resume(nodeId: NodeId): void {
    this.#members.get(nodeId).resume()
  }

  /** Stops a node as SIGTERM does: it hands over its leaderships and leaves. Without an id, stops the whole cluster. */
  async stop(nodeId?: NodeId): Promise<void> {
    if (nodeId !== undefined) return this.#members.get(nodeId).shutdown()
    await (this.#stopping ??= this.#stopAll().finally(() => (this.#stopping = null)))
  }

  async #stopAll(): Promise<void> {
    this.#endWatch()
    this.#waits.stopped()
    await this.closeClients()
    this.#requests.cancelAll()
    const isOnDisk = this.#options.inMemory === false
    await Promise.all(
      this.#members.all.map(async member => {
        member.resume()
        if (isOnDisk) await member.shutdown({ handOver: false })
        else await member.kill()
      }),
    )
  }

  /**
   * Makes the cluster as new for the next test. It heals links, resumes paused nodes, starts those that are down,
   * undoes `failNext`, `clock.jump` and changes of settings, ACLs, users and quotas, aborts open transactions, and
   * removes all topics and groups. If nothing was broken it takes a few milliseconds.
   */
  async reset(): Promise<void> {
    this.#prepareToStart()
    await this.closeClients()
    this.throwIfStopped()
    this.#requests.cancelAll()
    this.#clock.jump(systemClock.wallMs())
    this.heal()
    for (const member of this.#members.all) member.resume()
    const down = this.#members.all.filter(({ node }) => node === null)
    await Promise.all(down.map(({ nodeId }) => this.restart(nodeId)))
    await this.#allUnfenced('not every node took its place again')
    await this.#settings.restore()
    await this.#access.restore()
    await endTransactions(this.#members, this.#waits)
    await this.#groups.deleteAll()
    await this.#topics.deleteAll()
    this.#refusals.clear()
    this.#forgetEvents()
  }

  #forgetEvents(): void {
    this.#events.clear(this.#members.image?.endOffset ?? 0)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }

  // The methods below cut and heal links.

  /**
   * Cuts the links between nodes of different groups, or between a single group and all other nodes. What is sent there
   * is lost silently. Clients reach every node as before. Earlier cuts stay until `heal`.
   */
  partition(...groups: readonly (readonly NodeId[])[]): void {
    checkGroupsOfNodes(groups)
    const named = groups.flat()
    for (const nodeId of named) this.#members.get(nodeId)
    const twice = named.find((nodeId, at) => named.indexOf(nodeId) !== at)
    if (twice !== undefined)
      throw new ClusterError('BAD_CONFIG', `node ${twice} is named twice in the partition`)
    const rest = this.nodeIds.filter(nodeId => !named.includes(nodeId))
    const sides = groups.length === 1 ? [...groups, rest] : groups
    for (const from of sides)
      for (const to of sides) if (from !== to) this.partitionOneWay({ from, to })
  }

  /** Cuts one direction: what `from` sends does not arrive at `to`. The other direction still works. */
  partitionOneWay(cut: OneWayCut): void {
    checkCut(cut)
    const { from, to } = cut
    for (const nodeId of [...from, ...to]) this.#members.get(nodeId)
    for (const sender of from) for (const receiver of to) this.#links.cut(sender, receiver)
  }

  /** Makes every link work again. Nodes repeat lost requests at once. */
  heal(): void {
    this.#links.heal()
  }

  // The method below fails requests.

  /**
   * Answers the next requests of an api with an error, and does not carry them out. The response is the one that Kafka
   * would give, with an error per topic and partition if the api has it there. With `after: 'stored'` the requests are
   * carried out and their responses are lost. With `delayMs` the responses come late.
   */
  failNext(options: FailNextOptions): Failure {
    const rule = failingRule(options)
    if (rule.nodeId !== undefined) this.#members.get(rule.nodeId)
    return this.#requests.failNext(rule)
  }

  // The member below controls time.

  /**
   * The time of all nodes. It moves in small steps, between which the nodes exchange messages. So the sessions of
   * silent nodes expire, and those of the others do not.
   */
  readonly clock = {
    advance: (byMs: number): Promise<void> => {
      if (!Number.isFinite(byMs) || byMs < 0)
        throw new ClusterError('BAD_CONFIG', `clock.advance: ${byMs} is no time to go forward`)
      return this.#waits.for(
        this.#clock.advance(byMs, () => this.#settled()),
        'the clock did not get there',
        Infinity,
      )
    },
    /**
     * Sets the date of all nodes, forward or back by any distance. Retention sees it at once. Sessions and timeouts do
     * not, since they measure elapsed time: use `advance` for them. Producers keep their own date, and as with Kafka,
     * records that are an hour ahead of the cluster's date are refused.
     */
    jump: async (to: Date | number): Promise<void> => {
      this.#clock.jump(checkDate('clock.jump', to))
      this.#maintenance.retainAll()
    },
    nowMs: (): number => this.#clock.wallMs(),
  }

  // The methods below report the cluster's state.

  /**
   * Returns the leader of a partition, as the most up-to-date node knows it. Null if there is none, or if it is down.
   */
  leaderOf(topic: string, partition: number): NodeId | null {
    checkLeaderOf(topic, partition)
    const leader = this.#members.image?.topicsByName.get(topic)?.partitions[partition]?.leader ?? -1
    return this.#members.liveNode(leader) === null ? null : leader
  }

  /** Returns the active controller, or null. If several nodes claim the role, the newest epoch wins. */
  controller(): NodeId | null {
    return this.#members.controller
  }

  /**
   * Describes the cluster: which nodes lead, are down, paused or cut off, which replicas are in sync, which
   * transactions are open, and what has led to that. The result is an object for tests, and a text for people.
   */
  explain(): ClusterReport {
    return explain({
      clusterId: this.#clusterId,
      controller: this.controller(),
      members: this.#members,
      cuts: this.#links.cuts,
      requests: this.#requests,
      refusals: this.#refusals.all,
      events: this.#events.find(),
      clockAheadMs: this.#clock.aheadMs,
    })
  }

  // The methods below manage topics and groups.

  /** Creates a topic. Resolves when every node that is connected to the controller knows it. */
  async createTopic(options: NewTopicOptions): Promise<void> {
    checkNewTopic(options)
    await this.#topics.create(options)
  }

  /** Deletes a topic. Resolves when every node that is connected to the controller has forgotten it. */
  async deleteTopic(name: string): Promise<void> {
    checkName('deleteTopic', 'topic', name)
    await this.#topics.delete(name)
  }

  /**
   * Compacts every replica of a topic now, its newest records included. Resolves when consumers read only the last
   * value of each key in it.
   */
  async compact(topic: string): Promise<void> {
    checkName('compact', 'topic', topic)
    await this.#maintenance.compact(topic)
  }

  /** Removes every single record that `retention.ms` and `retention.bytes` do not keep, by the cluster's clock. */
  async expire(topic: string): Promise<void> {
    checkName('expire', 'topic', topic)
    await this.#maintenance.expire(topic)
  }

  /** Returns all topics but Kafka's internal ones, in order. */
  topicNames(): string[] {
    return this.#topics.names
  }

  /** Returns all groups that have members or committed offsets, in order. */
  groupIds(): string[] {
    return this.#groups.ids
  }

  /**
   * Returns the node that coordinates a group, or would do so. Null while it is down, and before the first group
   * exists. A transactional id that no group shares gets the answer of `transactionCoordinatorOf`, and a warning.
   */
  coordinatorOf(group: string): NodeId | null {
    checkName('coordinatorOf', 'group', group)
    if (!isTransactionalId(this.#members, group) || !this.#groups.isUnknown(group))
      return this.#groups.coordinatorOf(group)
    warn(
      `coordinatorOf: '${group}' is no group but a transactional id, use transactionCoordinatorOf`,
    )
    return this.transactionCoordinatorOf(group)
  }

  /**
   * Returns the node that coordinates the transactions of a transactional id, or would do so. Null while it is down, and
   * before the first transactional producer exists.
   */
  transactionCoordinatorOf(transactionalId: string): NodeId | null {
    checkName('transactionCoordinatorOf', 'transaction', transactionalId)
    return transactionCoordinatorOf(this.#members, transactionalId)
  }

  /** Returns how many members the group's coordinator reports. */
  membersOf(group: string): number {
    checkName('membersOf', 'group', group)
    return this.#groups.membersOf(group)
  }

  /**
   * Returns how many records the group has yet to commit or acknowledge, in one topic or in all that it reads. `Infinity`
   * while that is unknown: the group's coordinator or a leader is down, the topic does not exist, or the group has neither
   * offsets nor subscriptions yet.
   */
  lagOf(group: string, topic?: string): number {
    checkName('lagOf', 'group', group)
    if (topic !== undefined) checkName('lagOf', 'topic', topic)
    return this.#groups.lagOf(group, topic)
  }

  /** Sets keys of a consumer group or a share group, which need not exist yet. Resolves when the nodes know them. */
  configureGroup(group: string, settings: ConfigValues): Promise<void> {
    return this.#settings.configureGroup(group, settings)
  }

  /** Removes a group with its offsets. Its members are removed first. */
  async deleteGroup(group: string): Promise<void> {
    checkName('deleteGroup', 'group', group)
    await this.#groups.delete(group)
  }

  /**
   * Returns the voters in a node's configuration. A node that came later has none there, and finds the others by
   * address.
   */
  #votersFor(id: NodeId): VoterAddress[] {
    if (!this.#founderIds.includes(id)) return []
    return this.#founderIds.map(nodeId => ({
      nodeId,
      host: loopbackHost,
      port: this.#members.get(nodeId).ports.node,
    }))
  }

  /** Takes a node down that has halted itself, and tells everything that waits for the cluster. */
  #failed(nodeId: NodeId, error: unknown): void {
    this.#logEvent('error', 'node failed', { nodeId, err: error })
    void this.kill(nodeId)
    this.#waits.crashed(nodeId, error)
  }

  async #settled(): Promise<void> {
    this.throwIfStopped()
    const untilMs = systemClock.monotonicMs() + settleMsMax
    for (let quiet = 0; quiet < quietTurnsMin && systemClock.monotonicMs() < untilMs;) {
      await new Promise(resolve => setImmediate(resolve))
      const members = this.#members.all
      const isQuiet =
        this.#links.framesUnderWay === 0 && members.every(one => one.writesUnderWay === 0)
      quiet = isQuiet ? quiet + 1 : 0
    }
  }
}

const unfencedCount = (image: Image): number =>
  [...image.brokers.values()].filter(({ fenced }) => !fenced).length
