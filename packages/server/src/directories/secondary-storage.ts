/** Identifies, locks and opens the log directories after the first. */
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs'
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
import { closeToOtherUsers } from './data-permissions.ts'
import { findOutdatedDirectories } from '../jbod.lazy.ts'
import {
  formatPlacementFile,
  parsePlacementFile,
  type PlacementFile,
} from '@trimaran/log/placement-file'
import { BallastFile } from '@trimaran/storage/ballast-file'
import type { BlockingFs } from '@trimaran/storage/blocking-fs'
import { diskError, isOutOfSpace } from '@trimaran/storage/disk-errors'
import { hasFreeSpace } from '@trimaran/storage/free-space-probe'
import { identifyVolume } from '@trimaran/storage/mounts'
import type { NodeDisk } from '@trimaran/storage/node-disk'
import { TimedFs } from '@trimaran/storage/timed-fs'
import { removePathSync } from '@trimaran/runtime/platform/busy-files'
import { createPrivateDirectory } from '@trimaran/runtime/platform/private-files'
import type { SecondaryLogDir } from '../node/node-options.ts'

interface Options {
  /** The absolute paths of `log.dirs`. */
  readonly primaryPath: string
  readonly paths: readonly string[]
  readonly primary: DirectoryIdentity
  readonly replacedIds: readonly Uuid[]
  readonly isSecured?: boolean
  readonly random: Random
  readonly logEvent: LogEvent
  /** A directory stays offline if one call on it takes longer. */
  readonly timeoutMs: number
  readonly createDisk: (path: string, calls?: BlockingFs) => NodeDisk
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
  const stored = loadPlacements(options, found)
  const { directories = [], replicas = [] } = stored ?? {}
  const usedIds = new Set(replicas.map(({ directoryId }) => directoryId))
  usedIds.delete(primary.directoryId)
  if (paths.length === 0 && usedIds.size === 0) {
    storeSecondaryIds(primaryPath, primary, [])
    removePathSync(join(primaryPath, placementFileName), { force: true })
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
  const currentId = (id: Uuid): Uuid => opened[found.indexOf(id)]?.id ?? id
  if (stored !== null && replacedIds.some(id => currentId(id) !== id))
    storeRenewedIds(options, stored, currentId)
  const ids = [...opened.map(({ id }) => id), ...Array.from(usedIds, currentId)]
  storeSecondaryIds(primaryPath, primary, [...new Set(ids)])
  return opened
}

/**
 * Updates the placement file for returned directories, which have new ids. After a crash before
 * this write, their replicas are rediscovered like those of any replaced disk.
 */
function storeRenewedIds(
  { primaryPath, createDisk }: Options,
  stored: PlacementFile,
  currentId: (id: Uuid) => Uuid,
): void {
  const directories = stored.directories.map(each => ({ ...each, id: currentId(each.id) }))
  const replicas = stored.replicas.map(each => ({
    ...each,
    directoryId: currentId(each.directoryId),
    targetId: each.targetId && currentId(each.targetId),
    copyId: each.copyId && currentId(each.copyId),
  }))
  const content = formatPlacementFile({ ...stored, directories, replicas })
  createDisk(primaryPath).writeFileAtomic(placementFileName, content)
}

/**
 * Reads the placement file, which records the log directory of each replica. Returns null if it is
 * missing. The file is created before the first secondary directory is added, so that if it is
 * missing later, it is known to have been lost.
 */
function loadPlacements(
  { primaryPath, paths, primary, createDisk }: Options,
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
  // A recovery of the quorum must find the partitions that have outlived the first directory.
  const pendingDirectories = paths.flatMap((each, index) => {
    const foundId = found[index]
    return typeof foundId === 'string' ? { id: foundId, path: each } : []
  })
  if (knownIds.length === 0)
    createDisk(primaryPath).writeFileAtomic(
      path,
      formatPlacementFile({ directories, pendingDirectories, replicas: [] }),
    )
  return null
}

/** Returns the id at each path: null if it is unformatted, or the error if it is unreadable. */
function identifyAll({
  paths,
  primary,
  replacedIds,
  timeoutMs,
}: Options): (Uuid | ClusterError | null)[] {
  const pathsById = new Map<Uuid, string>()
  return paths.map(path => {
    const { calls } = new TimedFs(path, timeoutMs)
    const identity = readSecondaryIdentity(path, primary, { replacedIds, calls })
    if (identity === null || identity instanceof ClusterError) return identity
    const id = identity.directoryId
    if (pathsById.has(id))
      throw new ClusterError(
        'WRONG_DIRECTORY',
        `${pathsById.get(id)} and ${path} have the same directory.id; remove the copy from log.dirs`,
      )
    pathsById.set(id, path)
    return id
  })
}

function isOutdated(
  directory: { readonly id: Uuid; readonly path: string; readonly disk: NodeDisk },
  { primary, primaryPath, createDisk }: Options,
): boolean {
  const first = { id: primary.directoryId, path: primaryPath, disk: createDisk(primaryPath) }
  return findOutdatedDirectories([first, directory]).some(({ id }) => id === directory.id)
}

/**
 * Opens one directory. If its volume is full, the ballast (a file that reserves space) is shrunk.
 */
async function open(
  path: string,
  knownId: Uuid | null,
  options: Options,
): Promise<SecondaryLogDir> {
  const { primary, primaryPath, random, logEvent } = options
  const timed = new TimedFs(path, options.timeoutMs)
  const { calls } = timed
  const ballast = new BallastFile(path, calls)
  try {
    if (knownId === null) createPrivateDirectory(path, calls)
    while (!(await timed.race(() => hasFreeSpace(path)))) if (!ballast.release()) break
    await timed.race(() => options.lock(path))
    const volume = identifyVolume(calls.realpathSync(path), calls.statSync(path).dev)
    const first = identifyVolume(realpathSync(primaryPath), statSync(primaryPath).dev)
    const disk = options.createDisk(path, calls)
    // A new id would erase the evidence by which the node rejects an outdated copy.
    const replacedIds = options.replacedIds.filter(
      id => id !== knownId || !isOutdated({ id, path, disk }, options),
    )
    const id = formatOrVerifySecondaryDirectory(path, primary, random, { replacedIds, calls })
    if (options.isSecured === true)
      await closeToOtherUsers(path, logEvent, call => timed.race(call))
    if (knownId === null) logEvent('info', 'log directory added', { path, id })
    else if (id !== knownId)
      logEvent('warn', 'a directory in replaced.log.dir.ids is present and stays in use', {
        path,
        id: knownId,
        newId: id,
      })
    return {
      id,
      path,
      disk,
      ballast,
      probePath: join(path, identityFile),
      device: volume.device === first.device ? 'primary' : volume.device,
      pool: volume.pool !== null && volume.pool === first.pool ? '' : volume.pool,
      endStartup: () => {
        const error = timed.disable()
        return error && diskError('open', path, error)
      },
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
