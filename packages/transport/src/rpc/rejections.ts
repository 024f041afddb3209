/** The reasons for which a node rejects a connection from another node. */
import type { NodeId } from '@trimaran/common'
import type { Hello } from './envelope.ts'

/** The identity that a sender claims, and the node that it dialed. */
export type ClaimedIdentity = Pick<Hello, 'clusterId' | 'nodeId' | 'toNodeId'>

/** The peer's node id in a dial for which only an address is known. */
export const anyNodeId = -1

/**
 * Starts the gRPC status text of an explicit rejection, so that the dialing node can distinguish it
 * from a dead peer. Peers match it, so it must not change.
 */
export const rejectionPrefix = 'refused: '
/**
 * Starts a rejection for wrong or missing credentials. Such a peer is running, so it is not
 * reported as down. Peers match it, so it must not change.
 */
export const unauthenticatedPrefix = `${rejectionPrefix}not authenticated: `
/**
 * Starts the reason for rejecting another cluster's node. Peers match it, so it must not change. No
 * other rejection may contain it.
 */
export const otherClusterText = 'cluster id '
/** Occurs in the reason for rejecting a restored copy. Peers match it, so it must not change. */
export const restoredCopyText = 'runs on a copy of the data'
/** Occurs in the reason for rejecting an outdated node. Peers match it, so it must not change. */
export const olderReleaseText = 'runs a release before'

/** The authentication handshake precedes the Hello, and carries no incarnation id. */
type Incarnation = Partial<Pick<Hello, 'incarnationId'>>

function sameNodeIdReason(claim: ClaimedIdentity & Incarnation, local: Incarnation): string {
  const { nodeId, toNodeId, incarnationId } = claim
  const duplicate = `node id ${nodeId} is also used by another process`
  if (incarnationId !== undefined && incarnationId !== local.incarnationId) return duplicate
  const outcome = `but reached itself${incarnationId === undefined ? `, unless ${duplicate}` : ''}`
  if (toNodeId === anyNodeId) return `node ${nodeId} dialed a bootstrap server, ${outcome}`
  return (
    `node ${nodeId} dialed node ${toNodeId}, ${outcome}; set node.advertised.listener or the ` +
    `voter entry of node ${toNodeId} to an address that other hosts can reach`
  )
}

/**
 * Returns the reason to reject the sender, or null. `expected` is the node that this side dialed,
 * if known.
 */
export function claimRejectionReason(
  claim: ClaimedIdentity & Incarnation,
  local: Omit<ClaimedIdentity, 'toNodeId'> & Incarnation,
  expected: NodeId | null = null,
): string | null {
  const { clusterId, nodeId } = local
  if (claim.clusterId !== clusterId) {
    return `${otherClusterText}${claim.clusterId} of node ${claim.nodeId} is not ${clusterId} of node ${nodeId}`
  }
  if (claim.nodeId === nodeId) return sameNodeIdReason(claim, local)
  if (expected !== null && claim.nodeId !== expected) {
    return `expected node ${expected} at this address, but node ${claim.nodeId} responded`
  }
  if (claim.toNodeId !== nodeId && claim.toNodeId !== anyNodeId)
    return `node ${claim.nodeId} dialed node ${claim.toNodeId}, but reached node ${nodeId}`
  return null
}
