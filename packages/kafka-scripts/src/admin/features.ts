import { apis, errorCodes } from '@trimaran/protocol'
import { type ClusterClient, softwareOf } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { CliError, UsageError } from '@trimaran/common/tool'
import { printLine, printNotice } from '@trimaran/terminal/output'
import { selectSubcommand } from '../actions.ts'
import { clusterOptions, controllerOption, withCluster } from '../cluster.ts'
import { toApiError } from '../errors.ts'
import { flag, repeatable, single, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import {
  kafkaFeatures,
  levelOfRelease,
  levelsOfRelease,
  metadataVersion,
  newestRelease,
  parseFeatureLevel,
  releaseOf,
} from './feature-levels.ts'

const levelOptions = ['feature', 'metadata', 'release-version']
const commands = {
  describe: { optional: ['node-id'] },
  upgrade: { optional: [...levelOptions, 'dry-run'] },
  downgrade: { optional: [...levelOptions, 'unsafe', 'dry-run'] },
  disable: { optional: ['feature', 'unsafe', 'dry-run'] },
  'version-mapping': { optional: ['release-version'] },
  'feature-dependencies': { optional: ['feature'] },
}

type Change = 'upgrade' | 'downgrade' | 'disable'

const nameWidth = 42
const levelWidth = 17
const updateTimeoutMs = 30_000
const upgradeTypes = { upgrade: 1, safeDowngrade: 2, unsafeDowngrade: 3 }

/**
 * kafka-features.sh shows the features of the cluster, and turns consumer groups and share groups
 * on and off.
 */
export const features: Script = {
  purpose:
    'Shows the features of the cluster, and turns group.version and share.version on and off.',
  lastValueWins: true,
  commands,
  options: {
    ...clusterOptions,
    ...controllerOption,
    'node-id': single('The broker to query.'),
    feature: repeatable('A feature and its level: group.version=1.'),
    metadata: single('A metadata.version level.'),
    'release-version': single('A Kafka release, which determines the level of every feature.'),
    unsafe: flag('Downgrade even if metadata is lost.'),
    'dry-run': flag('Show the changes without applying them.'),
  },
  run: async (options, context) => {
    const command = selectSubcommand(options, commands)
    if (command === 'version-mapping')
      return printMapping(options.value('release-version') ?? newestRelease)
    if (command === 'feature-dependencies') return printDependencies(options.all('feature'))
    if (command === 'describe') {
      const nodeId = options.wholeNumber('node-id')
      return withCluster(options, context, client => describe(client, nodeId))
    }
    const levels = requestedLevels(command, options)
    return withCluster(options, context, client => change(client, command, levels, options))
  },
}

const fetchFeatures = (requested: Pick<ClusterClient, 'request'>) =>
  requested.request(apis.apiVersions, softwareOf('kafka-features'))

async function describe(client: ClusterClient, nodeId: number | undefined): Promise<void> {
  const { supportedFeatures, finalizedFeatures, finalizedFeaturesEpoch } = await fetchFeatures(
    nodeId === undefined ? client : await client.broker(nodeId),
  )
  const levels = new Map(finalizedFeatures.map(each => [each.name, each.maxVersionLevel]))
  for (const { name, minVersion, maxVersion } of supportedFeatures.toSorted((a, b) =>
    a.name < b.name ? -1 : 1,
  )) {
    const text = (level: number): string =>
      name === metadataVersion ? (releaseOf(level) ?? `UNKNOWN ${level}`) : String(level)
    const formatLevel = (level: number): string => text(level).padEnd(levelWidth)
    printLine(
      `Feature: ${name.padEnd(nameWidth)}SupportedMinVersion: ${formatLevel(minVersion)}SupportedMaxVersion: ${formatLevel(maxVersion)}FinalizedVersionLevel: ${formatLevel(levels.get(name) ?? 0)}Epoch: ${finalizedFeaturesEpoch < 0 ? '-' : finalizedFeaturesEpoch}`,
    )
  }
}

function requestedLevels(command: Change, options: ScriptOptions): Map<string, number> {
  const release = options.value('release-version')
  const metadata = options.value('metadata')
  const featureArguments = options.all('feature')
  if (release !== undefined) {
    if (metadata !== undefined || featureArguments.length > 0)
      throw new UsageError('Can not specify `release-version` with other feature flags.')
    // Upgrading to a release must not disable features introduced after it.
    const levels = [...levelsOfRelease(release)].filter(
      ([, level]) => command !== 'upgrade' || level > 0,
    )
    return new Map([[metadataVersion, levelOfRelease(release)], ...levels])
  }
  const levels = new Map(
    metadata === undefined ? [] : [[metadataVersion, levelOfRelease(metadata)]],
  )
  for (const text of featureArguments) {
    const [name, level] = command === 'disable' ? [text, 0] : parseFeatureLevel(text)
    if (levels.has(name)) throw new UsageError(`Feature ${name} was specified more than once.`)
    levels.set(name, level)
  }
  if (levels.size === 0) throw new UsageError(`You must specify at least one feature to ${command}`)
  return levels
}

async function change(
  client: ClusterClient,
  command: Change,
  requested: ReadonlyMap<string, number>,
  options: ScriptOptions,
): Promise<void> {
  const levels = options.has('release-version')
    ? await dropUnsupported(client, requested)
    : [...requested]
  const validateOnly = options.has('dry-run')
  const downgrade = options.has('unsafe')
    ? upgradeTypes.unsafeDowngrade
    : upgradeTypes.safeDowngrade
  const upgradeType = command === 'upgrade' ? upgradeTypes.upgrade : downgrade
  const outcome = await client.request(apis.updateFeatures, {
    timeoutMs: updateTimeoutMs,
    featureUpdates: levels.map(([feature, maxVersionLevel]) => ({
      feature,
      maxVersionLevel,
      upgradeType,
    })),
    validateOnly,
  })
  const isDone = outcome.errorCode === errorCodes.NONE
  for (const [name, level] of levels.toSorted(([a], [b]) => (a < b ? -1 : 1))) {
    const target = command === 'disable' ? '' : ` to ${level}`
    const line = isDone
      ? `${name} ${validateOnly ? 'can be' : 'was'} ${command}d${target}.`
      : `${validateOnly ? 'Can' : 'Could'} not ${command} ${name}${target}. ${toApiError(outcome).message}`
    printLine(printable(line))
  }
  if (!isDone) throw new CliError(`${levels.length} out of ${levels.length} operation(s) failed.`)
}

/** Drops the features of a Kafka release that this cluster does not support. */
async function dropUnsupported(
  client: ClusterClient,
  levels: ReadonlyMap<string, number>,
): Promise<[string, number][]> {
  const supportedNames = new Set(
    (await fetchFeatures(client)).supportedFeatures.map(({ name }) => name),
  )
  const absent = [...levels.keys()].filter(name => !supportedNames.has(name))
  if (absent.length > 0)
    printNotice(`Skipping features that the cluster does not support: ${absent.join(', ')}`)
  return [...levels].filter(([name]) => supportedNames.has(name))
}

function printMapping(release: string): void {
  printLine(`${metadataVersion}=${levelOfRelease(release)} (${release})`)
  for (const [name, level] of levelsOfRelease(release)) printLine(`${name}=${level}`)
}

function printDependencies(featureArguments: readonly string[]): void {
  if (featureArguments.length === 0)
    throw new UsageError('feature-dependencies needs --feature, as in --feature group.version=1.')
  for (const [name, level] of featureArguments.map(parseFeatureLevel)) {
    if (name === metadataVersion) {
      const release = releaseOf(level)
      if (release === undefined) throw new CliError(`Unknown ${metadataVersion} ${level}`)
      printLine(`${name}=${level} (${release}) has no dependencies.`)
      continue
    }
    const feature = kafkaFeatures.find(each => each.name === name)
    if (feature === undefined) throw new CliError(`Unknown feature: ${name}`)
    if (level < 0 || level > feature.maxLevel)
      throw new CliError(`No feature:${name} with feature level ${level}`)
    const minMetadataVersion = level > 0 ? feature.minMetadataVersion : undefined
    printLine(
      minMetadataVersion === undefined
        ? `${name}=${level} has no dependencies.`
        : `${name}=${level} requires:\n    ${metadataVersion}=${levelOfRelease(minMetadataVersion)} (${minMetadataVersion})`,
    )
  }
}
