import { randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { removePath } from '@trimaran/runtime/platform/busy-files'
import { isOutOfSpace } from './disk-errors.ts'
import { measureVolume } from './volume-size.ts'

/** Enough for the small files that LevelDB and the logs write when they open. */
const probeBytes = 128 * 1024

/**
 * Returns false if the directory's volume is practically full. A test write confirms what `statfs`
 * reports, because some file systems reserve blocks for root and some report no size.
 */
export async function hasFreeSpace(directory: string): Promise<boolean> {
  const path = join(directory, '.probe')
  try {
    if ((await measureVolume(directory)).usableBytes >= probeBytes) return true
    await writeFile(path, randomBytes(probeBytes)).finally(() => removePath(path, { force: true }))
    return true
  } catch (error) {
    // Any other problem with the directory is reported when it is opened.
    return !isOutOfSpace(error)
  }
}
