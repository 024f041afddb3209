/** Sets and lifts the topic configs that make the source reject records. */
import { type ItemStatus, retryForwarding } from '@trimaran/admin/client'
import {
  alterConfigsPerResource,
  type ConfigChange,
  configSources,
  topicResource,
} from '@trimaran/admin/configs'
import { type ClusterClient, formatKafkaError, RetriableError } from '@trimaran/client'
import { errorCodes } from '@trimaran/protocol'
import type { ClusterLogs } from '../cluster-logs.ts'
import { configValue, isFenced, readConfigs } from '../plan/mirrored-configs.ts'
import { namesOf, rejectIfAny, Rejection } from '../rejection.ts'
import { failureMessage } from '../requests.ts'
import type { Mirror } from '../target-state.ts'
import type { Cutover } from './cutover.ts'
import { type ConfigValue, type CutoverTopic, fenceConfigs, withDetails } from './details.ts'

export type TopicConfigs = Readonly<Record<string, ConfigValue>>
/** Config changes by topic name. */
type Changes = ReadonlyMap<string, readonly ConfigChange[]>

const overrideOf = (config: ConfigValue | undefined): string | null =>
  config?.isOverride === true ? config.value : null

const fenceSettings = Object.entries(fenceConfigs).map(entry => entry.join('='))

export const describeFencing = (topics: readonly string[]): string =>
  `Reject writes by setting ${fenceSettings.join(' and ')} on: ${topics.join(', ')}.`

/** Waits until all brokers report the same overrides, because any of them may be behind. */
export function agreedConfigs(
  source: ClusterLogs,
  keys: readonly string[] = Object.keys(fenceConfigs),
): Promise<Map<string, TopicConfigs>> {
  const { client } = source
  const topics = [...source.topicIds.keys()]
  return client.retry(async () => {
    const found = new Map<string, TopicConfigs>()
    for (const { nodeId } of (await client.metadata([])).brokers) {
      const described = await readConfigs(await client.broker(nodeId), topics, keys)
      for (const topic of topics) {
        const entries = described.get(topic)
        if (!entries) throw new Rejection(`The source user needs DESCRIBE_CONFIGS on "${topic}".`)
        const configs = Object.fromEntries(
          entries.map(({ name, value, configSource }) => [
            name,
            { value: value ?? '', isOverride: configSource === configSources.topic },
          ]),
        )
        const other = found.get(topic) ?? configs
        if (keys.some(key => overrideOf(other[key]) !== overrideOf(configs[key])))
          throw new RetriableError(
            `Source broker ${nodeId} disagrees with others about the configs of "${topic}".`,
            true,
          )
        found.set(topic, configs)
      }
    }
    return found
  })
}

/** Returns the changes that fence the topics whose earlier values are recorded. */
export const fencing = (topics: readonly CutoverTopic[]): Changes =>
  new Map(topics.filter(each => each.fence).map(each => [each.name, Object.entries(fenceConfigs)]))

/** Given the current configs, it leaves out the keys that no longer have the fence's value. */
export function lifting(
  topics: readonly CutoverTopic[],
  current?: ReadonlyMap<string, TopicConfigs>,
): Changes {
  const changes = topics.map(({ name, fence = {} }) => {
    const isSet = (key: string) =>
      current === undefined || overrideOf(current.get(name)?.[key]) === fenceConfigs[key]
    const keys = Object.keys(fence).filter(isSet)
    return [name, keys.map((key): ConfigChange => [key, overrideOf(fence[key])])] as const
  })
  return new Map(changes.filter(([, keys]) => keys.length > 0))
}

/** Sends the changes, and returns the results that have an error. */
export async function findRejectedChanges(
  client: ClusterClient,
  changes: Changes,
  { validateOnly = false } = {},
): Promise<ItemStatus[]> {
  const alterations = Array.from(changes, ([name, keys]) => [topicResource(name), keys] as const)
  const results = await retryForwarding(client, () =>
    alterConfigsPerResource(client, alterations, { validateOnly }),
  )
  return results.filter(({ errorCode }) => errorCode !== errorCodes.NONE)
}

/** Returns the reasons for which the source rejects the changes. */
export async function requestChanges(
  { client }: ClusterLogs,
  changes: Changes,
  { validateOnly = false } = {},
): Promise<string[]> {
  return (await findRejectedChanges(client, changes, { validateOnly })).map(
    ({ resourceName, errorCode, errorMessage }) =>
      `The source rejects changing the configs of "${resourceName}": ${formatKafkaError(errorCode, errorMessage)}`,
  )
}

/** Returns the topics on which the changes are not in effect. */
export async function findUnapplied(source: ClusterLogs, changes: Changes): Promise<string[]> {
  if (changes.size === 0) return []
  const current = await agreedConfigs(source)
  return [...changes]
    .filter(([name, keys]) =>
      keys.some(([key, value]) => overrideOf(current.get(name)?.[key]) !== value),
    )
    .map(([name]) => name)
}

/** Resolves when every live source broker has applied the changes. */
export async function applyChanges(cutover: Cutover, changes: Changes): Promise<void> {
  if (changes.size === 0) return
  const { source } = cutover
  // Configs are addressed by topic name, so this verifies the topic IDs first.
  await source.partitions()
  await cutover.requireOwnership()
  cutover.hasAlteredConfigs = true
  rejectIfAny(await requestChanges(source, changes))
  await source.client.retry(async () => {
    const [topic] = await findUnapplied(source, changes)
    if (topic === undefined) return
    await cutover.requireOwnership()
    throw new RetriableError(`The source has not applied the new configs of "${topic}".`, true)
  })
}

export const setFence = (cutover: Cutover) => applyChanges(cutover, fencing(cutover.topics))

/** Returns the topics that had a fence. */
export async function liftFence(cutover: Cutover): Promise<string[]> {
  if (cutover.topics.length === 0) return []
  const changes = lifting(cutover.topics, await agreedConfigs(cutover.source))
  await applyChanges(cutover, changes)
  return [...changes.keys()]
}

const missingFence = `The source's fence is missing, so both clusters may accept writes. Set ${fenceSettings.join(' and ')} there, or run "trimaran mirror finish --topic TOPIC" if its producers are gone.`
const leftoverFence =
  'The source is still fenced, so both clusters reject writes. Run "trimaran mirror promote --cancel --topic TOPIC".'

/** Checks the fences that a cutover has set, unless one is under way. Returns problems by topic. */
export async function findWrongFences(source: ClusterClient, mirrors: Iterable<Mirror>) {
  const topics = Array.from(mirrors, withDetails).filter(each => each.fence && !each.step)
  const names = namesOf(topics)
  const current = await source.retry(() => readConfigs(source, names)).catch(failureMessage)
  if (typeof current === 'string') return new Map(names.map(name => [name, current]))
  const problems = new Map<string, string>()
  for (const { name, state } of topics) {
    const configs = current.get(name) ?? []
    const isComplete = isFenced(configs) && configValue(configs, 'compression.type') === 'gzip'
    if (!current.has(name)) problems.set(name, 'The source user needs DESCRIBE_CONFIGS.')
    else if (state === 'promoted' && !isComplete) problems.set(name, missingFence)
    else if (state === 'mirroring' && isFenced(configs)) problems.set(name, leftoverFence)
  }
  return problems
}

/** For commands that leave the fence in place, after which its previous values may be lost. */
export const describeLifting = (topics: readonly CutoverTopic[]): string[] =>
  Array.from(lifting(topics), ([name, changes]) => {
    const steps = changes.map(([key, old]) =>
      old === null ? `delete ${key}` : `set ${key}=${old}`,
    )
    return `Any fence on the source topic "${name}" remains. To lift it, ${steps.join(' and ')} there.`
  })
