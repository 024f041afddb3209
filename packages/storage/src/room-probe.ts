import { randomBytes } from 'node:crypto'
import { rm, statfs, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { isNoRoom } from './disk-errors.ts'

/** This much holds the small files that LevelDB and the logs write when they open. */
const probeBytes = 128 * 1024

/**
 * Returns false if the directory's volume takes next to nothing. A write decides where `statfs` says so, because some
 * file systems keep blocks for root, and some tell no size.
 */
export async function hasSomeRoom(directory: string): Promise<boolean> {
  const path = join(directory, '.probe')
  try {
    const { bsize, bavail } = await statfs(directory)
    if (bsize * bavail >= probeBytes) return true
    await writeFile(path, randomBytes(probeBytes)).finally(() => rm(path, { force: true }))
    return true
  } catch (error) {
    // What else is wrong with the directory shows when it is opened.
    return !isNoRoom(error)
  }
}
