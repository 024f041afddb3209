/** Decides from the facts of both clusters whether and how the topics can be mirrored. */
import { must, zeroUuid } from '@trimaran/common'
import { isSchemaValidationKey } from '@trimaran/metadata'
import {
  planError,
  type PlanIssue,
  planWarning,
  promotionError,
} from '@trimaran/metadata/migration/plan-issues'
import type { SelectionOptions } from '../inventory/store.ts'
import { describeByText } from '../rejection.ts'
import type { SchemaAccess } from '../schemas.ts'
import type { Mirror } from '../target-state.ts'
import type { SourceTopic, TargetFacts, TargetTopic } from './facts.ts'
import {
  configValue,
  isFenced,
  minIsrKey,
  translateConfigs,
  validationWarning,
} from './mirrored-configs.ts'
import { isCopying } from './selection.ts'

export interface PlanOptions extends SelectionOptions, SchemaAccess {
  /** Accepts a source without topic IDs or leader epochs. */
  readonly acceptUnverifiedSource?: boolean | undefined
  /** The copy runs until the promotion, so it can wait for a revoked permission to return. */
  readonly isContinuous?: boolean | undefined
}

export interface PlannedTopic extends Pick<SourceTopic, 'name' | 'partitionCount'> {
  readonly sourceTopicId: string
  /** `reuse` turns an existing empty topic into a mirror. */
  readonly action: 'create' | 'reuse' | 'resume'
  readonly replicationFactor: number
  /** Set if the factor is the target's default, which can follow the number of its brokers. */
  readonly hasDefaultFactor?: true
  readonly minInSyncReplicas: number
  readonly configs: Readonly<Record<string, string>>
  readonly droppedKeys: readonly string[]
  /** Why the source's schema ID validation is not copied. The plan has a warning for it. */
  readonly validationProblem?: string
}

interface Candidate {
  readonly source: SourceTopic
  readonly target: TargetTopic
  readonly mirror: Mirror | undefined
  readonly planned: PlannedTopic
}

const isEnabled = ({ configs }: TargetTopic, key: string): boolean =>
  configValue(configs ?? [], key)
    ?.trim()
    .toLowerCase() === 'true'

const awaitsPermissions = ({ planned }: Candidate, { isContinuous }: PlanOptions): boolean =>
  isContinuous === true && planned.action === 'resume'

function* findDenials({ source }: Candidate) {
  if (source.firstBatches.includes('denied'))
    yield 'The source user cannot fetch records. Grant it READ.'
  if (source.configs === null)
    yield 'The source user cannot read the retention settings. Grant it DESCRIBE_CONFIGS.'
}

function* findErrors(candidate: Candidate, options: PlanOptions): Generator<string, void, void> {
  const { source, target, mirror, planned } = candidate
  const isNew = mirror === undefined
  const hasEpochs = source.partitions.every(each => each.leaderEpoch >= 0 || each.leaderId < 0)
  const isUnverified = source.topicId === zeroUuid || !hasEpochs
  const isSourceFenced = isFenced(source.configs ?? []) && isNew
  // The advice below would delete a finished topic, or make it writable on both clusters.
  if (isSourceFenced && target.partitionCount > 0)
    return yield 'The topic exists on the target and is fenced on the source, so its migration appears to be finished. Exclude it with --exclude.'
  if (target.hasRecords && isNew)
    yield "A topic that has had records on the target cannot take the source's offsets. The target may hold their only copy, as it does after a failover. Exclude the topic, or delete it on the target if you do not need them."
  if (target.partitionCount > source.partitionCount && isNew)
    yield 'The topic has more partitions on the target, so keys would move to other partitions. Delete it on the target.'
  if (!isNew && !isCopying(mirror))
    yield 'The topic has been promoted, and a mirror cannot merge writes from both sides. Remove it from --topic. To start again after mirror back, delete it on the target.'
  if (planned.action !== 'resume' && isEnabled(target, 'remote.storage.enable'))
    yield 'A mirror cannot use tiered storage. Delete the topic on the target, and enable tiering after the promotion.'
  if (planned.action !== 'resume' && isEnabled(target, 'unclean.leader.election.enable'))
    yield 'An unclean election could lose copied records. Set unclean.leader.election.enable=false on the target until the promotion.'
  if (source.firstBatches.includes('oldFormat'))
    yield 'The topic has records in message format 0 or 1, which Trimaran does not store. Wait until they expire, or use MirrorMaker.'
  if (isUnverified && isNew && options.acceptUnverifiedSource !== true)
    yield 'The source reports no topic IDs or no leader epochs, so a recreated or truncated topic could go unnoticed. Upgrade it to Kafka 2.8 or later, or pass --accept-unverified-source.'
  if (isSourceFenced)
    yield 'The source is fenced with max.message.bytes, so its real limit is unknown. Restore max.message.bytes and compression.type on the source.'
  if (!awaitsPermissions(candidate, options)) yield* findDenials(candidate)
  if (target.configs === null && target.creationError === undefined)
    yield 'The target user cannot read topic configs. Grant it DESCRIBE_CONFIGS and ALTER_CONFIGS.'
}

function* findPromotionErrors(candidate: Candidate, options: PlanOptions) {
  const { source, mirror } = candidate
  if (awaitsPermissions(candidate, options)) yield* findDenials(candidate)
  if (mirror !== undefined && !isSameTopic(mirror, source))
    yield 'The topic has another ID than when the mirror began, so the target may hold the only copy of its earlier records. Exclude it, or delete it on the target to copy the new topic.'
}

function* findWarnings({ source, target, planned }: Candidate) {
  const { configs } = source
  const retentionKeys = ['cleanup.policy', 'retention.ms', 'retention.bytes']
  if (configs !== null && retentionKeys.some(key => configValue(configs, key) === undefined))
    yield 'The source does not report all of cleanup.policy, retention.ms and retention.bytes. Set the missing ones on the target before the promotion, or its defaults may delete copied records.'
  if (source.firstBatches.includes('unknown'))
    yield 'Some source partitions returned no records, so their message format is checked only during the copy.'
  if (target.creationError === undefined && planned.replicationFactor < source.replicationFactor)
    yield 'The replication factor is lower on the target than on the source.'
  if (planned.validationProblem !== undefined) yield validationWarning(planned.validationProblem)
}

/** Returns each message once, with the topics that it applies to. */
function collect(topics: readonly Candidate[], find: (topic: Candidate) => Iterable<string>) {
  const found = topics.flatMap(each => Array.from(find(each), text => ({ ...each.planned, text })))
  return describeByText(found)
}

/** A source without topic IDs gets them when it is upgraded. */
export const isSameTopic = (
  { sourceTopicId }: Pick<Mirror, 'sourceTopicId'>,
  source: { readonly topicId: string },
): boolean => sourceTopicId === zeroUuid || sourceTopicId === source.topicId

export function decidePlan(
  sources: readonly SourceTopic[],
  targetFacts: TargetFacts,
  options: PlanOptions,
): { topics: PlannedTopic[]; issues: PlanIssue[] } {
  const mirrors = new Map(targetFacts.mirrors.map(each => [each.name, each]))
  const issues: PlanIssue[] = []
  const candidates = sources.map((source): Candidate => {
    const { name, topicId: sourceTopicId, partitionCount } = source
    const target = must(targetFacts.topics.get(name), 'every selected topic has target facts')
    const mirror = mirrors.get(name)
    const action =
      mirror?.state === 'mirroring' ? 'resume' : target.partitionCount > 0 ? 'reuse' : 'create'
    const translated = translateConfigs(name, source.configs ?? [])
    const { configs, droppedKeys, problems } = translated
    const validationProblem = translated.validationProblem ?? target.validationProblem
    if (validationProblem !== undefined)
      for (const key of Object.keys(configs).filter(isSchemaValidationKey)) delete configs[key]
    issues.push(...problems.map(action === 'resume' ? planWarning : planError))
    if (target.creationError !== undefined)
      issues.push(planError(`Cannot create ${name} on the target: ${target.creationError}`))
    const replication = planReplication(source, target, targetFacts.brokerCount)
    if (replication.minInSyncReplicas > minIsrOf(target))
      configs[minIsrKey] = String(replication.minInSyncReplicas)
    const planned = { name, sourceTopicId, partitionCount, ...replication, configs, droppedKeys }
    return {
      source,
      target,
      mirror,
      planned: { ...planned, action, ...(validationProblem && { validationProblem }) },
    }
  })
  issues.push(
    ...collect(candidates, each => findErrors(each, options)).map(planError),
    ...collect(candidates, each => findPromotionErrors(each, options)).map(promotionError),
    ...collect(candidates, findWarnings).map(planWarning),
  )
  return { topics: candidates.map(each => each.planned), issues }
}

const minIsrOf = ({ configs }: SourceTopic | TargetTopic): number =>
  Number(configValue(configs ?? [], minIsrKey) ?? 1)

/**
 * A new topic gets the higher of the source's values and the target's defaults, because services
 * that store records in a bucket report a single replica.
 */
function planReplication(source: SourceTopic, target: TargetTopic, brokerCount: number) {
  const isNew = target.partitionCount === 0
  // The target's default also counts the brokers that are down, which `brokerCount` does not.
  const sourceFactor = isNew ? Math.min(brokerCount, source.replicationFactor) : 0
  const replicationFactor = Math.max(sourceFactor, target.replicationFactor)
  const hasDefaultFactor = isNew && replicationFactor === target.replicationFactor
  // A topic that stays writable without one broker must still do so with fewer replicas.
  const spareReplicas = source.replicationFactor > minIsrOf(source) ? 1 : 0
  const copied = isNew ? Math.min(minIsrOf(source), replicationFactor - spareReplicas) : 1
  return {
    replicationFactor,
    ...(hasDefaultFactor && { hasDefaultFactor }),
    minInSyncReplicas: Math.min(replicationFactor, Math.max(copied, minIsrOf(target))),
  }
}
