/**
 * Limits how long a command waits for a lost source. A client retries each request for 30 s, and
 * tries every broker in turn, so a command with many requests could otherwise take minutes.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { ClientError, type ClusterClient, ConnectionError } from '@trimaran/client'
import type { HostPort } from '@trimaran/common'
import { apis } from '@trimaran/protocol'

interface WatchOptions {
  readonly addresses: readonly HostPort[]
  /** The timeout of one probe. */
  readonly timeoutMs: number
  readonly signal: AbortSignal
}

/** Uses a connection of its own, so that a slow request does not look like an outage. */
async function probe(source: ClusterClient, address: HostPort, timeoutMs: number) {
  try {
    const broker = await source.nodeAt(address, 'poll')
    const { brokers } = await broker.request(apis.metadata, { topics: [] }, timeoutMs)
    if (brokers.length === 0)
      throw new ConnectionError(`${address.host}:${address.port} lists no live brokers`)
  } catch (error) {
    // A broker that rejects the credentials is reachable, and the command reports that itself.
    if (!(error instanceof ClientError)) throw error
  }
  return address
}

/** Resolves with the reason once none of the addresses responds. Rejects when it is aborted. */
export async function awaitOutage(
  source: ClusterClient,
  { addresses, timeoutMs, signal }: WatchOptions,
): Promise<string> {
  // Connections also fail at once during a restart, or with a wrong security protocol, for which
  // the command has a better diagnosis.
  const graceMs = timeoutMs / 2
  let respondedAtMs = performance.now()
  for (let candidates = addresses; ; await sleep(timeoutMs / 10, null, { signal })) {
    try {
      // Closing the client waits for pending connections, so the others are not probed again.
      candidates = [await Promise.any(candidates.map(each => probe(source, each, timeoutMs)))]
      respondedAtMs = performance.now()
    } catch (error) {
      const errors = (error as AggregateError).errors as Error[]
      const unexpected = errors.find(each => !(each instanceof ConnectionError))
      if (unexpected !== undefined) throw unexpected
      if (candidates.length === addresses.length && performance.now() - respondedAtMs >= graceMs)
        return `No broker can be reached (${errors.map(each => each.message).join('; ')}).`
      candidates = addresses
    }
  }
}
