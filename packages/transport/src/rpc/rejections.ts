/** The reasons for which a node rejects a connection from another node. */
import type { NodeId } from '@trimaran/common'
import type { Hello } from './envelope.ts'

/** The identity that a sender claims, and the node that it dialed. */
export type ClaimedIdentity = Pick<Hello, 'clusterId' | 'nodeId' | 'toNodeId'>

/** The peer's node id in a dial for which only an address is known. */
export const anyNodeId = -1

/**
 * Starts the gRPC status text of an explicit rejection, so that the dialing node can distinguish it
 * from a dead peer. Peers of all releases match it, so it must not change.
 */
export const rejectionPrefix = 'refused: '
/**
 * Starts a rejection for wrong or missing credentials. Such a peer is running, so it is not
 * reported as down. Peers match it, so it must not change.
 */
export const unauthenticatedPrefix = `${rejectionPrefix}not authenticated: `
/**
 * Starts the reason for rejecting another cluster's node. Peers of all releases match it, so it
 * must not change. No other rejection may contain it.
 */
export const otherClusterText = 'cluster id '
/** Occurs in the reason for rejecting a restored copy. Peers match it, so it must not change. */
export const restoredCopyText = 'runs on a copy of the data'

/**
 * Returns the reason to reject the sender, or null. `expected` is the node that this side dialed,
 * if known.
 */
export function claimRejectionReason(
  claim: ClaimedIdentity,
  { clusterId, nodeId }: Omit<ClaimedIdentity, 'toNodeId'>,
  expected: NodeId | null = null,
): string | null {
  if (claim.clusterId !== clusterId) {
    return `${otherClusterText}${claim.clusterId} of node ${claim.nodeId} is not ${clusterId} of node ${nodeId}`
  }
  if (claim.nodeId === nodeId) return `node id ${nodeId} is also used by another process`
  if (expected !== null && claim.nodeId !== expected) {
    return `expected node ${expected} at this address, but node ${claim.nodeId} responded`
  }
  if (claim.toNodeId !== nodeId && claim.toNodeId !== anyNodeId)
    return `node ${claim.nodeId} dialed node ${claim.toNodeId}, but reached node ${nodeId}`
  return null
}
