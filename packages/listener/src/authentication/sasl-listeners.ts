import { type Clock, type LogEvent, must, type Principal } from '@trimaran/common'
import { bean, type MetricsRegistry } from '@trimaran/common/metrics'
import { type Image, parseAuthorizerSettings, Settings } from '@trimaran/metadata'
import type { MechanismConfig } from '@trimaran/config/sasl'
import type { ServerConfig } from '@trimaran/config/server-config'
import { findTokenRisks } from '@trimaran/config/token-risks'
import type { ConnectionContext } from '@trimaran/protocol/connection'
import {
  DelegationTokens,
  type Exchange,
  oauthBearerExchange,
  plainExchange,
  type SaslEvent,
  type SaslListener,
  type SaslMechanism,
  SaslSession,
  scramExchange,
} from '@trimaran/protocol/sasl'
import { sequentialPasswordSalter } from './salt-password.ts'
import type { OpenTokenVerifier } from '../oauth/token-verifier.ts'
import type { AuthenticationLimits } from './connection-authenticator.ts'
import { CredentialWatch } from './credential-watch.ts'
import { PreAuthMemoryPool } from './pre-auth-memory-pool.ts'
import { RateLimitedLogger } from '../rate-limited-logger.ts'

/**
 * Authentication takes a few round trips. Without a timeout, unauthenticated clients could hold
 * connection slots for `connections.max.idle.ms`.
 */
const defaultAuthTimeoutMs = 10_000
/**
 * The minimum memory budget for unauthenticated connections. Enough for sixteen frames at the
 * default size limit, or for thousands of ordinary authentications.
 */
const poolBytesMin = 8 * 1024 * 1024

/** The metric names are Kafka's. */
const counters: readonly (readonly [SaslEvent, string, string])[] = [
  [
    'authenticated',
    'successful-authentication-total',
    'Connections that authenticated successfully',
  ],
  ['authenticationFailed', 'failed-authentication-total', 'Connections that failed authentication'],
  ['reauthenticated', 'successful-reauthentication-total', 'Successful re-authentications'],
  ['reauthenticationFailed', 'failed-reauthentication-total', 'Failed re-authentications'],
  [
    'sessionEnded',
    'expired-connections-killed-count',
    'Connections closed because their SASL session expired without re-authentication',
  ],
]

export interface SaslListenersOptions {
  readonly config: Pick<ServerConfig, 'sasl' | 'properties'>
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly authTimeoutMs?: number
}

/** The SASL mechanisms of a node's listeners, with authentication metrics and logging. */
export class SaslListeners {
  /** The node must pass it every metadata change. */
  readonly credentials: CredentialWatch
  readonly #options: SaslListenersOptions
  readonly #listeners = new Map<string, SaslListener>()
  readonly #counts = new Map<string, number>()
  readonly #logger: RateLimitedLogger
  readonly #pool: PreAuthMemoryPool
  readonly #tokens: DelegationTokens | null
  readonly #hasAuthorizer: boolean
  readonly #verifiers = new Map<string, OpenTokenVerifier>()

  /** Returns null if no listener has SASL. Throws BAD_CONFIG. */
  static async open(options: SaslListenersOptions): Promise<SaslListeners | null> {
    if (options.config.sasl.size === 0) return null
    const instance = new SaslListeners(options)
    try {
      for (const [name, config] of options.config.sasl) {
        const mechanisms = new Map<string, SaslMechanism>()
        for (const each of config.mechanisms)
          mechanisms.set(each.name, {
            first: await instance.#open(name, each),
            sessionMaxMs: each.sessionMaxMs,
          })
        instance.#listeners.set(name, { ...config, mechanisms, report: instance.#report })
      }
    } catch (error) {
      instance.close()
      throw error
    }
    return instance
  }

  private constructor(options: SaslListenersOptions) {
    const { config, clock, logEvent } = options
    this.#options = options
    this.credentials = new CredentialWatch(clock)
    this.#hasAuthorizer = parseAuthorizerSettings(config.properties) !== null
    this.#logger = new RateLimitedLogger(logEvent, () => clock.monotonicMs())
    const frameSizes = [...config.sasl.values()].map(({ receiveBytesMax }) => receiveBytesMax)
    this.#pool = new PreAuthMemoryPool(Math.max(poolBytesMin, 2 * Math.max(...frameSizes)))
    const secretKey = new Settings(config.properties).text('delegation.token.secret.key') ?? ''
    this.#tokens =
      secretKey === '' ? null : new DelegationTokens(secretKey, sequentialPasswordSalter())
  }

  get usedBytes(): number {
    return this.#pool.usedBytes
  }

  /**
   * Creates the SASL session of a new connection, and returns the limits for its authentication.
   * `onRevoked` must close the connection, whose credential has been deleted.
   */
  startSession(context: ConnectionContext, onRevoked?: () => void): AuthenticationLimits {
    const { listenerName, remoteAddress } = context
    const listener = must(this.#listeners.get(listenerName), 'no SASL mechanisms for the listener')
    const { authTimeoutMs = defaultAuthTimeoutMs } = this.#options
    let stopWatching = (): void => {}
    const session: SaslSession = new SaslSession(listener, context, () => {
      // A re-authentication may use another credential of the same principal.
      stopWatching()
      if (session.credential === undefined || context.closed) return
      stopWatching = this.credentials.watchConnection(session.credential, () => {
        const fields = { remoteAddress, principal: context.principal }
        this.#logger.warn(
          'connection closed because its credential was revoked',
          listenerName,
          fields,
        )
        session.revoke()
        onRevoked?.()
      })
    })
    context.onClose(() => {
      // A revocation also stops the requests that are handled after a reset.
      if (context.drained === undefined) stopWatching()
      else void context.drained.then(stopWatching)
    })
    context.sasl = session
    return {
      pool: this.#pool,
      frameBytesMax: listener.receiveBytesMax,
      // A failed OAUTHBEARER exchange has two responses, and each is delayed.
      timeoutMs: authTimeoutMs + 2 * listener.failureDelayMs,
      logClose: reason =>
        this.#logger.warn('connection closed before authentication completed', listenerName, {
          remoteAddress,
          reason,
        }),
    }
  }

  /** Whether the principal has a password: in the metadata, or for PLAIN on this listener. */
  hasPassword(listenerName: string, principal: Principal, image: Image): boolean {
    const user = principal.replace(/^User:/, '')
    const mechanisms = this.#options.config.sasl.get(listenerName)?.mechanisms ?? []
    return (
      image.scramCredentials.has(user) ||
      mechanisms.some(each => each.name === 'PLAIN' && each.passwords.has(user))
    )
  }

  registerMetrics(registry: MetricsRegistry): void {
    for (const listener of this.#listeners.keys()) {
      for (const [event, name, help] of counters) {
        const count = (): number => this.#counts.get(`${listener} ${event}`) ?? 0
        registry.gauge(bean('kafka.server', 'socket-server-metrics', name, help), count, {
          listener,
        })
      }
    }
    const help = 'Bytes buffered for unauthenticated connections'
    registry.gauge(
      bean('kafka.network', 'SocketServer', 'LoginPoolUsed', help),
      () => this.usedBytes,
    )
  }

  /**
   * Returns a health warning for each configured mechanism that cannot authenticate clients, or
   * that accepts unsigned tokens beside ACLs.
   */
  warnings(): string[] {
    return [...this.#options.config.sasl].flatMap(([listener, config]) => {
      // Without an authorizer, unsigned tokens are the usual setup for tests.
      const risks = findTokenRisks(config).filter(
        ({ id }) => id === 'unsigned-tokens' && this.#hasAuthorizer,
      )
      const problem = this.#verifiers.get(listener)?.problem() ?? null
      return [
        ...risks.map(risk => `Listener ${listener} ${risk.problem}; ${risk.hint}`),
        ...config.disabled.map(
          ({ name, reason }) => `${name} is disabled on listener ${listener}: ${reason}`,
        ),
        ...(problem === null
          ? []
          : [`OAUTHBEARER is unavailable on listener ${listener}: ${problem}`]),
      ]
    })
  }

  close(): void {
    this.credentials.close()
    for (const verifier of this.#verifiers.values()) verifier.close()
  }

  async #open(listener: string, config: MechanismConfig): Promise<Exchange> {
    if (config.name === 'PLAIN') return plainExchange(config.passwords)
    if (config.name !== 'OAUTHBEARER') return scramExchange(config.name, this.#tokens)
    const { openTokenVerifier } = await import('../oauth/token-verifier.ts')
    const verifier = await openTokenVerifier(
      config.bearer,
      this.#options.clock,
      this.#options.logEvent,
    )
    this.#verifiers.set(listener, verifier)
    return oauthBearerExchange(verifier.verify)
  }

  readonly #report: SaslListener['report'] = (event, connection, reason) => {
    const { listenerName: listener, remoteAddress, principal } = connection
    const key = `${listener} ${event}`
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1)
    if (reason !== undefined)
      this.#logger.warn('authentication failed', listener, { remoteAddress, reason })
    else if (event === 'authenticated')
      this.#options.logEvent('debug', 'client authenticated', {
        listener,
        remoteAddress,
        principal,
      })
  }
}
