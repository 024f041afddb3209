/** The control API's methods. Routing, validation and the OpenAPI document derive from them. */
import { listFaults } from '../../checker/faults/catalog.ts'
import type {
  AssertOptions,
  FaultScope,
  HoldOptions,
  RequestSelector,
} from '../../cluster/fault-api.ts'
import type { EventFilter } from '../../cluster/event-log.ts'
import type { FailNextOptions } from '../../cluster/requests/fail-next-rule.ts'
import { arrayOf, type Fields, objectOf, type Schema } from './json-schema.ts'

/** A request body is one object that holds both the arguments and the options, by name. */
export interface Route {
  readonly summary: string
  /** The positional arguments of the test kit's method, in order. */
  readonly args?: Fields
  readonly optionalArgs?: Fields
  /** The last of `args` is an array of the remaining arguments. */
  readonly isVariadic?: boolean
  /** The fields of the options object that follows the positional arguments. */
  readonly requiredOptions?: Fields
  readonly options?: Fields
  /** If absent, the result is null. */
  readonly result?: Schema
}

/** Fails to compile when the test kit gains an option that is missing here. */
type FieldsOf<Options> = Readonly<Record<keyof Options, Schema>>

/** Node's timers overflow above this delay. */
const timerMsMax = 2 ** 31 - 1
/** The end of JavaScript's date range. */
const dateMsMax = 8.64e15
/** The items of a variadic argument are passed on the stack. */
const maxItems = 10_000

const oneOf = (...values: string[]): Schema => ({ type: 'string', enum: values })
const string: Schema = { type: 'string' }
const stringOrNull: Schema = { type: ['string', 'null'] }
const boolean: Schema = { type: 'boolean' }
const object: Schema = { type: 'object' }
const integer: Schema = { type: 'integer' }
const integerOrNull: Schema = { type: ['integer', 'null'] }
const count: Schema = { ...integer, minimum: 0 }
const duration: Schema = { ...count, maximum: timerMsMax }
const name: Schema = { ...string, pattern: '.', description: 'a non-empty string' }
const address: Schema = { ...string, pattern: '^[^,]+:[0-9]+$', description: 'host:port' }
const base64: Schema = { ...stringOrNull, pattern: '^[A-Za-z0-9+/]*={0,2}$', description: 'Base64' }
const [topic, group, partition, nodeId, id, timeoutMs] = [name, name, count, count, count, duration]
const nodeIds: Schema = { ...arrayOf(nodeId), minItems: 1 }
const configs: Schema = { ...object, description: 'config values by key' }
const addresses = objectOf({
  bootstrapServers: name,
  brokers: arrayOf(address),
  clusterId: name,
  registryUrl: stringOrNull,
})

const api: Schema = { type: ['string', 'integer'], description: 'an API, such as produce' }
const selector: FieldsOf<RequestSelector> = {
  api,
  nodeId,
  topic,
  partition,
  group,
  clientId: name,
  transactionalId: name,
}
const hold: FieldsOf<HoldOptions> = { ...selector, skip: count, after: oneOf('stored') }
const failure: FieldsOf<FailNextOptions> = {
  ...hold,
  error: { type: ['string', 'integer'], description: 'an error, such as NOT_ENOUGH_REPLICAS' },
  delayMs: duration,
  times: count,
  forMs: duration,
}
const scope: FieldsOf<FaultScope> = { topics: arrayOf(topic), group, clientId: name }
const fault = {
  name: oneOf(...listFaults().map(each => each.name)),
  description: string,
  nodesMin: count,
  needsRestart: boolean,
}
const faultStatus = objectOf({
  ...fault,
  state: oneOf('armed', 'active', 'crashed', 'fired'),
  problem: stringOrNull,
  timeline: arrayOf(string),
})
const eventFilter: FieldsOf<EventFilter> = {
  kind: name,
  node: nodeId,
  topic,
  partition,
  group,
  after: object,
}
const filter = objectOf({}, eventFilter)

const output: Schema = { type: ['string', 'array'], description: 'a topic, or a list of effects' }
const expected: Schema = {
  ...arrayOf({}),
  minItems: 1,
  description: 'effects, or for a topic, records with any of the fields that `records` returns',
}
const assertOptions: FieldsOf<AssertOptions> = {
  timeoutMs,
  allowOthers: boolean,
  uncertain: arrayOf({}),
}
const assertion = (summary: string, extraOptions: Fields = {}): Route => ({
  summary,
  args: { output, expected },
  options: { ...assertOptions, ...extraOptions },
})

const content: Schema = { type: ['string', 'object', 'array', 'null'] }
const record = {
  key: content,
  value: content,
  headers: { ...object, additionalProperties: content },
  partition,
  timestamp: integer,
  keyBase64: base64,
  valueBase64: base64,
  headerList: arrayOf(objectOf({ key: string }, { value: content, valueBase64: base64 })),
}
const newRecords: Schema = { ...arrayOf(objectOf({}, record)), maxItems }
export const storedRecords = arrayOf(objectOf({ ...record, offset: count }))
const producing = { args: { topic, records: newRecords }, isVariadic: true, result: storedRecords }

export const routes: Readonly<Record<string, Route>> = {
  addresses: { summary: 'Returns the addresses for clients.', result: addresses },
  advertise: {
    summary: 'Sets the address that each node advertises, in node order. It survives reset.',
    args: { brokers: arrayOf(address) },
    result: addresses,
  },
  reset: { summary: 'Ends all faults, and deletes all topics and groups.' },
  setWaitMs: {
    summary: 'Sets the default timeout of waits and assertions.',
    args: { waitMs: duration },
  },
  waitMs: { summary: 'Returns the default timeout.', result: integer },
  timing: { summary: 'Returns the current failover timing.', result: oneOf('fast', 'kafka') },
  explain: {
    summary: 'Describes the state of the cluster.',
    result: objectOf({ report: object, text: string }),
  },
  'faults.list': { summary: 'Lists the named faults.', result: arrayOf(objectOf(fault)) },
  'faults.inject': { summary: 'Arms a named fault.', args: { name: fault.name }, options: scope },
  'faults.status': {
    summary: 'Returns the progress of the named fault.',
    result: { ...faultStatus, type: ['object', 'null'] },
  },
  'faults.recover': { summary: 'Ends a crash, after the application has been stopped.' },
  'faults.settle': {
    summary: 'Waits until the fault is over and all groups have consumed their input.',
    options: { timeoutMs },
    result: boolean,
  },
  'faults.verify': {
    summary: 'Fails if the named fault has not fired, found a problem or stopped the consumers.',
    options: { allowStopped: boolean },
  },
  'assert.atLeastOnce': assertion('Fails if an expected item is missing.'),
  'assert.exactlyOnce': assertion('Fails if an expected item is missing or repeated.'),
  'assert.orderedByKey': assertion('Fails if the items of a key are missing or out of order.', {
    key: name,
  }),
  'assert.finalValues': assertion('Fails unless each key has its expected last value.', {
    key: name,
  }),
  failNext: {
    summary: 'Fails matching requests. Returns the ID of the failure.',
    requiredOptions: { api },
    options: failure,
    result: id,
  },
  cutOff: {
    summary: 'Closes the connections of a client. Returns the ID of the failure.',
    requiredOptions: { clientId: name },
    options: { nodeId, forMs: duration },
    result: id,
  },
  'failure.hits': { summary: 'Counts the affected requests.', args: { id }, result: integer },
  'failure.left': {
    summary: 'Counts the remaining failures. Null means no limit.',
    args: { id },
    result: integerOrNull,
  },
  'failure.happened': { summary: 'Waits until the failure has occurred.', args: { id } },
  'failure.cancel': { summary: 'Ends a failure.', args: { id } },
  holdNext: {
    summary: 'Holds the next matching request. Returns the ID of the hold.',
    requiredOptions: { api },
    options: hold,
    result: id,
  },
  'hold.arrived': {
    summary: 'Waits until a request is held, and returns it.',
    args: { id },
    result: object,
  },
  'hold.release': { summary: 'Lets the held request continue.', args: { id } },
  'hold.drop': { summary: 'Closes the connection of the held request.', args: { id } },
  'requests.record': { summary: 'Starts the request log.' },
  'requests.all': {
    summary: 'Returns the matching logged requests.',
    options: selector,
    result: arrayOf(object),
  },
  createTopic: {
    summary: 'Creates a topic.',
    requiredOptions: { name },
    options: { partitions: integer, replicationFactor: integer, configs, records: newRecords },
  },
  deleteTopic: { summary: 'Deletes a topic.', args: { name } },
  topicNames: { summary: 'Lists the topics.', result: arrayOf(name) },
  compact: { summary: 'Compacts a topic now.', args: { topic } },
  expire: { summary: 'Applies the retention of a topic now.', args: { topic } },
  produce: { summary: 'Produces records in order.', ...producing },
  produceAborted: { summary: 'Produces records in an aborted transaction.', ...producing },
  produceTwice: { summary: 'Produces records, and then duplicates of them.', ...producing },
  records: {
    summary: 'Returns the records of a topic.',
    args: { topic },
    options: { timeoutMs, isolation: oneOf('read_committed', 'read_uncommitted') },
    result: storedRecords,
  },
  leaderOf: {
    summary: 'Returns the leader of a partition.',
    args: { topic, partition },
    result: integerOrNull,
  },
  moveLeader: {
    summary: 'Moves the leadership of a partition.',
    args: { topic, partition },
    optionalArgs: { to: nodeId },
    result: nodeId,
  },
  groupIds: { summary: 'Lists the groups.', result: arrayOf(string) },
  configureGroup: { summary: 'Sets group configs.', args: { group, configs } },
  deleteGroup: { summary: 'Deletes a group.', args: { group } },
  membersOf: { summary: 'Counts the members of a group.', args: { group }, result: integer },
  lagOf: {
    summary: 'Returns the lag of a group, or null if it is unknown.',
    args: { group },
    optionalArgs: { topic },
    result: integerOrNull,
  },
  evict: {
    summary: 'Removes members from a group, and returns their IDs.',
    args: { group },
    options: { clientId: name, memberId: name },
    result: arrayOf(name),
  },
  coordinatorOf: {
    summary: 'Returns the coordinator of a group.',
    args: { group },
    result: integerOrNull,
  },
  transactionCoordinatorOf: {
    summary: 'Returns the coordinator of a transactional ID.',
    args: { transactionalId: name },
    result: integerOrNull,
  },
  'until.stored': {
    summary: 'Waits until a topic has at least this many records.',
    args: { topic, count },
    options: { timeoutMs },
    result: storedRecords,
  },
  'until.consumed': {
    summary: 'Waits until a group has no lag.',
    args: { group },
    optionalArgs: { topic },
    options: { timeoutMs },
  },
  'until.members': {
    summary: 'Waits until a group has exactly this many members.',
    args: { group, count },
    options: { timeoutMs },
  },
  'until.leader': {
    summary: 'Waits until a partition has a running leader.',
    args: { topic, partition },
    options: { timeoutMs },
    result: nodeId,
  },
  'events.all': {
    summary: 'Returns the matching cluster events.',
    optionalArgs: { filter },
    result: arrayOf(object),
  },
  'events.until': {
    summary: 'Waits for a cluster event.',
    args: { filter },
    options: { timeoutMs },
    result: object,
  },
  nodeIds: { summary: 'Lists the nodes.', result: nodeIds },
  controller: { summary: 'Returns the active controller.', result: integerOrNull },
  kill: { summary: 'Crashes a node.', args: { nodeId }, options: { detectAfterMs: duration } },
  stop: { summary: 'Shuts a node down gracefully.', args: { nodeId } },
  restart: { summary: 'Restarts a node.', args: { nodeId } },
  pause: { summary: 'Makes a node unresponsive.', args: { nodeId } },
  resume: { summary: 'Resumes a paused node.', args: { nodeId } },
  addNode: {
    summary: 'Starts another node on a free port.',
    optionalArgs: { contacts: nodeIds },
    result: nodeId,
  },
  addVoter: { summary: 'Adds a node to the quorum.', args: { nodeId } },
  removeVoter: { summary: 'Removes a node from the quorum.', args: { nodeId } },
  partition: {
    summary: 'Partitions the network between groups of nodes.',
    args: { groups: { ...arrayOf(nodeIds), minItems: 1, maxItems } },
    isVariadic: true,
  },
  partitionOneWay: {
    summary: 'Drops the traffic in one direction.',
    requiredOptions: { from: nodeIds, to: nodeIds },
  },
  heal: { summary: 'Ends all network faults.' },
  'logDirs.paths': {
    summary: 'Lists the log directories of a node.',
    args: { nodeId },
    result: arrayOf(name),
  },
  'logDirs.fail': { summary: 'Fails a log directory.', args: { nodeId, path: name } },
  'logDirs.repair': { summary: 'Repairs a log directory.', args: { nodeId, path: name } },
  'logDirs.replace': {
    summary: 'Replaces a log directory with an empty one.',
    args: { nodeId, path: name },
  },
  'clock.nowMs': { summary: 'Returns the time of the cluster.', result: integer },
  'clock.advance': { summary: 'Advances the clock, and runs its timers.', args: { byMs: count } },
  'clock.jump': {
    summary: 'Sets the wall clock.',
    args: { toMs: { ...count, maximum: dateMsMax } },
  },
}

export const requestSchema = (route: Route): Schema =>
  objectOf({ ...route.args, ...route.requiredOptions }, { ...route.optionalArgs, ...route.options })
