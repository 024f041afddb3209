/**
 * Declares each method of a test cluster. The argument checks, the proxy for a cluster in another
 * process, the test server's routes and its OpenAPI document all derive from these tables.
 */
import * as v from 'valibot'
import {
  allOptional,
  booleanRule,
  durationRule,
  expecting,
  nonEmptyString,
  oneOf,
  optional,
  type Rule,
  type Rules,
} from '../../support/arguments.ts'
import type { FixtureCluster } from '../test-cluster.ts'
import * as s from './schemas.ts'

export interface Method {
  /** Describes the HTTP route. A method without a summary has none. */
  readonly summary?: string
  /** By default, the member is a method that returns a promise. */
  readonly kind?: 'sync' | 'property'
  /** The positional arguments, in order. An HTTP body holds them and the options by name. */
  readonly args?: Rules
  /** The last of `args` is an array of the remaining arguments. */
  readonly isVariadic?: true
  /** The fields of the options object that follows the positional arguments. */
  readonly options?: Rules
  /** Replaces the rules of arguments and options that have another form in an HTTP body. */
  readonly json?: Rules
  /** The result in an HTTP response. */
  readonly result?: Rule
}

type Group = 'assert' | 'clock' | 'events' | 'faults' | 'logDirs' | 'requests' | 'until'
/** Such as `kill` and `clock.advance`. */
type MemberName =
  | Exclude<keyof FixtureCluster, Group | symbol>
  | { [Name in Group]: `${Name}.${keyof FixtureCluster[Name] & string}` }[Group]

const { topic, partition, group, clientId, nodeId, nodeIds, count, wait, object } = s
const names = v.array(v.string())
const nodeOrNull = v.nullable(nodeId)
const countOrNull = v.nullable(count)
const logDir = { nodeId, path: expecting('a path from logDirs.paths', v.string()) }
const key = optional(nonEmptyString('a path such as value.id'))
const topicOrEffects = [v.string(), v.array(v.unknown())]

/** Returns a function that declares a method with these traits. */
const declaring =
  (traits: Method) =>
  (summary: string, args: Rules = {}, result: Rule = v.null()): Method => ({
    ...traits,
    summary,
    args,
    result,
  })

const action = declaring({})
const sync = declaring({ kind: 'sync' })
const property = declaring({ kind: 'property' })
const waiting = declaring({ options: wait })

const arming = (summary: string, options: Rules, handle: Rule): Method => ({
  ...sync(summary, {}, handle),
  options: { ...options, ...s.arming },
})

const topicFirst = nonEmptyString("a topic name, as in produce('orders', { key: 'a' })")
const producing = (summary: string): Method => ({
  ...action(summary, { topic: topicFirst, records: s.records }, s.storedRecords),
  isVariadic: true,
  json: { topic, records: s.jsonRecords },
})

const assertion = (summary: string, options: Rules = {}): Method => ({
  ...action(summary, {
    output: expecting(
      'a topic name, an array or a function',
      v.union([...topicOrEffects, v.function()]),
    ),
    expected: s.nonEmptyList('a non-empty array'),
  }),
  options: { ...s.assertOptions, ...options },
  json: { output: expecting('a topic name or an array of effects', v.union(topicOrEffects)) },
})

/** The members of `TestCluster`. One that is missing here does not compile. */
export const clusterMethods: Readonly<Record<string, Method>> = {
  brokers: { kind: 'property' },
  bootstrapServers: { kind: 'property' },
  registryUrl: { kind: 'property' },
  registryUrls: { kind: 'property' },
  clusterId: { kind: 'property' },
  credentials: { kind: 'sync', args: { user: v.unknown() } },
  connect: { kind: 'sync', args: { class: v.unknown(), options: v.unknown() } },
  endWaitsIn: { kind: 'sync', args: { testMs: expecting('a number of milliseconds', v.number()) } },
  timing: property('Returns the current failover timing.', {}, s.timing),
  waitMs: property('Returns the default timeout.', {}, count),
  reset: action('Ends all faults, and deletes all topics and groups.'),
  explain: sync('Describes the cluster.', {}, v.strictObject({ report: object, text: v.string() })),

  createTopic: {
    ...action('Creates a topic.'),
    options: s.topicOptions,
    json: { records: optional(s.jsonRecords) },
  },
  deleteTopic: action('Deletes a topic.', { name: topic }),
  topicNames: sync('Lists the topics.', {}, names),
  compact: action('Compacts a topic now.', { topic }),
  expire: action('Applies the retention of a topic now.', { topic }),
  produce: producing('Produces records in order.'),
  produceAborted: producing('Produces records in an aborted transaction.'),
  produceTwice: producing('Produces records, and then duplicates of them.'),
  records: {
    ...action('Returns the records of a topic.', { topic }, s.storedRecords),
    options: { ...wait, isolation: optional(oneOf(['read_committed', 'read_uncommitted'])) },
  },
  leaderOf: sync('Returns the leader of a partition.', { topic, partition }, nodeOrNull),
  moveLeader: action('Moves the leadership.', { topic, partition, to: optional(nodeId) }, nodeId),

  groupIds: sync('Lists the groups.', {}, names),
  configureGroup: action('Sets group configs.', { group, configs: s.configs }),
  deleteGroup: action('Deletes a group.', { group }),
  membersOf: sync('Counts the members of a group.', { group }, count),
  lagOf: sync(
    'Returns the lag of a group, or null if it is unknown.',
    { group, topic: optional(topic) },
    countOrNull,
  ),
  evict: {
    ...action('Removes members from a group, and returns their IDs.', { group }, names),
    options: allOptional({ clientId, memberId: nonEmptyString('a member ID') }),
  },
  coordinatorOf: sync('Returns the coordinator of a group.', { group }, nodeOrNull),
  transactionCoordinatorOf: sync(
    'Returns the coordinator of a transactional ID.',
    { transactionalId: s.transactionalId },
    nodeOrNull,
  ),

  'until.stored': waiting('Waits for at least count records.', { topic, count }, s.storedRecords),
  'until.consumed': waiting('Waits until a group has no lag.', { group, topic: optional(topic) }),
  'until.members': waiting('Waits until a group has exactly this many members.', { group, count }),
  'until.leader': waiting('Waits for a running leader.', { topic, partition }, nodeId),
  'events.all': sync('Lists cluster events.', { filter: optional(s.eventFilter) }, v.array(object)),
  'events.until': waiting('Waits for a cluster event.', { filter: s.eventFilter }, object),
  'assert.atLeastOnce': assertion('Fails if an expected item is missing.'),
  'assert.exactlyOnce': assertion('Fails if an expected item is missing or repeated.'),
  'assert.orderedByKey': assertion("Fails if a key's items are missing or out of order.", { key }),
  'assert.finalValues': assertion('Fails unless each key has its expected last value.', { key }),

  nodeIds: property('Lists the nodes.', {}, nodeIds),
  controller: sync('Returns the active controller.', {}, nodeOrNull),
  kill: {
    ...action('Crashes a node.', { nodeId }),
    options: { detectAfterMs: optional(durationRule) },
  },
  // Without an ID, it would stop the test server's whole cluster.
  stop: { ...action('Shuts a node down gracefully.', allOptional({ nodeId })), json: { nodeId } },
  restart: action('Restarts a node.', { nodeId }),
  pause: sync('Makes a node unresponsive.', { nodeId }),
  resume: sync('Resumes a paused node.', { nodeId }),
  addNode: action('Starts another node on a free port.', { contacts: optional(nodeIds) }, nodeId),
  addVoter: action('Adds a node to the quorum.', { nodeId }),
  removeVoter: action('Removes a node from the quorum.', { nodeId }),
  partition: {
    ...sync('Partitions the network between groups of nodes.', { groups: s.nodeGroups }),
    isVariadic: true,
  },
  partitionOneWay: {
    ...sync('Drops the traffic in one direction.'),
    options: { from: nodeIds, to: nodeIds },
  },
  heal: sync('Ends all network faults.'),
  'logDirs.paths': sync('Lists the log directories of a node.', { nodeId }, names),
  'logDirs.fail': action('Fails a log directory.', logDir),
  'logDirs.repair': action('Repairs a log directory.', logDir),
  'logDirs.replace': action('Replaces a log directory with an empty one.', logDir),
  'clock.nowMs': sync('Returns the time of the cluster.', {}, count),
  'clock.advance': action('Advances the clock, and runs its timers.', { byMs: s.clockMs }),
  'clock.jump': { ...action('Sets the wall clock.', { toMs: s.date }), json: { toMs: s.clockMs } },

  failNext: arming('Fails matching requests.', s.failNextOptions, s.failureId),
  holdNext: arming('Holds the next matching request.', s.holdOptions, s.holdId),
  cutOff: arming(
    'Closes the connections of a client.',
    { clientId, ...allOptional({ nodeId, forMs: durationRule }) },
    s.failureId,
  ),
  'requests.record': sync('Starts the request log.'),
  'requests.all': { ...sync('Lists logged requests.', {}, v.array(object)), options: s.selector },

  'faults.list': sync('Lists the named faults.', {}, v.array(v.strictObject(s.namedFault))),
  'faults.inject': {
    ...sync('Arms a named fault.', { name: s.faultName }),
    options: { ...s.scopeRules, ...s.arming },
  },
  'faults.status': sync('Returns the progress of the named fault.', {}, v.nullable(s.faultStatus)),
  'faults.recover': action('Ends a crash, after the application has been stopped.'),
  'faults.settle': waiting(
    'Waits until the fault is over and all groups have consumed their input.',
    {},
    v.boolean(),
  ),
  'faults.verify': {
    ...action('Fails if the named fault has not fired, found a problem or stopped the consumers.'),
    options: { allowStopped: optional(booleanRule) },
  },
  'faults.verifyFired': action('Fails if an armed fault that is not optional never fired.'),
  // The channel of `test.underFaults`, which is not public.
  'faults.call': { args: { args: v.unknown() }, isVariadic: true },
  'faults.progress': { kind: 'sync' },
} satisfies Record<MemberName | 'faults.call' | 'faults.progress', Method>

/** The additional methods of a cluster in the test's own process. */
const localMethods: Readonly<Record<string, Method>> = {
  start: {},
  disconnect: {},
  node: { kind: 'sync', args: { nodeId } },
  consoleLink: { kind: 'sync', args: { nodeId: optional(nodeId) } },
}

const [failure, hold] = [{ id: s.failureId }, { id: s.holdId }]

/** What another process calls instead of a setter or a member of a handle. */
export const remoteMethods: Readonly<Record<string, Method>> = {
  setWaitMs: action('Sets the default timeout of waits and assertions.', { waitMs: durationRule }),
  'failure.hits': action('Counts the affected requests.', failure, count),
  'failure.left': action('Counts the failures left. Null means no limit.', failure, countOrNull),
  'failure.happened': action('Waits until the failure has occurred.', failure),
  'failure.cancel': action('Ends a failure.', failure),
  'hold.arrived': action('Waits until a request is held, and returns it.', hold, object),
  'hold.release': action('Lets the held request continue.', hold),
  'hold.drop': action('Closes the connection of the held request.', hold),
}

export const allMethods: ReadonlyMap<string, Method> = new Map(
  Object.entries({ ...clusterMethods, ...localMethods, ...remoteMethods }),
)

/** True for a member such as `clock`, whose own members are the methods. */
export const isMethodGroup = (name: string): boolean =>
  Object.keys(clusterMethods).some(method => method.startsWith(`${name}.`))
