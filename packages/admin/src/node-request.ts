import { ConnectionError, type ClusterClient, type KafkaConnection } from '@trimaran/client'
import { awaitResponse, type WaitResult } from '@trimaran/client/busy-broker'
import type { HostPort, NodeId } from '@trimaran/common'

export type NodeResult<T> = WaitResult<T> | { readonly kind: 'unreachable' }

/**
 * Waits for the response of one node with `awaitResponse`. If the node is unreachable or times out,
 * the client tries other brokers first from then on. Only connection errors are caught.
 */
export async function awaitNode<T>(
  client: ClusterClient,
  node: NodeId | HostPort,
  response: Promise<T>,
  timeoutMs: number,
  connection?: Promise<KafkaConnection>,
  waitMsMax?: number,
): Promise<NodeResult<T>> {
  const waiting = awaitResponse(response, timeoutMs, connection, waitMsMax)
  const result = await waiting.catch((error: unknown) => {
    if (error instanceof ConnectionError) return { kind: 'unreachable' } as const
    throw error
  })
  if (result.kind !== 'response') client.doubt(node)
  return result
}
