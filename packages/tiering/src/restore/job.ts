/**
 * Turns a restore plan into a job for the target cluster, checking its brokers and configs. A tier
 * ID is a cluster's key prefix in the bucket.
 */
import type { Hashing } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import type { RestoreReport } from './report.ts'
import {
  configKey,
  type Image,
  isBrokerActive,
  isCordoned,
  packedTierFormatVersion,
  needsConfirmation,
  readOnlyReason,
  recoveryProducerIdMargin,
  inactiveSubnetAcls,
} from '@trimaran/metadata'
import {
  type MetadataBackup,
  restorePrefix,
  retentionDefaults,
  type StaticConfig,
} from '../backup/format.ts'
import type { TierContext } from '../context.ts'
import { readJson } from '../format/document.ts'
import { accessWarnings, subnetBlockers } from './access.ts'
import { keptUserBlockers } from './kept-users.ts'
import type { PlannedTopic } from './partition-source.ts'
import type { RestorePlan } from './plan.ts'
import { RestoreError } from './source.ts'

export interface JobOptions {
  readonly replicationFactorMax: number | null
  readonly allowsNoAuthorizer: boolean
  /** Users whose credentials in the new cluster take precedence over the backup. */
  readonly keptUsers?: readonly string[]
  /** The user who runs the restore, and is kept too. */
  readonly caller?: string | undefined
  readonly hashing: Hashing
}

/**
 * Everything that the brokers need to run a restore. It is stored in the bucket, so that all of
 * them restore the same state, even after a restart.
 */
export interface RestoreJob extends RestoreReport {
  readonly topics: readonly PlannedTopic[]
  readonly backup: MetadataBackup
  readonly tierIds: readonly string[]
  readonly nextProducerId: number
  readonly createdWallMs: number
  /** Absent in the job of an earlier release, which keeps all users. */
  readonly keptUsers?: readonly string[]
  /** The backup has ACLs with subnets that were not enforced. */
  readonly hasInactiveSubnets?: true
}

export const jobKey = (tierId: string): string => `${restorePrefix(tierId)}job`

export const readJob = (store: ObjectStore, tierId: string): Promise<RestoreJob> =>
  readJson(store, 'restore-job', jobKey(tierId)) as Promise<RestoreJob>

export async function createJob(
  context: TierContext,
  staticConfig: StaticConfig,
  plan: RestorePlan,
  options: JobOptions,
): Promise<RestoreJob> {
  const { backup, image } = plan
  const defaults = defaultsAfterRestore(image, context.image(), staticConfig)
  const otherDefault = (key: string): string | undefined =>
    defaults.map(each => each[key]).find(value => value !== backup.retentionDefaults[key])
  // Where this cluster's retention defaults differ, keep the old ones as topic overrides. Otherwise
  // restored records could be deleted immediately.
  const overriddenDefaults = Object.entries(backup.retentionDefaults).filter(
    ([key]) => otherDefault(key) !== undefined,
  )
  const topics = plan.topics.map(topic => ({
    ...topic,
    replicationFactor: Math.min(topic.replicationFactor, options.replicationFactorMax ?? Infinity),
    configs: { ...Object.fromEntries(overriddenDefaults), ...topic.configs },
  }))
  const blockers = replicationBlockers(context.image(), topics)
  if (backup.hasAuthorizer && !staticConfig.hasAuthorizer && !options.allowsNoAuthorizer) {
    blockers.push(
      `The lost cluster enforced ACLs, but broker ${context.brokerId} has no authorizer, so anyone ` +
        'could read the restored topics. Set authorizer.class.name, or add --allow-no-authorizer.',
    )
  }
  const target = context.image()
  const keptUsers = chooseKeptUsers(target, staticConfig, options)
  const access = { source: image, target, hadAuthorizer: backup.hasAuthorizer, keptUsers }
  const isOriginal = image.tier?.id === target.tier?.id
  if (!isOriginal) {
    const unconfirmed = keptUsers.filter(user => options.keptUsers?.includes(user) !== true)
    const { initialSalts = [] } = backup
    const evidence = {
      initialSalts,
      credentials: staticConfig.credentials,
      hashing: options.hashing,
    }
    const userBlockers = await keptUserBlockers({ ...access, keptUsers: unconfirmed }, evidence)
    blockers.push(...formatBlockers(target), ...subnetBlockers(access), ...userBlockers)
  }
  return {
    location: context.store.locationOf?.(`${plan.tierId}/`) ?? context.store.location,
    sourceTierId: plan.tierId,
    sourceClusterId: backup.clusterId,
    metadataTimeMs: backup.writtenWallMs,
    aclCount: image.acls.size,
    ...(inactiveSubnetAcls(image).length > 0 && { hasInactiveSubnets: true }),
    userCount: image.scramCredentials.size,
    ...(plan.groupOffsetsTimeMs !== undefined && { groupOffsetsTimeMs: plan.groupOffsetsTimeMs }),
    ...(plan.rewindingPartitions && { rewindingPartitions: plan.rewindingPartitions }),
    ...(plan.mayGroupsSkipInput && { mayGroupsSkipInput: true }),
    topics,
    warnings: [
      ...plan.warnings,
      ...overriddenDefaults.map(
        ([key, value]) =>
          `The default of ${key} was ${value}, but is ${otherDefault(key)} here. Restored topics keep the old value as an override.`,
      ),
      ...metadataWarnings(image),
      ...(isOriginal ? [] : accessWarnings(access)),
    ],
    blockers,
    keptUsers,
    backup,
    tierIds: plan.tierIds,
    nextProducerId: image.nextProducerId + recoveryProducerIdMargin,
    createdWallMs: context.clock.wallMs(),
  }
}

/**
 * Earlier releases neither rewind groups nor honor the aborts of a restore, so the format must
 * exclude them, also from a later rollback.
 */
export function formatBlockers({ tier, formatVersion }: Image): string[] {
  if (tier === null || formatVersion >= packedTierFormatVersion) return []
  return [
    `A restore needs metadata format ${packedTierFormatVersion}, but this cluster has format ${formatVersion}. ` +
      'Upgrade all nodes, and set remote.log.format.upgrade.enable=true.',
  ]
}

/** Replacing the password of the caller or of a node would interrupt the restore. */
function chooseKeptUsers(
  { scramCredentials }: Image,
  { properties }: StaticConfig,
  { keptUsers = [], caller }: JobOptions,
): string[] {
  const unknown = keptUsers.find(user => !scramCredentials.has(user))
  if (unknown !== undefined)
    throw new RestoreError(`Cannot keep ${unknown}: this cluster has no such SCRAM user.`)
  const nodes = (properties.get('node.link.principals') ?? '').split(';').map(each => each.trim())
  return [...scramCredentials.keys()].filter(
    user => user === caller || keptUsers.includes(user) || nodes.includes(`User:${user}`),
  )
}

/** Returns each broker's defaults. A restore adds to the new cluster's own dynamic configs. */
function defaultsAfterRestore(
  source: Image,
  target: Image,
  staticConfig: StaticConfig,
): Record<string, string>[] {
  const key = configKey('broker', '')
  const clusterWide = [target, source].flatMap(({ configs }) => [...(configs.get(key) ?? [])])
  const merged = { ...target, configs: new Map(target.configs).set(key, new Map(clusterWide)) }
  return Array.from(target.brokers.keys(), id => retentionDefaults(merged, staticConfig, id))
}

/**
 * Returns an error if a topic has more replicas than there are usable brokers. The replication
 * factor is never lowered implicitly, because brokers may still be starting.
 */
function replicationBlockers(target: Image, topics: readonly PlannedTopic[]): string[] {
  const usable = [...target.brokers.values()].filter(
    broker => isBrokerActive(broker) && !isCordoned(target, broker.id),
  )
  const topic = topics.find(({ replicationFactor }) => replicationFactor > usable.length)
  if (topic === undefined) return []
  return [
    `Topic ${topic.name} has ${topic.replicationFactor} replicas, but only ${usable.length} broker(s) are available. ` +
      `Start more brokers, or add --max-replication-factor ${usable.length}.`,
  ]
}

function metadataWarnings(source: Image): string[] {
  const warnings: string[] = []
  const brokerIds = [...source.configs.keys()].flatMap(key => /^broker:(\d+)$/.exec(key)?.[1] ?? [])
  if (brokerIds.length > 0)
    warnings.push(
      `The dynamic configs of individual brokers (${brokerIds.join(', ')}) are not restored.`,
    )
  return [...warnings, ...mirrorWarnings(source)]
}

function mirrorWarnings(source: Image): string[] {
  const readOnly = [...source.topicsById.values()]
    .filter(topic => readOnlyReason(topic) !== null)
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
  const byAdvice = Map.groupBy(readOnly, ({ mirror }) =>
    mirror && (mirror.state === 'frozen' || needsConfirmation(mirror))
      ? 'Keep them: "trimaran mirror back" or "trimaran mirror recover" had not finished, so their source may lack their newer records.'
      : 'If their applications use the source cluster, delete them and mirror them again.',
  )
  return Array.from(
    byAdvice,
    ([advice, topics]) =>
      `Mirror states are not restored, so these read-only topics become writable and may be incomplete: ${topics.map(({ name }) => name).join(', ')}. ${advice}`,
  )
}

export function reportOf(job: RestoreJob): RestoreReport {
  const {
    backup: _backup,
    tierIds: _tierIds,
    nextProducerId: _id,
    createdWallMs: _time,
    keptUsers: _users,
    ...report
  } = job
  const topics = job.topics.map(({ id, name, replicationFactor, coverage, partitions }) => ({
    id,
    name,
    replicationFactor,
    coverage,
    partitions: partitions.map(
      ({
        remoteLog: _log,
        backupKey: _key,
        stableOffset: _offset,
        rewindTo: _position,
        isTruncated: _isTruncated,
        ...partition
      }) => partition,
    ),
  }))
  return { ...report, topics }
}
