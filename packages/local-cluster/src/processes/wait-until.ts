import { setTimeout as sleep } from 'node:timers/promises'
import { CliError } from '@trimaran/common/tool'

type NotYet = false | null | undefined

/** Repeats `attempt` until it has a result, and returns that. `what` completes the error text "… in vain until". */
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
      throw new CliError(`Waited ${timeoutMs / 1000} s in vain until ${what}.`)
    await sleep(pauseMs)
  }
}

/** Something that keeps a cluster from being whole. */
export interface Obstacle {
  /** A few words that complete "waiting for". */
  readonly awaited: string
  readonly detail: string
}

/** Answers about their state take processor time from nodes that recover. */
export const statusPauseMs = 50

/**
 * Waits until `problem` returns null. Until then it says what is wrong, which the error quotes if the wait takes
 * too long. That text changes while the cluster makes progress: `timeoutMs` counts from its last change, `longestMs`
 * from the beginning.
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
      throw new CliError(`The cluster did not heal within ${seconds} s: ${why}.`)
    }
    await sleep(statusPauseMs)
  }
}
