/** Stores the scrubber's progress. Losing the file only makes the next pass start early. */
import { ClusterError } from '@trimaran/common'
import type { LogDirectory } from '@trimaran/log'
import { decodeText, encodeText } from '@trimaran/log/directory/checkpoints'
import type { ScrubbedDirectory, ScrubContext } from './ports.ts'

const pathIn = ({ directory }: LogDirectory): string => `${directory}/.trimaran_scrub`

export async function loadCheckpoint({ logs, checkpoint }: ScrubbedDirectory): Promise<void> {
  const { disk, logEvent } = logs.context
  const path = pathIn(logs)
  try {
    if (!disk.exists(path)) return
    const text = decodeText(await disk.readFileAsync(path))
    const { startedAtMs, completedAtMs, logKey, offset, damaged = [] } = JSON.parse(text) ?? {}
    const hasNumbers = [startedAtMs, completedAtMs, offset].every(Number.isSafeInteger)
    const hasNames =
      Array.isArray(damaged) && damaged.every(each => typeof each?.topicId === 'string')
    if (!hasNumbers || !hasNames || (logKey !== null && typeof logKey !== 'string'))
      throw new SyntaxError('invalid field')
    Object.assign(checkpoint, { startedAtMs, completedAtMs, logKey, offset, damaged })
  } catch (err) {
    if (!(err instanceof ClusterError || err instanceof SyntaxError)) throw err
    logEvent('warn', 'scrub checkpoint ignored', { path, err })
  }
}

export function saveCheckpoint(
  { isStalled }: ScrubContext,
  { logs, checkpoint }: ScrubbedDirectory,
): void {
  // Progress is not worth a write that could fail the directory or delay a shutdown.
  if (logs.failed !== null || logs.diskCapacity.state !== 'hasRoom' || isStalled(logs.directory))
    return
  try {
    logs.context.disk.replaceFile(pathIn(logs), encodeText(JSON.stringify(checkpoint)))
  } catch (error) {
    logs.context.fail(error, pathIn(logs))
  }
}
