/**
 * Tells a busy broker from an unresponsive one. A broker computes a large response in time slices,
 * which can take many seconds under load, but it responds to a small request at once.
 */
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { KafkaConnection } from './connection.ts'
import { timeoutError } from '../errors.ts'

/** The longest wait for a broker that responds to probes, but not to the request itself. */
export const busyTimeoutMs = 30_000
/** The first probe must leave most of the timeout for its own connection and response. */
const probesPerTimeout = 4
/**
 * A timer that is late by this fraction of the timeout shows that this process has stalled. The
 * broker may have stalled too, on the same machine, so the timeout restarts once.
 */
const stallFraction = 0.25

export type WaitResult<T> =
  | { readonly kind: 'response'; readonly value: T }
  /** `isBusy` means that the broker still responded to probes. */
  | { readonly kind: 'timeout'; readonly waitedMs: number; readonly isBusy: boolean }

/**
 * A timeout does not cancel the request. With a `connection`, each successful probe restarts the
 * timeout, until `waitMsMax` has passed. The request itself needs a timeout of that length. A stall
 * of this process can add one more timeout, unless probes have already used up `waitMsMax`.
 */
export async function awaitResponse<T>(
  response: Promise<T>,
  timeoutMs: number,
  connection?: KafkaConnection | Promise<KafkaConnection>,
  waitMsMax = busyTimeoutMs,
): Promise<WaitResult<T>> {
  const timeout = Promise.withResolvers<WaitResult<T>>()
  const startMs = performance.now()
  const expired = { kind: 'timeout' as const, waitedMs: timeoutMs, isBusy: false }
  let hasStalled = false
  const timer = setTimeout(() => {
    const elapsedMs = Math.round(performance.now() - startMs)
    const isLate = elapsedMs - expired.waitedMs > stallFraction * timeoutMs
    // If the event loop was blocked, the response may already be in the socket, so poll once more.
    if (!isLate || hasStalled || expired.isBusy) return timeout.resolve(nextTurn(expired))
    hasStalled = true
    expired.waitedMs = elapsedMs + timeoutMs
    timer.refresh()
  }, timeoutMs)
  let isWaiting = true
  const probe = async (): Promise<void> => {
    await (await connection)?.probe()
    const waitMs = Math.round(performance.now() - startMs) + timeoutMs
    if (!isWaiting) return
    expired.isBusy = waitMs > waitMsMax
    if (expired.isBusy) return
    expired.waitedMs = waitMs
    timer.refresh()
    probeTimer?.refresh()
  }
  // The caller reports a failed probe as the timeout that follows it.
  const probeTimer =
    connection && setTimeout(() => void probe().catch(() => {}), timeoutMs / probesPerTimeout)
  try {
    const responded = response.then(value => ({ kind: 'response' as const, value }))
    return await Promise.race([responded, timeout.promise])
  } finally {
    isWaiting = false
    clearTimeout(timer)
    clearTimeout(probeTimer)
  }
}

/** Like `awaitResponse` with probes, but throws a `ConnectionError` on timeout. */
export async function awaitListing<T>(
  connection: KafkaConnection,
  api: { readonly name: string },
  response: Promise<T>,
  timeoutMs: number,
): Promise<T> {
  const result = await awaitResponse(response, timeoutMs, connection)
  if (result.kind === 'response') return result.value
  throw timeoutError(`${connection.host}:${connection.port}`, api.name, result.waitedMs)
}
