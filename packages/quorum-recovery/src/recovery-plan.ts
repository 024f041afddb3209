/**
 * Plans and executes `trimaran quorum recover` for the directories of one node. The quorum history
 * is the ID of a quorum's bootstrap and of each later `quorum recover`.
 */
import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import { ClusterError, type Offset, type Voter } from '@trimaran/common'
import { readGenerationFile } from './jbod.lazy.ts'
import {
  consumerOffsetsTopic,
  Settings,
  shareGroupStateTopic,
  transactionStateTopic,
} from '@trimaran/metadata'
import {
  compareLogs,
  descendsFrom,
  takesPrecedence,
  legacyHistoryId,
  type QuorumCheckpoint,
} from '@trimaran/raft'
import {
  checkPrimaryDirectory,
  type DirectoryIdentity,
  storedIdentity,
} from '@trimaran/config/data-directory'
import { findOwner, runInOwnedDirectory } from '@trimaran/config/directory-owner'
import { rejectHungDirectory } from '@trimaran/config/log-dirs'
import type { ServerConfig } from '@trimaran/config/server-config'
import { readQuorumCheckpoint } from '@trimaran/storage/quorum-checkpoint'
import { newHistoryId } from '@trimaran/storage/new-history-id'
import { systemClock } from '@trimaran/runtime/clock'
import { NodeDisk } from '@trimaran/storage/node-disk'
import { loadLevel } from '@trimaran/storage/quorum-store/load-level'
import { systemRandom } from '@trimaran/runtime/random'
import {
  readStore,
  replaceStore,
  storedPartitions,
} from '@trimaran/storage/quorum-store/recovery-files'
import {
  recoverQuorum,
  type SurvivingMetadata,
  readSurvivingMetadata,
  withStoredPartitions,
} from './recover-quorum.ts'
import { mayBeSecured, withLockdown } from './recovery-lockdown.ts'
import { resetStartHistory } from '@trimaran/transport/copy-detection/location-file'
import {
  findSecondaryLogDirs,
  type LogDirConfig,
  type MissingLogDir,
  missingLogDirText,
  readPlacementFile,
  recordedSecondaryPaths,
} from '@trimaran/config/stored-log-dirs'

export type RecoveryNodeConfig = LogDirConfig &
  Pick<ServerConfig, 'dataDirectory' | 'metadataDirectory' | 'nodeAdvertised' | 'properties'>

export interface RecoveryPlan {
  readonly nodeConfig: RecoveryNodeConfig
  readonly identity: DirectoryIdentity
  /** The metadata that the recovered quorum starts with. */
  readonly survivingMetadata: SurvivingMetadata
  /** Why the store cannot be read completely; null if it can. */
  readonly problem: string | null
  /**
   * The highest metadata offset that the node is known to have reached. It exceeds the end offset
   * of the surviving metadata if the store has lost entries.
   */
  readonly knownOffset: Offset
  /** Topics that are recreated or extended from the partition directories on this node. */
  readonly rebuiltTopics: readonly string[]
  /** The metadata is incomplete, so partitions are rebuilt from their directories. */
  readonly isMetadataIncomplete: boolean
  readonly missingLogDirs: readonly MissingLogDir[]
  readonly otherVoters: readonly Voter[]
}

/**
 * Makes no changes. `from` is another node's data or metadata directory, whose log is used instead.
 * @throws ClusterError WRONG_DIRECTORY
 */
export async function planRecovery(
  nodeConfig: RecoveryNodeConfig,
  from?: string,
): Promise<RecoveryPlan> {
  const { dataDirectory } = nodeConfig
  const identity = requireIdentity(nodeConfig)
  const { paths, present, missingLogDirs } = findLogDirs(nodeConfig)
  const source =
    from === undefined ? nodeConfig.metadataDirectory : findMetadataStore(from, identity)
  const { durable, problem } = await readStore(source)
  const storedLog = readSurvivingMetadata(durable)
  const checkpoint = readQuorumCheckpoint(new NodeDisk(dataDirectory), {
    ...identity,
    logDirectory: '.',
  })
  const [checkpointHistory, history] = [checkpoint?.history ?? null, storedLog.history]
  if (checkpointHistory !== null && history !== null && !areRelated(history, checkpointHistory)) {
    throw wrongDirectory(
      `the partitions in ${dataDirectory} belong to quorum history ${checkpointHistory}, but ${source} belongs to ${history}, a quorum that was bootstrapped or recovered separately; recover on a node whose partitions and metadata log come from the same quorum`,
    )
  }
  const knownOffset = Math.max(
    checkpoint?.committedOffset ?? 0,
    ...present.map(each => offsetKnownTo(each, history)),
  )
  const isMetadataIncomplete =
    problem !== null || storedLog.lastEpoch === 0 || storedLog.endOffset < knownOffset
  const stored = isMetadataIncomplete ? allStoredPartitions(paths) : []
  const image =
    stored.length === 0
      ? storedLog.image
      : withStoredPartitions(storedLog.image, {
          brokerId: identity.nodeId,
          stored,
          internalCounts: internalTopicPartitionCounts(new Settings(nodeConfig.properties)),
          // A safe upper bound, because no cluster allocates 1,000 IDs per second.
          nextProducerId: systemClock.wallMs(),
        })
  const sizeBefore = (name: string) =>
    storedLog.image.topicsByName.get(name)?.partitions.length ?? 0
  const { voters, lost } = storedLog.voters
  // The recovery aborts a running `trimaran restore`, which may not have written all ACLs yet.
  const mayLackAcls = isMetadataIncomplete || image.tier?.state === 'restoring'
  return {
    nodeConfig,
    identity,
    survivingMetadata: {
      ...storedLog,
      image:
        mayLackAcls && mayBeSecured(image, nodeConfig.properties) ? withLockdown(image) : image,
      epoch: Math.max(storedLog.epoch, checkpoint?.epoch ?? 0),
      // The other nodes accept only a recovery of the latest history that they know.
      history:
        checkpointHistory !== null && (history === null || descendsFrom(checkpointHistory, history))
          ? checkpointHistory
          : history,
    },
    problem,
    knownOffset,
    isMetadataIncomplete,
    missingLogDirs,
    rebuiltTopics: [...image.topicsByName.values()]
      .filter(({ name, partitions }) => partitions.length > sizeBefore(name))
      .map(({ name }) => name)
      .toSorted(),
    otherVoters: [...voters, ...lost].filter(({ nodeId }) => nodeId !== identity.nodeId),
  }
}

/** A secondary directory knows of later metadata if the first was restored from a backup. */
function offsetKnownTo(directory: { id: string; path: string }, history: string | null): Offset {
  const file = readGenerationFile({ ...directory, disk: new NodeDisk('.') })
  if (file instanceof ClusterError || file.quorumCheckpoint === null) return 0
  const checkpoint = JSON.parse(file.quorumCheckpoint) as QuorumCheckpoint
  return checkpoint.history === history ? checkpoint.committedOffset : 0
}

function requireIdentity({ dataDirectory, metadataDirectory }: RecoveryNodeConfig) {
  for (const path of [dataDirectory, metadataDirectory]) rejectHungDirectory(path)
  const identity = storedIdentity(dataDirectory)
  if (identity !== null) return identity
  throw wrongDirectory(
    `${dataDirectory} is not the data directory of a node: it has no meta.properties`,
  )
}

const areRelated = (a: string, b: string): boolean =>
  a === b || descendsFrom(a, b) || descendsFrom(b, a)

/** If only the first directory is given, the others are looked up where the node last had them. */
function findLogDirs({ dataDirectory, logDirs: given, replacedLogDirIds }: RecoveryNodeConfig) {
  const logDirs = given.length > 1 ? given : [...given, ...recordedSecondaryPaths(dataDirectory)]
  checkPrimaryDirectory({ logDirs, replacedLogDirIds })
  const { present, missing } = findSecondaryLogDirs({ logDirs, replacedLogDirIds })
  return {
    paths: [dataDirectory, ...present.map(({ path }) => path)] as const,
    present,
    missingLogDirs: missing.filter(({ replicaCount }) => replicaCount !== 0),
  }
}

/**
 * Returns the partition directories in all log directories, ordered so that `withStoredPartitions`
 * resolves duplicates correctly. It uses the first of two topics with the same name, so topics
 * listed in the placement file (the record of each replica's log directory) come first. It uses the
 * last of two directories of the same partition, so they are sorted by leader epoch.
 */
function allStoredPartitions(paths: readonly [string, ...string[]]) {
  const placed = new Set(readPlacementFile(paths[0])?.replicas.map(({ topicId }) => topicId))
  return paths
    .flatMap(storedPartitions)
    .toSorted(
      (a, b) =>
        Number(placed.has(b.topicId)) - Number(placed.has(a.topicId)) ||
        a.leaderEpoch - b.leaderEpoch,
    )
}

/** @throws ClusterError DISK_FAILED if the recovery could omit partitions of a missing directory */
export function requireAllLogDirs({
  isMetadataIncomplete,
  missingLogDirs: [missing],
}: RecoveryPlan): void {
  if (!isMetadataIncomplete || missing === undefined) return
  throw new ClusterError(
    'DISK_FAILED',
    `Nothing was changed, because topics must be rebuilt from the partition directories in all log directories. ${missingLogDirText(missing)}`,
  )
}

/**
 * Sorts the best node to recover from first: one that has metadata, then the one whose quorum
 * history takes precedence, then the most up-to-date log.
 */
export function compareRecoveryPlans(
  { survivingMetadata: a }: RecoveryPlan,
  { survivingMetadata: b }: RecoveryPlan,
): number {
  const hasLog = Number(b.lastEpoch > 0) - Number(a.lastEpoch > 0)
  const [first, second] = [a.history ?? legacyHistoryId, b.history ?? legacyHistoryId]
  if (hasLog !== 0) return hasLog
  if (first === second)
    return compareLogs(b, a) || b.image.topicsById.size - a.image.topicsById.size
  return descendsFrom(first, second) || takesPrecedence(first, second) ? -1 : 1
}

/**
 * Returns the directory to which the previous metadata log was moved, or null if there was none.
 * @throws ClusterError WRONG_DIRECTORY if the node is running
 * @throws ClusterError BAD_CONFIG if root runs it, and the node's user does not own the directory
 */
export async function executeRecovery(plan: RecoveryPlan): Promise<string | null> {
  requireAllLogDirs(plan)
  const { nodeConfig, identity, survivingMetadata } = plan
  const { nodeId, directoryId } = identity
  const broker = survivingMetadata.image.brokers.get(nodeId)
  const { host, port } =
    survivingMetadata.voters.voters.find(voter => voter.nodeId === nodeId) ??
    (broker === undefined
      ? nodeConfig.nodeAdvertised
      : { host: broker.nodeHost, port: broker.nodePort })
  const name = newHistoryId({ clock: systemClock, random: systemRandom() })
  const write = recoverQuorum(survivingMetadata, {
    voter: { nodeId, directoryId, host, port },
    name,
  })
  const { dataDirectory, metadataDirectory } = nodeConfig
  const replace = async (path: string): Promise<string | null> => {
    const previous = await replaceStore(path, write, name)
    await resetStartHistory(path, name)
    return previous === null ? null : join(metadataDirectory, basename(previous))
  }
  const owner = findOwner(join(dataDirectory, 'meta.properties'))
  if (owner === null) return replace(metadataDirectory)
  // The node's user may be unable to read this installation.
  await loadLevel()
  return runInOwnedDirectory(metadataDirectory, owner, replace)
}

function findMetadataStore(from: string, localIdentity: DirectoryIdentity): string {
  const sourceIdentity = storedIdentity(from)
  if (sourceIdentity !== null && sourceIdentity.clusterId !== localIdentity.clusterId) {
    throw wrongDirectory(
      `${from} belongs to cluster ${sourceIdentity.clusterId}, but this node belongs to ${localIdentity.clusterId}`,
    )
  }
  const store = [from, join(from, 'quorum')].find(path => existsSync(join(path, 'level')))
  if (store === undefined) throw wrongDirectory(`${from} contains no metadata log`)
  return store
}

const internalTopicPartitionCounts = (settings: Settings): ReadonlyMap<string, number> =>
  new Map([
    [consumerOffsetsTopic, settings.number('offsets.topic.num.partitions')],
    [transactionStateTopic, settings.number('transaction.state.log.num.partitions')],
    [shareGroupStateTopic, settings.number('share.coordinator.state.topic.num.partitions')],
  ])

const wrongDirectory = (message: string): ClusterError =>
  new ClusterError('WRONG_DIRECTORY', message)
