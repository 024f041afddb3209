/**
 * Swaps a complete new metadata store into place. That takes several renames, so the new store
 * waits in `replacing/new`, and whoever opens the store after a crash finishes the swap.
 */
import * as fs from 'node:fs'
import { join } from 'node:path'
import { ClusterError } from '@trimaran/common'
import { renamePathSync } from '@trimaran/runtime/platform/busy-files'
import { syncDirectoryAt } from '../sync-directory.ts'
import { replacementDirectoryName } from './replacement-name.ts'

/** The entries of a metadata directory: the LevelDB database and its `DurableMarker`. */
export const quorumStoreFileNames = ['level', 'last-durable']

/** Returns the directory to which the old store was moved, or null if there was none. */
export function finishReplacement(directory: string, suffix: string): string | null {
  const work = join(directory, replacementDirectoryName)
  const staged = join(work, 'new')
  // Root may run this in a directory in which the node's user could have placed a link.
  for (const path of [work, staged]) {
    if (fs.lstatSync(path, { throwIfNoEntry: false })?.isDirectory() === false)
      throw new ClusterError('WRONG_DIRECTORY', `${path} is not a directory; remove it`)
  }
  for (const name of quorumStoreFileNames) {
    if (!fs.existsSync(join(staged, name))) continue
    if (fs.existsSync(join(directory, name)))
      renamePathSync(join(directory, name), join(work, name))
    syncDirectoryAt(work)
    renamePathSync(join(staged, name), join(directory, name))
    syncDirectoryAt(directory)
  }
  if (fs.existsSync(staged)) fs.rmdirSync(staged)
  const backup = fs.readdirSync(work).length > 0 ? join(directory, `before-${suffix}`) : null
  if (backup === null) fs.rmdirSync(work)
  else renamePathSync(work, backup)
  syncDirectoryAt(directory)
  return backup
}
