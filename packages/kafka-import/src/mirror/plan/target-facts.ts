/** Reads what the plan needs to know about the target. */
import { ResponseError } from '@trimaran/admin/client'
import { logOffsets } from '@trimaran/admin/log-offsets'
import { partitionsOfTopics } from '@trimaran/admin/partitions'
import { registeredBrokers } from '@trimaran/admin/query-all-nodes'
import { splitIntoChunks } from '@trimaran/admin/request-round'
import { createTopics } from '@trimaran/admin/topics'
import { ClientError, type ClusterClient, latest, RetriableError } from '@trimaran/client'
import { partitionName } from '@trimaran/client/partition-name'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import { namesOf } from '../refusal.ts'
import { listTopics } from '../requests.ts'
import { alterMirrors, describeMirrors, type Mirror } from '../target-state.ts'
import { type Configs, readConfigs, topicsPerRequest } from './mirrored-configs.ts'

/** An existing topic, or the defaults that a new one would get. */
export interface TargetTopic {
  /** 0 if the topic does not exist. */
  readonly partitionCount: number
  readonly replicationFactor: number
  readonly configs: Configs | null
  readonly hasRecords: boolean
  readonly creationError: string | null
}

export interface TargetFacts {
  readonly brokerCount: number
  readonly topics: ReadonlyMap<string, TargetTopic>
  readonly mirrors: readonly Mirror[]
}

/** Returns the controller's reason to reject any mirror, such as mixed versions or a restore. */
export async function findTargetProblem(target: ClusterClient): Promise<string | null> {
  try {
    await alterMirrors(target, [], { validateOnly: true })
    return null
  } catch (error) {
    if (error instanceof ClientError && error.problem.kind === 'refused') return error.message
    throw error
  }
}

export const readTarget = (target: ClusterClient, names: readonly string[]): Promise<TargetFacts> =>
  target.retry(async () => {
    const all = (await listTopics(target)).topics
    const missing = names.filter(name => !all.has(name))
    const topics = await validateCreation(target, missing)
    const existing = names.flatMap(name => all.get(name) ?? [])
    const configs = await readConfigs(target, namesOf(existing))
    // An offline partition of a mirror must not keep the others from resuming.
    const mirrored = new Set((await describeMirrors(target)).map(({ name }) => name))
    const ordinary = partitionsOfTopics(existing.filter(({ name }) => !mirrored.has(name)))
    const ends = await logOffsets(target, ordinary, latest)
    for (const { name, partitions } of existing)
      topics.set(name, {
        partitionCount: partitions.length,
        replicationFactor: Math.min(...partitions.map(each => each.replicaNodes.length)),
        configs: configs.get(name) ?? null,
        hasRecords: partitions.some((_, index) => (ends.get(partitionName(name, index)) ?? 0) > 0),
        creationError: null,
      })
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
      const { errorCode } = result
      const creationError = errorCode === errorCodes.NONE ? null : new ResponseError(result).message
      // Another command may have created the topic since it was listed.
      if (errorCode === errorCodes.TOPIC_ALREADY_EXISTS || errorInfo(errorCode).retriable)
        throw new RetriableError(
          `Cannot create ${result.name} on the target: ${creationError}`,
          true,
        )
      topics.set(result.name, {
        partitionCount: 0,
        replicationFactor: result.replicationFactor,
        configs: result.configs?.length ? result.configs : null,
        hasRecords: false,
        creationError,
      })
    }
  }
  return topics
}
