import { assert } from '@trimaran/common'
import {
  type CallOutcome,
  deadLetterFormatVersion,
  deadLetterShareVersion,
  defaultFormatVersion,
  formatVersionOf,
  groupIdsWithConfigs,
  hasDeadLetterQueue,
  type Image,
  type MetadataRecord,
  newestFormatVersion,
  packedTierFormatVersion,
  untilAllAreUpgraded,
} from '@trimaran/metadata'
import { type Cluster, type Decision, failure, success } from '../cluster.ts'

/**
 * True if no controller has been active yet. The first one writes the cluster-wide
 * min.insync.replicas immediately, so only a new cluster has no configs.
 */
export const isNewCluster = ({ formatVersion, configs, brokers }: Image): boolean =>
  formatVersion === 1 && configs.size === 0 && brokers.size === 0

/**
 * Returns the newest format that every voter, observer and registered broker supports. A node that
 * is down blocks the upgrade until it returns or is removed. The bootstrapping controller ignores
 * voters that have never connected; otherwise a new cluster would be missing features until all of
 * them had started.
 */
export function commonFormatVersion({ image, config, isBootstrapping }: Cluster): number {
  const reported = config.formatVersions()
  let common = newestFormatVersion
  for (const version of reported.values())
    common = Math.min(common, version ?? (isBootstrapping ? common : 0))
  for (const brokerId of image.brokers.keys())
    common = Math.min(common, reported.get(brokerId) ?? 0)
  return Math.max(common, image.formatVersion)
}

/**
 * Returns why a feature cannot raise the format to `version`, as the end of a sentence, or null.
 * Every later format also changes the bucket format, which needs the operator's consent.
 */
export function formatUpgradeBlocker(cluster: Cluster, version: number): string | null {
  const { image, config } = cluster
  if (commonFormatVersion(cluster) < version) return untilAllAreUpgraded
  const hasOldTier = image.tier !== null && image.formatVersion < packedTierFormatVersion
  return hasOldTier && config.upgradesTierFormat !== true
    ? 'until tiered storage is upgraded with remote.log.format.upgrade.enable=true'
    : null
}

/**
 * Upgrades the format for a feature that writes no metadata record of its own. The error is
 * BROKER_NOT_AVAILABLE if the only obstacle is a node that is down, whose release is unknown. An
 * error message is the end of a sentence.
 */
export function raiseFormatVersion(cluster: Cluster, version: number): Decision<CallOutcome> {
  const { image, config } = cluster
  if (image.formatVersion >= version) return { records: [], response: success }
  const blocker = formatUpgradeBlocker(cluster, version)
  if (blocker === null) return { records: [{ kind: 'formatVersion', version }], response: success }
  const reported = config.formatVersions()
  const nodeIds = [...new Set([...reported.keys(), ...image.brokers.keys()])].sort((a, b) => a - b)
  const older = nodeIds.filter(id => (reported.get(id) ?? version) < version)
  const down = nodeIds.filter(id => (reported.get(id) ?? null) === null)
  const response =
    older.length > 0
      ? failure('UNSUPPORTED_VERSION', `until these nodes are upgraded: ${older.join(', ')}`)
      : down.length > 0
        ? failure(
            'BROKER_NOT_AVAILABLE',
            `until these nodes are started or removed: ${down.join(', ')}`,
          )
        : failure('UNSUPPORTED_VERSION', blocker)
  return { records: [], response }
}

/** Returns the records that upgrade the metadata format, if all nodes support a newer one. */
export function upgradeFormatVersion(cluster: Cluster): MetadataRecord[] {
  // An existing tier keeps its format by default, so that the cluster can be rolled back.
  const upgradesTier = cluster.image.tier !== null && cluster.config.upgradesTierFormat === true
  const target = upgradesTier ? packedTierFormatVersion : defaultFormatVersion
  if (cluster.image.formatVersion >= target) return upgradeImportedDeadLetters(cluster)
  const version = Math.min(commonFormatVersion(cluster), target)
  return version > cluster.image.formatVersion ? [{ kind: 'formatVersion', version }] : []
}

/** The format that the cluster must have before it can write the records. */
export const requiredFormatVersion = (image: Image, records: readonly MetadataRecord[]): number =>
  records.reduce((version, each) => Math.max(version, formatVersionOf(each)), image.formatVersion)

/** Prepends the format upgrade that the records need, which `formatUpgradeBlocker` must allow. */
export function withFormatUpgrade(image: Image, records: MetadataRecord[]): MetadataRecord[] {
  const version = requiredFormatVersion(image, records)
  return version > image.formatVersion ? [{ kind: 'formatVersion', version }, ...records] : records
}

/**
 * Asserts that the cluster's metadata format supports the record. Handlers must already have
 * rejected requests that need a newer format, with UNSUPPORTED_VERSION.
 */
export function assertReadable(formatVersion: number, record: MetadataRecord): void {
  const isReadable = record.kind === 'formatVersion' || formatVersionOf(record) <= formatVersion
  assert(isReadable, 'cannot write a record that requires a newer format version')
}

export const enableDeadLetters = (image: Image): MetadataRecord[] =>
  withFormatUpgrade(image, [
    { kind: 'featureLevel', name: 'share.version', level: deadLetterShareVersion },
  ])

/** Avoids a scan of all groups in every maintenance step. */
const configsWithoutQueues = new WeakSet<Image['configs']>()

/**
 * An import from Kafka cannot raise the format itself, because its result must not depend on
 * configs that were set and deleted again.
 */
function upgradeImportedDeadLetters(cluster: Cluster): MetadataRecord[] {
  const { image } = cluster
  if (image.featureLevels.has('share.version') || configsWithoutQueues.has(image.configs)) return []
  if (groupIdsWithConfigs(image).some(groupId => hasDeadLetterQueue(image, groupId)))
    return formatUpgradeBlocker(cluster, deadLetterFormatVersion) === null
      ? enableDeadLetters(image)
      : []
  configsWithoutQueues.add(image.configs)
  return []
}
