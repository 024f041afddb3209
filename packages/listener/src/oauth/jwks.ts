import { createReadStream } from 'node:fs'
import type { ConnectionOptions } from 'node:tls'
import { backoffMs, type Clock, type LogEvent, configLimits } from '@trimaran/common'
import { decodeTextFile } from '@trimaran/common/text-file'
import { HttpClient } from '@trimaran/security/http-client'
import { describeHttpError, proxyErrorPage } from '@trimaran/security/http-errors'
import { withJvmTrustStore } from '@trimaran/security/jvm-trust-store'
import { BodyTooLargeError, readBody } from '@trimaran/security/read-body'
import { configError, createSettingsLookup } from '@trimaran/security/settings'
import type { JwksConfig } from '@trimaran/config/sasl-oauth'
import { type KeySet, parseKeySet } from './key-set.ts'

const documentBytesMax = 1024 * 1024
/**
 * The timeout for loading the key set. It is short enough that an authentication that waits for the
 * keys still finishes within its own 10 s timeout.
 */
const readTimeoutMs = 5_000
/**
 * Unauthenticated clients choose the `kid` of their tokens, so unknown key ids trigger at most one
 * request to the provider per interval.
 */
const unknownKeyIntervalMs = 30_000

/**
 * Caches an identity provider's keys. The last keys that were loaded stay in use while the provider
 * is down, unless they have an expiry.
 */
export class Jwks {
  readonly #source: JwksConfig
  readonly #clock: Clock
  readonly #logEvent: LogEvent
  readonly #closed = new AbortController()
  #keys: KeySet | null = null
  #loadedAtMs = 0
  #loading: Promise<void> | null = null
  #failureCount = 0
  #lastFailure = ''
  #lastUnknownKeyRefreshMs = Number.NEGATIVE_INFINITY
  #cancelRefresh = (): void => {}

  /**
   * Throws BAD_CONFIG for an unusable file. Startup does not wait for an HTTP endpoint, which may
   * come up later.
   */
  static async open(source: JwksConfig, clock: Clock, logEvent: LogEvent): Promise<Jwks> {
    // Errors in the login module's own TLS options stop startup, as in Kafka.
    await loadTlsOptions({ ...source, jvmTrustStore: undefined })
    const jwks = new Jwks(source, clock, logEvent)
    if (new URL(source.url).protocol !== 'file:') void jwks.#refresh()
    else {
      jwks.#keys = await jwks.#load().catch((error: unknown) => {
        throw configError(
          source,
          `${describeError(error)}; specify a readable file that contains a JSON Web Key Set`,
        )
      })
      jwks.#loadedAtMs = clock.monotonicMs()
      jwks.#refreshIn(source.refreshMs)
    }
    return jwks
  }

  /** Throws what `open` would throw. It opens no connection. */
  static async check(source: JwksConfig, clock: Clock): Promise<void> {
    if (new URL(source.url).protocol === 'file:') (await Jwks.open(source, clock, () => {})).close()
    else await loadTlsOptions({ ...source, jvmTrustStore: undefined })
  }

  /** Returns why the key file or the trust store is unusable, or null. It opens no connection. */
  static async findFileProblem(source: JwksConfig): Promise<string | null> {
    const url = new URL(source.url)
    try {
      if (url.protocol === 'https:') await loadTlsOptions(source)
      if (url.protocol !== 'file:') return null
      return describeUnusableKeys(source, parseKeySet(await readKeyFile(url), source.selection))
    } catch (error) {
      return describeProblem(source, describeError(error))
    }
  }

  private constructor(source: JwksConfig, clock: Clock, logEvent: LogEvent) {
    this.#source = source
    this.#clock = clock
    this.#logEvent = logEvent
  }

  /** True if the last refresh failed, so the provider may have keys that are not cached. */
  get isStale(): boolean {
    return this.#failureCount > 0
  }

  /**
   * The reason that no keys are available. Null during the first attempt, and while loaded keys
   * are valid and usable.
   */
  get problem(): string | null {
    const keys = this.#validKeys
    if (keys !== null) return describeUnusableKeys(this.#source, keys)
    return this.isStale ? describeProblem(this.#source, this.#lastFailure) : null
  }

  get #validKeys(): KeySet | null {
    const { expiryMs = Number.POSITIVE_INFINITY } = this.#source
    return this.#clock.monotonicMs() - this.#loadedAtMs < expiryMs ? this.#keys : null
  }

  /** Resolves with null if the keys have never been read, or have expired. */
  async keys(): Promise<KeySet | null> {
    if (this.#validKeys === null) await this.#loading
    return this.#validKeys
  }

  /**
   * Refreshes the keys because a token has an unknown key id, which the provider may have added.
   */
  async keysAfterMiss(): Promise<KeySet | null> {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - this.#lastUnknownKeyRefreshMs >= unknownKeyIntervalMs) {
      this.#lastUnknownKeyRefreshMs = nowMs
      void this.#refresh()
    }
    await this.#loading
    return this.#validKeys
  }

  close(): void {
    this.#closed.abort()
    this.#cancelRefresh()
  }

  #refresh(): Promise<void> {
    const source = this.#source
    this.#loading ??= this.#load().then(
      keys => {
        this.#keys = keys
        this.#loadedAtMs = this.#clock.monotonicMs()
        if (this.isStale) this.#logEvent('info', 'OAUTHBEARER keys loaded', { key: source.key })
        this.#failureCount = 0
        this.#refreshIn(source.refreshMs)
      },
      (error: unknown) => {
        this.#lastFailure = describeError(error)
        if (this.#failureCount++ === 0 && !this.#closed.signal.aborted) {
          const fields = {
            key: source.key,
            reason: this.#lastFailure,
            hasKeys: this.#keys !== null,
          }
          this.#logEvent('warn', 'cannot load OAUTHBEARER keys', fields)
        }
        this.#refreshIn(backoffMs(source.backoffMs, this.#failureCount - 1, source.backoffMaxMs))
      },
    )
    return this.#loading
  }

  #refreshIn(delayMs: number): void {
    this.#loading = null
    this.#cancelRefresh()
    if (this.#closed.signal.aborted) return
    const atMs = this.#clock.monotonicMs() + Math.max(configLimits.jwksIntervalMinMs, delayMs)
    this.#cancelRefresh = this.#clock.wakeAt(atMs, () => void this.#refresh())
  }

  async #load(): Promise<KeySet> {
    const url = new URL(this.#source.url)
    const text = await (url.protocol === 'file:'
      ? readKeyFile(url, this.#closed.signal)
      : this.#download(url))
    return parseKeySet(text, this.#source.selection)
  }

  async #download(url: URL): Promise<string> {
    const client = new HttpClient({
      timeoutMs: readTimeoutMs,
      // The stores are loaded for each request, so a corrected trust store needs no restart.
      tls: url.protocol === 'https:' ? await loadTlsOptions(this.#source) : undefined,
    })
    return client.stream({ url, signal: this.#closed.signal }, (response, proxy) => {
      const { statusCode = 0 } = response
      if (statusCode === 200) return readBody(response, documentBytesMax).then(String)
      if (proxy !== null && statusCode >= 400) throw proxyErrorPage(proxy, statusCode)
      const hint =
        statusCode >= 300 && statusCode < 400
          ? 'redirects are not followed, so configure the final URL'
          : 'check the URL, the provider, and any firewall or proxy in front of it'
      throw new Error(`the provider responded with status ${statusCode}; ${hint}`)
    })
  }
}

async function readKeyFile(url: URL, ...signals: AbortSignal[]): Promise<string> {
  const signal = AbortSignal.any([...signals, AbortSignal.timeout(readTimeoutMs)])
  return decodeTextFile(await readBody(createReadStream(url, { signal }), documentBytesMax))
}

const describeProblem = ({ key }: JwksConfig, reason: string): string =>
  `the keys at ${key} cannot be read (${reason})`

const describeUnusableKeys = ({ key }: JwksConfig, { problem }: KeySet): string | null =>
  problem === null ? null : `the key set at ${key} ${problem}`

/** Hides the message of JSON.parse, which quotes the input. The URL may point to any file. */
function describeError(error: unknown): string {
  if (error instanceof BodyTooLargeError) return 'the key set is larger than 1 MiB'
  return error instanceof SyntaxError ? 'the key set is not JSON' : describeHttpError(error)
}

async function loadTlsOptions({
  tls,
  tlsPrefix = '',
  jvmTrustStore,
}: JwksConfig): Promise<ConnectionOptions> {
  if (tls.size === 0 && jvmTrustStore === undefined) return {}
  const { loadTls } = await import('@trimaran/security/tls-options')
  const lookup = createSettingsLookup(
    new Map([...tls].map(([key, text]) => [tlsPrefix + key, text])),
  )
  const settings = withJvmTrustStore(key => lookup(tlsPrefix + key), jvmTrustStore)
  const { options, verifiesHostNames } = await loadTls(settings, 'client')
  return verifiesHostNames ? options : { ...options, checkServerIdentity: () => undefined }
}
