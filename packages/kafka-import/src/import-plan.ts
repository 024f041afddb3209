/** Runs every check of an import, without writing anything. */
import { join } from 'node:path'
import { CliError } from '@trimaran/common/tool'
import type { ServerConfig } from '@trimaran/config/server-config'
import { parseCleanShutdown } from '@trimaran/log/directory/checkpoints'
import { cleanShutdownFileName } from '@trimaran/log/directory/file-names'
import { effectiveTopicConfig, type Image } from '@trimaran/metadata'
import type { QuorumCheckpoint, QuorumWrite } from '@trimaran/raft'
import { type Finding, rejection, warning } from './findings.ts'
import { type KafkaLog, latestVoters, readKafkaLog } from './kafka-log.ts'
import { findPartitionFolders, type PartitionFolder, segmentPaths } from './partition-folders.ts'
import { completeReplicas } from './partition-state.ts'
import { convertLog } from './quorum-log.ts'
import { checkSegmentGaps } from './segment-gaps.ts'
import { fingerprintOf, isKafkaRunning, openSource, readIfPresent, type Source } from './source.ts'
import { findStreamsGroups } from './streams-groups.ts'
import { findLeftovers, measureVolumes, placeFolders, resolveTargets } from './targets.ts'
import type { Placement, Targets } from './targets.ts'
import type { Translator } from './translator.ts'

export type ImportConfig = Targets &
  Pick<
    ServerConfig,
    'nodeId' | 'roles' | 'voters' | 'clusterId' | 'isClusterIdGiven' | 'properties' | 'links'
  >

export interface ImportPlan {
  readonly source: Source
  /** Taken before the source was read, to detect a change during the import. */
  readonly fingerprint: string
  readonly targets: Targets
  /** The entries of `log.dirs` as configured. In `targets`, symbolic links are resolved. */
  readonly configuredLogDirs: readonly string[]
  readonly placements: readonly Placement[]
  /** The metadata as this node last knew it. */
  readonly image: Image
  readonly quorumWrites: readonly QuorumWrite[]
  readonly quorumCheckpoint: QuorumCheckpoint
  /** Kafka's clean shutdown marker, or null if the node may have lost records. */
  readonly cleanShutdownMarker: Uint8Array | null
  /** The reasons why the plan cannot be executed. */
  readonly errors: readonly string[]
  readonly warnings: readonly string[]
}

/** @throws CliError for a problem that prevents the remaining checks */
export async function planImport(
  paths: readonly string[],
  config: ImportConfig,
): Promise<ImportPlan> {
  const source = openSource(paths)
  requireSameNode(source, config)
  const targets = resolveTargets(config, source)
  const leftovers = findLeftovers(targets)
  const fingerprint = fingerprintOf(source)
  const isRunning = await isKafkaRunning(source)
  const log = readKafkaLog(source.metadataFolder)
  const { writes, checkpoint, translator } = convertLog(log, source.clusterId, config)
  const { image } = translator
  const findings = [...translator.findings, ...checkVoters(log, config)]
  if (isRunning)
    findings.unshift(rejection(`Kafka is running on ${log.folder}. Stop all its nodes first.`))
  const folders = findPartitionFolders(source, findings)
  const used = [...folders.values()].filter(({ isUnused }) => !isUnused)
  if (!config.roles.broker && used[0] !== undefined)
    findings.push(rejection(`${used[0].path} has records. Add broker to process.roles.`))
  const placements = placeFolders(used, measureVolumes(targets.logDirs, leftovers), findings)
  const unlisted = checkDirectories(source, translator)
  const missing = unlisted.length > 0 ? unlisted : checkReplicas(source, translator, folders)
  const marker = readCleanShutdownMarker(source, folders)
  if (marker === null && config.roles.broker && !isRunning) findings.push(uncleanShutdown)
  const all = findings.concat(
    missing,
    checkSegments(image, config, used),
    checkLeaderCandidates(translator),
    checkElections(image, config),
    checkAuthorizer(image, config),
    checkGroups(translator, used),
  )
  const messages = (level: Finding['level']): string[] => [
    ...new Set(all.filter(each => each.level === level).map(({ message }) => message)),
  ]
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
    errors: messages('error'),
    warnings: messages('warning'),
  }
}

const uncleanShutdown = warning(
  'Kafka did not shut down cleanly on this node. The partitions that it led stay offline until all their in-sync replicas have started.',
)

function requireSameNode(
  { metadataFolder, nodeId, clusterId }: Source,
  config: ImportConfig,
): void {
  if (config.nodeId !== nodeId) {
    throw new CliError(
      `${metadataFolder} belongs to node ${nodeId}, but node.id is ${config.nodeId}. Pass that node's server.properties with --config.`,
    )
  }
  if (config.isClusterIdGiven && config.clusterId !== clusterId) {
    throw new CliError(
      `${metadataFolder} belongs to cluster ${clusterId}, but the configured cluster ID is ${config.clusterId}. Change or remove that setting.`,
    )
  }
}

/**
 * Checks that the configured voters are Kafka's. Only a majority of Kafka's own voters is sure to
 * have all committed metadata.
 */
function checkVoters(log: KafkaLog, { nodeId, roles, voters }: ImportConfig): Finding[] {
  const stored = latestVoters(log)
  const voterIds = stored?.map(({ voterId }) => voterId) ?? log.staticVoterIds
  if (!roles.controller) {
    const message = `Node ${nodeId} is a voter in Kafka. Add controller to process.roles.`
    return voterIds.includes(nodeId) ? [rejection(message)] : []
  }
  const listOf = (ids: readonly number[]): string => ids.toSorted((a, b) => a - b).join(', ')
  if (stored !== null || listOf(voterIds) === listOf(voters.map(voter => voter.nodeId))) return []
  const message = `Kafka's quorum has the voters [${listOf(voterIds)}]. List exactly these in controller.quorum.voters; you can change them after the import.`
  return [rejection(message)]
}

function checkDirectories({ nodeId, directories }: Source, translator: Translator): Finding[] {
  return (translator.kafkaDirectoryIds.get(nodeId) ?? [])
    .filter(id => !directories.some(({ directoryId }) => directoryId === id))
    .map(id =>
      rejection(
        `Broker ${nodeId} has another log directory, with directory.id=${id} in its meta.properties. List all of Kafka's log.dirs.`,
      ),
    )
}

/**
 * Reports the assigned replicas that have no data here. Any such issue makes the shutdown count as
 * unclean, so that the replica is not trusted to lead.
 */
function checkReplicas(
  { nodeId }: Source,
  translator: Translator,
  folders: ReadonlyMap<string, PartitionFolder>,
): Finding[] {
  return [...translator.kafkaPartitions()].flatMap(([name, state]) => {
    if (!state.replicas.includes(nodeId)) return []
    const folder = folders.get(name)
    if (folder !== undefined && (folder.topicId ?? state.topicId) === state.topicId) {
      const isEmpty = folder.isUnused && segmentPaths(folder.path).length === 0
      return isEmpty ? [warning(`${folder.path} has no segments. The replica starts empty.`)] : []
    }
    const problem = `Partition ${name} has no directory on this node`
    if (completeReplicas(state).some(id => id !== nodeId))
      return [warning(`${problem}. It is replicated from other nodes.`)]
    const override =
      folder === undefined
        ? `create the empty directory ${name} in one of Kafka's log directories`
        : `replace ${folder.path}, which has another topic ID, with an empty directory`
    const message = `${problem}, and no other replica is in the ISR or ELR. Check that all of Kafka's log.dirs are listed and mounted, or restore the partition's directory. To accept the loss of its records, ${override}.`
    return [rejection(message)]
  })
}

function checkSegments(
  image: Image,
  { properties }: ImportConfig,
  folders: readonly PartitionFolder[],
): Finding[] {
  return folders.flatMap(folder => {
    if (image.topicsByName.get(folder.topicName)?.id !== folder.topicId) return []
    const { cleanupPolicy } = effectiveTopicConfig(image, properties, folder.topicName)
    return cleanupPolicy.includes('compact') ? [] : checkSegmentGaps(folder)
  })
}

function checkLeaderCandidates(translator: Translator): Finding[] {
  return [...translator.kafkaPartitions()]
    .filter(([, state]) => completeReplicas(state).length === 0)
    .map(([name]) =>
      warning(
        `Partition ${name} has an empty ISR and ELR, so its next leader may lack committed records.`,
      ),
    )
}

function checkAuthorizer({ acls }: Image, { roles, links }: ImportConfig): Finding[] {
  if (acls.size === 0 || !roles.broker || links.authorizer !== null) return []
  return [
    warning(
      'The imported ACLs will not be enforced. Set authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer.',
    ),
  ]
}

function checkElections(image: Image, { properties }: ImportConfig): Finding[] {
  return [...image.topicsById.values()]
    .filter(({ partitions }) => partitions.some(({ replicas }) => replicas.length > 1))
    .filter(({ name }) => effectiveTopicConfig(image, properties, name).uncleanLeaderElectionEnable)
    .map(({ name }) =>
      warning(
        `Topic ${name} allows unclean leader elections, so it loses records if a lagging replica starts first. To prevent that, disable them in Kafka first.`,
      ),
    )
}

function checkGroups(
  { featureLevels }: Translator,
  folders: readonly PartitionFolder[],
): Finding[] {
  if ((featureLevels.get('streams.version') ?? 0) === 0) return []
  return folders
    .filter(({ topicName }) => topicName === '__consumer_offsets')
    .flatMap(({ path }) => findStreamsGroups(path))
    .map(id =>
      warning(
        `Streams group ${id} is not supported, so only its committed offsets are imported. Run its application with group.protocol=classic.`,
      ),
    )
}

/** A shutdown was clean only if all directories with partitions record the same broker epoch. */
function readCleanShutdownMarker(
  { directories }: Source,
  folders: ReadonlyMap<string, PartitionFolder>,
): Uint8Array | null {
  const markers = directories.flatMap(({ path }) => {
    const marker = readIfPresent(join(path, cleanShutdownFileName))
    const hasFolders = [...folders.values()].some(each => each.path === join(path, each.name))
    return marker === null && !hasFolders ? [] : [marker]
  })
  const epochs = new Set(markers.map(each => (each && parseCleanShutdown(each))?.brokerEpoch))
  return epochs.size === 1 && !epochs.has(undefined) ? (markers[0] ?? null) : null
}
