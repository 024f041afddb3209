/**
 * Creates the target's topics, and keeps their configs and partition counts equal to the source's.
 * Every step is idempotent, so commands can be interrupted or run concurrently.
 */
import { type ItemStatus, ResponseError, retryUnlessSuccess } from '@trimaran/admin/client'
import { alterConfigs, type ConfigChange, topicResource } from '@trimaran/admin/configs'
import { splitIntoChunks } from '@trimaran/admin/request-round'
import { createPartitions, createTopics } from '@trimaran/admin/topics'
import { type ClusterClient, RetriableError } from '@trimaran/client'
import { isSchemaValidationKey } from '@trimaran/metadata'
import type { Difference } from '@trimaran/metadata/mirror-inventory'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { followLeaderEpochs } from '../leader-epochs.ts'
import { describeByText, namesOf, rejectIfBlocked, Rejection } from '../rejection.ts'
import { listTopics } from '../requests.ts'
import { describeMirrors, startMirrors } from '../target-state.ts'
import { isSameTopic, type PlannedTopic } from './decision.ts'
import {
  diffConfigs,
  hasValidation,
  readConfigs,
  topicsPerRequest,
  validationWarning,
} from './mirrored-configs.ts'
import type { MirrorPlan } from './plan.ts'

/**
 * The topics for which a command has warned that their schema ID validation is not copied. Every
 * sync finds them again, and each command has its own client for the target.
 */
const warnedByCommand = new WeakMap<ClusterClient, Set<string>>()
const warnedTopics = (target: ClusterClient): Set<string> =>
  warnedByCommand.getOrInsertComputed(target, () => new Set())

/** @throws Rejection */
export async function prepareTarget(context: MirrorContext, plan: MirrorPlan): Promise<void> {
  const { target, signal, onEvent } = context
  rejectIfBlocked(plan.issues, context)
  // A standby omits the plan's warnings for the topics that it adds later, and the sync warns then.
  const warnings = plan.issues.filter(({ level }) => level === 'warning')
  for (const { name, validationProblem: problem } of plan.topics)
    if (problem !== undefined && warnings.some(({ message }) => message.endsWith(problem)))
      warnedTopics(target).add(name)
  const missing = plan.topics.filter(({ action }) => action === 'create')
  let createdCount = 0
  for (const chunk of splitIntoChunks(missing, topicsPerRequest)) {
    signal.throwIfAborted()
    await target.retry(() => create(target, chunk))
    createdCount += chunk.length
    onEvent({ kind: 'progress', message: `Created ${createdCount} of ${missing.length} topics.` })
  }
  const added = plan.topics.filter(({ action }) => action !== 'resume')
  if (added.length > 0) await start(target, plan.sourceClusterId, added)
  const problems = (await syncTopics(context, namesOf(plan.topics))).map(each => each.reason)
  problems.push(...(await followLeaderEpochs(context, namesOf(plan.topics))))
  for (const message of problems) onEvent({ kind: 'warning', message })
}

async function create(target: ClusterClient, topics: readonly PlannedTopic[]): Promise<void> {
  const requested = topics.map(topic => ({
    name: topic.name,
    partitions: topic.partitionCount,
    replicationFactor: topic.hasDefaultFactor ? -1 : topic.replicationFactor,
    configs: Object.entries(topic.configs),
  }))
  for (const result of await createTopics(target, requested))
    if (result.errorCode !== errorCodes.TOPIC_ALREADY_EXISTS) retryUnlessSuccess(result)
}

/** Starts all mirrors in one change, so that a rerun without `--topic` finds them all. */
async function start(
  target: ClusterClient,
  sourceClusterId: string,
  planned: readonly PlannedTopic[],
): Promise<void> {
  const topics = await target.retry(async () => {
    const existing = (await listTopics(target)).topics
    return planned.map(({ name, sourceTopicId }) => {
      const topic = existing.get(name)
      if (topic === undefined) throw new RetriableError(`${name} is missing on the target.`, true)
      const ids = { topicId: topic.topicId, sourceClusterId, sourceTopicId }
      return { name, ...ids, partitionCount: topic.partitions.length, details: '' }
    })
  })
  const other = (await startMirrors(target, topics)).find(
    each => each.sourceClusterId !== sourceClusterId,
  )
  if (other === undefined) return
  const message = `Another command has made ${other.name} a mirror of cluster ${other.sourceClusterId}. Mirror one source at a time.`
  throw new Rejection(message)
}

/**
 * Applies the source's config changes and added partitions to the topics that are mirroring, and
 * returns any problems. Skips deleted and recreated source topics, which the copier reports.
 * Schema ID validation that the target rejects gives only a warning, and is tried again next time.
 */
export async function syncTopics(
  context: MirrorContext,
  topics: readonly string[],
): Promise<Difference[]> {
  const { source, target, onEvent } = context
  return target.retry(async () => {
    const problems: Difference[] = []
    const report = (name: string, reason: string): void => void problems.push({ name, reason })
    const record = (name: string, change: string, results: readonly ItemStatus[]): void => {
      const failed = results.find(({ errorCode }) => errorCode !== errorCodes.NONE)
      if (failed === undefined)
        onEvent({ kind: 'info', message: `Changed ${name} to ${change}, as on the source.` })
      else if (errorInfo(failed.errorCode).retriable) retryUnlessSuccess(failed)
      else
        report(
          name,
          `Cannot change ${name} to ${change} on the target: ${new ResponseError(failed).message}`,
        )
    }
    const unvalidated: { name: string; text: string }[] = []
    const names = namesOf(await findFollowed(context, topics))
    const sourceConfigs = await readConfigs(source, names)
    const targetConfigs = await readConfigs(target, names)
    // States and IDs are read again, which proves that the configs belong to neither a promoted nor
    // a recreated topic.
    for (const { name, partitionCount, count } of await findFollowed(context, names)) {
      const [from, to] = [sourceConfigs.get(name), targetConfigs.get(name)]
      if (count > partitionCount) {
        const results = await createPartitions(target, [{ name, count, assignments: null }])
        // This error means that another command has added the partitions.
        if (results[0]?.errorCode !== errorCodes.INVALID_PARTITIONS)
          record(name, `${count} partitions`, results)
      } else if (count < partitionCount)
        report(
          name,
          `${name} has ${partitionCount} partitions on the target, but ${count} on the source. If this persists, delete it on the target and copy it again.`,
        )
      if (from === undefined || to === undefined) {
        report(
          name,
          `The ${from === undefined ? 'source' : 'target'} user needs DESCRIBE_CONFIGS on ${name}.`,
        )
        continue
      }
      const diff = diffConfigs(name, from, to)
      for (const reason of diff.problems) report(name, reason)
      let { validationProblem } = diff
      // A request changes all of its configs or none, so validation gets its own.
      const isValidation = ([key]: ConfigChange): boolean => isSchemaValidationKey(key)
      for (const [validates, changes] of Map.groupBy(diff.changes, isValidation)) {
        const results = await alterConfigs(target, [topicResource(name)], changes)
        const rejected = results.find(({ errorCode }) => errorCode === errorCodes.INVALID_CONFIG)
        const text = changes.map(([key, value]) => `${key}=${value ?? '(default)'}`).join(', ')
        // Outdated validation on the target could reject producers, so that remains a problem.
        if (validates && rejected !== undefined && !hasValidation(to))
          validationProblem = new ResponseError(rejected).message
        else record(name, text, results)
      }
      if (validationProblem === undefined) warnedTopics(target).delete(name)
      else if (!warnedTopics(target).has(name))
        unvalidated.push({ name, text: validationWarning(validationProblem) })
    }
    for (const { name } of unvalidated) warnedTopics(target).add(name)
    for (const message of describeByText(unvalidated)) onEvent({ kind: 'warning', message })
    return problems
  })
}

/** Returns the mirroring topics that the source still has, with its partition `count`. */
async function findFollowed({ source, target }: MirrorContext, names: readonly string[]) {
  const mirrors = await describeMirrors(target, names)
  const { clusterId, topics } = await listTopics(source)
  return mirrors.flatMap(mirror => {
    const topic = mirror.sourceClusterId === clusterId ? topics.get(mirror.name) : undefined
    const isFollowed = mirror.state === 'mirroring' && topic && isSameTopic(mirror, topic)
    return isFollowed ? { ...mirror, count: topic.partitions.length } : []
  })
}
