/**
 * A scope is a long-lived Kafka client together with the state that routes share through it, such
 * as the sampler. Each user has a scope, and the console has one of its own if it has credentials.
 */
import { ClusterClient } from '@trimaran/client'
import { softwareOf } from '@trimaran/client/handshake'
import { apis, trimaranSoftwareName } from '@trimaran/protocol'
import type { ConsoleEnvironment, Identity } from './environment.ts'
import type { Scope } from './route.ts'

/** Limits the number of user scopes, since each has several connections to every node. */
const scopesMax = 64
const idleMs = 5 * 60_000
export const clientId = 'trimaran-console'
/** Short timeouts: the page polls, so a quick error is better than a long wait. */
const readTimeouts = { retryTimeoutMs: 3000, queryTimeoutMs: 1000, requestTimeoutMs: 10_000 }

export const createClient = (
  environment: ConsoleEnvironment,
  identity: Identity,
  isForChange = false,
): ClusterClient =>
  new ClusterClient({
    clientId,
    separatesListings: !isForChange,
    ...(isForChange ? {} : readTimeouts),
    ...environment.clientOptionsFor(identity),
  })

export class OpenScope implements Scope {
  readonly client: ClusterClient
  readonly settings: Scope['settings']
  readonly memoryBytes: Scope['memoryBytes']
  readonly extraEvents: Scope['extraEvents']
  readonly #closed = new AbortController()
  readonly #instances = new Map<unknown, unknown>()
  usedMs = performance.now()

  constructor(environment: ConsoleEnvironment, identity: Identity) {
    this.client = createClient(environment, identity)
    this.settings = environment.settings
    this.memoryBytes = environment.memoryBytes
    this.extraEvents = environment.extraEvents ?? (() => [])
  }

  get signal(): AbortSignal {
    return this.#closed.signal
  }

  async isTrimaran(): Promise<boolean> {
    if (this.settings.nodeId !== null) return true
    const broker = await this.client.quickestBroker()
    const reported = await broker.requestUpTo(apis.apiVersions, 3, softwareOf(trimaranSoftwareName))
    return reported.privateApiKeys.length > 0
  }

  shared<T>(create: (scope: Scope) => T): T {
    if (!this.#instances.has(create)) this.#instances.set(create, create(this))
    return this.#instances.get(create) as T
  }

  close(): Promise<void> {
    this.#closed.abort()
    return this.client.close()
  }
}

export class Scopes {
  readonly #environment: ConsoleEnvironment
  /** The least recently used comes first. */
  readonly #userScopes = new Map<string, OpenScope>()
  readonly #sweeper = setInterval(() => this.#sweep(), idleMs / 5).unref()
  /** The console's own scope, shared by all users. Null if the console has no credentials. */
  readonly pollerScope: OpenScope | null

  constructor(environment: ConsoleEnvironment) {
    this.#environment = environment
    this.pollerScope =
      environment.pollerIdentity && new OpenScope(environment, environment.pollerIdentity)
  }

  forUser(identity: Identity): OpenScope {
    const { principal, address, ceiling, security } = identity
    const key = JSON.stringify([principal, address, ceiling, security?.sasl])
    const scope = this.#userScopes.get(key) ?? new OpenScope(this.#environment, identity)
    scope.usedMs = performance.now()
    this.#userScopes.delete(key)
    this.#userScopes.set(key, scope)
    this.#sweep()
    return scope
  }

  #sweep(): void {
    for (const [key, scope] of this.#userScopes) {
      if (this.#userScopes.size <= scopesMax && performance.now() - scope.usedMs < idleMs) return
      this.#userScopes.delete(key)
      void scope.close()
    }
  }

  async close(): Promise<void> {
    clearInterval(this.#sweeper)
    await Promise.all([this.pollerScope, ...this.#userScopes.values()].map(scope => scope?.close()))
  }
}
