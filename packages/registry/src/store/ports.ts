import type { Clock, LogEvent, NodeId, Random } from '@trimaran/common'
import type { Api, Decoded, Encodable, Struct } from '@trimaran/protocol'

/** A Kafka request failed, and a retry may succeed. The request may still have taken effect. */
export class TransientError extends Error {
  override readonly name = 'TransientError'
}

/**
 * The schema store's injected dependencies. They cover everything nondeterministic, so that the
 * deterministic simulator can run the store unchanged.
 */
export interface StorePorts {
  readonly clock: Clock
  readonly random: Random
  readonly logEvent: LogEvent
  /** The memory for schemas. Unlimited by default. */
  readonly memoryBytes?: number | undefined
  /** Sends one request. Rejects with a `TransientError` if there is no response. */
  request<Q extends Struct, R extends Struct>(
    broker: NodeId | 'any',
    api: Api<Q, R>,
    body: Encodable<Q>,
  ): Promise<Decoded<R>>
}

/** How long a broker may wait for replication or for the controller before the store retries. */
export const brokerTimeoutMs = 1500
