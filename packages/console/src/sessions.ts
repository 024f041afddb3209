/** Authenticates requests: logins, sessions, and the limits on what guests may do. */
import { createHash, timingSafeEqual } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { HttpRequest } from './http-messages.ts'
import type { Account, ConsoleEnvironment, Identity, Login } from './environment.ts'
import { verifiedCreationMs, generateSecret } from '@trimaran/security/login-codes'
import { LoginThrottle } from './login-throttle.ts'
import { HttpError } from './http-error.ts'
import { type PermissionLimit, permissionLimits } from './permissions.ts'

const sessionsMax = 100
const sessionLifetimeMs = 12 * 3_600_000
/** Basic credentials are re-verified after this time. A revoked password ends them earlier. */
const basicSessionMs = 60_000
const codeLifetimeMs = 12 * 3_600_000

/** The response of `GET session`, which requires no authentication. */
export interface Session {
  /** Null if the user must log in first. */
  readonly principal: string | null
  readonly isLoggedIn: boolean
  /** The most that the user may do, regardless of ACLs. Null means no limit. */
  readonly ceiling: PermissionLimit
  /**
   * `link`: only with the link that `trimaran console` prints. `none`: login is unavailable at this
   * address.
   */
  readonly login: 'link' | 'password' | 'none'
  /** Login instructions for the user. */
  readonly howToLogIn: string
  /**
   * If true, the form must not send a password unless the page was loaded over HTTPS or from
   * localhost.
   */
  readonly needsPrivacy: boolean
  readonly isReadOnly: boolean
  readonly nodeId: number | null
  readonly version: string
  readonly lab: boolean
}

export interface RequestUser extends Identity, Pick<Login, 'passwordId'> {
  readonly isLoggedIn: boolean
  /** True once the session has expired or was logged out. Streams check this before each line. */
  hasEnded(): boolean
}

const hashText = (text: string): string => createHash('sha256').update(text).digest('base64')
const isEqual = (a: string, b: string): boolean =>
  timingSafeEqual(Buffer.from(hashText(a)), Buffer.from(hashText(b)))

const parseAuthorization = (authorization: string): [scheme: string, value: string] => {
  const [, scheme = '', value = ''] = /^(\w+) +(.*)$/.exec(authorization) ?? []
  return [scheme.toLowerCase(), value]
}

export const sessionHasEnded = (): HttpError =>
  new HttpError(401, 'Your session has ended. Log in again.')

export class Sessions {
  readonly #environment: ConsoleEnvironment
  readonly #now: () => number
  readonly #throttle = new LoginThrottle()
  /** Concurrent requests with the same Basic credentials share one login. */
  readonly #basicLogins = new Map<string, Promise<void>>()
  /** For each login in progress, the passwords that were revoked since it began. */
  readonly #revokedDuringLogins = new Set<Set<string | undefined>>()

  constructor(environment: ConsoleEnvironment, now: () => number = Date.now) {
    this.#environment = environment
    this.#now = now
  }

  get login(): Session['login'] {
    const { key, account, hasSasl } = this.#environment.policy
    return hasSasl || account !== null ? 'password' : key === null ? 'none' : 'link'
  }

  get howToLogIn(): string {
    if (this.#environment.policy.hasSasl)
      return 'Log in with the username and password of a Kafka user.'
    if (this.login === 'password') return 'Log in with the username and password of this console.'
    if (this.login === 'none')
      return 'This node has no listener that accepts passwords. Run "trimaran console" with --bootstrap-server and --command-config instead.'
    return this.#environment.settings.nodeId === null
      ? 'Open the link that this console printed at startup.'
      : 'Run "trimaran console" on the host of this node, or in its container, and open the link that it prints.'
  }

  get #userPermissionLimit(): PermissionLimit {
    return this.#environment.settings.isReadOnly ? permissionLimits.reader : null
  }

  /** @throws HttpError with status 401 or 429 */
  async authenticate(request: HttpRequest): Promise<RequestUser> {
    const { policy, sessionStore } = this.#environment
    const { authorization, address } = request
    if (authorization === '') return this.#resolveGuestUser(request)
    const [scheme, value] = parseAuthorization(authorization)
    const user = {
      address,
      ceiling: this.#userPermissionLimit,
      isLoggedIn: true,
    }
    if (scheme === 'bearer' && policy.key !== null && isEqual(value, policy.key))
      return { ...user, principal: policy.principal, hasEnded: () => false }
    // An authenticating proxy may forward its own Authorization header, which is ignored here.
    if (scheme !== 'bearer' && (scheme !== 'basic' || this.login !== 'password'))
      return this.#resolveGuestUser(request)
    const id = hashText(`${scheme} ${value}`)
    const hasEnded = (): boolean => (sessionStore.sessions.get(id)?.endsMs ?? 0) <= this.#now()
    if (scheme === 'basic' && hasEnded()) await this.#logInByBasic(id, value, request)
    const login = sessionStore.sessions.get(id)
    if (login === undefined || hasEnded()) throw sessionHasEnded()
    const { principal, security, passwordId } = login
    const identity = { ...user, principal, security, passwordId }
    if (scheme === 'bearer') return { ...identity, hasEnded }
    // A stream may outlast the one-minute Basic session, so it gets the full session lifetime.
    const endsMs = this.#now() + sessionLifetimeMs
    return { ...identity, hasEnded: () => endsMs <= this.#now() }
  }

  #resolveGuestUser({ isLocal, isAddressedToLocalhost, address }: HttpRequest): RequestUser {
    const { anonymousAccess, principal, hasAnonymousWrite = false } = this.#environment.policy
    if (anonymousAccess === 'nobody' || (anonymousAccess === 'this machine' && !isLocal))
      throw new HttpError(401, this.howToLogIn)
    const guestLimit = isLocal ? permissionLimits.reader : permissionLimits.guest
    const ceiling =
      hasAnonymousWrite && isAddressedToLocalhost ? this.#userPermissionLimit : guestLimit
    return { principal, address, ceiling, isLoggedIn: false, hasEnded: () => false }
  }

  #logInByBasic(id: string, value: string, request: HttpRequest): Promise<void> {
    const [, user = '', password = ''] =
      /^([^:]*):(.*)$/s.exec(Buffer.from(value, 'base64').toString()) ?? []
    const login =
      this.#basicLogins.get(id) ??
      this.#verifyAccount({ user, password }, request)
        .then(checked => this.#storeSession(id, checked, basicSessionMs))
        .finally(() => this.#basicLogins.delete(id))
    this.#basicLogins.set(id, login)
    return login
  }

  /** Returns the token of a new session. */
  async logInByPassword(account: Account, request: HttpRequest): Promise<string> {
    return this.#createSession(await this.#verifyAccount(account, request))
  }

  /** Returns the token of a new session. */
  logInByCode(code: string): string {
    const { policy, sessionStore } = this.#environment
    const nowMs = this.#now()
    const createdMs = policy.key === null ? null : verifiedCreationMs(code, policy.key)
    if (createdMs === null)
      throw new HttpError(401, `This login link is not valid for this console. ${this.howToLogIn}`)
    for (const [used, endsMs] of sessionStore.usedCodes)
      if (endsMs <= nowMs) sessionStore.usedCodes.delete(used)
    if (
      createdMs < sessionStore.sinceMs ||
      createdMs + codeLifetimeMs <= nowMs ||
      sessionStore.usedCodes.has(code)
    )
      throw new HttpError(
        401,
        `This login link has already been used or has expired. ${this.howToLogIn}`,
      )
    sessionStore.usedCodes.set(code, createdMs + codeLifetimeMs)
    return this.#createSession({ principal: policy.principal, endsMs: Infinity })
  }

  logOut({ authorization }: HttpRequest): void {
    if (
      this.#environment.sessionStore.sessions.delete(
        hashText(parseAuthorization(authorization).join(' ')),
      )
    )
      this.#environment.onSessionsChanged?.()
  }

  /** Ends all sessions that were opened with this password. */
  revokePassword(passwordId: string): void {
    for (const revoked of this.#revokedDuringLogins) revoked.add(passwordId)
    const { sessions } = this.#environment.sessionStore
    for (const [id, login] of sessions) if (login.passwordId === passwordId) sessions.delete(id)
    this.#environment.onSessionsChanged?.()
  }

  /** The logins of the sessions that have not expired. */
  get logins(): Login[] {
    const { sessions } = this.#environment.sessionStore
    return [...sessions.values()].filter(({ endsMs }) => endsMs > this.#now())
  }

  /** The report of a revocation can overtake the result of a login that succeeded before it. */
  async #logInToCluster(account: Account, address: string): Promise<Login | null> {
    const revoked = new Set<string | undefined>()
    this.#revokedDuringLogins.add(revoked)
    try {
      const login = await this.#environment.logIn(account, address)
      return revoked.has(login?.passwordId) ? null : login
    } finally {
      this.#revokedDuringLogins.delete(revoked)
    }
  }

  async #verifyAccount(given: Account, request: HttpRequest): Promise<Login> {
    const { address, isSecureTransport } = request
    const { account, hasSasl, principal } = this.#environment.policy
    if (this.login !== 'password')
      throw new HttpError(401, `This console does not accept passwords. ${this.howToLogIn}`)
    if (hasSasl && !isSecureTransport) {
      throw new HttpError(
        403,
        'Logging in as a Kafka user requires HTTPS or loopback. Use a node with http.ssl.enable=true, a TLS proxy, or a tunnel to localhost.',
      )
    }
    const attempt = this.#throttle.startAttempt(given.user, request, this.#now())
    if (attempt.delayMs > 0) await sleep(attempt.delayMs)
    const isAccount =
      account !== null && isEqual(serializeCredentials(given), serializeCredentials(account))
    const login = hasSasl
      ? await this.#logInToCluster(given, address)
      : isAccount
        ? { principal, endsMs: Infinity }
        : null
    if (login === null) throw new HttpError(401, 'Incorrect username or password.')
    attempt.succeeded()
    return login
  }

  #createSession(login: Login): string {
    const token = generateSecret()
    this.#storeSession(hashText(`bearer ${token}`), login, sessionLifetimeMs)
    return token
  }

  #storeSession(id: string, login: Login, lifetimeMs: number): void {
    const { sessions } = this.#environment.sessionStore
    const nowMs = this.#now()
    for (const [each, { endsMs }] of sessions) if (endsMs <= nowMs) sessions.delete(each)
    sessions.set(id, { ...login, endsMs: Math.min(login.endsMs, nowMs + lifetimeMs) })
    if (sessions.size > sessionsMax) {
      // Evict the oldest session of the user with the most sessions, so that no user can force the
      // others out.
      const byUser = [...Map.groupBy(sessions, ([, { principal }]) => principal).values()]
      const [largest = []] = byUser.toSorted((a, b) => b.length - a.length)
      sessions.delete(largest[0]?.[0] ?? id)
    }
    this.#environment.onSessionsChanged?.()
  }
}

const serializeCredentials = ({ user, password }: Account): string =>
  JSON.stringify([user, password])
