/** Inspects the directories of a Kafka node. Nothing here opens a file for writing. */
import { createHash } from 'node:crypto'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeId, Uuid } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { parseProperties } from '@trimaran/config/properties-file'
import { withReadErrors } from '@trimaran/dump/read-only-file'
import { parsePartitionDirectoryName } from '@trimaran/log/formats'

export const metadataLogDirectoryName = '__cluster_metadata-0'

export interface SourceDirectory {
  /** Absolute, without symbolic links. */
  readonly path: string
  readonly clusterId: string
  readonly nodeId: NodeId
  readonly directoryId: Uuid | undefined
  /** Kafka never upgrades meta.properties, so this stays true after a migration to KRaft. */
  readonly wasFormattedForZookeeper: boolean
}

export interface KafkaNodeFiles extends Pick<SourceDirectory, 'clusterId' | 'nodeId'> {
  readonly directories: readonly SourceDirectory[]
  readonly metadataLogPath: string
}

export const listNames = (path: string): string[] =>
  withReadErrors(path, () => fs.readdirSync(path)).toSorted()

export const statOf = (path: string): fs.Stats | undefined =>
  withReadErrors(path, () => fs.statSync(path, { throwIfNoEntry: false }))

export const readIfPresent = (path: string): Buffer | null =>
  statOf(path) === undefined ? null : withReadErrors(path, () => fs.readFileSync(path))

/** @throws CliError unless the paths are directories of one KRaft node, with its metadata log */
export function openSource(paths: readonly string[]): KafkaNodeFiles {
  // `metadata.log.dir` is often one of `log.dirs`, so a path may be listed twice.
  const distinct = new Set(paths.map(path => withReadErrors(path, () => fs.realpathSync(path))))
  const directories = Array.from(distinct, identifyDirectory)
  const [first] = directories
  if (first === undefined) throw new CliError("List at least one of Kafka's log directories.")
  const { clusterId, nodeId } = first
  const foreign = directories.find(each => each.clusterId !== clusterId || each.nodeId !== nodeId)
  if (foreign !== undefined) {
    throw new CliError(
      `${first.path} belongs to node ${nodeId} of cluster ${clusterId}, but ${foreign.path} belongs to node ${foreign.nodeId} of cluster ${foreign.clusterId}. Import one node at a time.`,
    )
  }
  const [metadataLogPath, second] = directories
    .map(({ path }) => join(path, metadataLogDirectoryName))
    .filter(path => statOf(path) !== undefined)
  if (metadataLogPath === undefined) {
    if (first.wasFormattedForZookeeper) throw zookeeperModeError(first.path)
    throw new CliError(
      `There is no ${metadataLogDirectoryName} in ${[...distinct].join(' or ')}. List all log.dirs and the metadata.log.dir of a Kafka node that has run in KRaft mode.`,
    )
  }
  if (second !== undefined) {
    throw new CliError(
      `Both ${metadataLogPath} and ${second} exist. Move away the one that is not in Kafka's metadata.log.dir.`,
    )
  }
  return { clusterId, nodeId, directories, metadataLogPath }
}

function identifyDirectory(path: string): SourceDirectory {
  const file = join(path, 'meta.properties')
  const content = statOf(path)?.isDirectory() === true ? readIfPresent(file) : null
  if (content === null) {
    throw new CliError(
      `${path} is not a Kafka log directory: it has no meta.properties. Check the path, and that its volume is mounted.`,
    )
  }
  const stored = parseProperties(content.toString())
  const wasFormattedForZookeeper = stored.get('version') !== '1' && stored.has('broker.id')
  const idKey = wasFormattedForZookeeper ? 'broker.id' : 'node.id'
  const [clusterId, nodeId = ''] = [stored.get('cluster.id'), stored.get(idKey)]
  if (clusterId === undefined && wasFormattedForZookeeper) throw zookeeperModeError(path)
  if (clusterId === undefined || !/^\d+$/.test(nodeId))
    throw new CliError(`${file} is corrupt: it needs a cluster.id and a ${idKey}. Restore them.`)
  const directoryId = stored.get('directory.id')
  return { path, clusterId, nodeId: Number(nodeId), directoryId, wasFormattedForZookeeper }
}

const zookeeperModeError = (path: string): CliError =>
  new CliError(
    `${path} belongs to a broker that keeps its metadata in ZooKeeper. Migrate the cluster to KRaft first, or copy its topics with MirrorMaker 2. If it is already migrated, list all its log.dirs and its metadata.log.dir.`,
  )

/** An idle Kafka controller appends a record every 500 ms (`metadata.max.idle.interval.ms`). */
const idleAppendWaitMs = 1200

/**
 * Kafka locks `.lock` while it runs, and deletes the file on a clean shutdown. Testing the lock
 * would need write access, so it is looked up in /proc/locks. That does not show the locks of other
 * containers or hosts, where a growing metadata log reveals the process instead.
 */
export async function isKafkaRunning({
  directories,
  metadataLogPath,
}: KafkaNodeFiles): Promise<boolean> {
  const lockFiles = directories.map(({ path }) => join(path, '.lock')).filter(fs.existsSync)
  if (lockFiles.length === 0) return false
  const locks = readIfPresent('/proc/locks')?.toString() ?? ''
  if (lockFiles.some(path => locks.includes(` ${lockIdOf(path)} `))) return true
  const before = describeFiles(metadataLogPath)
  await sleep(idleAppendWaitMs)
  return describeFiles(metadataLogPath) !== before
}

/** Returns `MAJOR:MINOR:INODE`, as /proc/locks identifies a file. */
function lockIdOf(path: string): string {
  const { dev, ino } = withReadErrors(path, () => fs.statSync(path, { bigint: true }))
  const device = [(dev >> 8n) & 0xfffn, (dev & 0xffn) | ((dev >> 12n) & 0xfff00n)]
  return [...device.map(deviceNumber => deviceNumber.toString(16).padStart(2, '0')), ino].join(':')
}

const describeFiles = (directory: string): string =>
  listNames(directory)
    .map(name => {
      const stats = statOf(join(directory, name))
      return `${name} ${stats?.size} ${stats?.mtimeMs}`
    })
    .join('\n')

/** Returns a digest of the names, sizes and modification times of Kafka's files. */
export function fingerprintOf({ directories }: KafkaNodeFiles): string {
  const hash = createHash('sha256')
  for (const { path } of directories) {
    hash.update(describeFiles(path))
    for (const name of listNames(path)) {
      const directory = join(path, name)
      if (parsePartitionDirectoryName(name) !== null && statOf(directory)?.isDirectory() === true)
        hash.update(describeFiles(directory))
    }
  }
  return hash.digest('hex')
}
