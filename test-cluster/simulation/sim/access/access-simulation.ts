/**
 * The `access` focus: an administrator changes random ACLs while clients with several principals
 * call every API, and nodes are killed, stopped and sent snapshots. Every response is checked
 * against a reference authorizer.
 */
import { AssertionError, must, uuidFromBytes, type Prng } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import {
  aclOperations,
  aclPermissions,
  apis,
  errorCodes,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import type { Acl, AuthorizerSettings, IncomingResponseOf } from '@trimaran/protocol'
import { violated, Violation } from '../../checkers/violation.ts'
import { focused } from '../focus.ts'
import { controllerListenerName, type SimNode } from '../node-host.ts'
import type { FailureKind } from '../failure.ts'
import type { Outcome, SimulationOptions } from '../simulation.ts'
import { drawSwarm, createRandomStreams } from '../swarm.ts'
import { drawSlices } from '../swarm-selection.ts'
import { SimulationTimeout } from '../task-runner.ts'
import { fieldsText, Trace } from '../trace.ts'
import { AccessCluster, admin, versionsOf, type Connection } from './access-cluster.ts'
import { adminCalls, toAclCreation, toAclFilter, idleResource } from './admin-calls.ts'
import {
  formatCallName,
  type RequestTargets,
  type Call,
  type AuthorizationContext,
} from './call.ts'
import { dataCalls, fetchInSession } from './data-calls.ts'
import { judge } from './judge.ts'
import { ReferenceAuthorizer, type ClientIdentity } from './reference-authorizer.ts'
import { streamsJoin } from './streams-calls.ts'

/** Many of these names are prefixes of others. */
const topicNames = ['a', 'ab', 'aba', 'abc', 'b', 'ba']
const known = { groups: ['g', 'gh', 'ghi', 'h'], transactionalIds: ['x', 'xy', 'y'] }
const users = ['User:alice', 'User:bob', 'User:ANONYMOUS']
const hosts = ['10.0.0.1', '10.0.0.2']
const subnets = ['10.0.0.0/31', '10.0.0.3/31', '0.0.0.0/0', '2001:db8::/33', '::/0']
const ceilings = [
  new Set(['describe'] as const),
  new Set(['describe', 'describeConfigs', 'read topic'] as const),
]

const { all, read, write, create, alter, describe, describeConfigs, alterConfigs } = aclOperations
const { clusterAction, idempotentWrite, createTokens, describeTokens } = aclOperations
const onTopics = [
  all,
  read,
  read,
  write,
  write,
  create,
  aclOperations.delete,
  alter,
  describe,
  describeConfigs,
  alterConfigs,
]
const resources = [
  { type: resourceTypes.topic, names: topicNames, operations: onTopics },
  { type: resourceTypes.topic, names: topicNames, operations: onTopics },
  { type: resourceTypes.topic, names: topicNames, operations: onTopics },
  { type: resourceTypes.group, names: known.groups, operations: onTopics },
  {
    type: resourceTypes.transactionalId,
    names: known.transactionalIds,
    operations: [all, write, describe],
  },
  {
    type: resourceTypes.cluster,
    names: ['kafka-cluster'],
    operations: [...onTopics, clusterAction, idempotentWrite],
  },
  { type: resourceTypes.user, names: ['User:idle'], operations: [createTokens, describeTokens] },
]

const calls = [...dataCalls, ...adminCalls]
const clientCount = 4
/** A nonexistent node, so that requests to remove a broker or voter leave the cluster intact. */
const absentNodeId = 99
/** After this time, a request whose response was lost can no longer be in flight. */
const lostForGoodMs = 1000
const runMaxMs = 120_000

const toAclKey = (acl: Acl): string =>
  `${acl.resourceType} ${acl.patternType} ${acl.resourceName} ${acl.principal} ${acl.host} ${acl.operation} ${acl.permissionType}`
const serializeAcls = (acls: readonly Acl[]): string =>
  acls
    .filter(acl => acl.resourceName !== idleResource)
    .map(toAclKey)
    .toSorted()
    .join('\n')

interface State {
  readonly acls: readonly Acl[]
  readonly text: string
}

export class AccessSimulation {
  readonly #options: SimulationOptions
  readonly #random: Prng
  readonly #settings: AuthorizerSettings
  readonly #cluster: AccessCluster
  readonly #trace: Trace | null
  /** The ACLs after each admin request. The last request may still be in flight. */
  readonly #states: State[] = [{ acls: [], text: '' }]
  /** The index of the oldest state that each node may use for authorization. */
  readonly #oldest = new Map<SimNode, number>()
  readonly #texts = new WeakMap<Image['acls'], string>()
  #acknowledged = 0
  readonly #counts = {
    aclChanges: 0,
    allowed: 0,
    denied: 0,
    fetchesInSessions: 0,
  }
  readonly #faults = { kill: 0, stop: 0 }
  #isOver = false

  constructor(options: SimulationOptions) {
    this.#options = options
    const streams = createRandomStreams(options.seed)
    this.#random = streams.clients
    this.#trace = options.trace
      ? new Trace(200, options.trace === 'print' ? console.log : null)
      : null
    this.#settings = {
      superUsers: new Set([admin.principal]),
      allowsIfNoAclFound: this.#random.chance(1, 3),
    }
    this.#cluster = new AccessCluster({
      streams,
      swarm: drawSlices(focused(drawSwarm(streams, options.nodes, false), 'access'), streams),
      settings: this.#settings,
      log: (nodeId, level, phrase, fields) => {
        if (this.#trace !== null)
          this.#note(nodeId, `${level.padEnd(5)} ${phrase} ${fieldsText(fields)}`)
      },
    })
  }

  /** Never rejects. */
  async run(): Promise<Outcome> {
    const before = process.cpuUsage()
    using cluster = this.#cluster
    const { stackTraceLimit } = Error
    if (this.#trace === null) Error.stackTraceLimit = 0
    const failure = await cluster.run(runMaxMs, () => this.#phases()).then(() => null, toFailure)
    Error.stackTraceLimit = stackTraceLimit
    const { user, system } = process.cpuUsage(before)
    const { nowMs, events, hash } = cluster.world
    return {
      seed: this.#options.seed,
      failure,
      simulatedMs: nowMs,
      cpuMs: (user + system) / 1000,
      events,
      hash,
      faults: this.#faults as Outcome['faults'],
      counts: { ...this.#counts, snapshotPartsSent: cluster.snapshotPartsSent },
      marks: {},
      states: [],
      plan: [],
      trace: this.#trace?.last ?? [],
    }
  }

  async #phases(): Promise<void> {
    const cluster = this.#cluster
    await cluster.start()
    const topics = topicNames.slice(0, 4).map(name => ({
      name,
      numPartitions: 2,
      replicationFactor: -1,
      assignments: [],
      configs: [],
    }))
    await cluster.exchange(this.#connect(admin), apis.createTopics, 7, {
      topics,
      timeoutMs: 1000,
      validateOnly: false,
    })
    await this.#change(
      Array.from({ length: this.#random.between(1, 30) }, () => this.#drawAcl()),
      [],
    )
    const tasks = [
      this.#administer(),
      this.#restart(),
      this.#consume(),
      this.#joinStreamsGroups(),
      ...Array.from({ length: clientCount }, () => this.#visit()),
    ]
    // These requests are cheap: an eighth of the run time is enough for hundreds.
    const end = cluster.pause(this.#options.seconds * 125).then(() => (this.#isOver = true))
    await Promise.all([...tasks, end])
    const last = this.#state()
    await cluster.until(() =>
      cluster.nodes.every(
        ({ node }) => node && serializeAcls([...node.image.acls.values()]) === last.text,
      ),
    )
  }

  #drawAcl(): Acl {
    const random = this.#random
    const { type, names, operations } = random.pick(resources)
    const isCluster = type === resourceTypes.cluster
    const isPrefixed = !isCluster && random.chance(2, 5)
    return {
      resourceType: type,
      resourceName: !isCluster && !isPrefixed && random.chance(1, 6) ? '*' : random.pick(names),
      patternType: isPrefixed ? patternTypes.prefixed : patternTypes.literal,
      principal: random.chance(1, 3) ? 'User:*' : random.pick(users),
      host: random.chance(3, 4) ? '*' : random.pick(random.chance(1, 3) ? subnets : hosts),
      operation: random.pick(operations),
      permissionType: random.chance(1, 4) ? aclPermissions.deny : aclPermissions.allow,
    }
  }

  async #administer(): Promise<void> {
    const random = this.#random
    while (!this.#isOver) {
      await this.#cluster.pause(random.between(1, 100))
      const { acls } = this.#state()
      const removed = random.chance(1, 2) ? acls.filter(() => random.chance(1, 6)) : []
      const addedCount = removed.length > 0 ? 0 : random.between(1, 6)
      await this.#change(
        Array.from({ length: addedCount }, () => this.#drawAcl()),
        removed,
      )
    }
  }

  /** Sends one request, to any node, until it is acknowledged. */
  async #change(added: readonly Acl[], removed: readonly Acl[]): Promise<void> {
    const before = this.#state().acls
    const kept = [...before, ...added].filter(acl => !removed.includes(acl))
    const acls = [...new Map(kept.map(acl => [toAclKey(acl), acl])).values()]
    this.#states.push({ acls, text: serializeAcls(acls) })
    this.#note(
      0,
      `ACLs: +[${added.map(toAclKey).join(', ')}] −[${removed.map(toAclKey).join(', ')}]`,
    )
    for (;;) {
      const connection = this.#connect(admin, this.#random.chance(1, 4))
      const results =
        added.length > 0
          ? (
              await this.#cluster.exchange(connection, apis.createAcls, 3, {
                creations: added.map(toAclCreation),
              })
            )?.response.results
          : (
              await this.#cluster.exchange(connection, apis.deleteAcls, 3, {
                filters: removed.map(toAclFilter),
              })
            )?.response.filterResults
      if (results?.every(({ errorCode }) => errorCode === errorCodes.NONE)) break
      await this.#cluster.pause(connection.dispatchedAt === undefined ? 10 : lostForGoodMs)
    }
    this.#acknowledged = this.#states.length - 1
    this.#counts.aclChanges++
  }

  async #restart(): Promise<void> {
    const [cluster, random] = [this.#cluster, this.#random]
    for (;;) {
      await cluster.pause(random.between(50, 600))
      if (this.#isOver) return
      const node = random.pick(cluster.nodes)
      const fault = random.pick(['kill', 'stop'] as const)
      this.#faults[fault]++
      this.#note(0, `! ${fault} ${node.id}`)
      if (fault === 'kill') node.crash('process')
      else await new Promise<void>(resolve => node.stop(resolve))
      await cluster.pause(random.between(1, 700))
      this.#oldest.set(node, this.#acknowledged)
      node.start()
      await cluster.until(() => node.node?.broker?.isRegisteredAndUnfenced === true)
    }
  }

  /**
   * Keeps connections open across many ACL changes, to exercise invalidation of cached permissions.
   */
  async #visit(): Promise<void> {
    const random = this.#random
    while (!this.#isOver) {
      const connection = this.#connect(this.#drawVisitor(), random.chance(1, 8))
      const served = await this.#cluster.served(connection)
      for (
        let left = random.between(1, 40);
        left > 0 && !connection.closed && !this.#isOver;
        left--
      ) {
        const call = random.pick(random.chance(1, 4) ? dataCalls.slice(0, 3) : calls)
        const versions = versionsOf(served, call)
        if (versions.length === 0) continue
        await this.#call(connection, call, this.#drawTargets(connection, random.pick(versions)))
        await this.#cluster.pause(random.between(1, 30))
      }
      await this.#cluster.pause(10)
    }
  }

  async #consume(): Promise<void> {
    while (!this.#isOver) {
      const connection = this.#connect(this.#drawVisitor())
      let targets = this.#drawTargets(connection, this.#random.between(7, 18))
      for (let sessionEpoch = 1; sessionEpoch < 30 && !this.#isOver; sessionEpoch++) {
        const response = await this.#call(connection, fetchInSession, targets)
        await this.#cluster.pause(30)
        const sessionId =
          (response as IncomingResponseOf<typeof apis.fetch> | undefined)?.sessionId ?? 0
        if (sessionId === 0) break
        targets = { ...targets, session: { sessionId, sessionEpoch } }
        this.#counts.fetchesInSessions++
      }
    }
  }

  /** Few joins pass the other checks and reach their coordinator, where CREATE is checked. */
  async #joinStreamsGroups(): Promise<void> {
    while (!this.#isOver) {
      const connection = this.#connect(this.#drawVisitor())
      await this.#call(connection, streamsJoin, this.#drawTargets(connection, 1))
      await this.#cluster.pause(10)
    }
  }

  async #call(connection: Connection, call: Call, targets: RequestTargets): Promise<unknown> {
    const oldest = this.#oldest.get(connection.server) ?? 0
    const exchange = await this.#cluster.exchange(
      connection,
      call.api,
      targets.version,
      call.request(targets),
    )
    if (exchange === null) return undefined
    const { principal, remoteAddress: host, ceiling, listenerName, server } = connection
    this.#note(
      server.id,
      `${principal} at ${host} sent ${formatCallName(call)} v${targets.version}`,
    )
    const isAtController = listenerName === controllerListenerName
    const haveAclsChanged = server.node?.image.acls !== exchange.image.acls
    const scene = (acls: readonly Acl[]): AuthorizationContext => {
      const oracle = new ReferenceAuthorizer(acls, this.#settings, { principal, host, ceiling })
      return { ...targets, oracle, image: exchange.image, isAtController, haveAclsChanged }
    }
    const at = this.#stateOf(exchange.image)
    const isDenied = judge(call, scene(this.#state(at).acls), known, exchange)
    // The controller listener may respond before it has the current ACLs, if the result is the
    // same.
    if (at < oldest && isAtController) judge(call, scene(this.#state(oldest).acls), known, exchange)
    else if (at < oldest)
      violated(
        'A5',
        `node ${server.id} uses the ACLs of change ${at}, but started after change ${oldest}`,
      )
    this.#counts[isDenied ? 'denied' : 'allowed']++
    return exchange.response
  }

  #stateOf(image: Image): number {
    const text = this.#texts.get(image.acls) ?? serializeAcls([...image.acls.values()])
    this.#texts.set(image.acls, text)
    const at = this.#states.findLastIndex(state => state.text === text)
    if (at < 0)
      violated('A4', `a node uses a set of ACLs that the administrator never configured:\n${text}`)
    return at
  }

  #state(at = -1): State {
    return must(this.#states.at(at), 'there is such a state')
  }

  #connect(visitor: ClientIdentity, isAtController = false): Connection {
    return this.#cluster.connect(this.#random.pick(this.#cluster.nodes), visitor, isAtController)
  }

  #drawVisitor(): ClientIdentity {
    const random = this.#random
    return {
      principal: random.chance(1, 8) ? admin.principal : random.pick(users),
      host: random.pick([...hosts, `::ffff:${hosts[0]}`, '2001:db8::1']),
      ceiling: random.chance(1, 8) ? random.pick(ceilings) : undefined,
    }
  }

  #drawTargets({ server }: Connection, version: number): RequestTargets {
    const random = this.#random
    const some = (names: readonly string[]): [string, ...string[]] => {
      const first = random.pick(names)
      return [first, ...names.filter(name => name !== first && random.chance(1, 4))]
    }
    const resolveTopicId = (name: string): string =>
      server.node?.image.topicsByName.get(name)?.id ?? uuidFromBytes(random.bytes(16))
    return {
      version,
      topics: some(topicNames).map(name => ({ name, id: resolveTopicId(name) })),
      groups: some(known.groups),
      transactionalIds: some(known.transactionalIds),
      nodeId: absentNodeId,
    }
  }

  #note(nodeId: number, what: string): void {
    this.#trace?.add(this.#cluster.world.nowMs, this.#cluster.world.events, nodeId, what)
  }
}

function toFailure(error: Error): Outcome['failure'] {
  const isCheck = error instanceof Violation || error instanceof AssertionError
  const kind: FailureKind = isCheck
    ? 'correctness'
    : error instanceof SimulationTimeout
      ? 'liveness'
      : 'crash'
  return { kind, message: error.message, stack: error.stack ?? '' }
}
