/**
 * SCRAM (RFC 5802) without channel binding. The client runs PBKDF2; the broker needs two HMACs and
 * a hash.
 */
import type { HashAlgorithm, Hashing } from '@trimaran/common'
import { scramAlgorithms, type ScramMechanism } from '../scram-mechanisms.ts'
import { base64, decodeBase64, hex, decodeUtf8, unescapeName, utf8 } from './encodings.ts'
import { type Exchange, rejectedStep } from './mechanism.ts'
import { type DelegationTokens, type ScramKeys, userAccount } from './scram-accounts.ts'

/**
 * The first message is retained until the second arrives, so this bounds the memory held for an
 * unauthenticated client.
 */
const messageBytesMax = 4096
const nonceBytes = 24

const clientFirst =
  /^(?<header>n,(?:a=(?<authzid>[^,\0]*))?,)n=(?<name>[^,\0]+),r=(?<nonce>[\x21-\x2b\x2d-\x7e]+)(?<extensions>,.*)?$/s
const clientFinal =
  /^(?<signed>c=(?<binding>[^,]*),r=(?<nonce>[^,]*)(?:,.*)?),p=(?<proof>[A-Za-z0-9+/]+={0,2})$/s

const decodeBounded = (message: Uint8Array): string =>
  (message.length > messageBytesMax ? null : decodeUtf8(message)) ?? ''

/** `tokens` is null if the node has no key for delegation tokens. */
export function scramExchange(
  mechanism: ScramMechanism,
  tokens: DelegationTokens | null,
): Exchange {
  const algorithm = scramAlgorithms[mechanism]
  return (message, services) => {
    const { hashing } = services
    const text = decodeBounded(message)
    const fields = clientFirst.exec(text)?.groups ?? {}
    const { header = '', authzid = '', name = '', nonce = '', extensions = '' } = fields
    const user = unescapeName(name)
    if (!user) return rejectedStep('malformed SCRAM client-first message')
    if (authzid !== '' && authzid !== name)
      return rejectedStep('the client requested the authorization id of another user')
    const account = /,tokenauth=true(?:,|$)/i.test(extensions)
      ? tokens?.account(user, mechanism, services)
      : userAccount(user, mechanism, services)
    if (account === undefined)
      return rejectedStep(
        'the client sent a delegation token, but delegation.token.secret.key is not set',
      )
    const combinedNonce = nonce + hex(hashing.randomBytes(nonceBytes))
    const serverFirst = `r=${combinedNonce},s=${base64(account.salt)},i=${account.iterations}`

    const next: Exchange = async final => {
      const last = clientFinal.exec(decodeBounded(final))?.groups
      if (last === undefined) return rejectedStep('malformed SCRAM client-final message')
      if (last['binding'] !== base64(utf8(header)))
        return rejectedStep('the client-final message does not repeat the GS2 header of the first')
      // librdkafka before 2.6.1 prepends its own nonce to the combined one.
      if (last['nonce'] !== combinedNonce && last['nonce'] !== nonce + combinedNonce)
        return rejectedStep('the nonce does not match this exchange')
      const { keys, identity, failureReason } = await account.resolve()
      const signed = utf8(`${text.slice(header.length)},${serverFirst},${last['signed']}`)
      const proof = decodeBase64(last['proof'] ?? '') ?? new Uint8Array()
      if (!isProofValid(hashing, algorithm, keys, signed, proof) || identity === null)
        return rejectedStep(failureReason)
      const signature = hashing.hmac(algorithm, keys.serverKey, signed)
      return { kind: 'accepted', ...identity, bytes: utf8(`v=${base64(signature)}`) }
    }
    return { kind: 'challenge', bytes: utf8(serverFirst), next }
  }
}

export function isProofValid(
  hashing: Hashing,
  algorithm: HashAlgorithm,
  { storedKey }: ScramKeys,
  signed: Uint8Array,
  proof: Uint8Array,
): boolean {
  const signature = hashing.hmac(algorithm, storedKey, signed)
  if (proof.length !== signature.length) return false
  const clientKey = signature.map((byte, index) => byte ^ (proof[index] as number))
  return hashing.equal(hashing.hash(algorithm, clientKey), storedKey)
}
