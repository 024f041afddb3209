/** Long-lived clients, and the state that routes share through them. */
import { ClusterClient } from '@trimaran/client'
import { softwareOf } from '@trimaran/client/handshake'
import { apis, ownSoftwareName } from '@trimaran/protocol'
import type { Host, Identity } from './host.ts'
import type { Scope } from './route.ts'

/** Each scope has up to two connections to every node. */
const scopesMax = 64
const idleMs = 5 * 60_000
export const clientId = 'trimaran-console'
/** Short timeouts: the page polls, so a quick error is better than a long wait. */
const readingTimes = { retryTimeoutMs: 3000, queryTimeoutMs: 1000, requestTimeoutMs: 10_000 }

export const clientOf = (host: Host, identity: Identity, isForChange = false): ClusterClient =>
  new ClusterClient({ clientId, ...(isForChange ? {} : readingTimes), ...host.optionsOf(identity) })

export class OpenScope implements Scope {
  readonly client: ClusterClient
  readonly settings: Scope['settings']
  readonly moreEvents: Scope['moreEvents']
  readonly #ended = new AbortController()
  readonly #instances = new Map<unknown, unknown>()
  usedMs = performance.now()

  constructor(host: Host, identity: Identity) {
    this.client = clientOf(host, identity)
    this.settings = host.settings
    this.moreEvents = host.moreEvents ?? (() => [])
  }

  get signal(): AbortSignal {
    return this.#ended.signal
  }

  async isTrimaran(): Promise<boolean> {
    if (this.settings.nodeId !== null) return true
    const broker = await this.client.quickestBroker()
    const reported = await broker.requestUpTo(apis.apiVersions, 3, softwareOf(ownSoftwareName))
    return reported.privateApiKeys.length > 0
  }

  shared<T>(make: (scope: Scope) => T): T {
    if (!this.#instances.has(make)) this.#instances.set(make, make(this))
    return this.#instances.get(make) as T
  }

  close(): Promise<void> {
    this.#ended.abort()
    return this.client.close()
  }
}

export class Scopes {
  readonly #host: Host
  /** The least recently used comes first. */
  readonly #ofUsers = new Map<string, OpenScope>()
  readonly #sweeper = setInterval(() => this.#sweep(), idleMs / 5).unref()
  readonly observer: OpenScope | null

  constructor(host: Host) {
    this.#host = host
    this.observer = host.observer && new OpenScope(host, host.observer)
  }

  of(identity: Identity): OpenScope {
    const { principal, address, ceiling, security } = identity
    const key = JSON.stringify([principal, address, ceiling, security?.sasl])
    const scope = this.#ofUsers.get(key) ?? new OpenScope(this.#host, identity)
    scope.usedMs = performance.now()
    this.#ofUsers.delete(key)
    this.#ofUsers.set(key, scope)
    this.#sweep()
    return scope
  }

  #sweep(): void {
    for (const [key, scope] of this.#ofUsers) {
      if (this.#ofUsers.size <= scopesMax && performance.now() - scope.usedMs < idleMs) return
      this.#ofUsers.delete(key)
      void scope.close()
    }
  }

  async close(): Promise<void> {
    clearInterval(this.#sweeper)
    await Promise.all([this.observer, ...this.#ofUsers.values()].map(scope => scope?.close()))
  }
}
