/**
 * Reports a first log directory or metadata directory that does not respond at startup. The node
 * cannot run without them, and a restart would only wait again, so there is no timeout.
 */
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { LogEvent } from '@trimaran/common'
import { identityFile } from '@trimaran/config/data-directory'

const reportIntervalMaxMs = 10_000

interface WaitOptions {
  readonly logEvent?: LogEvent | undefined
  /** A shorter hung disk timeout also shortens the interval of the reports. */
  readonly logDirTimeoutMs?: number | undefined
}

/** Warns repeatedly until `work` on the directory at `path` has completed. */
export function reportWhileWaiting<T>(
  path: string,
  work: Promise<T>,
  { logEvent, logDirTimeoutMs = Infinity }: WaitOptions,
): Promise<T> {
  const startMs = performance.now()
  const report = (): void =>
    logEvent?.('warn', 'startup is waiting for a directory', {
      path,
      waitedMs: Math.round(performance.now() - startMs),
      hint: 'its volume is hung or very slow; check the mount. Startup continues when it responds',
    })
  const timer = setInterval(report, Math.min(reportIntervalMaxMs, logDirTimeoutMs))
  return work.finally(() => clearInterval(timer))
}

/**
 * Makes the first calls on the directories asynchronously, because a synchronous call on a hung
 * volume would block the thread that logs. Any error recurs when the directory is opened.
 */
export async function waitForDirectories(
  paths: readonly string[],
  options: WaitOptions,
): Promise<void> {
  const read = (path: string): Promise<unknown> =>
    Promise.allSettled([readdir(path), readFile(join(path, identityFile))])
  await Promise.all(paths.map(path => reportWhileWaiting(path, read(path), options)))
}
