import type { HostPort, NodeId } from '@trimaran/common'
import type { ControllerSettings } from '../controller-settings.ts'

/** The id and address of another node. */
export interface PeerAddress extends HostPort {
  readonly nodeId: NodeId
}

/**
 * Frames of one lane keep their order. The lanes take turns on a link, so a large frame holds up only its own. They are
 * for the quorum's messages, calls to the controller, calls to brokers, the responses with records, and consoles.
 * A node that does not know the last lane is never sent a `clientRequest`, and never sends one.
 */
export const lanes = ['quorum', 'controller', 'broker', 'records', 'clients'] as const
export type Lane = (typeof lanes)[number]
export type Direction = 'incoming' | 'outgoing'

/** How the frames of a lane get on that travel in parts. */
export interface Transfer {
  /** When a part last reached the other end, or when the transfer began; on the monotonic clock. */
  readonly movedMs: number
  readonly isUnfinished: boolean
}

export interface LinkQuality {
  /** The peer knows the call `clientRequest`. */
  readonly relaysClients: boolean
  /** The link is in plaintext, although this node secures links: anybody may be at its other end. */
  readonly isBelowOwnSecurity: boolean
  /** What the peer applies while it is the active controller. */
  readonly controllerSettings?: ControllerSettings
}

/** A node that has not been reached for some seconds. */
export interface UnreachablePeer {
  /** Null for a bootstrap server. */
  readonly nodeId: NodeId | null
  readonly address: string
  readonly reason: string
  readonly forMs: number
}

/** The receiver of events from links to other nodes. */
export interface PeerReceiver {
  frame(from: NodeId, frame: Uint8Array): void
  /** The node's last stream broke, and a dial was refused or unanswered within 200 ms (docs/internals/decisions.md, 15). */
  gone(nodeId: NodeId, isRefused?: boolean): void
  /** A link came up where there was none, or to a new incarnation. Requests that had no answer yet are lost. */
  reachable(nodeId: NodeId): void
  /** The node was dialled, and has another cluster id. */
  ofOtherCluster?(nodeId: NodeId): void
  /** A part of a large frame of the quorum has come from the node, or has reached it. */
  quorumFrameMoved?(nodeId: NodeId, direction: Direction): void
  /** The first look-up of the node's name is still under way. This is repeated, and may name the receiver's own node. */
  lookingUp?(nodeId: NodeId): void
  /** Returns true if the node belongs to the cluster. It is then dialled for as long as it is out of reach. */
  isMember?(nodeId: NodeId): boolean
  /** Returns true if the node is registered as a broker. */
  isBroker?(nodeId: NodeId): boolean
}

/** Ordered, at-most-once byte frames between nodes; over gRPC streams in production, simulated in the simulator. */
export interface PeerLinks {
  /**
   * Sends a frame, whose pieces must stay unchanged from then on. Returns false if there is no link at the moment: the
   * frame is dropped, and the peer is dialled. Frames of different lanes may overtake each other.
   */
  send(to: NodeId, frame: readonly Uint8Array[], lane?: Lane): boolean
  /** Returns null if no frame of the lane has travelled in parts on the present link. */
  transfer?(peer: NodeId, lane: Lane, direction: Direction): Transfer | null
  /** Returns null if there is no link. */
  qualityOf?(peer: NodeId): LinkQuality | null
  unreachable?(): readonly UnreachablePeer[]
  /** What an operator must hear of the links' security. */
  warnings?(): readonly string[]
  learn(peer: PeerAddress): void
  /** Addresses of nodes that are not known yet. They are dialled as long as there is no link at all. */
  seek?(servers: readonly HostPort[]): void
  /** Returns null if the address of the node is unknown. */
  addressOf?(nodeId: NodeId): HostPort | null
  start(receiver: PeerReceiver): void
}
