/**
 * Browsers open at most six HTTP/1.1 connections to a host, and a poll holds one for as long as it
 * waits for the cluster. This leaves one for a stream, and one for actions and the heartbeat.
 */
const concurrentPollsMax = 4

let runningCount = 0
const waiting: (() => void)[] = []

/** Runs `poll` once fewer than the maximum are running, in the order of the calls. */
export async function withPollSlot<T>(poll: () => Promise<T>): Promise<T> {
  if (runningCount < concurrentPollsMax) runningCount++
  else await new Promise<void>(resolve => waiting.push(resolve))
  try {
    return await poll()
  } finally {
    const next = waiting.shift()
    if (next === undefined) runningCount--
    else next()
  }
}
