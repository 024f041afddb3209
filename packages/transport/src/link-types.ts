/** The options of the gRPC links, and what they keep for each peer. */
import type { Socket } from 'node:net'
import type { Clock, HostPort, LogEvent, NodeId, Uuid } from '@trimaran/common'
import type { BindAddress } from '@trimaran/runtime/addresses'
import type { Dialer } from './dialer.ts'
import type { LookUp } from '@trimaran/runtime/host-names'
import type { LinkGrant } from './link-security/grant.ts'
import type { LinkGuard } from './link-security/link-guard.ts'
import type { LinkStream } from './link-stream.ts'
import type { CopyGuard } from './relocation/copy-guard.ts'
import type { Framing } from './rpc/lane-framing.ts'
import type { PeerAddress } from './rpc/peer-links.ts'
import type { ControllerSettings } from './controller-settings.ts'

export interface GrpcLinksOptions {
  readonly clock: Clock
  readonly clusterId: string
  readonly nodeId: NodeId
  /** This is new with every start of the process. */
  readonly incarnationId: Uuid
  readonly listen: BindAddress
  /** Receives the connections to this port that are not from nodes. */
  readonly clients: (socket: Socket) => void
  /** Where peers dial this node; port 0 means the one that was bound. */
  readonly advertised: HostPort
  /** Where peers are dialled, whatever they advertise: proxies that make links fail on command. */
  readonly detours?: readonly PeerAddress[]
  /** Finds the addresses of a name. The default is the system's resolver. */
  readonly lookUp?: LookUp
  /** Authenticates peers. Without it the links are in plaintext. */
  readonly guard?: LinkGuard | null
  /** The port opens only when this is known, so that no hello goes unchecked. */
  readonly copyGuard?: Promise<CopyGuard | null>
  /** A peer with another digest is linked all the same, with a warning. */
  readonly authorizerDigest?: string
  readonly controllerSettings?: ControllerSettings
  readonly logEvent: LogEvent
}

export interface Link {
  readonly grant: LinkGrant
  readonly stream: LinkStream
  readonly framing: Framing
  readonly incarnationId: Uuid
  readonly relaysClients: boolean
  readonly controllerSettings: ControllerSettings
}

export interface Peer {
  readonly nodeId: NodeId
  address: PeerAddress | null
  /** The first link is in use; another may exist when both sides dialled at the same time. */
  links: Link[]
  readonly dialer: Dialer
  /** This is true from the break of the last link until a dial has shown whether the peer is gone. */
  suspect: boolean
  cancelJudgement: () => void
  /** Failed dials since the last link. */
  failedDialCount: number
  backoffMs: number
  wantedUntilMs: number
  /** The next dial is one of the rare ones to a member. A frame does not wait for it. */
  isIdle: boolean
  cancelRedial: (() => void) | null
  /** Last refusal that was logged, so that each is logged once. */
  refusal: string | null
}
