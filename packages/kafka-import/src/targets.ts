/** Checks the directories that an import writes to, and assigns the partitions to them. */
import * as fs from 'node:fs'
import { dirname, join, resolve, sep } from 'node:path'
import { must } from '@trimaran/common'
import { formatBytes } from '@trimaran/common/format'
import { CliError } from '@trimaran/common/tool'
import { identityFile } from '@trimaran/config/data-directory'
import { canonicalPath } from '@trimaran/config/log-dirs'
import { withReadErrors } from '@trimaran/dump/read-only-file'
import * as names from '@trimaran/log/directory/file-names'
import { planError, type PlanIssue, planWarning } from '@trimaran/metadata/migration/plan-issues'
import { identifyVolume } from '@trimaran/storage/mounts'
import { quorumCheckpointFileName } from '@trimaran/storage/quorum-checkpoint-name'
import { quorumStoreFileNames } from '@trimaran/storage/quorum-store/recovery-files'
import { measureVolume } from '@trimaran/storage/volume-size'
import { checkpointFileNames, type PartitionDirectory } from './partition-directories.ts'
import { listNames, type KafkaNodeFiles, statOf } from './source.ts'
import { markerFileName, ownDirectoryKey, readMarker } from './unfinished-marker.ts'

export const lockDirectoryName = '.lock'

export interface Targets {
  readonly logDirs: readonly string[]
  readonly metadataDirectory: string
}

const existingAncestor = (path: string): string =>
  fs.existsSync(path) ? path : existingAncestor(dirname(path))

const contains = (outer: string, inner: string): boolean =>
  join(inner, sep).startsWith(join(outer, sep))

/** Returns the log directories, and the metadata directory unless it is inside one of them. */
export const targetRoots = ({ logDirs, metadataDirectory }: Targets): readonly string[] =>
  logDirs.some(path => contains(path, metadataDirectory))
    ? logDirs
    : [...logDirs, metadataDirectory]

/** @throws CliError if a directory overlaps the source or another target, or is not writable */
export function resolveTargets(given: Targets, source: KafkaNodeFiles): Targets {
  const targets = {
    logDirs: given.logDirs.map(path => canonicalPath(resolve(path))),
    metadataDirectory: canonicalPath(resolve(given.metadataDirectory)),
  }
  const roots = targetRoots(targets)
  for (const [index, path] of roots.entries()) {
    const overlaps = (other: string): boolean => contains(other, path) || contains(path, other)
    const key = index < targets.logDirs.length ? 'log.dirs' : 'metadata.log.dir'
    const overlappedSource = source.directories.find(directory => overlaps(directory.path))
    if (overlappedSource !== undefined) {
      throw new CliError(
        `The target ${path} overlaps Kafka's directory ${overlappedSource.path}, which must stay unchanged. Set ${key} to a new directory, in the file or with -o ${key}=PATH.`,
      )
    }
    const earlier = roots.slice(0, index).find(overlaps)
    if (earlier !== undefined)
      throw new CliError(`The targets ${earlier} and ${path} overlap. Change ${key}.`)
    requireWritable(path, key)
  }
  return targets
}

function requireWritable(path: string, key: string): void {
  const existing = existingAncestor(path)
  const unusable = (problem: string): CliError =>
    new CliError(
      `The target ${path} cannot be used: ${existing} ${problem}. Fix that path, or set ${key} to another directory.`,
    )
  if (statOf(existing)?.isDirectory() !== true) throw unusable('is not a directory')
  try {
    fs.accessSync(existing, fs.constants.W_OK | fs.constants.X_OK)
  } catch (error) {
    throw unusable(`is not writable (${(error as NodeJS.ErrnoException).code})`)
  }
}

const ignoredNames = ['lost+found', lockDirectoryName, `${markerFileName}.tmp`]
const writtenNames = [
  ...checkpointFileNames,
  ...quorumStoreFileNames,
  names.cleanShutdownFileName,
  names.placementFileName,
  identityFile,
  quorumCheckpointFileName,
]

/**
 * Returns the paths that an interrupted import has left in the targets.
 * @throws CliError if a target has any other content
 */
export function findLeftovers(targets: Targets): string[] {
  const roots = targetRoots(targets)
  const primaryMarker = readMarker(must(roots[0], 'there is no log directory'))
  return roots.flatMap(root => {
    const own = readMarker(root).get(ownDirectoryKey)
    const planned = own ?? primaryMarker.get(root)
    const partitionDirectories = new Set(planned?.map(name => join(root, name)))
    const visit = (directory: string): string[] =>
      (statOf(directory) === undefined ? [] : listNames(directory)).flatMap(name => {
        const path = join(directory, name)
        if (ignoredNames.includes(name) || (own !== undefined && name === markerFileName)) return []
        if (contains(path, targets.metadataDirectory)) return visit(path)
        const isWritten =
          partitionDirectories.has(path) || writtenNames.includes(name.replace(/\.tmp$/, ''))
        if (planned !== undefined && isWritten) return [path]
        throw new CliError(
          `The target ${directory} is not empty: it contains ${name}. If this node was already imported, do not import it again. Otherwise use empty directories.`,
        )
      })
    return visit(root)
  })
}

/** Targets on the same file system share one of these. */
interface Volume {
  freeBytes: number
  /** The ZFS pool, if any. */
  readonly pool: string | null
}

/** A target log directory, and the partitions that are copied to it. */
export interface LogDirAssignment {
  readonly path: string
  readonly partitionDirectories: PartitionDirectory[]
  sizeBytes: number
}

/** For the metadata (a snapshot and about 20 MiB of log) and the node's first start. */
const headroomBytes = 64 * 2 ** 20
/** Indexes take 20 bytes per 4 KiB of records, and a partition's small files about eight blocks. */
const spaceFor = ({ sizeBytes }: PartitionDirectory): number => sizeBytes * 1.005 + 32 * 1024

function sizeOfTree(path: string): number {
  const stats = withReadErrors(path, () => fs.lstatSync(path))
  if (!stats.isDirectory()) return stats.size
  return listNames(path).reduce((sum, name) => sum + sizeOfTree(join(path, name)), 0)
}

/** Returns the volume of each log directory. Leftovers count as free, since they are removed. */
export async function measureVolumes(
  logDirs: readonly string[],
  leftovers: readonly string[],
): Promise<Map<string, Volume>> {
  const byDevice = new Map<number, Volume>()
  const volumeOf = async (path: string): Promise<Volume> => {
    const existing = existingAncestor(path)
    const { device, pool } = identifyVolume(fs.realpathSync(existing), fs.statSync(existing).dev)
    const { usableBytes } = await measureVolume(existing)
    const volume = byDevice.get(device) ?? { freeBytes: usableBytes - headroomBytes, pool }
    byDevice.set(device, volume)
    return volume
  }
  for (const path of leftovers) (await volumeOf(path)).freeBytes += sizeOfTree(path)
  const volumes = new Map<string, Volume>()
  for (const path of logDirs) volumes.set(path, await volumeOf(path))
  return volumes
}

/** Places the largest partitions first, each in the least used directory that has space for it. */
export function assignPartitionsToLogDirs(
  partitionDirectories: readonly PartitionDirectory[],
  volumes: ReadonlyMap<string, Volume>,
  issues: PlanIssue[],
): LogDirAssignment[] {
  const placements = Array.from(volumes.keys(), (path): LogDirAssignment => ({
    path,
    partitionDirectories: [],
    sizeBytes: 0,
  }))
  const volumeOf = ({ path }: LogDirAssignment): Volume =>
    must(volumes.get(path), 'unknown directory')
  for (const partition of partitionDirectories.toSorted((a, b) => b.sizeBytes - a.sizeBytes)) {
    const ranked = placements.toSorted((a, b) => a.sizeBytes - b.sizeBytes)
    const fitting = ranked.find(each => volumeOf(each).freeBytes >= spaceFor(partition))
    const target = must(fitting ?? ranked[0], 'there is no log directory')
    target.partitionDirectories.push(partition)
    target.sizeBytes += partition.sizeBytes
    volumeOf(target).freeBytes -= spaceFor(partition)
  }
  for (const [{ freeBytes }, sharing] of Map.groupBy(placements, volumeOf)) {
    if (freeBytes >= 0) continue
    const paths = sharing.map(({ path }) => path).join(', ')
    const message = `Not enough space in ${paths}. Free another ${formatBytes(-freeBytes)}, or use a larger volume.`
    issues.push(planError(message))
  }
  for (const [pool, sharing] of Map.groupBy(placements, each => volumeOf(each).pool))
    if (pool !== null) issues.push(...checkPool(pool, Map.groupBy(sharing, volumeOf)))
  return placements
}

/**
 * Only warns, because a dataset with a quota reports less than its pool has, and `statfs` does not
 * show whether it has one.
 */
function checkPool(pool: string, datasets: ReadonlyMap<Volume, LogDirAssignment[]>): PlanIssue[] {
  let neededBytes = 0
  let poolFreeBytes = 0
  for (const [{ freeBytes }, placements] of datasets) {
    const partitions = placements.flatMap(each => each.partitionDirectories)
    const bytes = partitions.reduce((sum, each) => sum + spaceFor(each), 0)
    neededBytes += bytes
    poolFreeBytes = Math.max(poolFreeBytes, freeBytes + bytes)
  }
  if (datasets.size < 2 || neededBytes <= poolFreeBytes) return []
  const message =
    `Several log directories share the ZFS pool ${pool}, and need ` +
    `${formatBytes(neededBytes)} together. Check with zfs list that it has that space.`
  return [planWarning(message)]
}
