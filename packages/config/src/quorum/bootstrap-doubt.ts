/**
 * Finds configurations that make a node the only voter without proving that it is the first node of
 * its cluster. A new node with such a configuration waits instead of bootstrapping a quorum.
 */
import type { HostPort, NodeId } from '@trimaran/common'

export interface BootstrapDoubt {
  /** The node bootstraps once this address reaches it. If null, only a new configuration helps. */
  readonly address: HostPort | null
  readonly reason: string
  readonly remedy: string
}

const formatHostPort = ({ host, port }: HostPort): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`

const declaration = (nodeId: NodeId, address: string): string =>
  `If this is the only or the first node, set node.id=${nodeId} and controller.quorum.voters=${nodeId}@${address}.`

/** The node does not know its own host name, so the only controller may be another node. */
export const unprovenAddress = (
  nodeId: NodeId,
  address: HostPort,
  toJoin: string,
): BootstrapDoubt => ({
  address: { host: address.host, port: address.port },
  reason: `The only controller is ${formatHostPort(address)}, and this node bootstraps a cluster only if that address reaches it.`,
  remedy: `To join the cluster at that address, ${toJoin}. ${declaration(nodeId, formatHostPort(address))}`,
})

/** `evidence` is a clause that says why there are other nodes. */
export const missingQuorum = (nodeId: NodeId, port: number, evidence: string): BootstrapDoubt => ({
  address: null,
  reason: `${evidence}, but the configuration does not say where the other nodes are.`,
  remedy: `Set controller.quorum.bootstrap.servers to their controller addresses. ${declaration(nodeId, `HOST:${port}`)}`,
})
