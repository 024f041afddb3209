import { ClusterError, type NodeId } from '@trimaran/common'

type SpeakerField = 'replicaId' | 'brokerId' | 'brokerEpoch' | 'incarnationId'

/**
 * Throws if a request speaks for another node than its sender, which is known from the link and never from the body.
 */
export function checkSender(from: NodeId, body: object): void {
  const request: Partial<Record<SpeakerField, unknown>> = body
  const speaksForBroker = 'brokerEpoch' in request || 'incarnationId' in request
  const claimed = request.replicaId ?? (speaksForBroker ? request.brokerId : from)
  if (claimed === from) return
  throw new ClusterError('RPC_INVALID', `node ${from} speaks for node ${String(claimed)}`)
}
