import { must, type Steps, keyLengthMax } from '@trimaran/common'
import { isStaticAccessControlConfig } from '@trimaran/metadata/configs/static-access-control-configs'
import {
  advertisedListenersKey,
  brokerConfigDef,
  checkAdvertised,
  type ConfigDef,
  configDefOf,
  configKey,
  type ConfigRecord,
  connectionLimitProblem,
  controllerStatePrefix,
  type ControllerRequests,
  cordonedLogDirsKey,
  cordonedLogDirsProblem,
  Delta,
  dynamicSecurityProblem,
  enablesTiering,
  internalTopicKeys,
  isMigrating,
  isTieredTopic,
  type MetadataRecord,
  minIsrKey,
  minIsrOriginRecord,
  noConfigs,
  type CallOutcome,
  parseConfigValue,
  storedMinIsr,
  topicConfigs,
} from '@trimaran/metadata'
import {
  type Cluster,
  type Decision,
  failure,
  isFailure,
  type NamedPartition,
  recordsPerOperationMax,
  findDuplicates,
  success,
  tooManyRecords,
} from '../cluster.ts'
import { deadLetterUpgradeFor } from './dead-letter-feature.ts'
import { checkGroup, checkGroupConfigs, GroupConfigBudget } from './group-configs.ts'
import { checkSchemaValidation } from './schema-validation.ts'
import {
  changePartition,
  electionsFor,
  resolvePartitions,
  defaultChangeOptions,
} from '../partitions/partition-changes.ts'
import { checkEnablingOnLiveTopic, checkTieredTopic, tierDefaultsProblem } from '../tiering.lazy.ts'
import { topicNameError } from '../topics/topic-names.ts'

type AlterConfigs = ControllerRequests['alterConfigs']
type Resource = AlterConfigs['request']['resources'][number]
type Change = Resource['changes'][number]

const uncleanElectionKey = 'unclean.leader.election.enable'

const conflictsWithMigration = ({ key, value }: ConfigRecord): boolean =>
  [uncleanElectionKey, 'remote.storage.enable'].includes(key) &&
  value?.trim().toLowerCase() === 'true'

/** Validates a topic's config overrides: first each value, then the constraints between them. */
export function checkTopicConfigs(
  cluster: Cluster,
  topicName: string,
  configs: readonly { readonly name: string; readonly value: string | null }[],
): CallOutcome {
  for (const { name, value } of configs) {
    const def = topicConfigs.get(name)
    if (def === undefined) return failure('INVALID_CONFIG', `Unknown topic config name: ${name}`)
    if (value === null) {
      return failure('INVALID_CONFIG', `Null value not supported for topic configs: ${name}`)
    }
    const parsed = parseConfigValue(def, value)
    if (!parsed.ok) return failure('INVALID_CONFIG', parsed.error)
  }
  const values = new Map(configs.map(({ name, value }) => [name, value ?? '']))
  const validation = checkSchemaValidation(cluster.image, topicName, values)
  if (isFailure(validation)) return validation
  const outcome = checkCrossConfigConstraints(cluster, values)
  const isTiered = enablesTiering(values) || isTieredTopic(cluster.image, topicName)
  return isTiered && !isFailure(outcome) ? checkTieredTopic(cluster, topicName, values) : outcome
}

/**
 * True if the record enables tiered storage on a topic, so that `Image.tier`, the cluster's tiered
 * storage state, must exist.
 */
export const requiresTier = (record: MetadataRecord): boolean =>
  record.kind === 'config' &&
  record.resourceType === 'topic' &&
  enablesTiering(new Map([[record.key, record.value ?? '']]))

function checkCrossConfigConstraints(
  cluster: Cluster,
  overrides: ReadonlyMap<string, string>,
): CallOutcome {
  const readNumericConfig = (name: string): number => {
    const def = topicConfigs.get(name) as ConfigDef
    const [synonym] = def.brokerSynonyms
    const inherited = cluster.config.staticBrokerConfig.get(synonym ?? '')
    return Number(overrides.get(name) ?? inherited ?? def.defaultValue)
  }
  const min = readNumericConfig('min.compaction.lag.ms')
  const max = readNumericConfig('max.compaction.lag.ms')
  if (min > max) {
    const message = `conflict topic config setting min.compaction.lag.ms (${min}) > max.compaction.lag.ms (${max})`
    return failure('INVALID_CONFIG', message)
  }
  return success
}

function checkResource({ image, config }: Cluster, resource: Resource): CallOutcome {
  const { resourceType, resourceName } = resource
  if (resourceType === 'group') return checkGroup(image, resourceName)
  if (resourceType === 'topic') {
    if (image.topicsByName.has(resourceName)) return success
    if (resourceName === '') {
      return failure('INVALID_REQUEST', 'Default topic resources are not allowed.')
    }
    const problem = topicNameError(resourceName)
    if (problem !== null) return failure('INVALID_TOPIC_EXCEPTION', problem)
    const message = `The topic '${resourceName}' does not exist.`
    return failure('UNKNOWN_TOPIC_OR_PARTITION', message)
  }
  if (resourceName === '') return success
  if (!/^\d{1,10}$/.test(resourceName)) {
    return failure('INVALID_REQUEST', `Invalid broker name ${resourceName}`)
  }
  const nodeId = Number(resourceName)
  if (image.brokers.has(nodeId)) return success
  // Controller-only nodes also have broker configs.
  if (config.describeQuorum().voters.some(voter => voter.nodeId === nodeId)) return success
  return failure('INVALID_REQUEST', `No broker with id ${resourceName} found.`)
}

/** Such keys collide in a Map or Set. This many take a few milliseconds to compare. */
const oversizedKeysMax = 64

const exceedsOversizedKeyLimit = (keys: readonly string[]): boolean =>
  keys.filter(key => key.length > keyLengthMax).length > oversizedKeysMax

/** Overrides that an earlier release stored beyond the limit can still be changed and deleted. */
function addsExcessOversizedKey(
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): boolean {
  const keys = [...after.keys()]
  return (
    exceedsOversizedKeyLimit(keys) &&
    keys.some(key => key.length > keyLengthMax && !before.has(key))
  )
}

const tooManyOversizedKeys = (subject: string): CallOutcome =>
  failure(
    'INVALID_CONFIG',
    `At most ${oversizedKeysMax} ${subject} may have more than ${keyLengthMax} characters.`,
  )

type ValueChangeResult =
  | { readonly ok: true; readonly value: string | null }
  | { readonly ok: false; readonly outcome: CallOutcome }

/**
 * Returns the key's new value, or null if it is deleted. Append and subtract start from the current
 * value, or from the default.
 */
function changedValue(
  def: ConfigDef | undefined,
  change: Change,
  current: string | undefined,
): ValueChangeResult {
  const { name, operation, value } = change
  if (operation === 'delete') return { ok: true, value: null }
  if (value === null) {
    return {
      ok: false,
      outcome: failure('INVALID_REQUEST', `Null value not supported for : ${name}`),
    }
  }
  if (operation === 'set') return { ok: true, value }
  if (def?.type !== 'list') {
    const message = `Can't ${operation.toUpperCase()} to key ${name} because its type is not LIST.`
    return { ok: false, outcome: failure('INVALID_CONFIG', message) }
  }
  const split = (text: string): string[] =>
    text
      .split(',')
      .map(item => item.trim())
      .filter(item => item !== '')
  const before = split(current ?? def.defaultValue ?? '')
  const items = split(value)
  if (exceedsOversizedKeyLimit([...before, ...items]))
    return { ok: false, outcome: tooManyOversizedKeys(`items in ${name}`) }
  const without = (list: readonly string[], removed: ReadonlySet<string>): string[] =>
    list.filter(item => !removed.has(item))
  const after =
    operation === 'append'
      ? [...before, ...without(items, new Set(before))]
      : without(before, new Set(items))
  return { ok: true, value: after.join(',') }
}

/** Accepts unknown keys, which may belong to plugins. Rejects read-only and access keys. */
function checkBrokerKey(
  { image }: Cluster,
  resource: Resource,
  name: string,
  value: string | null,
): CallOutcome {
  const def = brokerConfigDef(name)
  const isDefault = resource.resourceName === ''
  if (name === minIsrKey) {
    // ELR membership depends on this value, so it must be the same on all brokers (KIP-966).
    if (!isDefault) {
      const message = `Broker-level ${minIsrKey} cannot be altered while ELR is enabled; alter the cluster-wide default instead.`
      return failure('INVALID_CONFIG', message)
    }
    if (value === null) {
      const message = `Cluster-level ${minIsrKey} cannot be removed while ELR is enabled; set it to a new value instead.`
      return failure('INVALID_CONFIG', message)
    }
  }
  const reject = (reason: string): CallOutcome =>
    failure(
      'INVALID_REQUEST',
      `Invalid config value for resource ConfigResource(type=BROKER, name='${resource.resourceName}'): ${reason}`,
    )
  // Kafka stores these keys and ignores them, so a revocation would only appear to succeed. A value
  // that is already stored can still be deleted, or repeated, as AlterConfigs does to keep it.
  const stored = image.configs.get(configKey('broker', resource.resourceName))?.get(name)
  const isIgnoredAccessUpdate =
    def === undefined && value !== null && value !== stored && isStaticAccessControlConfig(name)
  if (def?.dynamic === 'readOnly' || isIgnoredAccessUpdate) {
    return reject(
      `Cannot update these configs dynamically: Set(${name}); set it in the node's configuration and restart the node`,
    )
  }
  if (def === undefined) return success
  if (isDefault && def.dynamic === 'perBroker' && !name.startsWith('listener.name.')) {
    return reject(`Cannot update these per-broker configs at default level: Set(${name})`)
  }
  if (value === null) return success
  const isSecured = [...image.brokers.values()].some(({ endpoints }) =>
    endpoints.some(({ securityProtocol }) => securityProtocol !== 'PLAINTEXT'),
  )
  const securityError = dynamicSecurityProblem(name, { isForAllBrokers: isDefault, isSecured })
  if (securityError !== null) return reject(securityError)
  if (name === advertisedListenersKey) {
    const problem = checkAdvertised(value, image.brokers.get(Number(resource.resourceName)))
    return problem === null ? success : reject(`${name}: ${problem}`)
  }
  const cordonError =
    name === cordonedLogDirsKey
      ? cordonedLogDirsProblem(value, image.brokers.get(Number(resource.resourceName)))
      : null
  if (cordonError !== null) return reject(`${name}: ${cordonError}`)
  const parsed = parseConfigValue(def, value)
  return parsed.ok ? success : reject(parsed.error)
}

/**
 * Records that an administrator has set a `min.insync.replicas` that the controller maintains. That
 * matters even if the stored value stays the same: an explicit 1 replaces the default.
 */
function originRecords({ image }: Cluster, record: ConfigRecord): ConfigRecord[] {
  const { resourceType, resourceName, key, value } = record
  if (key !== minIsrKey || resourceType === 'group') return []
  const stored = storedMinIsr(image, resourceName)
  if (resourceType === 'topic' && internalTopicKeys(image).get(resourceName)?.hasOwnMinIsr !== true)
    return []
  const isRecorded = stored.origin === 'dynamic' && stored.value === value
  return isRecorded ? [] : [minIsrOriginRecord(resourceName, 'dynamic', value)]
}

const isControllerState = ({ name }: Change): boolean => name.startsWith(controllerStatePrefix)

/** AlterConfigs deletes every key that the request omits, including those that it cannot see. */
const deletesControllerState = (change: Change): boolean =>
  change.operation === 'delete' && isControllerState(change)

const reservedKey = ({ name }: Change): CallOutcome =>
  failure('INVALID_REQUEST', `The config ${name} is reserved for the controller.`)

interface ResourceDecision {
  readonly records: readonly MetadataRecord[]
  readonly outcome: CallOutcome
}

function alterResource(
  cluster: Cluster,
  resource: Resource,
  budget: GroupConfigBudget,
  isFromClient: boolean,
): ResourceDecision {
  const rejected = (outcome: CallOutcome): ResourceDecision => ({ records: [], outcome })
  const resourceOutcome = checkResource(cluster, resource)
  if (isFailure(resourceOutcome)) return rejected(resourceOutcome)
  const { resourceType, resourceName } = resource
  if (new Set(resource.changes.map(change => change.name)).size !== resource.changes.length) {
    return rejected(failure('INVALID_REQUEST', 'Error due to duplicate config keys'))
  }
  const before = cluster.image.configs.get(configKey(resourceType, resourceName)) ?? noConfigs
  const after = new Map(before)
  const records: ConfigRecord[] = []
  for (const change of resource.changes) {
    if (deletesControllerState(change)) continue
    if (isFromClient && isControllerState(change)) return rejected(reservedKey(change))
    const { name } = change
    const changed = changedValue(configDefOf(resourceType, name), change, before.get(name))
    if (!changed.ok) return rejected(changed.outcome)
    const { value } = changed
    const allowed =
      resourceType === 'broker' ? checkBrokerKey(cluster, resource, name, value) : success
    if (isFailure(allowed)) return rejected(allowed)
    if (value === null) after.delete(name)
    else after.set(name, value)
    const record: ConfigRecord = { kind: 'config', resourceType, resourceName, key: name, value }
    const origin = originRecords(cluster, record)
    if (value !== (before.get(name) ?? null) || origin.length > 0) records.push(record, ...origin)
  }
  if (resourceType === 'broker') {
    if (addsExcessOversizedKey(before, after)) return rejected(tooManyOversizedKeys('config names'))
    const [limitProblem] = resource.changes.flatMap(
      ({ name }) => connectionLimitProblem(name, after) ?? [],
    )
    const problem = limitProblem ?? (cluster.image.tier && tierDefaultsProblem(cluster, records))
    return problem === null
      ? { records, outcome: success }
      : rejected(failure('INVALID_REQUEST', problem))
  }
  if (resourceType === 'group') {
    const names = resource.changes.map(({ name }) => name)
    const checked = checkGroupConfigs(cluster, after, names)
    const isNew = before.size === 0 && after.size > 0
    const outcome = isNew && !isFailure(checked) ? budget.reserve(resourceName) : checked
    return isFailure(outcome) ? rejected(outcome) : { records, outcome }
  }
  const outcome = checkTopicConfigs(
    cluster,
    resourceName,
    [...after].map(([name, value]) => ({ name, value })),
  )
  if (isFailure(outcome)) return rejected(outcome)
  const conflict = records.find(conflictsWithMigration)
  if (conflict && isFromClient && isMigrating(cluster.image.topicsByName.get(resourceName))) {
    const message = `${conflict.key} cannot be enabled until "trimaran mirror" has finished moving ${resourceName}.`
    return rejected(failure('INVALID_CONFIG', message))
  }
  if (enablesTiering(before) === enablesTiering(after)) return { records, outcome }
  if (enablesTiering(after)) {
    // Check only client requests. After `quorum recover`, brokers re-enable tiering on topics whose
    // config was lost, and must be able to do so while the cluster is still catching up with its
    // bucket (state `adopting`).
    const allowed = isFromClient ? checkEnablingOnLiveTopic(cluster) : success
    return isFailure(allowed) ? rejected(allowed) : { records, outcome }
  }
  const topic = must(cluster.image.topicsByName.get(resourceName), 'the topic was checked')
  return { records: [...records, { kind: 'resetRemoteLogs', topicId: topic.id }], outcome }
}

/** Yields the partitions that a change to `key` may affect. */
function* affectedPartitions(
  cluster: Cluster,
  key: string,
  records: readonly MetadataRecord[],
): IterableIterator<NamedPartition> {
  const keyRecords = records.filter(record => record.kind === 'config' && record.key === key)
  const candidates = key === uncleanElectionKey ? cluster.index.leaderless : cluster.index.withElr
  for (const record of keyRecords) {
    if (record.kind !== 'config') continue
    if (record.resourceType === 'broker') {
      yield* resolvePartitions(cluster, candidates)
      return
    }
    const topic = cluster.image.topicsByName.get(record.resourceName)
    if (topic === undefined) continue
    const topicCandidates = cluster.index
      .partitionsOfTopic(topic.id)
      .filter(ref => candidates.has(ref))
    yield* resolvePartitions(cluster, topicCandidates)
  }
}

/**
 * Returns the config records together with the partition changes that they cause. Lowering
 * min.insync.replicas may clear the ELR. That is written first, because the high watermark can then
 * advance without those replicas. Newly allowed unclean elections are written last.
 */
export function withPartitionChanges(
  cluster: Cluster,
  configs: readonly MetadataRecord[],
): MetadataRecord[] {
  if (configs.length === 0) return []
  const after = new Delta(cluster.image)
  for (const record of configs) after.replay(record)
  const changed: Cluster = { ...cluster, image: after.view }
  const toPartitionKey = (topicId: string, partition: number): string => `${topicId}/${partition}`
  const changedKeys = new Set<string>()
  const elrChanges: MetadataRecord[] = []
  for (const { topicId, topicName, partition } of affectedPartitions(cluster, minIsrKey, configs)) {
    const record = changePartition(topicId, partition, defaultChangeOptions(changed, topicName))
    if (record === null) continue
    changedKeys.add(toPartitionKey(topicId, partition.partition))
    elrChanges.push(record)
  }
  const leaderless = [...affectedPartitions(cluster, uncleanElectionKey, configs)].filter(
    ({ topicId, partition }) => !changedKeys.has(toPartitionKey(topicId, partition.partition)),
  )
  return [...elrChanges, ...configs, ...electionsFor(changed, leaderless)]
}

/**
 * Handles IncrementalAlterConfigs. Each resource is changed atomically, and all changes are written
 * in one entry.
 */
export function* alterConfigs(
  cluster: Cluster,
  { resources, validateOnly, asker: requester = null }: AlterConfigs['request'],
): Steps<Decision<AlterConfigs['response']>> {
  const records: MetadataRecord[] = []
  const responses: AlterConfigs['response']['resources'][number][] = []
  const toResourceKey = (each: Resource): string => configKey(each.resourceType, each.resourceName)
  const duplicates = findDuplicates(resources.map(toResourceKey))
  const budget = new GroupConfigBudget(cluster.image)
  for (const resource of resources) {
    yield
    const { resourceType, resourceName } = resource
    const decided = duplicates.has(toResourceKey(resource))
      ? null
      : alterResource(cluster, resource, budget, requester !== null)
    const exceedsRecordLimit =
      records.length + (decided?.records.length ?? 0) > recordsPerOperationMax
    if (decided !== null && !exceedsRecordLimit) records.push(...decided.records)
    const outcome =
      decided === null
        ? failure('INVALID_REQUEST', 'Each resource must appear at most once.')
        : exceedsRecordLimit
          ? tooManyRecords
          : decided.outcome
    responses.push({ ...outcome, resourceType, resourceName })
  }
  if (validateOnly || records.length === 0)
    return { records: [], response: { resources: responses } }
  records.unshift(...deadLetterUpgradeFor(cluster.image, records))
  return { records: withPartitionChanges(cluster, records), response: { resources: responses } }
}
