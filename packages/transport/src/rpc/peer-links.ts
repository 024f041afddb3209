import type { HostPort, NodeId } from '@trimaran/common'
import type { ControllerSettings } from '../controller-settings.ts'

/** The host and port at which a node accepts inter-node links. */
export interface PeerAddress extends HostPort {
  readonly nodeId: NodeId
}

/**
 * A lane is a class of traffic on a link (the connection between two nodes). Frames within a lane
 * are ordered. Lanes share a link round-robin, so a large frame delays only its own lane. The lanes
 * carry quorum messages, controller calls, broker calls, replica fetch responses, and console
 * requests.
 */
export const lanes = ['quorum', 'controller', 'broker', 'records', 'clients'] as const
export type Lane = (typeof lanes)[number]
export type Direction = 'incoming' | 'outgoing'

/** The progress of a lane's multi-part frames. */
export interface Transfer {
  /**
   * When a part last reached the other end, or else when the transfer started, on the monotonic
   * clock.
   */
  readonly movedMs: number
  readonly isUnfinished: boolean
  /** For outgoing records: the bytes in flight that have recently filled the link. */
  readonly windowBytes?: number
}

/** The security of the link to a peer, and what its Hello says about it. */
export interface LinkQuality {
  /** The link is plaintext although this node secures its links, so the peer is unauthenticated. */
  readonly isBelowOwnSecurity: boolean
  /** The settings that the peer applies while it is the active controller. */
  readonly controllerSettings?: ControllerSettings
  /** Unique to each start of the peer's process. */
  readonly incarnationId?: string | undefined
  /** The peer's uptime when the link came up, or null if the peer has no authorizer. */
  readonly authorizerUptimeMs?: number | null
}

/** A node that has been unreachable for several seconds. */
export interface UnreachablePeer {
  /** Null for a bootstrap server. */
  readonly nodeId: NodeId | null
  readonly address: string
  readonly reason: string
  readonly forMs: number
}

/** The state of the link to a peer that this node has dialed or accepted. */
export interface LinkStatus {
  readonly nodeId: NodeId
  /** An `unresponsive` link is open, but the peer has missed its keepalives. */
  readonly state: 'connected' | 'unresponsive' | 'disconnected'
  /** How long the peer has been out of contact. 0 while it is connected. */
  readonly outageMs: number
  /** Null until it is measured. */
  readonly roundTripMs: number | null
  /** How often the link was established again, to the same process or a new one. */
  readonly reconnectionCount: number
}

/** The receiver of events from links to other nodes. */
export interface PeerReceiver {
  frame(from: NodeId, frame: Uint8Array): void
  /**
   * The node's last link broke, and a redial was refused or got no timely response (decision 15 in
   * docs/internals/decisions.md). If the link `wasSilent`, a keepalive timeout may have closed it,
   * so the break itself does not suggest that the process has ended.
   */
  gone(nodeId: NodeId, isRefused?: boolean, wasSilent?: boolean): void
  /**
   * A link came up where there was none, or to a new incarnation. Requests that were in flight are
   * lost.
   */
  reachable(nodeId: NodeId): void
  /** The node was dialed and has a different cluster id. */
  ofOtherCluster?(nodeId: NodeId): void
  /** A part of a large quorum frame was received from the node, or acknowledged by it. */
  quorumFrameMoved?(nodeId: NodeId, direction: Direction): void
  /**
   * The first DNS lookup of the node's host is still pending. Called repeatedly, possibly for the
   * receiver's own node.
   */
  lookingUp?(nodeId: NodeId): void
  /**
   * Returns true if the node is a cluster member, in which case it is redialed for as long as it is
   * unreachable.
   */
  isMember?(nodeId: NodeId): boolean
  /** Returns true if the node is registered as a broker. */
  isBroker?(nodeId: NodeId): boolean
}

/**
 * Ordered, at-most-once byte frames between nodes; over gRPC streams in production, simulated in
 * the simulator.
 */
export interface PeerLinks {
  /**
   * Sends a frame, whose pieces must not be modified afterwards. If there is no link, drops the
   * frame, dials the peer and returns false. Frames of different lanes may be reordered.
   */
  send(to: NodeId, frame: readonly Uint8Array[], lane?: Lane): boolean
  /** Returns null if the lane has had no multi-part frame on the current link. */
  transfer?(peer: NodeId, lane: Lane, direction: Direction): Transfer | null
  /** Returns null if there is no link. */
  qualityOf?(peer: NodeId): LinkQuality | null
  /** Returns true if there is a link to the peer. Otherwise it dials the peer. */
  ensureLink?(peer: NodeId): boolean
  statuses?(): readonly LinkStatus[]
  unreachable?(): readonly UnreachablePeer[]
  /** Returns health warnings about link security. */
  warnings?(): readonly string[]
  /** Sets or updates the address at which a peer is dialed. */
  learn(peer: PeerAddress): void
  /**
   * Sets the bootstrap servers, whose node ids are unknown. They are dialed while there is no link
   * at all.
   */
  seek?(servers: readonly HostPort[]): void
  /** Returns null if the address of the node is unknown. */
  addressOf?(nodeId: NodeId): HostPort | null
  start(receiver: PeerReceiver): void
}
