/**
 * What two nodes say on a connection before gRPC gets it:
 *
 *   dialling node ── preface, offer ──▶   ◀── choice ──   ◀══ TLS ══▶   ── proofs ──▶   ◀── verdict ── accepting node
 *
 * A proof covers its direction, the offer, the choice and the TLS session. So it is of no use on another connection, it
 * cannot be sent back, and nobody on the way can strike the stronger ways from the offer.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto'
import type { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { securedPreface } from '../listener/node-port.ts'
import type { Claim } from '../rpc/objections.ts'
import { frameOf, messages, type Proof, readMessage, send } from './messages.ts'
import type { Key, Way } from './ways.ts'

const nonceBytes = 32
const noBytes = Buffer.alloc(0)

/** One of the two nodes does not take the other for a node. The message says which, and why. */
export class Refusal extends Error {}
/** The other node has answered that its links are not secured. */
export class Unsecured extends Refusal {}
/** The other node is authenticated, and is not the one that was wanted. */
export class Objection extends Error {}

/** A peer that is not authenticated has written this text, and it will reach terminals. */
const printable = (text: string, lengthMax = 500): string =>
  text.slice(0, lengthMax).replaceAll(/\p{C}/gu, '?')

function transcriptOf(offer: Buffer, choice: Buffer, secured: TLSSocket | null): Buffer {
  const session =
    secured?.exportKeyingMaterial(32, 'EXPERIMENTAL trimaran link', noBytes) ?? noBytes
  return Buffer.concat([offer, choice, session])
}

const macOf = ({ bytes }: Key, direction: 'dialling' | 'accepting', transcript: Buffer): Buffer =>
  createHmac('sha256', bytes).update(`${direction}\0`).update(transcript).digest()

const isEqual = (a: Uint8Array, b: Uint8Array): boolean =>
  a.length === b.length && timingSafeEqual(a, b)

export interface Greeting {
  readonly claim: Claim
  /** The name under which the peer is dialled. */
  readonly host: string
  /** A process has answered, which may yet take a while for its proof. */
  answered(): void
}

/** Secures a connection that this node has opened. Rejects with a Refusal, or with the error of the connection. */
export async function greet(
  socket: Socket,
  ways: readonly Way[],
  greeting: Greeting,
): Promise<Socket> {
  const { claim, host } = greeting
  const refuse = (why: string): Refusal =>
    new Refusal(`node ${claim.nodeId} refuses this peer: ${why}`)
  const offer = frameOf(messages.offer, {
    ...claim,
    nonce: randomBytes(nonceBytes),
    ways: ways.map(({ name }) => name),
  })
  socket.write(Buffer.concat([Buffer.from(securedPreface), offer]))
  const { message: choice, frame } = await readMessage(socket, messages.choice)
  greeting.answered()
  if (choice.refusal !== '') throw new Refusal(printable(choice.refusal))
  const way = ways.find(({ name }) => name === choice.way)
  if (way === undefined) {
    throw new Unsecured(
      `the peer's links are not secured, and those of node ${claim.nodeId} need ${namesOf(ways)}; give the peer the same ssl.* keys, JAAS text or node.link.secret, and node.link.security=require`,
    )
  }
  const secured =
    (await way.tls?.connect(socket).catch((error: Error & { code?: string }) => {
      const isOfTls = error.code?.startsWith('ERR_SSL') === true
      throw isOfTls
        ? refuse(
            `the TLS handshake has failed (${error.code}); compare ssl.enabled.protocols and ssl.cipher.suites`,
          )
        : error
    })) ?? null
  const objection =
    way.needsTrust && secured !== null ? objectionToCertificate(way, secured, host) : null
  if (objection !== null) throw refuse(objection)
  const connection = secured ?? socket
  const transcript = transcriptOf(offer, frame, secured)
  const proofs = way.ownKeys.map(key => ({
    user: key.user,
    mac: macOf(key, 'dialling', transcript),
  }))
  await send(connection, frameOf(messages.proofs, { proofs }))
  const { message: verdict } = await readMessage(connection, messages.verdict)
  if (verdict.refusal !== '') throw new Refusal(printable(verdict.refusal))
  if (
    way.keys.length > 0 &&
    !way.ownKeys.some(key => isEqual(verdict.mac, macOf(key, 'accepting', transcript)))
  )
    throw refuse('it does not know the password or secret')
  if (verdict.objection !== '') throw new Objection(printable(verdict.objection))
  return connection
}

export const namesOf = (ways: readonly Way[]): string =>
  ways.map(({ name }) => `'${name}'`).join(' or ')

export interface Reception {
  readonly ways: readonly Way[]
  /** Why there are no ways. */
  readonly lack: string
  /** Returns why a peer with good proofs is still not the one to link with, or null. */
  objectionTo(claim: Claim): string | null
  refused(claim: Claim, reason: string): void
}

/** Secures a connection whose preface has been read. Resolves with null if the peer is refused, and rejects if it leaves. */
export async function receive(socket: Socket, reception: Reception): Promise<Socket | null> {
  const { message: offer, frame } = await readMessage(socket, messages.offer)
  const refusalOf = (why: string): string => {
    reception.refused(offer, why)
    return `the peer refuses node ${offer.nodeId}: ${why}`
  }
  const { ways, lack } = reception
  const way = ways.find(({ name }) => offer.ways.includes(name))
  if (way === undefined) {
    const offered = printable(offer.ways.join("' or '"), 120)
    const why =
      ways.length === 0
        ? lack
        : `it offers '${offered}', and ${namesOf(ways)} is needed; give all nodes the same protocols between nodes`
    socket
      .resume()
      .end(frameOf(messages.choice, { nonce: noBytes, way: '', refusal: refusalOf(why) }))
    return null
  }
  const choice = frameOf(messages.choice, {
    nonce: randomBytes(nonceBytes),
    way: way.name,
    refusal: '',
  })
  socket.write(choice)
  const secured = (await way.tls?.accept(socket)) ?? null
  const connection = secured ?? socket
  const transcript = transcriptOf(frame, choice, secured)
  const { proofs } = (await readMessage(connection, messages.proofs)).message
  const key = provedKey(way, proofs, transcript)
  const why =
    (way.isNode !== null && secured !== null ? objectionToCertificate(way, secured, null) : null) ??
    (way.keys.length > 0 && key === undefined ? wrongKeyText(way, proofs) : null)
  const verdict =
    why === null
      ? {
          mac: key ? macOf(key, 'accepting', transcript) : noBytes,
          refusal: '',
          objection: printable(reception.objectionTo(offer) ?? ''),
        }
      : { mac: noBytes, refusal: refusalOf(why), objection: '' }
  await send(connection, frameOf(messages.verdict, verdict))
  if (why === null && verdict.objection === '') return connection
  connection.resume().end()
  return null
}

/** A node has a login for each of its two listeners at most. So one connection tries two guesses, not a hundred. */
const proofsMax = 2

function provedKey({ keys }: Way, proofs: readonly Proof[], transcript: Buffer): Key | undefined {
  const shown = proofs.slice(0, proofsMax)
  // Every key is computed, so that the time does not tell which users exist.
  return keys
    .map(key => ({ key, expected: macOf(key, 'dialling', transcript) }))
    .find(({ expected }) => shown.some(({ mac }) => isEqual(mac, expected)))?.key
}

/** The text is the same for a user that is unknown, is no node, or has another password. */
function wrongKeyText({ ownKeys }: Way, [proof]: readonly Proof[]): string {
  if (ownKeys[0]?.user === '') return 'it has another node.link.secret'
  const user = printable(proof?.user ?? '', 80)
  return `user ${user} is not known as a node with that password; a node logs in as the same user as its peer, or as a user_… of the peer's JAAS text that is in super.users or node.link.principals; or give all nodes the same node.link.secret`
}

/** `host` is null for a peer that has dialled. */
function objectionToCertificate(
  { tls, isNode, verifiesHost }: Way,
  secured: TLSSocket,
  host: string | null,
): string | null {
  if (tls === null) return null
  const certificate = tls.certificateOf(secured)
  if (typeof certificate === 'string') return certificate
  if (host !== null && verifiesHost(host)) {
    // As in Kafka, the name of a configured host is proof enough of the node that answers there.
    if (tls.isForHost(certificate, host)) return null
    return `its certificate is not for the host ${host}; add the name to it, or set ssl.endpoint.identification.algorithm to the empty value`
  }
  const principal = tls.principalOf(certificate)
  if (isNode?.(principal) ?? true) return null
  return `its certificate is that of ${printable(principal, 200)}, which does not count as a node; add it to super.users or, if that is set, to node.link.principals`
}
