/**
 * Finds stray directories (`*-stray`), which hold quarantined records: log segments that a node
 * moved aside instead of deleting them. The nodes may be running.
 */
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { LocalNodes } from '@trimaran/local-cluster/processes/local-nodes'
import { listLogDirsOfNode, nodeDirectory } from '@trimaran/local-cluster/processes/state'
import { ClusterError, dataLossReportWindowMs } from '@trimaran/common'
import { UsageError } from '@trimaran/common/tool'
import {
  draftMetadataFileName,
  formatStrayMetadata,
  parseSegmentFileName,
  parseStrayName,
  parseStrayMetadata,
  type StrayMetadata,
  strayMetadataFileName,
} from '@trimaran/log/formats'
import { withReadErrors } from '@trimaran/dump/read-only-file'
import { rejectHungDirectory } from '@trimaran/config/log-dirs'
import { recordedSecondaryPaths } from '@trimaran/config/stored-log-dirs'
import { printWarning } from '@trimaran/terminal/output'
import { renamePathSync } from '@trimaran/runtime/platform/busy-files'
import { quoteArgument } from '@trimaran/runtime/platform/quote-argument'
import { requireLocalNodes } from '../find-cluster.ts'
import type { ClusterCommandOptions } from '../program/options.ts'

export interface StrayDirectory {
  readonly path: string
  /** The contents of the directory's `stray.json`. */
  readonly metadata: StrayMetadata
  /** The segment paths, in offset order. */
  readonly segments: readonly string[]
  /** True if the user specified this directory itself rather than its data directory. */
  readonly isExplicitPath: boolean
}

/**
 * True for a directory that was quarantined because a new partition needed its name. Its metadata
 * file describes the new, empty partition, so the origin of the records is unknown.
 */
export const hasUnknownOrigin = ({ reason, firstOffset, endOffset }: StrayMetadata): boolean =>
  reason === 'replaced' && endOffset !== null && endOffset === firstOffset

export interface FindOptions extends ClusterCommandOptions {
  readonly topic?: string
}

export interface FoundStrays {
  readonly directories: readonly StrayDirectory[]
  /** Null if paths were specified. */
  readonly cluster: LocalNodes | null
}

export async function findStrays(
  paths: readonly string[],
  options: FindOptions,
): Promise<FoundStrays> {
  const containerHint = (): string =>
    'Run the command in a container, on its data directory: docker exec -it trimaran-1 trimaran strays list /var/lib/trimaran'
  const cluster = paths.length > 0 ? null : await requireLocalNodes(options.dir, containerHint)
  const found =
    cluster === null
      ? paths.flatMap(straysAt)
      : [
          ...cluster.nodes.map(({ id }) => nodeDirectory(cluster.directory, id)),
          ...removedNodeDirectories(cluster.directory),
        ].flatMap(straysOfNode)
  warnAboutOtherLogDirs(paths)
  const byPath = new Map(found.map(each => [resolve(each.path), each]))
  const { topic } = options
  const directories = [...byPath.values()].filter(
    ({ metadata }) => (topic ?? metadata.topic) === metadata.topic,
  )
  return { directories, cluster }
}

/**
 * Warns if a node has log directories other than the given `paths`. Those directories are not
 * searched automatically, because `strays delete` must only affect the paths that it is given.
 */
function warnAboutOtherLogDirs(paths: readonly string[]): void {
  const requestedPaths = new Set(paths.map(path => resolve(path)))
  for (const path of paths) {
    try {
      const others = recordedSecondaryPaths(path).filter(each => !requestedPaths.has(each))
      if (others.length > 0)
        printWarning(
          `The node has more log directories. To include them, add: ${others.map(quoteArgument).join(' ')}`,
        )
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      printWarning(`The node may have more log directories: ${error.message}`)
    }
  }
}

export const removedNodePrefix = 'removed-node-'

/** Returns the directories of nodes that `cluster remove` has kept. */
export const removedNodeDirectories = (clusterDirectory: string): string[] =>
  readdirSync(clusterDirectory)
    .filter(name => new RegExp(`^${removedNodePrefix}\\d+-\\d+$`).test(name))
    .map(name => join(clusterDirectory, name))

/** `nodePath` is the directory of a local node. Its log directories may be missing. */
export function straysOfNode(nodePath: string): StrayDirectory[] {
  return withReadErrors(nodePath, () => listLogDirsOfNode(nodePath)).flatMap(logDir => {
    const names = withReadErrors(logDir, () => readdirSync(logDir)).toSorted()
    return names.flatMap(name => readStray(join(logDir, name), false))
  })
}

function straysAt(path: string): StrayDirectory[] {
  rejectHungDirectory(path)
  if (!withReadErrors(path, () => statSync(path)).isDirectory())
    throw new UsageError(`${path} is a file. Specify a *-stray directory or a data directory.`)
  if (parseStrayName(basename(resolve(path))) !== null) return readStray(path, true)
  const names = withReadErrors(path, () => readdirSync(path)).toSorted()
  const strays = names.filter(name => parseStrayName(name) !== null)
  if (strays.length === 0 && !names.includes('meta.properties'))
    throw new UsageError(`${path} is neither a *-stray directory nor the data directory of a node.`)
  return strays.flatMap(name => readStray(join(path, name), false))
}

/** Skips a directory that has no records or that its node is still writing. */
function readStray(path: string, isExplicitPath: boolean): StrayDirectory[] {
  const parsedName = parseStrayName(basename(resolve(path)))
  if (parsedName === null || statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true)
    return []
  const names = withReadErrors(path, () => readdirSync(path)).toSorted()
  const segments = names
    .filter(name => parseSegmentFileName(name)?.kind === 'log')
    .map(name => join(path, name))
  const sizeBytes = segments.reduce(
    (sum, each) => sum + withReadErrors(each, () => statSync(each)).size,
    0,
  )
  if (sizeBytes === 0 || names.includes(draftMetadataFileName)) return []
  const metadataPath = join(path, strayMetadataFileName)
  const bytes = existsSync(metadataPath)
    ? withReadErrors(metadataPath, () => readFileSync(metadataPath))
    : null
  return [
    {
      path,
      segments,
      isExplicitPath,
      metadata: parseStrayMetadata(bytes, { ...parsedName, sizeBytes }),
    },
  ]
}

/** Returns the cluster id of the enclosing data directory, or null if there is none. */
export function readClusterId({ path }: StrayDirectory): string | null {
  const file = join(dirname(resolve(path)), 'meta.properties')
  if (!existsSync(file)) return null
  return (
    /^cluster\.id=(.+)$/m.exec(withReadErrors(file, () => readFileSync(file, 'utf8')))?.[1] ?? null
  )
}

/**
 * Records the restore in `stray.json`. The node then stops reporting the directory as data loss,
 * and deletes it later. Until then, a faulty restore can be repeated.
 */
export function markRestored({ path, metadata }: StrayDirectory): void {
  const file = join(path, strayMetadataFileName)
  writeFileSync(`${file}.new`, formatStrayMetadata({ ...metadata, restoredAtMs: Date.now() }))
  renamePathSync(`${file}.new`, file)
}

/** Nodes check their stray directories every second. */
const statusUpdateTimeoutMs = 5000
const pollIntervalMs = 100

/**
 * Waits until the running nodes stop reporting these directories, so that the next `cluster status`
 * is accurate.
 */
export async function waitForStrayStatusUpdate(
  { cluster }: FoundStrays,
  directories: readonly StrayDirectory[],
): Promise<void> {
  if (cluster === null) return
  const paths = new Set(directories.map(({ path }) => resolve(path)))
  const deadlineMs = performance.now() + statusUpdateTimeoutMs
  while (performance.now() < deadlineMs) {
    const strays = (await cluster.observe()).flatMap(({ status }) => status?.strays ?? [])
    // A `tail` directory holds records truncated from the end of a log. After the reporting window
    // it no longer affects the health status and is polled only once a minute, so do not wait for
    // it.
    const reportedStrays = strays.filter(
      ({ isLoss, reason, restoredAtMs, setAsideAtMs }) =>
        isLoss ||
        (reason === 'tail' &&
          restoredAtMs === null &&
          Date.now() - (setAsideAtMs ?? 0) < dataLossReportWindowMs),
    )
    if (!reportedStrays.some(({ path }) => paths.has(resolve(path)))) return
    await sleep(pollIntervalMs)
  }
}
