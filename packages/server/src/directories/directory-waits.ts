/**
 * Reports a first log directory or metadata directory that does not respond at startup. The node
 * cannot run without them, and a restart would only wait again, so there is no timeout.
 */
import { existsSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { LogEvent } from '@trimaran/common'
import { identityFile } from '@trimaran/config/data-directory'
import { inventoryFileName, recoveryPointsFileName } from '@trimaran/log'
import { reportBlockedCalls } from '../restarted-node.lazy.ts'

const reportIntervalMaxMs = 10_000
const message = 'startup is waiting for a directory'
const hint = 'its volume is hung or very slow; check the mount. Startup continues when it responds'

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
    logEvent?.('warn', message, {
      path,
      waitedMs: Math.round(performance.now() - startMs),
      hint,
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

/** Runs `recover`, which opens the logs synchronously, and warns while the disk blocks it. */
export function reportBlockedRecovery<T>(
  { dataDirectory, logDirTimeoutMs = Infinity }: WaitOptions & { readonly dataDirectory: string },
  recover: () => T,
): T {
  // A new node has nothing to recover, and starts faster without another thread. The directory of
  // an early release, or of a node that was killed soon after its first start, has no inventory.
  const files = [inventoryFileName, recoveryPointsFileName]
  if (!files.some(name => existsSync(join(dataDirectory, name)))) return recover()
  const intervalMs = Math.min(reportIntervalMaxMs, logDirTimeoutMs)
  return reportBlockedCalls(recover, `${message}: ${dataDirectory} (${hint})\n`, intervalMs)
}
