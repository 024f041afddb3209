/** Sets and removes the throttles of reassignments and of moves between log directories. */
import { errorCodes } from '@trimaran/protocol'
import { type ClusterClient, formatKafkaError } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { CliError, exitCodes } from '@trimaran/common/tool'
import { retryForwarding, type ResponseStatus } from '../client.ts'
import {
  alterBrokerConfigs,
  alterConfigs,
  alterConfigsPerResource,
  brokerResource,
  configSources,
  describeConfigs,
  resetToDefault,
  topicResource,
} from '../configs.ts'
import { queryLogDirs } from '../log-dirs.ts'
import { currentAssignments, type PartitionAssignment } from './reassign-plan.ts'
import { listReassignments, originalReplicas } from './reassignments.ts'

export const throttleRateKeys = [
  'leader.replication.throttled.rate',
  'follower.replication.throttled.rate',
]
const logDirRateKey = 'replica.alter.log.dirs.io.max.bytes.per.second'
const leadersKey = 'leader.replication.throttled.replicas'
const followersKey = 'follower.replication.throttled.replicas'

/** The current replicas of a partition, and those being added. */
interface ThrottledMove {
  readonly topic: string
  readonly partition: number
  readonly from: readonly number[]
  readonly to: readonly number[]
}

/**
 * Throttles a plan's reassignments and those in progress, as Kafka's tool does. The rate applies
 * per broker.
 */
export async function setThrottles(
  client: ClusterClient,
  plan: readonly PartitionAssignment[],
  bytesPerSecond: number,
): Promise<void> {
  await setThrottleRates(client, bytesPerSecond, await setThrottledReplicas(client, plan))
}

/** Sets the rates of these brokers, by default of all live ones. Null removes them. */
export async function setThrottleRates(
  client: ClusterClient,
  bytesPerSecond: number | null,
  ids?: readonly number[],
): Promise<void> {
  const brokers = ids ?? (await client.metadata([])).brokers.map(({ nodeId }) => nodeId)
  const rates = throttleRateKeys.map(key => [key, bytesPerSecond?.toString() ?? null] as const)
  requireThrottleChange('set', await alterBrokerConfigs(client, brokers, rates))
}

/**
 * Adds the replicas of a plan, and of reassignments in progress, to their topics' throttled replica
 * lists. Returns the brokers involved.
 */
export async function setThrottledReplicas(
  client: ClusterClient,
  plan: readonly PartitionAssignment[],
): Promise<readonly number[]> {
  const { brokers, topics } = await client.metadata(distinctTopics(plan))
  const throttledMoves = new Map<string, ThrottledMove>()
  for (const [name, move] of await listReassignments(client, null))
    throttledMoves.set(name, { ...move, from: originalReplicas(move), to: move.adding })
  const currentReplicas = new Map(
    currentAssignments(topics).map(move => [toPartitionName(move), move.replicas]),
  )
  for (const move of plan) {
    const from =
      throttledMoves.get(toPartitionName(move))?.from ?? currentReplicas.get(toPartitionName(move))
    if (from !== undefined)
      throttledMoves.set(toPartitionName(move), { ...move, from, to: without(move.replicas, from) })
  }
  const byTopic = [...Map.groupBy(throttledMoves.values(), each => each.topic)]
  const lists = byTopic.map(([topic, topicMoves]) => {
    const list = (side: 'from' | 'to'): string =>
      topicMoves
        .flatMap(each => each[side].map(id => `${each.partition}:${id}`))
        .toSorted()
        .join(',')
    const changes = [
      [leadersKey, list('from')],
      [followersKey, list('to')],
    ] as const
    return [topicResource(topic), changes] as const
  })
  const results = await retryForwarding(client, () => alterConfigsPerResource(client, lists))
  requireThrottleChange('set', results.filter(topicExists))
  // Skip targets that are not live brokers. The reassignment request rejects unknown ones.
  const live = brokers.map(({ nodeId }) => nodeId)
  const ids = [...throttledMoves.values()].flatMap(({ from, to }) => [
    ...from,
    ...to.filter(id => live.includes(id)),
  ])
  return [...new Set(ids)]
}

/**
 * Removes the throttle rates of all live brokers and the throttled replica lists of these topics.
 * Returns the brokers.
 */
export async function clearThrottles(
  client: ClusterClient,
  topics: readonly string[],
  keys: readonly string[] = [...throttleRateKeys, logDirRateKey],
): Promise<readonly number[]> {
  const { brokers } = await client.metadata([])
  const ids = brokers.map(({ nodeId }) => nodeId).toSorted((a, b) => a - b)
  const brokerResults = await alterBrokerConfigs(client, ids, keys.map(resetToDefault))
  const topicResults = await retryForwarding(client, () =>
    alterConfigs(client, topics.map(topicResource), [leadersKey, followersKey].map(resetToDefault)),
  )
  requireThrottleChange('removed', [...brokerResults, ...topicResults.filter(topicExists)])
  return ids
}

/**
 * Removes the throttle of these topics. Rates apply to all reassignments on a broker, so while any
 * is in progress, nothing is removed and the result is `retained`. `none` means that the topics
 * were not throttled.
 */
export async function releaseThrottle(
  client: ClusterClient,
  names: readonly string[],
): Promise<'none' | 'retained' | 'removed'> {
  const topics = names.length === 0 ? [] : await throttledTopics(client, names)
  if (topics.length === 0) return 'none'
  if ((await listReassignments(client, null)).size > 0) return 'retained'
  await clearThrottles(client, topics, throttleRateKeys)
  return 'removed'
}

/** Limits the moves between the log directories of each broker. Null removes the limit. */
export async function setLogDirThrottle(
  client: ClusterClient,
  ids: readonly number[],
  bytesPerSecond: number | null,
): Promise<void> {
  const change = [logDirRateKey, bytesPerSecond?.toString() ?? null] as const
  const verb = bytesPerSecond === null ? 'removed' : 'set'
  requireThrottleChange(verb, await alterBrokerConfigs(client, ids, [change]))
}

/**
 * Removes the throttle on log directory moves from each of these brokers (by default, all) that has
 * no move in progress. Returns `retained` if a broker still needs its throttle, and `none` if none
 * was set.
 */
export async function releaseLogDirThrottle(
  client: ClusterClient,
  ids: readonly number[] | null = null,
): Promise<'none' | 'retained' | 'removed'> {
  const idle: number[] = []
  let isNeeded = false
  for (const [id, directories] of (await queryLogDirs(client, ids, null)).responses) {
    const [result] = await describeConfigs(await client.broker(id), [brokerResource(`${id}`)], {
      keys: [logDirRateKey],
    })
    // A user who may not describe configs cannot have set the limit, and gets an empty list.
    if (!result?.configs.some(({ configSource }) => configSource === configSources.broker)) continue
    if (directories.some(({ replicas }) => replicas.some(each => each.isFuture))) isNeeded = true
    else idle.push(id)
  }
  await setLogDirThrottle(client, idle, null)
  return isNeeded ? 'retained' : idle.length > 0 ? 'removed' : 'none'
}

/**
 * Removes the throttle rates of all live brokers, and the replica lists that reassignments left on
 * any topic.
 */
export async function removeThrottle(client: ClusterClient): Promise<void> {
  const names = (await client.metadata(null)).topics.map(({ name }) => name ?? '')
  await clearThrottles(client, await throttledTopics(client, names))
}

/**
 * Returns the topics whose throttle lists name individual replicas, as a reassignment's do. `*` was
 * set by an operator and is left alone.
 */
export async function throttledTopics(
  client: ClusterClient,
  topics: readonly string[],
): Promise<readonly string[]> {
  const keys = [leadersKey, followersKey]
  const results = await describeConfigs(client, topics.map(topicResource), { keys })
  return results
    .filter(({ configs }) => configs.some(({ value }) => value?.includes(':') === true))
    .map(({ resourceName }) => resourceName)
}

export const distinctTopics = (moves: readonly { readonly topic: string }[]): string[] => [
  ...new Set(moves.map(({ topic }) => topic)),
]

const without = (ids: readonly number[], others: readonly number[]): number[] =>
  ids.filter(id => !others.includes(id))

/**
 * False if the topic no longer exists. That is not an error, because a topic may be deleted at any
 * time.
 */
const topicExists = ({ errorCode }: ResponseStatus): boolean =>
  errorCode !== errorCodes.UNKNOWN_TOPIC_OR_PARTITION

function requireThrottleChange(verb: string, responses: readonly ResponseStatus[]): void {
  const failed = responses.find(({ errorCode }) => errorCode !== errorCodes.NONE)
  if (failed === undefined) return
  const reason = formatKafkaError(failed.errorCode, failed.errorMessage ?? null)
  throw new CliError(`The throttle cannot be ${verb}: ${reason}`, exitCodes.failed, {
    errorCode: failed.errorCode,
  })
}
