import {
  type ControllerRequests,
  type Feature,
  collectFeatures,
  formatVersionOf,
  groupsFormatVersion,
  type MetadataRecord,
  type CallOutcome,
  Settings,
  toggleableFeatures,
  untilAllAreUpgraded,
} from '@trimaran/metadata'
import { type Cluster, type Decision, failure, findDuplicates, success } from '../cluster.ts'
import { shareVersionProblem } from './dead-letter-feature.ts'
import { formatUpgradeBlocker, raiseFormatVersion, withFormatUpgrade } from './format-version.ts'
import { updateSchemaIds } from '../schema-id-updates.ts'

type Request = ControllerRequests['updateFeatures']['request']
type Update = Request['updates'][number]

/** An unknown feature counts as disabled, so a request to disable it changes nothing. */
const unknownFeature = { minVersion: 0, maxVersion: 0, finalizedVersion: 0 }

/** The metadata.version of 0.5.0 and earlier. Scripts that upgrade to it must keep working. */
const firstReleasedMetadataVersion = 30

function isSatisfied({ name, level, allowsDowngrade }: Update, finalizedVersion: number): boolean {
  if (name !== 'metadata.version' || allowsDowngrade) return level === finalizedVersion
  return level >= firstReleasedMetadataVersion && level <= finalizedVersion
}

function validateUpdate(
  cluster: Cluster,
  update: Update,
  feature: Feature | undefined,
): string | null {
  const { name, level, allowsDowngrade } = update
  const { minVersion, maxVersion, finalizedVersion } = feature ?? unknownFeature
  if (level < 0) return 'A feature version cannot be less than 0.'
  if (feature === undefined) return 'The cluster does not support this feature.'
  if (level < minVersion || level > maxVersion)
    return `The cluster only supports versions ${minVersion}-${maxVersion}.`
  if (!toggleableFeatures.some(each => each === name)) {
    return `It is fixed at ${finalizedVersion}; only ${toggleableFeatures.join(', ')} can be changed.`
  }
  if (level < finalizedVersion && !allowsDowngrade)
    return 'It is lower than the current version, so the request must allow a downgrade.'
  const problem = name === 'share.version' ? shareVersionProblem(cluster.image, level) : null
  if (problem !== null) return problem
  const { formatVersion } = cluster.image
  if (formatVersion < groupsFormatVersion)
    return `The feature cannot be enabled ${untilAllAreUpgraded}.`
  const required = formatVersionOf({ kind: 'featureLevel', name, level })
  const blocker = required > formatVersion ? formatUpgradeBlocker(cluster, required) : null
  return blocker && `This version is unavailable ${blocker}.`
}

/**
 * Disabling a feature deletes nothing: its groups and offsets are available again when it is
 * re-enabled.
 */
function updateLevels(cluster: Cluster, { updates, validateOnly }: Request): Decision<CallOutcome> {
  const [duplicate] = findDuplicates(updates.map(({ name }) => name))
  if (duplicate !== undefined) {
    return {
      records: [],
      response: failure('INVALID_REQUEST', `Feature ${duplicate} is listed more than once.`),
    }
  }
  const features = collectFeatures(cluster.image, new Settings(cluster.config.staticBrokerConfig))
  const records: MetadataRecord[] = []
  for (const update of updates) {
    const { name, level } = update
    const feature = features.find(each => each.name === name)
    if (isSatisfied(update, (feature ?? unknownFeature).finalizedVersion)) continue
    const problem = validateUpdate(cluster, update, feature)
    if (problem !== null) {
      const message = `Invalid update version ${level} for feature ${name}. ${problem}`
      return { records: [], response: failure('INVALID_UPDATE_VERSION', message) }
    }
    records.push({ kind: 'featureLevel', name, level })
  }
  return {
    records: validateOnly ? [] : withFormatUpgrade(cluster.image, records),
    response: success,
  }
}

export function updateFeatures(
  cluster: Cluster,
  request: Request,
): Decision<ControllerRequests['updateFeatures']['response']> {
  if (request.schemaIds) return updateSchemaIds(cluster, request.schemaIds)
  const { records, response } =
    request.formatVersion > 0
      ? raiseFormatVersion(cluster, request.formatVersion)
      : updateLevels(cluster, request)
  return { records, response: { ...response, schemaIds: null } }
}
