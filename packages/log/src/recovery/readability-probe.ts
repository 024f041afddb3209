import { ClusterError, type ServingDisk } from '@trimaran/common'
import type { LogContext } from '../directory/context.ts'
import { parseSegmentFileName, swapSuffix } from '../directory/file-names.ts'
import type { FileRange } from '../segment/read-error.ts'
import type { LogCheckpoints } from './recovery.ts'

const chunkBytes = 1024 * 1024
/** A segment that an operator is still copying would be mistaken for one that has lost records. */
const unchangedForMs = 1_000

/**
 * Checks, without blocking, whether a log that was unreadable at startup can be opened now. It
 * repeats the failed read, and reads what recovery will scan, which also caches those bytes.
 */
export async function isLogReadable(
  context: LogContext,
  directory: string,
  { isClean, recoveryPoint }: LogCheckpoints,
  failed: FileRange | null,
): Promise<boolean> {
  const { disk } = context
  try {
    if (failed !== null) await disk.readRangeAsync(failed.path, failed.position, failed.lengthBytes)
    // The listing is cached, unless it failed at startup. This call then detects a hung disk first.
    await disk.modifiedAtMsAsync(directory)
    const names = disk.runBlocking(() => disk.list(directory))
    const segments = names.flatMap(name => {
      const parsed = parseSegmentFileName(name)
      return parsed?.kind === 'log' ? { ...parsed, path: `${directory}/${name}` } : []
    })
    // The folder was moved away. Opening it would start an empty log.
    if (segments.length === 0) return false
    for (const name of names)
      if (parseSegmentFileName(name) !== null || name.endsWith(swapSuffix))
        await disk.readRangeAsync(`${directory}/${name}`, 0, name.endsWith('.log') ? 1 : 0)
    const paths = segments.map(({ path }) => path)
    const before = await modificationTimes(disk, paths)
    await new Promise<void>(resolve => context.schedule(unchangedForMs, resolve))
    const firstScanned = segments.findLastIndex(({ baseOffset }) => baseOffset <= recoveryPoint)
    if (!isClean) for (const path of paths.slice(Math.max(0, firstScanned))) await scan(disk, path)
    return (await modificationTimes(disk, paths)) === before
  } catch (error) {
    // The replica has already been reported as unreadable.
    if (!(error instanceof ClusterError)) throw error
    return false
  }
}

async function modificationTimes(disk: ServingDisk, paths: readonly string[]): Promise<string> {
  const times: (number | null)[] = []
  for (const path of paths) times.push(await disk.modifiedAtMsAsync(path))
  return times.join()
}

async function scan(disk: ServingDisk, path: string): Promise<void> {
  let position = 0
  while ((await disk.readRangeAsync(path, position, chunkBytes)).length === chunkBytes)
    position += chunkBytes
}
