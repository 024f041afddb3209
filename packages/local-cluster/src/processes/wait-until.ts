import { setTimeout as sleep } from 'node:timers/promises'
import { CliError } from '@trimaran/common/tool'
import { formatDuration } from '@trimaran/common/duration'

type NotYet = false | null | undefined

/**
 * Polls `attempt` until it returns a result. `description` completes the timeout message "… waiting
 * until". The timeout restarts whenever `hasProgressed` resolves with true.
 */
export async function until<T>(
  description: string,
  attempt: () => T | NotYet | Promise<T | NotYet>,
  timeoutMs = 30_000,
  intervalMs = 20,
  hasProgressed?: () => Promise<boolean>,
): Promise<T> {
  let deadlineMs = performance.now() + timeoutMs
  for (;;) {
    const result = await attempt()
    if (result !== false && result !== null && result !== undefined) return result
    if (await hasProgressed?.()) deadlineMs = performance.now() + timeoutMs
    if (performance.now() > deadlineMs)
      throw new CliError(
        `Timed out after ${formatDuration(timeoutMs)} waiting until ${description}.`,
      )
    await sleep(intervalMs)
  }
}

/** A condition that keeps a cluster from being healthy. */
export interface PendingCondition {
  /** A few words that complete "waiting for". */
  readonly awaited: string
  readonly detail: string
}

/** The poll interval. Status requests take CPU time from recovering nodes. */
export const statusPollIntervalMs = 50

/**
 * Polls `problem` until it returns null. A changing description counts as progress: `timeoutMs` is
 * measured from the last change, and `totalTimeoutMs` from the start. The timeout error includes
 * the last description.
 */
export async function untilRecovered(
  problem: () => Promise<string | null>,
  timeoutMs: number,
  totalTimeoutMs = timeoutMs,
): Promise<void> {
  const startedMs = performance.now()
  let changedMs = startedMs
  let previousProblem: string | null = null
  for (;;) {
    const currentProblem = await problem()
    if (currentProblem === null) return
    const nowMs = performance.now()
    if (currentProblem !== previousProblem) changedMs = nowMs
    previousProblem = currentProblem
    if (nowMs - changedMs > timeoutMs || nowMs - startedMs > totalTimeoutMs) {
      const seconds = Math.round((nowMs - startedMs) / 1000)
      throw new CliError(`The cluster did not recover within ${seconds} s: ${currentProblem}.`)
    }
    await sleep(statusPollIntervalMs)
  }
}
