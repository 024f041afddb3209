/** Identifies, locks and opens the log directories after the first. */
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { ClusterError, type LogEvent, type Random, type Uuid } from '@trimaran/common'
import {
  formatOrVerifySecondaryDirectory,
  identityFile,
  type DirectoryIdentity,
  readSecondaryIdentity,
  storedSecondaryIds,
  storeSecondaryIds,
} from '@trimaran/config/data-directory'
import { placementFileName } from '@trimaran/log'
import {
  formatPlacementFile,
  parsePlacementFile,
  type PlacementFile,
} from '@trimaran/log/placement-file'
import { BallastFile } from '@trimaran/storage/ballast-file'
import { diskError, isOutOfSpace } from '@trimaran/storage/disk-errors'
import { hasFreeSpace } from '@trimaran/storage/free-space-probe'
import type { NodeDisk } from '@trimaran/storage/node-disk'
import type { SecondaryLogDir } from './node/node-options.ts'

interface Options {
  /** The absolute paths of `log.dirs`. */
  readonly primaryPath: string
  readonly paths: readonly string[]
  readonly primary: DirectoryIdentity
  readonly replacedIds: readonly Uuid[]
  readonly random: Random
  readonly logEvent: LogEvent
  readonly createDisk: (path: string) => NodeDisk
  /** The caller releases the lock. */
  readonly lock: (path: string) => Promise<void>
}

/**
 * Directories are identified by id, so their mount points may change. One that held replicas and
 * is not found stays offline until the operator declares it replaced. Returns null if the node has
 * nothing outside its primary directory.
 * @throws ClusterError if a directory belongs to another node, or a new one is unusable
 */
export async function openSecondaryLogDirs(options: Options): Promise<SecondaryLogDir[] | null> {
  const { primaryPath, paths, primary, replacedIds } = options
  const found = identifyAll(options)
  const { directories = [], replicas = [] } = loadPlacements(options, found) ?? {}
  const usedIds = new Set(replicas.map(({ directoryId }) => directoryId))
  usedIds.delete(primary.directoryId)
  if (paths.length === 0 && usedIds.size === 0) {
    storeSecondaryIds(primaryPath, primary, [])
    rmSync(join(primaryPath, placementFileName), { force: true })
    return null
  }
  const missing = new Set(
    directories
      .slice(1)
      .filter(({ id }) => !found.includes(id) && !replacedIds.includes(id))
      .map(({ id, path }) => ({ id, path: path.replace(`#${id}`, '') })),
  )
  for (const { id, path } of directories.slice(1)) {
    if (!replacedIds.includes(id) || found.includes(id) || !usedIds.has(id)) continue
    const replicaCount = replicas.filter(({ directoryId }) => directoryId === id).length
    const hint = 'partitions without another replica start again at offset 0'
    options.logEvent('warn', 'log directory was replaced', { path, replicaCount, hint })
  }
  const opened: SecondaryLogDir[] = []
  for (const [index, path] of paths.entries()) {
    const id = found[index] ?? null
    const expected =
      typeof id === 'string' ? undefined : [...missing].find(each => each.path === path)
    if (expected !== undefined) {
      missing.delete(expected)
      const problem = `${path} has no ${identityFile}: its volume is not mounted, or was replaced`
      const failure = id instanceof ClusterError ? id : new ClusterError('DISK_FAILED', problem)
      opened.push({ id: expected.id, path, failure })
    } else if (id instanceof ClusterError) throw id
    else opened.push(await open(path, id, options))
  }
  for (const { id, path } of missing) {
    if (!usedIds.has(id)) continue
    const problem = `the directory that was at ${path} holds replicas, but is not in log.dirs`
    const isPathTaken = path === options.primaryPath || paths.includes(path)
    const failure = new ClusterError('DISK_FAILED', problem)
    opened.push({ id, path: isPathTaken ? `${path}#${id}` : path, failure })
  }
  storeSecondaryIds(primaryPath, primary, [...new Set([...opened.map(({ id }) => id), ...usedIds])])
  return opened
}

/**
 * Reads the placement file, which records the log directory of each replica. Returns null if it is
 * missing. The file is created before the first secondary directory is added, so that if it is
 * missing later, it is known to have been lost.
 */
function loadPlacements(
  { primaryPath, primary, createDisk }: Options,
  found: readonly unknown[],
): PlacementFile | null {
  const [path, id] = [join(primaryPath, placementFileName), primary.directoryId]
  const stored = existsSync(path) ? parsePlacementFile(readFileSync(path), id, path) : null
  if (stored !== null) return stored
  const knownIds = storedSecondaryIds(primaryPath)
  const missingId = knownIds.find(each => !found.includes(each))
  if (missingId !== undefined)
    throw new ClusterError(
      'WRONG_DIRECTORY',
      `${path} is missing, and cannot be rebuilt without the log directory ${missingId}; mount ` +
        `that directory or, if it is gone, also replace ${primaryPath} with an empty ` +
        'directory, which discards the data stored there',
    )
  const directories = [{ id, path: primaryPath, hasFailed: false }]
  if (knownIds.length === 0)
    createDisk(primaryPath).writeFileAtomic(
      path,
      formatPlacementFile({ directories, replicas: [] }),
    )
  return null
}

/** Returns the id at each path: null if it is unformatted, or the error if it is unreadable. */
function identifyAll({
  paths,
  primary,
  replacedIds,
  logEvent,
}: Options): (Uuid | ClusterError | null)[] {
  const pathsById = new Map<Uuid, string>()
  return paths.map(path => {
    const identity = readSecondaryIdentity(path, primary)
    if (identity === null || identity instanceof ClusterError) return identity
    const id = identity.directoryId
    if (pathsById.has(id))
      throw new ClusterError(
        'WRONG_DIRECTORY',
        `${pathsById.get(id)} and ${path} have the same directory.id; remove the copy from log.dirs`,
      )
    pathsById.set(id, path)
    if (replacedIds.includes(id))
      logEvent('warn', 'a directory in replaced.log.dir.ids is present and stays in use', {
        path,
        id,
      })
    return id
  })
}

/**
 * Opens one directory. If its volume is full, the ballast (a file that reserves space) is shrunk.
 */
async function open(
  path: string,
  knownId: Uuid | null,
  options: Options,
): Promise<SecondaryLogDir> {
  const ballast = new BallastFile(path)
  try {
    while (!(await hasFreeSpace(path))) if (!ballast.release()) break
    await options.lock(path)
    const id = formatOrVerifySecondaryDirectory(path, options.primary, options.random)
    if (knownId === null) options.logEvent('info', 'log directory added', { path, id })
    return {
      id,
      path,
      disk: options.createDisk(path),
      ballast,
      probePath: join(path, identityFile),
    }
  } catch (error) {
    const failure = error instanceof ClusterError ? error : diskError('open', path, error)
    if (failure.code === 'WRONG_DIRECTORY') throw failure
    if (knownId !== null) return { id: knownId, path, failure }
    const remedy = isOutOfSpace(failure) ? 'free some space' : 'make it writable'
    throw new ClusterError(
      'BAD_CONFIG',
      `cannot add the log directory ${path} (${failure.message}); ${remedy} or remove it from log.dirs`,
    )
  }
}
