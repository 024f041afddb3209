/** Verifies HTTP Basic and Bearer credentials with a SASL exchange on the node's Kafka listener. */
import { hash, randomUUID } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { HttpError } from '@trimaran/console/http-error'
import { LoginThrottle, type LoginSource } from '@trimaran/console/login-throttle'
import { apis, encodeRequest } from '@trimaran/protocol'
import { errorResponse, type RegistryResponse } from '@trimaran/registry/exchange'
import { authenticationExchange } from '../in-process/connections.ts'
import { overloaded } from './responder.ts'
import type { ServiceContext } from './service-server.ts'
import type { LoginCall, LoginResult, VerifiedLogin } from './worker-login.ts'

/**
 * How long a successful authentication is cached, because SCRAM is too slow to run for every
 * request. A login whose password is changed or deleted ends earlier.
 */
const loginCacheMs = 30_000
/** The maximum number of cached authentications, which take about 3 MB. */
const loginsMax = 10_000
/** Limits concurrent verifications, and so the CPU time that unauthenticated clients can use. */
const verificationsMax = 256
const verificationsPerAddressMax = 32
/**
 * Limits the requests that wait for a verification of the same credentials that is already in
 * progress, so that they cannot use up the service's limit on concurrent requests.
 */
const waitersMax = 1024

const invalidCredentials = errorResponse(40_101, 'Authentication failed: invalid credentials.')

/** Verifies a password in the service's worker thread. */
export type LogIn = (call: LoginCall) => Promise<LoginResult>

type Outcome = VerifiedLogin | RegistryResponse

function evictOldest(cache: Map<string, unknown> | Set<string>): void {
  const [oldest = ''] = cache.keys()
  if (cache.size > loginsMax) cache.delete(oldest)
}

export class Authenticator {
  /** The values of WWW-Authenticate. */
  readonly challenges: readonly string[]
  readonly #context: ServiceContext
  readonly #logIn: LogIn
  readonly #passwordMechanisms: LoginCall['mechanisms']
  readonly #schemes: readonly string[]
  readonly #throttle = new LoginThrottle()
  /** Keys are salted hashes of the client address and the credentials. */
  readonly #salt = randomUUID()
  readonly #logins = new Map<string, VerifiedLogin>()
  readonly #rejectedKeys = new Set<string>()
  readonly #pending = new Map<string, { address: string; outcome: Promise<Outcome> }>()
  readonly #verifiedKeys = new WeakMap<Socket, string>()
  #waiterCount = 0

  constructor(context: ServiceContext, logIn: LogIn) {
    this.#context = context
    this.#logIn = logIn
    const names = (context.policy.mechanisms ?? []).map(({ name }) => name)
    this.#passwordMechanisms = names.filter(name => name !== 'OAUTHBEARER')
    const schemes = names.map(name => (name === 'OAUTHBEARER' ? 'Bearer' : 'Basic'))
    this.#schemes = schemes.length === 0 ? ['Basic'] : [...new Set(schemes)]
    this.challenges = this.#schemes.map(
      scheme => `${scheme} realm="${context.policy.service.realm}"`,
    )
  }

  async authenticate({ socket, headers }: IncomingMessage, address: string): Promise<Outcome> {
    const { authorization = '' } = headers
    const key = hash('sha256', `${this.#salt} ${address} ${authorization}`, 'base64')
    // Only a connection that repeats its credentials skips the throttle. Otherwise, a throttled
    // client could keep guessing against the cache.
    const login = this.#verifiedKeys.get(socket) === key ? this.#cached(key) : undefined
    if (login !== undefined) return login
    this.#verifiedKeys.delete(socket)
    const source = { address, forwardedFor: String(headers['x-forwarded-for'] ?? '') }
    const pending = this.#pending.get(key)?.outcome
    const outcome = await (pending ? this.#join(pending) : this.#start(key, authorization, source))
    if ('principal' in outcome) this.#verifiedKeys.set(socket, key)
    return outcome
  }

  #cached(key: string): VerifiedLogin | undefined {
    const login = this.#logins.get(key)
    if (login === undefined || login.endsMs <= Date.now()) return undefined
    return this.#context.host.listener.sasl?.credentials.isCurrent(login) ? login : undefined
  }

  /** Concurrent requests with the same credentials share one attempt. */
  async #join(pending: Promise<Outcome>): Promise<Outcome> {
    if (this.#waiterCount >= waitersMax) return overloaded
    this.#waiterCount++
    return pending.finally(() => this.#waiterCount--)
  }

  async #start(key: string, authorization: string, source: LoginSource): Promise<Outcome> {
    const { address } = source
    const [, name = '', value = ''] = /^(\w+) +(\S+)$/.exec(authorization) ?? []
    const scheme = this.#schemes.find(each => each.toLowerCase() === name.toLowerCase())
    if (scheme === undefined) {
      const schemes = this.#schemes.join(' or ')
      return errorResponse(
        40_101,
        `Authentication is required. Send a Kafka user's credentials with the ${schemes} scheme.`,
      )
    }
    const fromAddress = [...this.#pending.values()].filter(each => each.address === address)
    if (this.#pending.size >= verificationsMax || fromAddress.length >= verificationsPerAddressMax)
      return overloaded
    const outcome =
      scheme === 'Basic'
        ? this.#verifyBasic(key, value, source)
        : this.#verifyBearer(key, value, address)
    this.#pending.set(key, { address, outcome })
    return outcome.finally(() => this.#pending.delete(key))
  }

  async #verifyBasic(key: string, encoded: string, source: LoginSource): Promise<Outcome> {
    const [, user, password] =
      /^([^:]+):(.+)$/s.exec(Buffer.from(encoded, 'base64').toString()) ?? []
    if (user === undefined || password === undefined) return invalidCredentials
    // Try the mechanism that worked before first, because the broker logs and delays each failure.
    const previous = this.#logins.get(key)?.mechanism
    const mechanisms = this.#passwordMechanisms.toSorted(
      (a, b) => Number(b === previous) - Number(a === previous),
    )
    const call: LoginCall = {
      kind: 'login',
      account: { user, password },
      address: source.address,
      mechanisms,
    }
    // Repeating a rejected password is not a new guess. It is throttled separately, so that a
    // client with an outdated password does not lock out the user's other clients at its address.
    const throttleKey = this.#rejectedKeys.has(key) ? key : user
    try {
      const attempt = this.#throttle.startAttempt(throttleKey, source, Date.now())
      if (attempt.delayMs > 0) await sleep(attempt.delayMs)
      const outcome = this.#cached(key) ?? this.#remember(key, await this.#logIn(call))
      if ('principal' in outcome) attempt.succeeded()
      else if (outcome === invalidCredentials) evictOldest(this.#rejectedKeys.add(key))
      return outcome
    } catch (error) {
      if (error instanceof HttpError) return errorResponse(42_901, error.message)
      throw error
    }
  }

  /** A signed token cannot be guessed, so attempts are not throttled. */
  async #verifyBearer(key: string, token: string, address: string): Promise<Outcome> {
    const cached = this.#cached(key)
    if (cached !== undefined) return cached
    const { config, host, policy } = this.#context
    const closing = new AbortController()
    const context = { config, host, listenerName: policy.authListenerName }
    const exchange = authenticationExchange(context, address, closing.signal)
    const send = (parts: readonly Uint8Array[]) => exchange(Buffer.concat(parts).subarray(4))
    const header = { correlationId: 0, clientId: `trimaran-${policy.service.name}` }
    const authBytes = Buffer.from(`n,,\x01auth=Bearer ${token}\x01\x01`)
    await send(encodeRequest(apis.saslHandshake, 1, header, { mechanism: 'OAUTHBEARER' }))
    const { login = null } = await send(
      encodeRequest(apis.saslAuthenticate, 1, header, { authBytes }),
    )
    closing.abort()
    return this.#remember(key, login)
  }

  #remember(key: string, outcome: Outcome | null): Outcome {
    this.#logins.delete(key)
    if (outcome === null || !('principal' in outcome)) return outcome ?? invalidCredentials
    this.#rejectedKeys.delete(key)
    this.#logins.set(key, {
      ...outcome,
      endsMs: Math.min(outcome.endsMs, Date.now() + loginCacheMs),
    })
    evictOldest(this.#logins)
    return outcome
  }
}
