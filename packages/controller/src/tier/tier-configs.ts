/** Validates the configs of tiered storage, with the error messages of Kafka 4.4.0. */
import {
  type CallOutcome,
  type ConfigRecord,
  Delta,
  effectiveTopicConfig,
  enablesTiering,
  parseConfigResource,
  Settings,
  type TopicConfig,
  withTopicOverrides,
} from '@trimaran/metadata'
import { type Cluster, failure, isFailure, resolveTopicConfig, success } from '../cluster.ts'
import { checkTierFormat, initialTierState } from './tier.ts'

type Overrides = ReadonlyMap<string, string>

/** These topics cannot be tiered, because coordinators load them from the local log alone. */
const internalTopics = ['__consumer_offsets', '__transaction_state', '__share_group_state']

/** A placeholder for looking up the default topic config. No topic can have this name. */
const anyTopic = ''

const unlimited = -1
const sameAsTotal = -2

const retentionsOf = (config: TopicConfig) => [
  { key: 'retention.bytes', local: config.localRetentionBytes, total: config.retentionBytes },
  { key: 'retention.ms', local: config.localRetentionMs, total: config.retentionMs },
]

function localRetentionProblem(config: TopicConfig, prefix: '' | 'log.'): string | null {
  for (const { key, local, total } of retentionsOf(config)) {
    if (total < 0) continue
    const invalid = `Invalid value ${local} for configuration ${prefix}local.${key}: Value must not be`
    if (local === unlimited) return `${invalid} -1 as ${prefix}${key} value is set as ${total}.`
    if (local > total) return `${invalid} more than ${prefix}${key} property value: ${total}`
  }
  return null
}

function copyLagProblem(config: TopicConfig, prefix: '' | 'log.'): string | null {
  for (const { key, local, total } of retentionsOf(config)) {
    const [unit, lag] =
      key === 'retention.ms' ? ['ms', config.remoteCopyLagMs] : ['bytes', config.remoteCopyLagBytes]
    const limit = local === sameAsTotal ? total : local
    if (limit >= 0 && lag > limit)
      return `Invalid value ${lag} for configuration ${prefix}remote.copy.lag.${unit}: Value must not exceed ${prefix}local.${key} (effective value: ${limit})`
  }
  return null
}

function copyDisabledProblem(config: TopicConfig): string | null {
  const differing = retentionsOf(config).find(
    ({ local, total }) => local !== sameAsTotal && local !== total,
  )
  if (!config.remoteLogCopyDisable || differing === undefined) return null
  const { key } = differing
  return `When \`remote.log.copy.disable\` is set to true, the \`local.${key}\` and \`${key}\` must be set to the identical value because there will be no more logs copied to the remote storage.`
}

/**
 * Checks that topics can use tiered storage. `image.tier`, the cluster's tiered storage state, need
 * not exist yet: the controller creates it with the first tiered topic if no broker has requested
 * it.
 */
function checkAvailable(cluster: Cluster): CallOutcome {
  if (cluster.image.tier !== null) return success
  const settings = new Settings(cluster.config.staticBrokerConfig)
  if (settings.boolean('remote.log.storage.system.enable')) return checkTierFormat(cluster)
  return failure(
    'INVALID_CONFIG',
    'Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage. Set remote.log.storage.system.enable=true and configure an object store on every broker. If you have, search the log for "tiered storage is disabled", which gives the reason.',
  )
}

const deletionRequired =
  'It is invalid to disable remote storage without deleting remote data. If you want to keep the remote data and turn to read only, please set `remote.storage.enable=true,remote.log.copy.disable=true`. If you want to disable remote storage and delete all remote data, please set `remote.storage.enable=false,remote.log.delete.on.disable=true`.'

const compactionUnsupported =
  'Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an empty list.'

/** Checks the new overrides of a topic that is tiered before or after the change. */
export function checkTieredTopic(
  cluster: Cluster,
  name: string,
  overrides: Overrides,
): CallOutcome {
  const config = withTopicOverrides(resolveTopicConfig(cluster, anyTopic), overrides)
  if (!config.remoteStorageEnable)
    return config.remoteLogDeleteOnDisable ? success : failure('INVALID_CONFIG', deletionRequired)
  const available = checkAvailable(cluster)
  if (isFailure(available)) return available
  if (config.cleanupPolicy.includes('compact'))
    return failure('INVALID_CONFIG', compactionUnsupported)
  if (internalTopics.includes(name))
    return failure('INVALID_CONFIG', `The internal topic ${name} cannot use tiered storage.`)
  const problem =
    localRetentionProblem(config, '') ?? copyLagProblem(config, '') ?? copyDisabledProblem(config)
  return problem === null ? success : failure('INVALID_CONFIG', problem)
}

/**
 * Rejects enabling tiered storage on an existing topic during a restore or after a quorum recovery.
 * Tiered partitions are unavailable until that finishes, so the change would cause an outage.
 */
export function checkEnablingOnLiveTopic(cluster: Cluster): CallOutcome {
  const state = cluster.image.tier?.state ?? initialTierState(cluster)
  if (state === 'active') return success
  const activity =
    state === 'restoring' ? 'restoring tiered data' : 'recovering tiered data after quorum loss'
  return failure(
    'INVALID_CONFIG',
    `Tiered storage cannot be enabled on an existing topic while the cluster is ${activity}. Check the progress with: trimaran tier status`,
  )
}

/**
 * Returns an error message if changed broker defaults conflict with tiered storage, or null.
 * Unchanged defaults are not checked, because they may have been set before tiered storage was
 * enabled.
 */
export function tierDefaultsProblem(
  { image, config }: Cluster,
  changes: readonly ConfigRecord[],
): string | null {
  const delta = new Delta(image)
  for (const record of changes) delta.replay(record)
  const broker = changes[0]?.resourceName ?? ''
  const brokerId = broker === '' ? null : Number(broker)
  const defaults = effectiveTopicConfig(delta.view, config.staticBrokerConfig, anyTopic, brokerId)
  if (
    changes.some(({ key }) => key === 'log.cleanup.policy') &&
    defaults.cleanupPolicy.includes('compact')
  ) {
    for (const [key, overrides] of image.configs) {
      const { resourceType, resourceName } = parseConfigResource(key)
      if (resourceType === 'topic' && enablesTiering(overrides) && !overrides.has('cleanup.policy'))
        return `The tiered topic ${resourceName} inherits log.cleanup.policy and cannot be compacted. Set its cleanup.policy first.`
    }
  }
  const changesRetention = changes.some(({ key }) =>
    /^log\.(?:(?:local\.)?retention|remote\.copy\.lag)\./.test(key),
  )
  return changesRetention
    ? (localRetentionProblem(defaults, 'log.') ?? copyLagProblem(defaults, 'log.'))
    : null
}
