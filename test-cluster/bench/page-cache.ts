import { execFile } from 'node:child_process'
import { promisify } from 'node:util'

/**
 * Flushes what earlier loads have left in the page cache, so that it does not slow the next
 * measurement down.
 */
export async function untilWrittenBack(): Promise<void> {
  await promisify(execFile)('sync')
}
