/** Reads topics with their configs, and plans and applies the changes to them. */
import type { ClusterClient, TopicMetadata } from '@trimaran/client'
import { deleteTopics } from '@trimaran/client/delete-topics'
import { zeroUuid, type TopicId } from '@trimaran/common'
import { printable } from '@trimaran/common/printable'
import { errorCodes } from '@trimaran/protocol'
import { requireSuccess, type ItemStatus } from '../client.ts'
import {
  alterConfigsPerResource,
  brokerResource,
  configSources,
  describeConfigs,
  topicResource,
} from '../configs.ts'
import { splitIntoChunks } from '../request-round.ts'
import { createPartitions, createTopics } from '../topics.ts'
import { failureOf, type Failure } from './apply-access.ts'
import { affectsRetention, mayDeleteRecords } from './record-loss.ts'

export interface DesiredTopic {
  readonly name: string
  readonly partitions?: number | undefined
  readonly replicationFactor?: number | undefined
  readonly configs: readonly (readonly [key: string, value: string])[]
}

interface Override {
  /** Null if the cluster hides it. */
  readonly value: string | null
  readonly configType: number
}

export interface ActualTopic {
  readonly name: string
  readonly topicId: TopicId
  readonly partitions: number
  readonly replicationFactor: number
  /** The configs that are set on the topic itself. */
  readonly overrides: ReadonlyMap<string, Override>
  /** The values that apply without an override, as far as they were read. */
  readonly inherited?: ReadonlyMap<string, string>
}

interface ConfigDifference {
  readonly key: string
  /** Null restores the default. */
  readonly value: string | null
  readonly previous: string | null
  /** The value that applies if `value` or `previous` is null. Absent if it is not known. */
  readonly inherited?: string | undefined
}

export type TopicChange = { readonly topic: string } & (
  | ({ readonly kind: 'createTopic' } & Omit<DesiredTopic, 'name'>)
  | { readonly kind: 'addPartitions'; readonly partitions: number; readonly previous: number }
  | { readonly kind: 'alterConfigs'; readonly configs: readonly ConfigDifference[] }
  | { readonly kind: 'deleteTopic'; readonly partitions: number; readonly topicId: TopicId }
)

/** A difference that no change can remove. */
export interface TopicConflict {
  readonly topic: string
  readonly key: 'partitions' | 'replicationFactor' | 'config'
  readonly message: string
}

export interface RemovableTopics {
  readonly topic?: (name: string) => boolean
  readonly config?: (topic: string, key: string) => boolean
}

/** A topic has about 40 configs, so a response has about a megabyte. */
const topicsPerRequest = 500
/** Half of the controller's limit of 10,000 records per request. */
const recordsPerRequest = 5000

/** Reassignments set and remove these configs. */
export const isThrottle = (key: string): boolean => key.endsWith('.replication.throttled.replicas')

const isMissing = ({ errorCode }: ItemStatus): boolean =>
  errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION

/** Returns those of the topics that exist. Throws if the caller may not describe one. */
export async function findTopics(
  client: ClusterClient,
  names: readonly string[],
): Promise<TopicMetadata[]> {
  const found: TopicMetadata[] = []
  for (const chunk of splitIntoChunks(names, topicsPerRequest))
    found.push(...(await client.metadata(chunk)).topics.filter(each => !isMissing(each)))
  for (const topic of found) requireSuccess(topic)
  return found
}

/** Omits topics that were deleted meanwhile. Throws if the caller may not read the configs. */
async function* describeOverrides(
  client: ClusterClient,
  names: readonly string[],
  includeSynonyms = false,
) {
  for (const chunk of splitIntoChunks(names, topicsPerRequest))
    for (const result of await describeConfigs(client, chunk.map(topicResource), {
      includeSynonyms,
    })) {
      if (isMissing(result)) continue
      requireSuccess(result)
      const overrides = result.configs.filter(each => each.configSource === configSources.topic)
      yield [result.resourceName, overrides, result.configs] as const
    }
}

export async function readTopics(
  client: ClusterClient,
  topics: readonly TopicMetadata[],
): Promise<ActualTopic[]> {
  const byName = new Map(topics.map(topic => [topic.name ?? '', topic]))
  const found: ActualTopic[] = []
  for await (const [name, overrides, all] of describeOverrides(client, [...byName.keys()])) {
    const { partitions = [], topicId = zeroUuid } = byName.get(name) ?? {}
    found.push({
      name,
      topicId,
      partitions: partitions.length,
      // A partition has extra replicas during a reassignment, so use the minimum.
      replicationFactor: partitions.reduce(
        (least, each) => Math.min(least, each.replicaNodes.length),
        Infinity,
      ),
      overrides: new Map(
        overrides.map(({ name: key, value, isSensitive, configType }) => [
          key,
          { value: isSensitive ? null : value, configType },
        ]),
      ),
      inherited: new Map(
        all.flatMap(({ name: key, value, configSource }) =>
          value !== null && configSource !== configSources.topic && affectsRetention(key)
            ? [[key, value] as const]
            : [],
        ),
      ),
    })
  }
  return found
}

/** The ConfigType values of DescribeConfigs. */
const configTypes = { boolean: 1, int: 3, short: 4, long: 5, double: 6, list: 7 }

/** A broker reports a value in its own spelling: 0.50 becomes 0.5, and "a, b" becomes "a,b". */
function normalize(value: string, configType: number): string {
  const text = value.trim()
  switch (configType) {
    case configTypes.boolean:
      return text.toLowerCase()
    case configTypes.int:
    case configTypes.short:
    case configTypes.long:
      return /^[+-]?\d+$/.test(text) ? String(BigInt(text)) : text
    case configTypes.double:
      return text === '' ? text : String(Number(text))
    case configTypes.list:
      return [...new Set(text.split(/\s*,\s*/))].join(',')
    default:
      return text
  }
}

const hasValue = ({ value, configType }: Override, wanted: string): boolean =>
  value !== null && normalize(value, configType) === normalize(wanted, configType)

/** These broker configs apply if the one in milliseconds is not set, but are not its synonyms. */
const defaultsInOtherUnits = [
  ['retention.ms', 'log.retention.minutes', 60_000],
  ['retention.ms', 'log.retention.hours', 3_600_000],
  ['segment.ms', 'log.roll.hours', 3_600_000],
  ['segment.jitter.ms', 'log.roll.jitter.hours', 3_600_000],
] as const

/** Returns nothing if the caller may not read broker configs. The overrides then count as drift. */
async function readDefaultsInOtherUnits(client: ClusterClient): Promise<Map<string, string>> {
  const nodeId = (await client.metadata([])).brokers[0]?.nodeId ?? 0
  const keys = defaultsInOtherUnits.map(([, brokerKey]) => brokerKey)
  const [result] = await describeConfigs(
    await client.broker(nodeId),
    [brokerResource(String(nodeId))],
    { keys },
  )
  const defaults = new Map<string, string>()
  for (const [key, brokerKey, unitMs] of defaultsInOtherUnits) {
    const value = result?.configs.find(({ name }) => name === brokerKey)?.value ?? null
    if (value !== null && !defaults.has(key))
      defaults.set(key, String(Math.max(-1, Number(value) * unitMs)))
  }
  return defaults
}

/** On Trimaran, setting these has an effect even if the value is the reported default. */
const isNeverRedundant = (key: string): boolean =>
  key === 'min.insync.replicas' || key.startsWith('flush.')

/** A mirror sets configs on its topics even if they have the default value. That is not drift. */
const isRedundant = (key: string, override: Override, inherited: string | undefined): boolean =>
  inherited !== undefined && !isNeverRedundant(key) && hasValue(override, inherited)

/** Returns, by topic and key, the values that would apply without the topic's overrides. */
export async function findInheritedValues(
  client: ClusterClient,
  names: readonly string[],
): Promise<Map<string, Map<string, string>>> {
  const defaults = await readDefaultsInOtherUnits(client)
  const found = new Map<string, Map<string, string>>()
  for await (const [topic, overrides] of describeOverrides(client, names, true)) {
    const values = overrides.flatMap(({ name, synonyms }) => {
      // Synonyms are listed in the order of their precedence.
      const synonym = synonyms.find(({ source }) => source !== configSources.topic)
      const value = synonym?.value ?? defaults.get(name)
      return value === undefined ? [] : [[name, value] as const]
    })
    found.set(topic, new Map(values))
  }
  return found
}

function* findConflicts(desired: DesiredTopic, actual: ActualTopic): Generator<TopicConflict> {
  const { name: topic, partitions = actual.partitions, replicationFactor } = desired
  if (replicationFactor !== undefined && replicationFactor !== actual.replicationFactor) {
    const message = `it has ${actual.replicationFactor} replicas, not ${replicationFactor}. Change the replication factor with trimaran reassign first, or omit replicationFactor.`
    yield { topic, key: 'replicationFactor', message }
  }
  if (partitions < actual.partitions) {
    const message = `it has ${actual.partitions} partitions and cannot be reduced to ${partitions}.`
    yield { topic, key: 'partitions', message }
  }
  for (const [key] of desired.configs)
    if (actual.overrides.get(key)?.value === null) {
      const message = `the cluster hides the value of ${key}, so it cannot be compared. Remove it from the file.`
      yield { topic, key: 'config', message }
    }
}

function compareConfigs(
  { name, configs }: DesiredTopic,
  { overrides, inherited }: ActualTopic,
  removable: RemovableTopics,
): ConfigDifference[] {
  const differences: ConfigDifference[] = []
  for (const [key, value] of configs) {
    const override = overrides.get(key)
    if (override === undefined || (override.value !== null && !hasValue(override, value)))
      differences.push({
        key,
        value,
        previous: override?.value ?? null,
        inherited: inherited?.get(key),
      })
  }
  // An export omits hidden values, so their absence from a file means nothing.
  for (const [key, override] of overrides)
    if (
      override.value !== null &&
      !configs.some(([each]) => each === key) &&
      !isRedundant(key, override, inherited?.get(key)) &&
      removable.config?.(name, key)
    )
      differences.push({
        key,
        value: null,
        previous: override.value,
        inherited: inherited?.get(key),
      })
  return differences
}

export function planTopics(
  desired: readonly DesiredTopic[],
  actual: readonly ActualTopic[],
  removable: RemovableTopics = {},
): { changes: TopicChange[]; conflicts: TopicConflict[] } {
  const unlisted = new Map(actual.map(each => [each.name, each]))
  const [changes, conflicts]: [TopicChange[], TopicConflict[]] = [[], []]
  for (const each of desired) {
    const { name: topic, ...settings } = each
    const found = unlisted.get(topic)
    if (found === undefined) {
      changes.push({ kind: 'createTopic', topic, ...settings })
      continue
    }
    unlisted.delete(topic)
    conflicts.push(...findConflicts(each, found))
    const { partitions = 0 } = each
    if (partitions > found.partitions)
      changes.push({ kind: 'addPartitions', topic, partitions, previous: found.partitions })
    const configs = compareConfigs(each, found, removable)
    if (configs.length > 0) changes.push({ kind: 'alterConfigs', topic, configs })
  }
  for (const { name: topic, partitions, topicId } of unlisted.values())
    if (removable.topic?.(topic)) changes.push({ kind: 'deleteTopic', topic, partitions, topicId })
  return { changes, conflicts }
}

function configText({ key, value, previous, inherited }: ConfigDifference): string {
  const was = `was ${previous ?? 'not set'}`
  return value === null && inherited !== undefined
    ? `${key}=${inherited} (inherited, ${was})`
    : `${key}=${value ?? '(default)'} (${was})`
}

function changeText(change: TopicChange): string {
  const topic = `topic ${change.topic}`
  if (change.kind === 'deleteTopic') return `delete ${topic} and all of its records`
  if (change.kind === 'addPartitions')
    return `set the partitions of ${topic} to ${change.partitions} (was ${change.previous})`
  if (change.kind === 'alterConfigs')
    return `configure ${topic}: ${change.configs.map(configText).join(', ')}`
  const { partitions, replicationFactor, configs } = change
  const settings = [...Object.entries({ partitions, replicationFactor }), ...configs]
    .filter(([, value]) => value !== undefined)
    .map(entry => entry.join('='))
  return `create ${topic}${settings.length === 0 ? '' : `: ${settings.join(', ')}`}`
}

export const describeTopicChange = (change: TopicChange): string => printable(changeText(change))

/** True if the new configs may delete records that the old ones keep. */
export const reducesRetention = (change: TopicChange): boolean =>
  change.kind === 'alterConfigs' &&
  change.configs.some(({ key, value, previous, inherited }) =>
    mayDeleteRecords(key, previous ?? inherited, value ?? inherited),
  )

/** Groups changes of one kind into requests that the controller accepts. */
function* splitIntoRequests(changes: readonly TopicChange[]): Generator<TopicChange[]> {
  for (const sameKind of Map.groupBy(changes, change => change.kind).values()) {
    let [request, records]: [TopicChange[], number] = [[], 0]
    for (const change of sameKind) {
      // The default partition count is not known, and rarely higher than this.
      const partitions = change.kind === 'alterConfigs' ? 0 : (change.partitions ?? 50)
      const count = 1 + partitions + ('configs' in change ? change.configs.length : 0)
      if (request.length > 0 && records + count > recordsPerRequest) {
        yield request
        ;[request, records] = [[], 0]
      }
      request.push(change)
      records += count
    }
    yield request
  }
}

async function send(
  client: ClusterClient,
  changes: readonly TopicChange[],
  options: { readonly validateOnly: boolean },
): Promise<readonly ItemStatus[]> {
  const created = changes.filter(change => change.kind === 'createTopic')
  if (created.length > 0)
    return createTopics(
      client,
      created.map(each => ({ ...each, name: each.topic })),
      options,
    )
  const grown = changes
    .filter(change => change.kind === 'addPartitions')
    .map(({ topic: name, partitions: count }) => ({ name, count, assignments: null }))
  if (grown.length > 0) return createPartitions(client, grown, options)
  const altered = changes
    .filter(change => change.kind === 'alterConfigs')
    .map(
      ({ topic, configs }) =>
        [topicResource(topic), configs.map(({ key, value }) => [key, value] as const)] as const,
    )
  if (altered.length > 0) return alterConfigsPerResource(client, altered, options)
  const deleted = changes
    .filter(change => change.kind === 'deleteTopic')
    .map(({ topic: name, topicId }) => ({ name, topicId }))
  // DeleteTopics has no validation mode.
  if (options.validateOnly) return deleted.map(({ name }) => ({ name, errorCode: errorCodes.NONE }))
  const errorMessage =
    'The topic was deleted or created again after the plan was made. Run the command again.'
  return (await deleteTopics(client, deleted)).map(status =>
    status.errorCode === errorCodes.UNKNOWN_TOPIC_ID ? { ...status, errorMessage } : status,
  )
}

/** Applies every change that the cluster accepts, and returns the others. */
export async function applyTopics(
  client: ClusterClient,
  changes: readonly TopicChange[],
  {
    validateOnly = false,
    onApplied,
  }: { validateOnly?: boolean; onApplied?: (change: TopicChange) => void } = {},
): Promise<Failure<TopicChange>[]> {
  const failures: Failure<TopicChange>[] = []
  for (const request of splitIntoRequests(changes)) {
    const statuses = await send(client, request, { validateOnly })
    const byName = new Map(statuses.map(each => [each.name ?? each.resourceName, each]))
    for (const change of request) {
      const failure = failureOf(change, byName.get(change.topic))
      if (failure === null) onApplied?.(change)
      else failures.push(failure)
    }
  }
  return failures
}
