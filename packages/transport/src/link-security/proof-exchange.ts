/**
 * The second half of the inter-node authentication handshake: both nodes prove their passwords or
 * secret.
 */
import { createHmac, timingSafeEqual } from 'node:crypto'
import type { Socket } from 'node:net'
import type { LinkAuthMethod } from './auth-methods.ts'
import { allScopes, type LinkScope, unionOfScopes } from './grant.ts'
import type { ScramContext, ScramResult } from './link-scram.ts'
import { encodeFrame, messages, readMessage, send } from './messages.ts'
import type { HandshakeResult, Proofs, ScramProof } from './messages.ts'
import type { SharedKey } from './passwords.ts'
import { noBytes } from './transcript.ts'

export interface HandshakeContext extends ScramContext {
  readonly connection: Socket
  readonly method: LinkAuthMethod
}

/**
 * What the peer has proved. `scopes` are the listeners (inter-broker, controller) whose traffic it
 * may send. If there are none, authentication has failed.
 */
export interface ProofResult {
  readonly scopes: readonly LinkScope[]
  readonly scram: readonly ScramResult[]
}

export const emptyResult: HandshakeResult = {
  mac: noBytes,
  otherMacs: [],
  challenges: [],
  scram: [],
  authError: '',
  identityError: '',
}

const computeMac = ({ bytes }: SharedKey, signed: Buffer): Buffer =>
  createHmac('sha256', bytes).update(signed).digest()

function provedKeys(
  keys: readonly SharedKey[],
  proofs: readonly { readonly mac: Uint8Array }[],
  signed: Buffer,
): readonly SharedKey[] {
  // A node has one password per listener, so a connection gets no more guesses than that.
  const presented = proofs.slice(0, allScopes.length)
  // Every key is computed, so that the time does not reveal which users exist.
  return keys.filter(key => {
    const expected = computeMac(key, signed)
    return presented.some(
      ({ mac }) => mac.length === expected.length && timingSafeEqual(mac, expected),
    )
  })
}

/** In a method without keys, TLS has authenticated both sides. */
const grantedScopes = (
  method: LinkAuthMethod,
  keys: readonly SharedKey[],
  scram: readonly ScramResult[],
): ProofResult => ({
  scopes: method.keys.length === 0 ? method.scopes : unionOfScopes([...keys, ...scram]),
  scram,
})

const entryFor = <T extends { readonly listener: string }>(
  entries: readonly T[],
  listener: LinkScope,
): T | undefined => entries.find(entry => entry.listener === listener)

/**
 * Returns the context for the acceptor's proofs. Those of a rejection must not be valid for an
 * acceptance, or any node's rejection could be relayed without its reason, to pose as the node
 * that was dialed.
 */
function contextForResult(exchange: HandshakeContext, identityError: string): HandshakeContext {
  if (identityError === '') return exchange
  const acceptor = Buffer.concat([exchange.transcript.rejection, Buffer.from(identityError)])
  return { ...exchange, transcript: { ...exchange.transcript, acceptor } }
}

/** The side of the node that connected: sends its proofs, and verifies those in the response. */
export async function sendProofs(
  exchange: HandshakeContext,
): Promise<ProofResult & { readonly result: HandshakeResult }> {
  const { connection, method, transcript } = exchange
  const request = async (message: Proofs): Promise<HandshakeResult> => {
    await send(connection, encodeFrame(messages.proofs, message))
    return (await readMessage(connection, messages.result)).message
  }
  const { localKeys } = method
  const first = await request({
    proofs: localKeys.map(key => ({ user: key.user, mac: computeMac(key, transcript.initiator) })),
    scram: method.scram.map(({ listener, user }) => ({
      listener,
      user,
      proof: noBytes,
      signature: noBytes,
    })),
  })
  const challenged = method.scram.flatMap(scramUser => {
    const challenge = entryFor(first.challenges, scramUser.listener)
    return challenge === undefined ? [] : [{ scramUser, challenge }]
  })
  const responses = await Promise.all(
    challenged.map(({ scramUser, challenge }) => scramUser.respond(challenge, exchange)),
  )
  const result = responses.length === 0 ? first : await request({ proofs: [], scram: responses })
  const signed = contextForResult(exchange, result.identityError)
  const scram: ScramResult[] = []
  for (const { scramUser, challenge } of challenged) {
    const presented = entryFor(result.scram, scramUser.listener)
    if (presented !== undefined)
      scram.push(await scramUser.verifyAcceptor(presented, challenge, signed))
  }
  const keys = provedKeys(localKeys, [result, ...result.otherMacs], signed.transcript.acceptor)
  return { ...grantedScopes(method, keys, scram), result }
}

/**
 * The acceptor's side. Returns null if the peer has proved nothing. Such a peer gets no proof from
 * this node, and so nothing for an offline dictionary attack. `checkIdentity` is called only for an
 * authenticated peer, and returns the result's `identityError`.
 */
export async function verifyProofs(
  exchange: HandshakeContext,
  first: Proofs,
  clusterId: string,
  checkIdentity: () => string,
): Promise<(ProofResult & { readonly result: HandshakeResult }) | null> {
  const { connection, method, transcript } = exchange
  const keys = provedKeys(method.keys, first.proofs, transcript.initiator)
  const byKeys = unionOfScopes(keys)
  const needed = method.scram.filter(({ scopes }) => scopes.some(each => !byKeys.includes(each)))
  const challenges = needed.flatMap(scramUser => {
    const claimed = entryFor(first.scram, scramUser.listener)
    return claimed === undefined ? [] : [scramUser.challenge(claimed.user, clusterId, exchange)]
  })
  let responses: readonly ScramProof[] = []
  if (challenges.length > 0) {
    await send(connection, encodeFrame(messages.result, { ...emptyResult, challenges }))
    responses = (await readMessage(connection, messages.proofs)).message.scram
  }
  const checked = needed.flatMap(scramUser => {
    const presented = entryFor(responses, scramUser.listener)
    return presented === undefined
      ? []
      : [
          {
            scramUser,
            user: presented.user,
            ...scramUser.verifyInitiator(presented, exchange),
          },
        ]
  })
  const proved = grantedScopes(method, keys, checked)
  if (proved.scopes.length === 0) return null
  const identityError = checkIdentity()
  const signed = contextForResult(exchange, identityError)
  const scram = await Promise.all(
    checked.map(({ scramUser, user, scopes }) =>
      scramUser.confirm(scopes.length > 0 ? user : null, signed),
    ),
  )
  const [firstMac, ...otherMacs] = keys
    .filter((key, index) => keys.findIndex(({ bytes }) => bytes.equals(key.bytes)) === index)
    .map(key => ({ mac: computeMac(key, signed.transcript.acceptor) }))
  return { ...proved, result: { ...emptyResult, ...firstMac, otherMacs, scram, identityError } }
}
