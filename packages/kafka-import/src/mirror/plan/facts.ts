/** Reads what the plan needs to know about both clusters. No request here changes anything. */
import { ResponseError } from '@trimaran/admin/client'
import { configSources, describeConfigs, groupResource } from '@trimaran/admin/configs'
import { describeAllGroups, type GroupWithOffsets } from '@trimaran/admin/group-snapshot'
import {
  fetchOffsetBounds,
  fetchOneBatch,
  partitionsWithLeaders,
  queryLeaders,
} from '@trimaran/admin/leader-queries'
import { logOffsets } from '@trimaran/admin/log-offsets'
import { partitionsOfTopics } from '@trimaran/admin/partitions'
import { registeredBrokers } from '@trimaran/admin/query-all-nodes'
import { RequestRound, splitIntoChunks } from '@trimaran/admin/request-round'
import { createTopics } from '@trimaran/admin/topics'
import { type ClusterClient, latest, RetriableError, type TopicMetadata } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { errorCodes, errorInfo, MAGIC, MAGIC_OFFSET } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { namesOf } from '../refusal.ts'
import { brokerTimeoutMs, listTopics, mayDescribeCluster } from '../requests.ts'
import { describeMirrors, type Mirror } from '../target-state.ts'
import { type Configs, readConfigs, topicsPerRequest } from './mirrored-configs.ts'

/** `unknown` if the leader did not return the first batch. */
type FirstBatch = 'supported' | 'oldFormat' | 'denied' | 'unknown'

type NamedTopic = TopicMetadata & { readonly name: string }

interface TopicSettings {
  /** 0 if the topic does not exist. */
  readonly partitionCount: number
  readonly replicationFactor: number
  /** Null if the user may not describe them. */
  readonly configs: Configs | null
}

export type SourceTopic = NamedTopic & TopicSettings & { readonly firstBatches: FirstBatch[] }

/** An existing topic, or the defaults that a new one would get. */
export interface TargetTopic extends TopicSettings {
  readonly hasRecords?: boolean
  readonly creationError?: string | undefined
}

export interface TargetFacts {
  readonly brokerCount: number
  readonly topics: ReadonlyMap<string, TargetTopic>
  readonly mirrors: readonly Mirror[]
}

export interface SourceFacts {
  readonly topics: readonly SourceTopic[]
  readonly groups: readonly GroupWithOffsets[]
  /** Overrides as `key=value`, by group ID. Null if the source did not return them. */
  readonly groupConfigs: ReadonlyMap<string, readonly string[] | null>
  /** Without DESCRIBE on the cluster, ListGroups omits groups that the user may not describe. */
  readonly mayDescribeCluster: boolean
  readonly unavailableBrokers: readonly number[]
}

/** Each response holds a whole batch, usually of at most 1 MB. */
const concurrentFetchesMax = 8

const partitionNames = (topic: NamedTopic) => partitionsOfTopics([topic]).map(toPartitionName)

async function withSettings(client: ClusterClient, topics: readonly NamedTopic[]) {
  const configs = await readConfigs(client, namesOf(topics))
  return topics.map((topic): NamedTopic & TopicSettings => ({
    ...topic,
    partitionCount: topic.partitions.length,
    // A reassignment adds replicas temporarily.
    replicationFactor: Math.min(...topic.partitions.map(each => each.replicaNodes.length)),
    configs: configs.get(topic.name) ?? null,
  }))
}

export async function readSource(
  context: MirrorContext,
  selected: readonly NamedTopic[],
): Promise<SourceFacts> {
  const { source } = context
  const round = new RequestRound(source, brokerTimeoutMs)
  const { groups, loading } = await describeAllGroups(round)
  const logs = await probeLogs(context, round, selected)
  const topics = (await source.retry(() => withSettings(source, selected))).map(topic => ({
    ...topic,
    firstBatches: partitionNames(topic).map(name => logs.get(name) ?? 'unknown'),
  }))
  return {
    topics,
    groups,
    groupConfigs: await readGroupConfigs(source, groups),
    mayDescribeCluster: await mayDescribeCluster(source),
    unavailableBrokers: [...new Set([...round.unresponsive, ...loading])],
  }
}

/** Formats are only upgraded, so the first batch has the oldest. The copier checks the rest. */
async function probeLogs(
  { signal, onEvent }: MirrorContext,
  round: RequestRound,
  topics: readonly TopicMetadata[],
) {
  const partitions = [...partitionsWithLeaders([...topics]).values()]
  const starts = await fetchOffsetBounds(round, partitions, 'start')
  const logs = new Map<string, FirstBatch>()
  const probe = async (partition: (typeof partitions)[number]): Promise<void> => {
    const name = toPartitionName(partition)
    const start = starts.get(name)
    if (start === undefined) return
    const fetched = await fetchOneBatch(round, partition, start)
    if (fetched?.errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED) logs.set(name, 'denied')
    if (fetched?.errorCode !== errorCodes.NONE) return
    const magic = fetched.highWatermark === start ? MAGIC : fetched.records?.[MAGIC_OFFSET]
    if (magic !== undefined) logs.set(name, magic < MAGIC ? 'oldFormat' : 'supported')
  }
  await queryLeaders(partitions, async (_, led) => {
    for (const chunk of splitIntoChunks(led, concurrentFetchesMax)) {
      signal.throwIfAborted()
      await Promise.all(chunk.map(probe))
      onEvent({
        kind: 'progress',
        message: `Checked ${logs.size} of ${partitions.length} partitions.`,
      })
    }
  })
  return logs
}

/** Classic groups have no configs, and Kafka before 4.0 rejects this resource type. */
async function readGroupConfigs(source: ClusterClient, groups: readonly GroupWithOffsets[]) {
  const ids = groups.filter(({ type }) => type !== 'classic').map(each => each.groupId)
  const results = ids.length === 0 ? [] : await describeConfigs(source, ids.map(groupResource))
  return new Map(
    results.map(({ resourceName, errorCode, configs }) => {
      const overrides = configs.filter(each => each.configSource === configSources.group)
      const settings = overrides.map(({ name, value }) => `${name}=${value}`)
      return [resourceName, errorCode === errorCodes.NONE ? settings : null]
    }),
  )
}

export const readTarget = (target: ClusterClient, names: readonly string[]): Promise<TargetFacts> =>
  target.retry(async () => {
    const all = (await listTopics(target)).topics
    const missing = names.filter(name => !all.has(name))
    const topics = await validateCreation(target, missing)
    const existing = names.flatMap(name => all.get(name) ?? [])
    // An offline partition of a mirror must not keep the others from resuming.
    const mirrored = new Set(namesOf(await describeMirrors(target)))
    const ordinary = partitionsOfTopics(existing.filter(({ name }) => !mirrored.has(name)))
    const ends = await logOffsets(target, ordinary, latest)
    for (const topic of await withSettings(target, existing)) {
      const hasRecords = partitionNames(topic).some(name => (ends.get(name) ?? 0) > 0)
      topics.set(topic.name, { ...topic, hasRecords })
    }
    // Read the states after the offsets, or a concurrent copier could be mistaken for a producer.
    const mirrors = await describeMirrors(target)
    return { brokerCount: (await registeredBrokers(target)).length, topics, mirrors }
  })

async function validateCreation(
  target: ClusterClient,
  names: readonly string[],
): Promise<Map<string, TargetTopic>> {
  const topics = new Map<string, TargetTopic>()
  for (const chunk of splitIntoChunks(names, topicsPerRequest)) {
    const requested = chunk.map(name => ({ name, partitions: 1 }))
    for (const result of await createTopics(target, requested, { validateOnly: true })) {
      const { name, errorCode, replicationFactor } = result
      const creationError = errorCode ? new ResponseError(result).message : undefined
      // Another command may have created the topic since it was listed.
      if (errorCode === errorCodes.TOPIC_ALREADY_EXISTS || errorInfo(errorCode).retriable)
        throw new RetriableError(`Cannot create ${name} on the target: ${creationError}`, true)
      const configs = result.configs?.length ? result.configs : null
      topics.set(name, { partitionCount: 0, replicationFactor, configs, creationError })
    }
  }
  return topics
}
