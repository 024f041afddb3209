/** Fetches and caches OAuth access tokens from the client credentials grant or a supplier. */
import { setTimeout as sleep } from 'node:timers/promises'
import { printable } from '@trimaran/common/printable'
import type { HttpResponse } from '@trimaran/security/http-client'
import {
  describeHttpError,
  HttpTimeoutError,
  ProxyError,
  proxyErrorPage,
} from '@trimaran/security/http-errors'
import { authenticationError, ClientError } from '../errors.ts'
import { buildTlsOptions } from '../network/open-socket.ts'
import type { TokenEndpoint, TokenFile } from '../security/security.ts'
import type { TokenSupplier } from '../security/tls-properties.ts'

type TokenSource = TokenEndpoint | TokenSupplier

interface CachedToken {
  readonly token: string
  /** `Date.now` times, because that clock keeps running while the machine is suspended. */
  readonly renewMs: number
  readonly expiryMs: number
}

const timeoutMs = 10_000
const responseBytesMax = 1024 * 1024
/** The backoff before each retry. */
const retryBackoffsMs = [100, 400]
/**
 * A token is refreshed after this fraction of its lifetime. It is lower than
 * `reauthSessionFraction` in channel.ts, so that a re-authentication gets a new token.
 */
const refreshFraction = 0.7
/** How long a valid token waits for its replacement. Authentication has a longer timeout. */
const refreshWaitMs = 1000
/** The assumed lifetime of a token without an expiry time. */
const unknownLifetimeMs = 60_000

const cachedTokens = new WeakMap<TokenSource | TokenFile, CachedToken>()
const pendingRequests = new WeakMap<TokenSource, Promise<string>>()

/**
 * Returns the token shared by all connections. If a refresh fails or is slow, the previous token is
 * used until it expires.
 */
export async function getAccessToken(endpoint: TokenSource): Promise<string> {
  const last = cachedTokens.get(endpoint)
  if (last !== undefined && Date.now() < last.renewMs) return last.token
  const pending = pendingRequests.get(endpoint) ?? startRefresh(endpoint)
  if (last === undefined) return pending
  // The failure is reported below, or by the first refresh after the token has expired.
  const fresh = await Promise.race([
    pending.catch(() => null),
    sleep(refreshWaitMs, null, { ref: false }),
  ])
  return fresh ?? (Date.now() < last.expiryMs ? last.token : pending)
}

function startRefresh(endpoint: TokenSource): Promise<string> {
  const pending = requestToken(endpoint)
    .then(fresh => {
      cachedTokens.set(endpoint, fresh)
      return fresh.token
    })
    .finally(() => pendingRequests.delete(endpoint))
  pendingRequests.set(endpoint, pending)
  return pending
}

/**
 * Reads a token file. Another program may be rewriting it, so if that fails, its previous token is
 * used until it expires.
 */
export async function readOrReuseToken(
  source: TokenFile,
  read: () => Promise<string>,
): Promise<string> {
  try {
    const token = await read()
    cachedTokens.set(source, withLifetime(token))
    return token
  } catch (error) {
    const last = cachedTokens.get(source)
    if (last !== undefined && Date.now() < last.expiryMs) return last.token
    throw error
  }
}

async function requestToken(endpoint: TokenSource): Promise<CachedToken> {
  if (typeof endpoint === 'function') return withLifetime(await endpoint())
  // Other parts of the URL may contain secrets.
  const { origin, pathname } = new URL(endpoint.url)
  const name = `${origin}${pathname}`
  // A proxy that does not respond fails an attempt just before its timeout.
  const retryUntilMs = performance.now() + (endpoint.timeoutMs ?? timeoutMs) / 2
  for (let attempt = 0; ; attempt++) {
    try {
      return parseTokenResponse(name, await post(endpoint))
    } catch (error) {
      if (error instanceof ClientError) throw error
      const backoffMs = retryBackoffsMs[attempt]
      const isTimeout = error instanceof HttpTimeoutError
      const isLate = error instanceof ProxyError && performance.now() >= retryUntilMs
      if (backoffMs === undefined || isTimeout || isLate) {
        const hint =
          error instanceof ProxyError
            ? ''
            : ' Check sasl.oauthbearer.token.endpoint.url and, for https, the trusted CA certificates.'
        throw authenticationError(
          `Cannot get a token from ${name} (${isTimeout ? 'timed out' : describeHttpError(error)}).${hint}`,
        )
      }
      await sleep(backoffMs)
    }
  }
}

async function post(endpoint: TokenEndpoint): Promise<HttpResponse> {
  const { url, clientId, clientSecret, scope, tls } = endpoint
  const { HttpClient } = await import('@trimaran/security/http-client')
  const client = new HttpClient({
    timeoutMs: endpoint.timeoutMs ?? timeoutMs,
    tls: tls && buildTlsOptions(tls),
  })
  const headers = {
    accept: 'application/json',
    authorization: `Basic ${Buffer.from(`${clientId}:${clientSecret}`).toString('base64')}`,
    'content-type': 'application/x-www-form-urlencoded',
  }
  const form = new URLSearchParams({ grant_type: 'client_credentials', ...(scope && { scope }) })
  return client.fetchText({ url, method: 'POST', headers, body: form.toString() }, responseBytesMax)
}

function parseTokenResponse(name: string, { status, text, proxy }: HttpResponse): CachedToken {
  const fields = parseJsonObject(text)
  if (proxy !== null && status >= 300 && fields['error'] === undefined)
    throw proxyErrorPage(proxy, status)
  if (status >= 500 || status === 429) throw new Error(`HTTP ${status}`)
  if (status >= 300) {
    // Omit `error_description`, which may quote the client secret.
    const code = typeof fields['error'] === 'string' ? `, ${fields['error'].slice(0, 60)}` : ''
    throw authenticationError(
      `${name} rejected the token request (HTTP ${status}${printable(code)}). Check the URL and the client id, secret and scope.`,
    )
  }
  const token = fields['access_token']
  if (typeof token !== 'string' || token === '') {
    throw authenticationError(
      `The response from ${name} has no access_token. Check sasl.oauthbearer.token.endpoint.url.`,
    )
  }
  return withLifetime(token, Number(fields['expires_in']))
}

function withLifetime(token: string, expiresInSeconds = 0): CachedToken {
  const nowMs = Date.now()
  const { exp } = parseJsonObject(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString())
  const lifetimeMs =
    typeof exp === 'number' ? exp * 1000 - nowMs : expiresInSeconds * 1000 || unknownLifetimeMs
  return { token, renewMs: nowMs + lifetimeMs * refreshFraction, expiryMs: nowMs + lifetimeMs }
}

function parseJsonObject(json: string): Readonly<Record<string, unknown>> {
  try {
    return { ...(JSON.parse(json) as object) }
  } catch {
    return {}
  }
}
