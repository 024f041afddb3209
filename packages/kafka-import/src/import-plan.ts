/** Runs every check of an import, without writing anything. */
import { join } from 'node:path'
import { CliError } from '@trimaran/common/tool'
import type { ServerConfig } from '@trimaran/config/server-config'
import { parseCleanShutdown } from '@trimaran/log/directory/checkpoints'
import { cleanShutdownFileName } from '@trimaran/log/directory/file-names'
import { effectiveTopicConfig, type Image } from '@trimaran/metadata'
import { planError, type PlanIssue, planWarning } from '@trimaran/metadata/migration/plan-issues'
import type { QuorumCheckpoint, QuorumWrite } from '@trimaran/raft'
import {
  describeSettingChange,
  findSettingChanges,
  type SettingChange,
} from './durability-settings.ts'
import { type KafkaLog, latestVoters, readKafkaLog } from './kafka-log.ts'
import {
  findPartitionDirectories,
  type PartitionDirectory,
  segmentPaths,
} from './partition-directories.ts'
import { completeReplicas } from './partition-state.ts'
import { convertLog } from './quorum-log.ts'
import { checkSchemaValidation } from './schema-validation.ts'
import { verifySegments } from './segment-checks.ts'
import { checkSegmentGaps } from './segment-gaps.ts'
import {
  fingerprintOf,
  isKafkaRunning,
  openSource,
  readIfPresent,
  type KafkaNodeFiles,
} from './source.ts'
import {
  findLeftovers,
  measureVolumes,
  assignPartitionsToLogDirs,
  resolveTargets,
} from './targets.ts'
import type { LogDirAssignment, Targets } from './targets.ts'
import { type Translator, unfinishedMigration } from './translator.ts'

export type ImportConfig = Targets &
  Pick<
    ServerConfig,
    'nodeId' | 'roles' | 'voters' | 'clusterId' | 'isClusterIdGiven' | 'properties' | 'links'
  >

interface PlanOptions {
  /** The static configuration that Kafka ran with. By default it is that of the new node. */
  readonly kafkaProperties?: ReadonlyMap<string, string>
  /** Verification reads every segment, so by default it is skipped after another error. */
  readonly verification?: 'always' | 'unlessFailed' | 'never'
  /** Accept that the new node does not enforce Kafka's ACLs. */
  readonly allowsNoAuthorizer?: boolean
  readonly onProgress?: (verifiedBytes: number, totalBytes: number) => void
}

export interface ImportPlan {
  readonly source: KafkaNodeFiles
  /** Taken before the source was read, to detect a change during the import. */
  readonly fingerprint: string
  readonly targets: Targets
  /** The entries of `log.dirs` as configured. In `targets`, symbolic links are resolved. */
  readonly configuredLogDirs: readonly string[]
  readonly placements: readonly LogDirAssignment[]
  /** The metadata as this node last knew it. */
  readonly image: Image
  readonly quorumWrites: readonly QuorumWrite[]
  readonly quorumCheckpoint: QuorumCheckpoint
  /** Kafka's clean shutdown marker, or null if the node may have lost records. */
  readonly cleanShutdownMarker: Uint8Array | null
  /** Each of these also has a warning. */
  readonly settingChanges: readonly SettingChange[]
  readonly areSegmentsVerified: boolean
  /** The reasons why the plan cannot be executed. */
  readonly errors: readonly string[]
  readonly warnings: readonly string[]
}

/** @throws CliError for a problem that prevents the remaining checks */
export async function planImport(
  paths: readonly string[],
  config: ImportConfig,
  options: PlanOptions = {},
): Promise<ImportPlan> {
  const { kafkaProperties, verification = 'unlessFailed', onProgress = () => {} } = options
  const source = openSource(paths)
  requireSameNode(source, config)
  const targets = resolveTargets(config, source)
  const leftovers = findLeftovers(targets)
  const fingerprint = fingerprintOf(source)
  const isRunning = await isKafkaRunning(source)
  const log = readKafkaLog(source.metadataLogPath)
  const { writes, checkpoint, translator } = convertLog(log, source.clusterId, config)
  const { image } = translator
  const issues = [
    ...translator.issues,
    ...checkMigration(source, image),
    ...checkVoters(log, config),
  ]
  if (isRunning)
    issues.unshift(planError(`Kafka is running on ${log.directory}. Stop all its nodes first.`))
  const partitionDirectories = findPartitionDirectories(source, issues)
  const used = [...partitionDirectories.values()].filter(({ isUnused }) => !isUnused)
  if (!config.roles.broker && used[0] !== undefined)
    issues.push(planError(`${used[0].path} has records. Add broker to process.roles.`))
  const volumes = await measureVolumes(targets.logDirs, leftovers)
  const placements = assignPartitionsToLogDirs(used, volumes, issues)
  const unlisted = checkDirectories(source, translator)
  const missing =
    unlisted.length > 0 ? unlisted : checkReplicas(source, translator, partitionDirectories)
  const marker = readCleanShutdownMarker(source, partitionDirectories)
  if (marker === null && config.roles.broker && !isRunning) issues.push(uncleanShutdown)
  const settingChanges = findSettingChanges(image, kafkaProperties ?? config.properties, config)
  const found = issues.concat(
    missing,
    settingChanges.map(describeSettingChange),
    checkMissingSegments(image, config, used),
    checkLeaderCandidates(translator),
    checkElections(image, config),
    checkSchemaValidation(image, config),
    checkAuthorizer(image, config, options),
  )
  const hasFailed = found.some(({ level }) => level === 'error')
  const verifies = verification === 'unlessFailed' ? !hasFailed : verification === 'always'
  const all = found.concat(verifies ? verifySegments(used, translator, config, onProgress) : [])
  return {
    source,
    fingerprint,
    targets,
    configuredLogDirs: config.logDirs,
    placements,
    image,
    quorumWrites: writes,
    quorumCheckpoint: checkpoint,
    cleanShutdownMarker: missing.length === 0 ? marker : null,
    settingChanges,
    areSegmentsVerified: verifies,
    errors: messagesOf(all, 'error'),
    warnings: messagesOf(all, 'warning'),
  }
}

const messagesOf = (issues: readonly PlanIssue[], level: PlanIssue['level']): string[] => [
  ...new Set(issues.filter(each => each.level === level).map(({ message }) => message)),
]

const uncleanShutdown = planWarning(
  'Kafka did not shut down cleanly on this node. The partitions that it led stay offline until all their in-sync replicas have started.',
)

function requireSameNode(
  { metadataLogPath, nodeId, clusterId }: KafkaNodeFiles,
  config: ImportConfig,
): void {
  if (config.nodeId !== nodeId) {
    throw new CliError(
      `${metadataLogPath} belongs to node ${nodeId}, but node.id is ${config.nodeId}. Pass that node's server.properties with --config.`,
    )
  }
  if (config.isClusterIdGiven && config.clusterId !== clusterId) {
    throw new CliError(
      `${metadataLogPath} belongs to cluster ${clusterId}, but the configured cluster ID is ${config.clusterId}. Change or remove that setting.`,
    )
  }
}

/**
 * A broker in ZooKeeper mode has a metadata log once the migration is enabled. If that log includes
 * the broker's registration, it also has the migration state, which the translator checks.
 */
function checkMigration({ nodeId, directories }: KafkaNodeFiles, image: Image): PlanIssue[] {
  const usedZookeeper = directories.some(each => each.wasFormattedForZookeeper)
  return usedZookeeper && !image.brokers.has(nodeId) ? [unfinishedMigration] : []
}

/**
 * Checks that the configured voters are Kafka's. Only a majority of Kafka's own voters is sure to
 * have all committed metadata.
 */
function checkVoters(log: KafkaLog, { nodeId, roles, voters }: ImportConfig): PlanIssue[] {
  const stored = latestVoters(log)
  const voterIds = stored?.map(({ voterId }) => voterId) ?? log.staticVoterIds
  if (!roles.controller) {
    const message = `Node ${nodeId} is a voter in Kafka. Add controller to process.roles.`
    return voterIds.includes(nodeId) ? [planError(message)] : []
  }
  const listOf = (ids: readonly number[]): string => ids.toSorted((a, b) => a - b).join(', ')
  if (stored !== null || listOf(voterIds) === listOf(voters.map(voter => voter.nodeId))) return []
  const message = `Kafka's quorum has the voters [${listOf(voterIds)}]. List exactly these in controller.quorum.voters; you can change them after the import.`
  return [planError(message)]
}

function checkDirectories(
  { nodeId, directories }: KafkaNodeFiles,
  translator: Translator,
): PlanIssue[] {
  return (translator.kafkaDirectoryIds.get(nodeId) ?? [])
    .filter(id => !directories.some(({ directoryId }) => directoryId === id))
    .map(id =>
      planError(
        `Broker ${nodeId} has another log directory, with directory.id=${id} in its meta.properties. List all of Kafka's log.dirs.`,
      ),
    )
}

/**
 * Reports the assigned replicas that have no data here. Any such issue makes the shutdown count as
 * unclean, so that the replica is not trusted to lead.
 */
function checkReplicas(
  { nodeId }: KafkaNodeFiles,
  translator: Translator,
  partitionDirectories: ReadonlyMap<string, PartitionDirectory>,
): PlanIssue[] {
  return [...translator.kafkaPartitions()].flatMap(([name, state]) => {
    if (!state.replicas.includes(nodeId)) return []
    const partitionDirectory = partitionDirectories.get(name)
    if (
      partitionDirectory !== undefined &&
      (partitionDirectory.topicId ?? state.topicId) === state.topicId
    ) {
      const isEmpty =
        partitionDirectory.isUnused && segmentPaths(partitionDirectory.path).length === 0
      return isEmpty
        ? [planWarning(`${partitionDirectory.path} has no segments. The replica starts empty.`)]
        : []
    }
    const problem = `Partition ${name} has no directory on this node`
    if (completeReplicas(state).some(id => id !== nodeId))
      return [planWarning(`${problem}. It is replicated from other nodes.`)]
    const override =
      partitionDirectory === undefined
        ? `create the empty directory ${name} in one of Kafka's log directories`
        : `replace ${partitionDirectory.path}, which has another topic ID, with an empty directory`
    const message = `${problem}, and no other replica is in the ISR or ELR. Check that all of Kafka's log.dirs are listed and mounted, or restore the partition's directory. To accept the loss of its records, ${override}.`
    return [planError(message)]
  })
}

function checkMissingSegments(
  image: Image,
  { properties }: ImportConfig,
  partitionDirectories: readonly PartitionDirectory[],
): PlanIssue[] {
  return partitionDirectories.flatMap(partitionDirectory => {
    if (image.topicsByName.get(partitionDirectory.topicName)?.id !== partitionDirectory.topicId)
      return []
    const { cleanupPolicy } = effectiveTopicConfig(image, properties, partitionDirectory.topicName)
    return cleanupPolicy.includes('compact') ? [] : checkSegmentGaps(partitionDirectory)
  })
}

function checkLeaderCandidates(translator: Translator): PlanIssue[] {
  return [...translator.kafkaPartitions()]
    .filter(([, state]) => completeReplicas(state).length === 0)
    .map(([name]) =>
      planWarning(
        `Partition ${name} has an empty ISR and ELR, so its next leader may lack committed records.`,
      ),
    )
}

function checkAuthorizer(
  { acls }: Image,
  { roles, links }: ImportConfig,
  { kafkaProperties, allowsNoAuthorizer }: PlanOptions,
): PlanIssue[] {
  // An authorizer without any ACL admits only super users.
  const hadAuthorizer = (kafkaProperties?.get('authorizer.class.name')?.trim() ?? '') !== ''
  if ((acls.size === 0 && !hadAuthorizer) || !roles.broker || links.authorizer !== null) return []
  if (allowsNoAuthorizer === true) return [planWarning("Kafka's ACLs will not be enforced.")]
  return [
    planError(
      'Kafka has ACLs or an authorizer, but this node has no authorizer, so every client ' +
        'could read the imported topics. Set authorizer.class.name, or add --allow-no-authorizer.',
    ),
  ]
}

function checkElections(image: Image, { properties }: ImportConfig): PlanIssue[] {
  return [...image.topicsById.values()]
    .filter(({ partitions }) => partitions.some(({ replicas }) => replicas.length > 1))
    .filter(({ name }) => effectiveTopicConfig(image, properties, name).uncleanLeaderElectionEnable)
    .map(({ name }) =>
      planWarning(
        `Topic ${name} allows unclean leader elections, so it loses records if a lagging replica starts first. To prevent that, disable them in Kafka first.`,
      ),
    )
}

/** A shutdown was clean only if all directories with partitions record the same broker epoch. */
function readCleanShutdownMarker(
  { directories }: KafkaNodeFiles,
  partitionDirectories: ReadonlyMap<string, PartitionDirectory>,
): Uint8Array | null {
  const markers = directories.flatMap(({ path }) => {
    const marker = readIfPresent(join(path, cleanShutdownFileName))
    const hasPartitions = [...partitionDirectories.values()].some(
      each => each.path === join(path, each.name),
    )
    return marker === null && !hasPartitions ? [] : [marker]
  })
  const epochs = new Set(markers.map(each => (each && parseCleanShutdown(each))?.brokerEpoch))
  return epochs.size === 1 && !epochs.has(undefined) ? (markers[0] ?? null) : null
}
