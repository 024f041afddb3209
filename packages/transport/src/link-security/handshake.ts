/**
 * Authenticates a connection before gRPC gets it. docs/reference/inter-node-protocol.md
 * specifies it.
 *
 *   initiator ── preface, offer ─▶  ◀─ choice ──  ◀═ TLS ═▶  ── proofs ─▶  ◀─ result ── acceptor
 */
import { randomBytes } from 'node:crypto'
import type { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import type { Image } from '@trimaran/metadata'
import { securedPreface } from '@trimaran/protocol'
import { olderReleaseReason } from '../peer-release.ts'
import type { ClaimedIdentity } from '../rpc/rejections.ts'
import type { LinkAuthMethod } from './auth-methods.ts'
import {
  noMethodChoice,
  encodeFrame,
  handshakeVersion,
  messages,
  type Proofs,
  readMessage,
  send,
} from './messages.ts'
import { emptyResult, type ProofResult, sendProofs, verifyProofs } from './proof-exchange.ts'
import { buildTranscript } from './transcript.ts'

const nonceBytes = 32

/** One node has rejected the other's credentials. The message says which, and why. */
export class LinkAuthError extends Error {}
/** The peer has responded that its links are not secured. */
export class UnsecuredPeerError extends LinkAuthError {}
/** The peer is authenticated, but has another cluster id or node id than expected. */
export class WrongPeerError extends Error {}

/** Sanitizes text from an unauthenticated peer, because it will be shown in terminals. */
const printable = (text: string, lengthMax = 500): string =>
  text.slice(0, lengthMax).replaceAll(/\p{C}/gu, '?')

export const formatMethodNames = (methods: readonly LinkAuthMethod[]): string =>
  methods.map(({ name }) => `'${name}'`).join(' or ')

export interface Authenticated extends ProofResult {
  readonly socket: Socket
}

interface LocalCredentials {
  readonly methods: readonly LinkAuthMethod[]
  /** The metadata with the SCRAM credentials. */
  readonly image: () => Image
}

export interface Initiator {
  readonly claim: ClaimedIdentity
  /** The host name that was dialed. */
  readonly host: string
  /**
   * Called on the peer's first response, which shows that it is alive. Authentication may take
   * longer.
   */
  onResponse(): void
}

/** Rejects with one of the errors above, or with the error of the connection. */
export async function initiateHandshake(
  socket: Socket,
  { methods, image }: LocalCredentials,
  initiator: Initiator,
): Promise<Authenticated> {
  const { claim, host } = initiator
  const rejection = (reason: string): LinkAuthError =>
    new LinkAuthError(`node ${claim.nodeId} rejected this peer: ${reason}`)
  const offer = encodeFrame(messages.offer, {
    ...claim,
    nonce: randomBytes(nonceBytes),
    methods: methods.map(({ name }) => name),
    version: handshakeVersion,
  })
  socket.write(Buffer.concat([Buffer.from(securedPreface), offer]))
  const { message: choice, frame } = await readMessage(socket, messages.choice)
  initiator.onResponse()
  if (choice.authError !== '') throw new LinkAuthError(printable(choice.authError))
  if (choice.version < handshakeVersion)
    throw new LinkAuthError(olderReleaseReason('the peer', `node ${claim.nodeId}`))
  const method = methods.find(({ name }) => name === choice.method)
  if (method === undefined) {
    throw new UnsecuredPeerError(
      `the peer's links are not secured, but node ${claim.nodeId} requires ${formatMethodNames(methods)}; give the peer the same ssl.* keys, JAAS config or node.link.secret, and node.link.security=require; if you are securing a running cluster, do not restart the peer yet, but begin again with node ${claim.nodeId}; for a staged migration, see docs/security/inter-node-authentication.md`,
    )
  }
  const secured =
    (await method.tls?.connect(socket).catch((error: Error & { code?: string }) => {
      if (error.code?.startsWith('ERR_SSL') !== true) throw error
      throw rejection(
        `the TLS handshake failed (${error.code}); compare ssl.enabled.protocols and ssl.cipher.suites`,
      )
    })) ?? null
  const problem = method.requiresTrustedPeer ? certificateProblem(method, secured, host) : null
  if (problem !== null) throw rejection(problem)
  const connection = secured ?? socket
  const transcript = buildTranscript(offer, frame, secured)
  const exchange = { connection, method, image, transcript }
  const { result, scopes, scram } = await sendProofs(exchange)
  if (result.authError !== '') throw new LinkAuthError(printable(result.authError))
  if (scopes.length === 0) throw rejection('it does not know the password or secret')
  if (result.identityError !== '') throw new WrongPeerError(printable(result.identityError))
  return { socket: connection, scopes, scram }
}

export interface Acceptor {
  /** Why this node has no authentication method. */
  readonly unavailableReason: string
  /** Returns the reason to reject a peer even though it has authenticated, or null. */
  rejectionReason(claim: ClaimedIdentity): string | null
  onRejected(claim: ClaimedIdentity, reason: string): void
}

/**
 * Starts after the preface. Resolves with null if the peer is denied, and rejects if it
 * disconnects.
 */
export async function acceptHandshake(
  socket: Socket,
  { methods, image }: LocalCredentials,
  acceptor: Acceptor,
): Promise<Authenticated | null> {
  const { message: offer, frame } = await readMessage(socket, messages.offer)
  const reject = (reason: string): string => {
    acceptor.onRejected(offer, reason)
    return `the peer rejected node ${offer.nodeId}: ${reason}`
  }
  if (offer.version < handshakeVersion) {
    socket.resume().end(noMethodChoice(reject(olderReleaseReason('it', 'its peer'))))
    return null
  }
  const method = methods.find(({ name }) => offer.methods.includes(name))
  if (method === undefined) {
    const offered = printable(offer.methods.join("' or '"), 120)
    const reason =
      methods.length === 0
        ? acceptor.unavailableReason
        : `it offers '${offered}', but ${formatMethodNames(methods)} is required; give all nodes the same inter-node security protocols and node.link.secret; for a staged migration, see docs/security/inter-node-authentication.md`
    socket.resume().end(noMethodChoice(reject(reason)))
    return null
  }
  const choice = encodeFrame(messages.choice, {
    nonce: randomBytes(nonceBytes),
    method: method.name,
    authError: '',
    version: handshakeVersion,
  })
  socket.write(choice)
  const secured = (await method.tls?.accept(socket)) ?? null
  const connection = secured ?? socket
  const exchange = {
    connection,
    method,
    image,
    transcript: buildTranscript(frame, choice, secured),
  }
  const { message: proofs } = await readMessage(connection, messages.proofs)
  const problem = initiatorCertificateProblem(method, secured)
  const checkIdentity = (): string => printable(acceptor.rejectionReason(offer) ?? '')
  const proved =
    problem === null ? await verifyProofs(exchange, proofs, offer.clusterId, checkIdentity) : null
  const result =
    proved === null
      ? { ...emptyResult, authError: reject(problem ?? wrongKeyText(method, proofs)) }
      : proved.result
  await send(connection, encodeFrame(messages.result, result))
  if (proved !== null && result.identityError === '')
    return { socket: connection, scopes: proved.scopes, scram: proved.scram }
  connection.resume().end()
  return null
}

/**
 * Describes a failed password proof. The text is the same whether the user is unknown, is not a
 * node, or has the wrong password, so that it does not reveal which users exist.
 */
function wrongKeyText({ secrets }: LinkAuthMethod, { proofs: [proof] }: Proofs): string {
  if (secrets.length > 0) return 'it has a different node.link.secret'
  const user = printable(proof?.user ?? '', 80)
  return `user ${user} is not a node user, or its password is wrong; a node must authenticate as the same user as its peer, or as a SCRAM user or a user_… of the peer's JAAS config that is in super.users or node.link.principals; or set the same node.link.secret on all nodes`
}

function initiatorCertificateProblem(
  method: LinkAuthMethod,
  secured: TLSSocket | null,
): string | null {
  // If the password identifies the node, a certificate with only the clientAuth usage is enough.
  const isUnverified = method.requiresClientCertificate && secured?.authorized !== true
  if (method.certificates === null && !isUnverified) return null
  return certificateProblem(method, secured, null)
}

/** `host` is null if the peer is the initiator. */
function certificateProblem(
  { tls, certificates, verifiesHost }: LinkAuthMethod,
  secured: TLSSocket | null,
  host: string | null,
): string | null {
  if (tls === null || secured === null) return 'the connection has no TLS'
  const certificate = tls.certificateOf(secured)
  if (typeof certificate === 'string') return certificate
  if (host !== null && verifiesHost(host)) {
    // As in Kafka, the name of a configured host identifies the node that responds there.
    if (tls.isForHost(certificate, host)) return null
    return `its certificate is not valid for the host ${host}; add the name to it`
  }
  const identity = tls.identityOf(certificate)
  if (certificates?.isNode(identity) ?? true) return null
  if (identity.principal === null)
    return `its certificate has an empty subject, and its alternative names (${printable(identity.alternativeNames.join(', '), 200)}) do not identify a node; if it is a node's certificate, give it a subject, or add DNS:NAME to node.link.principals`
  return `its certificate belongs to ${printable(identity.principal, 200)}, which is not a node principal; if it is a node's certificate, add it to node.link.principals on every node, or to super.users if node.link.principals is not set`
}
