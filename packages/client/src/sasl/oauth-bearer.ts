import { readFile } from 'node:fs/promises'
import { decodeTextFile } from '@trimaran/common/text-file'
import { authenticationError } from '../errors.ts'
import type { BearerLogin, UnsecuredToken } from '../security/security.ts'
import { SaslFailure, type Mechanism } from './mechanism.ts'
import { getAccessToken, readOrReuseToken } from './token-endpoint.ts'

const separator = '\u0001'

export const isBearerToken = (text: string): boolean => /^[\w.~+/-]+=*$/.test(text)

/**
 * SASL/OAUTHBEARER (RFC 7628) with extensions (KIP-342).
 * @throws ClientError if no token can be obtained
 */
export async function oauthBearer({ token, extensions = {} }: BearerLogin): Promise<Mechanism> {
  const text =
    typeof token === 'function' || 'url' in token
      ? await getAccessToken(token)
      : 'file' in token
        ? await readOrReuseToken(token, () => readTokenFile(token.file))
        : unsecuredToken(token)
  const pairs = [`auth=Bearer ${text}`, ...Object.entries(extensions).map(pair => pair.join('='))]
  return async send => {
    const reply = await send(['n,,', ...pairs, '', ''].join(separator))
    // A non-empty response is the reason for rejecting the token. The broker then disconnects.
    if (reply === '') return
    await send(separator).catch(() => {})
    throw new SaslFailure(reply)
  }
}

async function readTokenFile(file: string): Promise<string> {
  const bytes = await readFile(file).catch((error: Error) => {
    throw authenticationError(
      `The token file of sasl.oauthbearer.token.endpoint.url cannot be read: ${error.message}`,
    )
  })
  const text = decodeTextFile(bytes, file, authenticationError).trim()
  if (isBearerToken(text)) return text
  throw authenticationError(`${file} must contain only an access token.`)
}

function unsecuredToken({ claims, lifetimeSeconds }: UnsecuredToken): string {
  const iat = Math.floor(Date.now() / 1000)
  const parts = [{ alg: 'none' }, { ...claims, iat, exp: iat + lifetimeSeconds }]
  return `${parts.map(part => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')}.`
}
