import { userPrincipal } from '@trimaran/common'
import { decodeUtf8, unescapeName, utf8 } from './encodings.ts'
import { type Exchange, rejectedStep, type TokenVerifier } from './mechanism.ts'

/** kafkajs writes a stray quote before `a=`. */
const gs2Header = /^n,(?:"?a=([^,]*))?,$/
const bearer = /^auth=Bearer +([\w.~+/-]+=*)$/i
const invalidToken = '{"status":"invalid_token"}'

/**
 * OAUTHBEARER (RFC 7628) has one message: `n,[a=authzid],^Aauth=Bearer TOKEN^A[key=value^A]…^A`.
 * Extensions are ignored.
 */
export const oauthBearerExchange =
  (verify: TokenVerifier): Exchange =>
  async message => {
    const text = decodeUtf8(message) ?? ''
    const [first = '', ...pairs] = text.split('\x01')
    const header = gs2Header.exec(first)
    const [auth = '', second] = pairs.filter(pair => pair.startsWith('auth='))
    const token = bearer.exec(auth)?.[1]
    if (
      header === null ||
      token === undefined ||
      second !== undefined ||
      !text.endsWith('\x01\x01')
    )
      return rejectedStep('malformed OAUTHBEARER message')
    const verification = await verify(token)
    if ('reason' in verification)
      return {
        ...rejectedStep(verification.reason),
        message: invalidToken,
        challenge: utf8(invalidToken),
      }
    const { user, expiresAtMs } = verification
    const [, authzid = ''] = header
    if (authzid !== '' && unescapeName(authzid) !== user)
      return rejectedStep(`${user} requested the authorization id of another user`)
    return {
      kind: 'accepted',
      principal: userPrincipal(user),
      bytes: new Uint8Array(),
      expiresAtMs,
    }
  }
