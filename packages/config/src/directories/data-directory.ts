/**
 * Reads and writes meta.properties, which identifies a log directory. The first entry of `log.dirs`
 * is the primary directory, and all others are secondary directories.
 */
import * as fs from 'node:fs'
import { join } from 'node:path'
import { ClusterError, type NodeId, type Random, randomUuid, type Uuid } from '@trimaran/common'
import { createPrivateDirectory } from '@trimaran/runtime/platform/private-files'
import type { BlockingFs } from '@trimaran/storage/blocking-fs'
import { diskError } from '@trimaran/storage/disk-errors'
import { NodeDisk } from '@trimaran/storage/node-disk'
import { TimedFs } from '@trimaran/storage/timed-fs'
import { defaultLogDirTimeoutMs } from './log-dirs.ts'
import { parseProperties } from '../sources/properties-file.ts'

export interface DirectoryIdentity {
  readonly clusterId: string
  readonly nodeId: NodeId
  /** A wiped disk gets a new directory id, so the node counts as a different voter (KIP-853). */
  readonly directoryId: Uuid
}

/**
 * How a broker with `zookeeper.connect` entered its cluster: it bootstrapped the cluster alone
 * (`alone`), bootstrapped it while other brokers waited (`founder`), or joined it (`joiner`). A
 * joiner never bootstraps a quorum, even if its log is still empty. These values are stored.
 */
const discoveryRoles = ['alone', 'founder', 'joiner'] as const
export type DiscoveryRole = (typeof discoveryRoles)[number]
const discoveryRoleKey = 'zookeeper.role'

/** The file has the format of Kafka's meta.properties, version 1. */
export const identityFile = 'meta.properties'
/** Marks a secondary log directory, and names the primary directory that lists its replicas. */
export const primaryDirectoryIdKey = 'primary.directory.id'
/**
 * Set in the secondaries while the first directory is in use although `replaced.log.dir.ids` lists
 * it. The cluster knows its id, which cannot change, so its replacement needs this value instead.
 */
const replacementIdKey = 'primary.replacement.id'
/**
 * Lists a primary directory's secondaries. The file then has version 2, so that earlier releases
 * reject it instead of recreating the replicas of those directories empty.
 */
const secondaryDirectoryIdsKey = 'secondary.directory.ids'

/**
 * Reads the node and cluster ids from meta.properties, or writes them on first startup. Throws
 * WRONG_DIRECTORY if the directory belongs to another node or cluster.
 */
export function formatOrVerifyDirectory(
  directory: string,
  expected: { readonly clusterId: string | null; readonly nodeId: NodeId },
  random: Random,
  role: DiscoveryRole | null = null,
): DirectoryIdentity {
  rejectKafkaDataDirectory(directory)
  const path = join(directory, identityFile)
  const stored = readIdentity(path)
  const newUuid = (): Uuid => randomUuid(random)
  if (stored !== null) checkOwner(path, stored, expected)
  const identity: DirectoryIdentity = {
    clusterId: stored?.get('cluster.id') ?? expected.clusterId ?? newUuid(),
    nodeId: expected.nodeId,
    directoryId: stored?.get('directory.id') ?? newUuid(),
  }
  const isComplete =
    stored?.has('directory.id') === true && (role === null || stored.has(discoveryRoleKey))
  if (!isComplete)
    writeIdentity(directory, identity, primaryLines(role, storedSecondaryIds(directory)))
  return identity
}

interface SecondaryIdentity extends DirectoryIdentity {
  /** Null if this is the node's former first directory, which was replaced. */
  readonly primaryId: Uuid | null
  /** The entry of `replaced.log.dir.ids` that declares the first directory replaced. */
  readonly replacementId: string | null
}

interface SecondaryOptions {
  /** `replaced.log.dir.ids` */
  readonly replacedIds?: readonly string[]
  readonly calls?: BlockingFs
}

/**
 * Reads the identity of a log directory after the first. Returns null if it is unformatted, or the
 * error if it is unreadable.
 * @throws ClusterError WRONG_DIRECTORY if it is not a secondary directory of this node
 */
export function readSecondaryIdentity(
  directory: string,
  primary: DirectoryIdentity | null,
  { replacedIds = [], calls = fs }: SecondaryOptions = {},
): SecondaryIdentity | ClusterError | null {
  const path = join(directory, identityFile)
  try {
    rejectKafkaDataDirectory(directory, calls)
    const [stored, identity] = [readIdentity(path, calls), storedIdentity(directory, calls)]
    if (stored === null) return null
    if (identity === null) return new ClusterError('CORRUPT', `${path} is incomplete`)
    if (primary !== null) checkOwner(path, stored, primary)
    const { nodeId, directoryId } = identity
    const primaryId = stored.get(primaryDirectoryIdKey) ?? null
    const hasSuccessor = primary !== null && primary.directoryId !== directoryId
    if (primaryId !== null || (hasSuccessor && replacedIds.includes(directoryId)))
      return { ...identity, primaryId, replacementId: stored.get(replacementIdKey) ?? primaryId }
    throw new ClusterError(
      'WRONG_DIRECTORY',
      `${directory} is the first log directory of node ${nodeId}; check the mount points, and ` +
        "list it first in that node's log.dirs" +
        (hasSuccessor
          ? ` or, if it has been replaced, set replaced.log.dir.ids=${directoryId}`
          : ''),
    )
  } catch (error) {
    if (error instanceof ClusterError && error.code !== 'WRONG_DIRECTORY') return error
    throw error
  }
}

export const storedSecondaryIds = (directory: string): Uuid[] =>
  readIdentity(join(directory, identityFile))?.get(secondaryDirectoryIdsKey)?.split(',') ?? []

export function storeSecondaryIds(
  directory: string,
  primary: DirectoryIdentity,
  ids: readonly Uuid[],
): void {
  if (storedSecondaryIds(directory).join() !== ids.join())
    writeIdentity(directory, primary, primaryLines(storedDiscoveryRole(directory), ids))
}

/** Returns the lines of meta.properties that only the first log directory has. */
const primaryLines = (role: DiscoveryRole | null, secondaryIds: readonly Uuid[]): string[] => [
  ...(role === null ? [] : [`${discoveryRoleKey}=${role}`]),
  ...(secondaryIds.length === 0 ? [] : [`${secondaryDirectoryIdsKey}=${secondaryIds.join()}`]),
]

/**
 * Formats a log directory after the first, if necessary, and returns its id. An entry of
 * `replaced.log.dir.ids` must not apply to a directory that is used again, or a later start would
 * take its empty mount point for a new disk. Such a directory therefore gets a new id.
 */
export function formatOrVerifySecondaryDirectory(
  directory: string,
  primary: DirectoryIdentity,
  random: Random,
  options: SecondaryOptions = {},
): Uuid {
  const { replacedIds = [], calls } = options
  const stored = readSecondaryIdentity(directory, primary, options)
  if (stored instanceof ClusterError) throw stored
  const isNew = stored === null || replacedIds.includes(stored.directoryId)
  const directoryId = isNew ? randomUuid(random) : stored.directoryId
  let replacementId = primary.directoryId
  for (let use = 2; replacedIds.includes(replacementId); use++)
    replacementId = `${primary.directoryId}.${use}`
  const lines = [`${primaryDirectoryIdKey}=${primary.directoryId}`]
  if (replacementId !== primary.directoryId) lines.push(`${replacementIdKey}=${replacementId}`)
  if (isNew || stored.replacementId !== replacementId)
    writeIdentity(directory, { ...primary, directoryId }, lines, calls)
  return directoryId
}

/**
 * Checks that the first log directory is the one that the others belong to, before it is
 * formatted. Returns their cluster id, if any.
 * @throws ClusterError WRONG_DIRECTORY
 */
export function checkPrimaryDirectory(config: {
  readonly logDirs: readonly string[]
  readonly replacedLogDirIds: readonly Uuid[]
  readonly logDirTimeoutMs?: number
}): string | null {
  const { replacedLogDirIds: replacedIds, logDirTimeoutMs = defaultLogDirTimeoutMs } = config
  const [first = '', ...others] = config.logDirs
  const primary = storedIdentity(first)
  let clusterId = null
  for (const directory of others) {
    const { calls } = new TimedFs(directory, logDirTimeoutMs)
    const stored = readSecondaryIdentity(directory, primary, { replacedIds, calls })
    if (stored === null || stored instanceof ClusterError) continue
    const { primaryId, replacementId, nodeId } = stored
    if (replacementId === null) continue
    if (primaryId !== primary?.directoryId && !replacedIds.includes(replacementId))
      throw new ClusterError(
        'WRONG_DIRECTORY',
        `${directory} belongs to node ${nodeId}, whose first log directory is not at ${first}; ` +
          `mount it there or, if its data is gone, set replaced.log.dir.ids=${replacementId}; ` +
          'if it held the only copy of the metadata, then start the node and run trimaran quorum ' +
          'recover (docs/operate/log-directories.md)',
      )
    clusterId = stored.clusterId
  }
  if (readIdentity(join(first, identityFile))?.has(primaryDirectoryIdKey) === true)
    throw new ClusterError(
      'WRONG_DIRECTORY',
      `${first} is not this node's first log directory; check the mount points, and list the ` +
        'original first directory or its empty replacement first in log.dirs',
    )
  return clusterId
}

/** Every directory that Kafka has formatted for KRaft contains at least one of these. */
const kafkaMarkerFiles = ['__cluster_metadata-0', 'bootstrap.checkpoint']

/**
 * Throws WRONG_DIRECTORY for an Apache Kafka data directory, before modifying anything. The segment
 * format is the same, but Trimaran does not read Kafka's metadata log or checkpoints. All topics
 * would appear to be deleted, and their directories would be quarantined as stray logs.
 */
export function rejectKafkaDataDirectory(directory: string, calls: BlockingFs = fs): void {
  const disk = new NodeDisk(directory, undefined, calls)
  const markerFile = kafkaMarkerFiles.find(name => disk.exists(name))
  const hasBrokerId =
    markerFile === undefined && readIdentity(join(directory, identityFile), calls)?.has('broker.id')
  if (markerFile === undefined && hasBrokerId !== true) return
  throw new ClusterError(
    'WRONG_DIRECTORY',
    `${directory} holds data of Apache Kafka, which Trimaran cannot open and has not modified; ` +
      'copy it to an empty directory with trimaran import, or run that again if this is the target of an unfinished import (docs/deploy/migration.md)',
  )
}

/** Returns null if the directory has no meta.properties yet. */
export const storedClusterId = (directory: string): string | null =>
  readIdentity(join(directory, identityFile))?.get('cluster.id') ?? null

export function storedDiscoveryRole(directory: string): DiscoveryRole | null {
  const role = readIdentity(join(directory, identityFile))?.get(discoveryRoleKey)
  return discoveryRoles.find(known => known === role) ?? null
}

/** Returns null unless a node has claimed the directory. */
export function storedIdentity(
  directory: string,
  calls: BlockingFs = fs,
): DirectoryIdentity | null {
  const stored = readIdentity(join(directory, identityFile), calls)
  const [clusterId, nodeId, directoryId] = ['cluster.id', 'node.id', 'directory.id'].map(key =>
    stored?.get(key),
  )
  if (clusterId === undefined || nodeId === undefined || directoryId === undefined) return null
  return { clusterId, nodeId: Number(nodeId), directoryId }
}

function readIdentity(path: string, calls: BlockingFs = fs): Map<string, string> | null {
  try {
    return parseProperties(calls.readFileSync(path).toString())
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null
    throw diskError('read', path, error)
  }
}

function checkOwner(
  path: string,
  stored: ReadonlyMap<string, string>,
  expected: { readonly clusterId: string | null; readonly nodeId: NodeId },
): void {
  const reject = (problem: string): never => {
    throw new ClusterError(
      'WRONG_DIRECTORY',
      `${path}: ${problem}; give this node its own log.dirs`,
    )
  }
  const version = stored.has(secondaryDirectoryIdsKey) ? '2' : '1'
  if (stored.get('version') !== version) {
    reject(
      `expected version ${version}, but the version is ${stored.get('version') ?? 'missing'}: the file is corrupt`,
    )
  }
  if (stored.get('node.id') !== String(expected.nodeId)) {
    reject(
      `the data belongs to node ${stored.get('node.id') ?? '?'}, but this is node ${expected.nodeId}`,
    )
  }
  const clusterId = stored.get('cluster.id')
  if (clusterId === undefined) reject('cluster.id is missing')
  if (expected.clusterId !== null && clusterId !== expected.clusterId) {
    reject(
      `the data belongs to cluster ${clusterId ?? '?'}, but this node is configured for ${expected.clusterId}`,
    )
  }
}

export function writeIdentity(
  directory: string,
  { clusterId, nodeId, directoryId }: DirectoryIdentity,
  extraLines: readonly string[],
  calls: BlockingFs = fs,
): void {
  createPrivateDirectory(directory, calls)
  const lines = [
    '#',
    `version=${extraLines.some(line => line.startsWith(secondaryDirectoryIdsKey)) ? 2 : 1}`,
    `cluster.id=${clusterId}`,
    `node.id=${nodeId}`,
    `directory.id=${directoryId}`,
    ...extraLines,
    '',
  ]
  new NodeDisk(directory, undefined, calls).writeFileAtomic(
    identityFile,
    Buffer.from(lines.join('\n')),
  )
}
