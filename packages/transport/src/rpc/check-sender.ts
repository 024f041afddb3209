import { ClusterError, type NodeId } from '@trimaran/common'

type SenderField = 'replicaId' | 'brokerId' | 'brokerEpoch' | 'incarnationId'

/**
 * Throws if a request claims to come from another node than its sender. The sender's identity comes
 * from the link, never from the request body.
 */
export function checkSender(from: NodeId, body: object): void {
  const request: Partial<Record<SenderField, unknown>> = body
  const identifiesBroker = 'brokerEpoch' in request || 'incarnationId' in request
  const claimed = request.replicaId ?? (identifiesBroker ? request.brokerId : from)
  if (claimed === from) return
  throw new ClusterError(
    'RPC_INVALID',
    `node ${from} sent a request on behalf of node ${String(claimed)}`,
  )
}
