import type { X509Certificate } from 'node:crypto'
import type { Socket } from 'node:net'
import {
  assert,
  type Clock,
  ClusterError,
  type LogEvent,
  type SecurityProtocol,
  usesSasl,
} from '@trimaran/common'
import { isDynamicTlsKey, listenerOfStoreKey } from '@trimaran/metadata'
import {
  type CertificateValidity,
  formatExpiryWarning,
  requireSameNames,
  findValidityProblem,
} from '@trimaran/security/certificate-checks'
import { parseClientAuth, listenerTlsSettings } from '@trimaran/security/client-auth'
import { readSubjectName } from '@trimaran/security/distinguished-name'
import {
  hasTrustStore,
  type JvmTrustStore,
  withJvmTrustStore,
} from '@trimaran/security/jvm-trust-store'
import { parseMappingRules } from '@trimaran/security/principal-mapping'
import { type Settings, createSettingsLookup } from '@trimaran/security/settings'
import { haveFilesChanged, loadTls, type TlsMaterial } from '@trimaran/security/tls-options'
import { createSystemClock, systemClock } from '@trimaran/runtime/clock'
import { realTimers } from '@trimaran/runtime/real-timers'
import { RateLimitedLogger } from '../rate-limited-logger.ts'
import { type HandshakeDone, TlsHandshakes } from './tls-handshakes.ts'

const defaultHandshakeMaxMs = 10_000
/**
 * The files are polled and compared by content, because a file watcher misses the symlink swap that
 * Kubernetes uses.
 */
const defaultPollIntervalMs = 10_000
const expiryWarningIntervalMs = 24 * 60 * 60 * 1000
/** A node in a test process must complete handshakes while the test uses fake timers. */
const realClock = createSystemClock(realTimers)

type Properties = ReadonlyMap<string, string>

export interface TlsListenersOptions {
  /** The listeners with TLS, by name. */
  readonly protocols: ReadonlyMap<string, SecurityProtocol>
  readonly properties: Properties
  readonly jvmTrustStore?: JvmTrustStore | undefined
  readonly logEvent: LogEvent
  /** Handshakes are jobs of this clock's scheduler. */
  readonly clock?: Clock | undefined
  readonly handshakeMaxMs?: number
  readonly pollIntervalMs?: number
}

interface ListenerState {
  readonly handshakes: TlsHandshakes
  /**
   * The dynamic key store and trust store configs that `handshakes` was loaded with, serialized for
   * comparison.
   */
  readonly storeConfigs: string
  /** Why the last reload failed. */
  problem: string | null
}

/**
 * The certificates of a node's listeners. New connections use the latest stores that passed
 * validation; existing connections are unaffected.
 */
export class TlsListeners {
  readonly #options: TlsListenersOptions
  readonly #logger: RateLimitedLogger
  readonly #states = new Map<string, ListenerState>()
  readonly #timers: NodeJS.Timeout[] = []
  #dynamicConfig: Properties = new Map()
  /** Loads run sequentially, so that an older one never replaces a newer one. */
  #lastLoad: Promise<unknown> = Promise.resolve()
  #isRefreshQueued = false

  /** Throws BAD_CONFIG. */
  static async open(options: TlsListenersOptions): Promise<TlsListeners> {
    const listeners = new TlsListeners(options)
    for (const name of options.protocols.keys()) {
      const material = await listeners
        .#load(name, listeners.#dynamicConfig)
        .catch((error: unknown) => {
          if (!(error instanceof ClusterError)) throw error
          throw new ClusterError(error.code, `listener ${name}: ${error.message}`)
        })
      listeners.#install(name, material, '')
    }
    listeners.#timers.push(
      setInterval(
        () => listeners.#refreshSoon(),
        options.pollIntervalMs ?? defaultPollIntervalMs,
      ).unref(),
      setInterval(() => listeners.#warnOfExpiry(), expiryWarningIntervalMs).unref(),
    )
    return listeners
  }

  private constructor(options: TlsListenersOptions) {
    this.#options = options
    this.#logger = new RateLimitedLogger(options.logEvent, () => systemClock.monotonicMs())
  }

  accept(socket: Socket, listenerName: string, done: HandshakeDone): void {
    const state = this.#states.get(listenerName)
    assert(state !== undefined, 'a TLS listener has no certificate')
    state.handshakes.accept(socket, done)
  }

  /** Applies this broker's dynamic config. */
  applyDynamicConfig(dynamic: Properties): void {
    this.#dynamicConfig = dynamic
    this.#refreshSoon()
  }

  /** Resolves when the pending store reloads have finished. */
  whenStoresLoaded(): Promise<unknown> {
    return this.#lastLoad
  }

  /**
   * Validates dynamic TLS store configs, and returns the problem or null. As in Kafka, setting the
   * same file name again reloads the file.
   */
  validateDynamicConfig(
    dynamic: Properties,
    listenerNames: ReadonlySet<string>,
  ): Promise<string | null> {
    return this.#enqueue(async () => {
      try {
        for (const name of listenerNames) {
          const state = this.#states.get(name)
          if (state !== undefined) await this.#load(name, dynamic, state.handshakes.material)
          else if (serializeStoreConfigs(name, dynamic) !== '')
            return `listener ${name} does not use TLS`
        }
      } catch (error) {
        return errorMessageOf(error)
      }
      await this.#refresh()
      return null
    })
  }

  /** Returns a health warning for each listener whose certificate is not valid now. */
  warnings(): string[] {
    return [...this.#states].flatMap(([name, { handshakes }]) => {
      const { certificate } = handshakes.material
      const problem = certificate && findValidityProblem(certificate, Date.now())
      return problem === null ? [] : `Clients cannot verify listener ${name}: ${problem}.`
    })
  }

  certificates(): ReadonlyMap<string, readonly CertificateValidity[]> {
    return new Map(
      [...this.#states].map(([name, { handshakes }]) => [name, handshakes.material.validities]),
    )
  }

  close(): void {
    for (const timer of this.#timers) clearInterval(timer)
  }

  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#lastLoad.then(work)
    this.#lastLoad = result
    return result
  }

  #refreshSoon(): void {
    if (this.#isRefreshQueued) return
    this.#isRefreshQueued = true
    void this.#enqueue(() => {
      this.#isRefreshQueued = false
      return this.#refresh()
    })
  }

  async #refresh(): Promise<void> {
    const { logEvent } = this.#options
    const dynamic = this.#dynamicConfig
    for (const [listener, served] of this.#states) {
      const storeConfigs = serializeStoreConfigs(listener, dynamic)
      const previous = served.handshakes.material
      try {
        if (storeConfigs === served.storeConfigs && !(await haveFilesChanged(previous))) continue
        // Changed configs have already been validated by `validateDynamicConfig`. After a restart
        // they replace the static ones, even if the certificate names differ.
        const material = await this.#load(
          listener,
          dynamic,
          storeConfigs === served.storeConfigs ? previous : null,
        )
        this.#install(listener, material, storeConfigs)
        logEvent('info', 'TLS stores reloaded', {
          listener,
          ...certificateLogFields(material.certificate),
        })
      } catch (error) {
        const problem = errorMessageOf(error)
        if (problem !== served.problem)
          logEvent('error', 'TLS store reload failed; keeping the previous stores', {
            listener,
            problem,
          })
        served.problem = problem
      }
    }
  }

  #resolveTlsSettings(listenerName: string, dynamic: Properties): Settings {
    const changed = [...dynamic].filter(([key]) => isDynamicTlsKey(key))
    const { properties, protocols } = this.#options
    const protocol = protocols.get(listenerName) ?? 'SSL'
    return listenerTlsSettings(new Map([...properties, ...changed]), listenerName, protocol)
  }

  #isSasl(listenerName: string): boolean {
    return usesSasl(this.#options.protocols.get(listenerName) ?? 'SSL')
  }

  async #load(
    listenerName: string,
    dynamic: Properties,
    previous: TlsMaterial | null = null,
  ): Promise<TlsMaterial> {
    const settings = this.#resolveTlsSettings(listenerName, dynamic)
    // A blank dynamic value hides the static one, and then every public CA would be trusted.
    if (
      hasTrustStore(this.#resolveTlsSettings(listenerName, new Map())) &&
      !hasTrustStore(settings)
    )
      throw new ClusterError('BAD_CONFIG', 'the trust store can be replaced, but not cleared')
    // -Djavax.net.ssl.trustStore is usually meant for outgoing connections, so that store is read
    // only if the listener requests client certificates.
    const trust = parseClientAuth(settings) === 'none' ? undefined : this.#options.jvmTrustStore
    const current = this.#states.get(listenerName)?.handshakes.material.certificate
    const material = await loadTls(withJvmTrustStore(settings, trust), 'server', {
      // An expired certificate blocks neither startup nor a trust store update, but it never
      // replaces another certificate.
      allowsInvalidDates: ({ raw }) => current?.raw.equals(raw) ?? true,
    })
    if (previous?.certificate && material.certificate)
      requireSameNames(previous.certificate, material.certificate, settings)
    return material
  }

  #install(listenerName: string, material: TlsMaterial, storeConfigs: string): void {
    const {
      properties,
      logEvent,
      handshakeMaxMs: timeoutMs = defaultHandshakeMaxMs,
    } = this.#options
    for (const warning of material.warnings)
      logEvent('warn', 'TLS configuration warning', { listener: listenerName, warning })
    const rules = this.#isSasl(listenerName)
      ? null
      : parseMappingRules(createSettingsLookup(properties, listenerName))
    const handshakes = new TlsHandshakes({
      listenerName,
      material,
      rules,
      timeoutMs,
      logger: this.#logger,
      clock: this.#options.clock ?? realClock,
    })
    this.#states.set(listenerName, { handshakes, storeConfigs, problem: null })
  }

  #warnOfExpiry(): void {
    for (const [listener, { handshakes }] of this.#states) {
      const { certificate } = handshakes.material
      const warning = certificate && formatExpiryWarning(certificate, Date.now())
      if (warning !== null)
        this.#options.logEvent('warn', 'TLS configuration warning', { listener, warning })
    }
  }
}

const serializeStoreConfigs = (listenerName: string, dynamic: Properties): string =>
  [...dynamic]
    .filter(([key]) => listenerOfStoreKey(key) === listenerName)
    .map(entry => JSON.stringify(entry))
    .toSorted()
    .join('')

const errorMessageOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error)

const certificateLogFields = (certificate: X509Certificate | null): Record<string, string> =>
  certificate === null
    ? {}
    : {
        subject: readSubjectName(certificate.raw),
        validTo: new Date(certificate.validTo).toISOString(),
      }
