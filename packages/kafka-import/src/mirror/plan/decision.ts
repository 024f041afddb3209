/** Decides from the facts of both clusters whether and how the topics can be mirrored. */
import type { GroupPartition } from '@trimaran/admin/group-snapshot'
import { must, zeroUuid } from '@trimaran/common'
import type { Mirror } from '../target-state.ts'
import { configValue, isFenced, minIsrKey, translateConfigs } from './mirrored-configs.ts'
import { listNames, planError, type PlanIssue, planWarning } from './plan-issues.ts'
import { isCopying, type TopicPatterns } from './selection.ts'
import type { SourceFacts, SourceTopic } from './source-facts.ts'
import type { TargetFacts, TargetTopic } from './target-facts.ts'

export interface PlanOptions extends TopicPatterns {
  readonly replicationFactor?: number | undefined
  /** Accepts a source without topic IDs or leader epochs. */
  readonly acceptUnverifiedSource?: boolean | undefined
}

export interface PlannedTopic extends Pick<SourceTopic, 'name' | 'partitionCount'> {
  readonly sourceTopicId: string
  /** `reuse` turns an existing empty topic into a mirror. */
  readonly action: 'create' | 'reuse' | 'resume'
  readonly replicationFactor: number
  readonly minInSyncReplicas: number
  readonly configs: Readonly<Record<string, string>>
  readonly droppedKeys: readonly string[]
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

/** Each rule yields one issue, which lists the topics that it applies to. */
const rules: readonly (readonly [
  (topic: Candidate, options: PlanOptions) => boolean,
  PlanIssue,
])[] = [
  [
    ({ target, mirror }) => target.hasRecords && mirror === undefined,
    planError(
      'nonEmptyTarget',
      "A topic that has had records on the target cannot take the source's offsets. Exclude it, or delete it on the target.",
    ),
  ],
  [
    ({ source, target, mirror }) =>
      target.partitionCount > source.partitionCount && mirror === undefined,
    planError(
      'target',
      'The topic has more partitions on the target, so keys would move to other partitions. Delete it on the target.',
    ),
  ],
  [
    ({ mirror }) => mirror !== undefined && !isCopying(mirror),
    planError(
      'writesOnBothSides',
      'The topic has been promoted, and a mirror cannot merge writes from both sides. Remove it from --topic. To start again after mirror back, delete it on the target.',
    ),
  ],
  [
    ({ source, mirror }) => mirror !== undefined && !isSameTopic(mirror, source),
    planError(
      'recreatedTopic',
      'The topic has another ID than when the mirror began, so the target may hold the only copy of its earlier records. Exclude it, or delete it on the target to copy the new topic.',
    ),
  ],
  [
    ({ target, planned }) =>
      planned.action !== 'resume' && isEnabled(target, 'remote.storage.enable'),
    planError(
      'target',
      'A mirror cannot use tiered storage. Delete the topic on the target, and enable tiering after the promotion.',
    ),
  ],
  [
    ({ target, planned }) =>
      planned.action !== 'resume' && isEnabled(target, 'unclean.leader.election.enable'),
    planError(
      'target',
      'An unclean election could lose copied records. Set unclean.leader.election.enable=false on the target until the promotion.',
    ),
  ],
  [
    ({ source }) => source.firstBatches.includes('oldFormat'),
    planError(
      'messageFormat',
      'The topic has records in message format 0 or 1, which Trimaran does not store. Wait until they expire, or use MirrorMaker.',
    ),
  ],
  [
    ({ source, mirror }, { acceptUnverifiedSource }) =>
      (source.topicId === zeroUuid || !source.hasLeaderEpochs) &&
      mirror === undefined &&
      acceptUnverifiedSource !== true,
    planError(
      'unverifiedSource',
      'The source reports no topic IDs or no leader epochs, so a recreated or truncated topic could go unnoticed. Upgrade it to Kafka 2.8 or later, or pass --accept-unverified-source.',
    ),
  ],
  [
    ({ source, mirror }) => isFenced(source.configs ?? []) && mirror === undefined,
    planError(
      'config',
      'The source is fenced with max.message.bytes, so its real limit is unknown. Restore max.message.bytes and compression.type on the source.',
    ),
  ],
  [
    ({ source }) => source.firstBatches.includes('denied'),
    planError('permission', 'The source user cannot fetch records. Grant it READ.'),
  ],
  [
    ({ source }) => source.configs === null,
    planError(
      'permission',
      'The source user cannot read the retention settings. Grant it DESCRIBE_CONFIGS.',
    ),
  ],
  [
    ({ target }) => target.configs === null && target.creationError === null,
    planError(
      'permission',
      'The target user cannot read topic configs. Grant it DESCRIBE_CONFIGS and ALTER_CONFIGS.',
    ),
  ],
  [
    ({ source }) => !source.mayAlterConfigs,
    planWarning(
      'permission',
      'The source user lacks ALTER_CONFIGS, which only mirror promote needs, to fence the source.',
    ),
  ],
  [
    ({ source: { configs } }) =>
      configs !== null &&
      ['cleanup.policy', 'retention.ms', 'retention.bytes'].some(
        key => configValue(configs, key) === undefined,
      ),
    planWarning(
      'config',
      'The source does not report all of cleanup.policy, retention.ms and retention.bytes. Set the missing ones on the target before the promotion, or its defaults may delete copied records.',
    ),
  ],
  [
    ({ source }) => source.firstBatches.includes('unknown'),
    planWarning(
      'unchecked',
      'Some source partitions returned no records, so their message format is checked only during the copy.',
    ),
  ],
  [
    ({ source, target, planned }) =>
      target.creationError === null && planned.replicationFactor < source.replicationFactor,
    planWarning('target', 'The replication factor is lower on the target than on the source.'),
  ],
  [
    ({ planned }, { replicationFactor }) =>
      (replicationFactor ?? planned.replicationFactor) !== planned.replicationFactor,
    planWarning(
      'target',
      '--replication-factor does not change existing topics. Use trimaran reassign.',
    ),
  ],
]

/** A source without topic IDs gets them when it is upgraded. */
export const isSameTopic = (
  { sourceTopicId }: Mirror,
  source: { readonly topicId: string },
): boolean => sourceTopicId === zeroUuid || sourceTopicId === source.topicId

export function decidePlan(
  sourceClusterId: string,
  sourceFacts: SourceFacts,
  targetFacts: TargetFacts,
  options: PlanOptions,
): { topics: PlannedTopic[]; issues: PlanIssue[] } {
  const mirrors = new Map(targetFacts.mirrors.map(each => [each.name, each]))
  const issues: PlanIssue[] = []
  const others = targetFacts.mirrors.filter(
    each => isCopying(each) && each.sourceClusterId !== sourceClusterId,
  )
  if (others[0] !== undefined)
    issues.push(
      planError(
        'severalSources',
        `The target is mirroring cluster ${others[0].sourceClusterId}, but --source is cluster ${sourceClusterId}, and their groups and schema IDs could collide. Correct --source, or first promote or delete ${listNames(others.map(each => each.name))}.`,
      ),
    )
  const candidates = sourceFacts.topics.map((source): Candidate => {
    const { name, topicId: sourceTopicId, partitionCount } = source
    const target = must(targetFacts.topics.get(name), 'every selected topic has target facts')
    const mirror = mirrors.get(name)
    const action =
      mirror?.state === 'mirroring' ? 'resume' : target.partitionCount > 0 ? 'reuse' : 'create'
    const { configs, droppedKeys, problems } = translateConfigs(name, source.configs ?? [])
    issues.push(
      ...problems.map(text => (action === 'resume' ? planWarning : planError)('config', text)),
    )
    if (target.creationError !== null)
      issues.push(
        planError('target', `Cannot create ${name} on the target: ${target.creationError}`),
      )
    const replication = planReplication(source, target, targetFacts.brokerCount, options)
    if (replication.minInSyncReplicas > minIsrOf(target))
      configs[minIsrKey] = String(replication.minInSyncReplicas)
    const planned = { name, sourceTopicId, partitionCount, ...replication, configs, droppedKeys }
    return { source, target, mirror, planned: { ...planned, action } }
  })
  for (const [applies, issue] of rules) {
    const names = candidates.filter(each => applies(each, options)).map(each => each.source.name)
    if (names.length > 0)
      issues.push({ ...issue, message: `${listNames(names)}: ${issue.message}` })
  }
  issues.push(...checkGroups(sourceFacts))
  return { topics: candidates.map(each => each.planned), issues }
}

const minIsrOf = ({ configs }: SourceTopic | TargetTopic): number =>
  Number(configValue(configs ?? [], minIsrKey) ?? 1)

/**
 * A new topic gets the higher of the source's values and the target's defaults, because services
 * that store records in a bucket report a single replica.
 */
function planReplication(
  source: SourceTopic,
  target: TargetTopic,
  brokerCount: number,
  options: PlanOptions,
) {
  const isNew = target.partitionCount === 0
  const preferred = Math.min(
    brokerCount,
    Math.max(source.replicationFactor, target.replicationFactor),
  )
  const replicationFactor = isNew
    ? (options.replicationFactor ?? preferred)
    : target.replicationFactor
  // A topic that stays writable without one broker must still do so with fewer replicas.
  const spareReplicas = source.replicationFactor > minIsrOf(source) ? 1 : 0
  const copied = isNew ? Math.min(minIsrOf(source), replicationFactor - spareReplicas) : 1
  return {
    replicationFactor,
    minInSyncReplicas: Math.min(replicationFactor, Math.max(copied, minIsrOf(target))),
  }
}

/** Kafka before 4.2 reports no lag. A partition without a start offset has no delivery state. */
const isDrained = ({ offset, shareLag, end }: GroupPartition): boolean =>
  offset === null || shareLag === 0 || (end !== null && offset >= end)

function* checkGroups(source: SourceFacts): Generator<PlanIssue> {
  const selected = new Set(source.topics.map(({ name }) => name))
  const unreadable = source.groups.filter(each => !each.partitions).map(each => each.groupId)
  if (unreadable.length > 0)
    yield planWarning(
      'permission',
      `Cannot read the offsets of the groups ${listNames(unreadable)}. The source user needs DESCRIBE on them for the promotion.`,
    )
  if (!source.mayDescribeCluster)
    yield planWarning(
      'permission',
      'The source user lacks DESCRIBE on the cluster, so groups that it may not describe are hidden and would lose their offsets. Grant it DESCRIBE on the cluster and on all groups.',
    )
  if (source.unavailableBrokers.length > 0)
    yield planWarning(
      'unchecked',
      `The list of groups may be incomplete, because these source brokers are unavailable: ${source.unavailableBrokers.join(', ')}.`,
    )
  for (const { groupId, type, partitions } of source.groups) {
    if (!partitions?.some(each => selected.has(each.topic))) continue
    if (type === 'share' && partitions.some(each => selected.has(each.topic) && !isDrained(each)))
      yield planError(
        'shareGroup',
        `Share group ${groupId} is not drained, and individual acknowledgements cannot be copied. The copy can start, but the group must reach a lag of 0 before the promotion.`,
      )
    const others = new Set(partitions.map(each => each.topic).filter(name => !selected.has(name)))
    if (others.size > 0)
      yield planWarning(
        'selection',
        `Group ${groupId} also reads ${listNames([...others])}. If these topics stay on the source, the promotion requires --allow-split-groups.`,
      )
    const configs = source.groupConfigs.get(groupId)
    if (configs === null || configs?.length)
      yield planWarning(
        'config',
        `The configs of group ${groupId} are not copied (${configs?.join(', ') ?? 'listing them requires DESCRIBE_CONFIGS on the group'}). Set them with trimaran configs alter group before its consumers start on the target.`,
      )
  }
}
