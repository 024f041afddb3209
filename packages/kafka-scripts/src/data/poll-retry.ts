import { RetriableError, ConnectionError } from '@trimaran/client'
import { CliError, exitCodes } from '@trimaran/common/tool'
import { formatErrorMessage } from '@trimaran/terminal/output'
import { logLine } from './log.ts'
import type { StopSignal } from '@trimaran/terminal/stop-signal'

/** Returns true for errors that indicate a temporary outage. */
const isOutage = (error: unknown): boolean =>
  error instanceof ConnectionError ||
  (error instanceof RetriableError && error.retriable) ||
  (error instanceof CliError && error.exitCode === exitCodes.unreachable)

/** Polls once, and returns no records during an outage, so that consumers retry indefinitely. */
export async function pollWithRetry<T>(
  poll: () => Promise<readonly T[]>,
  stop: StopSignal,
): Promise<readonly T[] | 'stopped'> {
  try {
    return await stop.race(poll())
  } catch (error) {
    if (!isOutage(error)) throw error
    logLine('WARN', `${formatErrorMessage(error)} Retrying.`)
    return []
  }
}
