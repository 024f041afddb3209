/**
 * Checks every frame of a link, in both directions, against the peer's scopes. A scope is the
 * permission to use Kafka's inter-broker or controller listener, which the peer gains by
 * authenticating with that listener's credentials.
 */
import { type Clock, ClusterError, concatBytes, type LogEvent, type NodeId } from '@trimaran/common'
import { controllerCalls, type ControllerRequests } from '@trimaran/metadata'
import type { Link } from '../link-types.ts'
import type { ClientRequest } from '../rpc/client-request.ts'
import { decodeEnvelope, encodeEnvelope, isQuorumFrame } from '../rpc/envelope.ts'
import type { Envelope, PeerRequestKind } from '../rpc/envelope.ts'
import type { Direction } from '../rpc/peer-links.ts'
import { allScopes, type LinkScope } from './grant.ts'

/**
 * How long a denial shows as a health warning. Denied requests are retried more often than this, so
 * the warning lasts as long as its cause.
 */
const warningMs = 30_000

type RequiredScope = LinkScope | 'any'
type Call = Extract<Envelope, { call: PeerRequestKind }>

const isControllerCall = (call: PeerRequestKind): call is keyof ControllerRequests =>
  Object.hasOwn(controllerCalls, call)

function requiredScopeOfCall({ kind, call, body }: Call, direction: Direction): RequiredScope {
  if (isControllerCall(call)) return 'controller'
  switch (call) {
    case 'replicaFetch':
    case 'checkCopy':
    case 'addOrVerify':
    case 'writeMarkers':
    case 'shareState':
    case 'endOffsets':
    case 'appendDeadLetters':
    case 'resumeDeadLetters':
      return 'inter-broker'
    // Controllers also send this call to brokers, and it carries only an offset.
    case 'awaitMetadata':
      return 'any'
    // The web console relays Kafka requests on behalf of its users. A peer with only the controller
    // scope may be sent such requests for its controller listener (an empty `listenerName`), but
    // may not send any, because it could claim to act for any user.
    case 'clientRequest':
      if (kind === 'response') return direction === 'incoming' ? 'any' : 'inter-broker'
      return direction === 'outgoing' && (body as ClientRequest).listenerName === ''
        ? 'controller'
        : 'inter-broker'
  }
}

function requiredScope(envelope: Envelope, direction: Direction): RequiredScope | null {
  switch (envelope.kind) {
    case 'request':
    case 'response':
      return requiredScopeOfCall(envelope, direction)
    case 'quorum':
      return 'controller'
    // Safe because `GrpcLinks` ignores the addresses in the Hello of a peer without the controller
    // scope.
    case 'hello':
    case 'failure':
      return 'any'
  }
}

function tryDecode(frame: readonly Uint8Array[]): Envelope | null {
  try {
    return decodeEnvelope(frame.length === 1 ? (frame[0] as Uint8Array) : concatBytes(frame))
  } catch (error) {
    if (error instanceof ClusterError) return null
    throw error
  }
}

interface Ports {
  readonly clock: Clock
  readonly logEvent: LogEvent
}

export class LinkAuthorizer {
  readonly #ports: Ports
  /** The last denial on each open link. */
  readonly #denials = new Map<Link, { readonly reason: string; readonly untilMs: number }>()

  constructor(ports: Ports) {
    this.#ports = ports
  }

  /**
   * Returns false if the frame must be dropped. If it is a request from the peer, sends a failure
   * response.
   */
  authorize(peer: NodeId, link: Link, frame: readonly Uint8Array[], direction: Direction): boolean {
    const { grant } = link
    const missing = allScopes.find(scope => !grant.scopes.includes(scope))
    if (missing === undefined) return true
    // Quorum messages can be large, and their first byte is enough.
    const isQuorum = frame[0] !== undefined && isQuorumFrame(frame[0])
    const envelope = isQuorum ? null : tryDecode(frame)
    const required = isQuorum ? 'controller' : envelope && requiredScope(envelope, direction)
    if (required === 'any' || grant.scopes.some(scope => scope === required)) return true
    if (grant.canGainByReauthenticating(missing)) {
      // The sender of the frame must not see the link close within its own call.
      queueMicrotask(() => link.stream.destroy('reconnecting to authenticate again'))
      return false
    }
    const reason = `node ${peer} has not authenticated with the credentials of the ${missing} listener`
    const isCall = envelope !== null && 'call' in envelope
    if (direction === 'incoming' && envelope?.kind === 'request') {
      const failure = { id: envelope.id, code: 'RPC_UNAVAILABLE', message: reason }
      link.framing.send(encodeEnvelope({ kind: 'failure', failure }), 'controller')
    }
    this.#report(peer, link, reason, isCall ? envelope.call : isQuorum ? 'quorum' : 'unknown')
    return false
  }

  linkClosed(link: Link): void {
    this.#denials.delete(link)
  }

  warnings(): readonly string[] {
    const nowMs = this.#ports.clock.monotonicMs()
    const recent = [...this.#denials.values()].filter(({ untilMs }) => nowMs < untilMs)
    return [...new Set(recent.map(({ reason }) => reason))].map(
      reason =>
        `Inter-node requests are denied: ${reason}. Compare that listener's security protocol and JAAS configuration on both nodes.`,
    )
  }

  #report(peer: NodeId, link: Link, reason: string, call: string): void {
    const { clock, logEvent } = this.#ports
    const nowMs = clock.monotonicMs()
    if (nowMs >= (this.#denials.get(link)?.untilMs ?? -Infinity))
      logEvent('warn', 'inter-node request denied', { peer, call, reason })
    this.#denials.set(link, { reason, untilMs: nowMs + warningMs })
  }
}
