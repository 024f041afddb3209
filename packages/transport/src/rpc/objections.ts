import type { NodeId } from '@trimaran/common'
import type { Hello } from './envelope.ts'

/** The identity that a sender gives, and the node that it wants. */
export type Claim = Pick<Hello, 'clusterId' | 'nodeId' | 'toNodeId'>

/** Stands for the peer's node id in a dial that knows only an address. */
export const anyNodeId = -1

/** Begins the gRPC status text of a refusal by name, so that the dialling node can tell it from a dead peer. */
export const refusalPrefix = 'refused: '
/** Begins a refusal for a certificate, a password or their lack. Such a peer runs, so it is not gone. */
export const unauthenticatedPrefix = `${refusalPrefix}not authenticated: `
/** Begins the reason of a refusal for the cluster id, in every release. */
export const otherClusterText = 'cluster id '
/** Occurs in the reason of a refusal of a restored copy. Peers match it, so it must not change. */
export const restoredCopyText = 'runs on a copy of the data'

/** Returns why the sender is refused, or null. `expected` is the node that this side has dialled, if it knows. */
export function objectionTo(
  claim: Claim,
  { clusterId, nodeId }: Omit<Claim, 'toNodeId'>,
  expected: NodeId | null = null,
): string | null {
  if (claim.clusterId !== clusterId) {
    return `${otherClusterText}${claim.clusterId} of node ${claim.nodeId} is not ${clusterId} of node ${nodeId}`
  }
  if (claim.nodeId === nodeId) return `node id ${nodeId} is used by another process, too`
  if (expected !== null && claim.nodeId !== expected) {
    return `node ${claim.nodeId} answers where node ${expected} should`
  }
  if (claim.toNodeId !== nodeId && claim.toNodeId !== anyNodeId)
    return `node ${nodeId} is not node ${claim.toNodeId}`
  return null
}
