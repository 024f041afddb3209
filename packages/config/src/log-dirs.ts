import { realpathSync } from 'node:fs'
import { basename, dirname, join, resolve, sep } from 'node:path'
import { TimedFs } from '@trimaran/storage/timed-fs'
import { splitList } from './listeners.ts'
import { badConfig, type ConfigNotice } from './notices.ts'

/**
 * The maximum number of log directories. Each needs threads, and a useful share of the node's
 * memory and file descriptors.
 */
export const logDirCountMax = 32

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
 * Returns the absolute paths of `log.dirs`. As in Kafka, a repeated entry counts once. The timeout
 * applies to the directories after the first.
 * @throws ClusterError BAD_CONFIG if two directories overlap
 */
export function resolveLogDirs(
  entries: readonly string[],
  metadataDirectory: string,
  timeoutMs = Infinity,
): string[] {
  const paths = [...new Set(entries.map(entry => resolve(entry)))]
  if (paths.length === 1) return paths
  if (paths.length > logDirCountMax)
    throw badConfig(`log.dirs lists ${paths.length} directories; list at most ${logDirCountMax}`)
  const prefixes = paths.map((path, index) =>
    join(canonicalPath(path, index > 0 ? timeoutMs : Infinity), sep),
  )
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
