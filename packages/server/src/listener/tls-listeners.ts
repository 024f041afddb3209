import type { Socket } from 'node:net'
import {
  assert,
  ClusterError,
  type LogEvent,
  type SecurityProtocol,
  usesSasl,
} from '@trimaran/common'
import { mappingRulesOf } from '@trimaran/security/principal-mapping'
import { type Settings, settingsOf } from '@trimaran/security/settings'
import { loadTls } from '@trimaran/security/tls-options'
import { systemClock } from '../ports/clock.ts'
import { RareLines } from './rare-lines.ts'
import { type HandshakeDone, TlsHandshakes } from './tls-handshakes.ts'

const defaultHandshakeMaxMs = 10_000

export interface TlsListenersOptions {
  /** The listeners with TLS, by name. */
  readonly protocols: ReadonlyMap<string, SecurityProtocol>
  readonly properties: ReadonlyMap<string, string>
  readonly logEvent: LogEvent
  readonly handshakeMaxMs?: number
}

/** The certificates of a node's listeners. */
export class TlsListeners {
  readonly #options: TlsListenersOptions
  readonly #lines: RareLines
  readonly #current = new Map<string, TlsHandshakes>()

  /** Throws BAD_CONFIG. */
  static async open(options: TlsListenersOptions): Promise<TlsListeners> {
    const listeners = new TlsListeners(options)
    for (const name of options.protocols.keys()) {
      listeners.#current.set(name, await listeners.#load(name, options.properties))
    }
    return listeners
  }

  private constructor(options: TlsListenersOptions) {
    this.#options = options
    this.#lines = new RareLines(options.logEvent, () => systemClock.monotonicMs())
  }

  accept(socket: Socket, listenerName: string, done: HandshakeDone): void {
    const handshakes = this.#current.get(listenerName)
    assert(handshakes !== undefined, 'a TLS listener has no certificate')
    handshakes.accept(socket, done)
  }

  close(): void {
    this.#current.clear()
  }

  async #load(
    listenerName: string,
    properties: ReadonlyMap<string, string>,
  ): Promise<TlsHandshakes> {
    const { protocols, logEvent, handshakeMaxMs = defaultHandshakeMaxMs } = this.#options
    const isSasl = usesSasl(protocols.get(listenerName) ?? 'SSL')
    const all = settingsOf(properties, listenerName)
    // As in Kafka, a SASL_SSL listener asks for certificates only by a key with its own prefix.
    const settings: Settings = key =>
      isSasl && all(key)?.key === 'ssl.client.auth' ? undefined : all(key)
    try {
      const material = await loadTls(settings, 'server')
      for (const warning of material.warnings)
        logEvent('warn', 'TLS settings', { listener: listenerName, warning })
      const rules = isSasl ? null : mappingRulesOf(settings)
      return new TlsHandshakes({
        listenerName,
        material,
        rules,
        deadlineMs: handshakeMaxMs,
        lines: this.#lines,
      })
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      throw new ClusterError(error.code, `listener ${listenerName}: ${error.message}`)
    }
  }
}
