/** Stores the scrubber's progress, and which replicas are damaged. */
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
    const stored = JSON.parse(text) ?? {}
    const { startedAtMs, completedAtMs, lateMs = 0, logKey, offset, damaged = [] } = stored
    const hasNumbers = [startedAtMs, completedAtMs, lateMs, offset].every(Number.isSafeInteger)
    const hasNames =
      Array.isArray(damaged) && damaged.every(each => typeof each?.topicId === 'string')
    if (!hasNumbers || !hasNames || (logKey !== null && typeof logKey !== 'string'))
      throw new SyntaxError('invalid field')
    Object.assign(checkpoint, { startedAtMs, completedAtMs, lateMs, logKey, offset, damaged })
  } catch (err) {
    if (!(err instanceof ClusterError || err instanceof SyntaxError)) throw err
    logEvent('warn', 'scrub checkpoint ignored', { path, err })
  }
}

export function recordCompletedPass(context: ScrubContext, directory: ScrubbedDirectory): void {
  directory.checkpoint.completedAtMs = context.clock.wallMs()
  directory.checkpoint.lateMs = 0
  saveCheckpoint(context, directory)
}

/** Returns false if the disk is full or stalled, so that a later attempt may succeed. */
export function saveCheckpoint(
  { isStalled }: ScrubContext,
  { logs, checkpoint }: ScrubbedDirectory,
  { usesReserve = false } = {},
): boolean {
  if (logs.failed !== null) return true
  const { state } = logs.diskCapacity
  // The write must neither fail the directory nor delay a shutdown.
  if (state === 'exhausted' || (state === 'full' && !usesReserve) || isStalled(logs.directory))
    return false
  try {
    logs.context.disk.replaceFile(pathIn(logs), encodeText(JSON.stringify(checkpoint)))
  } catch (error) {
    logs.context.fail(error, pathIn(logs))
  }
  return true
}
