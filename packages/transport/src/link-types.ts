/**
 * The options and the per-peer state of `GrpcLinks`. A link is the connection between two nodes.
 */
import type { Socket } from 'node:net'
import type { Clock, HostPort, LogEvent, NodeId, Uuid } from '@trimaran/common'
import type { BindAddress } from '@trimaran/runtime/addresses'
import type { Dialer } from './dialer.ts'
import type { LookUp } from '@trimaran/runtime/host-names'
import type { LinkGrant } from './link-security/grant.ts'
import type { LinkAuthenticator } from './link-security/link-authenticator.ts'
import type { Keepalive } from './link-state/keepalive.ts'
import type { LinkTiming } from './link-state/link-timing.ts'
import type { PeerConnection } from './link-state/peer-connection.ts'
import type { StripedStream } from './striping/striped-stream.ts'
import type { RestoredCopyGuard } from './copy-detection/copy-guard.ts'
import type { LaneFraming } from './rpc/lane-framing.ts'
import type { PeerAddress } from './rpc/peer-links.ts'
import type { ControllerSettings } from './controller-settings.ts'

export interface GrpcLinksOptions {
  readonly clock: Clock
  readonly timing: LinkTiming
  readonly clusterId: string
  readonly nodeId: NodeId
  /** Unique to each start of the process. */
  readonly incarnationId: Uuid
  readonly listen: BindAddress
  /** If false, gRPC is loaded for the first link instead of at startup. Defaults to true. */
  readonly expectsPeers?: boolean
  /** Receives the connections to this port that are not from nodes. */
  readonly clients: (socket: Socket) => void
  /** Whether a node without an authenticator accepts this connection. The default is true. */
  readonly admitsPlaintext?: (socket: Socket) => boolean
  /** The address at which peers dial this node. Port 0 means the port that was actually bound. */
  readonly advertised: HostPort
  /**
   * Overrides the advertised addresses of peers, to route links through fault injection proxies.
   */
  readonly addressOverrides?: readonly PeerAddress[]
  /** Resolves a host name. Defaults to the system resolver. */
  readonly lookUp?: LookUp
  /** Authenticates peers. If omitted, the links are in plaintext. */
  readonly authenticator?: LinkAuthenticator | null
  /**
   * Rejects nodes that run on a restored copy of another node's data. The port opens only after
   * this resolves, so that every peer is checked.
   */
  readonly copyGuard?: Promise<RestoredCopyGuard | null>
  /**
   * A digest of the authorizer settings. A peer with a different one is accepted, with a warning.
   * The server's `AuthorizerGuard` decides whether a node without an authorizer may continue.
   */
  readonly authorizerDigest?: string
  readonly controllerSettings?: ControllerSettings
  readonly logEvent: LogEvent
}

export interface Link {
  /** The peer's permissions on this link. */
  readonly grant: LinkGrant
  readonly stream: StripedStream
  /** True if this node dialed the link, and false if it accepted it. */
  readonly isDialed: boolean
  /** The `linkNumber` in the Hello of the accepting node. */
  readonly number: number
  readonly framing: LaneFraming
  readonly keepalive: Keepalive
  readonly incarnationId: Uuid
  readonly controllerSettings: ControllerSettings
  /** The peer's uptime in its Hello, or null if it has no authorizer. */
  readonly authorizerUptimeMs: number | null
}

export interface Peer {
  readonly nodeId: NodeId
  address: PeerAddress | null
  readonly connection: PeerConnection<Link>
  readonly dialer: Dialer
  /** Failed dials since the last link. */
  failedDialCount: number
  /** The last rejection that was logged, to avoid repeating it. */
  lastRejection: string | null
}
