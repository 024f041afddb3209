/** Finds a node's log directories for offline tools, without locking or modifying them. */
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { ClusterError, type Uuid } from '@trimaran/common'
import { readSecondaryIdentity, storedIdentity, storedSecondaryIds } from './data-directory.ts'
import { rejectHungDirectory } from './log-dirs.ts'
import type { ServerConfig } from '../server-config.ts'
import { placementFileName } from '@trimaran/log'
import { parsePlacementFile, type PlacementFile } from '@trimaran/log/placement-file'

export type LogDirConfig = Pick<ServerConfig, 'logDirs' | 'replacedLogDirIds'>

/** The path and the count are null if the placement file does not have them. */
export interface MissingLogDir {
  readonly id: Uuid
  readonly path: string | null
  readonly replicaCount: number | null
}

/**
 * Reads the placement file, which records the log directory of each replica. Returns null unless
 * this is the first of a node's several directories.
 * @throws ClusterError CORRUPT
 */
export function readPlacementFile(directory: string): PlacementFile | null {
  const path = join(directory, placementFileName)
  const identity = existsSync(path) ? storedIdentity(directory) : null
  return identity && parsePlacementFile(readFileSync(path), identity.directoryId, path)
}

/**
 * Returns where the node's other directories were when it last ran. For a copy of the first
 * directory the result is empty, because those paths belong to the original.
 */
export function recordedSecondaryPaths(directory: string): string[] {
  const { directories = [], pendingDirectories = [] } = readPlacementFile(directory) ?? {}
  const [first, ...others] = [...directories, ...pendingDirectories].map(({ path }) => path)
  const isOriginal =
    first !== undefined && existsSync(first) && realpathSync(first) === realpathSync(directory)
  return isOriginal ? others : []
}

/**
 * Returns the readable secondary directories among `logDirs`, and those that the node still expects
 * but that are unmounted, unreadable or not listed.
 * @throws ClusterError WRONG_DIRECTORY if a directory belongs to another node, or DISK_FAILED if
 * one is hung
 */
export function findSecondaryLogDirs({ logDirs, replacedLogDirIds }: LogDirConfig) {
  const [first = '', ...others] = logDirs
  const primary = storedIdentity(first)
  const present = others.flatMap(path => {
    rejectHungDirectory(path)
    const stored = readSecondaryIdentity(path, primary, { replacedIds: replacedLogDirIds })
    return stored === null || stored instanceof ClusterError ? [] : { id: stored.directoryId, path }
  })
  const file = readPlacementFile(first)
  const expected: MissingLogDir[] =
    file === null
      ? storedSecondaryIds(first).map(id => ({ id, path: null, replicaCount: null }))
      : file.directories.slice(1).flatMap(({ id, path }) => {
          const replicaCount = file.replicas.filter(each => each.directoryId === id).length
          return replicaCount > 0 || others.includes(path) ? { id, path, replicaCount } : []
        })
  for (const each of file?.pendingDirectories ?? []) expected.push({ ...each, replicaCount: null })
  const accountedFor = new Set([...present.map(({ id }) => id), ...replacedLogDirIds])
  return { present, missing: expected.filter(({ id }) => !accountedFor.has(id)) }
}

export const missingLogDirText = ({ id, path }: MissingLogDir): string =>
  `The log directory ${path ?? id} is unmounted, unreadable or not in log.dirs. ` +
  `Mount and list it or, if its data is gone, set replaced.log.dir.ids=${id}`
