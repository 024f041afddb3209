import { realpathSync } from 'node:fs'
import { basename, dirname, join, resolve, sep } from 'node:path'
import { ClusterError } from '@trimaran/common'
import { TimedFs } from '@trimaran/storage/timed-fs'
import { splitList } from '../network/listeners.ts'
import { badConfig, type ConfigNotice } from '../notices.ts'

/**
 * The maximum number of log directories. Each needs threads, and a useful share of the node's
 * memory and file descriptors.
 */
export const logDirCountMax = 32

/** The default of `replica.lag.time.max.ms`, for callers without a node's configuration. */
export const defaultLogDirTimeoutMs = 30_000

/**
 * Call this before work on a directory that has no timeout of its own.
 * @throws ClusterError DISK_FAILED if the directory is hung
 */
export function rejectHungDirectory(path: string, timeoutMs = defaultLogDirTimeoutMs): void {
  const { calls } = new TimedFs(resolve(path), timeoutMs)
  try {
    calls.statSync(path)
    calls.readdirSync(path)
    calls.readFileSync(join(path, 'meta.properties'))
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException
    // The work itself reports any other error.
    if (code === 'ETIMEDOUT')
      throw new ClusterError('DISK_FAILED', `${message}; repair or unmount its volume`, { cause })
  }
}

/** Resolves the symbolic links in the part of the path that can be read. */
export function canonicalPath(path: string, timeoutMs = Infinity): string {
  try {
    return timeoutMs === Infinity
      ? realpathSync(path)
      : new TimedFs(path, timeoutMs).calls.realpathSync(path)
  } catch (error) {
    // Opening the directory reports the error.
    if ((error as NodeJS.ErrnoException).code === 'ETIMEDOUT' || dirname(path) === path) return path
    return join(canonicalPath(dirname(path), timeoutMs), basename(path))
  }
}

/**
 * Returns the absolute paths of `log.dirs`. As in Kafka, a repeated entry counts once.
 * @throws ClusterError BAD_CONFIG if two directories overlap, or DISK_FAILED if the first of
 * several is hung
 */
export function resolveLogDirs(
  entries: readonly string[],
  metadataDirectory: string,
  timeoutMs = defaultLogDirTimeoutMs,
): string[] {
  const paths = [...new Set(entries.map(entry => resolve(entry)))]
  if (paths.length === 1) return paths
  if (paths.length > logDirCountMax)
    throw badConfig(`log.dirs lists ${paths.length} directories; list at most ${logDirCountMax}`)
  for (const path of [...paths.slice(0, 1), metadataDirectory]) rejectHungDirectory(path, timeoutMs)
  const prefixes = paths.map(path => join(canonicalPath(path, timeoutMs), sep))
  const metadata = join(canonicalPath(resolve(metadataDirectory)), sep)
  for (const [index, prefix] of prefixes.entries()) {
    const nestedIndex = prefixes.findIndex(
      (other, otherIndex) => otherIndex !== index && other.startsWith(prefix),
    )
    if (nestedIndex >= 0) {
      const relation = prefixes[nestedIndex] === prefix ? 'the same directory as' : 'inside'
      throw badConfig(
        `log.dirs: ${paths[nestedIndex]} is ${relation} ${paths[index]}; list separate directories`,
      )
    }
    if (index > 0 && metadata.startsWith(prefix))
      throw badConfig(
        `metadata.log.dir is in ${paths[index]}, so the node cannot survive the failure of that ` +
          'directory; list it first in log.dirs',
      )
  }
  return paths
}

/** Rewrites a static `cordoned.log.dirs` with the absolute paths that the cluster knows. */
export function resolveCordonedLogDirs(
  properties: Map<string, string>,
  logDirs: readonly string[],
): ConfigNotice[] {
  const entries = splitList(properties.get('cordoned.log.dirs') ?? '')
  if (entries.length === 0 || entries.includes('*')) return []
  const paths = entries.map(entry => resolve(entry))
  properties.set('cordoned.log.dirs', paths.join(','))
  const message = 'cordoned.log.dirs names a directory that is not in log.dirs'
  return paths.flatMap(path =>
    logDirs.includes(path) ? [] : ({ level: 'warn', message, fields: { path } } as const),
  )
}
