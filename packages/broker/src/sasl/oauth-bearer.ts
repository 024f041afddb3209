import { userPrincipal } from '@trimaran/common'
import { textOf, unescapedName, utf8 } from './encodings.ts'
import { type Exchange, refused, type TokenVerifier } from './mechanism.ts'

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
    const text = textOf(message) ?? ''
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
      return refused('malformed OAUTHBEARER message')
    const verdict = await verify(token)
    if ('reason' in verdict)
      return { ...refused(verdict.reason), message: invalidToken, challenge: utf8(invalidToken) }
    const { user, expiresAtMs } = verdict
    const [, authzid = ''] = header
    if (authzid !== '' && unescapedName(authzid) !== user)
      return refused(`${user} requested the authorization id of another user`)
    return {
      kind: 'accepted',
      principal: userPrincipal(user),
      bytes: new Uint8Array(),
      expiresAtMs,
    }
  }
