import { setImmediate as nextTurn } from 'node:timers/promises'
import { ConnectionError, type ClusterClient } from '@trimaran/client'
import type { HostPort, NodeId } from '@trimaran/common'

export type NodeResult<T> =
  | { readonly kind: 'response'; readonly value: T }
  | { readonly kind: 'timeout' | 'unreachable' }

/**
 * Waits for the response of one node. If the node is unreachable or times out, the client tries
 * other brokers first from then on. A timeout does not cancel the request. Errors other than
 * connection errors are thrown.
 */
export async function awaitNode<T>(
  client: ClusterClient,
  node: NodeId | HostPort,
  response: Promise<T>,
  timeoutMs: number,
): Promise<NodeResult<T>> {
  const timeout = Promise.withResolvers<NodeResult<T>>()
  // If the event loop was blocked, the response may already be in the socket, so poll once more.
  const timer = setTimeout(() => timeout.resolve(nextTurn({ kind: 'timeout' as const })), timeoutMs)
  const settled = response.then(
    (value): NodeResult<T> => ({ kind: 'response', value }),
    (error: unknown): NodeResult<T> => {
      if (error instanceof ConnectionError) return { kind: 'unreachable' }
      throw error
    },
  )
  try {
    const result = await Promise.race([settled, timeout.promise])
    // Mark the node as suspect, so that the client tries it last.
    if (result.kind !== 'response') client.doubt(node)
    return result
  } finally {
    clearTimeout(timer)
  }
}
