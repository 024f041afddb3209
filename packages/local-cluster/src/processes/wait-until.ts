import { setTimeout as sleep } from 'node:timers/promises'
import { CliError } from '@trimaran/common/tool'

type NotYet = false | null | undefined

/**
 * Polls `attempt` until it returns a result. `description` completes the timeout message "… waiting
 * until".
 */
export async function until<T>(
  what: string,
  attempt: () => T | NotYet | Promise<T | NotYet>,
  timeoutMs = 30_000,
  pauseMs = 20,
): Promise<T> {
  const deadlineMs = performance.now() + timeoutMs
  for (;;) {
    const result = await attempt()
    if (result !== false && result !== null && result !== undefined) return result
    if (performance.now() > deadlineMs)
      throw new CliError(`Timed out after ${timeoutMs / 1000} s waiting until ${what}.`)
    await sleep(pauseMs)
  }
}

/** A condition that keeps a cluster from being healthy. */
export interface Obstacle {
  /** A few words that complete "waiting for". */
  readonly awaited: string
  readonly detail: string
}

/** The poll interval. Status requests take CPU time from recovering nodes. */
export const statusPauseMs = 50

/**
 * Polls `problem` until it returns null. A changing description counts as progress: `timeoutMs` is
 * measured from the last change, and `longestMs` from the start. The timeout error includes the
 * last description.
 */
export async function untilHealed(
  problem: () => Promise<string | null>,
  timeoutMs: number,
  longestMs = timeoutMs,
): Promise<void> {
  const startedMs = performance.now()
  let changedMs = startedMs
  let before: string | null = null
  for (;;) {
    const why = await problem()
    if (why === null) return
    const nowMs = performance.now()
    if (why !== before) changedMs = nowMs
    before = why
    if (nowMs - changedMs > timeoutMs || nowMs - startedMs > longestMs) {
      const seconds = Math.round((nowMs - startedMs) / 1000)
      throw new CliError(`The cluster did not recover within ${seconds} s: ${why}.`)
    }
    await sleep(statusPauseMs)
  }
}
