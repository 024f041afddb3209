/** Reads what the plan needs to know about the topics on both clusters, and changes nothing. */
import { ResponseError } from '@trimaran/admin/client'
import { alterConfigsPerResource, topicResource } from '@trimaran/admin/configs'
import {
  fetchOffsetBounds,
  fetchOneBatch,
  partitionsWithLeaders,
} from '@trimaran/admin/leader-queries'
import { logOffsets } from '@trimaran/admin/log-offsets'
import { partitionsOfTopics } from '@trimaran/admin/partitions'
import { registeredBrokers } from '@trimaran/admin/query-all-nodes'
import { RequestRound, splitIntoChunks } from '@trimaran/admin/request-round'
import { createTopics } from '@trimaran/admin/topics'
import { type ClusterClient, latest, RetriableError, type TopicMetadata } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { isSchemaValidationKey } from '@trimaran/metadata'
import { errorCodes, errorInfo, MAGIC, MAGIC_OFFSET } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { namesOf } from '../rejection.ts'
import { brokerTimeoutMs, listTopics } from '../requests.ts'
import { describeMirrors, type Mirror } from '../target-state.ts'
import {
  type Configs,
  readConfigs,
  topicsPerRequest,
  translateConfigs,
} from './mirrored-configs.ts'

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
  /** Why the target rejects the source topic's schema ID validation. */
  readonly validationProblem?: string
}

export interface TargetFacts {
  readonly brokerCount: number
  readonly topics: ReadonlyMap<string, TargetTopic>
  readonly mirrors: readonly Mirror[]
}

/** Each response holds a whole batch, usually of at most 1 MB. */
const concurrentFetchesMax = 24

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

/** Formats are only upgraded, so the first batch has the oldest. The copier checks the rest. */
export async function readSource(
  { source, signal, onEvent }: MirrorContext,
  selected: readonly NamedTopic[],
): Promise<SourceTopic[]> {
  const topics = await source.retry(() => withSettings(source, selected))
  const round = new RequestRound(source, brokerTimeoutMs)
  const partitions = [...partitionsWithLeaders(topics).values()]
  const starts = await fetchOffsetBounds(round, partitions, 'start')
  const probe = async (partition: (typeof partitions)[number]): Promise<FirstBatch> => {
    const start = starts.get(toPartitionName(partition))
    const fetched = start === undefined ? null : await fetchOneBatch(round, partition, start)
    if (fetched?.errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED) return 'denied'
    if (fetched?.errorCode !== errorCodes.NONE) return 'unknown'
    const magic = fetched.highWatermark === start ? MAGIC : fetched.records?.[MAGIC_OFFSET]
    return magic === undefined ? 'unknown' : magic < MAGIC ? 'oldFormat' : 'supported'
  }
  const found: FirstBatch[] = []
  for (const chunk of splitIntoChunks(partitions, concurrentFetchesMax)) {
    signal.throwIfAborted()
    found.push(...(await Promise.all(chunk.map(probe))))
    const message = `Checked ${found.length} of ${partitions.length} partitions.`
    onEvent({ kind: 'progress', message })
  }
  const byTopic = Map.groupBy(found, (_, index) => partitions[index]!.topic)
  return topics.map(topic => ({ ...topic, firstBatches: byTopic.get(topic.name) ?? [] }))
}

export const readTarget = (
  target: ClusterClient,
  sources: readonly SourceTopic[],
): Promise<TargetFacts> =>
  target.retry(async () => {
    const names = namesOf(sources)
    const all = (await listTopics(target)).topics
    const missing = names.filter(name => !all.has(name))
    const topics = await validateCreation(target, missing)
    const existing = names.flatMap(name => all.get(name) ?? [])
    // An offline partition of a mirror must not keep the others from resuming.
    const mirrored = new Set(namesOf(await describeMirrors(target)))
    const ordinary = partitionsOfTopics(existing.filter(({ name }) => !mirrored.has(name)))
    const ends = await logOffsets(target, ordinary, latest)
    const used = new Set(ordinary.filter(at => ends.get(toPartitionName(at))).map(at => at.topic))
    for (const topic of await withSettings(target, existing))
      topics.set(topic.name, { ...topic, hasRecords: used.has(topic.name) })
    for (const [name, validationProblem] of await probeValidation(target, sources, all))
      topics.set(name, { ...topics.get(name)!, validationProblem })
    // Read the states after the offsets, or a concurrent copier could be mistaken for a producer.
    const mirrors = await describeMirrors(target)
    return { brokerCount: (await registeredBrokers(target)).length, topics, mirrors }
  })

/**
 * Returns the target's reason for each topic whose schema ID validation it rejects. Only its
 * controller knows whether every broker has a registry and a recent release. Other errors are left
 * to the checks and changes that do not depend on validation.
 */
async function probeValidation(
  target: ClusterClient,
  sources: readonly SourceTopic[],
  existing: ReadonlyMap<string, unknown>,
): Promise<Map<string, string>> {
  const validated = sources.flatMap(({ name, configs: source }) => {
    const all = Object.entries(translateConfigs(name, source ?? []).configs)
    const configs = all.filter(([key]) => isSchemaValidationKey(key))
    return configs.length > 0 ? { name, partitions: 1, configs } : []
  })
  const problems = new Map<string, string>()
  const options = { validateOnly: true }
  for (const chunk of splitIntoChunks(validated, topicsPerRequest)) {
    const missing = chunk.filter(({ name }) => !existing.has(name))
    const alterations = chunk
      .filter(({ name }) => existing.has(name))
      .map(({ name, configs }) => [topicResource(name), configs] as const)
    const altered = await alterConfigsPerResource(target, alterations, options)
    const results = [
      ...(missing.length > 0 ? await createTopics(target, missing, options) : []),
      ...altered.map((each, index) => ({ ...each, name: alterations[index]![0].resourceName })),
    ]
    for (const result of results) {
      const { name, errorCode } = result
      if (errorCode === errorCodes.INVALID_CONFIG)
        problems.set(name, new ResponseError(result).message)
      else if (errorInfo(errorCode).retriable)
        throw new RetriableError(
          `Cannot check ${name} on the target: ${new ResponseError(result).message}`,
          true,
        )
    }
  }
  return problems
}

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
