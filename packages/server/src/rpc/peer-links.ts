import type { HostPort, NodeId } from '@trimaran/common'

/** The id and address of another node. */
export interface PeerAddress extends HostPort {
  readonly nodeId: NodeId
}

/** The receiver of events from links to other nodes. */
export interface PeerReceiver {
  frame(from: NodeId, frame: Uint8Array): void
  /** The node's last stream broke, and a dial was refused or unanswered within 200 ms (docs/decisions.md, 15). */
  gone(nodeId: NodeId): void
  /** A link came up where there was none, or to a new incarnation. Requests that had no answer yet are lost. */
  reachable(nodeId: NodeId): void
  /** The node was dialled, and has another cluster id. */
  ofOtherCluster?(nodeId: NodeId): void
}

/** Ordered, at-most-once byte frames between nodes; over gRPC streams in production, simulated in the simulator. */
export interface PeerLinks {
  /**
   * Sends a frame, whose pieces must stay unchanged from then on. Returns false if there is no link at the moment: the
   * frame is dropped, and the peer is dialled.
   */
  send(to: NodeId, frame: readonly Uint8Array[]): boolean
  learn(peer: PeerAddress): void
  /** Addresses of nodes that are not known yet. They are dialled as long as there is no link at all. */
  seek?(servers: readonly HostPort[]): void
  /** Returns null if the address of the node is unknown. */
  addressOf?(nodeId: NodeId): HostPort | null
  start(receiver: PeerReceiver): void
}
